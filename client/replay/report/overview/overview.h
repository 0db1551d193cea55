/* SPDX-License-Identifier: Apache-2.0 */
/* The overview of a territory for its department: who waits, demand against supply, and the course
 * of the last twelve months. The gateway and `kezek-audit overview` both compute it here, and
 * docs/reference/overview.md defines its figures.
 *
 * Invariants:
 * 1. The figures depend only on the entries up to one index, and on the kindergartens' details.
 *    They do not depend on the clock, or on entries that are added during the computation.
 * 2. The cost is linear in the history of the territory, and in the cluster's number of
 *    kindergartens. Nothing is kept between two computations.
 */
#ifndef KZ_OVERVIEW_OVERVIEW_H
#define KZ_OVERVIEW_OVERVIEW_H

#include "client/replay/history/change_index.h"

#include <jansson.h>

struct kz_overview;

/* Returns the details of KINDERGARTEN as kz_details_localize() gives them. The result is borrowed,
 * and must be valid until the next call. */
typedef const json_t *kz_overview_details_fn(void *context, uint32_t kindergarten);

/* Begins the overview of TERRITORY as of the last entry that MACHINE applied. Returns NULL if there
 * is no such territory. MACHINE, DETAILS and its CONTEXT are used only during this call. All
 * functions of this module abort the process if memory runs out. */
struct kz_overview *kz_overview_create(const struct kz_machine *machine, uint32_t territory,
                                       kz_overview_details_fn *details, void *context);
void kz_overview_destroy(struct kz_overview *overview); /* OVERVIEW may be NULL. */

/* Continues the computation with up to ROW_COUNT_MAX rows of CHANGES, which must include the
 * overview's last entry. Returns true when the overview is complete. */
bool kz_overview_advance(struct kz_overview *overview, const struct kz_change_index *changes,
                         uint32_t row_count_max);

/* Returns the complete OVERVIEW as a new object in the schema Overview of openapi.json. */
json_t *kz_overview_to_json(const struct kz_overview *overview);

#endif
