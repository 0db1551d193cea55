/* SPDX-License-Identifier: Apache-2.0 */
/* The sections of the HTML report, in the order in which they appear on the page. */
#ifndef KZ_REPORT_SECTIONS_H
#define KZ_REPORT_SECTIONS_H

#include "client/replay/report/document/html_report.h"

/* Writes the section on what happened to the free places that kindergartens reported. */
void kz_section_places(const struct kz_html *html, const struct kz_report_data *data);

/* Writes the section on how many families of each category were offered a place and how many
 * enrolled. It also shows whether the offers followed the configured ratio between the
 * categories. */
void kz_section_turns(const struct kz_html *html, const struct kz_report_data *data);

/* Writes the section on how long the enrolled children had waited. */
void kz_section_waits(const struct kz_html *html, const struct kz_report_data *data);

/* Writes the section that counts singles, pairs and rings, if the period had any. */
void kz_section_transfers(const struct kz_html *html, const struct kz_report_data *data);

/* Writes the section on the days when the `morning` entry, which makes the day's places available,
 * was late. */
void kz_section_mornings(const struct kz_html *html, const struct kz_report_data *data);

/* Writes the section on families that were offered a place but did not take one in time. */
void kz_section_unused(const struct kz_html *html, const struct kz_report_data *data);

/* Writes the section on what happened to the places in each territory, if there is more than one
 * territory. Territories, districts and regions are named in LANGUAGE. */
void kz_section_territories(const struct kz_html *html, const char *language,
                            const struct kz_report_data *data);

/* Returns the counts of kindergarten places, summed over all territories. The number of free places
 * comes from the state machine. As a check, each territory's free places are also counted from the
 * ledger's entries. OUT_DISCREPANCY receives the sum of the differences, which should be 0. */
struct kz_flow kz_section_flow(const struct kz_report_data *data, uint64_t *out_discrepancy);

/* Returns the UTC offset of the report's times: that of the selected territory, or of the first. */
int32_t kz_section_utc_offset_minutes(const struct kz_report_data *data);

/* Writes the element TAG with the message NAME, whose {date} and {hour} are those of TIME. */
void kz_section_time(const struct kz_html *html, const struct kz_report_data *data, const char *tag,
                     const char *name, int64_t time);

/* Writes the name of TERRITORY in LANGUAGE, or its ledger name if its details have no name. */
void kz_section_territory_name(const struct kz_html *html, const char *language,
                               const struct kz_report_data *data, uint32_t territory);

#endif
