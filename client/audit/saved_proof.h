/* SPDX-License-Identifier: Apache-2.0 */
/* Proofs and cluster files that the command line names, and a proof that somebody kept: the ledger
 * must still have its entry, and begin with what the nodes signed then. */
#ifndef KZ_AUDIT_SAVED_PROOF_H
#define KZ_AUDIT_SAVED_PROOF_H

#include "client/audit/replay.h"
#include "client/replay/proof/checkpoint_verifier.h"
#include "client/replay/proof/proof_text.h"

/* Reads the file at PATH. Errors: KZ_USAGE (a wrong path), KZ_IO, KZ_CORRUPT (it is no proof), each
 * with a sentence that names it. */
enum kz_status kz_saved_proof_read(const char *path, struct kz_proof_text *out_proof,
                                   struct kz_error *error);

/* Reads the cluster file at PATH. Errors: KZ_USAGE, KZ_IO, each with a sentence. */
enum kz_status kz_saved_proof_read_cluster(const char *path, struct kz_trusted_cluster *out_cluster,
                                           struct kz_error *error);

struct kz_saved_proof {
    const char *path; /* NULL: nobody kept one */
    const struct kz_proof_text *proof;
    uint64_t vouched; /* the last point before it that the ledger's own checkpoints vouch for */
    bool differs;
};

/* Compares the entry that the proof is about, if it is one of an entry, with that of LOG. Errors:
 * KZ_CORRUPT, with a sentence that names it. */
enum kz_status kz_saved_proof_compare(const struct kz_saved_proof *kept, struct kz_log *log,
                                      struct kz_error *error);

/* Compares the entry of STEP, if it is the one that the checkpoint is about. */
void kz_saved_proof_take(struct kz_saved_proof *kept, const struct kz_replay_step *step,
                         const struct kz_vouched *vouched);

/* Judges a good ledger of LAST entries. Errors: KZ_CORRUPT: entries are missing at its end, or
 * others are there, or the nodes signed two histories. */
enum kz_status kz_saved_proof_judge(const struct kz_saved_proof *kept, uint64_t last,
                                    const struct kz_vouched *vouched, struct kz_error *error);

#endif
