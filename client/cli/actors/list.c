/* SPDX-License-Identifier: Apache-2.0 */
/* The command `actor list`. */
#include "client/cli/actors/actors.h"

static void add_actors(struct row_builder *builder, const struct kezek_answer *answer)
{
    for (uint32_t i = 0; i < answer->count; i++)
        (void)json_array_append_new(builder->rows, kz_actors_row(builder->cli, &answer->actors[i]));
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
