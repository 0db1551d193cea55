/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out whether an application was passed over: its turn came while places went by wishes, none
 * of its kindergartens had a place, and a later child got one (rules R25b and R25c).
 *
 * A grant passes an application over if R7 would have selected that application instead, had it
 * wished for one of the places. This also holds across categories. A grant that only calls a family
 * without wishes counts once that family has claimed a place.
 */
#ifndef KZ_EXPLAIN_PASSED_OVER_H
#define KZ_EXPLAIN_PASSED_OVER_H

#include "client/replay/explain/entry_queue_changes.h"

#define KZ_PASSED_OVER_KINDERGARTENS_MAX 20

/* The latest day on which an application was passed over. */
struct kz_passed_over {
    uint32_t index; /* The index and the time of the last grant that passed it over. */
    int64_t time;
    int32_t date; /* The local date of that grant. */
    /* The kindergartens that the later children of that day got, in ascending order. There is at
     * least one. If there are too many, those of the earlier grants are omitted. */
    uint32_t kindergarten_count;
    uint32_t kindergartens[KZ_PASSED_OVER_KINDERGARTENS_MAX];
};

/* Returns true if APPLICATION is waiting, and was passed over at or after the time SINCE. Only the
 * period counts in which it has waited without interruption and with its present wishes. HISTORY is
 * that of its queue, up to the state that APPLICATION describes. It is scanned backwards, so the
 * cost is at most linear in the steps of that period. */
bool kz_passed_over_find(struct kz_queue_history history,
                         const struct kz_application_view *application, int64_t since,
                         struct kz_passed_over *out);

/* An index of one queue's grants, for a caller that asks about many of its applications. It reads
 * each step only for the first question after that step. */
struct kz_passed_over_index;

/* Creates an index that covers the steps of HISTORY from the time SINCE on. */
struct kz_passed_over_index *kz_passed_over_index_create(struct kz_queue_history history,
                                                         int64_t since);
void kz_passed_over_index_destroy(struct kz_passed_over_index *index); /* INDEX may be NULL. */

/* Returns what kz_passed_over_find() returns for the covered steps, in logarithmic time. HISTORY
 * may have grown since the last call. However, a new claim is not matched with a grant that an
 * earlier call has read, so the index should serve only one pass over the queue. */
bool kz_passed_over_index_has(struct kz_passed_over_index *index, struct kz_queue_history history,
                              const struct kz_application_view *application, int64_t since);

#endif
