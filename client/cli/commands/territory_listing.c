/* SPDX-License-Identifier: Apache-2.0 */
/* The commands `territory show` and `territory list`, and the lookup of a territory's current
 * values for the commands that change them. */
#include "client/cli/cli.h"

#include "client/cli/territories/stored_territory.h"
#include "client/common/json/details_content.h"
#include "statemachine/record/date.h"

#include <stdio.h>
#include <string.h>

enum kezek_code kz_cli_fetch_territory(struct kezek_connection *connection, const struct cli *cli,
                                       uint32_t number, struct kezek_territory *out_territory,
                                       struct kezek_error *error)
{
    const struct kezek_question question = {
        sizeof question,
        .what = KEZEK_ASK_TERRITORY,
        .territory = number,
        .freshness = kz_cli_freshness(cli),
    };
    const struct kezek_answer *answer = kezek_ask(connection, &question);
    if (answer->code == KEZEK_OK) *out_territory = *answer->territory;
    (void)snprintf(error->text, sizeof error->text, "%s", answer->text);
    return answer->code;
}

void kz_cli_warn_of_offset_change(const struct kezek_command *command,
                                  const struct kezek_territory *territory, int64_t time)
{
    int32_t minutes = 0;
    char evening[KZ_HOUR_TEXT_SIZE];

    if (strcmp(command->type, "territory") != 0 || time == 0) return;
    if (command->utc_offset_minutes == territory->utc_offset_minutes) return;
    (void)kz_date_at(time, territory->utc_offset_minutes, &minutes);
    if (minutes < territory->morning || minutes >= territory->evening) return;
    kz_hour_format(territory->evening, evening);
    (void)kz_cli_fail(
        EXIT_OK,
        "today's places have already opened under the old UTC offset. When the country changes its "
        "offset, run this command on the evening before, after %s",
        evening);
}

void kz_cli_warn_of_unopened(struct kezek_connection *connection,
                             const struct kezek_command *command)
{
    const struct kezek_question question = {sizeof question, .what = KEZEK_ASK_DETAILS,
                                            .territory = command->territory, .timeout_ms = 2000};

    if (strcmp(command->type, "application") != 0 || command->applied_at != 0) return;
    json_t *details = kz_stored_territory_parse(kezek_ask(connection, &question));
    if (kz_details_territory_status(details) == KZ_TERRITORY_UNOPENED) {
        (void)kz_cli_fail(
            EXIT_OK,
            "warning: territory %u is unopened, so nobody may be serving this queue. Withdraw the "
            "application if the territory is wrong, or run: kezek territory open %u",
            command->territory, command->territory);
    }
    json_decref(details);
}

/* ---- territory show ---- */

static void add_shown(struct row_builder *builder, const struct kezek_answer *answer)
{
    json_t *row = kz_cli_add_row(builder, KZ_ITEM_TERRITORY, answer->territory, "territory name …");
    kz_cli_add(row, "as_of", json_integer((json_int_t)answer->applied));
}

int kz_cli_territory_show(const struct cli *cli, const struct subcommand *self)
{
    struct row_builder builder = {.empty_message = NULL};
    return kz_cli_query_in_territory(cli, self, KEZEK_ASK_TERRITORY, add_shown, &builder, true);
}

/* ---- territory list ---- */

static void add_territories(struct row_builder *builder, const struct kezek_answer *answer)
{
    const char *columns = kz_cli_is_json(builder->cli)
                              ? "territory name …"
                              : "territory name utc_offset_minutes evening morning";
    for (uint32_t i = 0; i < answer->count; i++) {
        kz_cli_add_row(builder, KZ_ITEM_TERRITORY, &answer->territories[i], columns);
    }
}

int kz_cli_territory_list(const struct cli *cli, const struct subcommand *self)
{
    struct row_builder builder = {.by_number = true,
                                  .empty_message = "there are no territories yet"};
    return kz_cli_query_in_territory(cli, self, KEZEK_ASK_TERRITORIES, add_territories, &builder,
                                     false);
}
