/* SPDX-License-Identifier: Apache-2.0 */
/* Prints the lines of the statements of `verify` and `check` in the user's language.
 *
 * Programs parse the statement that is printed without --lang, so the English messages in the
 * groups "statement" and "statement_label" must not change.
 */
#ifndef KZ_AUDIT_VERIFICATION_STATEMENT_LINES_H
#define KZ_AUDIT_VERIFICATION_STATEMENT_LINES_H

#include "client/common/i18n/catalogue.h"
#include "statemachine/base/status.h"

#include <stdint.h>

struct kz_statement_style {
    const struct kz_catalogue *catalogue;
    /* True with --lang. Such a statement is for people, and also explains its verdict. */
    bool is_localized;
    int32_t utc_offset_minutes; /* The offset of all times. */
};

/* The values of a message's placeholders, which have the names of these members. A text may be NULL
 * if the message does not use it. The placeholder {zone} comes from the style. */
struct kz_statement_values {
    uint64_t first, last; /* Entry indexes. */
    uint64_t count, total, required;
    uint64_t application, territory, year;
    const char *outcome, *name, *other;
    const char *since, *time;
};

#define KZ_STATEMENT_TIME_SIZE 32

/* Formats TIME_MS as "2026-11-23 18:00". */
void kz_statement_format_time(const struct kz_statement_style *style, int64_t time_ms,
                              char out_text[static KZ_STATEMENT_TIME_SIZE]);

/* Prints the line MESSAGE on standard output, after the translation of LABEL. An empty LABEL only
 * indents the line, and NULL omits the column of labels. VALUES may be NULL. */
void kz_statement_print_line(const struct kz_statement_style *style, const char *label,
                             const char *message, const struct kz_statement_values *values);

/* Does the same for TEXT, which is not translated. */
void kz_statement_print_text(const struct kz_statement_style *style, const char *label,
                             const char *text);

/* Prints TEXT, padded to WIDTH characters. A negative width aligns it left, as in printf(). */
void kz_statement_print_padded(const char *text, int width);

/* With --lang, prints the statement of a command that ends with ERROR. MESSAGE explains an input
 * that failed its check. After any other error, the statement says that there is no verdict. */
void kz_statement_print_failure(const struct kz_statement_style *style, const char *message,
                                const struct kz_error *error);

#endif
