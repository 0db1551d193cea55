/* SPDX-License-Identifier: Apache-2.0 */
/* Follows two applications through a replay, and marks the entries at which one passed. */
#include "client/replay/report/passing/pair_history.h"

#include "statemachine/base/infallible_allocation.h"

#include <string.h>

enum kz_pair_holding kz_pair_history_holding(const struct kz_application_view *view)
{
    if (view->state == KZ_REFERRED || view->state == KZ_ENROLLED) return KZ_HOLDS_PLACE;
    return view->state == KZ_CALLED ? KZ_HOLDS_CALL : KZ_HOLDS_NOTHING;
}

bool kz_pair_history_is_one_queue(const struct kz_application_view *one,
                                  const struct kz_application_view *other)
{
    return one->queue.territory == other->queue.territory &&
           one->queue.birth_year == other->queue.birth_year && one->queue.kind == other->queue.kind;
}

/* Returns true if the entry INDEX changed which of the two waiting applications is ahead. */
static bool follow_order(struct kz_pair_history *history, uint64_t index)
{
    const struct kz_application_view *views = history->views;
    if (views[0].position == 0 || views[1].position == 0 || views[0].number == views[1].number ||
        !kz_pair_history_is_one_queue(&views[0], &views[1]))
        return false;
    int ahead = views[1].position < views[0].position;
    if (history->came_ahead_at[ahead] > history->came_ahead_at[1 - ahead]) return false;
    history->came_ahead_at[ahead] = index;
    return true;
}

static bool is_passing_ahead(const struct kz_application_view views[static 2])
{
    return views[KZ_PAIR_PASSING].position != 0 &&
           views[KZ_PAIR_PASSING].position < views[KZ_PAIR_PASSED].position &&
           kz_pair_history_is_one_queue(&views[0], &views[1]);
}

static void follow_return(struct kz_pair_history *history, const struct kz_pair_event *event)
{
    const struct kz_application_view *before = &event->before[KZ_PAIR_PASSING];
    bool was_away = before->position == 0 ||
                    !kz_pair_history_is_one_queue(before, &event->after[KZ_PAIR_PASSING]);
    if (was_away && is_passing_ahead(event->after)) history->returned_at = event->action.index;
}

static bool swaps_child(const struct kz_pair_event *event)
{
    const struct kz_application_view *before = &event->before[KZ_PAIR_PASSING];
    return before->number != 0 &&
           memcmp(before->child, event->after[KZ_PAIR_PASSING].child, sizeof before->child) != 0;
}

static void follow_competition(struct kz_pair_history *history, const struct kz_pair_event *event)
{
    const struct kz_application_view *passed = &event->after[KZ_PAIR_PASSED];
    const struct kz_application_view *passing = &event->after[KZ_PAIR_PASSING];
    if (passed->number == 0) return;
    if (passed->state != event->before[KZ_PAIR_PASSED].state)
        history->has_left_by_attend = event->action.type == KZ_ATTEND;
    history->has_entered[passed->queue.birth_year - KZ_BIRTH_YEAR_MIN][passed->queue.kind] = true;

    if (passing->queue.territory != history->territory || passing->state == KZ_WITHDRAWN ||
        kz_pair_history_holding(passing) != KZ_HOLDS_NOTHING ||
        (passed->state == KZ_ENROLLED && !history->has_left_by_attend))
        return;
    history->has_competed |=
        history->has_entered[passing->queue.birth_year - KZ_BIRTH_YEAR_MIN][passing->queue.kind];
}

static enum kz_pair_lead follow_lead(struct kz_pair_history *history,
                                     const struct kz_pair_event *event)
{
    enum kz_pair_holding passing = kz_pair_history_holding(&event->after[KZ_PAIR_PASSING]);
    enum kz_pair_holding passed = kz_pair_history_holding(&event->after[KZ_PAIR_PASSED]);
    if (history->has_left_by_attend) passed = KZ_HOLDS_NOTHING;
    if (passing == KZ_HOLDS_NOTHING) history->is_lead_recorded = false;
    if (swaps_child(event) && (history->is_lead_recorded || is_passing_ahead(event->after)))
        return KZ_LEAD_SWAPPED;
    if (!history->has_competed || history->is_lead_recorded || passing <= passed ||
        history->applications[0] == history->applications[1])
        return KZ_LEAD_UNCHANGED;

    history->is_lead_recorded = true;
    if (passing == kz_pair_history_holding(&event->before[KZ_PAIR_PASSING])) return KZ_LEAD_KEPT;
    return passing == KZ_HOLDS_CALL ? KZ_LEAD_CALLED : KZ_LEAD_PLACED;
}

static bool can_explain(const struct kz_pair_history *history, const struct kz_machine *machine,
                        enum kz_entry_type type)
{
    struct kz_machine_change change;
    for (uint32_t cursor = 0; kz_machine_next_change(machine, &cursor, &change);)
        if (change.application == history->applications[0] ||
            change.application == history->applications[1])
            return true;
    return type == KZ_POLICY || type == KZ_KINDERGARTEN || type == KZ_TWIN || type == KZ_SECRET;
}

void kz_pair_history_take(struct kz_pair_history *history, const struct kz_machine *machine,
                          const struct kz_action *action)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    if (action->result != KZ_RESULT_OK || action->territory != history->territory ||
        !kz_machine_territory(machine, action->territory, &territory, &policy))
        return;

    struct kz_pair_event event = {*action, .is_by_wishes = policy.by_wishes == KZ_SETTING_ON};
    for (int i = 0; i < 2; i++) {
        event.before[i] = history->views[i];
        (void)kz_machine_application(machine, history->applications[i], &history->views[i]);
        event.after[i] = history->views[i];
    }
    if (!follow_order(history, action->index) && !can_explain(history, machine, action->type))
        return;
    follow_return(history, &event);
    follow_competition(history, &event);
    event.lead = follow_lead(history, &event);
    history->events =
        kz_alloc_reserve(history->events, history->count, &history->capacity, sizeof event);
    history->events[history->count++] = event;
}

void kz_pair_history_finish(struct kz_pair_history *history)
{
    free(history->events);
    *history = (struct kz_pair_history){0};
}
