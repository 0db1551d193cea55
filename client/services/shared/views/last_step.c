/* SPDX-License-Identifier: Apache-2.0 */
/* Searches an application's steps backwards, through all queues that it has been in. */
#include "client/services/shared/views/last_step.h"

#include "statemachine/base/binary_search.h"

/* Returns the number of steps in HISTORY up to the entry TO. */
static uint32_t count_up_to(struct kz_queue_history history, uint64_t to)
{
    return KZ_PARTITION_POINT(i, history.count, kz_queue_history_at(history, i)->index <= to);
}

const struct kz_step *kz_last_step_find_up_to(const struct kz_change_index *changes,
                                              const struct kz_application_view *application,
                                              uint64_t to, kz_step_filter *matches,
                                              const void *context)
{
    struct kz_queue_history history = kz_change_index_history(changes, application->queue);
    const struct kz_step *end = changes->rows + changes->count;

    for (uint32_t left = count_up_to(history, to); left > 0;) {
        const struct kz_step *step = kz_queue_history_at(history, --left);
        if (step->index < application->number) break;
        if (step->application != application->number || step >= end) continue;
        if (matches(step, context)) return step;
        if (step->type != KZ_CORRECT || step->state_before != KZ_NOT_HERE) continue;
        /* The preceding row is the step in which the application left its previous queue. */
        end = step--;
        history = kz_change_index_history(
            changes, (struct kz_queue_id){step->territory, step->birth_year, step->kind});
        left = count_up_to(history, step->index);
    }
    return NULL;
}

const struct kz_step *kz_last_step_find(const struct kz_change_index *changes,
                                        const struct kz_application_view *application,
                                        kz_step_filter *matches, const void *context)
{
    return kz_last_step_find_up_to(changes, application, UINT64_MAX, matches, context);
}

static bool is_wish(const struct kz_step *step, const void *context)
{
    (void)context;
    return step->type == KZ_WISH;
}

uint64_t kz_last_step_wish_index(const struct kz_change_index *changes,
                                 const struct kz_application_view *application)
{
    const struct kz_step *step = kz_last_step_find(changes, application, is_wish, NULL);

    return step == NULL ? 0 : step->index;
}
