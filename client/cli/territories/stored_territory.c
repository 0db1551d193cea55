/* SPDX-License-Identifier: Apache-2.0 */
/* The queries about territories. Those of one call are sent together, to save round trips. */
#include "client/cli/territories/stored_territory.h"

#include "client/common/json/details_content.h"
#include "statemachine/base/assert.h"

#include <string.h>

struct territory_query {
    int *code; /* The exit code of the first query that failed, or EXIT_OK. */
    struct kz_stored_territory *territory;
    struct kezek_queue *queue;
};

json_t *kz_stored_territory_parse(const struct kezek_answer *answer)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE];

    if (answer->code != KEZEK_OK) return NULL;
    const char *content = answer->details->content;
    return kz_details_parse((struct kz_text){content, (uint16_t)strlen(content)}, problem);
}

uint32_t kz_stored_territory_details_revision(const struct kezek_answer *answer)
{
    if (answer->code == KEZEK_OK) return (uint32_t)answer->details->index;
    return answer->code == KEZEK_NOT_FOUND ? KEZEK_REVISION_ABSENT : 0;
}

static void on_answer(void *data, const struct kezek_answer *answer)
{
    struct territory_query *query = data;

    if ((answer->code == KEZEK_NOT_FOUND && query->queue == NULL) || *query->code != EXIT_OK)
        return;
    if (answer->code != KEZEK_OK) {
        *query->code = kz_cli_fail_answer(answer);
    } else if (answer->queue != NULL) {
        *query->queue = *answer->queue;
    } else if (answer->territory != NULL) {
        query->territory->exists = true;
        query->territory->state = *answer->territory;
    } else {
        query->territory->has_details = true;
        query->territory->details_revision = kz_stored_territory_details_revision(answer);
        query->territory->details = kz_stored_territory_parse(answer);
    }
}

static void ask(struct kezek_connection *connection, const struct kezek_question *question,
                struct territory_query *query)
{
    struct kezek_error error;

    if (*query->code != EXIT_OK) return;
    enum kezek_code code =
        kezek_client_ask(kezek_connection_client(connection), question, on_answer, query, &error);
    if (code != KEZEK_OK)
        *query->code = kz_cli_fail(kz_cli_exit_code(code, NULL), "%s", error.text);
}

int kz_stored_territory_fetch(struct kezek_connection *connection,
                              struct kz_stored_territory *const *territories, size_t count)
{
    struct territory_query queries[KZ_TERRITORY_BATCH];
    int code = EXIT_OK;

    KZ_ASSERT(count <= KZ_TERRITORY_BATCH);
    for (size_t i = 0; i < count; i++) {
        struct kezek_question question = {sizeof question, .what = KEZEK_ASK_DETAILS,
                                          .territory = territories[i]->number};
        json_decref(territories[i]->details);
        *territories[i] = (struct kz_stored_territory){.number = question.territory,
                                                       .details_revision = KEZEK_REVISION_ABSENT};
        queries[i] = (struct territory_query){&code, territories[i], NULL};
        ask(connection, &question, &queries[i]);
        question.what = KEZEK_ASK_TERRITORY;
        ask(connection, &question, &queries[i]);
    }
    (void)kezek_connection_run(connection, 0, 0);
    return code;
}

int kz_stored_territory_count_kindergartens(struct kezek_connection *connection, uint32_t number,
                                            uint32_t *out_count)
{
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_KINDERGARTENS,
                                      .territory = number, .first = 1, .count = KZ_CLI_PAGE};
    uint32_t count = 0;

    while (question.first != 0) {
        const struct kezek_answer *answer = kezek_ask(connection, &question);
        if (answer->code != KEZEK_OK) return kz_cli_fail_answer(answer);
        for (uint32_t i = 0; i < answer->count; i++)
            count += answer->kindergartens[i].open;
        question.first = answer->next;
    }
    *out_count = count;
    return EXIT_OK;
}

int kz_stored_territory_fetch_queues(struct kezek_connection *connection, uint32_t number,
                                     enum kezek_freshness freshness,
                                     struct kezek_queue out_queues[static KZ_TERRITORY_QUEUES])
{
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_QUEUE, .territory = number,
                                      .first = 1, .count = 1};
    struct territory_query queries[KZ_TERRITORY_QUEUES];
    int code = EXIT_OK;

    question.freshness = freshness;
    for (unsigned i = 0; i < KZ_TERRITORY_QUEUES; i++) {
        question.birth_year = (uint16_t)(KZ_BIRTH_YEAR_MIN + i / KZ_KIND_END);
        question.kind = kz_enum_name(&kz_kind_names, i % KZ_KIND_END);
        queries[i] = (struct territory_query){&code, NULL, &out_queues[i]};
        ask(connection, &question, &queries[i]);
    }
    (void)kezek_connection_run(connection, 0, 0);
    return code;
}

int kz_stored_territory_is_in_use(struct kezek_connection *connection, uint32_t number,
                                  bool *out_is_in_use)
{
    uint32_t kindergartens = 0;
    int code = kz_stored_territory_count_kindergartens(connection, number, &kindergartens);
    struct kezek_queue queues[KZ_TERRITORY_QUEUES] = {0};
    bool is_in_use = kindergartens > 0;

    if (code == EXIT_OK && !is_in_use)
        code = kz_stored_territory_fetch_queues(connection, number, KEZEK_LINEARIZABLE, queues);
    for (unsigned i = 0; i < KZ_TERRITORY_QUEUES; i++)
        is_in_use |= queues[i].count > 0;
    if (code == EXIT_OK) *out_is_in_use = is_in_use;
    return code;
}
