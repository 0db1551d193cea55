/* SPDX-License-Identifier: Apache-2.0 */
/* The summary that `kezek-audit verify` prints, which an auditor can keep as evidence. It
 * identifies the ledger, and says up to which entry the cluster's signatures cover it. */
#ifndef KZ_AUDIT_VERIFICATION_STATEMENT_H
#define KZ_AUDIT_VERIFICATION_STATEMENT_H

#include "client/replay/proof/checkpoint_verifier.h"
#include "client/replay/proof/witness_verdict.h"
#include "log/log.h"

struct kz_statement {
    struct kz_log *log;
    const char *finding; /* The problem that was found, or NULL if there is none. */
    /* The cluster id at the end of the ledger, or all zeros if the ledger has none. */
    const uint8_t *cluster;
    /* The Merkle root of all entries. It is not printed if a problem was found. */
    const uint8_t *root;
    /* The path of the cluster file with the trusted node keys, or NULL if the keys were taken from
     * the ledger itself. */
    const char *cluster_file;
    const struct kz_verified_checkpoint *last_trusted;
    const struct kz_witness_verdict *witnesses; /* NULL if no witnesses were evaluated. */
    const char *witness_finding;                /* Why the witnesses fail, or NULL. */
};

/* Prints the statement on standard output. Errors: those of kz_log_read(). */
enum kz_status kz_statement_print(const struct kz_statement *statement, struct kz_error *error);

#endif
