/* SPDX-License-Identifier: Apache-2.0 */
/* Follows gains until they are final, and passed children until they get a place. */
#include "client/replay/favour/outcomes.h"

#define SEGMENT_SHIFT 8

void kz_outcomes_init(struct kz_outcomes *outcomes)
{
    *outcomes = (struct kz_outcomes){0};
    kz_table_init(&outcomes->differences, &kz_allocator_system, sizeof(struct kz_difference),
                  SEGMENT_SHIFT);
    kz_table_init(&outcomes->effects, &kz_allocator_system, sizeof(struct kz_effect),
                  SEGMENT_SHIFT);
}

void kz_outcomes_finish(struct kz_outcomes *outcomes)
{
    for (uint32_t slot = 0; slot < outcomes->differences.used; slot++) {
        struct kz_difference *difference = kz_table_at(&outcomes->differences, slot);
        free(difference->old_changes.items);
        free(difference->acts.items);
        free(difference->effects.items);
    }
    kz_table_finish(&outcomes->differences);
    kz_table_finish(&outcomes->effects);
    kz_application_map_finish(&outcomes->newest);
}

struct kz_difference *kz_outcomes_add(struct kz_outcomes *outcomes, uint32_t index,
                                      struct kz_queue_id queue, int64_t time)
{
    struct kz_difference *difference =
        kz_table_at(&outcomes->differences, kz_table_add(&outcomes->differences));
    *difference = (struct kz_difference){queue, index, .time = time};
    return difference;
}

static struct kz_effect *newest_of(const struct kz_outcomes *outcomes, uint32_t application)
{
    uint32_t link = kz_application_map_get(&outcomes->newest, application);
    return link == 0 ? NULL : kz_table_at(&outcomes->effects, link - 1);
}

struct kz_effect *kz_outcomes_add_effect(struct kz_outcomes *outcomes,
                                         struct kz_difference *difference,
                                         enum kz_effect_stage stage, uint32_t application,
                                         uint32_t kindergarten)
{
    uint32_t slot = kz_table_add(&outcomes->effects);
    struct kz_effect *effect = kz_table_at(&outcomes->effects, slot);
    *effect = (struct kz_effect){
        .difference = difference,
        .older = newest_of(outcomes, application),
        .child = {application, difference->index, difference->time, difference->queue, kindergarten,
                  .outcome = stage == KZ_LOSS_FINAL ? KZ_PASSED_PLACED : KZ_PASSED_WAITING},
        .stage = stage,
        .ended_at = difference->time,
        .place = slot + 1,
    };
    for (const struct kz_effect *other = effect->older;
         stage < KZ_LOSS_OPEN && other != NULL && other->difference->index == difference->index;
         other = other->older)
        if (other->stage < KZ_LOSS_OPEN) effect->place = other->place;
    kz_application_map_set(&outcomes->newest, application, slot + 1);
    KZ_ARRAY_PUSH(difference->effects, effect);
    difference->standing_gains +=
        stage == KZ_GAIN_HELD || stage == KZ_GAIN_RECORDED || stage == KZ_GAIN_FINAL;
    return effect;
}

static bool holds_offer(const struct kz_machine_standing *standing)
{
    return standing->state == KZ_CALLED || standing->state == KZ_REFERRED ||
           standing->transfer != 0;
}

static bool gets_offer(const struct kz_machine_change *change)
{
    return holds_offer(&change->after) && (change->before.state != change->after.state ||
                                           change->before.transfer != change->after.transfer);
}

static void follow_gain(struct kz_effect *effect, const struct kz_machine *machine,
                        enum kz_entry_type type, const struct kz_machine_change *change)
{
    if (holds_offer(&change->after)) {
        if (change->after.state == KZ_REFERRED)
            effect->child.kindergarten = change->after.kindergarten;
        return;
    }
    bool is_used = change->before.transfer != 0
                       ? change->after.attends == change->before.destination
                       : change->after.state == KZ_ENROLLED;
    effect->stage = is_used ? KZ_GAIN_FINAL : KZ_GAIN_GIVEN_UP;
    if (type == KZ_MORNING && change->before.state == KZ_REFERRED) effect->stage = KZ_GAIN_LAPSED;
    effect->ended_at = kz_machine_time(machine);
    effect->difference->has_final_gain |= is_used;
    effect->difference->standing_gains -= !is_used;
}

/* A withdrawal or an `attend` can be taken back, so only a new offer ends a loss for good. */
static void follow_loss(struct kz_effect *effect, int64_t now,
                        const struct kz_machine_change *change)
{
    const struct kz_machine_standing *after = &change->after;
    enum kz_favour_outcome outcome = KZ_PASSED_WAITING;
    if (holds_offer(after) || (after->attends != 0 && !effect->is_mover))
        outcome = KZ_PASSED_PLACED;
    else if (after->state == KZ_WITHDRAWN || (after->state == KZ_ENROLLED && after->attends == 0))
        outcome = KZ_PASSED_LEFT;

    if (outcome != effect->child.outcome) effect->ended_at = now;
    effect->child.outcome = outcome;
    if (gets_offer(change)) effect->stage = KZ_LOSS_FINAL;
}

void kz_outcomes_continue(struct kz_outcomes *outcomes, uint32_t old, uint32_t successor)
{
    uint32_t link = kz_application_map_get(&outcomes->newest, old);
    struct kz_effect *oldest = newest_of(outcomes, successor);
    if (link == 0) return;

    while (oldest != NULL && oldest->older != NULL)
        oldest = oldest->older;
    if (oldest == NULL)
        kz_application_map_set(&outcomes->newest, successor, link);
    else
        oldest->older = newest_of(outcomes, old);
    kz_application_map_set(&outcomes->newest, old, 0);
}

/* Records that the expected gain EFFECT has become real by CHANGE. */
static void begin_gain(struct kz_effect *effect, const struct kz_machine *machine,
                       const struct kz_machine_change *change)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    struct kz_queue_view queue = {0};

    (void)kz_machine_territory(machine, change->after.queue.territory, &territory, &policy);
    (void)kz_machine_queue(machine, change->after.queue, &queue);
    effect->stage = KZ_GAIN_HELD;
    effect->child.index = (uint32_t)kz_machine_applied(machine);
    effect->child.time = kz_machine_time(machine);
    effect->was_halted = policy.halted == KZ_SETTING_ON;
    effect->is_unopposed =
        change->after.transfer != 0 &&
        queue.owed + queue.out_of_turn + queue.first_priority + queue.general == 0;
    effect->difference->standing_gains++;
}

void kz_outcomes_take(struct kz_outcomes *outcomes, const struct kz_machine *machine,
                      enum kz_entry_type type, uint32_t compared_at)
{
    struct kz_machine_change change;
    int64_t now = kz_machine_time(machine);
    if (outcomes->effects.used == 0) return;

    for (uint32_t cursor = 0; kz_machine_next_change(machine, &cursor, &change);) {
        if (kz_facts_only_moves_call(&change)) continue;
        for (struct kz_effect *effect = newest_of(outcomes, (uint32_t)change.application);
             effect != NULL; effect = effect->older) {
            if (effect->stage == KZ_GAIN_EXPECTED && effect->difference->index == compared_at &&
                gets_offer(&change))
                begin_gain(effect, machine, &change);
            if (effect->stage == KZ_GAIN_LAPSED && change.after.state == KZ_REFERRED) {
                bool is_new_place = type == KZ_GRANT || type == KZ_CLAIM;
                effect->stage = is_new_place ? KZ_GAIN_GIVEN_UP : KZ_GAIN_HELD;
                effect->difference->standing_gains += !is_new_place;
            }
            if (effect->stage == KZ_GAIN_HELD ||
                (effect->stage == KZ_GAIN_RECORDED && change.after.state != KZ_ENROLLED))
                follow_gain(effect, machine, type, &change);
            if (effect->stage == KZ_LOSS_OPEN) follow_loss(effect, now, &change);
        }
    }
}

static bool has_ended_soon(const struct kz_difference *difference,
                           const struct kz_fact_change *change)
{
    if (change == NULL || change->end_index <= difference->index) return false;
    for (uint32_t i = 0; i < difference->effects.count; i++) {
        const struct kz_effect *effect = difference->effects.items[i];
        if (effect->stage == KZ_GAIN_HELD ||
            (effect->stage < KZ_LOSS_OPEN &&
             change->ended_at - effect->ended_at <= KZ_FAVOUR_SOON_MS))
            return true;
    }
    return false;
}

void kz_outcomes_conclude(struct kz_outcomes *outcomes)
{
    for (uint32_t slot = 0; slot < outcomes->differences.used; slot++) {
        struct kz_difference *difference = kz_table_at(&outcomes->differences, slot);
        for (uint32_t i = 0; i < difference->old_changes.count; i++) {
            const struct kz_fact_change *change = difference->old_changes.items[i];
            if (change->is_indirect) change = change->act->ended_period;
            if (has_ended_soon(difference, change) &&
                (difference->ending == NULL || change->end_index < difference->ending->end_index))
                difference->ending = change;
        }
        if (difference->needs_ending && difference->ending == NULL) difference->acts.count = 0;
    }
}
