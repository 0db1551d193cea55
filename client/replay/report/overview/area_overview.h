/* SPDX-License-Identifier: Apache-2.0 */
/* The overview of a district, a region or the country. It computes the overview of one territory
 * after another, and adds each to the whole and to its part.
 *
 * Invariants:
 * 1. All territories are counted as of the same entry, each by its own local date.
 * 2. Every count is the sum of the territories' counts. A median is taken over the children.
 * 3. The cost is linear in the history of the area's territories.
 */
#ifndef KZ_OVERVIEW_AREA_OVERVIEW_H
#define KZ_OVERVIEW_AREA_OVERVIEW_H

#include "client/replay/report/overview/area.h"

struct kz_area_overview;

/* Begins the overview of AREA, and takes ownership of it. SOURCE must be unchanged since AREA was
 * created, and is used only during this call. The call takes time linear in the area's numbers of
 * kindergartens and queues. */
struct kz_area_overview *kz_area_overview_create(const struct kz_overview_source *source,
                                                 struct kz_area *area);
void kz_area_overview_destroy(struct kz_area_overview *overview); /* OVERVIEW may be NULL. */

/* Continues the computation as kz_overview_advance() does. */
bool kz_area_overview_advance(struct kz_area_overview *overview,
                              const struct kz_change_index *changes, uint32_t row_count_max);

/* Returns the complete OVERVIEW as a new object in the schema AreaOverview of openapi.json. The
 * parts are ranked by their waiting children, and up to LIMIT of them are listed, beginning with
 * the rank FIRST, which is counted from 1. */
json_t *kz_area_overview_to_json(const struct kz_area_overview *overview, uint32_t first,
                                 uint32_t limit);

#endif
