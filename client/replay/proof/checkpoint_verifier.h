/* SPDX-License-Identifier: Apache-2.0 */
/* Verifies the checkpoints of a ledger while an auditor or a mirror replays its entries. Each
 * checkpoint describes the ledger as of an earlier `barrier` entry, whose index is in its field
 * `at`. A checkpoint is valid if:
 *
 * 1. a majority of the voters signed it, with the keys that the ledger lists for them;
 * 2. the Merkle root of the entries up to its barrier equals the signed root;
 * 3. the signed hashes of the entries' results, of the state and of the queue positions equal those
 *    of the local replay at its barrier.
 *
 * The caller verifies the positions, because hashing them is slow and is done on another thread. If
 * condition 1 holds and condition 2 does not, an entry after the previous checkpoint's barrier was
 * changed, added or removed after the signing. A valid checkpoint vouches for all entries up to its
 * barrier. Older ledgers have unsigned `digest` entries instead of checkpoints, and only condition
 * 3 applies to those.
 */
#ifndef KZ_PROOF_CHECKPOINT_VERIFIER_H
#define KZ_PROOF_CHECKPOINT_VERIFIER_H

#include "client/replay/proof/signed_checkpoint.h"
#include "statemachine/image/image.h"
#include "statemachine/rules/machine.h"

struct kz_checkpoint_verifier;

/* An entry that has just been applied. */
struct kz_verifier_entry {
    uint64_t index;
    const struct kz_entry *entry;
    enum kz_result result;
    const struct kz_machine *machine; /* The state after the entry. */
    /* The Merkle root of all entries up to and including this one. It is required only for a
     * `barrier` entry, because checkpoints refer only to those. */
    const uint8_t *root;
};

/* A checkpoint that has been verified, and its signers. */
struct kz_verified_checkpoint {
    uint64_t entry; /* The index of the checkpoint entry, or 0 if there is none. */
    uint8_t cluster[KZ_ID_SIZE];
    struct kz_checkpoint_fields checkpoint;
    struct kz_signers signers;
    /* True if the cluster file alone does not show that a majority signed. The checkpoint is
     * trusted through newer node keys that were learned from the ledger. */
    bool is_learned;
};

/* Creates a verifier. Returns NULL if memory runs out.
 *
 * CLUSTER_FILE must outlive the verifier. If it is NULL, the keys in the ledger are trusted.
 * Otherwise a checkpoint is trusted only if a majority of the file's nodes signed it, because an
 * attacker who rewrites a ledger could list other keys in it.
 *
 * A trusted checkpoint also vouches for the cluster membership in the entries that it covers. The
 * next checkpoint is therefore trusted if a majority of those voters signed it, or a majority of
 * the voters that result from one membership change. An old cluster file thus stays sufficient when
 * nodes are replaced one at a time (docs/internals/node.md, "The chain of signers").
 */
struct kz_checkpoint_verifier *
kz_checkpoint_verifier_create(const struct kz_trusted_cluster *cluster_file);
/* Frees VERIFIER, which may be NULL. */
void kz_checkpoint_verifier_destroy(struct kz_checkpoint_verifier *verifier);

/* Processes the next entry. A checkpoint takes 0.1 ms for each signature.
 * Errors: KZ_CORRUPT (verification failed; ERROR names the entry, or the range that contains it),
 * KZ_NEWER (the entry requires newer rules), KZ_NO_MEMORY. */
enum kz_status kz_checkpoint_verifier_take(struct kz_checkpoint_verifier *verifier,
                                           const struct kz_verifier_entry *entry,
                                           struct kz_error *error);

/* Returns true if a checkpoint that refers to the most recent entry would also sign the queue
 * positions. That entry must be a `barrier`, and MACHINE must have applied it. */
bool kz_checkpoint_verifier_wants_positions(const struct kz_checkpoint_verifier *verifier,
                                            const struct kz_machine *machine);

/* Returns the current cluster id, which is all zeros if the ledger has not named one. The pointer
 * is valid until the next entry. */
const uint8_t *kz_checkpoint_verifier_cluster(const struct kz_checkpoint_verifier *verifier);

/* Returns the values that the last `digest` or `checkpoint` entry should have contained: the ledger
 * index `at` that it refers to, and the hashes that the local replay computed for that index,
 * without signatures. Everything is zero if the replay recorded no hashes for that index. The
 * pointer is valid until the next entry. */
const struct kz_checkpoint_fields *
kz_checkpoint_verifier_expected(const struct kz_checkpoint_verifier *verifier);

/* Returns the last trusted checkpoint. The pointer is valid until the next entry. */
const struct kz_verified_checkpoint *
kz_checkpoint_verifier_last_trusted(const struct kz_checkpoint_verifier *verifier);

/* Returns the index of the last checkpoint if it is correctly signed with the node keys that the
 * ledger lists, but those keys cannot be traced back to the cluster file. Otherwise returns 0. */
uint64_t kz_checkpoint_verifier_untrusted_index(const struct kz_checkpoint_verifier *verifier);

/* Returns the last trusted checkpoint that also signs the queue positions. The pointer is valid
 * until the next entry. */
const struct kz_verified_checkpoint *
kz_checkpoint_verifier_last_with_positions(const struct kz_checkpoint_verifier *verifier);

/* ---- Saving in a state image, so that verification can resume from the image ---- */

/* Writes the state of VERIFIER to a state image. The voters that were learned from trusted
 * checkpoints are omitted, because they are needed only when verifying against a cluster file. Does
 * not allocate memory. */
void kz_checkpoint_verifier_save(const struct kz_checkpoint_verifier *verifier,
                                 struct kz_image_writer *writer);

/* Restores a saved state into the newly created VERIFIER. Returns false if the image is corrupted
 * or was written by another version of the program, and READER has the reason. After a failure,
 * VERIFIER can only be destroyed. */
bool kz_checkpoint_verifier_restore(struct kz_checkpoint_verifier *verifier,
                                    struct kz_image_reader *reader);

#endif
