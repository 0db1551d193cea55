/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the number of open places of each kindergarten and queue. It rises only when a bulletin
 * ends. A rise is early if its entry ends its own application's call, or if the settings of the
 * previous `morning` would have prevented it. When the number falls, the places that were open
 * anyway count as taken first. */
#include "client/replay/report/early_openings.h"

#include "client/replay/favour/facts.h"

#define MINUTE_MS INT64_C(60000)
#define WINDOW_MS (30 * MINUTE_MS)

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
    const struct kz_territory_past *past = kz_check_past(check, taker.queue.territory);
    struct kz_calling now;
    bool exists = kz_machine_calling(machine, taker.queue, &now);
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
            if (past->by_wishes && !past->was_by_claims && other.wishes[0] != 0) continue;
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
    int32_t morning = kz_check_past(check, action.territory)->morning;

    for (uint32_t next = kz_check_read(check, &findings->latest_openings, key); next != 0;) {
        struct kz_early_places *places = &findings->openings.items[next - 1];
        next = places->previous;
        if (action.time >= places->until || morning > places->last_day) continue;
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

/* Describes the places that the entry may have opened by ending a call. `until` is 0 unless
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
    if (places.opening.given_up_by != 0) places.until = action->time + WINDOW_MS + 1;
    places.last_day = (int32_t)kz_check_read(check, &findings->last_days, bulletin);
    return places;
}

/* Sets the cause and the announced time of PLACES, which have just opened in QUEUE, if a setting
 * has changed. Without `by_wishes`, they would have been held for as long as anybody waits. */
static void blame_setting(struct kz_finding_check *check, struct kz_queue_id queue,
                          struct kz_early_places *places)
{
    const struct kz_territory_past *past = kz_check_past(check, queue.territory);
    bool is_morning = check->action->type == KZ_MORNING;
    uint64_t first = 0;
    places->opening = is_morning ? past->advance : past->to_wishes;
    if (places->opening.index == 0 || past->morning == 0) return;
    if (!is_morning && kz_machine_queue_order(check->machine, queue, 1, &first, 1) == 0) return;

    uint32_t key = kz_check_queue_key(check, queue.territory, queue);
    int64_t date = kz_check_read(check, &check->findings->held_until, key) + 1;
    if (is_morning) date = check->entry->clock.date;
    places->until = (date * 24 * 60 + past->announced_hour) * MINUTE_MS;
    places->last_day = INT32_MAX;
}

/* Updates the territory's past after ENTRY, which is a `policy`, a `territory` or a `morning`. */
static void remember_settings(struct kz_finding_check *check, struct kz_opening entry)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    struct kz_territory_past *past = kz_check_past(check, check->action->territory);
    (void)kz_machine_territory(check->machine, check->action->territory, &territory, &policy);

    int32_t hour = policy.morning - territory.utc_offset_minutes;
    if (hour < past->hour) past->advance = entry;
    past->hour = hour;
    past->by_wishes = policy.by_wishes == KZ_SETTING_ON;
    if (check->action->type == KZ_MORNING) {
        past->morning = check->entry->clock.date;
        past->announced_hour = hour;
        past->was_by_claims = !past->by_wishes;
    }
    if (!past->by_wishes || !past->was_by_claims)
        past->to_wishes.index = 0;
    else if (past->to_wishes.index == 0)
        past->to_wishes = entry;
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
    uint32_t queue = kz_check_queue_key(check, view.queue.territory, view.queue);
    (void)kz_check_replace(check, &check->findings->held_until, queue, (uint32_t)view.last_day);
}

void kz_early_openings_check(struct kz_finding_check *check)
{
    struct kz_findings *findings = check->findings;
    struct kz_place_totals totals;
    uint8_t type = check->action->type;
    const struct kz_early_places ended = end_call(check);

    if (type == KZ_POLICY || type == KZ_TERRITORY) remember_settings(check, ended.opening);
    for (uint32_t cursor = 0; kz_machine_next_changed_totals(check->machine, &cursor, &totals);) {
        uint32_t key = kz_check_queue_key(check, totals.kindergarten, totals.queue);
        uint32_t before = kz_check_replace(check, &findings->open_counts, key, totals.open);
        if (totals.open < before) check_taking(check, key, totals.open);
        if (totals.open <= before) continue;
        struct kz_early_places places = ended;
        if (ended.last_day == 0) blame_setting(check, totals.queue, &places);
        if (check->action->time >= places.until) continue;
        places.opening.opened_at = check->action->time;
        places.count = totals.open - before;
        places.previous =
            kz_check_replace(check, &findings->latest_openings, key, findings->openings.count + 1);
        KZ_ARRAY_PUSH(findings->openings, places);
        remember_cycle(check, totals.queue);
    }
    if (type == KZ_MORNING) remember_settings(check, ended.opening);
    if (type == KZ_GRANT) remember_grant(check);
}
