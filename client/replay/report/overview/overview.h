/* SPDX-License-Identifier: Apache-2.0 */
/* The overview of a territory for its department: who waits, demand against supply, and the course
 * of the last twelve months. The gateway and `kezek-audit overview` both compute it here, and
 * docs/reference/overview.md defines its figures.
 *
 * Invariants:
 * 1. The figures depend only on the entries up to one index, and on the kindergartens' details.
 *    They do not depend on the clock, or on entries that are added during the computation.
 * 2. The cost is linear in the history of the territory, and does not depend on the other
 *    territories. Nothing is kept between two computations.
 */
#ifndef KZ_OVERVIEW_OVERVIEW_H
#define KZ_OVERVIEW_OVERVIEW_H

#include "client/replay/history/change_index.h"

#include <jansson.h>

struct kz_overview;

/* What an overview is computed from. */
struct kz_overview_source {
    const struct kz_machine *machine;
    const struct kz_change_index *changes; /* It must include the machine's last entry. */
    const char *language;                  /* The language of the names. */
    /* Returns the details of KINDERGARTEN or, if that is 0, of TERRITORY, as kz_details_localize()
     * gives them. The result must be valid until the next call. An overview may take a reference to
     * it, so it must never be changed. */
    json_t *(*details)(const struct kz_overview_source *source, uint32_t territory,
                       uint32_t kindergarten, const char *language);
    void *context; /* For the use of `details`. */
};

/* Begins the overview of TERRITORY, which must exist, as of the last entry that the machine
 * applied. SOURCE is used only during this call. All functions of this folder abort the process if
 * memory runs out. */
struct kz_overview *kz_overview_create(const struct kz_overview_source *source, uint32_t territory);
void kz_overview_destroy(struct kz_overview *overview); /* OVERVIEW may be NULL. */

/* Continues the computation with up to ROW_COUNT_MAX rows of CHANGES, which must include the
 * overview's last entry. Returns true when the overview is complete. */
bool kz_overview_advance(struct kz_overview *overview, const struct kz_change_index *changes,
                         uint32_t row_count_max);

/* Returns the complete OVERVIEW as a new object in the schema Overview of openapi.json. */
json_t *kz_overview_to_json(const struct kz_overview *overview);

/* These functions return the same object in parts: all but its list `kindergartens`, and the item
 * of that list at PLACE, counted from 0. */
json_t *kz_overview_head_to_json(const struct kz_overview *overview,
                                 uint32_t *out_kindergarten_count);
json_t *kz_overview_kindergarten_to_json(const struct kz_overview *overview, uint32_t place);

#endif
