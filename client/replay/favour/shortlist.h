/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the shortlist of a queue, so that the grant of an open place reads neither all open places
 * nor the whole queue. */
#ifndef KZ_FAVOUR_SHORTLIST_H
#define KZ_FAVOUR_SHORTLIST_H

#include "client/replay/favour/change_log.h"

/* Makes the shortlist of the queue ID cover all its open places, and returns it. This reads the
 * places only after a bulletin has ended, and the queue only if that opened other kindergartens. */
struct kz_shortlist *kz_shortlist_refresh(struct kz_change_log *log,
                                          const struct kz_machine *machine, struct kz_queue_id id);

/* Returns the open places of KINDERGARTEN in the queue ID, whose SHORTLIST must be refreshed. If
 * there are none, the shortlist ceases to cover that kindergarten. */
uint32_t kz_shortlist_places(struct kz_shortlist *shortlist, const struct kz_machine *machine,
                             struct kz_queue_id id, uint32_t kindergarten);

/* Updates the shortlists after MACHINE has accepted ENTRY. A new application has no wishes, and
 * needs no call of this function. */
void kz_shortlist_take(struct kz_change_log *log, const struct kz_machine *machine,
                       const struct kz_entry *entry);

#endif
