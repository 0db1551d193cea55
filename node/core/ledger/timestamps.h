/* SPDX-License-Identifier: Apache-2.0 */
/* The time that a new entry carries. */
#ifndef KZ_LEDGER_TIMESTAMPS_H
#define KZ_LEDGER_TIMESTAMPS_H

#include "node/core/core.h"

/* Something that is told when it lasts. */
struct kz_lasting {
    uint64_t since_ms; /* 0: it does not hold */
    bool is_told;
};

/* Returns: the time of the last entry. */
int64_t kz_timestamps_last(const struct kz_core *core);
/* Returns: the time that a client's entry appended now carries. */
int64_t kz_timestamps_time(const struct kz_core *core);
/* Returns: the time that no leader's entry may be past: a day after what a majority's clocks show.
 */
int64_t kz_timestamps_limit(const struct kz_core *core);
/* Returns: how far the last entry is ahead of the clocks of a majority, in ms; 0: it is not, or by
 * no more than clocks may differ, or too few are known. */
int64_t kz_timestamps_ahead(const struct kz_core *core);
/* Returns: how far this node's clock is ahead of those of a majority, negative: behind; 0 likewise.
 */
int64_t kz_timestamps_off(const struct kz_core *core);
/* Looks whether the wall clock jumped: what was measured before a jump is worth nothing after it.
 */
void kz_timestamps_follow(struct kz_core *core);
/* Judges whether the leader's clock may stamp. A leader whose clock stays untrusted hands over.
 * Tells the journal of a ledger that stays ahead of the clocks, and of a clock that stays wrong. */
void kz_timestamps_check(struct kz_core *core);

#endif
