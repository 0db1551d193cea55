/* SPDX-License-Identifier: Apache-2.0 */
/* What a verification showed, as a text for a case file: which ledger it is, and how far it is the
 * cluster's own word. */
#ifndef KZ_AUDIT_VERIFICATION_STATEMENT_H
#define KZ_AUDIT_VERIFICATION_STATEMENT_H

#include "client/replay/proof/checkpoint_verifier.h"
#include "log/log.h"

struct kz_statement {
    struct kz_log *log;
    const char *finding;      /* what is wrong; NULL: nothing */
    const uint8_t *cluster;   /* in force at the end; all zero: the ledger names none */
    const uint8_t *root;      /* of all entries; not printed if something is wrong */
    const char *cluster_file; /* NULL: the keys are those that the ledger names */
    const struct kz_vouched *vouched;
};

/* Prints it. Errors: those of kz_log_read(). */
enum kz_status kz_statement_print(const struct kz_statement *statement, struct kz_error *error);

#endif
