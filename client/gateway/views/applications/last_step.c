/* SPDX-License-Identifier: Apache-2.0 */
/* Searches an application's steps backwards, through all queues that it has been in. */
#include "client/gateway/views/applications/last_step.h"

const struct kz_step *kz_last_step_find(const struct kz_change_index *changes,
                                        const struct kz_application_view *application,
                                        kz_step_filter *matches, const void *context)
{
    struct kz_queue_history history = kz_change_index_history(changes, application->queue);
    const struct kz_step *end = changes->rows + changes->count;

    for (uint32_t left = history.count; left > 0;) {
        const struct kz_step *step = kz_queue_history_at(history, --left);
        if (step->index < application->number) break;
        if (step->application != application->number || step >= end) continue;
        if (matches(step, context)) return step;
        if (step->type != KZ_CORRECT || step->state_before != KZ_NOT_HERE) continue;
        /* The preceding row is the step in which the application left its previous queue. */
        end = step--;
        history = kz_change_index_history(
            changes, (struct kz_queue_id){step->territory, step->birth_year, step->kind});
        left = history.count;
    }
    return NULL;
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
