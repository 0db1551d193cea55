/* SPDX-License-Identifier: Apache-2.0 */
/* Reads proofs and cluster files, and checks a ledger against a proof that somebody saved earlier.
 * A proof contains a checkpoint, in which the nodes signed the ledger's first entries. The ledger
 * must still begin with exactly those entries, and must still contain the entry that was proved. */
#ifndef KZ_AUDIT_SAVED_PROOF_COMPARISON_H
#define KZ_AUDIT_SAVED_PROOF_COMPARISON_H

#include "client/audit/replay.h"
#include "client/replay/proof/checkpoint_verifier.h"
#include "client/replay/proof/proof_text.h"

/* Reads the proof in the file PATH.
 *
 * Errors, whose messages name the file: KZ_USAGE if the path is wrong, KZ_IO, KZ_CORRUPT if the
 * file is not a proof.
 */
enum kz_status kz_saved_proof_read(const char *path, struct kz_proof_text *out_proof,
                                   struct kz_error *error);

/* Reads the cluster file at PATH. Errors: KZ_USAGE if the path is wrong or the file is invalid,
 * KZ_IO. */
enum kz_status kz_saved_proof_read_cluster(const char *path, struct kz_trusted_cluster *out_cluster,
                                           struct kz_error *error);

struct kz_saved_proof {
    const char *path; /* The proof's path, or NULL if no proof was given. */
    const struct kz_proof_text *proof;
    /* The last index that is covered by a trusted checkpoint in the ledger itself, or 0 if there is
     * none. It is recorded when the replay reaches the proof's last entry. If the ledger differs
     * from the proof, the bad entry comes after this index. */
    uint64_t vouched;
    bool differs;
};

/* If the saved proof is about a single entry, checks that LOG has the same entry at that index.
 * Errors: KZ_CORRUPT if they differ; the message names the entry. */
enum kz_status kz_saved_proof_compare(const struct kz_saved_proof *saved, struct kz_log *log,
                                      struct kz_error *error);

/* Processes one replayed entry. If it is the last entry that the proof's checkpoint covers,
 * compares the ledger's Merkle root with the signed one, and records the outcome in SAVED. VOUCHED
 * is the last trusted checkpoint in the ledger so far. */
void kz_saved_proof_take(struct kz_saved_proof *saved, const struct kz_replay_step *step,
                         const struct kz_verified_checkpoint *vouched);

/* Checks the proof against a ledger of LAST entries that has passed all other checks.
 *
 * Errors: KZ_CORRUPT if entries are missing at the end of the ledger, if the ledger has different
 * entries, or if the nodes signed two conflicting versions of the ledger.
 */
enum kz_status kz_saved_proof_evaluate(const struct kz_saved_proof *saved, uint64_t last,
                                       const struct kz_verified_checkpoint *vouched,
                                       struct kz_error *error);

#endif
