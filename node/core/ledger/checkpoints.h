/* SPDX-License-Identifier: Apache-2.0 */
/* The parts of a checkpoint that a digest does not have: the barrier that it refers to (its
 * *point*), the Merkle roots of the ledger and of all positions, and the voters' signatures. The
 * nodes agree on a checkpoint's value as described in state_comparison.c. */
#ifndef KZ_LEDGER_CHECKPOINTS_H
#define KZ_LEDGER_CHECKPOINTS_H

#include "log/digest_points.h"
#include "node/core/core.h"

struct kz_checkpoints {
    /* The index of the newest barrier that was applied while Raft was running, rather than by the
     * startup replay. It is 0 if there was none since the start or since the last membership. */
    uint64_t point;
    uint64_t point_ms; /* The time at which that barrier was applied. */
    /* The time at which the first entry of a client was applied after that barrier, or 0 if there
     * was none. */
    uint64_t unproven_ms;
    /* The hash request of the current step. Its `at` is 0 if there is none. */
    struct kz_hash_request request;
    /* The latest hashes that the host has computed. Their `at` is 0 if there are none. */
    struct kz_hashes hashes;
    /* The ticket of the load of entries that could not be hashed, or 0 if none is in progress. */
    uint64_t load;
    uint64_t signed_at;                   /* The index of the last point that this node signed. */
    uint8_t signature[KZ_SIGNATURE_SIZE]; /* This node's signature of that point. */
    /* The signed checkpoint that this leader may append. Its `count` is 0 if there is none. */
    struct kz_checkpoint_fields signed_fields;
};

/* Cancels the current step's hash request. */
void kz_checkpoints_cancel_request(struct kz_core *core);
/* Updates the checkpoint state after ENTRY was applied. For a barrier, it requests the hashes. */
void kz_checkpoints_applied(struct kz_core *core, const struct kz_entry *entry);
/* Fills in the Merkle roots in VALUE, the value of a point. Returns false if they have not been
 * computed for that point. */
bool kz_checkpoints_complete(const struct kz_core *core, struct kz_digest_value *value);
/* Handles a failure to hash the entries from FIRST on. It requests a load of them, which triggers
 * their repair. */
void kz_checkpoints_on_unread(struct kz_core *core, uint64_t first);
/* Signs VALUE, on which a majority of the voters agrees. Returns false if this node must not sign
 * it, or must not sign it yet. */
bool kz_checkpoints_sign(struct kz_core *core, const struct kz_digest_value *value);
/* Collects the voters' signatures of VALUE, and keeps them if they come from a majority. */
void kz_checkpoints_gather(struct kz_core *core, const struct kz_digest_value *value);
/* Returns true if this leader should append the checkpoint of VALUE now. That is the case if all
 * voters have signed it, or if a majority has and the others have had KZ_SIGNATURES_MS to do so. */
bool kz_checkpoints_is_signed(const struct kz_core *core, const struct kz_digest_value *value);
/* Returns true if this leader should append a barrier now. */
bool kz_checkpoints_want_point(const struct kz_core *core);

#endif
