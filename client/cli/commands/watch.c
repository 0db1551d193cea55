/* SPDX-License-Identifier: Apache-2.0 */
/* The command `watch`, which prints each applied entry as a JSON line until it is interrupted. The
 * lines have the format of `kezek-audit export`. This file also formats and fetches single entries
 * for other commands. */
#include "client/cli/cli.h"

#include "client/common/json/json_lines.h"
#include "statemachine/base/hex.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define TIMEOUT_MS 10000
#define TURN_MS    1000

static_assert(ENTRY_LINE_SIZE == KZ_LINE_SIZE_MAX, "the buffer must hold any entry's line");

bool kz_cli_entry_line(const struct kezek_entry *applied, char out[static ENTRY_LINE_SIZE])
{
    struct kz_entry entry;
    uint8_t result = KZ_RESULT_NONE;

    (void)kz_enum_name_find(&kz_result_names, applied->result, strlen(applied->result), &result);
    if (kz_record_decode(applied->record, applied->size, &entry) != KZ_OK) return false;
    /* Like `kezek-audit export`, omit the result of an entry that only manages the cluster. */
    if (kz_type_is_cluster(entry.type)) result = KZ_RESULT_NONE;
    (void)kz_line_format(applied->index, applied->term, &entry, result, out);
    return true;
}

bool kz_cli_outcome_line(const struct kezek_outcome *outcome, char out[static ENTRY_LINE_SIZE])
{
    struct kz_entry entry;
    uint8_t result = KZ_RESULT_NONE;

    if (outcome->record == NULL ||
        kz_record_decode(outcome->record, outcome->record_size, &entry) != KZ_OK) {
        return false;
    }
    (void)kz_enum_name_find(&kz_result_names, outcome->result, strlen(outcome->result), &result);
    entry.time = outcome->time > 0 ? outcome->time : -1; /* -1 means unknown. */
    (void)kz_line_format(outcome->index, 0, &entry, result, out);
    return true;
}

int kz_cli_fail_watch_refused(const struct kezek_client *client)
{
    char key[2 * KZ_HASH_SIZE + 1];
    return kz_cli_fail(EXIT_NOT_ALLOWED,
                       "not_allowed: reading the ledger's entries requires the role operator, "
                       "auditor or portal for all territories, because they show every child. An "
                       "administrator of all territories can allow it with:\n"
                       "  kezek actor add --role auditor --key-hash %s",
                       kz_hex_write(kezek_client_key_hash(client), KZ_HASH_SIZE, key));
}

/* ---- Fetching one entry ---- */

struct fetched {
    bool came;
    bool is_refused;
    char line[ENTRY_LINE_SIZE];
};

static void on_fetched(void *data, const struct kezek_entry *entries, uint32_t count)
{
    struct fetched *fetched = data;
    fetched->is_refused = entries == NULL;
    if (entries == NULL) return;
    if (count > 0 && !fetched->came) fetched->came = kz_cli_entry_line(&entries[0], fetched->line);
}

bool kz_cli_fetch_line(struct kezek_connection *connection, uint64_t index,
                       char out[static ENTRY_LINE_SIZE])
{
    struct fetched fetched = {.came = false};
    struct kezek_client *client = kezek_connection_client(connection);
    uint64_t end = kezek_now_ms() + TURN_MS;

    if (kezek_client_watch(client, index, on_fetched, &fetched, NULL) != KEZEK_OK) return false;
    for (uint64_t now = kezek_now_ms(); !fetched.came && !fetched.is_refused && now < end;
         now = kezek_now_ms())
        kezek_connection_turn(connection, (uint32_t)(end - now));
    kezek_client_cancel(client, &fetched);
    if (fetched.came) memcpy(out, fetched.line, sizeof fetched.line);
    return fetched.came;
}

/* ---- watch ---- */

struct watch_state {
    uint64_t to; /* The index of the last entry to print. */
    bool ended;
    bool newer;   /* True if an entry in a newer, unsupported format arrived. */
    bool is_over; /* True if the watch has been terminated, so that no more entries will arrive. */
    /* True once the stream of entries has started. on_state() reports a lost connection only while
     * this is true. An earlier failure ends the command, which prints its own error message. */
    bool is_streaming;
    /* True while no node responds. The user has already been told about the outage. */
    bool is_disconnected;
};

/* Reports the loss and the recovery of the connection, so that the user knows when no entries can
 * arrive. */
static void on_state(void *data, const struct kezek_state *state)
{
    struct watch_state *watch_state = data;
    bool is_new = watch_state->is_streaming && (watch_state->is_disconnected || !state->ready);

    watch_state->is_disconnected = !state->ready;
    if (is_new) (void)kz_cli_fail(EXIT_OK, "%s", state->text);
}

static void on_entries(void *data, const struct kezek_entry *entries, uint32_t count)
{
    struct watch_state *watch_state = data;
    char line[ENTRY_LINE_SIZE];

    watch_state->is_over = entries == NULL;
    if (entries == NULL) return;
    for (uint32_t i = 0; i < count && !watch_state->ended; i++) {
        watch_state->newer = !kz_cli_entry_line(&entries[i], line);
        if (!watch_state->newer) (void)puts(line);
        watch_state->ended = watch_state->newer || entries[i].index >= watch_state->to;
    }
    if (fflush(stdout) != 0) watch_state->ended = true;
}

int kz_cli_fetch_applied_index(const struct cli *cli, struct kezek_connection *connection,
                               uint64_t *out_index)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_STATUS,
                                            .freshness = kz_cli_freshness(cli)};

    const struct kezek_answer *answer = kezek_ask(connection, &question);
    if (answer->code != KEZEK_OK) {
        return kz_cli_fail_answer(answer);
    }
    *out_index = answer->applied;
    return EXIT_OK;
}

/* Reports why the watch was terminated, and returns the exit code. */
static int fail_terminated(const struct kezek_client *client)
{
    const struct kezek_watch_end *end = kezek_client_watch_end(client);

    if (end->code == KEZEK_REFUSED) return kz_cli_fail_watch_refused(client);
    return kz_cli_fail(kz_cli_exit_code(end->code, NULL),
                       "%s: the cluster may have been restored from a backup. `kezek watch --from "
                       "N` shows its current entries",
                       end->text);
}

static int watch(const struct cli *cli, struct kezek_connection *connection, uint64_t from,
                 struct watch_state *watch_state)
{
    struct kezek_client *client = kezek_connection_client(connection);
    struct kezek_error error;
    uint64_t last_index = 0;

    int code = kz_cli_fetch_applied_index(cli, connection, &last_index);
    if (code != EXIT_OK) return code;
    if (from == 0 && watch_state->to <= last_index) {
        return kz_cli_fail(EXIT_USAGE,
                           "entry %" PRIu64 " has already been applied; use --from to see it",
                           watch_state->to);
    }
    if (from > last_index + 1)
        (void)kz_cli_fail(EXIT_OK,
                          "the ledger ends at entry %" PRIu64 "; waiting for entry %" PRIu64,
                          last_index, from);
    if (from == 0) from = last_index + 1;
    if (kezek_client_watch(client, from, on_entries, watch_state, &error) != KEZEK_OK)
        return kz_cli_fail(EXIT_USAGE, "%s", error.text);
    watch_state->is_streaming = true;
    while (!watch_state->ended && !watch_state->is_over)
        kezek_connection_turn(connection, TURN_MS);
    watch_state->is_streaming = false;
    if (watch_state->is_over) return fail_terminated(client);
    if (watch_state->newer) {
        return kz_cli_fail(EXIT_REFUSED, "an entry has a newer format than this program supports");
    }
    return EXIT_OK;
}

int kz_cli_watch(const struct cli *cli, const struct subcommand *self)
{
    uint64_t from = 0;
    struct watch_state watch_state = {.to = UINT64_MAX};
    struct cli own = *cli;
    (void)self;

    if (!kz_cli_number_value(cli, "from", 1, UINT32_MAX, &from) ||
        !kz_cli_number_value(cli, "to", from == 0 ? 1 : from, UINT32_MAX, &watch_state.to)) {
        return EXIT_USAGE;
    }
    own.on_state = on_state;
    own.on_state_data = &watch_state;
    struct kezek_connection *connection = kz_cli_connect(&own, cli->local, TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;
    int code = watch(cli, connection, from, &watch_state);
    kezek_disconnect(connection);
    return code;
}
