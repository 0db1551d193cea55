/* SPDX-License-Identifier: Apache-2.0 */
/* The sections of a report, in the order in which they stand. */
#ifndef KZ_REPORT_SECTIONS_H
#define KZ_REPORT_SECTIONS_H

#include "client/replay/report/html_report.h"

/* What became of the places. */
void kz_section_places(const struct kz_html *paper, const struct kz_report_data *findings);

/* Who was called and enrolled, and whether the ratio was kept. */
void kz_section_turns(const struct kz_html *paper, const struct kz_report_data *findings);

/* How long the enrolled had waited. */
void kz_section_waits(const struct kz_html *paper, const struct kz_report_data *findings);

/* The mornings that were late. */
void kz_section_mornings(const struct kz_html *paper, const struct kz_report_data *findings);

/* The calls that nobody used. */
void kz_section_unused(const struct kz_html *paper, const struct kz_report_data *findings);

/* What became of the places of each territory, if there are several. */
void kz_section_towns(const struct kz_html *paper, const struct kz_report_data *findings);

/* What an auditor should look at. */
void kz_section_looks(const struct kz_html *paper, const struct kz_report_data *findings);

/* Returns: the flow of all territories together; its free places are those of the machine. What is
 * missing there goes to OUT_LOST. */
struct kz_flow kz_section_flow(const struct kz_report_data *findings, uint64_t *out_lost);

/* Writes the name of a territory. */
void kz_section_town(const struct kz_html *paper, const struct kz_report_data *findings,
                     uint32_t territory);

#endif
