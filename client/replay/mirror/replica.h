/* SPDX-License-Identifier: Apache-2.0 */
/* The mirror's state machine. It applies entries as they arrive, compares each result with the one
 * that the node reported, and compares each checkpoint with its own values. */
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
    /* True if the waiting applications are copied to `waiting` for checkpoints. It is false while
     * the mirror catches up, because making the daily copies for several years of history would
     * cost more than applying the entries. */
    bool copies_waiting;
    uint64_t waiting_at; /* The index at which `waiting` was copied, or 0 if there is no copy. */
    /* A copy of the waiting applications, from which the next checkpoint's queue positions are
     * verified. It is made at the `barrier` entry that the checkpoint will refer to. The position
     * prover takes ownership of it. */
    struct kz_waiting_copy waiting;
    /* Called for each applied entry. May be NULL. */
    void (*on_entry)(void *data, const struct kz_mirror_entry *entry);
    void *data;
};

/* Initializes REPLICA from the newest usable state image of LOG in the directory DATA, or with an
 * empty state if there is none. The replica appends the queue changes of new entries to the index
 * CHANGES. An image that cannot be read is reported in WARNING. Aborts the process if memory runs
 * out. */
void kz_replica_init(struct kz_replica *replica, const char *data, struct kz_log *log,
                     struct kz_change_index *changes, struct kz_error *warning);
void kz_replica_finish(struct kz_replica *replica);

/* Applies BATCH, which must hold the next entries, and compares each entry's outcome with the one
 * in RESULTS. LEAVES holds the entries' Merkle leaf hashes, or is NULL to have them computed.
 * OUT_TAKEN receives the number of entries that passed verification, even after an error.
 *
 * Errors, which concern the first entry that did not pass:
 * - KZ_MISMATCH if its result differs, if it is a wrong checkpoint, or if it is not a valid next
 *   entry.
 * - KZ_NEWER if this program does not support its format or its rules. It is not applied then.
 * - KZ_NO_SPACE if the change index cannot grow.
 * - KZ_NO_MEMORY if memory runs out.
 */
enum kz_status kz_replica_take(struct kz_replica *replica, const struct kz_batch *batch,
                               const uint8_t *results, const uint8_t (*leaves)[KZ_LEAF_HASH_SIZE],
                               uint32_t *out_taken, struct kz_error *error);

/* Returns the replica's own version of the entry INDEX, for which the node's version SENT failed
 * verification. The record is written to BUFFER. */
struct kz_divergence_side kz_replica_own(const struct kz_replica *replica, uint64_t index,
                                         const struct kz_divergence_side *sent,
                                         uint8_t buffer[static KZ_RECORD_SIZE_MAX]);

/* Returns the content for a state image. BATCH must end with the last applied entry. */
struct kz_history_image kz_replica_image(const struct kz_replica *replica,
                                         const struct kz_batch *batch);

#endif
