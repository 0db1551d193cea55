/* SPDX-License-Identifier: Apache-2.0 */
/* Reads proofs and cluster files, and checks a ledger against a proof that somebody saved earlier.
 *
 * A proof contains the nodes' signatures on the Merkle root of entries 1 to N. The ledger must
 * still begin with exactly those N entries. If the proof is about a single entry, the ledger must
 * also contain that entry unchanged. The state and the positions that the nodes signed must follow
 * from those entries. No witness checks that.
 */
#ifndef KZ_AUDIT_VERIFICATION_SAVED_PROOF_COMPARISON_H
#define KZ_AUDIT_VERIFICATION_SAVED_PROOF_COMPARISON_H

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

/* Returns true if, according to CLUSTER_FILE, a restore lost entries that PROOF covers. */
bool kz_saved_proof_is_lost(const struct kz_proof_text *proof,
                            const struct kz_trusted_cluster *cluster_file);

/* Verifies PROOF, which was read from PATH, with CLUSTER_FILE. Errors: KZ_CORRUPT if it is invalid,
 * belongs to another cluster, or covers entries that were lost in a restore. If CLUSTER_FILE pins
 * witnesses, a witness link must fit the proof, but its cosignatures are not evaluated. */
enum kz_status kz_saved_proof_check(const char *path, const struct kz_proof_text *proof,
                                    const struct kz_trusted_cluster *cluster_file,
                                    struct kz_signers *out_signers, struct kz_error *error);

struct kz_saved_proof {
    const char *path; /* The proof's path, or NULL if no proof was given. */
    const struct kz_proof_text *proof;
    /* The number of entries at the start of the ledger that its own trusted checkpoints confirm.
     * Only checkpoints among the entries that the proof covers are counted. If the ledger differs
     * from the proof, the modified entry comes after the confirmed ones. */
    uint64_t confirmed_count;
    bool differs;
    /* The name of the part of the proof's checkpoint that the replay contradicts, or NULL. */
    const char *false_claim;
};

/* Checks that no restore which LOG records has lost entries that the saved proof covers.
 * Errors: KZ_CORRUPT if one has, or has kept a different entry than the proved one, and those of
 * kz_ledger_voters_read(). */
enum kz_status kz_saved_proof_check_kept(const struct kz_saved_proof *saved, struct kz_log *log,
                                         struct kz_error *error);

/* If the saved proof is about a single entry, checks that LOG has the same entry at that index.
 * Errors: KZ_CORRUPT if they differ; the message names the entry. */
enum kz_status kz_saved_proof_compare(const struct kz_saved_proof *saved, struct kz_log *log,
                                      struct kz_error *error);

/* Processes the replayed entry in STEP. The saved proof contains the Merkle root of entries 1 to N.
 * At entry N, this function compares that root, the state and the positions with those of the
 * replay, and records the outcome in SAVED.
 *
 * LAST_TRUSTED is the latest checkpoint that the replay has verified with trusted keys. If the
 * roots differ, it narrows down the range of entries that may have been modified.
 */
void kz_saved_proof_take(struct kz_saved_proof *saved, const struct kz_replay_step *step,
                         const struct kz_verified_checkpoint *last_trusted);

/* Decides whether the ledger matches the saved proof, after the ledger has passed all other checks.
 * LAST_INDEX is the index of the ledger's last entry. LAST_TRUSTED is the ledger's last checkpoint
 * that was signed with trusted keys.
 *
 * Errors: KZ_CORRUPT if entries are missing at the end of the ledger, if the ledger has different
 * entries, if the nodes signed two conflicting versions of the ledger, or if they signed a state or
 * positions that do not follow from it.
 */
enum kz_status kz_saved_proof_evaluate(const struct kz_saved_proof *saved, uint64_t last_index,
                                       const struct kz_verified_checkpoint *last_trusted,
                                       struct kz_error *error);

#endif
