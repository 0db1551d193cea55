/* SPDX-License-Identifier: Apache-2.0 */
/* The command `actor list`. */
#include "client/cli/actors/activity.h"

#include <stdio.h>
#include <stdlib.h>

/* Prints ACTORS. LATEST has an element for each of them, or is NULL without --activity. */
static int print(const struct cli *cli, const struct actors *actors,
                 const struct latest_entry *latest)
{
    json_t *rows = json_array();

    for (uint32_t i = 0; i < actors->count; i++) {
        json_t *row = kz_actors_row(cli, &actors->items[i]);
        if (latest != NULL) {
            kz_cli_add(row, "last_entry", kz_cli_number_or_null(latest[i].index));
            kz_cli_add(row, "last_time",
                       latest[i].index == 0 ? json_null() : kz_cli_time(cli, latest[i].time, 0));
        }
        (void)json_array_append_new(rows, row);
    }
    int code = kz_cli_print(cli, rows, false);
    if (actors->count == 0) {
        (void)fputs("there are no actors yet; until the first administrator is registered, any "
                    "client on the leader's machine may write\n",
                    stderr);
    }
    return code;
}

static int print_with_activity(const struct cli *cli, struct kezek_connection *connection,
                               const struct actors *actors)
{
    struct latest_entry *latest = calloc(actors->count, sizeof *latest);
    if (latest == NULL) return kz_cli_fail(EXIT_REFUSED, "out of memory for the actors' activity");

    int code = kz_activity_find(cli, connection, actors, latest);
    if (code == EXIT_OK) code = print(cli, actors, latest);
    free(latest);
    if (code != EXIT_OK) return code;
    return kz_cli_fail(EXIT_OK,
                       "reading leaves no entry, so a key without a recent entry may still "
                       "be in use, for example by an auditor, a backup or a notifier");
}

int kz_cli_actor_list(const struct cli *cli, const struct subcommand *self)
{
    struct actors actors = {.count = 0};
    struct kezek_error error;
    struct kezek_connection *connection = kz_cli_connect(cli, cli->local, ACTOR_TIMEOUT_MS);
    int code;
    (void)self;
    if (connection == NULL) return EXIT_USAGE;

    enum kezek_code fetched = kz_actors_fetch(connection, kz_cli_freshness(cli), &actors, &error);
    if (fetched != KEZEK_OK) {
        code = kz_cli_fail(kz_cli_exit_code(fetched, NULL), "%s", error.text);
    } else if (kz_cli_value(cli, "activity") != NULL && actors.count > 0) {
        code = print_with_activity(cli, connection, &actors);
    } else {
        code = print(cli, &actors, NULL);
    }
    kezek_disconnect(connection);
    kz_actors_finish(&actors);
    if (code == EXIT_OK) kz_cli_warn_of_one_administrator(cli);
    return code;
}
