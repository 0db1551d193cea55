/* SPDX-License-Identifier: Apache-2.0 */
/* Finds why one application passed another, and the entries that brought each reason about. */
#ifndef KZ_PASSING_PASSING_REASONS_H
#define KZ_PASSING_PASSING_REASONS_H

#include "client/replay/report/passing/pair_history.h"

#define KZ_PASSING_REASONS_MAX 12
#define KZ_PASSING_CAUSES_MAX  4

struct kz_passing_reason {
    const char *key; /* The reason's sentence in the message catalogue's group "passing". */
    /* The entries, in ledger order. They point into the history. */
    const struct kz_pair_event *causes[KZ_PASSING_CAUSES_MAX];
    uint32_t cause_count;
};

struct kz_passing_reasons {
    struct kz_passing_reason list[KZ_PASSING_REASONS_MAX];
    uint32_t count;
};

/* Returns why the application at the index AHEAD of the pair has the better position after EVENT.
 * The cost of both functions is linear in the length of HISTORY. */
struct kz_passing_reasons kz_passing_reasons_of_order(const struct kz_pair_history *history,
                                                      const struct kz_pair_event *event, int ahead);

/* Returns why EVENT gave a call or a place to the passing application, and not to the passed one.
 * There is no reason if the entry explains itself. */
struct kz_passing_reasons kz_passing_reasons_of_lead(const struct kz_pair_history *history,
                                                     const struct kz_pair_event *event);

#endif
