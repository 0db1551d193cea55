/* SPDX-License-Identifier: Apache-2.0 */
/* CSV that a spreadsheet opens by itself: it knows UTF-8 by the mark at the beginning, and expects
 * the separator of its language. What would begin a formula gets an apostrophe, so that nobody's
 * name can compute anything. */
#ifndef KZ_REPORT_CSV_H
#define KZ_REPORT_CSV_H

#include "client/common/i18n/catalogue.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

struct kz_csv {
    FILE *out;
    const struct kz_catalogue *catalogue;
    char separator[8];
    bool in_row;
};

/* Begins a sheet on OUT, in the language of CATALOGUE. Both outlive it. */
void kz_csv_begin(struct kz_csv *sheet, FILE *out, const struct kz_catalogue *catalogue);

/* Write the row's next cell: SIZE bytes of text, the sentence NAME of GROUP, a number, a date as
 * "2026-11-24", a local time as "2026-11-24 07:00", nothing. */
void kz_csv_text(struct kz_csv *sheet, const char *text, size_t size);
void kz_csv_word(struct kz_csv *sheet, const char *group, const char *name);
void kz_csv_number(struct kz_csv *sheet, uint64_t number);
void kz_csv_date(struct kz_csv *sheet, int32_t date);
void kz_csv_time(struct kz_csv *sheet, int64_t time, int32_t utc_offset_minutes);
void kz_csv_nothing(struct kz_csv *sheet);

void kz_csv_end_row(struct kz_csv *sheet);

#endif
