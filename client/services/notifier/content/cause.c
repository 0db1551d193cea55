/* SPDX-License-Identifier: Apache-2.0 */
/* Matches an application's steps with a notification. */
#include "client/services/notifier/content/cause.h"

#include "client/services/notifier/content/transitions.h"

static bool leads_to(const struct kz_step *step, const void *context)
{
    enum kz_notification notification = *(const enum kz_notification *)context;
    const struct kz_transition_row *row = kz_transition_of_step(step);

    if (row != NULL && row->notification == notification) return true;
    switch (notification) {
    case KZ_NOTIFICATION_CATEGORY: return step->type == KZ_RECLASSIFY;
    case KZ_NOTIFICATION_REASSIGNED: return step->type == KZ_LEAVE;
    case KZ_NOTIFICATION_NEW_CODE: return step->type == KZ_SECRET;
    case KZ_NOTIFICATION_LIST_CHANGED: return step->type == KZ_WISH || step->type == KZ_REINSTATE;
    case KZ_NOTIFICATION_TRANSFER_STOPPED: return step->type == KZ_WISH || step->type == KZ_DECLINE;
    case KZ_NOTIFICATION_DEADLINE:
        return step->state_before == step->state_after &&
               (step->state_after == KZ_CALLED || step->state_after == KZ_REFERRED) &&
               (step->type == KZ_EXTEND || step->type == KZ_MORNING || step->type == KZ_CALENDAR ||
                step->type == KZ_LOCAL_CALENDAR);
    default: return false;
    }
}

static bool has_cause(enum kz_notification notification)
{
    /* Only the rules call a family. Saying so would push the last day off a locked screen. */
    if (notification == KZ_NOTIFICATION_TURN) return false;
    for (size_t i = 0; i < kz_transition_count; i++)
        if (kz_transitions[i].notification == notification && kz_transitions[i].after != 0)
            return true;
    return notification == KZ_NOTIFICATION_NEW_CODE || notification == KZ_NOTIFICATION_REASSIGNED ||
           notification == KZ_NOTIFICATION_LIST_CHANGED ||
           notification == KZ_NOTIFICATION_TRANSFER_STOPPED;
}

const struct kz_step *kz_cause_find(const struct kz_change_index *changes,
                                    const struct kz_application_view *application, uint64_t to,
                                    enum kz_notification notification)
{
    if (!has_cause(notification)) return NULL;
    const struct kz_step *step =
        kz_last_step_find_up_to(changes, application, to, leads_to, &notification);
    return step == NULL || kz_step_attendance_event(step) == KZ_TRANSFER_CANCELLED ? NULL : step;
}
