/* SPDX-License-Identifier: Apache-2.0 */
/* Verifies the checkpoints of a ledger while an auditor or a mirror replays its entries. A
 * checkpoint's *point* is the `barrier` entry that it refers to. A checkpoint is valid if:
 *
 * 1. a majority of the voters signed it, with the keys that the ledger lists for them;
 * 2. the Merkle root of the entries up to its point equals the signed root;
 * 3. the signed results, state and positions at its point equal those of the local replay.
 *
 * The caller verifies the positions, because hashing them is slow and is done on another thread. If
 * condition 1 holds and condition 2 does not, an entry after the previous checkpoint's point was
 * changed, added or removed after the signing. A valid checkpoint vouches for all entries up to its
 * point. The `digest` entries of older ledgers are unsigned, and only condition 3 applies to
 * them.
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
     * `barrier`. */
    const uint8_t *root;
};

/* A checkpoint that has been verified, and its signers. */
struct kz_verified_checkpoint {
    uint64_t entry; /* The index of the checkpoint entry, or 0 if there is none. */
    uint8_t cluster[KZ_ID_SIZE];
    struct kz_checkpoint_fields checkpoint;
    struct kz_signers signers;
    /* True if its majority relies on keys that were learned from the ledger and are not in the
     * cluster file. */
    bool is_learned;
};

/* Creates a verifier. Returns NULL if memory runs out.
 *
 * CLUSTER_FILE must outlive the verifier. If it is NULL, the keys in the ledger are trusted.
 * Otherwise a checkpoint is trusted only if a majority of the file's nodes signed it, because an
 * attacker who rewrites a ledger could list other keys in it.
 *
 * A trusted checkpoint also vouches for the members at its point. The next checkpoint is therefore
 * trusted if a majority of those voters signed it, or a majority of the voters that result from one
 * membership change. An old cluster file thus stays sufficient when nodes are replaced one at a
 * time (docs/internals/node.md, "The chain of signers").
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

/* Returns true if a checkpoint of the most recent entry, which is a `barrier`, would include the
 * positions. MACHINE has applied that entry. */
bool kz_checkpoint_verifier_wants_positions(const struct kz_checkpoint_verifier *verifier,
                                            const struct kz_machine *machine);

/* Returns the current cluster id, which is all zeros if the ledger has not named one. The pointer
 * is valid until the next entry. */
const uint8_t *kz_checkpoint_verifier_cluster(const struct kz_checkpoint_verifier *verifier);

/* Returns the values that the last `digest` or `checkpoint` entry should have contained: its `at`,
 * and the values that the local replay computed for that index, without signatures. Everything is
 * zero if `at` is not a valid point. The pointer is valid until the next entry. */
const struct kz_checkpoint_fields *
kz_checkpoint_verifier_expected(const struct kz_checkpoint_verifier *verifier);

/* Returns the last trusted checkpoint. The pointer is valid until the next entry. */
const struct kz_verified_checkpoint *
kz_checkpoint_verifier_last_trusted(const struct kz_checkpoint_verifier *verifier);

/* Returns the index of the last checkpoint if it is valid according to the ledger's own keys but is
 * not trusted. Otherwise returns 0. */
uint64_t kz_checkpoint_verifier_untrusted_index(const struct kz_checkpoint_verifier *verifier);

/* Returns the last trusted checkpoint that includes positions. The pointer is valid until the next
 * entry. */
const struct kz_verified_checkpoint *
kz_checkpoint_verifier_last_with_positions(const struct kz_checkpoint_verifier *verifier);

/* ---- Saving in a state image, so that verification can resume from the image ---- */

/* Writes the state of VERIFIER, except for the learned voters, which are needed only with a cluster
 * file. Does not allocate memory. */
void kz_checkpoint_verifier_save(const struct kz_checkpoint_verifier *verifier,
                                 struct kz_image_writer *writer);

/* Restores a saved state into the newly created VERIFIER. Returns false if the image is corrupted
 * or was written by another version of the program, and READER has the reason. After a failure,
 * VERIFIER can only be destroyed. */
bool kz_checkpoint_verifier_restore(struct kz_checkpoint_verifier *verifier,
                                    struct kz_image_reader *reader);

#endif
