/* SPDX-License-Identifier: Apache-2.0 */
/* The list of the cluster's recent memberships, and their conversion to libraft's equivalent, the
 * configuration (Raft thesis, section 4.1). libraft's decoder does not validate lengths, so it is
 * never given bytes from a peer. This module encodes each configuration from a validated record.
 *
 * Invariants:
 * 1. The list holds the last membership that is known to be committed and all later ones, in order.
 * 2. An unusable membership is converted to an empty configuration. An example is that of an
 *    imported ledger, which has no members. A node with an empty configuration waits until a leader
 *    sends it entries.
 */
#ifndef KZ_RAFT_MEMBERSHIP_HISTORY_H
#define KZ_RAFT_MEMBERSHIP_HISTORY_H

#include "log/batch.h"
#include "statemachine/record/record.h"

#include <raft.h>
#include <stdint.h>

struct kz_held_membership {
    struct kz_held_membership *older; /* The previous membership in the list, or NULL. */
    uint64_t index;
    bool is_committed; /* True if the entry is known to be committed. */
    /* The decoded membership. Its strings point into `record`. */
    struct kz_membership_fields fields;
    size_t record_size;
    uint8_t record[] __attribute__((counted_by(record_size)));
};

struct kz_memberships {
    struct kz_held_membership *last; /* The newest membership, or NULL if the list is empty. */
};

void kz_memberships_finish(struct kz_memberships *memberships);

/* Adds RECORD, the record of entry INDEX, to the end of the list. Returns false if it is not a
 * valid membership record. */
bool kz_memberships_append(struct kz_memberships *memberships, uint64_t index,
                           const uint8_t *record, size_t size);

/* Adds each membership among the first COUNT entries of BATCH. Returns false if one is
 * malformed. */
bool kz_memberships_take(struct kz_memberships *memberships, const struct kz_batch *batch,
                         uint32_t count);

/* Removes the memberships at INDEX and later. */
void kz_memberships_truncate(struct kz_memberships *memberships, uint64_t index);

/* Finds the oldest membership that is not yet marked as committed. If its index is at most COMMIT,
 * this function marks it, removes the older memberships from the list, and returns it. Otherwise it
 * returns NULL. Call it in a loop to handle all newly committed memberships. */
const struct kz_held_membership *kz_memberships_commit(struct kz_memberships *memberships,
                                                       uint64_t commit);

/* Returns the last appended membership, whose count is 0 if there is none. It is valid until the
 * list changes. */
const struct kz_membership_fields *kz_memberships_last(const struct kz_memberships *memberships);

/* Returns true if the member ID is the only voter. */
bool kz_membership_is_lone_voter(const struct kz_membership_fields *membership, uint64_t id);

/* Converts MEMBERSHIP to a libraft configuration. The caller passes it to libraft or closes it. */
struct raft_configuration
kz_membership_configuration(const struct kz_membership_fields *membership);

/* Encodes MEMBERSHIP as the payload of a RAFT_CHANGE entry. The caller frees it with
 * raft_free(). */
struct raft_buffer kz_membership_payload(const struct kz_membership_fields *membership);

#endif
