/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the place that has waited longest for its publication.
 *
 * Every evening publishes all reported places of a territory, unless it is halted (R22), so no
 * place is exempt. A returned place is reported anew (R24). Places have no identity, so a `retract`
 * or a `renew` counts as taking the newest ones: the wait of a kindergarten's places for a queue
 * begins when their number stops being zero. */
#ifndef KZ_HISTORY_UNPUBLISHED_PLACES_H
#define KZ_HISTORY_UNPUBLISHED_PLACES_H

#include "client/replay/history/change_index.h"

struct kz_unpublished_place {
    uint32_t territory; /* It is 0 if no place is unpublished. */
    int64_t time;       /* The time of the entry that reported the place. */
};

/* Returns the oldest unpublished place of all territories. CHANGES must end with the last entry of
 * MACHINE. The cost is linear in the number of queues, and in the changes of free places since each
 * territory's last publication. */
struct kz_unpublished_place kz_unpublished_places_oldest(const struct kz_change_index *changes,
                                                         const struct kz_machine *machine);

#endif
