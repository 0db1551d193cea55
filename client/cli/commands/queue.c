/* SPDX-License-Identifier: Apache-2.0 */
/* queue, bulletins, places. */
#include "client/cli/cli.h"

#include <stdio.h>

#define TIMEOUT_MS  10000
#define TABLE_COUNT 100  /* of a queue, in a table */
#define PAGE_COUNT  4096 /* of a queue, in one question */

/* ---- queue ---- */

/* A queue as it was read, page by page. */
struct reading {
    struct kezek_queue queue; /* of the first page */
    uint64_t as_of;           /* of the first page; 0: none came */
    bool changed;             /* a later page is as of another entry */
    json_t *members;
};

static void take_page(struct reading *reading, const struct kezek_answer *answer, uint32_t first)
{
    const struct kezek_queue *queue = answer->queue;

    if (reading->as_of == 0) {
        reading->queue = *queue;
        reading->as_of = answer->applied;
    }
    reading->changed |= answer->applied != reading->as_of;
    for (uint32_t i = 0; i < queue->count; i++) {
        json_t *row = json_object();
        kz_cli_add(row, "position", json_integer((json_int_t)first + i));
        kz_cli_add(row, "application", json_integer((json_int_t)queue->numbers[i]));
        (void)json_array_append_new(reading->members, row);
    }
}

/* Reads WANTED places of the queue. Returns: EXIT_OK, or an exit code after it has said why not. */
static int read_queue(struct kezek_connection *connection, struct kezek_question *question,
                      uint32_t wanted, struct reading *reading)
{
    uint32_t count;
    do {
        question->count = wanted < PAGE_COUNT ? wanted : PAGE_COUNT;
        const struct kezek_answer *answer = kezek_ask(connection, question);
        if (answer->code == KEZEK_NOT_FOUND)
            return kz_cli_fail(EXIT_NOT_FOUND, "there is no territory %u", question->territory);
        if (answer->code != KEZEK_OK) return kz_cli_fail_answer(answer);

        count = answer->queue->count;
        take_page(reading, answer, question->first);
        question->first += count;
        wanted -= count;
    } while (count == question->count && wanted > 0);
    return EXIT_OK;
}

/* One object for JSON; above a table the numbers, which are not the table's. */
static void print_queue(const struct cli *cli, const struct reading *reading)
{
    const struct kezek_queue *queue = &reading->queue;

    if (cli->format == FORMAT_JSON) {
        json_t *row = json_object();
        kz_cli_add(row, "as_of", json_integer((json_int_t)reading->as_of));
        kz_cli_add_fields(cli, row, KZ_ITEM_QUEUE, queue, "…", 0);
        kz_cli_add(row, "applications", json_incref(reading->members));
        (void)kz_cli_print_one(cli, row);
        return;
    }
    if (cli->format == FORMAT_TABLE) {
        (void)printf("waiting: %u owed, %u out of turn, %u first priority, %u general\n"
                     "calls due: %u; open places: %u; cycle: %u\n",
                     queue->owed, queue->out_of_turn, queue->first_priority, queue->general,
                     queue->calls_due, queue->open_places, queue->cycle);
    }
    (void)kz_cli_print(cli, json_incref(reading->members), false);
}

/* Says what the rows do not show. */
static void tell_rest(const struct cli *cli, const struct reading *reading, uint64_t first,
                      bool is_cut)
{
    const struct kezek_queue *queue = &reading->queue;
    uint64_t last = first - 1 + json_array_size(reading->members);
    uint32_t waiting = queue->owed + queue->out_of_turn + queue->first_priority + queue->general;

    if (kz_cli_is_json(cli)) return;
    if (waiting == 0) {
        (void)fputs("nobody waits in this queue\n", stderr);
    } else if (first > waiting) {
        (void)fprintf(stderr, "the last one in this queue has position %u\n", waiting);
    } else if (is_cut && last < waiting) {
        (void)fprintf(stderr, "%llu more wait; to see them add --count %u\n",
                      (unsigned long long)(waiting - last), waiting);
    }
    if (reading->changed) {
        (void)fputs(
            "the queue changed while it was read: somebody may be missing, or there twice\n",
            stderr);
    }
}

int kz_cli_queue(const struct cli *cli, const struct subcommand *self)
{
    bool is_cut = cli->format == FORMAT_TABLE && kz_cli_value(cli, "count") == NULL;
    uint64_t territory = 0;
    uint64_t birth_year = 0;
    uint64_t first = 1;
    uint64_t count = is_cut ? TABLE_COUNT : UINT32_MAX;

    if (kz_cli_value(cli, "kind") == NULL || kz_cli_value(cli, "territory") == NULL ||
        kz_cli_value(cli, "birth_year") == NULL) {
        return kz_cli_fail_usage(self);
    }
    if (!kz_cli_number_value(cli, "territory", 1, UINT32_MAX, &territory) ||
        !kz_cli_number_value(cli, "birth_year", 2000, 2199, &birth_year) ||
        !kz_cli_number_value(cli, "first", 1, UINT32_MAX, &first) ||
        !kz_cli_number_value(cli, "count", 1, UINT32_MAX, &count)) {
        return EXIT_USAGE;
    }
    struct kezek_question question = {sizeof question,
                                      .what = KEZEK_ASK_QUEUE,
                                      .freshness = kz_cli_freshness(cli),
                                      .territory = (uint32_t)territory,
                                      .birth_year = (uint16_t)birth_year,
                                      .kind = kz_cli_value(cli, "kind"),
                                      .first = (uint32_t)first};
    struct kezek_connection *connection = kz_cli_connect(cli, cli->local, TIMEOUT_MS);
    if (connection == NULL) return EXIT_USAGE;

    struct reading reading = {.members = json_array()};
    int code = read_queue(connection, &question, (uint32_t)count, &reading);
    kezek_disconnect(connection);
    if (code == EXIT_OK) {
        print_queue(cli, &reading);
        tell_rest(cli, &reading, first, is_cut);
    }
    json_decref(reading.members);
    return code;
}

/* ---- bulletins, places ---- */

static void add_bulletins(struct asked *asked, const struct kezek_answer *answer)
{
    for (uint32_t i = 0; i < answer->count; i++) {
        const struct kezek_bulletin *it = &answer->bulletins[i];
        json_t *row = json_object();
        kz_cli_add_fields(asked->cli, row, KZ_ITEM_BULLETIN, it,
                          "index:bulletin birth_year kind in_priority:state …", 0);
        kz_cli_add(row, "state", json_string(it->in_priority ? "priority" : "published"));
        (void)json_array_append_new(asked->rows, row);
    }
}

static void add_places(struct asked *asked, const struct kezek_answer *answer)
{
    for (uint32_t i = 0; i < answer->count; i++) {
        json_t *row = json_object();
        kz_cli_add_fields(asked->cli, row, KZ_ITEM_PLACES, &answer->places[i], "…", 0);
        (void)json_array_append_new(asked->rows, row);
    }
}

int kz_cli_bulletins(const struct cli *cli, const struct subcommand *self)
{
    struct asked asked = {.none = "no places are published, and no calls are due"};
    return kz_cli_ask_of_territory(cli, self, KEZEK_ASK_BULLETINS, add_bulletins, &asked, false);
}

int kz_cli_places(const struct cli *cli, const struct subcommand *self)
{
    struct asked asked = {.none = "no kindergarten has a free place"};
    return kz_cli_ask_of_territory(cli, self, KEZEK_ASK_PLACES, add_places, &asked, false);
}
