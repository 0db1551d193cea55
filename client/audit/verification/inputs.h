/* SPDX-License-Identifier: Apache-2.0 */
/* The files that a ledger is verified against. */
#ifndef KZ_AUDIT_VERIFICATION_INPUTS_H
#define KZ_AUDIT_VERIFICATION_INPUTS_H

#include "client/audit/verification/earlier_copy.h"
#include "client/audit/verification/witnessed_note.h"
#include "client/replay/proof/proof_text.h"

enum kz_verification_input {
    KZ_INPUT_CLUSTER_FILE,
    KZ_INPUT_NOTE,
    KZ_INPUT_EARLIER,
    KZ_INPUT_PROOF
};

/* A command's options set the four paths, each of which may be NULL. A struct of all zeros is
 * valid, and trusts the ledger's own keys. */
struct kz_verification_inputs {
    const char *cluster_file;       /* --cluster-file */
    struct kz_witnessed_note note;  /* --witnessed sets `note.path`. */
    const char *proof_file;         /* --checkpoint */
    struct kz_earlier_copy earlier; /* --checkpoint sets `earlier.path` instead for a ledger. */
    struct kz_trusted_cluster trusted;
    struct kz_proof_text proof;
    enum kz_verification_input last_read; /* After an error, this is the file that caused it. */
};

/* Reads the files that INPUTS names, and verifies the signatures of the saved proof.
 * Errors: KZ_USAGE if a path is wrong or the options do not fit together, KZ_IO, KZ_CORRUPT. */
enum kz_status kz_verification_read_inputs(struct kz_verification_inputs *inputs,
                                           struct kz_error *error);

#endif
