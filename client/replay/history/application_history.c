/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/history/application_history.h"

#include "statemachine/base/assert.h"

#define AHEAD 16 /* rows asked for before they are needed: they lie apart */

struct telling {
    const struct kz_change_index *trail;
    struct kz_explainer *explainer;
    uint64_t to;
    kz_story_visit visit;
    void *context;
};

static void tell(const struct telling *telling, const struct kz_step *step)
{
    const struct kz_move *moves = NULL;
    uint32_t count = kz_explainer_tell(telling->explainer, &moves);
    for (uint32_t i = 0; i < count; i++)
        telling->visit(telling->context, step, &moves[i]);
}

/* Follows the application through the steps of one queue. Returns: the step with which it came into
 * the next queue; NULL if it is still here, or TO is reached. */
static const struct kz_step *follow(const struct telling *telling, struct kz_queue_id queue)
{
    const struct kz_step *rows = telling->trail->rows;
    const struct kz_list *list = kz_change_rows_find(&telling->trail->lists, queue);
    const struct kz_step *last = NULL; /* of the entry whose moves are not told yet */
    KZ_ASSERT(list != NULL);
    for (uint32_t i = 0; i < list->count; i++) {
        const struct kz_step *step = &rows[list->rows[i]];
        if (i + AHEAD < list->count) __builtin_prefetch(&rows[list->rows[i + AHEAD]]);
        if (step->index > telling->to) break;
        if (last != NULL && last->index != step->index) tell(telling, last);
        last = step;
        /* Who gets another queue or date leaves and comes again in steps side by side. */
        if (kz_explainer_take(telling->explainer, step)) return step + 1;
    }
    if (last != NULL) tell(telling, last);
    return NULL;
}

bool kz_application_history_read(const struct kz_change_index *trail, uint64_t application,
                                 uint64_t to, kz_story_visit visit, void *context)
{
    const struct kz_step *step = kz_change_index_find(trail, application);
    if (step == NULL) return false;
    const struct telling telling = {
        .trail = trail,
        .explainer = kz_explainer_create(application),
        .to = to,
        .visit = visit,
        .context = context,
    };
    if (telling.explainer == NULL) return false;
    while (step != NULL) {
        kz_explainer_enter(telling.explainer, step);
        step =
            follow(&telling, (struct kz_queue_id){step->territory, step->birth_year, step->kind});
    }
    kz_explainer_destroy(telling.explainer);
    return true;
}
