/* SPDX-License-Identifier: Apache-2.0 */
/* The creation of signed checkpoints. A checkpoint refers to a `barrier` entry, called its *point*,
 * and attests the state at that entry. This module chooses the points, adds the Merkle roots of the
 * ledger and of all queue positions, and collects the voters' signatures.
 * digest_and_version_agreement.c describes how the nodes agree on the hashes, which are called the
 * checkpoint's *value*. */
#ifndef KZ_LEDGER_CHECKPOINTS_H
#define KZ_LEDGER_CHECKPOINTS_H

#include "log/state_digest_tracker.h"
#include "node/core/core.h"

struct kz_checkpoints {
    /* The index of the newest `barrier` entry, which the next checkpoint will refer to. Barriers in
     * the startup replay do not count. The index is 0 if no barrier was applied since Raft started
     * or since the last membership change. */
    uint64_t point;
    uint64_t point_ms; /* The time at which the barrier `point` was applied. */
    /* The time at which the first command or scheduled entry after the barrier `point` was applied,
     * or 0 if there was none. Such an entry needs a later checkpoint. */
    uint64_t unproven_ms;
    /* The hash request of the current step. Its `at` is 0 if there is none. */
    struct kz_hash_request request;
    /* The latest hashes that the I/O shell has computed. Their `at` is 0 if there are none. */
    struct kz_hashes hashes;
    /* The serial number of the disk read that rereads entries which could not be hashed, or 0 if
     * none is in progress. */
    uint64_t load;
    /* The index of the barrier whose checkpoint this node signed last. */
    uint64_t signed_at;
    /* This node's signature of the checkpoint for the barrier `signed_at`. */
    uint8_t signature[KZ_SIGNATURE_SIZE];
    /* The signed checkpoint that this leader may append. Its signature count is 0 if there is
     * none. */
    struct kz_checkpoint_fields signed_fields;
};

/* Cancels the current step's hash request. */
void kz_checkpoints_cancel_request(struct kz_core *core);
/* Updates the checkpoint state after ENTRY was applied. If ENTRY is a barrier, this starts a new
 * checkpoint and requests the hashes for it. */
void kz_checkpoints_applied(struct kz_core *core, const struct kz_entry *entry);
/* Adds the Merkle roots of the ledger and of the queue positions to VALUE, which holds the hashes
 * for a checkpoint. Returns false if the roots have not been computed for the entry that VALUE
 * refers to. */
bool kz_checkpoints_complete(const struct kz_core *core, struct kz_digest_value *value);
/* Handles a failure to hash the entries from FIRST on. It reads them from the disk again through
 * the normal path, which detects corruption and starts a repair. */
void kz_checkpoints_on_unread(struct kz_core *core, uint64_t first);
/* Signs the checkpoint with the hashes in VALUE, on which a majority of the voters agrees. Returns
 * false if this node must not sign it, or must not sign it yet. */
bool kz_checkpoints_sign(struct kz_core *core, const struct kz_digest_value *value);
/* Collects the voters' signatures of VALUE, and keeps them if they come from a majority. */
void kz_checkpoints_gather(struct kz_core *core, const struct kz_digest_value *value);
/* Returns true if this leader should append the checkpoint of VALUE now. That is the case if all
 * voters have signed it, or if a majority has and the others have had KZ_SIGNATURES_MS to do so. */
bool kz_checkpoints_is_signed(const struct kz_core *core, const struct kz_digest_value *value);
/* Returns true if this leader should start a new checkpoint now, by appending a `barrier` entry. */
bool kz_checkpoints_want_point(const struct kz_core *core);

#endif
