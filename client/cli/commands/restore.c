/* SPDX-License-Identifier: Apache-2.0 */
/* The options and output of the command `snapshot restore`. The restore itself is implemented in
 * log/backup/restore.c.
 *
 * By default, the command runs on a node's machine, takes the node's settings from kezekd.conf, and
 * writes the new cluster id there. With --data but without --config, it uses no configuration file,
 * and the operator must start kezekd with the new cluster id.
 */
#include "client/cli/cli.h"

#include "client/cli/commands/restore_point.h"
#include "client/cli/restore_config_update.h"
#include "client/common/process/addresses.h"
#include "client/common/process/option_parser.h"
#include "log/backup/restore.h"
#include "statemachine/base/hex.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/enums.h"

#include <inttypes.h>
#include <stdio.h>

#define CONFIGURATION "/etc/kezek/kezekd.conf"
#define NODES_SIZE    512

/* Formats the cluster members that the restored ledger last recorded, in the form "node 1
 * (10.0.0.1:7002), node 2 (…), ". */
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

static void print_opening(const struct kz_cluster_opening *opening)
{
    const struct kz_withdrawn_rights *withdrawn = &opening->withdrawn;
    if (opening->administrator != NULL) {
        (void)kz_cli_fail(EXIT_OK, "the new administrator is actor %" PRIu32,
                          withdrawn->unused_actor);
    }
    for (uint32_t i = 0; i < withdrawn->actor_count; i++) {
        (void)kz_cli_fail(EXIT_OK, "actor %" PRIu32 " (%s) is revoked", withdrawn->actors[i].number,
                          kz_enum_name(&kz_role_names, withdrawn->actors[i].role));
    }
    for (uint32_t i = 0; i < withdrawn->code_count; i++) {
        (void)kz_cli_fail(EXIT_OK,
                          "application %" PRIu64 " has no valid code until a clerk gives it one",
                          withdrawn->codes[i].application);
    }
    if (opening->stolen.count > 0 && !withdrawn->has_thief_written) {
        (void)kz_cli_fail(
            EXIT_OK,
            "no key of --stolen wrote any of the discarded entries. Compare it with `actor` in the "
            "commands above, and repeat this command before you start the node if it is wrong");
    }
    if (opening->stolen.count > 0 || !kz_withdrawn_rights_exist(withdrawn)) return;
    (void)kz_cli_fail(EXIT_OK, "the discarded entries revoked, changed or replaced these keys or "
                               "codes. If a thief wrote those entries, repeat this command with "
                               "--stolen ACTOR before you start the node");
}

/* Prints notes on standard error that the operator should read before starting the node. */
static void print_notes(const struct kz_restore *operation)
{
    char nodes[NODES_SIZE];
    print_opening(&operation->bootstrap.opening);
    if (operation->was_done) {
        (void)kz_cli_fail(EXIT_OK, "%s has already been restored, so nothing was changed",
                          operation->data);
        return;
    }
    if (operation->moved_to[0] != '\0') {
        (void)kz_cli_fail(
            EXIT_OK,
            "the previous contents of %s were moved to %s; delete them once the cluster works",
            operation->data, operation->moved_to);
    }
    if (operation->unapplied_count > 0) {
        (void)kz_cli_fail(EXIT_OK,
                          "entries from %" PRIu64
                          " on are kept, although it is not known whether they were committed, "
                          "because they may have been acknowledged",
                          operation->end.index - operation->unapplied_count + 1);
    }
    (void)kz_cli_fail(EXIT_OK,
                      "a restore checks the ledger's checksums, but not its signatures or results. "
                      "To check those, run: kezek-audit verify --data %s",
                      operation->source);
    (void)kz_cli_fail(EXIT_OK, "a notifier or gateway that follows this ledger writes to real "
                               "families and witnesses. To test a backup while the town runs, use "
                               "`sudo kezek-setup rehearse` instead");
    if (operation->to != 0) return;
    list_nodes(&operation->former, nodes);
    (void)kz_cli_fail(EXIT_OK,
                      "the ledger ends with entry %" PRIu64 " of term %" PRIu64
                      ". Newer entries may exist on %sgateways and mirrors. Before you start a "
                      "node, compare by running this there: kezek snapshot status DIR",
                      operation->end.index, operation->end.term, nodes);
}

static int print(const struct cli *cli, const struct kz_restore *operation)
{
    const struct kz_cluster_bootstrap *bootstrap = &operation->bootstrap;
    const struct kz_withdrawn_rights *withdrawn = &bootstrap->opening.withdrawn;
    json_t *row = json_object();
    json_t *revoked = json_array();
    json_t *voided = json_array();
    for (uint32_t i = 0; i < withdrawn->actor_count; i++)
        (void)json_array_append_new(revoked, json_integer(withdrawn->actors[i].number));
    for (uint32_t i = 0; i < withdrawn->code_count; i++)
        (void)json_array_append_new(voided,
                                    json_integer((json_int_t)withdrawn->codes[i].application));
    kz_cli_add(row, "directory", kz_value_message(operation->data));
    kz_cli_add(row, "founded_at", json_integer((json_int_t)bootstrap->index));
    kz_cli_add(row, "term", json_integer((json_int_t)bootstrap->term));
    kz_cli_add(row, "members", json_integer(bootstrap->members.count));
    kz_cli_add(row, "cluster_id", kz_cli_hex(bootstrap->cluster, KZ_ID_SIZE));
    kz_cli_add(row, "last_index", json_integer((json_int_t)operation->end.index));
    kz_cli_add(row, "time", kz_cli_time(cli, operation->end.time, 0));
    kz_cli_add(row, "revoked", revoked);
    kz_cli_add(row, "voided", voided);
    return kz_cli_print_one(cli, row);
}

/* Restores the ledger and, unless CONFIGURATION is NULL, writes the new cluster id into that
 * file. TO is the value of --to, or NULL. */
static enum kz_status restore(struct kz_restore *operation, const char *to,
                              struct kz_node_config *configuration, struct kz_error *error)
{
    struct kz_ledger_access source;
    enum kz_status status =
        kz_ledger_access_open(operation->source, KZ_LOG_READ_ONLY, &source, error);
    if (status != KZ_OK) return status;
    if (to != NULL) status = kz_restore_point_find(source.log, to, &operation->to, error);
    if (status == KZ_OK && to != NULL)
        status = kz_restore_point_list_omitted(source.log, operation->to, error);
    if (status == KZ_OK) status = kz_restore_begin(operation, source.log, error);
    if (status == KZ_OK && configuration != NULL)
        status = kz_node_config_check(configuration, &operation->bootstrap.members, error);
    if (status != KZ_OK) {
        kz_ledger_access_close(&source);
        return status;
    }
    status = kz_restore_run(operation, &source, error);
    if (status != KZ_OK || configuration == NULL) return status;
    return kz_node_config_set_cluster(configuration, operation->bootstrap.cluster, error);
}

static enum kz_status parse_stolen(const char *text, struct kz_stolen_actors *stolen,
                                   struct kz_error *error)
{
    stolen->numbers = kz_alloc_resize(NULL, (strlen(text) + 1) * sizeof *stolen->numbers);
    for (const char *next = text;; next++) {
        uint64_t number = 0;
        size_t size = strcspn(next, ",");
        if (!kz_number_parse(next, size, 1, UINT32_MAX, &number)) {
            return kz_error_set(error, KZ_USAGE,
                                "--stolen must be actors' numbers with commas between them, such "
                                "as 3,12, not \"%s\". `kezek-audit actor list` prints them",
                                text);
        }
        stolen->numbers[stolen->count++] = (uint32_t)number;
        next += size;
        if (*next == '\0') return KZ_OK;
    }
}

/* Parses the options that describe the new cluster. OUT_KEY_HASH is the buffer for the key hash of
 * the new administrator. */
static enum kz_status parse_bootstrap(const struct cli *cli, struct kz_cluster_bootstrap *bootstrap,
                                      uint8_t out_key_hash[static KZ_HASH_SIZE],
                                      struct kz_error *error)
{
    const char *cluster = kz_cli_value(cli, "cluster_id");
    const char *members = kz_cli_value(cli, "cluster");
    const char *administrator = kz_cli_value(cli, "administrator");
    const char *stolen = kz_cli_value(cli, "stolen");
    enum kz_status status = KZ_OK;
    if (administrator != NULL && !kz_hex_read(administrator, out_key_hash, KZ_HASH_SIZE))
        return kz_error_set(error, KZ_USAGE,
                            "--administrator must be a key hash of 64 hex digits; the key's owner "
                            "can print it with `kezek key show`");
    bootstrap->opening.administrator = administrator != NULL ? out_key_hash : NULL;
    bootstrap->label = kz_cli_value(cli, "label");
    if (bootstrap->label != NULL && bootstrap->label[0] == '\0')
        return kz_error_set(error, KZ_USAGE, "--label is empty. Give today's date and time");
    if (bootstrap->label != NULL && cluster != NULL)
        return kz_error_set(error, KZ_USAGE, "give either --label or --cluster-id, not both");
    if (stolen != NULL && kz_cli_value(cli, "to") == NULL)
        return kz_error_set(error, KZ_USAGE,
                            "--stolen needs --to, with the last entry before the thief's first");
    if (stolen != NULL) status = parse_stolen(stolen, &bootstrap->opening.stolen, error);
    if (status == KZ_OK && cluster != NULL)
        status = kz_cluster_id_parse("--cluster-id", cluster, bootstrap->given_id, error);
    if (status == KZ_OK && members != NULL)
        status = kz_addresses_parse_membership(members, &bootstrap->members, error);
    return status;
}

int kz_cli_snapshot_restore(const struct cli *cli, const struct subcommand *self)
{
    struct kz_error error = {.text = ""};
    struct kz_node_config configuration = {.id = 0};
    struct kz_restore operation = {.source = kz_cli_value(cli, "directory"),
                                   .data = kz_cli_value(cli, "data")};
    const char *file = kz_cli_value(cli, "config");
    bool has_file = operation.data == NULL || file != NULL;
    uint8_t key_hash[KZ_HASH_SIZE];

    if (operation.source == NULL) return kz_cli_fail_usage(self);
    enum kz_status status = parse_bootstrap(cli, &operation.bootstrap, key_hash, &error);
    if (status == KZ_OK && has_file)
        status = kz_node_config_read(file != NULL ? file : CONFIGURATION, &configuration, &error);
    if (status == KZ_NOT_FOUND && file == NULL) {
        free(operation.bootstrap.opening.stolen.numbers);
        return kz_cli_fail(EXIT_USAGE,
                           "%s. Run this command on a node's machine, or specify the node's data "
                           "directory: --data DIR",
                           error.text);
    }
    if (operation.data == NULL) operation.data = configuration.data;
    if (status == KZ_OK)
        status =
            restore(&operation, kz_cli_value(cli, "to"), has_file ? &configuration : NULL, &error);
    if (status == KZ_OK) {
        print_notes(&operation);
        (void)print(cli, &operation);
    }
    kz_restore_finish(&operation);
    free(operation.bootstrap.opening.stolen.numbers);
    return status == KZ_OK ? EXIT_OK : kz_cli_fail_ledger(&error);
}
