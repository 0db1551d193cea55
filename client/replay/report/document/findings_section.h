/* SPDX-License-Identifier: Apache-2.0 */
/* The counts of findings in the HTML report and in its CSV file. */
#ifndef KZ_REPORT_FINDINGS_SECTION_H
#define KZ_REPORT_FINDINGS_SECTION_H

#include "client/replay/report/csv.h"
#include "client/replay/report/document/html_report.h"

/* Writes when a place needs an explanation, and the counts of the other findings. */
void kz_findings_section_write_html(const struct kz_html *html, const struct kz_report_data *data);

/* Writes a row for each count that the page gives exactly. */
void kz_findings_section_write_csv(struct kz_csv *csv, const struct kz_report_data *data);

#endif
