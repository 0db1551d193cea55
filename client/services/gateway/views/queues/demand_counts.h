/* SPDX-License-Identifier: Apache-2.0 */
/* The public ranges of how many families of a queue wish for each kindergarten. This module keeps
 * the guarantee about wishes in docs/guarantees.md.
 *
 * Invariants:
 * 1. The ranges are a function of the ledger, so all gateways agree and a restart changes nothing.
 * 2. They are renewed only at the end of a day, at least KZ_DEMAND_DAYS_MIN days apart, and after
 *    at least KZ_DEMAND_ACTED_MIN applications have acted. None of this depends on which
 *    kindergartens a list names.
 * 3. Each renewal adds new secret noise to each count. One family more or less changes the
 *    probability of any range by a factor of at most 4/3.
 * 4. There are no ranges unless KZ_DEMAND_FAMILIES_MIN waiting families have a list, and no range
 *    begins above half of their number.
 */
#ifndef KZ_VIEWS_DEMAND_COUNTS_H
#define KZ_VIEWS_DEMAND_COUNTS_H

#include "client/replay/history/change_index.h"
#include "client/replay/report/count_map.h"

#define KZ_DEMAND_FAMILIES_MIN 20
#define KZ_DEMAND_ACTED_MIN    10
#define KZ_DEMAND_DAYS_MIN     7

/* The exact counts of the last renewal. They must never be served. */
struct kz_demand_counts {
    int32_t date; /* The day at whose end they were taken, or 0 if there are no ranges. */
    uint32_t family_count;
    uint64_t secret;
    struct kz_count_map wishing; /* The number of families for each kindergarten. */
};

struct kz_demand_range {
    uint32_t from;
    uint32_t to; /* The end is included. It is 0 if the range has no end. */
};

/* Reads the counts of QUEUE that are in effect on the local date TODAY, which must not be after the
 * date of the last entry in CHANGES. The cost is linear in the queue's history. */
void kz_demand_counts_init(struct kz_demand_counts *counts, const struct kz_change_index *changes,
                           struct kz_queue_id queue, int32_t today);
void kz_demand_counts_finish(struct kz_demand_counts *counts);

/* Returns the public range for KINDERGARTEN. The date of COUNTS must not be 0. */
struct kz_demand_range kz_demand_counts_range(struct kz_demand_counts *counts,
                                              uint32_t kindergarten);

#endif
