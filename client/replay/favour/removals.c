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
    bool has_left = act->type == KZ_LEAVE;
    bool is_without_place =
        has_left || view.state == KZ_WAITING || view.state == KZ_RESTING || view.state == KZ_PAUSED;
    if (!is_without_place || kz_facts_queue(view.queue) != turn->queue) return;

    struct kz_removal removal = {
        kz_outcomes_add(removals->outcomes, act->index, view.queue, act->time), ordinal,
        .kindergarten = kindergarten};
    memcpy(removal.wishes, view.wishes, sizeof removal.wishes);
    struct kz_effect *loss = kz_outcomes_add_effect(removals->outcomes, removal.difference,
                                                    KZ_LOSS_OPEN, turn->application, kindergarten);
    if (has_left) loss->child.outcome = KZ_PASSED_LEFT;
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
        if (turn->queue != queue || !turn->is_granted) continue;
        if (last_given == 0) last_given = turn->index;
        if (!turn->has_lapsed || turn->lost_at < last_given ||
            act->time - turn->time > removals->log->period_ms)
            continue;
        turn->has_lapsed = false;
        left--;
        add_removal(removals, machine, act, ordinal, places->kindergarten);
    }
}

/* If APPLICATION was referred by undoing a lapse (R56), the turn that had lapsed continues. */
static void resume(struct kz_removals *removals, uint32_t application, uint32_t kindergarten)
{
    uint32_t ordinal = kz_application_map_get(&removals->newest, kindergarten);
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
    uint32_t kindergarten = change->after.kindergarten;
    uint32_t application = (uint32_t)change->application;
    uint32_t ordinal = kz_application_map_get(&removals->held, application);
    if (ordinal == 0 && change->after.state == KZ_REFERRED)
        resume(removals, application, kindergarten);
    if (ordinal == 0 || change->after.state == KZ_CALLED) return;

    struct kz_given_turn *turn = turn_at(removals, ordinal);
    if (change->after.transfer != 0) return;
    if (change->after.state == KZ_REFERRED) {
        turn->kindergarten = kindergarten;
        turn->older = kz_application_map_get(&removals->newest, kindergarten);
        kz_application_map_set(&removals->newest, kindergarten, ordinal);
        return;
    }
    kz_application_map_set(&removals->held, application, 0);
    if (change->after.state == KZ_ENROLLED &&
        (change->before.transfer == 0 || change->after.attends == turn->kindergarten)) {
        turn->enrolled_at = entry->time;
        kz_application_map_set(&removals->used, application, ordinal);
        return;
    }
    turn->lost_at = (uint32_t)kz_machine_applied(machine);
    turn->has_lapsed = entry->type == KZ_MORNING;
    if (act == NULL || !turn->is_granted) return;
    if (entry->type == KZ_REVOKE) add_removal(removals, machine, act, ordinal, turn->kindergarten);
    if (entry->type == KZ_RETRACT)
        add_removal(removals, machine, act, ordinal, entry->places.kindergarten);
    if (entry->type == KZ_KINDERGARTEN)
        add_removal(removals, machine, act, ordinal, entry->kindergarten.kindergarten);
}

/* A `leave` soon after the enrolment removes the place. An `attend` within the period takes that
 * back, as when the child only changes its section, and then counts as the enrolment. */
static void follow_attendance(struct kz_removals *removals, const struct kz_machine *machine,
                              const struct kz_act *act)
{
    uint32_t ordinal = kz_application_map_get(&removals->used, act->application);
    if (ordinal == 0) return;
    struct kz_given_turn *turn = turn_at(removals, ordinal);
    if (act->type == KZ_ATTEND && kz_change_log_is_recent(removals->log, turn->leave)) {
        turn->lost_at = 0;
        turn->enrolled_at = act->time;
    }
    if (act->type != KZ_LEAVE || act->time - turn->enrolled_at > KZ_FAVOUR_SOON_MS) return;
    if (turn->leave == NULL) turn->leave = act;
    turn->lost_at = act->index;
    add_removal(removals, machine, act, ordinal, turn->kindergarten);
}

static void add_turn(struct kz_removals *removals, const struct kz_entry *entry,
                     const struct kz_machine_change *change)
{
    bool is_granted = entry->type == KZ_GRANT;
    const struct kz_given_turn turn = {.time = entry->time,
                                       .index = (uint32_t)removals->log->index,
                                       .application = (uint32_t)change->application,
                                       .queue = kz_facts_queue(change->after.queue),
                                       .kindergarten = change->after.transfer != 0
                                                           ? change->after.destination
                                                           : change->after.attends,
                                       .bulletin = is_granted ? (uint32_t)entry->grant.bulletin : 0,
                                       .is_granted = is_granted,
                                       .was_call = change->after.state == KZ_CALLED};
    uint32_t previous = kz_application_map_get(&removals->latest, change->after.queue.territory);
    KZ_ARRAY_PUSH(removals->turns, turn);
    if (previous != 0) turn_at(removals, previous)->later = removals->turns.count;
    kz_application_map_set(&removals->latest, change->after.queue.territory, removals->turns.count);
    kz_application_map_set(&removals->held, turn.application, removals->turns.count);
}

void kz_removals_take(struct kz_removals *removals, const struct kz_machine *machine,
                      const struct kz_entry *entry, const struct kz_act *act)
{
    struct kz_machine_change change;
    enum kz_entry_type type = entry->type;
    if (act != NULL) follow_attendance(removals, machine, act);
    for (uint32_t cursor = 0; kz_machine_next_change(machine, &cursor, &change);) {
        if (change.before.state == change.after.state &&
            change.before.transfer == change.after.transfer)
            continue;
        if (type == KZ_GRANT || (type == KZ_CLAIM && change.before.state != KZ_CALLED) ||
            (type == KZ_TRANSFER && entry->transfer.partner == 0) ||
            (type == KZ_ATTEND && act != NULL))
            add_turn(removals, entry, &change);
        follow(removals, machine, entry, act, &change);
    }
    if (type == KZ_RETRACT && act != NULL) remove_lapsed(removals, machine, &entry->places, act);
}

/* Returns true if TURN got a place that the child of REMOVAL, with its earlier turn LOST, could
 * have had instead. */
static bool is_rival(const struct kz_removal *removal, const struct kz_given_turn *lost,
                     const struct kz_given_turn *turn)
{
    if (!lost->is_granted || !turn->is_granted) return false;
    if (turn->kindergarten == removal->kindergarten) return true;
    bool accepts = lost->was_call;
    for (int i = 0; i < KZ_WISHES_MAX; i++)
        accepts |= removal->wishes[i] == turn->kindergarten;
    return accepts && turn->bulletin == lost->bulletin && lost->leave == NULL;
}

/* Returns the standing turn that gained from REMOVAL, or NULL. After a `leave`, this is the next
 * one that got the place, or another of its bulletin. Otherwise it is the last rival that was given
 * while the removed turn lasted. One that has not gained yet is preferred. */
static struct kz_given_turn *find_kept(const struct kz_removals *removals,
                                       const struct kz_removal *removal)
{
    const struct kz_given_turn *lost = turn_at(removals, removal->turn);
    const struct kz_act *leave = lost->leave;
    struct kz_given_turn *rival = NULL;
    struct kz_given_turn *next = NULL;
    if (leave != NULL && lost->lost_at != removal->difference->index) return NULL;

    for (uint32_t ordinal = lost->later; ordinal != 0;
         ordinal = turn_at(removals, ordinal)->later) {
        struct kz_given_turn *turn = turn_at(removals, ordinal);
        bool is_after = turn->index > (leave == NULL ? lost->lost_at : leave->index);
        bool stands = turn->lost_at == 0 || (leave == NULL && turn->leave != NULL);
        if (is_after && (leave == NULL || turn->time - leave->time > removals->log->period_ms))
            break;
        if (turn->queue != lost->queue || turn->kindergarten == 0 || !stands) continue;
        if (!is_after) {
            bool is_preferred = rival == NULL || turn->gained_in == 0 || rival->gained_in != 0;
            if (is_preferred && is_rival(removal, lost, turn)) rival = turn;
        } else if (turn->application == lost->application) {
            break;
        } else if (turn->kindergarten == removal->kindergarten) {
            if (next == NULL) next = turn;
            if (turn->gained_in == 0 && turn->bulletin == next->bulletin) return turn;
        }
    }
    return next != NULL ? next : rival;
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
                                   kept->application, kept->kindergarten);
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
    kz_application_map_finish(&removals->used);
    kz_application_map_finish(&removals->newest);
    kz_application_map_finish(&removals->latest);
}
