/* SPDX-License-Identifier: Apache-2.0 */
/* The report's numbers for a spreadsheet, one a row: the question that it answers, of whom or when,
 * what was counted, and the number. */
#ifndef KZ_REPORT_STATISTICS_CSV_H
#define KZ_REPORT_STATISTICS_CSV_H

#include "client/replay/report/csv.h"
#include "client/replay/report/html_report.h"

void kz_statistics_csv_write(struct kz_csv *sheet, const struct kz_report_data *findings);

#endif
