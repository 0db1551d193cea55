/* SPDX-License-Identifier: Apache-2.0 */
/* Joins the pages of a list of applications. An entry can move an application to a page that was
 * already read, so pages are joined only if they reflect the same entry. */
#include "client/cli/commands/application_list.h"

#include "client/common/protocol/messages.h"
#include "statemachine/base/infallible_allocation.h"

#define ATTEMPTS_MAX 3

static void add_page(struct kz_application_list *list, const struct kezek_answer *answer)
{
    const struct kezek_queue *queue = answer->queue;
    uint32_t count = queue != NULL ? queue->count : answer->count;

    list->as_of = answer->applied;
    if (queue != NULL) list->queue = *queue;
    list->queue.numbers = NULL;
    list->numbers =
        kz_alloc_resize(list->numbers, ((size_t)list->count + count + 1) * sizeof *list->numbers);
    for (uint32_t i = 0; i < count; i++)
        list->numbers[list->count++] =
            queue != NULL ? queue->numbers[i] : answer->children[i].application;
}

/* Returns the last answer, or NULL if the ledger changed between two pages. */
static const struct kezek_answer *read_pages(struct kezek_connection *connection,
                                             const struct kezek_question *question,
                                             struct kz_application_list *list)
{
    struct kezek_question page = *question;

    list->count = 0;
    for (bool is_first = true;; is_first = false) {
        uint32_t left = question->count - list->count;
        page.count = left < KZ_LISTED_MAX ? left : KZ_LISTED_MAX;
        const struct kezek_answer *answer = kezek_ask(connection, &page);
        if (answer->code != KEZEK_OK) return answer;
        if (!is_first && answer->applied != list->as_of) return NULL;
        add_page(list, answer);
        if (answer->next == 0 || list->count == question->count) return answer;
        page.first = answer->next;
    }
}

const struct kezek_answer *kz_application_list_read(struct kezek_connection *connection,
                                                    const struct kezek_question *question,
                                                    struct kz_application_list *list)
{
    static const struct kezek_answer changed = {
        .code = KEZEK_UNAVAILABLE,
        .text = "the ledger kept changing between the pages of the list; try again when the "
                "cluster is less busy"};

    for (int i = 0; i < ATTEMPTS_MAX; i++) {
        const struct kezek_answer *answer = read_pages(connection, question, list);
        if (answer != NULL) return answer;
    }
    return &changed;
}
