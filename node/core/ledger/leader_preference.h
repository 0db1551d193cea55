/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the next leader, and transfers the leadership to it (Raft thesis, section 3.10). With the
 * option `lead`, an operator specifies which nodes should lead and which should not. */
#ifndef KZ_LEDGER_LEADER_PREFERENCE_H
#define KZ_LEDGER_LEADER_PREFERENCE_H

#include "node/core/core.h"

struct kz_leader_preference {
    uint64_t pause_ms;         /* The current back-off between two transfers to a preferred node. */
    uint64_t next_transfer_ms; /* The earliest time for the next transfer to a preferred node. */
    /* The node to which an operator moved the leadership from this node, or 0 if there is none. */
    uint64_t moved_to;
    /* The time until which the operator's choice of leader, `moved_to`, is respected. Before this
     * time, the leadership is not automatically moved to a preferred node. */
    uint64_t moved_until;
    /* The earliest time of the next attempt to transfer the leadership, if this leader cannot work
     * (for example because its disk is full). */
    uint64_t next_yield_ms;
};

/* Returns the best voter to succeed this leader, or 0 if there is none. A candidate must be able to
 * lead at once: it is connected, has free disk space and memory, and keeps up. */
uint64_t kz_leader_preference_find(struct kz_core *core);

/* Tries to transfer the leadership because this leader cannot work: its disk or memory is full, or
 * its clock is wrong. Returns true if a transfer has begun. Attempts are a few seconds apart, and
 * are repeated because this node may be elected again. */
bool kz_leader_preference_yield(struct kz_core *core);
/* Does the same, but only if the successor reports that it is ready, and logs WHY. */
void kz_leader_preference_yield_to_ready(struct kz_core *core, const char *why);
/* Transfers the leadership if this node leads, and its disk is slow or another node has a higher
 * `lead` setting. */
void kz_leader_preference_run(struct kz_core *core);

/* Records that an operator is moving the leadership from this node to NODE. */
void kz_leader_preference_on_moved(struct kz_core *core, uint64_t node);
/* Returns true if an operator recently moved the leadership away from this node, and that choice
 * still applies. This node reports the fact to its peers, so that the chosen leader does not pass
 * the leadership on to a node that the option `lead` prefers. */
bool kz_leader_preference_keeps_leader(const struct kz_core *core);

#endif
