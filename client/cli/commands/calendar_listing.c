/* SPDX-License-Identifier: Apache-2.0 */
/* The commands `calendar list` and `local-calendar list`. */
#include "client/cli/cli.h"

static void add_days(struct row_builder *builder, const struct kezek_answer *answer)
{
    const char *columns = kz_cli_value(builder->cli, "territory") == NULL ? "-local …" : "…";
    for (uint32_t i = 0; i < answer->count; i++)
        kz_cli_add_row(builder, KZ_ITEM_DAY, &answer->days[i], columns);
}

int kz_cli_calendar_list(const struct cli *cli, const struct subcommand *self)
{
    struct row_builder builder = {.empty_message = "the calendar has no holidays yet"};
    return kz_cli_query_in_territory(cli, self, KEZEK_ASK_CALENDAR, add_days, &builder, false);
}
