/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that kezek-audit.html runs in WebAssembly. They print on the standard streams and
 * return exit codes, as those of `kezek-audit` do. Only the page reads their JSON. */
#ifndef KZ_AUDIT_PAGE_PAGE_H
#define KZ_AUDIT_PAGE_PAGE_H

#include "client/audit/audit.h"

/* Runs the command ARGUMENTS[0]. */
int kz_page_run(int count, char **arguments);

/* `review` verifies a ledger, collects its findings, and prints a summary or a problem. It runs
 * once in an instance of the module. `statement` and `findings` then print what `verify` and
 * `findings` of `kezek-audit` would, in any language and without another replay. */
int kz_page_review(const struct kz_audit_command *self, int count, char **arguments);
int kz_page_statement(const struct kz_audit_command *self, int count, char **arguments);
int kz_page_findings(const struct kz_audit_command *self, int count, char **arguments);

/* `tables` follows a `review` that did not fail, and creates the files of `kezek-audit tables`. */
int kz_page_tables(const struct kz_audit_command *self, int count, char **arguments);

/* `queue` prints the live applications of one queue at one or two moments. */
int kz_page_queue(const struct kz_audit_command *self, int count, char **arguments);

/* `documents` prints the accepted entries of one application that have a field for evidence. */
int kz_page_documents(const struct kz_audit_command *self, int count, char **arguments);

#endif
