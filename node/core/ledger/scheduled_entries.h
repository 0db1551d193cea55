/* SPDX-License-Identifier: Apache-2.0 */
/* The leader's scheduler for "clock entries", which no client submits: the leader appends them when
 * they become due. They are the `publish`, `morning` and `grant` entries (rule R4). */
#ifndef KZ_LEDGER_SCHEDULED_ENTRIES_H
#define KZ_LEDGER_SCHEDULED_ENTRIES_H

#include "node/core/core.h"

struct kz_scheduled_entries {
    struct kz_entry *entries; /* A buffer for the entries that are due at the same time. */
    uint64_t last_index;      /* The index of the last scheduled entry that this node appended. */
    /* True if an entry may be due even before `next_due`, so that the state machine must be asked.
     * It is also set when this node becomes the leader. */
    bool may_be_due;
    /* The wall-clock time at which the next `publish` or `morning` entry may become due. */
    int64_t next_due;
    /* The earliest time at which scheduled entries are proposed again, after the rules refused
     * every entry of the previous batch. */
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
