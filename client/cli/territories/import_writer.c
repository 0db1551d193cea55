/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the differences between the classifier and the ledger, one batch at a time.
 *
 * 1. A new territory is open until it has its details, so its two entries are sent together, and
 *    a signal stops the import only between batches.
 * 2. The details come last. An unused territory without details is therefore incomplete, and the
 *    next import completes it unless it is linked. No other existing territory is ever marked as
 *    unopened. If an entry has no result, the territory's later ones are cancelled.
 * 3. An entry replaces all details. Each batch is read again just before it is written,
 *    and its entries state those revisions, so that they undo no concurrent change.
 */
#include "client/cli/territories/import.h"

#include "client/cli/territories/kato_details.h"
#include "client/lib/relay.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* What the import assumes of a territory that does not exist yet. */
static const struct kezek_territory initial_state = {
    .utc_offset_minutes = 5 * 60,
    .revision = KEZEK_REVISION_ABSENT,
};

static volatile sig_atomic_t stop_signal;

/* ---- Planning ---- */

/* Sets the action of ITEM from its stored values, and encodes the details that it should have. */
static int plan_details(struct kz_import_item *item, char out[static KZ_DETAILS_SIZE_MAX + 1])
{
    const struct kz_stored_territory *stored = &item->stored;
    json_t *merged = kz_kato_details_merge(stored->details, item->row->details);

    item->action = json_equal(merged, stored->details) ? KZ_IMPORT_UNCHANGED : KZ_IMPORT_UPDATE;
    if (!stored->has_details && !item->is_linked) {
        item->action = KZ_IMPORT_CREATE;
        kz_cli_add(merged, "closed", json_pack("{sb}", "unopened", true));
    }
    bool fits = item->action == KZ_IMPORT_UNCHANGED || kz_kato_details_encode(merged, out);
    json_decref(merged);
    if (fits && (!stored->has_details || stored->details != NULL)) return EXIT_OK;
    return kz_cli_fail(EXIT_REFUSED, "the details of territory %u %s them with `kezek details set`",
                       stored->number,
                       fits ? "are not a JSON object; replace"
                            : "would exceed 3,072 bytes with the classifier's keys; shorten");
}

static int plan(const struct kz_import *import, struct kz_import_item *item,
                char out[static KZ_DETAILS_SIZE_MAX + 1])
{
    const struct kz_stored_territory *stored = &item->stored;
    bool is_in_use = false;

    if (!stored->exists || stored->has_details || item->is_linked) return plan_details(item, out);
    int code = kz_stored_territory_is_in_use(import->connection, stored->number, &is_in_use);
    if (code != EXIT_OK) return code;
    if (!is_in_use) return plan_details(item, out);
    item->action = KZ_IMPORT_SKIP;
    return kz_cli_fail(EXIT_OK,
                       "territory %u (%s) is in use but has no details, so it stays open and is "
                       "skipped; to give it the classifier's names, add --link %u=%u",
                       stored->number, stored->state.name, stored->number, item->row->code);
}

static void warn_of_contacts_file(const struct kz_stored_territory *stored)
{
    (void)kz_cli_fail(EXIT_OK,
                      "warning: territory %u (%s) gets its first details in the ledger. If the "
                      "gateway's contacts file describes this territory, enter those facts in the "
                      "portal, because the details replace them",
                      stored->number, stored->state.name);
}

int kz_import_plan(struct kz_import *import)
{
    char content[KZ_DETAILS_SIZE_MAX + 1];
    int code = EXIT_OK;

    for (size_t i = 0; i < import->count && code == EXIT_OK; i++) {
        struct kz_import_item *item = &import->items[i];
        if (item->row != NULL && (item->is_linked || kz_import_selects(import, item->row->code)))
            code = plan(import, item, content);
        if (item->action == KZ_IMPORT_UPDATE && !item->stored.has_details)
            warn_of_contacts_file(&item->stored);
    }
    return code;
}

/* ---- One territory ---- */

struct territory_write {
    const struct kz_import *import;
    struct kz_import_item *item;
    int *code; /* The exit code of the batch's first failure, or EXIT_OK. */
    bool has_failed;
    bool may_be_written; /* True if one of its entries may have been accepted. */
    char content[KZ_DETAILS_SIZE_MAX + 1];
};

static void fail(struct territory_write *write, int code, const char *text)
{
    write->has_failed = true;
    if (*write->code == EXIT_OK)
        *write->code =
            kz_cli_fail(code, "cannot write territory %u: %s", write->item->stored.number, text);
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct territory_write *write = data;

    write->may_be_written |= outcome->code == KEZEK_OK || outcome->code == KEZEK_UNKNOWN;
    if (outcome->result == NULL)
        kezek_client_cancel(kezek_connection_client(write->import->connection), write);
    if (outcome->code != KEZEK_OK)
        fail(write, kz_cli_exit_code(outcome->code, outcome->result), outcome->text);
}

static void submit(struct territory_write *write, struct kezek_command command)
{
    struct kezek_client *client = kezek_connection_client(write->import->connection);
    struct kezek_error error;

    if (*write->code != EXIT_OK) return;
    command.size = sizeof command;
    command.actor = write->import->actor;
    command.territory = write->item->stored.number;
    enum kezek_code code = kezek_client_submit(client, &command, on_outcome, write, &error);
    if (code != KEZEK_OK) fail(write, kz_cli_exit_code(code, NULL), error.text);
}

static void submit_entries(struct territory_write *write)
{
    const struct kz_stored_territory *stored = &write->item->stored;
    const struct kezek_territory *state = stored->exists ? &stored->state : &initial_state;
    const char *name = kz_kato_details_text(write->item->row->details, "name", "kk");
    const char *previous = kz_kato_details_text(stored->details, "name", "kk");

    /* The name in the `territory` entry follows a renaming, unless somebody chose another one. */
    if (!stored->exists || (strcmp(state->name, previous) == 0 && strcmp(name, previous) != 0)) {
        struct kezek_command command = {sizeof command, .type = "territory",
                                        .revision = state->revision};
        struct kezek_error error;
        char offset[sizeof "-2147483648"];
        /* Assigning an offset of 0 would leave the field missing. */
        (void)snprintf(offset, sizeof offset, "%d", state->utc_offset_minutes);
        (void)kezek_command_set(&command, "utc_offset_minutes", offset, &error);
        (void)snprintf(command.name, sizeof command.name, "%s", name);
        submit(write, command);
    }
    submit(write, (struct kezek_command){.type = "details",
                                         .content = write->content,
                                         .revision = stored->details_revision});
    /* The details must not close a territory that somebody else has created meanwhile. */
    if (!stored->exists && *write->code == EXIT_OK)
        kz_relay_tie_last(kezek_connection_client(write->import->connection));
}

/* ---- Batches ---- */

static bool needs_write(const struct kz_import_item *item)
{
    return item->action == KZ_IMPORT_CREATE || item->action == KZ_IMPORT_UPDATE;
}

static void report_incomplete(const struct territory_write *writes, size_t count)
{
    char numbers[KZ_TERRITORY_BATCH * sizeof " 4294967295"];
    size_t size = 0;

    for (size_t i = 0; i < count; i++) {
        const struct kz_stored_territory *stored = &writes[i].item->stored;
        if (writes[i].has_failed && writes[i].may_be_written &&
            writes[i].item->action == KZ_IMPORT_CREATE)
            size += (size_t)snprintf(numbers + size, sizeof numbers - size, " %u", stored->number);
    }
    if (size > 0)
        (void)kz_cli_fail(
            EXIT_OK,
            "until the import is repeated, these territories may be open to applications:%s",
            numbers);
}

static int write_batch(const struct kz_import *import, struct kz_import_item *const *items,
                       size_t count)
{
    struct territory_write writes[KZ_TERRITORY_BATCH];
    struct kz_stored_territory *stored[KZ_TERRITORY_BATCH] = {NULL};
    int code = EXIT_OK;

    for (size_t i = 0; i < count; i++) {
        writes[i] = (struct territory_write){import, items[i], .code = &code};
        stored[i] = &items[i]->stored;
    }
    code = kz_stored_territory_fetch(import->connection, stored, count);
    for (size_t i = 0; i < count && code == EXIT_OK; i++)
        code = plan(import, items[i], writes[i].content);
    for (size_t i = 0; i < count && code == EXIT_OK; i++) {
        if (needs_write(items[i])) submit_entries(&writes[i]);
    }
    (void)kezek_connection_run(import->connection, 0, 0);
    report_incomplete(writes, count);
    return code;
}

static void on_signal(int number)
{
    stop_signal = number;
}

/* Defers the first signal NUMBER, unless it is ignored, as under nohup. */
static void defer_signal(int number)
{
    const struct sigaction action = {.sa_handler = on_signal, .sa_flags = (int)SA_RESETHAND};
    struct sigaction previous;

    if (sigaction(number, NULL, &previous) == 0 && previous.sa_handler != SIG_IGN)
        (void)sigaction(number, &action, NULL);
}

int kz_import_write(struct kz_import *import)
{
    bool shows_progress = isatty(STDERR_FILENO) != 0;
    size_t next = 0;
    size_t written = 0;
    size_t created = 0;
    int code = EXIT_OK;

    defer_signal(SIGINT);
    defer_signal(SIGTERM);
    defer_signal(SIGHUP);
    while (next < import->count && code == EXIT_OK && stop_signal == 0) {
        struct kz_import_item *batch[KZ_TERRITORY_BATCH];
        size_t count = 0;
        while (next < import->count && count < KZ_TERRITORY_BATCH) {
            struct kz_import_item *item = &import->items[next++];
            if (needs_write(item)) batch[count++] = item;
            /* Older rules refuse some of a new territory's entries, so try just one first. */
            if (item->action == KZ_IMPORT_CREATE && ++created == 1) break;
        }
        code = write_batch(import, batch, count);
        if (code == EXIT_OK) written += count;
        if (shows_progress) (void)fprintf(stderr, "%zu of %zu territories\r", next, import->count);
    }
    if (shows_progress) (void)fputs("\033[K", stderr);
    if (code == EXIT_OK && next == import->count) return EXIT_OK;
    (void)kz_cli_fail(
        code, "the import stopped after %zu territories; run the same command again to complete it",
        written);
    if (stop_signal != 0) (void)raise(stop_signal);
    return code;
}
