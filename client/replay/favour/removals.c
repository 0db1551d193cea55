/* SPDX-License-Identifier: Apache-2.0 */
/* Follows each grant, and pairs the removed places with later grants that stand. */
#include "client/replay/favour/removals.h"

static struct kz_given_turn *turn_at(const struct kz_removals *removals, uint32_t ordinal)
{
    return &removals->turns.items[ordinal - 1];
}

static void add_removal(struct kz_removals *removals, const struct kz_machine *machine,
                        const struct kz_act *act, uint32_t ordinal, uint32_t kindergarten)
{
    struct kz_application_view view = {0};
    const struct kz_given_turn *turn = turn_at(removals, ordinal);
    (void)kz_machine_application(machine, turn->application, &view);
    bool is_without_place =
        view.state == KZ_WAITING || view.state == KZ_RESTING || view.state == KZ_PAUSED;
    if (!is_without_place || kz_facts_queue(view.queue) != turn->queue) return;

    const struct kz_removal removal = {
        kz_outcomes_add(removals->outcomes, act->index, view.queue, act->time), ordinal,
        kindergarten};
    struct kz_effect *loss = kz_outcomes_add_effect(removals->outcomes, removal.difference,
                                                    KZ_LOSS_OPEN, turn->application, kindergarten);
    loss->is_direct = true;
    loss->was_referred = turn->kindergarten != 0;
    KZ_ARRAY_PUSH(removal.difference->acts, act);
    KZ_ARRAY_PUSH(removals->list, removal);
}

/* A `retract` removes the places of the referrals that lapsed after the last one was given. */
static void remove_lapsed(struct kz_removals *removals, const struct kz_machine *machine,
                          const struct kz_places_fields *places, const struct kz_act *act)
{
    uint32_t queue = kz_facts_queue((struct kz_queue_id){0, places->birth_year, places->kind});
    uint32_t ordinal = kz_application_map_get(&removals->newest, places->kindergarten);
    uint32_t last_given = 0;
    for (int32_t left = places->places; left > 0 && ordinal != 0;
         ordinal = turn_at(removals, ordinal)->older) {
        struct kz_given_turn *turn = turn_at(removals, ordinal);
        if (turn->queue != queue) continue;
        if (last_given == 0) last_given = turn->index;
        if (!turn->has_lapsed || turn->lost_at < last_given ||
            act->time - turn->time > removals->log->period_ms)
            continue;
        turn->has_lapsed = false;
        left--;
        add_removal(removals, machine, act, ordinal, places->kindergarten);
    }
}

/* If APPLICATION was referred by undoing a lapse (R56), the turn that had lapsed continues. A
 * claim without a call is the only other referral that follows no turn, and it has no grant. */
static void resume(struct kz_removals *removals, const struct kz_machine *machine,
                   uint32_t application)
{
    struct kz_application_view view;

    if (!kz_machine_application(machine, application, &view) || !view.by_grant) return;
    uint32_t ordinal = kz_application_map_get(&removals->newest, view.kindergarten);
    while (ordinal != 0 && turn_at(removals, ordinal)->application != application)
        ordinal = turn_at(removals, ordinal)->older;
    if (ordinal == 0 || !turn_at(removals, ordinal)->has_lapsed) return;
    turn_at(removals, ordinal)->has_lapsed = false;
    turn_at(removals, ordinal)->lost_at = 0;
    kz_application_map_set(&removals->held, application, ordinal);
}

static void follow(struct kz_removals *removals, const struct kz_machine *machine,
                   const struct kz_entry *entry, const struct kz_act *act,
                   const struct kz_machine_change *change)
{
    struct kz_application_view view = {0};
    uint32_t application = (uint32_t)change->application;
    uint32_t ordinal = kz_application_map_get(&removals->held, application);
    if (ordinal == 0 && change->after.state == KZ_REFERRED) resume(removals, machine, application);
    if (ordinal == 0 || change->after.state == KZ_CALLED) return;

    struct kz_given_turn *turn = turn_at(removals, ordinal);
    if (change->after.state == KZ_REFERRED) {
        (void)kz_machine_application(machine, application, &view);
        turn->kindergarten = view.kindergarten;
        turn->older = kz_application_map_get(&removals->newest, view.kindergarten);
        kz_application_map_set(&removals->newest, view.kindergarten, ordinal);
        return;
    }
    kz_application_map_set(&removals->held, application, 0);
    if (change->after.state == KZ_ENROLLED) return;
    turn->lost_at = (uint32_t)kz_machine_applied(machine);
    turn->has_lapsed = entry->type == KZ_MORNING;
    if (act == NULL) return;
    if (entry->type == KZ_REVOKE) add_removal(removals, machine, act, ordinal, turn->kindergarten);
    if (entry->type == KZ_RETRACT)
        add_removal(removals, machine, act, ordinal, entry->places.kindergarten);
    if (entry->type == KZ_KINDERGARTEN)
        add_removal(removals, machine, act, ordinal, entry->kindergarten.kindergarten);
}

void kz_removals_take(struct kz_removals *removals, const struct kz_machine *machine,
                      const struct kz_entry *entry, const struct kz_act *act)
{
    struct kz_machine_change change;
    for (uint32_t cursor = 0; kz_machine_next_change(machine, &cursor, &change);) {
        if (change.before.state == change.after.state) continue;
        if (entry->type == KZ_GRANT) {
            const struct kz_given_turn turn = {entry->time, (uint32_t)kz_machine_applied(machine),
                                               (uint32_t)change.application,
                                               .queue = kz_facts_queue(change.after.queue)};
            KZ_ARRAY_PUSH(removals->turns, turn);
            kz_application_map_set(&removals->held, turn.application, removals->turns.count);
        }
        follow(removals, machine, entry, act, &change);
    }
    if (entry->type == KZ_RETRACT && act != NULL)
        remove_lapsed(removals, machine, &entry->places, act);
}

/* Returns the last standing turn that was given while the removed one lasted, or NULL. One that has
 * not gained yet is preferred. */
static struct kz_given_turn *find_kept(const struct kz_removals *removals,
                                       const struct kz_removal *removal)
{
    const struct kz_given_turn *lost = turn_at(removals, removal->turn);
    struct kz_given_turn *best = NULL;
    for (uint32_t ordinal = kz_application_map_get(&removals->newest, removal->kindergarten);
         ordinal != 0; ordinal = turn_at(removals, ordinal)->older) {
        struct kz_given_turn *turn = turn_at(removals, ordinal);
        if (turn->queue != lost->queue || turn->lost_at != 0 || turn->index < lost->index ||
            turn->index > lost->lost_at)
            continue;
        bool is_new = turn->gained_in == 0;
        if (best == NULL || (is_new == (best->gained_in == 0) ? turn->index > best->index : is_new))
            best = turn;
    }
    return best;
}

static int by_later_turn(const void *left, const void *right)
{
    return kz_array_order(((const struct kz_removal *)right)->turn,
                          ((const struct kz_removal *)left)->turn);
}

void kz_removals_conclude(struct kz_removals *removals)
{
    KZ_ARRAY_SORT(removals->list, by_later_turn);
    for (uint32_t i = 0; i < removals->list.count; i++) {
        const struct kz_removal *removal = &removals->list.items[i];
        const struct kz_act *act = removal->difference->acts.items[0];
        struct kz_given_turn *kept = find_kept(removals, removal);
        removal->difference->acts.count = 0; /* It counts only if it gets a gain of its own. */
        if (kept == NULL) continue;

        struct kz_difference *other =
            kept->gained_in == 0 ? NULL : removals->list.items[kept->gained_in - 1].difference;
        if (other != NULL && other->acts.items[0]->author == act->author) {
            KZ_ARRAY_PUSH(other->acts, act);
            KZ_ARRAY_PUSH(other->effects, removal->difference->effects.items[0]);
            continue;
        }
        struct kz_effect *gain =
            kz_outcomes_add_effect(removals->outcomes, removal->difference, KZ_GAIN_FINAL,
                                   kept->application, removal->kindergarten);
        KZ_ARRAY_PUSH(removal->difference->acts, act);
        gain->child.index = kept->index;
        gain->child.time = kept->time;
        kept->gained_in = i + 1;
    }
}

void kz_removals_finish(struct kz_removals *removals)
{
    free(removals->turns.items);
    free(removals->list.items);
    kz_application_map_finish(&removals->held);
    kz_application_map_finish(&removals->newest);
}
