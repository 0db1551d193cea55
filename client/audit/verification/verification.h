/* SPDX-License-Identifier: Apache-2.0 */
/* The verification of a whole ledger, which every command that gives a verdict shares. It checks
 * the following in one replay:
 *
 * 1. Every stored entry matches its checksum, and has the Raft term that the ledger's table of
 *    terms lists for it.
 * 2. The ledger's table of `membership` entries lists exactly the entries of that type, and entry 1
 *    is one of them.
 * 3. Every stored result (accepted, or the reason for refusal) equals the one that the rules give.
 * 4. Every signature matches its entry's content, and was made with the key that the entry's author
 *    had at that time.
 * 5. Every checkpoint is signed by a majority of the voters and matches the ledger (see
 *    client/replay/proof/checkpoint_verifier.h). If a saved proof is given, the ledger matches it
 *    too.
 * 6. The node's identity file, if the directory has one, is intact.
 * 7. If the cluster file pins witnesses, enough of them cosigned a prefix of the ledger.
 */
#ifndef KZ_AUDIT_VERIFICATION_VERIFICATION_H
#define KZ_AUDIT_VERIFICATION_VERIFICATION_H

#include "client/audit/replay.h"
#include "client/audit/verification/verdict.h"
#include "client/audit/verification/witnessed_note.h"
#include "client/replay/proof/proof_text.h"

enum kz_verification_input { KZ_INPUT_CLUSTER_FILE, KZ_INPUT_NOTE, KZ_INPUT_PROOF };

/* The files that a ledger is verified against. A command's options set the three paths, each of
 * which may be NULL. A struct of all zeros is valid, and trusts the ledger's own keys. */
struct kz_verification_inputs {
    const char *cluster_file;      /* --cluster-file */
    struct kz_witnessed_note note; /* --witnessed sets `note.path`. */
    const char *proof_file;        /* --checkpoint */
    struct kz_trusted_cluster trusted;
    struct kz_proof_text proof;
    enum kz_verification_input last_read; /* After an error, this is the file that caused it. */
};

struct kz_verification {
    const char *data; /* The path of the copy. */
    struct kz_log *log;
    const struct kz_verification_inputs *inputs;
    /* The last entry that the caller needs, or 0 for all. The whole ledger is verified in any case,
     * so an earlier entry costs a second replay up to it, if kz_verdict_allows() that entry. */
    uint64_t to;
    /* An optional callback for the entries 1 to `to`, with Merkle roots. It may receive entries of
     * a ledger that fails later, so it must not print conclusions. */
    kz_replay_visit on_step;
    kz_replay_preview before_step; /* Optional. It precedes each call of `on_step`. */
    void *context;
};

/* Reads the files that INPUTS names, and verifies the signatures of the saved proof.
 * Errors: KZ_USAGE if a path is wrong or the options do not fit together, KZ_IO, KZ_CORRUPT. */
enum kz_status kz_verification_read_inputs(struct kz_verification_inputs *inputs,
                                           struct kz_error *error);

/* Verifies the ledger. A bad ledger is not an error: it gets the level KZ_VERDICT_FAILED.
 *
 * Unless OUT_MACHINE is NULL, it receives the state after entry `to`, which the caller destroys, or
 * NULL if kz_verdict_allows() does not allow that entry.
 *
 * Errors, which leave no verdict: KZ_NEWER, KZ_IO, KZ_NO_MEMORY, KZ_CORRUPT (the note in a
 * ledger file is malformed), and those of `on_step`. */
enum kz_status kz_verification_run(const struct kz_verification *verification,
                                   struct kz_verdict *out_verdict, struct kz_machine **out_machine,
                                   struct kz_error *error);

#endif
