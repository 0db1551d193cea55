/* SPDX-License-Identifier: Apache-2.0 */
/* Selects the changed subjects that can affect an offer, so that its cost does not depend on the
 * others.
 *
 * A changed application is a *rival* for a kindergarten if, with any of its changes undone or with
 * none, it may wait or move with a wish for that kindergarten, or have lost a referral to it. One
 * that may have lost a call is a rival for every kindergarten. Outside a bulletin, a place can go
 * only to the entry's own children, to a rival, or to an application with its real facts. Any other
 * changed application matters only as a twin of one of these.
 *
 * The lists of rivals (struct kz_queue_changes) are updated when an offer needs them. They may have
 * applications that are no longer rivals, which are removed when a list is read. */
#ifndef KZ_FAVOUR_RIVALS_H
#define KZ_FAVOUR_RIVALS_H

#include "client/replay/favour/distribution.h"

/* Returns true if LIST has a subject whose changes can still decide a place. It takes amortized
 * constant time. */
bool kz_rivals_exist(const struct kz_change_log *log, struct kz_subject_list *list);

/* Returns false if the comparisons of SCOPE certainly have no gain to report. The real world of
 * DISTRIBUTION must have been run. */
bool kz_rivals_may_gain(struct kz_change_log *log, struct kz_distribution *distribution,
                        enum kz_scope scope);

/* Adds the subjects whose changes may alter what anybody gets from DISTRIBUTION to OUT_LIST. */
void kz_rivals_select(struct kz_change_log *log, struct kz_distribution *distribution,
                      struct kz_subject_list *out_list);

/* Adds all changed subjects of the queue ID and of its territory to OUT_LIST. */
void kz_rivals_select_all(struct kz_change_log *log, struct kz_queue_id id,
                          struct kz_subject_list *out_list);

#endif
