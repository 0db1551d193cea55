/* SPDX-License-Identifier: Apache-2.0 */
/* Point-in-time queries, which run the query subcommands of `kezek` on an earlier state of a local
 * ledger: `kezek-audit show 17 --data DIR --at …`. */
#ifndef KZ_COMMANDS_QUERY_H
#define KZ_COMMANDS_QUERY_H

#include <stdio.h>

/* Returns true if the COUNT ARGUMENTS begin with the name of a supported query. */
bool kz_audit_is_query(int count, char **arguments);

/* Runs the query that ARGUMENTS describe. Returns the exit code that the same query would have in
 * the `kezek` program. */
int kz_audit_query(int count, char **arguments);

/* Lists the supported queries for the help page. */
void kz_audit_print_queries(FILE *out);

#define KZ_AUDIT_QUERIES_MAX 16

/* Stores the names of the supported queries in OUT_NAMES, and returns how many there are. */
size_t kz_audit_query_names(const char *out_names[static KZ_AUDIT_QUERIES_MAX]);

#endif
