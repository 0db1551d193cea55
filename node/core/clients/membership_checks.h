/* SPDX-License-Identifier: Apache-2.0 */
/* What a change of the members or the leader comes to: whether it may be, and what it needs.
 *
 * Invariants, without which libraft would fail:
 * 1. Only one member differs, and the others keep their order. libraft finds a follower's progress
 *    by its place in the list when the number of members stays the same.
 * 2. A new voter was a standby before, and has the ledger.
 * 3. A voter is not demoted, and a leader does not remove itself: so a lone voter is the leader.
 *    Otherwise a node that alone has this entry would neither stand for election nor vote for the
 *    nodes without it. Another voter may be removed, since it is not sent the entry. */
#ifndef KZ_CLIENTS_MEMBERSHIP_CHECKS_H
#define KZ_CLIENTS_MEMBERSHIP_CHECKS_H

#include "client/common/protocol/membership_messages.h"
#include "node/core/core.h"

struct kz_membership_check_result {
    enum kz_reason reason;                      /* what is against the change; NONE: nothing */
    char sentence[KZ_CHANGE_SENTENCE_SIZE_MAX]; /* the same in words; may be empty */
    /* To be appended; count 0: nothing. Its texts are those of the change and of the driver. */
    struct kz_membership_fields next;
};

/* Judges CHANGE, any but a CLOCK, by what this leader knows. */
void kz_membership_check(struct kz_core *core, const struct kz_change *change,
                         struct kz_membership_check_result *out_verdict);

#endif
