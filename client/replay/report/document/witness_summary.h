/* SPDX-License-Identifier: Apache-2.0 */
/* What the report says about witnesses. The functions write nothing if none are pinned. */
#ifndef KZ_REPORT_WITNESS_SUMMARY_H
#define KZ_REPORT_WITNESS_SUMMARY_H

#include "client/replay/report/csv.h"
#include "client/replay/report/document/html_report.h"

/* Writes a line of the headline, unless the witnesses fail or confirm all entries. */
void kz_witness_summary_write_headline(const struct kz_html *html,
                                       const struct kz_report_data *data);

/* Writes items of the list of audit checks. */
void kz_witness_summary_write_html(const struct kz_html *html, const struct kz_report_data *data);

/* Writes rows of the statistics. */
void kz_witness_summary_write_csv(struct kz_csv *csv, const struct kz_report_data *data);

#endif
