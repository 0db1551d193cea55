/* SPDX-License-Identifier: Apache-2.0 */
/* The common part of the query subcommands. It connects, fetches every page of a result, and prints
 * the rows. In these lists an item never moves to another page, so the pages always fit together.
 */
#include "client/cli/cli.h"

#include "client/common/protocol/messages.h"

#include <stdio.h>
#include <stdlib.h>

#define TIMEOUT_MS 10000

static json_int_t number_of(json_t *row)
{
    return json_integer_value(json_object_iter_value(json_object_iter(row)));
}

static int compare(const void *a, const void *b)
{
    json_int_t first = number_of(*(json_t *const *)a);
    json_int_t second = number_of(*(json_t *const *)b);
    return (first > second) - (first < second);
}

static void sort(json_t *rows)
{
    size_t count = json_array_size(rows);
    json_t **sorted = calloc(count + 1, sizeof(json_t *));
    if (sorted == NULL) return; /* Leave the rows unsorted. */

    for (size_t i = 0; i < count; i++)
        sorted[i] = json_incref(json_array_get(rows, i));
    qsort(sorted, count, sizeof(json_t *), compare);
    for (size_t i = 0; i < count; i++)
        (void)json_array_set_new(rows, i, sorted[i]);
    free(sorted);
}

static int print(struct row_builder *builder, bool is_single)
{
    bool any = json_array_size(builder->rows) > 0;
    if (builder->by_number) sort(builder->rows);
    int code = kz_cli_print(builder->cli, json_incref(builder->rows), is_single);
    if (!any && builder->empty_message != NULL && !kz_cli_is_json(builder->cli)) {
        (void)fprintf(stderr, "%s\n", builder->empty_message);
    }
    return code;
}

json_t *kz_cli_add_row(struct row_builder *builder, enum kz_item item, const void *source,
                       const char *names)
{
    json_t *row = json_object();
    kz_cli_add_fields(builder->cli, row, item, source, names, 0);
    return json_array_append_new(builder->rows, row) == 0 ? row : NULL;
}

int kz_cli_query(const struct cli *cli, struct kezek_question *question,
                 void (*add)(struct row_builder *builder, const struct kezek_answer *answer),
                 struct row_builder *builder, bool is_single, const char *what)
{
    struct kezek_connection *connection = kz_cli_connect(cli, cli->local, TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;

    builder->cli = cli;
    builder->rows = json_array();
    question->freshness = kz_cli_freshness(cli);
    const struct kezek_answer *answer;
    do {
        answer = kezek_ask(connection, question);
        if (answer->code != KEZEK_OK) break;
        add(builder, answer);
        question->first = answer->next;
    } while (answer->next != 0);

    int code;
    if (answer->code == KEZEK_OK) {
        code = print(builder, is_single);
    } else if (answer->code == KEZEK_NOT_FOUND) {
        code = kz_cli_fail(EXIT_NOT_FOUND, "there is no %s", what);
    } else {
        code = kz_cli_fail_answer(answer);
    }
    json_decref(builder->rows);
    kezek_disconnect(connection);
    return code;
}

int kz_cli_query_in_territory(const struct cli *cli, const struct subcommand *self,
                              enum kezek_question_what what,
                              void (*add)(struct row_builder *builder,
                                          const struct kezek_answer *answer),
                              struct row_builder *builder, bool is_single)
{
    struct kezek_question question = {sizeof question, .what = what, .first = 1,
                                      .count = what == KEZEK_ASK_CALENDAR ? KZ_NUMBERS_MAX
                                                                          : KZ_CLI_PAGE};
    uint64_t number = 0;
    char name[32];

    if (self->positional != NULL && kz_cli_value(cli, "territory") == NULL)
        return kz_cli_fail_usage(self);
    if (!kz_cli_number_value(cli, "territory", 1, UINT32_MAX, &number)) return EXIT_USAGE;
    question.territory = (uint32_t)number;
    /* A node sends these lists whole. In pages, rows could be skipped. */
    if (what == KEZEK_ASK_PLACES || what == KEZEK_ASK_BULLETINS) question.count = 0;
    (void)snprintf(name, sizeof name, "territory %u", question.territory);
    return kz_cli_query(cli, &question, add, builder, is_single, name);
}
