/* SPDX-License-Identifier: Apache-2.0 */
/* Checks a ledger's checkpoints while somebody applies its entries: auditors and followers. A
 * checkpoint is good when
 *
 *   1. a majority of the voters signed it, with the keys that the ledger names for them;
 *   2. the Merkle root of the entries up to its point is the one that they signed;
 *   3. the results and the state there are those that the rules give here, and the positions, too.
 *
 * The positions are left to the caller: to hash them takes long, so it is done by another thread.
 * If 1 holds and 2 does not, an entry was changed, added or removed since, and no earlier than the
 * previous checkpoint's point. A good checkpoint vouches for every entry before it, too. The
 * `digest` entries of older ledgers say the third alone, and nobody signs them. */
#ifndef KZ_PROOF_CHECKPOINT_VERIFIER_H
#define KZ_PROOF_CHECKPOINT_VERIFIER_H

#include "client/replay/proof/signed_checkpoint.h"
#include "statemachine/image/image.h"
#include "statemachine/rules/machine.h"

struct kz_checkpoint_verifier;

/* An entry that was just applied. */
struct kz_examined {
    uint64_t index;
    const struct kz_entry *entry;
    enum kz_result result;
    const struct kz_machine *machine; /* as it is after the entry */
    const uint8_t *root; /* the Merkle root of all entries up to it; needed for a `barrier` only */
};

/* The last good checkpoint. */
struct kz_vouched {
    uint64_t entry; /* its index; 0: there is none */
    uint8_t cluster[KZ_ID_SIZE];
    struct kz_checkpoint_fields checkpoint;
    struct kz_signers signers;
    bool is_learned; /* with keys that the cluster file does not name */
};

/* With KNOWN, a cluster file that outlives the examiner, a checkpoint vouches only if a majority of
 * the file's nodes signed it: who rewrites a ledger could name keys of his own in it. What vouches
 * for a point vouches for the members there, so they may sign the next one, too: a majority of the
 * voters, or of those that one change makes of them. In this way an old file is enough for nodes
 * that were replaced one by one. NULL: the ledger's word counts. Returns: NULL without memory. */
struct kz_checkpoint_verifier *
kz_checkpoint_verifier_create(const struct kz_trusted_cluster *known);
void kz_checkpoint_verifier_destroy(struct kz_checkpoint_verifier *examiner); /* NULL is fine */

/* Takes the next entry. A checkpoint costs 0.1 ms for each signature.
 * Errors: KZ_CORRUPT (ERROR names the entry, or the range that has it), KZ_NEWER, KZ_NO_MEMORY. */
enum kz_status kz_checkpoint_verifier_take(struct kz_checkpoint_verifier *examiner,
                                           const struct kz_examined *entry, struct kz_error *error);

/* Returns: whether a checkpoint about the entry taken last, a `barrier`, has positions. MACHINE has
 * applied it. */
bool kz_checkpoint_verifier_wants_positions(const struct kz_checkpoint_verifier *examiner,
                                            const struct kz_machine *machine);

/* Returns: the id of the cluster in force, all zero if the ledger has not named one; valid until
 * the next entry. */
const uint8_t *kz_checkpoint_verifier_cluster(const struct kz_checkpoint_verifier *examiner);

/* Returns: what the last `digest` or `checkpoint` had to say: its `at`, and the values of that
 * entry here, without signatures. All zero if `at` is none to have such values. Valid until the
 * next entry. */
const struct kz_checkpoint_fields *
kz_checkpoint_verifier_own(const struct kz_checkpoint_verifier *examiner);

/* Returns: what vouches for the ledger so far; valid until the next entry. */
const struct kz_vouched *
kz_checkpoint_verifier_vouched(const struct kz_checkpoint_verifier *examiner);

/* Returns: the entry of the last checkpoint if it does not vouch, though the voters that the ledger
 * names signed it; else 0. */
uint64_t kz_checkpoint_verifier_unvouched(const struct kz_checkpoint_verifier *examiner);

/* Returns: the last one that vouched and has positions, in the same way. */
const struct kz_vouched *
kz_checkpoint_verifier_placed(const struct kz_checkpoint_verifier *examiner);

/* ---- In an image of the state, so that who starts there goes on examining ---- */

/* Writes what EXAMINER noted, learned voters apart: it has no file. Allocates nothing. */
void kz_checkpoint_verifier_save(const struct kz_checkpoint_verifier *examiner,
                                 struct kz_image_writer *writer);

/* Reads that into EXAMINER, which is new. Returns: false if it is damaged, or of another version of
 * the program; READER knows why. Then only destroy EXAMINER. */
bool kz_checkpoint_verifier_restore(struct kz_checkpoint_verifier *examiner,
                                    struct kz_image_reader *reader);

#endif
