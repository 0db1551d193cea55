/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/report/csv.h"

#include "statemachine/record/date.h"

#include <inttypes.h>
#include <string.h>

#define BYTE_ORDER_MARK "\xef\xbb\xbf"
#define WORDS_SIZE      256

void kz_csv_begin(struct kz_csv *sheet, FILE *out, const struct kz_catalogue *catalogue)
{
    *sheet = (struct kz_csv){.out = out, .catalogue = catalogue};
    kz_catalogue_say(catalogue, "table", "separator", NULL, 0, sheet->separator,
                     sizeof sheet->separator);
    (void)fputs(BYTE_ORDER_MARK, out);
}

void kz_csv_nothing(struct kz_csv *sheet)
{
    if (sheet->in_row) (void)fputs(sheet->separator, sheet->out);
    sheet->in_row = true;
}

void kz_csv_text(struct kz_csv *sheet, const char *text, size_t size)
{
    kz_csv_nothing(sheet);
    (void)fputc('"', sheet->out);
    if (size > 0 && strchr("=+-@\t\r", text[0]) != NULL) (void)fputc('\'', sheet->out);
    for (size_t i = 0; i < size; i++) {
        if (text[i] == '"') (void)fputc('"', sheet->out);
        (void)fputc(text[i], sheet->out);
    }
    (void)fputc('"', sheet->out);
}

void kz_csv_word(struct kz_csv *sheet, const char *group, const char *name)
{
    char text[WORDS_SIZE];
    kz_catalogue_say(sheet->catalogue, group, name, NULL, 0, text, sizeof text);
    kz_csv_text(sheet, text, strlen(text));
}

void kz_csv_number(struct kz_csv *sheet, uint64_t number)
{
    kz_csv_nothing(sheet);
    (void)fprintf(sheet->out, "%" PRIu64, number);
}

void kz_csv_date(struct kz_csv *sheet, int32_t date)
{
    char text[KZ_DATE_TEXT_SIZE];
    kz_date_format(date, text);
    kz_csv_nothing(sheet);
    (void)fputs(text, sheet->out);
}

void kz_csv_time(struct kz_csv *sheet, int64_t time, int32_t utc_offset_minutes)
{
    int32_t minutes = 0;
    char hour[KZ_HOUR_TEXT_SIZE];
    kz_csv_date(sheet, kz_date_at(time, utc_offset_minutes, &minutes));
    kz_hour_format(minutes, hour);
    (void)fprintf(sheet->out, " %s", hour);
}

void kz_csv_end_row(struct kz_csv *sheet)
{
    (void)fputs("\r\n", sheet->out);
    sheet->in_row = false;
}
