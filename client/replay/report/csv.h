/* SPDX-License-Identifier: Apache-2.0 */
/* A writer of CSV files that a spreadsheet opens without an import dialog. The file starts with a
 * UTF-8 byte order mark and uses the separator that is customary in its language. A text cell that
 * a spreadsheet would treat as a formula, a number or a date is prefixed with an apostrophe, so
 * that no formula runs and a name such as "007" keeps its spelling. */
#ifndef KZ_REPORT_CSV_H
#define KZ_REPORT_CSV_H

#include "client/common/i18n/catalogue.h"

#include <stdint.h>
#include <stdio.h>

struct kz_csv {
    FILE *out;
    const struct kz_catalogue *catalogue;
    char separator[8];
    bool in_row;
};

/* Starts a CSV file on OUT, in the language of CATALOGUE. Both must outlive the writer. */
void kz_csv_begin(struct kz_csv *csv, FILE *out, const struct kz_catalogue *catalogue);

/* Each of these functions writes the next cell of the row. In order, they write SIZE bytes of text,
 * the message NAME from the catalogue's GROUP, a number, a date such as "2026-11-24", a local time
 * such as "2026-11-24 07:00", and an empty cell. */
void kz_csv_text(struct kz_csv *csv, const char *text, size_t size);
void kz_csv_message(struct kz_csv *csv, const char *group, const char *name);
void kz_csv_number(struct kz_csv *csv, uint64_t number);
void kz_csv_date(struct kz_csv *csv, int32_t date);
void kz_csv_time(struct kz_csv *csv, int64_t time, int32_t utc_offset_minutes);
void kz_csv_empty_cell(struct kz_csv *csv);

void kz_csv_optional(struct kz_csv *csv, uint64_t number); /* The cell is empty for 0. */

/* Writes SIZE bytes in hexadecimal as the next cell. Programs compare such cells, so they never get
 * an apostrophe. */
void kz_csv_hex(struct kz_csv *csv, const uint8_t *bytes, size_t size);

void kz_csv_end_row(struct kz_csv *csv);

#endif
