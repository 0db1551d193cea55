/* SPDX-License-Identifier: Apache-2.0 */
/* The CSV writer. It quotes all text cells and ends rows with CR LF. */
#include "client/replay/report/csv.h"

#include "client/replay/report/csv_guard.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <string.h>

#define BYTE_ORDER_MARK "\xef\xbb\xbf"
#define TEXT_SIZE       256

void kz_csv_begin(struct kz_csv *csv, FILE *out, const struct kz_catalogue *catalogue)
{
    *csv = (struct kz_csv){.out = out, .catalogue = catalogue};
    kz_catalogue_format(catalogue, "table", "separator", NULL, 0, csv->separator,
                        sizeof csv->separator);
    (void)fputs(BYTE_ORDER_MARK, out);
}

void kz_csv_empty_cell(struct kz_csv *csv)
{
    if (csv->in_row) (void)fputs(csv->separator, csv->out);
    csv->in_row = true;
}

void kz_csv_text(struct kz_csv *csv, const char *text, size_t size)
{
    kz_csv_empty_cell(csv);
    (void)fputc('"', csv->out);
    if (kz_csv_guard_is_needed(text, size)) (void)fputc('\'', csv->out);
    while (size > 0) {
        const char *quote = memchr(text, '"', size);
        size_t run_size = quote == NULL ? size : (size_t)(quote - text) + 1;
        (void)fwrite(text, 1, run_size, csv->out);
        if (quote != NULL) (void)fputc('"', csv->out);
        text += run_size;
        size -= run_size;
    }
    (void)fputc('"', csv->out);
}

void kz_csv_hex(struct kz_csv *csv, const uint8_t *bytes, size_t size)
{
    kz_csv_empty_cell(csv);
    (void)fputc('"', csv->out);
    for (size_t i = 0; i < size; i++)
        (void)fprintf(csv->out, "%02x", bytes[i]);
    (void)fputc('"', csv->out);
}

void kz_csv_message(struct kz_csv *csv, const char *group, const char *name)
{
    char text[TEXT_SIZE];
    kz_catalogue_format(csv->catalogue, group, name, NULL, 0, text, sizeof text);
    kz_csv_text(csv, text, strlen(text));
}

void kz_csv_number(struct kz_csv *csv, uint64_t number)
{
    kz_csv_empty_cell(csv);
    (void)fprintf(csv->out, "%" PRIu64, number);
}

void kz_csv_optional(struct kz_csv *csv, uint64_t number)
{
    if (number == 0)
        kz_csv_empty_cell(csv);
    else
        kz_csv_number(csv, number);
}

void kz_csv_date(struct kz_csv *csv, int32_t date)
{
    char text[KZ_DATE_TEXT_SIZE];
    kz_date_format(date, text);
    kz_csv_empty_cell(csv);
    (void)fputs(text, csv->out);
}

void kz_csv_time(struct kz_csv *csv, int64_t time, int32_t utc_offset_minutes)
{
    int32_t minutes = 0;
    char hour[KZ_HOUR_TEXT_SIZE];
    kz_csv_date(csv, kz_date_at(time, utc_offset_minutes, &minutes));
    kz_hour_format(minutes, hour);
    (void)fprintf(csv->out, " %s", hour);
}

void kz_csv_end_row(struct kz_csv *csv)
{
    (void)fputs("\r\n", csv->out);
    csv->in_row = false;
}
