/* SPDX-License-Identifier: Apache-2.0 */
/* Counts, for each queue, the waiting and resting applications that have no wishes. The state
 * machine does not keep this number, so it is maintained from the queue change index. */
#ifndef KZ_VIEWS_WISHLESS_COUNTS_H
#define KZ_VIEWS_WISHLESS_COUNTS_H

#include "client/replay/history/change_index.h"

struct kz_wishless_counts;

/* Creates the counts for CHANGES, which must outlive them and may only grow. */
struct kz_wishless_counts *kz_wishless_counts_create(const struct kz_change_index *changes);
void kz_wishless_counts_destroy(struct kz_wishless_counts *counts);

/* Reads a limited number of the new steps of TERRITORY's queues. Returns true if none is left, and
 * false if it must be called again. MACHINE must have applied the same entries as the index. */
bool kz_wishless_counts_update(struct kz_wishless_counts *counts, const struct kz_machine *machine,
                               uint32_t territory);

/* Returns the count of the queue ID, directly after a complete update of its territory. */
uint32_t kz_wishless_counts_get(struct kz_wishless_counts *counts, struct kz_queue_id id);

#endif
