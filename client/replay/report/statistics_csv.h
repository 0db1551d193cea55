/* SPDX-License-Identifier: Apache-2.0 */
/* The report's numbers for a spreadsheet, one a row: the question that it answers, of whom or when,
 * what was counted, and the number. */
#ifndef KZ_NUMBERS_H
#define KZ_NUMBERS_H

#include "client/replay/report/csv.h"
#include "client/replay/report/html_report.h"

void kz_numbers_write(struct kz_sheet *sheet, const struct kz_findings *findings);

#endif
