/* SPDX-License-Identifier: Apache-2.0 */
/* What `kezek-audit` says about witnesses on the terminal. */
#ifndef KZ_AUDIT_VERIFICATION_WITNESS_STATEMENT_H
#define KZ_AUDIT_VERIFICATION_WITNESS_STATEMENT_H

#include "client/audit/verification/statement_lines.h"
#include "client/replay/proof/witness_verdict.h"

/* Prints on standard output which witnesses saw what, and when. The history that was verified ends
 * with entry LAST. */
void kz_witness_statement_print_in(const struct kz_statement_style *style,
                                   const struct kz_witness_verdict *verdict, uint64_t last);

/* Does the same in English and UTC, for a command whose --lang applies only to its files. */
void kz_witness_statement_print(const struct kz_witness_verdict *verdict, uint64_t last);

/* These two functions return KZ_OK unless VERDICT fails. Otherwise they return KZ_CORRUPT, and
 * ERROR says why and what to do. The first is for a ledger that ends with entry LAST, and the note
 * at PATH, which may be NULL. The second is for the proof at PATH, whose checkpoint has AT entries.
 */
enum kz_status kz_witness_statement_check_ledger(const struct kz_witness_verdict *verdict,
                                                 const char *path, uint64_t last,
                                                 struct kz_error *error);
enum kz_status kz_witness_statement_check_proof(const struct kz_witness_verdict *verdict,
                                                const char *path, uint64_t at,
                                                struct kz_error *error);

#endif
