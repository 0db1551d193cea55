/* SPDX-License-Identifier: Apache-2.0 */
/* The mirror's state machine. It applies entries as they arrive, and compares each result with the
 * one that the node reported. It also compares the hashes in each checkpoint with the hashes that
 * it computed itself. */
#ifndef KZ_MIRROR_REPLICA_H
#define KZ_MIRROR_REPLICA_H

#include "client/replay/history/change_index.h"
#include "client/replay/history/state_at_entry.h"
#include "client/replay/history/state_images.h"
#include "client/replay/mirror/divergence_report.h"
#include "client/replay/mirror/mirror.h"
#include "client/replay/proof/checkpoint_verifier.h"
#include "log/tlog_tiles.h"
#include "statemachine/positions/waiting_list_copy.h"

struct kz_replica {
    struct kz_history_state state;
    uint64_t seed;         /* The seed of the state machine's hash tables. */
    struct kz_steps steps; /* The queue changes of the last applied entry. */
    enum kz_result result; /* The result of the last applied entry. */
    struct kz_change_index *changes;
    struct kz_tiles *tiles; /* The Merkle tree over the applied entries. */
    struct kz_checkpoint_verifier *verifier;
    uint64_t forged_index; /* The checkpoint for which a whole batch was refused, or 0. */
    /* True if the replica copies the list of waiting applications to `waiting` whenever a
     * checkpoint is going to sign their positions. It is false while the mirror catches up. Such
     * checkpoints occur daily, so the copies for years of history would take longer than applying
     * the entries. */
    bool copies_waiting;
    /* The ledger index as of which `waiting` lists the waiting applications, or 0 if `waiting` is
     * empty. */
    uint64_t waiting_at;
    /* A copy of the list of waiting applications, made at the entry whose queue positions the next
     * checkpoint will sign. When that checkpoint arrives, the position prover takes over the copy
     * and compares the two. */
    struct kz_waiting_copy waiting;
    /* It makes `waiting`. The replica copies the first slice, and its owner copies the others. */
    struct kz_waiting_copier copier;
    /* Called for each applied entry. May be NULL. */
    void (*on_entry)(void *data, const struct kz_mirror_entry *entry);
    void *data;
};

/* Initializes REPLICA for the ledger LOG, whose data directory is DATA. The replica starts from the
 * newest usable state image, or from an empty state if there is none. If an image cannot be read,
 * WARNING receives the reason. CHANGES is the queue change index, which the replica extends as it
 * applies entries. Aborts the process if memory runs out. */
void kz_replica_init(struct kz_replica *replica, const char *data, struct kz_log *log,
                     struct kz_change_index *changes, struct kz_error *warning);
void kz_replica_finish(struct kz_replica *replica);

/* Applies BATCH, which must hold the next entries. Each entry's result is compared with the node's
 * result in RESULTS. LEAVES holds the entries' Merkle leaf hashes. Processing stops at the first
 * entry that fails. OUT_TAKEN always receives the number of entries that passed. If the last
 * checkpoint in BATCH has a wrong signature or root, nothing is applied, and `forged_index` is set.
 *
 * Errors:
 * - KZ_MISMATCH if an entry has a different result, is a checkpoint that fails verification, is
 *   malformed, or has an earlier time than its predecessor.
 * - KZ_NEWER if this program does not support an entry's format or rules. That entry is not
 *   applied.
 * - KZ_NO_SPACE if the queue change index cannot grow.
 * - KZ_NO_MEMORY if memory runs out.
 */
enum kz_status kz_replica_take(struct kz_replica *replica, const struct kz_batch *batch,
                               const uint8_t *results, const uint8_t (*leaves)[KZ_LEAF_HASH_SIZE],
                               uint32_t *out_taken, struct kz_error *error);

/* Begins to copy the current positions to `waiting`. They must equal those after entry INDEX. */
void kz_replica_copy_waiting(struct kz_replica *replica, uint64_t index);

/* Builds the mirror's side of a divergence report. SENT is the entry at INDEX as the node sent it,
 * which failed verification. Returns the same entry with the result, and any checkpoint or digest
 * hashes, that the replica computed. The returned record is stored in BUFFER. */
struct kz_divergence_side kz_replica_own_version(const struct kz_replica *replica, uint64_t index,
                                                 const struct kz_divergence_side *sent,
                                                 uint8_t buffer[static KZ_RECORD_SIZE_MAX]);

/* Returns a description of the replica's current state, for saving as a state image. It points into
 * REPLICA. BATCH must end with the last applied entry, whose index, term and hash identify the
 * image. */
struct kz_history_image kz_replica_image(const struct kz_replica *replica,
                                         const struct kz_batch *batch);

#endif
