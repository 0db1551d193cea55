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

/* Returns the count of the queue ID. MACHINE must have applied the same entries as the index. The
 * cost is linear in the queue's steps since the previous call for it. */
uint32_t kz_wishless_counts_get(struct kz_wishless_counts *counts, const struct kz_machine *machine,
                                struct kz_queue_id id);

#endif
