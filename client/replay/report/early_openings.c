/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the number of open places of each kindergarten and queue. It rises only when a bulletin
 * ends, so a rise in an entry that ends its own application's call is an early opening. When it
 * falls, the places that were open anyway count as taken first. */
#include "client/replay/report/early_openings.h"

#include "client/replay/favour/facts.h"

#define WINDOW_MS (30 * INT64_C(60000))

static struct kz_application_view view_of(const struct kz_machine *machine, uint64_t number)
{
    struct kz_application_view view;
    bool exists = kz_machine_application(machine, number, &view);
    KZ_ASSERT(exists);
    return view;
}

static struct kz_application_view waiting_at(const struct kz_machine *machine,
                                             struct kz_queue_id queue, uint32_t position)
{
    uint64_t number = 0;
    (void)kz_machine_queue_order(machine, queue, position, &number, 1);
    return view_of(machine, number);
}

/* Returns the first waiting child that had to claim (R58) and was ahead of the entry's application,
 * or 0. That application's twin does not count, and neither does GIVER, which gave up the call. */
static uint32_t first_passed(struct kz_finding_check *check, uint32_t giver)
{
    const struct kz_machine *machine = check->machine;
    const struct kz_application_view taker = view_of(machine, check->action->application);
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    struct kz_calling now;
    bool exists = kz_machine_calling(machine, taker.queue, &now) &&
                  kz_machine_territory(machine, taker.queue.territory, &territory, &policy);
    KZ_ASSERT(exists);
    if (taker.number == giver || check->action->states[0] == KZ_CALLED) return 0;

    unsigned own = kz_calling_set(check->action->was_owed, taker.category);
    uint32_t key = kz_check_queue_key(check, taker.queue.territory, taker.queue);
    struct kz_calling before = now;
    before.waiting[own]++;
    if (check->action->type == KZ_GRANT)
        before.cycle = kz_check_read(check, &check->findings->cycles, key) %
                       (now.first_priority + now.general);
    uint32_t position = kz_calling_position(
        &before, own, kz_facts_rank(machine, taker.queue, own, taker.applied_at, taker.number));
    uint32_t passed = 0;
    for (unsigned set = 0; set < KZ_WAITING_SETS; set++) {
        for (uint32_t rank = 0;
             rank < now.waiting[set] && kz_calling_position(&before, set, rank) < position;
             rank++) {
            struct kz_application_view other =
                waiting_at(machine, taker.queue, kz_calling_position(&now, set, rank));
            if (other.number == giver || other.number == taker.twin) continue;
            if (policy.by_wishes == KZ_SETTING_ON && other.wishes[0] != 0) continue;
            passed = (uint32_t)other.number;
            position = kz_calling_position(&before, set, rank);
        }
    }
    return passed;
}

/* Reduces the recent openings of the places with KEY to the OPEN_COUNT places that remain. */
static void check_taking(struct kz_finding_check *check, uint32_t key, uint32_t open_count)
{
    struct kz_findings *findings = check->findings;
    struct kz_action action = *check->action;
    int32_t morning = (int32_t)kz_check_read(check, &findings->mornings, action.territory);

    for (uint32_t next = kz_check_read(check, &findings->latest_openings, key); next != 0;) {
        struct kz_early_places *places = &findings->openings.items[next - 1];
        next = places->previous;
        if (action.time - places->opening.time > WINDOW_MS) break;
        if (morning > places->last_day) continue; /* They would be open by now in any case. */
        if (places->count > open_count) {
            places->count = open_count;
            action.change.opening = places->opening;
            if (action.type == KZ_CLAIM || action.type == KZ_GRANT)
                action.change.opening.passed = first_passed(check, places->opening.given_up_by);
            if (action.change.opening.passed != 0)
                kz_check_mark_as(check, KZ_FINDING_OPENED_EARLY, &action);
        }
        open_count -= places->count;
    }
}

/* Describes the places that the entry may have opened by ending a call. `given_up_by` is 0 unless
 * that call, or an earlier one for the same bulletin, was given up. */
static struct kz_early_places end_call(struct kz_finding_check *check)
{
    struct kz_findings *findings = check->findings;
    const struct kz_action *action = check->action;
    uint32_t number = (uint32_t)action->application;
    struct kz_early_places places = {.opening = {action->time, action->index, number,
                                                 .actor = action->actor, .author = action->author}};
    if (action->states[0] != KZ_CALLED || action->states[1] == KZ_CALLED) return places;

    uint32_t bulletin = kz_check_replace(check, &findings->calls, number, 0);
    if (bulletin == 0 || kz_machine_rules(check->machine) >= KZ_RULES_WITH_HOLDING) return places;
    if (action->type != KZ_CLAIM || !view_of(check->machine, number).by_grant)
        (void)kz_check_replace(check, &findings->given_up, bulletin, number);
    places.opening.given_up_by = kz_check_read(check, &findings->given_up, bulletin);
    places.last_day = (int32_t)kz_check_read(check, &findings->last_days, bulletin);
    return places;
}

static void remember_cycle(struct kz_finding_check *check, struct kz_queue_id queue)
{
    struct kz_calling calling;
    if (kz_machine_calling(check->machine, queue, &calling))
        (void)kz_check_replace(check, &check->findings->cycles,
                               kz_check_queue_key(check, queue.territory, queue), calling.cycle);
}

static void remember_grant(struct kz_finding_check *check)
{
    const struct kz_application_view view = view_of(check->machine, check->action->application);
    remember_cycle(check, view.queue);
    if (view.state != KZ_CALLED) return;
    uint32_t bulletin = kz_check_queue_key(check, (uint32_t)view.bulletin, view.queue);
    (void)kz_check_replace(check, &check->findings->calls, (uint32_t)view.number, bulletin);
    (void)kz_check_replace(check, &check->findings->last_days, bulletin, (uint32_t)view.last_day);
}

void kz_early_openings_check(struct kz_finding_check *check)
{
    struct kz_findings *findings = check->findings;
    struct kz_place_totals totals;
    if (kz_machine_rules(check->machine) >= KZ_RULES_WITH_HOLDING && findings->openings.count == 0)
        return;

    struct kz_early_places places = end_call(check);
    for (uint32_t cursor = 0; kz_machine_next_changed_totals(check->machine, &cursor, &totals);) {
        uint32_t key = kz_check_queue_key(check, totals.kindergarten, totals.queue);
        uint32_t before = kz_check_replace(check, &findings->open_counts, key, totals.open);
        if (totals.open < before) check_taking(check, key, totals.open);
        if (totals.open <= before || places.opening.given_up_by == 0) continue;
        places.count = totals.open - before;
        places.previous =
            kz_check_replace(check, &findings->latest_openings, key, findings->openings.count + 1);
        KZ_ARRAY_PUSH(findings->openings, places);
        remember_cycle(check, totals.queue);
    }
    if (check->action->type == KZ_GRANT) remember_grant(check);
}
