/* SPDX-License-Identifier: Apache-2.0 */
/* The warning that the cluster has only one administrator key. If that key is lost, nobody can
 * register another administrator. */
#include "client/cli/actors/actors.h"

#include <stdio.h>
#include <string.h>

/* Returns true if exactly one key is an administrator of all territories. */
static bool has_one_key(const struct actors *actors)
{
    const struct kezek_actor *first = NULL;

    for (uint32_t i = 0; i < actors->count; i++) {
        const struct kezek_actor *actor = &actors->items[i];
        if (!kz_actors_is_global_administrator(actor) || !kz_actors_has_any_key(actor)) continue;
        if (first != NULL && !kz_actors_has_key(actor, first->key_hash)) return false;
        first = actor;
    }
    return first != NULL;
}

/* Records whether the user has a role other than `administrator`. Such a user cannot register a
 * spare key, and is therefore not shown the warning. */
static void note_role(void *data, const struct kezek_state *state)
{
    bool *is_other = data;
    *is_other = state->role != NULL && strcmp(state->role, "administrator") != 0;
}

void kz_cli_warn_of_one_administrator(const struct cli *cli)
{
    bool is_other = false;
    struct actors actors = {.count = 0};
    struct kezek_error error;
    struct cli query_cli = *cli;
    /* Do not warn when `kezek-audit` queries an earlier state of a local ledger. */
    if (cli->connect != NULL) return;
    query_cli.on_state = note_role;
    query_cli.on_state_data = &is_other;
    struct kezek_connection *connection = kz_cli_connect(&query_cli, cli->local, ACTOR_TIMEOUT_MS);
    if (connection == NULL) return;

    (void)kz_actors_fetch(connection, KEZEK_LINEARIZABLE, &actors, &error);
    kezek_disconnect(connection);
    if (has_one_key(&actors) && !is_other) {
        (void)fputs(
            "kezek: there is only one administrator key. If it is lost, nobody can register "
            "another. Create a spare key, and keep it in a safe:\n" ADD_SPARE_KEY "\n",
            stderr);
    }
    kz_actors_finish(&actors);
}
