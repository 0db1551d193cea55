/* SPDX-License-Identifier: Apache-2.0 */
/* The report's verdict. It gives two separate answers: whether the ledger is intact, and how many
 * places need an explanation. */
#ifndef KZ_REPORT_VERDICT_SECTION_H
#define KZ_REPORT_VERDICT_SECTION_H

#include "client/replay/report/csv.h"
#include "client/replay/report/document/html_report.h"

/* Writes the page's header, with both answers and the list of checks. A single territory is named
 * in LANGUAGE. */
void kz_verdict_section_write_html(const struct kz_html *html, const char *language,
                                   const struct kz_report_data *data);

/* Writes the rows with both answers and the restores. */
void kz_verdict_section_write_csv(struct kz_csv *csv, const struct kz_report_data *data);

#endif
