/* SPDX-License-Identifier: Apache-2.0 */
/* Reconstructs an application's history by passing the recorded changes of its queues to the
 * explainer. */
#include "client/replay/history/application_history.h"

#include "statemachine/base/assert.h"

/* The number of index rows to prefetch into the CPU cache. The rows of one queue are scattered over
 * the file. */
#define PREFETCH_ROWS 16

struct traversal {
    const struct kz_change_index *changes;
    struct kz_explainer *explainer;
    uint64_t to;
    kz_application_history_visit visit;
    void *context;
};

static void report_moves(const struct traversal *traversal, const struct kz_step *step)
{
    const struct kz_move *moves = NULL;
    uint32_t count = kz_explainer_moves(traversal->explainer, &moves);
    for (uint32_t i = 0; i < count; i++)
        traversal->visit(traversal->context, step, &moves[i]);
}

/* Passes the recorded changes (steps) of QUEUE to the explainer, up to the ledger index
 * `traversal->to`, and returns NULL. Stops early if the application is taken out of the queue to
 * get another queue or a new date. In that case, returns the step that inserts the application
 * again. */
static const struct kz_step *follow(const struct traversal *traversal, struct kz_queue_id queue)
{
    const struct kz_step *rows = traversal->changes->rows;
    const struct kz_change_row_list *list = kz_change_rows_find(&traversal->changes->lists, queue);
    /* The previous step. The position changes of one ledger entry are reported together, but an
     * entry can have several steps. The loop compares each step with this one to detect where an
     * entry ends. */
    const struct kz_step *last = NULL;
    KZ_ASSERT(list != NULL);
    for (uint32_t i = 0; i < list->count; i++) {
        const struct kz_step *step = &rows[list->rows[i]];
        if (i + PREFETCH_ROWS < list->count)
            __builtin_prefetch(&rows[list->rows[i + PREFETCH_ROWS]]);
        if (step->index > traversal->to) break;
        if (last != NULL && last->index != step->index) report_moves(traversal, last);
        last = step;
        /* A result of true means that this step took the application out of the queue, to give it
         * another queue or date. The step that inserts it again is always the next row. */
        if (kz_explainer_take(traversal->explainer, step)) return step + 1;
    }
    if (last != NULL) report_moves(traversal, last);
    return NULL;
}

bool kz_application_history_read(const struct kz_change_index *changes, uint64_t application,
                                 uint64_t to, kz_application_history_visit visit, void *context)
{
    const struct kz_step *step = kz_change_index_find(changes, application);
    if (step == NULL) return false;
    const struct traversal traversal = {
        .changes = changes,
        .explainer = kz_explainer_create(application),
        .to = to,
        .visit = visit,
        .context = context,
    };
    if (traversal.explainer == NULL) return false;
    while (step != NULL) {
        kz_explainer_enter(traversal.explainer, step);
        step =
            follow(&traversal, (struct kz_queue_id){step->territory, step->birth_year, step->kind});
    }
    kz_explainer_destroy(traversal.explainer);
    return true;
}
