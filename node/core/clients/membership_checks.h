/* SPDX-License-Identifier: Apache-2.0 */
/* The validation of membership changes and leadership transfers. It decides whether a change is
 * allowed, and computes the new membership (Raft thesis, section 4.1).
 *
 * libraft relies on these invariants:
 * 1. A change affects only one member, and the others keep their order. If the number of members
 *    stays the same, libraft finds a follower's progress by its index in the list. A different
 *    order would make it find the wrong follower's progress.
 * 2. A new voter was a standby before, and has the ledger (Raft thesis, section 4.2.1).
 * 3. A voter is never demoted, and a leader never removes itself. It follows that if a cluster has
 *    only one voter, that voter is the leader.
 *
 * Invariant 3 prevents a stall. Suppose that a node has an entry that demotes or removes it, and
 * that no other node has that entry yet. The node starts no election, because it is no longer a
 * voter. It also refuses to vote for the others, because their logs are shorter than its own. The
 * cluster may then be unable to elect a leader. A leader can safely remove another voter, because
 * it does not send the entry to that voter.
 */
#ifndef KZ_CLIENTS_MEMBERSHIP_CHECKS_H
#define KZ_CLIENTS_MEMBERSHIP_CHECKS_H

#include "client/common/protocol/membership_messages.h"
#include "node/core/core.h"

struct kz_membership_check_result {
    /* The reason why the change is not possible, or KZ_REASON_NONE if it is. */
    enum kz_reason reason;
    /* A human-readable explanation of `reason`. It may be empty. */
    char message[KZ_CHANGE_MESSAGE_SIZE_MAX];
    /* The membership to append. Its count is 0 if no entry is needed. Its strings point into the
     * request and into the driver's membership. */
    struct kz_membership_fields next;
};

/* Validates CHANGE against this leader's state. CHANGE must not be a KZ_CHANGE_CLOCK. */
void kz_membership_check(struct kz_core *core, const struct kz_change *change,
                         struct kz_membership_check_result *out_result);

#endif
