/* SPDX-License-Identifier: Apache-2.0 */
/* The leader's scheduler for "clock entries", which no client submits: the leader appends them when
 * they become due. They are the `publish`, `morning` and `grant` entries (rule R4). */
#ifndef KZ_LEDGER_SCHEDULED_ENTRIES_H
#define KZ_LEDGER_SCHEDULED_ENTRIES_H

#include "node/core/core.h"

struct kz_scheduled_entries {
    struct kz_entry *entries; /* A buffer for the entries that are due at the same time. */
    uint64_t last_index;      /* The index of the last scheduled entry that this node appended. */
    uint64_t hours_index;     /* The same for a command that may move an evening or a morning. */
    /* True if the state machine must be asked for due entries without waiting for the time
     * `next_due`. It is set when an applied entry may have made another one due, and when this node
     * becomes the leader. */
    bool may_be_due;
    /* The wall-clock time at which the next `publish` or `morning` entry may become due. */
    int64_t next_due;
    uint64_t not_before_ms; /* The earliest time at which the next batch is computed. */
    uint64_t begun_ms;      /* The time at which the last batch was computed. */
    /* The end of the pacing in the present series of batches. It is 0 once nothing is due. */
    uint64_t paced_until_ms;
    /* True if the rules accepted an entry of the batch in flight, or if entries that were still in
     * flight before the batch can explain its refusal. Otherwise the same batch would be due again.
     */
    bool may_continue;
};

/* Writes the scheduled entries that are due at TIME to `core->scheduled.entries`, and returns their
 * number. It returns 0 without checking while the previous batch of scheduled entries is not yet
 * applied, during the pause that may follow it, and for one second after the rules refused that
 * whole batch in the very state for which it was computed. A `morning` or `publish` also waits
 * while a step of the clock is held. */
uint32_t kz_scheduled_entries_due(struct kz_core *core, int64_t time);
/* Notes that the leader appends a command of TYPE at INDEX. */
void kz_scheduled_entries_appended(struct kz_core *core, uint64_t index, enum kz_entry_type type);
/* Returns true if the scheduler has no work left: every entry that it appended has been applied,
 * and nothing since its last check may have made another entry due. */
bool kz_scheduled_entries_is_idle(const struct kz_core *core);
/* Updates the schedule after entry INDEX of TYPE was applied with RESULT. */
void kz_scheduled_entries_applied(struct kz_core *core, uint64_t index, enum kz_entry_type type,
                                  enum kz_result result);

#endif
