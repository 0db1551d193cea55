/* SPDX-License-Identifier: Apache-2.0 */
/* The sections of the HTML report, in the order in which they appear on the page. */
#ifndef KZ_REPORT_SECTIONS_H
#define KZ_REPORT_SECTIONS_H

#include "client/replay/report/html_report.h"

/* Writes the section on what happened to the reported places. */
void kz_section_places(const struct kz_html *html, const struct kz_report_data *data);

/* Writes the section on calls and enrolments by category, and on whether the ratio was kept. */
void kz_section_turns(const struct kz_html *html, const struct kz_report_data *data);

/* Writes the section on how long the enrolled children had waited. */
void kz_section_waits(const struct kz_html *html, const struct kz_report_data *data);

/* Writes the section on late mornings. */
void kz_section_mornings(const struct kz_html *html, const struct kz_report_data *data);

/* Writes the section on unused calls. */
void kz_section_unused(const struct kz_html *html, const struct kz_report_data *data);

/* Writes the flow of places for each territory, if there is more than one. */
void kz_section_territories(const struct kz_html *html, const struct kz_report_data *data);

/* Writes the section on findings. */
void kz_section_findings(const struct kz_html *html, const struct kz_report_data *data);

/* Returns the flow of places summed over all territories, with the state machine's count of free
 * places. OUT_LOST receives the number of places by which that count differs from the count derived
 * from the entries. */
struct kz_flow kz_section_flow(const struct kz_report_data *data, uint64_t *out_lost);

/* Writes the name of TERRITORY. */
void kz_section_territory_name(const struct kz_html *html, const struct kz_report_data *data,
                               uint32_t territory);

#endif
