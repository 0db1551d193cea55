/* SPDX-License-Identifier: Apache-2.0 */
/* The commands `show` and `position`. */
#include "client/cli/cli.h"

#include <inttypes.h>

#define TIMEOUT_MS    10000
#define POSITIONS_MAX 4096

/* ---- show ---- */

#define COLUMNS                                                                             \
    "number:application position state category territory birth_year kind applied_at owed " \
    "unused bulletin referral by_grant kindergarten last_day wishes twin child "            \
    "-extended attends destination transfer confirmed until …"

static int show(const struct cli *cli, struct kezek_connection *connection, uint64_t number)
{
    struct kezek_question question = {
        sizeof question,
        .what = KEZEK_ASK_APPLICATION,
        .number = number,
        .freshness = kz_cli_freshness(cli),
    };
    struct kezek_error error;
    struct kezek_territory territory = {.utc_offset_minutes = 0};

    const struct kezek_answer *answer = kezek_ask(connection, &question);
    if (answer->code == KEZEK_NOT_FOUND) {
        return kz_cli_fail(EXIT_NOT_FOUND, "there is no application %llu",
                           (unsigned long long)number);
    }
    if (answer->code != KEZEK_OK) {
        return kz_cli_fail_answer(answer);
    }
    struct kezek_application application = *answer->application;
    uint64_t as_of = answer->applied;
    if (!kz_cli_is_json(cli)) { /* Get the UTC offset. On failure, times are shown in UTC. */
        (void)kz_cli_fetch_territory(connection, cli, application.territory, &territory, &error);
    }
    json_t *row = json_object();
    kz_cli_add_fields(cli, row, KZ_ITEM_APPLICATION, &application, COLUMNS,
                      territory.utc_offset_minutes);
    kz_cli_add(row, "as_of", json_integer((json_int_t)as_of));
    return kz_cli_print_one(cli, row);
}

int kz_cli_show(const struct cli *cli, const struct subcommand *self)
{
    uint64_t number = 0;
    if (kz_cli_value(cli, "application") == NULL) return kz_cli_fail_usage(self);
    if (!kz_cli_number_value(cli, "application", 1, UINT32_MAX, &number)) return EXIT_USAGE;

    struct kezek_connection *connection = kz_cli_connect(cli, cli->local, TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;
    int code = show(cli, connection, number);
    kezek_disconnect(connection);
    return code;
}

/* ---- position ---- */

static void add_positions(struct row_builder *builder, const struct kezek_answer *answer)
{
    const struct kezek_position *positions = answer->positions;

    for (uint32_t i = 0; i < answer->count; i++) {
        json_t *row = json_object();
        kz_cli_add(row, "application", json_integer((json_int_t)builder->numbers[i]));
        kz_cli_add_fields(builder->cli, row, KZ_ITEM_POSITION, &positions[i], "…", 0);
        kz_cli_add(row, "as_of", json_integer((json_int_t)answer->applied));
        (void)json_array_append_new(builder->rows, row);
        builder->not_found_count += positions[i].state == NULL;
    }
}

int kz_cli_position(const struct cli *cli, const struct subcommand *self)
{
    static uint64_t numbers[POSITIONS_MAX];
    struct row_builder builder = {.numbers = numbers};
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_POSITIONS,
                                      .numbers = numbers};
    const char *option = kz_cli_value(cli, "application");

    if (option != NULL) {
        if (!kz_cli_number(option, "application", 1, UINT32_MAX, &numbers[0])) return EXIT_USAGE;
        question.count = 1;
    }
    if ((uint32_t)cli->argument_count + question.count > POSITIONS_MAX) {
        return kz_cli_fail(EXIT_USAGE, "at most %d applications can be queried at a time",
                           POSITIONS_MAX);
    }
    for (int i = 0; i < cli->argument_count; i++) {
        if (!kz_cli_number(cli->arguments[i], "application", 1, UINT32_MAX,
                           &numbers[question.count++])) {
            return EXIT_USAGE;
        }
    }
    if (question.count == 0) return kz_cli_fail_usage(self);
    int code =
        kz_cli_query(cli, &question, add_positions, &builder, question.count == 1, "application");
    if (code != EXIT_OK || builder.not_found_count == 0) return code;
    if (question.count == 1)
        return kz_cli_fail(EXIT_NOT_FOUND, "there is no application %" PRIu64, numbers[0]);
    return kz_cli_fail(EXIT_NOT_FOUND, "%u of these %u applications do not exist",
                       builder.not_found_count, question.count);
}
