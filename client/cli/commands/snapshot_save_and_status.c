/* SPDX-License-Identifier: Apache-2.0 */
/* The commands `snapshot save` and `snapshot status`. `snapshot restore` is in restore.c.
 *
 * A snapshot is a backup: a directory that holds the complete ledger up to some entry, but nothing
 * that identifies a particular node. `kezek-audit` can also open it.
 */
#include "client/cli/cli.h"

#include "client/replay/history/change_index.h"
#include "log/backup/effective_user_switch.h"
#include "log/backup/integrity_check.h"
#include "log/backup/offline_ledger_access.h"
#include "log/backup/progress_line.h"
#include "log/backup/staging_directory.h"

#include <inttypes.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>

#define TIMEOUT_MS 10000
#define TURN_MS    500

int kz_cli_fail_ledger(const struct kz_error *error)
{
    int code = EXIT_REFUSED;
    if (error->status == KZ_CORRUPT) code = EXIT_NOT_VERIFIED;
    if (error->status == KZ_USAGE) code = EXIT_USAGE;
    if (error->status == KZ_MISMATCH) code = EXIT_NOT_ALLOWED;
    return kz_cli_fail(code, "%s", error->text);
}

/* Returns the directory argument. Reports an error and returns NULL if it is missing. */
static const char *directory_of(const struct cli *cli, const struct subcommand *self)
{
    const char *directory = kz_cli_value(cli, "directory");
    if (directory == NULL) {
        (void)kz_cli_fail_usage(self);
    }
    return directory;
}

static void print_contents(const struct cli *cli, const char *directory,
                           const struct kz_ledger_end *end, const struct kz_log *log)
{
    json_t *row = json_object();
    uint64_t applied = kz_log_applied_index(log);

    kz_cli_add(row, "directory", kz_value_message(directory));
    kz_cli_add(row, "last_index", json_integer((json_int_t)end->index));
    kz_cli_add(row, "term", json_integer((json_int_t)end->term));
    kz_cli_add(row, "time", kz_cli_time(cli, end->time, 0));
    kz_cli_add(row, "applied_index", json_integer((json_int_t)applied));
    kz_cli_add(row, "bytes", json_integer((json_int_t)kz_log_used_bytes(log)));
    kz_cli_add(row, "whole", json_boolean(end->index > 0 && applied == end->index));
    (void)kz_cli_print_one(cli, row);
}

/* ---- status ---- */

int kz_cli_snapshot_status(const struct cli *cli, const struct subcommand *self)
{
    struct kz_error error = {.text = ""};
    struct kz_ledger_access source = {.lock = -1};
    struct kz_ledger_end end = {.index = 0};
    const char *directory = directory_of(cli, self);

    if (directory == NULL) return EXIT_USAGE;
    if (kz_ledger_access_open(directory, KZ_LOG_READ_ONLY, &source, &error) != KZ_OK)
        return kz_cli_fail_ledger(&error);
    enum kz_status status = kz_integrity_check_run(source.log, "checked", NULL, &end, &error);
    if (status == KZ_OK) print_contents(cli, directory, &end, source.log);
    kz_ledger_access_close(&source);
    return status == KZ_OK ? EXIT_OK : kz_cli_fail_ledger(&error);
}

/* ---- save ---- */

struct save {
    struct kz_ledger_builder *copy;
    const struct kezek_client *client;
    uint64_t to; /* The index of the last entry to save. */
    uint64_t
        node_last_index; /* The index of the node's last entry, which may not be committed yet. */
    enum kz_status status;
    struct kz_error error;
    struct kz_progress_line progress;
    uint64_t last_ms; /* The time at which entries last arrived. */
    bool is_refused;  /* True if the key may not read the entries. */
};

static bool is_done(const struct save *save)
{
    return save->status != KZ_OK || kz_ledger_builder_last_index(save->copy) >= save->to;
}

static void on_entries(void *data, const struct kezek_entry *entries, uint32_t count)
{
    struct save *save = data;
    if (entries == NULL) {
        const struct kezek_watch_end *end = kezek_client_watch_end(save->client);
        save->is_refused = end->code == KEZEK_REFUSED;
        save->status = kz_error_set(&save->error, KZ_MISMATCH, "%s", end->text);
        return;
    }
    for (uint32_t i = 0; i < count && !is_done(save); i++) {
        struct kz_copied_entry entry = {.index = entries[i].index,
                                        .term = entries[i].term,
                                        .record = entries[i].record,
                                        .size = (uint32_t)entries[i].size,
                                        .result = KZ_RESULT_NONE};
        if (!kz_enum_name_find(&kz_result_names, entries[i].result, strlen(entries[i].result),
                               &entry.result)) {
            save->status = kz_error_set(&save->error, KZ_CORRUPT,
                                        "entry %" PRIu64 " has a result that this program does not "
                                        "know: \"%.40s\"",
                                        entry.index, entries[i].result);
            return;
        }
        save->status = kz_ledger_builder_add(save->copy, &entry, &save->error);
        kz_progress_line_show(&save->progress, entry.index);
    }
    if (count > 0) save->last_ms = kezek_now_ms();
}

static enum kz_status receive(const struct cli *cli, struct kezek_connection *connection,
                              struct save *save)
{
    struct kezek_error error;
    uint64_t stall_timeout_ms = cli->timeout_ms != 0 ? cli->timeout_ms : TIMEOUT_MS;

    save->last_ms = kezek_now_ms();
    save->client = kezek_connection_client(connection);
    if (kezek_client_watch(kezek_connection_client(connection), 1, on_entries, save, &error) !=
        KEZEK_OK) {
        return kz_error_set(&save->error, KZ_UNAVAILABLE, "%s", error.text);
    }
    save->progress = kz_progress_line_start("saved", save->to);
    while (!is_done(save)) {
        kezek_connection_turn(connection, TURN_MS);
        if (kezek_now_ms() - save->last_ms < stall_timeout_ms) continue;
        save->status = kz_error_set(&save->error, KZ_UNAVAILABLE,
                                    "no entry arrived for %" PRIu64 " s after entry %" PRIu64
                                    " of %" PRIu64 "; nothing was saved",
                                    stall_timeout_ms / 1000,
                                    kz_ledger_builder_last_index(save->copy), save->to);
    }
    kz_progress_line_end(&save->progress);
    if (save->status != KZ_OK) return save->status;
    return kz_ledger_builder_finish(save->copy, &save->error);
}

/* Receives the ledger into the STAGING directory, reads it back with all integrity checks, and
 * moves it to its final path. */
static enum kz_status save_to(const struct cli *cli, struct kezek_connection *connection,
                              const struct kz_staging *staging, struct save *save)
{
    struct kz_ledger_end end = {.index = 0};
    enum kz_status status =
        kz_ledger_builder_create(staging->draft_path, &save->copy, &save->error);
    if (status == KZ_OK) status = receive(cli, connection, save);
    if (status == KZ_OK) {
        status = kz_integrity_check_run(kz_ledger_builder_log(save->copy), "checked", NULL, &end,
                                        &save->error);
    }
    if (status == KZ_OK) status = kz_staging_commit(staging, &save->error);
    if (status == KZ_OK)
        print_contents(cli, staging->path, &end, kz_ledger_builder_log(save->copy));
    kz_ledger_builder_destroy(save->copy);
    return status;
}

/* Queries the node's applied index and last index. Reports any error, and returns an exit code. */
static int query_indexes(const struct cli *cli, struct kezek_connection *connection,
                         struct save *save)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_STATUS,
                                            .freshness = kz_cli_freshness(cli)};
    const struct kezek_answer *answer = kezek_ask(connection, &question);
    if (answer->code != KEZEK_OK) return kz_cli_fail_answer(answer);
    save->to = answer->applied;
    save->node_last_index = answer->status->last_index;
    return EXIT_OK;
}

/* Prints a warning if the snapshot omits entries that the node has stored but not yet applied.
 * Normally, a later snapshot includes them. If the cluster has lost its quorum, however, they are
 * never committed, and only a copy of the stopped node's directory preserves them. */
static void warn_of_omitted_entries(const struct save *save)
{
    if (save->node_last_index <= save->to) return;
    (void)kz_cli_fail(
        EXIT_OK,
        "left out: entries %" PRIu64 " to %" PRIu64
        " of this node, which are not known to be committed. If the quorum is lost, stop the node "
        "and save its directory, which includes them: kezek snapshot save NEWDIR --data DIR",
        save->to + 1, save->node_last_index);
}

/* Copies all of LOG, including entries that were not applied, into the STAGING directory, and moves
 * that to its final path. */
static enum kz_status copy_to(const struct cli *cli, const struct kz_staging *staging,
                              struct kz_log *log, struct kz_error *error)
{
    struct kz_ledger_end end = {.index = 0};
    struct kz_ledger_builder *copy = NULL;
    enum kz_status status = kz_ledger_builder_create(staging->draft_path, &copy, error);
    if (status == KZ_OK) status = kz_integrity_check_run(log, "saved", copy, &end, error);
    if (status == KZ_OK) status = kz_ledger_builder_finish(copy, error);
    if (status == KZ_OK) status = kz_staging_commit(staging, error);
    if (status == KZ_OK) print_contents(cli, staging->path, &end, kz_ledger_builder_log(copy));
    kz_ledger_builder_destroy(copy);
    return status;
}

/* Saves a snapshot of the ledger in FROM, which is the directory of a gateway, a mirror or a
 * stopped node. If the command runs as root, the snapshot is created as the user who owns its
 * parent directory, so that this user can copy it to other machines. */
static int save_directory(const struct cli *cli, const char *from, const char *directory)
{
    struct kz_error error = {.text = ""};
    struct kz_ledger_access source;
    struct kz_staging staging;
    char *path = strdup(directory);
    if (path == NULL) return kz_cli_fail(EXIT_REFUSED, "out of memory");

    enum kz_status status = kz_ledger_access_open(from, KZ_LOG_READ_ONLY, &source, &error);
    /* Unlike a node, a mirror only appends entries, so it can be read while it runs. */
    if (status == KZ_LOCKED && kz_change_index_is_open(from))
        status = kz_ledger_access_open_live(from, &source, &error);
    if (status == KZ_OK) {
        status = kz_effective_user_become_owner(dirname(path), &error);
        if (status == KZ_OK) status = kz_staging_open(directory, false, &staging, &error);
        if (status == KZ_OK) {
            status = copy_to(cli, &staging, source.log, &error);
            kz_staging_close(&staging);
        }
        kz_effective_user_restore();
        kz_ledger_access_close(&source);
    }
    free(path);
    return status == KZ_OK ? EXIT_OK : kz_cli_fail_ledger(&error);
}

int kz_cli_snapshot_save(const struct cli *cli, const struct subcommand *self)
{
    struct kz_staging staging;
    struct save save = {.error = {.text = ""}};
    const char *directory = directory_of(cli, self);

    if (directory == NULL) return EXIT_USAGE;
    if (kz_cli_value(cli, "data") != NULL)
        return save_directory(cli, kz_cli_value(cli, "data"), directory);
    struct kezek_connection *connection = kz_cli_connect(cli, true, TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;
    int code = query_indexes(cli, connection, &save);
    if (code == EXIT_OK && kz_staging_open(directory, false, &staging, &save.error) != KZ_OK) {
        code = kz_cli_fail_ledger(&save.error);
    } else if (code == EXIT_OK) {
        enum kz_status status = save_to(cli, connection, &staging, &save);
        kz_staging_close(&staging);
        if (status != KZ_OK) {
            code = save.is_refused ? kz_cli_fail_watch_refused(save.client)
                                   : kz_cli_fail_ledger(&save.error);
        }
        if (status == KZ_UNAVAILABLE) code = EXIT_UNAVAILABLE;
        if (status == KZ_OK && cli->local) warn_of_omitted_entries(&save);
    }
    kezek_disconnect(connection);
    return code;
}
