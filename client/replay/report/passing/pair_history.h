/* SPDX-License-Identifier: Apache-2.0 */
/* The common history of two applications: the entries that can explain why one passed the other.
 *
 * One application passes another if it gets a better position, or a call or a place that the other
 * does not have. Transfers between kindergartens are not considered. */
#ifndef KZ_PASSING_PAIR_HISTORY_H
#define KZ_PASSING_PAIR_HISTORY_H

#include "client/replay/report/entry_summary.h"

/* The indexes of the two applications in every array of two. */
enum { KZ_PAIR_PASSED, KZ_PAIR_PASSING };

/* What the passing application has after an entry, and the passed one does not. */
enum kz_pair_lead {
    KZ_LEAD_UNCHANGED,
    KZ_LEAD_CALLED,
    KZ_LEAD_PLACED,
    KZ_LEAD_KEPT,    /* The passed application lost its call or place. */
    KZ_LEAD_SWAPPED, /* The passing application has another child, which inherits its lead. */
};

struct kz_pair_event {
    struct kz_action action;
    /* The view of an application that does not exist yet is zero. */
    struct kz_application_view before[2];
    struct kz_application_view after[2];
    enum kz_pair_lead lead;
    bool is_by_wishes;
};

/* To begin, set `applications` and the passed application's `territory`, and zero the rest. */
struct kz_pair_history {
    uint64_t applications[2];
    uint32_t territory;
    /* In ledger order, the accepted entries that changed either application or their order, and the
     * territory's `policy`, `kindergarten`, `twin` and `secret` entries. */
    struct kz_pair_event *events;
    uint32_t count;
    uint32_t capacity;
    /* For each application, the index of the last entry that put it ahead while both waited. */
    uint64_t came_ahead_at[2];
    /* The index of the last entry that returned the passing application to the queue ahead of the
     * passed one, or 0. */
    uint64_t returned_at;
    /* True once the passing application has waited in a queue that the passed one had entered, at a
     * time when the passed one was not yet enrolled from it. */
    bool has_competed;
    struct kz_application_view views[2];
    bool has_entered[KZ_BIRTH_YEAR_MAX - KZ_BIRTH_YEAR_MIN + 1][KZ_KIND_END];
    bool has_left_by_attend; /* The passed application is enrolled, but got no place for it. */
    bool is_lead_recorded;   /* An event has the passing application's present call or place. */
};

/* Takes the ACTION of the entry that MACHINE has just applied. Call it for every entry. Aborts the
 * process if memory runs out. */
void kz_pair_history_take(struct kz_pair_history *history, const struct kz_machine *machine,
                          const struct kz_action *action);
void kz_pair_history_finish(struct kz_pair_history *history);

enum kz_pair_holding { KZ_HOLDS_NOTHING, KZ_HOLDS_CALL, KZ_HOLDS_PLACE };

enum kz_pair_holding kz_pair_history_holding(const struct kz_application_view *view);
bool kz_pair_history_is_one_queue(const struct kz_application_view *one,
                                  const struct kz_application_view *other);

#endif
