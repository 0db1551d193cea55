/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the timestamp of a new entry, and checks the clocks on which it depends. */
#ifndef KZ_LEDGER_TIMESTAMPS_H
#define KZ_LEDGER_TIMESTAMPS_H

#include "node/core/core.h"

/* Tracks a condition that is logged only if it persists. */
struct kz_persistent_condition {
    uint64_t since_ms; /* The time since which the condition holds, or 0 if it does not hold. */
    bool is_logged;
};

/* Returns the timestamp of the last entry. */
int64_t kz_timestamps_last(const struct kz_core *core);
/* Returns how far this node's wall clock is ahead of the time for new entries because a majority of
 * the voters has not confirmed it, or 0. */
int64_t kz_timestamps_held(const struct kz_core *core);
/* Returns true if this leader, or a voter that it needs for a majority, holds back a step. */
bool kz_timestamps_is_step_held(const struct kz_core *core);
/* Returns the timestamp for a client's entry that is appended now. */
int64_t kz_timestamps_time(const struct kz_core *core);
/* Returns the latest timestamp that this node accepts in an entry from a leader, which is one day
 * after the median of the voters' clocks. */
int64_t kz_timestamps_limit(const struct kz_core *core);
/* Returns how far the last entry's timestamp is ahead of the median of the voters' clocks, in
 * milliseconds. Returns 0 if it is not ahead by more than the allowed clock skew, or if too few
 * clocks are known. */
int64_t kz_timestamps_ahead(const struct kz_core *core);
/* Returns how far this node's clock is ahead of the median of the voters' clocks, in milliseconds;
 * the value is negative if it is behind. Returns 0 if it is within the allowed clock skew, or if
 * too few clocks are known. */
int64_t kz_timestamps_clock_offset(const struct kz_core *core);
/* Checks whether the wall clock has jumped. A jump invalidates the earlier readings of the peers'
 * clocks, so new ones are requested. It also updates the confirmed time. */
void kz_timestamps_check_jump(struct kz_core *core);
/* Decides whether the leader's clock may be used for timestamps. A leader whose clock remains
 * untrusted transfers its leadership. This function also logs a message if the last entry's
 * timestamp stays ahead of the voters' clocks, or if this node's clock stays wrong. */
void kz_timestamps_check(struct kz_core *core);

#endif
