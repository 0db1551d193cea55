/* SPDX-License-Identifier: Apache-2.0 */
/* The ledger's memberships as raft's configurations. libraft's decoder trusts the lengths that it
 * reads. So it is never given a peer's bytes, only what is encoded here from a checked record.
 *
 * Invariants:
 * 1. The memberships held are the last one known to be committed and all after it, in order.
 * 2. A membership that no cluster can have (an import has no members) becomes an empty
 *    configuration. A node with such a one waits until a leader sends it entries. */
#ifndef KZ_RAFT_MEMBERSHIP_H
#define KZ_RAFT_MEMBERSHIP_H

#include "log/batch.h"
#include "statemachine/record/record.h"

#include <raft.h>
#include <stdbool.h>
#include <stdint.h>

struct kz_held_membership {
    struct kz_held_membership *older; /* NULL: none is held */
    uint64_t index;
    bool is_committed;                  /* it is known to be */
    struct kz_membership_fields fields; /* texts point into `record` */
    uint8_t record[];
};

struct kz_memberships {
    struct kz_held_membership *last; /* NULL: none */
};

void kz_memberships_finish(struct kz_memberships *memberships);

/* Adds the RECORD of entry INDEX, which follows those held. Returns: false when it is no
 * membership. */
bool kz_memberships_append(struct kz_memberships *memberships, uint64_t index,
                           const uint8_t *record, size_t size);

/* Does that for each membership among the first COUNT entries of BATCH. */
bool kz_memberships_take(struct kz_memberships *memberships, const struct kz_batch *batch,
                         uint32_t count);

/* Forgets those at or above INDEX. */
void kz_memberships_truncate(struct kz_memberships *memberships, uint64_t index);

/* Notes that entries up to COMMIT are committed. Returns: the oldest membership that was not known
 * to be committed and is now; NULL when there is none. Those before it are forgotten. */
const struct kz_held_membership *kz_memberships_commit(struct kz_memberships *memberships,
                                                       uint64_t commit);

/* Returns: the last one appended (count 0 when there is none); valid until the next change. */
const struct kz_membership_fields *kz_memberships_last(const struct kz_memberships *memberships);

/* Returns: whether member ID is the only voter. */
bool kz_membership_is_lone_voter(const struct kz_membership_fields *membership, uint64_t id);

/* Returns: MEMBERSHIP for libraft, to be handed over to it or closed. */
struct raft_configuration
kz_membership_configuration(const struct kz_membership_fields *membership);

/* Returns: the payload of a RAFT_CHANGE, to be freed with raft_free(). */
struct raft_buffer kz_membership_payload(const struct kz_membership_fields *membership);

#endif
