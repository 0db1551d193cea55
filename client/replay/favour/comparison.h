/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the real distribution of an offer with those in which one author's changes are undone.
 */
#ifndef KZ_FAVOUR_COMPARISON_H
#define KZ_FAVOUR_COMPARISON_H

#include "client/replay/favour/distribution.h"
#include "client/replay/favour/outcomes.h"

struct kz_undone_list {
    KZ_ARRAY(struct kz_undone) subjects; /* Grouped by author. */
};

/* Fills LIST with what each author has changed in QUEUE. Returns false if that is nothing. If the
 * places are all in one kindergarten, OFFER describes them, and the applications that cannot affect
 * them are omitted. Otherwise it is NULL. */
bool kz_comparison_collect(struct kz_undone_list *list, struct kz_change_log *log,
                           struct kz_queue_id queue, const struct kz_place_offer *offer);

/* Distributes the offer as it is and for each author in LIST, and records the differences. */
void kz_comparison_run(struct kz_distribution *distribution, struct kz_undone_list *list,
                       struct kz_outcomes *outcomes);

#endif
