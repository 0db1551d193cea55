/* SPDX-License-Identifier: Apache-2.0 */
/* Reading of proofs and cluster files that are named on the command line, and the check of a ledger
 * against a proof that was saved earlier. The ledger must still contain the proof's entry, and must
 * begin with the entries that the nodes signed at that time. */
#ifndef KZ_AUDIT_SAVED_PROOF_H
#define KZ_AUDIT_SAVED_PROOF_H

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
    /* The last index before the proof's checkpoint that the ledger's own checkpoints vouch for. */
    uint64_t vouched;
    bool differs;
};

/* If the proof is the proof of an entry, compares that entry with the one in LOG. Errors:
 * KZ_CORRUPT if they differ; the message names the entry. */
enum kz_status kz_saved_proof_compare(const struct kz_saved_proof *saved, struct kz_log *log,
                                      struct kz_error *error);

/* If STEP is the entry that the proof's checkpoint refers to, compares the Merkle roots and records
 * the outcome in SAVED. */
void kz_saved_proof_take(struct kz_saved_proof *saved, const struct kz_replay_step *step,
                         const struct kz_verified_checkpoint *vouched);

/* Checks the proof against a ledger of LAST entries that has passed all other checks.
 *
 * Errors: KZ_CORRUPT if entries are missing at the end of the ledger, if the ledger has different
 * entries, or if the nodes signed two histories.
 */
enum kz_status kz_saved_proof_evaluate(const struct kz_saved_proof *saved, uint64_t last,
                                       const struct kz_verified_checkpoint *vouched,
                                       struct kz_error *error);

#endif
