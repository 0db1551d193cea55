/* SPDX-License-Identifier: Apache-2.0 */
/* Completes the operation that a step has stored with what other entries show. */
#include "client/replay/history/classifier.h"

#include "client/replay/history/reassignments.h"

#define BATCH_PAUSE_MS 10000 /* An undo that is running writes its next batch within this time. */

enum kz_operation kz_classify_at(const struct kz_change_index *changes, uint64_t to,
                                 const struct kz_step *step)
{
    if (!kz_type_is_ending(step->type)) return step->operation;
    if (kz_imports_find_undo(&changes->imports, step->application, to) == step->index)
        return KZ_OPERATION_UNDO;
    /* A device with several roles may finish its administrator's move as a clerk. */
    if (step->operation == KZ_OPERATION_ORDINARY && step->detail != 0 &&
        kz_change_index_find(changes, step->detail)->operation == KZ_OPERATION_MOVE)
        return KZ_OPERATION_MOVE;
    return step->operation;
}

enum kz_operation kz_classify(const struct kz_change_index *changes,
                              const struct kz_machine *machine, const struct kz_step *step)
{
    struct kz_application_view application;
    struct kz_reassignment found;

    if ((step->type == KZ_LEAVE || step->type == KZ_ATTEND) && step->state_before == KZ_ENROLLED &&
        kz_machine_application(machine, step->application, &application) &&
        kz_reassignments_find(changes, machine, &application, step->index, &found) &&
        found.attend_index != 0 &&
        (step->index == found.leave_index || step->index == found.attend_index))
        return KZ_OPERATION_REASSIGNMENT;
    return kz_classify_at(changes, kz_machine_applied(machine), step);
}

static bool is_move_ending(const struct kz_change_index *changes, uint64_t to,
                           const struct kz_step *step)
{
    return kz_type_is_ending(step->type) && step->detail != 0 &&
           kz_classify_at(changes, to, step) == KZ_OPERATION_MOVE;
}

const struct kz_step *kz_classify_find_move_out(const struct kz_change_index *changes, uint64_t to,
                                                uint32_t application)
{
    const struct kz_step *found = NULL;

    for (const struct kz_step *step = kz_change_index_find(changes, application);
         step != NULL && step->index <= to; step = kz_change_index_next(changes, step)) {
        if (step->application != application) continue;
        if (step->type == KZ_REINSTATE || step->type == KZ_ATTEND) found = NULL;
        if (is_move_ending(changes, to, step)) found = step;
    }
    return found;
}

const struct kz_step *kz_classify_next_move_in(const struct kz_change_index *changes, uint64_t to,
                                               uint32_t application, const struct kz_step *after)
{
    const struct kz_step *step = after;

    while ((step = kz_change_index_next(changes, step)) != NULL && step->index <= to)
        if (step->detail == application && is_move_ending(changes, to, step)) return step;
    return NULL;
}

bool kz_classify_is_undone(const struct kz_change_index *changes, uint64_t to, uint32_t application)
{
    return kz_imports_find_undo(&changes->imports, application, to) != 0;
}

bool kz_classify_may_become_undo(const struct kz_change_index *changes, uint32_t application,
                                 int64_t now)
{
    int64_t time = kz_imports_series_time(&changes->imports, application);

    return time != 0 && now - time < BATCH_PAUSE_MS &&
           !kz_classify_is_undone(changes, UINT64_MAX, application);
}
