/* SPDX-License-Identifier: Apache-2.0 */
/* Formats and escapes the values of a phrase. */
#include "client/replay/report/phrase.h"

#include "statemachine/base/hex.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/base/utf8.h"
#include "statemachine/record/date.h"

#include <inttypes.h>

#define MESSAGE_SIZE 512
#define VALUE_SIZE   32
#define MINUTE_MS    60000
#define DAY_MS       INT64_C(86400000)
#define NONE         "–"

static void add_bytes(struct kz_phrase *phrase, const char *bytes, size_t size)
{
    if (phrase->text == NULL || phrase->size + size >= phrase->capacity) {
        phrase->capacity = 2 * (phrase->size + size) + MESSAGE_SIZE;
        phrase->text = kz_alloc_resize(phrase->text, phrase->capacity);
    }
    memcpy(phrase->text + phrase->size, bytes, size);
    phrase->size += size;
    phrase->text[phrase->size] = 0;
}

void kz_phrase_add(struct kz_phrase *phrase, const char *text)
{
    add_bytes(phrase, text, strlen(text));
}

void kz_phrase_separate(struct kz_phrase *phrase, const char *separator)
{
    if (phrase->size > 0) kz_phrase_add(phrase, separator);
}

void kz_phrase_add_message(struct kz_phrase *phrase, const char *group, const char *name)
{
    char text[MESSAGE_SIZE];
    kz_catalogue_format(phrase->catalogue, group, name, NULL, 0, text, sizeof text);
    kz_phrase_add(phrase, text);
}

void kz_phrase_add_label(struct kz_phrase *phrase, const char *name)
{
    kz_phrase_add_message(phrase, "field", name);
    kz_phrase_add(phrase, ": ");
}

/* ---- Text from the ledger ---- */

/* Returns true for control characters, line separators, and the controls of bidirectional text. */
static bool is_unsafe(uint32_t point)
{
    return point < 0x20 || (point >= 0x7f && point <= 0x9f) || point == 0x61c || point == 0x200e ||
           point == 0x200f || (point >= 0x2028 && point <= 0x202e) ||
           (point >= 0x2066 && point <= 0x2069);
}

static void add_escaped(struct kz_phrase *phrase, struct kz_text name, bool is_quoted)
{
    for (size_t begin = 0, end = 0; begin < name.size; begin = end) {
        uint32_t point = 0xfffd;
        size_t size = kz_utf8_decode(name.bytes + begin, name.size - begin, &point);
        end += size > 0 ? size : 1;

        if (is_quoted && (point == '"' || point == '\\')) kz_phrase_add(phrase, "\\");
        if (is_unsafe(point)) {
            char escape[VALUE_SIZE];
            (void)snprintf(escape, sizeof escape, "\\u%04" PRIx32, point);
            kz_phrase_add(phrase, escape);
        } else {
            add_bytes(phrase, name.bytes + begin, end - begin);
        }
    }
}

void kz_phrase_add_name(struct kz_phrase *phrase, struct kz_text name)
{
    add_escaped(phrase, name, false);
}

void kz_phrase_add_quoted(struct kz_phrase *phrase, struct kz_text name)
{
    kz_phrase_add(phrase, "\"");
    add_escaped(phrase, name, true);
    kz_phrase_add(phrase, "\"");
}

/* ---- Values ---- */

static void add_number(struct kz_phrase *phrase, int64_t number)
{
    char text[VALUE_SIZE];
    (void)snprintf(text, sizeof text, "%" PRId64, number);
    kz_phrase_add(phrase, text);
}

static void add_date(struct kz_phrase *phrase, int32_t date)
{
    char text[KZ_DATE_TEXT_SIZE];
    kz_date_format(date, text);
    kz_phrase_add(phrase, text);
}

static void add_hour(struct kz_phrase *phrase, int32_t minutes)
{
    char text[KZ_HOUR_TEXT_SIZE];
    kz_hour_format(minutes, text);
    kz_phrase_add(phrase, text);
}

/* One millisecond can decide the order of two applications, so no precision is dropped. A time
 * outside the years that the rules know is a mistake, and is written as the number that it is. */
static void add_time(struct kz_phrase *phrase, int64_t time)
{
    char seconds[VALUE_SIZE];
    int32_t minutes = 0;
    if (time < KZ_DATE_MIN * DAY_MS || time > KZ_DATE_MAX * DAY_MS) {
        add_number(phrase, time);
        return;
    }
    add_date(phrase, kz_date_at(time, phrase->utc_offset_minutes, &minutes));
    kz_phrase_add(phrase, " ");
    add_hour(phrase, minutes);
    int rest_ms = (int)(time % MINUTE_MS);
    (void)snprintf(seconds, sizeof seconds, ":%02d.%03d", rest_ms / 1000, rest_ms % 1000);
    if (rest_ms != 0) kz_phrase_add(phrase, seconds);
}

static void add_kindergarten(struct kz_phrase *phrase, uint32_t number)
{
    struct kz_kindergarten_fields kindergarten;
    add_number(phrase, number);
    if (!kz_machine_kindergarten(phrase->machine, number, &kindergarten)) return;
    kz_phrase_add(phrase, " ");
    kz_phrase_add_quoted(phrase, kindergarten.name);
}

static void add_enum(struct kz_phrase *phrase, const char *group, const struct kz_enum_names *names,
                     int64_t value)
{
    kz_phrase_add_message(phrase, group, kz_enum_name(names, (unsigned)value));
}

static void add_flag(struct kz_phrase *phrase, bool flag)
{
    kz_phrase_add_message(phrase, "value", flag ? "yes" : "no");
}

void kz_phrase_add_value(struct kz_phrase *phrase, enum kz_value_format format, int64_t value)
{
    if (value == 0 && format >= KZ_VALUE_OPTIONAL_NUMBER) {
        kz_phrase_add(phrase, NONE);
        return;
    }
    if (value == 0 && format == KZ_VALUE_SCOPE) {
        kz_phrase_add_message(phrase, "value", "all");
        return;
    }
    switch (format) {
    case KZ_VALUE_NUMBER:
    case KZ_VALUE_SCOPE:
    case KZ_VALUE_OPTIONAL_NUMBER: add_number(phrase, value); break;
    case KZ_VALUE_FLAG: add_flag(phrase, value != 0); break;
    case KZ_VALUE_SETTING: add_flag(phrase, value == KZ_SETTING_ON); break;
    case KZ_VALUE_DATE:
    case KZ_VALUE_OPTIONAL_DATE: add_date(phrase, (int32_t)value); break;
    case KZ_VALUE_HOUR: add_hour(phrase, (int32_t)value); break;
    case KZ_VALUE_TIME: add_time(phrase, value); break;
    case KZ_VALUE_ROLE: add_enum(phrase, "role", &kz_role_names, value); break;
    case KZ_VALUE_CATEGORY: add_enum(phrase, "category", &kz_category_names, value); break;
    case KZ_VALUE_KIND: add_enum(phrase, "kind", &kz_kind_names, value); break;
    case KZ_VALUE_STATE: add_enum(phrase, "state_cell", &kz_application_state_names, value); break;
    case KZ_VALUE_ACCESS_UNIT: add_enum(phrase, "value", &kz_access_unit_names, value); break;
    case KZ_VALUE_KINDERGARTEN: add_kindergarten(phrase, (uint32_t)value); break;
    }
}

void kz_phrase_add_wishes(struct kz_phrase *phrase, const uint32_t wishes[static KZ_WISHES_MAX])
{
    size_t count = KZ_WISHES_MAX;
    while (count > 1 && wishes[count - 1] == 0)
        count--;
    for (size_t i = 0; i < count; i++) {
        if (i > 0) kz_phrase_add(phrase, ", ");
        kz_phrase_add_value(phrase, KZ_VALUE_KINDERGARTEN, wishes[i]);
    }
}

/* A language that the catalogue lacks is written as its code. */
static void add_language(struct kz_phrase *phrase, const char *code)
{
    if (json_object_get(kz_catalogue_group(phrase->catalogue, "speech"), code) != NULL)
        kz_phrase_add_message(phrase, "speech", code);
    else
        kz_phrase_add_name(phrase, (struct kz_text){.bytes = code, .size = (uint16_t)strlen(code)});
}

void kz_phrase_add_languages(struct kz_phrase *phrase,
                             const struct kz_details_section pair[static 2])
{
    add_language(phrase, pair[0].language);
    kz_phrase_add(phrase, " → ");
    add_language(phrase, pair[1].language);
}

void kz_phrase_add_section(struct kz_phrase *phrase, struct kz_details_section section)
{
    kz_phrase_add_value(phrase, KZ_VALUE_KINDERGARTEN, section.parent);
    if (section.parent == 0) return;
    kz_phrase_add(phrase, " (");
    add_language(phrase, section.language);
    kz_phrase_add(phrase, ")");
}

void kz_phrase_add_queue(struct kz_phrase *phrase, uint16_t birth_year, uint8_t kind)
{
    add_number(phrase, birth_year);
    kz_phrase_add(phrase, " ");
    kz_phrase_add_value(phrase, KZ_VALUE_KIND, kind);
}

void kz_phrase_add_hex(struct kz_phrase *phrase, const uint8_t *bytes, size_t size)
{
    static const uint8_t zeros[KZ_SIGNATURE_SIZE];
    char text[2 * KZ_SIGNATURE_SIZE + 1];
    KZ_ASSERT(size <= KZ_SIGNATURE_SIZE);
    kz_phrase_add(phrase, memcmp(bytes, zeros, size) == 0 ? NONE : kz_hex_write(bytes, size, text));
}

void kz_phrase_finish_as_cell(struct kz_phrase *phrase, struct kz_csv *csv)
{
    if (phrase->size == 0)
        kz_csv_empty_cell(csv);
    else
        kz_csv_text(csv, phrase->text, phrase->size);
    kz_phrase_finish(phrase);
}

void kz_phrase_finish_as_text(struct kz_phrase *phrase, char *out, size_t size)
{
    KZ_ASSERT(size > 0 && phrase->text != NULL);
    size_t kept = kz_utf8_cut(phrase->text, phrase->size, size - 1);
    memcpy(out, phrase->text, kept);
    out[kept] = 0;
    kz_phrase_finish(phrase);
}

void kz_phrase_finish(struct kz_phrase *phrase)
{
    free(phrase->text);
    phrase->text = NULL;
    phrase->size = 0;
    phrase->capacity = 0;
}
