/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the report's statistics as CSV, with one number per row. The columns are the report's
 * section, the subject (a territory, a category or a date), what was counted, and the number. */
#ifndef KZ_REPORT_STATISTICS_CSV_H
#define KZ_REPORT_STATISTICS_CSV_H

#include "client/replay/report/csv.h"
#include "client/replay/report/document/html_report.h"

void kz_statistics_csv_write(struct kz_csv *csv, const struct kz_report_data *data);

#endif
