/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes text that a spreadsheet does not keep as text when it opens a CSV file, even in
 * quotation marks. The portal applies the same rule in client/portal/src/register/guard.ts. */
#ifndef KZ_REPORT_CSV_GUARD_H
#define KZ_REPORT_CSV_GUARD_H

#include <stddef.h>

/* Returns true if a spreadsheet in Kazakh, Russian or English may take the SIZE bytes at TEXT for a
 * formula, a truth value, a number, a date or a time, and then show something else. Examples are
 * "=A1", "007", "1E5", "1-2" and "8 Марта". A plain number such as "7" is shown as it is. */
bool kz_csv_guard_is_needed(const char *text, size_t size);

#endif
