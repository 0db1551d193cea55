/* SPDX-License-Identifier: Apache-2.0 */
/* A phrase: one line of text that grows as messages and values from the ledger are appended.
 *
 * Text from the ledger is escaped, so it cannot begin a new line, control a terminal, or change the
 * direction of writing. The functions abort the process if memory runs out. */
#ifndef KZ_REPORT_PHRASE_H
#define KZ_REPORT_PHRASE_H

#include "client/common/json/details_content.h"
#include "client/replay/report/csv.h"
#include "statemachine/rules/machine.h"

/* To begin a phrase, set the first three fields as far as its values need them, and zero the
 * others. */
struct kz_phrase {
    const struct kz_catalogue *catalogue;
    const struct kz_machine *machine; /* The source of the names of kindergartens. */
    int32_t utc_offset_minutes;
    char *text; /* NUL-terminated, or NULL if nothing was appended. */
    size_t size;
    size_t capacity;
};

enum kz_value_format {
    KZ_VALUE_NUMBER,
    KZ_VALUE_FLAG,
    KZ_VALUE_SETTING, /* An enum kz_setting. */
    KZ_VALUE_DATE,
    KZ_VALUE_HOUR,
    KZ_VALUE_TIME,
    KZ_VALUE_ROLE,
    KZ_VALUE_CATEGORY,
    KZ_VALUE_KIND,
    KZ_VALUE_STATE,
    KZ_VALUE_ACCESS_UNIT,
    KZ_VALUE_SCOPE, /* The number of a territory, or 0 for all. */
    /* In the remaining formats, 0 means "none" and is written as a dash. */
    KZ_VALUE_OPTIONAL_NUMBER,
    KZ_VALUE_OPTIONAL_DATE,
    KZ_VALUE_KINDERGARTEN,
};

/* Appends TEXT, which must not come from the ledger. */
void kz_phrase_add(struct kz_phrase *phrase, const char *text);

/* Appends SEPARATOR unless the phrase is empty. */
void kz_phrase_separate(struct kz_phrase *phrase, const char *separator);

/* Appends the message NAME of GROUP, which must have no placeholders. */
void kz_phrase_add_message(struct kz_phrase *phrase, const char *group, const char *name);

/* Appends the message NAME of the group "field", and a colon. */
void kz_phrase_add_label(struct kz_phrase *phrase, const char *name);

/* These functions append UTF-8 text from the ledger, with escapes such as \u001b. The second adds
 * quotation marks, and also escapes them and backslashes, so that the text cannot imitate the
 * values around it. */
void kz_phrase_add_name(struct kz_phrase *phrase, struct kz_text name);
void kz_phrase_add_quoted(struct kz_phrase *phrase, struct kz_text name);

void kz_phrase_add_value(struct kz_phrase *phrase, enum kz_value_format format, int64_t value);
void kz_phrase_add_wishes(struct kz_phrase *phrase, const uint32_t wishes[static KZ_WISHES_MAX]);
void kz_phrase_add_queue(struct kz_phrase *phrase, uint16_t birth_year, uint8_t kind);

/* Appends the languages of a PAIR of sections, with an arrow between them. */
void kz_phrase_add_languages(struct kz_phrase *phrase,
                             const struct kz_details_section pair[static 2]);

/* Appends the parent and the language of SECTION, or a dash if it is none. */
void kz_phrase_add_section(struct kz_phrase *phrase, struct kz_details_section section);

/* Appends up to KZ_SIGNATURE_SIZE bytes in hexadecimal, or a dash if all are zero. */
void kz_phrase_add_hex(struct kz_phrase *phrase, const uint8_t *bytes, size_t size);

/* Writes the phrase as the next cell of CSV, and finishes it. */
void kz_phrase_finish_as_cell(struct kz_phrase *phrase, struct kz_csv *csv);

/* Copies the phrase, which must not be empty, to OUT and finishes it. A text that does not fit ends
 * at a character boundary. */
void kz_phrase_finish_as_text(struct kz_phrase *phrase, char *out, size_t size);

/* Frees the text. The phrase is then empty and can be used again. */
void kz_phrase_finish(struct kz_phrase *phrase);

#endif
