/* SPDX-License-Identifier: Apache-2.0 */
/* The leader's scheduler for clock entries, which become due with the passage of time (R4):
 * publications, mornings and grants. */
#ifndef KZ_LEDGER_SCHEDULED_ENTRIES_H
#define KZ_LEDGER_SCHEDULED_ENTRIES_H

#include "node/core/core.h"

struct kz_scheduled_entries {
    struct kz_entry *entries; /* A buffer for the entries that are due at the same time. */
    uint64_t last_index;      /* The index of the last clock entry that this node appended. */
    /* True if an entry may be due, so that the state machine must be asked. A new leader sets
     * it. */
    bool may_be_due;
    int64_t next_due; /* The wall-clock time of the next `publish` or `morning`. */
    /* The earliest time for the next attempt, after the rules refused a whole batch. */
    uint64_t not_before_ms;
    /* True if the rules accepted at least one entry of the batch in flight. */
    bool accepted;
};

/* Fills `entries` with the entries that are due at TIME, and returns their number. It also returns
 * 0 while an earlier batch is in flight, or during the wait after a refused batch. */
uint32_t kz_scheduled_entries_due(struct kz_core *core, int64_t time);
/* Returns true if all entries that were due at the last check have been applied. */
bool kz_scheduled_entries_is_idle(const struct kz_core *core);
/* Updates the schedule after entry INDEX of TYPE was applied with RESULT. */
void kz_scheduled_entries_applied(struct kz_core *core, uint64_t index, enum kz_entry_type type,
                                  enum kz_result result);

#endif
