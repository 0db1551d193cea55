/* SPDX-License-Identifier: Apache-2.0 */
/* snapshot save, status. For restore see restore.c.
 *
 * A snapshot is a directory with a ledger that is whole up to one index, and without a node's
 * identity. kezek-audit opens it too. */
#include "client/cli/cli.h"

#include "log/backup/file_owner.h"
#include "log/backup/integrity_check.h"
#include "log/backup/progress_line.h"
#include "log/backup/source_ledger.h"
#include "log/backup/staging_directory.h"

#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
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

/* Returns: the directory that the command names; NULL after it has said that there is none. */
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

    kz_cli_add(row, "directory", json_string(directory));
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
    struct kz_source source = {.lock = -1};
    struct kz_ledger_end end = {.index = 0};
    const char *directory = directory_of(cli, self);

    if (directory == NULL) return EXIT_USAGE;
    if (kz_source_open(directory, KZ_LOG_READ_ONLY, &source, &error) != KZ_OK)
        return kz_cli_fail_ledger(&error);
    enum kz_status status = kz_integrity_check_run(source.log, "checked", NULL, &end, &error);
    if (status == KZ_OK) print_contents(cli, directory, &end, source.log);
    kz_source_close(&source);
    return status == KZ_OK ? EXIT_OK : kz_cli_fail_ledger(&error);
}

/* ---- save ---- */

struct save {
    struct kz_ledger_copy *copy;
    const struct kezek_client *client;
    uint64_t to;        /* the last entry to be saved */
    uint64_t open_last; /* the node's last one, which may not be committed */
    enum kz_status status;
    struct kz_error error;
    struct kz_progress_line progress;
    uint64_t last_ms; /* when entries came last */
};

static bool is_done(const struct save *save)
{
    return save->status != KZ_OK || kz_ledger_copy_last_index(save->copy) >= save->to;
}

static void on_entries(void *data, const struct kezek_entry *entries, uint32_t count)
{
    struct save *save = data;
    if (entries == NULL) {
        const struct kezek_watch_end *end = kezek_client_watch_end(save->client);
        save->status = kz_error_set(&save->error, KZ_MISMATCH, "%s",
                                    end->code == KEZEK_REFUSED ? WATCH_REFUSED : end->text);
        return;
    }
    for (uint32_t i = 0; i < count && !is_done(save); i++) {
        struct kz_copied entry = {.index = entries[i].index,
                                  .term = entries[i].term,
                                  .record = entries[i].record,
                                  .size = (uint32_t)entries[i].size,
                                  .result = KZ_RESULT_NONE};
        if (!kz_enum_name_find(&kz_result_words, entries[i].result, strlen(entries[i].result),
                               &entry.result)) {
            save->status = kz_error_set(&save->error, KZ_CORRUPT,
                                        "entry %" PRIu64 " has a result that this program does not "
                                        "know: \"%.40s\"",
                                        entry.index, entries[i].result);
            return;
        }
        save->status = kz_ledger_copy_add(save->copy, &entry, &save->error);
        kz_progress_line_show(&save->progress, entry.index);
    }
    if (count > 0) save->last_ms = kezek_now_ms();
}

static enum kz_status receive(const struct cli *cli, struct kezek_connection *connection,
                              struct save *save)
{
    struct kezek_error error;
    uint64_t patience_ms = cli->timeout_ms != 0 ? cli->timeout_ms : TIMEOUT_MS;

    save->last_ms = kezek_now_ms();
    save->client = kezek_connection_client(connection);
    if (kezek_client_watch(kezek_connection_client(connection), 1, on_entries, save, &error) !=
        KEZEK_OK) {
        return kz_error_set(&save->error, KZ_UNAVAILABLE, "%s", error.text);
    }
    save->progress = kz_progress_line_start("saved", save->to);
    while (!is_done(save)) {
        kezek_connection_turn(connection, TURN_MS);
        if (kezek_now_ms() - save->last_ms < patience_ms) continue;
        save->status =
            kz_error_set(&save->error, KZ_UNAVAILABLE,
                         "no entry came for %" PRIu64 " s behind entry %" PRIu64 " of %" PRIu64
                         "; nothing was saved",
                         patience_ms / 1000, kz_ledger_copy_last_index(save->copy), save->to);
    }
    kz_progress_line_end(&save->progress);
    if (save->status != KZ_OK) return save->status;
    return kz_ledger_copy_finish(save->copy, &save->error);
}

/* Receives the ledger into the draft, reads it back with every check, moves it to its place. */
static enum kz_status save_to(const struct cli *cli, struct kezek_connection *connection,
                              const struct kz_staging *draft, struct save *save)
{
    struct kz_ledger_end end = {.index = 0};
    enum kz_status status = kz_ledger_copy_create(draft->place, &save->copy, &save->error);
    if (status == KZ_OK) status = receive(cli, connection, save);
    if (status == KZ_OK) {
        status = kz_integrity_check_run(kz_ledger_copy_log(save->copy), "checked", NULL, &end,
                                        &save->error);
    }
    if (status == KZ_OK) status = kz_staging_keep(draft, &save->error);
    if (status == KZ_OK) print_contents(cli, draft->path, &end, kz_ledger_copy_log(save->copy));
    kz_ledger_copy_destroy(save->copy);
    return status;
}

/* Asks where the applied entries end, and the node's ledger. Returns: an exit code; after it has
 * said what is wrong. */
static int find_ends(const struct cli *cli, struct kezek_connection *connection, struct save *save)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_STATUS,
                                            .freshness = kz_cli_freshness(cli)};
    const struct kezek_answer *answer = kezek_ask(connection, &question);
    if (answer->code != KEZEK_OK) return kz_cli_fail_answer(answer);
    save->to = answer->applied;
    save->open_last = answer->status->last_index;
    return EXIT_OK;
}

/* Where no majority runs, nothing after the applied entries is committed any more. */
static void tell_left_out(const struct save *save)
{
    if (save->open_last <= save->to) return;
    (void)kz_cli_fail(
        EXIT_OK,
        "left out: entries %" PRIu64 " to %" PRIu64
        " of this node, which are not known to be committed. If no majority is left, stop the node "
        "and save its directory, which has them: kezek snapshot save NEWDIR --data DIR",
        save->to + 1, save->open_last);
}

/* Copies LOG with its last entries into the draft, and moves that to its place. */
static enum kz_status copy_to(const struct cli *cli, const struct kz_staging *draft,
                              struct kz_log *log, struct kz_error *error)
{
    struct kz_ledger_end end = {.index = 0};
    struct kz_ledger_copy *copy = NULL;
    enum kz_status status = kz_ledger_copy_create(draft->place, &copy, error);
    if (status == KZ_OK) status = kz_integrity_check_run(log, "saved", copy, &end, error);
    if (status == KZ_OK) status = kz_ledger_copy_finish(copy, error);
    if (status == KZ_OK) status = kz_staging_keep(draft, error);
    if (status == KZ_OK) print_contents(cli, draft->path, &end, kz_ledger_copy_log(copy));
    kz_ledger_copy_destroy(copy);
    return status;
}

/* Saves what a stopped node, a portal or a follower left in FROM. The copy belongs to whom the
 * folder around it belongs to, as it is to be carried to other machines. */
static int save_directory(const struct cli *cli, const char *from, const char *directory)
{
    struct kz_error error = {.text = ""};
    struct kz_source source;
    struct kz_staging draft;
    char *path = strdup(directory);
    if (path == NULL) return kz_cli_fail(EXIT_REFUSED, "no memory");

    enum kz_status status = kz_source_open(from, KZ_LOG_READ_ONLY, &source, &error);
    if (status == KZ_OK) {
        status = kz_file_owner_become(dirname(path), &error);
        if (status == KZ_OK) status = kz_staging_open(directory, false, &draft, &error);
        if (status == KZ_OK) {
            status = copy_to(cli, &draft, source.log, &error);
            kz_staging_close(&draft);
        }
        kz_file_owner_end();
        kz_source_close(&source);
    }
    free(path);
    return status == KZ_OK ? EXIT_OK : kz_cli_fail_ledger(&error);
}

int kz_cli_snapshot_save(const struct cli *cli, const struct subcommand *self)
{
    struct kz_staging draft;
    struct save save = {.error = {.text = ""}};
    const char *directory = directory_of(cli, self);

    if (directory == NULL) return EXIT_USAGE;
    if (kz_cli_value(cli, "data") != NULL)
        return save_directory(cli, kz_cli_value(cli, "data"), directory);
    struct kezek_connection *connection = kz_cli_connect(cli, true, TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;
    int code = find_ends(cli, connection, &save);
    if (code == EXIT_OK && kz_staging_open(directory, false, &draft, &save.error) != KZ_OK) {
        code = kz_cli_fail_ledger(&save.error);
    } else if (code == EXIT_OK) {
        enum kz_status status = save_to(cli, connection, &draft, &save);
        kz_staging_close(&draft);
        if (status != KZ_OK) code = kz_cli_fail_ledger(&save.error);
        if (status == KZ_UNAVAILABLE) code = EXIT_UNAVAILABLE;
        if (status == KZ_OK && cli->local) tell_left_out(&save);
    }
    kezek_disconnect(connection);
    return code;
}
