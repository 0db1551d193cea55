/* SPDX-License-Identifier: Apache-2.0 */
/* Entries that the clock makes due (R4): publications, mornings and the like. */
#ifndef KZ_LEDGER_SCHEDULED_ENTRIES_H
#define KZ_LEDGER_SCHEDULED_ENTRIES_H

#include "node/core/core.h"

struct kz_scheduled_entries {
    struct kz_entry *entries; /* room for what is due at once */
    uint64_t last_index;      /* of the last clock-driven entry appended here */
    bool look;                /* something may be due; a new leader always looks */
    int64_t next_due;         /* wall time of the next publish or morning */
    uint64_t not_before_ms;   /* after a batch of which everything was refused */
    bool accepted;            /* whether one of the batch in flight was `ok` */
};

/* Fills `entries` with what is due at TIME. Returns: how many; 0 also when it is too early to ask.
 */
uint32_t kz_scheduled_entries_due(struct kz_core *core, int64_t time);
/* Returns: whether all that was due when it was last asked for is applied. */
bool kz_scheduled_entries_rests(const struct kz_core *core);
/* Entry INDEX of TYPE was applied with RESULT. */
void kz_scheduled_entries_applied(struct kz_core *core, uint64_t index, enum kz_entry_type type,
                                  enum kz_result result);

#endif
