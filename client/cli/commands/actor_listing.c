/* SPDX-License-Identifier: Apache-2.0 */
/* The command `actor list`, and the check that keeps `actor set` from accidentally giving one
 * person's actor ID to another person. */
#include "client/cli/cli.h"

#include <string.h>

#define DIGITS_SHOWN 16 /* The number of digits of a key hash that a table shows. */

static void add_actors(struct row_builder *builder, const struct kezek_answer *answer)
{
    for (uint32_t i = 0; i < answer->count; i++) {
        json_t *row = json_object();
        kz_cli_add_fields(builder->cli, row, KZ_ITEM_ACTOR, &answer->actors[i], "…", 0);
        const char *hash = json_string_value(json_object_get(row, "key_hash"));
        if (builder->cli->format == FORMAT_TABLE)
            kz_cli_add(row, "key_hash", json_sprintf("%.*s…", DIGITS_SHOWN, hash));
        (void)json_array_append_new(builder->rows, row);
    }
}

int kz_cli_check_actor(struct kezek_connection *connection, const struct kezek_command *command)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_ACTORS,
                                            .first = command->number, .count = 1};
    const struct kezek_answer *answer = kezek_ask(connection, &question);
    if (answer->code != KEZEK_OK || answer->count == 0) return EXIT_OK;

    const struct kezek_actor *present = &answer->actors[0];
    bool is_taken = present->number == command->number && strcmp(present->role, "none") != 0 &&
                    strcmp(command->role, "none") != 0;
    bool has_other_key =
        memcmp(present->key_hash, command->key_hash, sizeof present->key_hash) != 0;
    if (!is_taken || !has_other_key || strcmp(present->role, command->role) == 0) return EXIT_OK;
    return kz_cli_fail(EXIT_CONFLICT,
                       "actor %u already exists, with another key and the role %s. Choose a number "
                       "that `kezek actor list` does not show. To reassign this number, first run: "
                       "kezek actor set %u --role none --territory 0",
                       present->number, present->role, present->number);
}

int kz_cli_actor_list(const struct cli *cli, const struct subcommand *self)
{
    struct row_builder builder = {.by_number = true,
                                  .empty_message =
                                      "there are no actors yet; until the first administrator is "
                                      "registered, any client on the leader's machine may write"};
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_ACTORS, .first = 1,
                                      .count = KZ_CLI_PAGE};
    (void)self;
    int code = kz_cli_query(cli, &question, add_actors, &builder, false, "actor");
    if (code == EXIT_OK) kz_cli_warn_of_one_administrator(cli);
    return code;
}
