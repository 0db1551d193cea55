/* SPDX-License-Identifier: Apache-2.0 */
/* The command `children`, which lists the applications in one group of a kindergarten. */
#include "client/cli/cli.h"

#include "client/cli/commands/application_list.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TIMEOUT_MS 10000

static int print_children(const struct cli *cli, const struct kz_application_list *list)
{
    json_t *rows = json_array();

    for (uint32_t i = 0; i < list->count; i++)
        (void)json_array_append_new(rows,
                                    json_pack("{sI}", "application", (json_int_t)list->numbers[i]));
    if (list->count == 0 && !kz_cli_is_json(cli))
        (void)fputs("there are no such children\n", stderr);
    return kz_cli_print(cli, rows, false);
}

int kz_cli_children(const struct cli *cli, const struct subcommand *self)
{
    const char *group = kz_cli_value(cli, "group");
    struct kezek_question question = {sizeof question,
                                      .what = KEZEK_ASK_CHILDREN,
                                      .freshness = kz_cli_freshness(cli),
                                      .group = group == NULL ? "attending" : group,
                                      .first = 1,
                                      .count = UINT32_MAX};
    struct kz_application_list list = {};
    uint64_t number = 0;

    if (kz_cli_value(cli, "kindergarten") == NULL) return kz_cli_fail_usage(self);
    if (!kz_cli_number_value(cli, "kindergarten", 1, UINT32_MAX, &number)) return EXIT_USAGE;
    question.kindergarten = (uint32_t)number;
    struct kezek_connection *connection = kz_cli_connect(cli, cli->local, TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;

    const struct kezek_answer *answer = kz_application_list_read(connection, &question, &list);
    int code;
    if (answer->code == KEZEK_OK)
        code = print_children(cli, &list);
    else if (answer->code == KEZEK_NOT_FOUND)
        code = kz_cli_fail(EXIT_NOT_FOUND, "there is no kindergarten %" PRIu64, number);
    else
        code = kz_cli_fail_answer(answer);
    free(list.numbers);
    kezek_disconnect(connection);
    return code;
}
