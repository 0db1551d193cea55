/* SPDX-License-Identifier: Apache-2.0 */
/* This node's view of the cluster's membership, and the list of nodes that it dials. There are
 * three views:
 *
 *   appended  The last membership in this node's log, committed or not. Raft counts the voters
 *             of this one (Raft thesis, section 4.1).
 *   applied   The last membership that is committed and applied.
 *   known     The members of both. An uncommitted membership can still be overwritten, so this
 *             node may have to accept messages from the members of either.
 *
 * All three may be out of date. A node that was offline or is joining therefore accepts peers that
 * have a newer membership.
 *
 * A node dials the known members. Until Raft runs, it dials the members of the last readable
 * membership in its ledger, or those in --cluster. If a peer reports a newer membership, the node
 * also dials its members until it has applied that membership.
 */
#ifndef KZ_PEERS_MEMBERSHIP_VIEW_H
#define KZ_PEERS_MEMBERSHIP_VIEW_H

#include "node/core/core.h"
#include "node/core/peers/replacement_hint.h"
#include "node/core/raft/member_lookup.h"
#include "statemachine/record/record.h"

/* A decoded membership, together with the record that its strings point into. */
struct kz_members {
    uint8_t record[KZ_RECORD_SIZE_MAX];
    size_t record_size;
    struct kz_membership_fields fields;
};

/* Copies MEMBERS and their strings to OUT. The strings may already point into OUT. */
void kz_members_copy(struct kz_members *out, const struct kz_membership_fields *members);

/* Returns the last membership in this node's log, whether it is committed or not. Its count is 0 if
 * this node knows none. */
const struct kz_membership_fields *kz_core_members(const struct kz_core *core);
/* Fills OUT with the union of the last applied membership and the last one in the log, which may be
 * uncommitted. */
void kz_members_known(const struct kz_core *core, struct kz_membership_fields *out);
/* Records MEMBERS, the content of entry INDEX, as the applied membership. */
void kz_members_on_applied(struct kz_core *core, uint64_t index,
                           const struct kz_membership_fields *members);
/* Handles a peer's report that the ledger entry INDEX holds the membership MEMBERS. If this node
 * does not know that membership yet, it connects to the nodes in MEMBERS. */
void kz_members_on_reported(struct kz_core *core, uint64_t index,
                            const struct kz_membership_fields *members);
/* Keeps connecting to MEMBER for DURATION_MS. An operator wants to add that node to the cluster,
 * and this leader must first learn its key. */
void kz_members_dial_candidate(struct kz_core *core, const struct kz_member *member,
                               uint64_t duration_ms);
/* Updates the list of nodes to dial. This function is called at the end of each step. */
void kz_members_update_dialed(struct kz_core *core);
/* Returns the next unused node id, which is above all ids that this node knows. */
uint64_t kz_members_next_id(const struct kz_core *core);

struct kz_members_hint {
    char text[KZ_REPLACEMENT_HINT_SIZE];
};

/* Returns the instructions for replacing node ID, which has the addresses PEER and CLIENT (see
 * replacement_hint.h). */
struct kz_members_hint kz_members_hint(const struct kz_core *core, uint64_t id, struct kz_text peer,
                                       struct kz_text client);
/* Returns the advice for this node's own directory, which may hold the only copy of the ledger. */
struct kz_members_hint kz_members_own_hint(const struct kz_core *core);

#define KZ_ELSEWHERE_SIZE 512

/* If the ledger lists other addresses for this node than those that it listens on, writes a message
 * with the correcting command to OUT. Otherwise OUT becomes the empty string. */
void kz_members_address_mismatch(const struct kz_core *core, char out[static KZ_ELSEWHERE_SIZE]);

#endif
