/* SPDX-License-Identifier: Apache-2.0 */
/* The warning that the cluster has only one administrator key. If that key is lost, nobody can
 * register another administrator. */
#include "client/cli/cli.h"

#include <string.h>

#define TIMEOUT_MS 10000

/* The keys of the actors that are administrators of all territories. */
struct keys {
    uint8_t first[32];
    unsigned count; /* The number of distinct keys, counted up to 2. */
};

static void add(struct keys *keys, const struct kezek_actor *actor)
{
    static const uint8_t none[32];
    bool counts = strcmp(actor->role, "administrator") == 0 && actor->territory == 0 &&
                  memcmp(actor->key_hash, none, sizeof none) != 0;

    if (!counts || keys->count == 2) return;
    if (keys->count == 1 && memcmp(keys->first, actor->key_hash, sizeof keys->first) == 0) return;
    if (keys->count == 0) memcpy(keys->first, actor->key_hash, sizeof keys->first);
    keys->count++;
}

static struct keys count_keys(struct kezek_connection *connection)
{
    struct keys keys = {.count = 0};
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_ACTORS, .first = 1,
                                      .count = KZ_CLI_PAGE};

    while (question.first != 0 && keys.count < 2) {
        const struct kezek_answer *answer = kezek_ask(connection, &question);
        if (answer->code != KEZEK_OK) return (struct keys){.count = 0};
        for (uint32_t i = 0; i < answer->count; i++)
            add(&keys, &answer->actors[i]);
        question.first = answer->next;
    }
    return keys;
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
    struct cli query_cli = *cli;
    /* Do not warn when `kezek-audit` queries an earlier state of a local ledger. */
    if (cli->connect != NULL) return;
    query_cli.on_state = note_role;
    query_cli.on_state_data = &is_other;
    struct kezek_connection *connection = kz_cli_connect(&query_cli, cli->local, TIMEOUT_MS);
    if (connection == NULL) return;

    struct keys keys = count_keys(connection);
    kezek_disconnect(connection);
    if (keys.count != 1 || is_other) return;
    (void)fputs("kezek: there is only one administrator key. If it is lost, nobody can register "
                "another. Create a spare key, and keep it in a safe:\n"
                "  kezek actor set NUMBER --role administrator --territory 0 \\\n"
                "      --key-hash \"$(kezek --key safe.key key show)\"\n",
                stderr);
}
