/* SPDX-License-Identifier: Apache-2.0 */
/* The reasons why an application's position changed, grouped by day, as the portal shows them. */
#ifndef KZ_VIEWS_POSITION_CHANGES_H
#define KZ_VIEWS_POSITION_CHANGES_H

#include "client/replay/explain/daily_position_changes.h"

#include <jansson.h>

/* The reader of an application's history. */
struct kz_changes_reader {
    /* True for the family and the clerks of the territory. Only they see the number of unused
     * turns, and the changes of details such as the wishes and the transfers. */
    bool sees_private;
    /* The version of the list of causes, from 1. Portals of earlier releases, which phones may have
     * cached, fail on a cause that they do not know (kz_cause_in_version()). */
    unsigned causes;
};

/* Adds to CHANGES what READER may see of MOVE, which the entry of STEP caused. */
void kz_position_changes_take(struct kz_daily_summary *changes, struct kz_changes_reader reader,
                              const struct kz_step *step, const struct kz_move *move);

/* Returns a JSON array with one item for each day in CHANGES on or after the date FROM, newest
 * first. A move whose entry is shared with other applications has neither an index nor a time.
 * OUT_MORE is set to true if CHANGES also has earlier days. */
json_t *kz_position_changes_days(const struct kz_daily_summary *changes, int32_t from,
                                 bool *out_more);

/* Returns the application's queue position at the start of DATE, or 0 if it was not waiting then.
 * If the application joined on or after DATE, returns the position at which it joined instead.
 * OUT_DATE receives DATE in the first case, and the date of joining in the second. */
uint32_t kz_position_changes_at(const struct kz_daily_summary *changes, int32_t date,
                                int32_t *out_date);

#endif
