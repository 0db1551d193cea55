/* SPDX-License-Identifier: Apache-2.0 */
/* The command `children`, which lists the applications in one group of a kindergarten. */
#include "client/cli/cli.h"

#include <inttypes.h>
#include <stdio.h>

static void add_children(struct row_builder *builder, const struct kezek_answer *answer)
{
    for (uint32_t i = 0; i < answer->count; i++) {
        kz_cli_add_row(builder, KZ_ITEM_CHILD, &answer->children[i], "…");
    }
}

int kz_cli_children(const struct cli *cli, const struct subcommand *self)
{
    const char *group = kz_cli_value(cli, "group");
    struct row_builder builder = {.empty_message = "there are no such children"};
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_CHILDREN,
                                      .group = group == NULL ? "attending" : group, .first = 1,
                                      .count = KZ_CLI_PAGE};
    uint64_t number = 0;
    char name[32];

    if (kz_cli_value(cli, "kindergarten") == NULL) return kz_cli_fail_usage(self);
    if (!kz_cli_number_value(cli, "kindergarten", 1, UINT32_MAX, &number)) return EXIT_USAGE;
    question.kindergarten = (uint32_t)number;
    (void)snprintf(name, sizeof name, "kindergarten %" PRIu64, number);
    return kz_cli_query(cli, &question, add_children, &builder, false, name);
}
