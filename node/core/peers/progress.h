/* SPDX-License-Identifier: Apache-2.0 */
/* Detects members that lack entries and do not advance, whatever the cause. Each node tracks the
 * entries that it has applied, and a leader also those that each member has stored.
 *
 * Invariants:
 * 1. Only entries count as progress. A new connection or a new leader does not.
 * 2. A member has to catch up before it is trusted: after a start, after a long time without a
 *    leader, and after it was stuck. A new leader trusts no member until then.
 */
#ifndef KZ_PEERS_PROGRESS_H
#define KZ_PEERS_PROGRESS_H

#include "node/core/core.h"

#define KZ_PROGRESS_HINT \
    "check that it runs, its log, and whether the network drops large packets (MTU)"

struct kz_progress {
    uint64_t index; /* The last entry that the member has. */
    uint64_t goal;  /* The last entry that it should have. */
    /* The time since which `index` has been below `goal` and unchanged, or 0. */
    uint64_t waiting_since_ms;
    /* The entry with which the member has caught up, or 0 if none is chosen yet. It is an earlier
     * `goal`, because a busy cluster's current one is always a little ahead. */
    uint64_t catch_up_index;
    bool has_caught_up;
    bool is_stuck; /* True from KZ_STUCK_MS of waiting until the member has caught up. */
};

/* Updates the progress of this node and, on a leader, of its peers. Call this in each step. */
void kz_progress_run(struct kz_core *core);

/* Returns true if this leader may rely on member ID to store new entries. */
bool kz_progress_keeps_up(struct kz_core *core, uint64_t id);

#endif
