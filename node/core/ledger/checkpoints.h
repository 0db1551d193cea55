/* SPDX-License-Identifier: Apache-2.0 */
/* The creation of signed checkpoints. A checkpoint holds hashes of the state and of the ledger as
 * of one `barrier` entry, an entry without fields that only marks an index. This module decides
 * when to append a barrier, supplies the Merkle roots of the ledger and of all queue positions, and
 * collects the voters' signatures. digest_and_version_agreement.c describes how the nodes agree on
 * the hashes. */
#ifndef KZ_LEDGER_CHECKPOINTS_H
#define KZ_LEDGER_CHECKPOINTS_H

#include "log/state_digest_tracker.h"
#include "node/core/core.h"

struct kz_checkpoints {
    /* The index of the newest applied `barrier` entry. The next checkpoint will cover the ledger up
     * to this index. It is 0 until a barrier is applied after the startup replay, and each
     * membership change resets it to 0. */
    uint64_t barrier_index;
    uint64_t barrier_ms; /* The time at which this node applied the newest `barrier` entry. */
    /* The time since which an applied entry has been waiting for the next checkpoint to begin, or 0
     * if no entry is waiting. Only clients' commands and scheduled entries count. */
    uint64_t uncovered_since_ms;
    /* This step's request to the I/O shell to compute the Merkle roots for a checkpoint.
     * `request.at` is 0 if the step makes no such request. */
    struct kz_hash_request request;
    struct kz_waiting_copier copier; /* It copies the positions for a later step's request. */
    uint64_t copied_index;           /* The index of the barrier whose positions it copies. */
    uint64_t slice_ms;               /* The time at which its next slice is due. */
    /* The Merkle roots that the I/O shell computed most recently. `hashes.at` is the index of the
     * last entry that they cover, or 0 if none were computed yet. */
    struct kz_hashes hashes;
    /* If the entries for a checkpoint cannot be hashed, they are read from the disk again to locate
     * the corruption. This is the serial number of that read, or 0 if none is in progress. */
    uint64_t load;
    /* The index of the barrier whose checkpoint this node signed last. */
    uint64_t signed_at;
    /* This node's signature of the checkpoint for the barrier `signed_at`. */
    uint8_t signature[KZ_SIGNATURE_SIZE];
    /* The signed checkpoint that this leader may append. Its signature count is 0 if there is
     * none. */
    struct kz_checkpoint_fields signed_fields;
};

/* Withdraws the request for Merkle roots that this step makes or prepares, and frees its memory. */
void kz_checkpoints_cancel_request(struct kz_core *core);
/* Copies a slice of a barrier's positions, and requests the Merkle roots after the last slice. */
void kz_checkpoints_run(struct kz_core *core);
/* Updates the checkpoint state after ENTRY was applied. If ENTRY is a barrier, this starts a new
 * checkpoint and requests the hashes for it. */
void kz_checkpoints_applied(struct kz_core *core, const struct kz_entry *entry);
/* Completes a checkpoint's HASHES by filling in two Merkle roots: that of the ledger and that of
 * the queue positions. Returns false, and changes nothing, if the roots for the ledger index
 * `hashes->at` are not available. */
bool kz_checkpoints_add_roots(const struct kz_core *core, struct kz_digest_value *hashes);
/* Handles a failure to hash the entries from FIRST on. It reads them from the disk again through
 * the normal path, which detects corruption and starts a repair. */
void kz_checkpoints_on_hash_failed(struct kz_core *core, uint64_t first);
/* Signs a checkpoint's HASHES, on which a majority of the voters must already agree. Returns true
 * if it made a signature. It does not sign in these cases:
 * - This node has already signed a checkpoint for the same or a later index.
 * - The result of the checkpoint's `barrier` entry is not yet durable on this node.
 * - The ledger does not yet contain the cluster's id and this node's key. */
bool kz_checkpoints_sign(struct kz_core *core, const struct kz_digest_value *hashes);
/* Collects and verifies the voters' signatures of a checkpoint's HASHES. If a majority has signed,
 * it stores the signed checkpoint in `signed_fields`, from where the leader appends it. */
void kz_checkpoints_gather(struct kz_core *core, const struct kz_digest_value *hashes);
/* Returns true if the checkpoint with HASHES has enough signatures for this leader to append it. At
 * first, all voters must have signed. From KZ_SIGNATURES_MS after the checkpoint's `barrier` entry
 * was applied, a majority is enough. */
bool kz_checkpoints_is_signed(const struct kz_core *core, const struct kz_digest_value *hashes);
/* Returns true if this leader should start a new checkpoint now, by appending a `barrier` entry. */
bool kz_checkpoints_is_barrier_due(const struct kz_core *core);

#endif
