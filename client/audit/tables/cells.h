/* SPDX-License-Identifier: Apache-2.0 */
/* The cells of the audit's tables. A ledger gives millions of them, so a row is assembled in memory
 * without stdio. Each function writes one cell and a comma to OUT, and returns the end of what it
 * wrote, as stpcpy() does. An absent value is an empty cell. */
#ifndef KZ_AUDIT_TABLES_CELLS_H
#define KZ_AUDIT_TABLES_CELLS_H

#include "client/common/json/json_lines.h"
#include "statemachine/record/record.h"

/* The longest cell is an entry's fields, in which quoting at most doubles a line of JSON. */
#define KZ_ROW_SIZE_MAX (2 * KZ_LINE_SIZE_MAX + 1024)

char *kz_cell_word(char *out, const char *word); /* WORD must not need quotation marks. */
char *kz_cell_number(char *out, int64_t number);
char *kz_cell_optional(char *out, int64_t number); /* The cell is empty for 0. */
char *kz_cell_date(char *out, int32_t date);       /* The cell is empty for 0. */
char *kz_cell_hex(char *out, const uint8_t *bytes, size_t size);

/* Writes a time such as 2026-11-24T07:00:09.120+05:00. TIME is not negative. */
char *kz_cell_time(char *out, int64_t time, int32_t utc_offset_minutes);

/* Writes SIZE bytes in quotation marks. The text gets an apostrophe as a guard if a spreadsheet
 * would misread it, and also if it begins with one, so that a reader can always remove the guard.
 */
char *kz_cell_text(char *out, const char *text, size_t size);

/* Writes the SIZE bytes of a JSON object or array, which needs no guard. */
char *kz_cell_json(char *out, const char *json, size_t size);

#endif
