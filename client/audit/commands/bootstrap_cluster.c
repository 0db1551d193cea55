/* SPDX-License-Identifier: Apache-2.0 */
/* The command `kezek-audit bootstrap`, which bootstraps a cluster from an imported or restored
 * ledger. Running the same command on each node's copy produces identical ledgers (see
 * log/backup/cluster_bootstrap.h). */
#include "client/audit/audit.h"
#include "client/common/process/addresses.h"
#include "log/backup/cluster_bootstrap.h"

#include <inttypes.h>
#include <stdio.h>

int kz_audit_bootstrap(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    const char *data = NULL;
    const char *cluster = NULL;
    const char *members = NULL;
    const struct kz_option options[] = {
        {"--data", kz_option_text, .out = &data, .flags = KZ_OPTION_REQUIRED, .value_name = "DIR",
         .help =
             "Directory with the imported or restored ledger. It becomes a node's data directory"},
        {"--cluster-id", kz_option_text, .out = &cluster, .flags = KZ_OPTION_REQUIRED,
         .value_name = "HEX",
         .help = "ID of the new cluster, as 32 hex digits. Use the same one for each node's copy"},
        {"--cluster", kz_option_text, .out = &members, .flags = KZ_OPTION_REQUIRED,
         .value_name = "1=ADDR:PORT[#KEY],…",
         .help = "IDs and peer addresses of all nodes, and optionally their public keys. Use the "
                 "same list for each node's copy"},
    };
    struct kz_cluster_bootstrap bootstrap = {.index = 0};
    if (!kz_audit_read_options(self, options, 3, count, arguments, &exit_code)) return exit_code;
    struct kz_error error = {.text = ""};
    if (kz_cluster_id_parse("--cluster-id", cluster, bootstrap.given_id, &error) != KZ_OK ||
        kz_addresses_parse_membership(members, &bootstrap.members, &error) != KZ_OK) {
        return kz_report_error(&error);
    }
    struct kz_ledger_access directory;
    exit_code = kz_audit_open(data, KZ_LOG_EXISTING, &directory);
    if (exit_code != KZ_EXIT_OK) return exit_code;
    if (kz_cluster_bootstrap_run(&bootstrap, data, directory.log, &error) == KZ_OK) {
        (void)printf("founded at entry %" PRIu64 ", term %" PRIu64 ", with %u member%s\n",
                     bootstrap.index, bootstrap.term, bootstrap.members.count,
                     bootstrap.members.count == 1 ? "" : "s");
    } else {
        exit_code = kz_report_error(&error);
    }
    kz_ledger_access_close(&directory);
    return exit_code;
}
