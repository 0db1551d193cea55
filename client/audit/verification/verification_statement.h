/* SPDX-License-Identifier: Apache-2.0 */
/* The summary that `kezek-audit verify` prints, which an auditor can keep as evidence. It
 * identifies the ledger, and says up to which entry the cluster's signatures cover it. */
#ifndef KZ_AUDIT_VERIFICATION_VERIFICATION_STATEMENT_H
#define KZ_AUDIT_VERIFICATION_VERIFICATION_STATEMENT_H

#include "client/audit/verification/author_counts.h"
#include "client/audit/verification/statement_lines.h"
#include "client/audit/verification/verdict.h"
#include "log/log.h"

struct kz_statement {
    struct kz_statement_style style;
    struct kz_log *log;
    const struct kz_verdict *verdict;
    /* The path of the cluster file with the trusted node keys, or NULL if the keys were taken from
     * the ledger itself. */
    const char *cluster_file;
    const struct kz_authors *authors;
    bool by_actor; /* True to count the entries of each actor instead of each role. */
    bool has_checked_all_signatures;
};

/* Prints the statement on standard output, and the reason for a failure on standard error.
 * Returns the exit code of `verify`. */
int kz_statement_print(const struct kz_statement *statement);

#endif
