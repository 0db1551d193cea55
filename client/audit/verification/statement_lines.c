/* SPDX-License-Identifier: Apache-2.0 */
/* The layout of a statement's lines, and the substitution of their values. */
#include "client/audit/verification/statement_lines.h"

#include "log/files/directory.h"
#include "statemachine/base/utf8.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LABEL_WIDTH           12
#define LOCALIZED_LABEL_WIDTH 18
#define LABEL_SIZE            64
#define LINE_SIZE             (KZ_PATH_SIZE + 1024)

struct short_text {
    char bytes[24];
};

static const char *format_number(uint64_t number, struct short_text *out_text)
{
    (void)snprintf(out_text->bytes, sizeof out_text->bytes, "%" PRIu64, number);
    return out_text->bytes;
}

static const char *format_zone(int32_t offset_minutes, struct short_text *out_text)
{
    char hour[KZ_HOUR_TEXT_SIZE];
    if (offset_minutes == 0) return "UTC";
    kz_hour_format(abs(offset_minutes), hour);
    (void)snprintf(out_text->bytes, sizeof out_text->bytes, "UTC%c%s",
                   offset_minutes < 0 ? '-' : '+', hour);
    return out_text->bytes;
}

void kz_statement_format_time(const struct kz_statement_style *style, int64_t time_ms,
                              char out_text[static KZ_STATEMENT_TIME_SIZE])
{
    int32_t minutes = 0;
    char date[KZ_DATE_TEXT_SIZE];
    char hour[KZ_HOUR_TEXT_SIZE];
    kz_date_format(kz_date_at(time_ms, style->utc_offset_minutes, &minutes), date);
    kz_hour_format(minutes, hour);
    (void)snprintf(out_text, KZ_STATEMENT_TIME_SIZE, "%s %s", date, hour);
}

void kz_statement_print_padded(const char *text, int width)
{
    /* printf() counts bytes, not UTF-8 characters. */
    int continuation_bytes = (int)(strlen(text) - kz_utf8_count(text, strlen(text)));
    (void)printf("%*s", width < 0 ? width - continuation_bytes : width + continuation_bytes, text);
}

void kz_statement_print_text(const struct kz_statement_style *style, const char *label,
                             const char *text)
{
    if (label != NULL) {
        char translated[LABEL_SIZE] = "";
        if (label[0] != '\0')
            kz_catalogue_format(style->catalogue, "statement_label", label, NULL, 0, translated,
                                sizeof translated);
        kz_statement_print_padded(translated,
                                  style->is_localized ? -LOCALIZED_LABEL_WIDTH : -LABEL_WIDTH);
    }
    (void)puts(text);
}

void kz_statement_print_line(const struct kz_statement_style *style, const char *label,
                             const char *message, const struct kz_statement_values *values)
{
    static const struct kz_statement_values none;
    char line[LINE_SIZE];
    if (values == NULL) values = &none;

    const struct kz_placeholder placeholders[] = {
        {"first", format_number(values->first, &(struct short_text){""})},
        {"last", format_number(values->last, &(struct short_text){""})},
        {"count", format_number(values->count, &(struct short_text){""})},
        {"total", format_number(values->total, &(struct short_text){""})},
        {"required", format_number(values->required, &(struct short_text){""})},
        {"application", format_number(values->application, &(struct short_text){""})},
        {"territory", format_number(values->territory, &(struct short_text){""})},
        {"year", format_number(values->year, &(struct short_text){""})},
        {"outcome", values->outcome},
        {"name", values->name},
        {"other", values->other},
        {"since", values->since},
        {"time", values->time},
        {"zone", format_zone(style->utc_offset_minutes, &(struct short_text){""})},
    };
    kz_catalogue_format(style->catalogue, "statement", message, placeholders,
                        sizeof placeholders / sizeof placeholders[0], line, sizeof line);
    kz_statement_print_text(style, label, line);
}

void kz_statement_print_failure(const struct kz_statement_style *style, const char *message,
                                const struct kz_error *error)
{
    if (!style->is_localized) return;
    bool has_verdict = error->status == KZ_CORRUPT;
    if (has_verdict) kz_statement_print_line(style, NULL, "not_verified", NULL);
    kz_statement_print_line(style, NULL, has_verdict ? message : "no_verdict", NULL);
    kz_statement_print_text(style, "details", error->text);
}
