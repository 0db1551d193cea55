/* SPDX-License-Identifier: Apache-2.0 */
/* snapshot restore: what it asks and prints. log/backup/restore.h does the work.
 *
 * Alone on a node's machine it finds everything in kezekd.conf. With --data it knows no such file,
 * and whoever typed it starts kezekd with the new number. */
#include "client/cli/cli.h"

#include "client/cli/node_config.h"
#include "log/backup/members.h"
#include "log/backup/restore.h"
#include "statemachine/base/hex.h"

#include <inttypes.h>
#include <stdio.h>

#define CONFIGURATION "/etc/kezek/kezekd.conf"
#define NODES_SIZE    512

/* Writes who had the ledger last: "node 1 (10.0.0.1:7002), node 2 (…)". */
static void list_nodes(const struct kz_membership_fields *members, char out[static NODES_SIZE])
{
    size_t size = 0;
    out[0] = '\0';
    for (uint8_t i = 0; i < members->count && size < NODES_SIZE; i++) {
        const struct kz_member *member = &members->members[i];
        size += (size_t)snprintf(out + size, NODES_SIZE - size, "node %" PRIu64 " (%.*s), ",
                                 member->id, (int)member->peer.size, member->peer.bytes);
    }
}

/* Says on standard error what an operator has to know before the node starts. */
static void tell(const struct kz_restore *restoring)
{
    char nodes[NODES_SIZE];
    if (restoring->was_done) {
        (void)kz_cli_fail(EXIT_OK, "%s was restored already, and is as it was", restoring->data);
        return;
    }
    if (restoring->moved_to[0] != '\0') {
        (void)kz_cli_fail(EXIT_OK, "what %s held is in %s now; delete it when all is well",
                          restoring->data, restoring->moved_to);
    }
    if (restoring->open_count > 0) {
        (void)kz_cli_fail(EXIT_OK,
                          "entries from %" PRIu64 " on are kept, though nobody can tell any more "
                          "whether a majority had them: they may have been acknowledged",
                          restoring->end.index - restoring->open_count + 1);
    }
    list_nodes(&restoring->former, nodes);
    (void)kz_cli_fail(
        EXIT_OK,
        "the ledger ends with entry %" PRIu64 " of term %" PRIu64
        ". Newer ones may be left with %sportals and followers. To compare before you "
        "start a node, type there: kezek snapshot status DIR",
        restoring->end.index, restoring->end.term, nodes);
}

static int print(const struct cli *cli, const struct kz_restore *restoring)
{
    const struct kz_cluster_bootstrap *founding = &restoring->founding;
    json_t *row = json_object();
    kz_cli_add(row, "directory", json_string(restoring->data));
    kz_cli_add(row, "founded_at", json_integer((json_int_t)founding->index));
    kz_cli_add(row, "term", json_integer((json_int_t)founding->term));
    kz_cli_add(row, "members", json_integer(founding->members.count));
    kz_cli_add(row, "cluster_id", kz_cli_hex(founding->cluster, KZ_ID_SIZE));
    kz_cli_add(row, "last_index", json_integer((json_int_t)restoring->end.index));
    kz_cli_add(row, "time", kz_cli_time(cli, restoring->end.time, 0));
    return kz_cli_print_one(cli, row);
}

/* Restores, and writes the new number into CONFIGURATION unless that is NULL. */
static enum kz_status restore(struct kz_restore *restoring, struct kz_node_config *configuration,
                              struct kz_error *error)
{
    struct kz_source source;
    enum kz_status status = kz_restore_begin(restoring, &source, error);
    if (status != KZ_OK) return status;
    if (configuration != NULL) {
        status = kz_node_config_check(configuration, &restoring->founding.members, error);
        if (status != KZ_OK) {
            kz_source_close(&source);
            return status;
        }
    }
    status = kz_restore_run(restoring, &source, error);
    if (status != KZ_OK || configuration == NULL) return status;
    return kz_node_config_set_cluster(configuration, restoring->founding.cluster, error);
}

/* Reads who the new cluster is, as far as the command line says it. OUT_KEY_HASH keeps that of its
 * administrator. */
static enum kz_status read_founding(const struct cli *cli, struct kz_cluster_bootstrap *founding,
                                    uint8_t out_key_hash[static KZ_HASH_SIZE],
                                    struct kz_error *error)
{
    const char *cluster = kz_cli_value(cli, "cluster_id");
    const char *members = kz_cli_value(cli, "cluster");
    const char *administrator = kz_cli_value(cli, "administrator");
    enum kz_status status = KZ_OK;
    if (administrator != NULL && !kz_hex_read(administrator, out_key_hash, KZ_HASH_SIZE))
        return kz_error_set(error, KZ_USAGE,
                            "--administrator is the hash of a key, 64 digits: `kezek key show` "
                            "prints it to the key's owner");
    founding->administrator = administrator != NULL ? out_key_hash : NULL;
    if (cluster != NULL) status = kz_cluster_id_read(cluster, founding->cluster, error);
    if (status == KZ_OK && members != NULL)
        status = kz_members_read(members, &founding->members, error);
    return status;
}

int kz_cli_snapshot_restore(const struct cli *cli, const struct subcommand *self)
{
    struct kz_error error = {.text = ""};
    struct kz_node_config configuration = {.id = 0};
    struct kz_restore restoring = {.source = kz_cli_value(cli, "directory"),
                                   .data = kz_cli_value(cli, "data")};
    const char *file = kz_cli_value(cli, "config");
    bool has_file = restoring.data == NULL || file != NULL;
    uint8_t key_hash[KZ_HASH_SIZE];

    if (restoring.source == NULL) return kz_cli_fail_usage(self);
    enum kz_status status = read_founding(cli, &restoring.founding, key_hash, &error);
    if (status == KZ_OK && has_file)
        status = kz_node_config_read(file != NULL ? file : CONFIGURATION, &configuration, &error);
    if (status == KZ_NOT_FOUND && file == NULL) {
        return kz_cli_fail(EXIT_USAGE,
                           "%s. Type this on a node's machine, or name the directory that the node "
                           "will have: --data DIR",
                           error.text);
    }
    if (restoring.data == NULL) restoring.data = configuration.data;
    if (status == KZ_OK) status = restore(&restoring, has_file ? &configuration : NULL, &error);
    if (status == KZ_OK) {
        tell(&restoring);
        (void)print(cli, &restoring);
    }
    kz_restore_finish(&restoring);
    return status == KZ_OK ? EXIT_OK : kz_cli_fail_ledger(&error);
}
