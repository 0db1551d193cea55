/* SPDX-License-Identifier: Apache-2.0 */
/* CSV that a spreadsheet opens by itself: it knows UTF-8 by the mark at the beginning, and expects
 * the separator of its language. What would begin a formula gets an apostrophe, so that nobody's
 * name can compute anything. */
#ifndef KZ_SHEET_H
#define KZ_SHEET_H

#include "client/common/i18n/catalogue.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

struct kz_sheet {
    FILE *out;
    const struct kz_catalogue *catalogue;
    char separator[8];
    bool in_row;
};

/* Begins a sheet on OUT, in the language of CATALOGUE. Both outlive it. */
void kz_sheet_begin(struct kz_sheet *sheet, FILE *out, const struct kz_catalogue *catalogue);

/* Write the row's next cell: SIZE bytes of text, the sentence NAME of GROUP, a number, a date as
 * "2026-11-24", a local time as "2026-11-24 07:00", nothing. */
void kz_sheet_text(struct kz_sheet *sheet, const char *text, size_t size);
void kz_sheet_word(struct kz_sheet *sheet, const char *group, const char *name);
void kz_sheet_number(struct kz_sheet *sheet, uint64_t number);
void kz_sheet_date(struct kz_sheet *sheet, int32_t date);
void kz_sheet_time(struct kz_sheet *sheet, int64_t time, int32_t utc_offset_minutes);
void kz_sheet_nothing(struct kz_sheet *sheet);

void kz_sheet_end_row(struct kz_sheet *sheet);

#endif
