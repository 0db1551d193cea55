/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the voter history of a restored cluster from a node, for `cluster describe`. */
#ifndef KZ_CLI_VOTER_HISTORY_WATCH_H
#define KZ_CLI_VOTER_HISTORY_WATCH_H

#include "client/cli/cli.h"
#include "client/lib/trust/cluster_file.h"

/* Replaces the history in FILE with that of the ledger's entries up to LAST, if the cluster was
 * ever restored. This reads all those entries. For any other cluster it reads only the first ones,
 * and leaves FILE unchanged. It also does so if the client's key may not read entries.
 * Reports any error, and returns an exit code. */
int kz_cli_watch_voter_history(const struct cli *cli, struct kezek_connection *connection,
                               uint64_t last, struct kz_trusted_cluster *file);

#endif
