/* SPDX-License-Identifier: Apache-2.0 */
/* Memberships: who belongs to the cluster, as far as this node knows, and whom it dials.
 *
 *   appended    the last one in this node's ledger, committed or not: raft counts its voters
 *   applied     the last one that is committed
 *   known       both together. A membership that is not committed can still be rolled back, so the
 *               members of either may have to be heard.
 *
 * All of these may be old. A node that was offline, or that joins, accepts any peer with a newer
 * membership.
 *
 * A node dials the known members. Until raft runs it dials those of the last membership that can be
 * read in its ledger, or of --cluster. If a peer tells of a newer membership, its members are
 * dialed too until that one is applied here. */
#ifndef KZ_PEERS_MEMBERS_H
#define KZ_PEERS_MEMBERS_H

#include "node/core/core.h"
#include "node/core/peers/replacement_hint.h"
#include "node/core/raft/member.h"
#include "statemachine/record/record.h"

/* A membership and the record that its texts point into. */
struct kz_members {
    uint8_t record[KZ_RECORD_SIZE_MAX];
    size_t record_size;
    struct kz_membership_fields fields;
};

/* Copies MEMBERS with their texts, which may be those of OUT. */
void kz_members_copy(struct kz_members *out, const struct kz_membership_fields *members);

/* Returns: the appended membership. Its count is 0 while this node knows none. */
const struct kz_membership_fields *kz_core_members(const struct kz_core *core);
/* Fills OUT with the members of the appended and of the applied membership. */
void kz_members_known(const struct kz_core *core, struct kz_membership_fields *out);
/* Takes MEMBERS, which entry INDEX appoints, as the applied membership. */
void kz_members_on_applied(struct kz_core *core, uint64_t index,
                           const struct kz_membership_fields *members);
/* A peer told of MEMBERS, which entry INDEX appoints. */
void kz_members_on_told(struct kz_core *core, uint64_t index,
                        const struct kz_membership_fields *members);
/* Dials MEMBER, which an operator wants to add to this leader's cluster, for DURATION_MS. */
void kz_members_dial_candidate(struct kz_core *core, const struct kz_member *member,
                               uint64_t duration_ms);
/* Brings the nodes to dial up to date, at the end of a step. */
void kz_members_follow(struct kz_core *core);
/* Returns: the lowest id that no member ever had, as far as this node knows. */
uint64_t kz_members_next_id(const struct kz_core *core);

struct kz_members_hint {
    char text[KZ_REPLACEMENT_HINT_SIZE];
};

/* Returns: what to type to replace node ID, at PEER and CLIENT (replacement_hint.h). */
struct kz_members_hint kz_members_hint(const struct kz_core *core, uint64_t id, struct kz_text peer,
                                       struct kz_text client);
/* The same for this node. */
struct kz_members_hint kz_members_own_hint(const struct kz_core *core);

#define KZ_ELSEWHERE_SIZE 512

/* Writes what to type when the ledger has other addresses of this node than its own; else "". */
void kz_members_elsewhere(const struct kz_core *core, char out[static KZ_ELSEWHERE_SIZE]);

#endif
