/* SPDX-License-Identifier: Apache-2.0 */
/* The state transitions of applications, and the sorted sets that follow from their states.
 *
 * An application's state determines which sorted sets (state.h) contain it:
 *
 *   state         sets
 *   waiting       the sets of its queue and of each kindergarten that it wants
 *   called        `grants` of the bulletin from which it may choose a place
 *   referred      `referrals` of its territory
 *   paused        `pauses` of its territory
 *   resting       `rests` of its territory, if the rest has an end date
 *   enrolled      if it attends: `children` of its place, and either `children` of its destination
 *                 or the graph of movers
 *   withdrawn     none
 *
 * A referred application is also in `others` of its place, and a called, paused or resting one in
 * `others` of each place that it wants.
 *
 * Code that changes a field by which these sets are sorted must call kz_application_unlink() before
 * the change and kz_application_link() after it. The hash index `child_index` contains all
 * applications that are live or attend a kindergarten.
 */
#include "statemachine/rules/internal.h"

/* For each state, the set of states from which an application may enter it. */
static const uint8_t entered_from[KZ_APPLICATION_STATE_END] = {
    [KZ_WAITING] = KZ_IN_ANY & ~KZ_IN(KZ_WAITING),
    [KZ_CALLED] = KZ_IN(KZ_WAITING),
    [KZ_RESTING] = KZ_IN_LIVE & ~KZ_IN(KZ_RESTING),
    [KZ_REFERRED] = KZ_IN_LIVE & ~KZ_IN(KZ_REFERRED),
    [KZ_PAUSED] = KZ_IN(KZ_REFERRED),
    [KZ_ENROLLED] = KZ_IN(KZ_REFERRED) | KZ_IN(KZ_WAITING) | KZ_IN(KZ_RESTING),
    [KZ_WITHDRAWN] = KZ_IN_LIVE,
};

static void update_attendance_sets(struct kz_machine *machine, uint32_t slot, bool insert)
{
    const struct kz_application *application = kz_application_at(machine, slot);
    struct kz_rank_key key = {0, application->number, slot};
    struct kz_place *place = kz_place_at(machine, application->held);
    KZ_ASSERT(application->state == KZ_ENROLLED && place->queue == application->queue);

    kz_set_change(machine, &place->children[KZ_CHILDREN_ATTENDING], key, insert);
    if (kz_is_in_transfer(application)) {
        struct kz_place *destination = kz_place_at(machine, kz_destination_of(machine, slot));
        kz_set_change(machine, &destination->children[KZ_CHILDREN_ARRIVING], key, insert);
    } else {
        KZ_ASSERT(!kz_is_confirmed(application));
        kz_movers_update_sets(machine, slot, insert);
    }
}

static void update_other_sets(struct kz_machine *machine, uint32_t slot, bool insert)
{
    const struct kz_application *application = kz_application_at(machine, slot);
    struct kz_rank_key key = {0, application->number, slot};

    if (application->state == KZ_REFERRED) {
        kz_set_change(machine, &kz_place_at(machine, application->held)->others, key, insert);
    } else if (kz_is_in(application, KZ_IN(KZ_CALLED) | KZ_IN(KZ_PAUSED) | KZ_IN(KZ_RESTING))) {
        const struct kz_preferences *wishes = kz_preferences_of(machine, slot);
        for (uint32_t i = 0; i < wishes->count; i++)
            kz_set_change(machine, &kz_place_at(machine, wishes->places[i])->others, key, insert);
    }
}

/* Inserts the application into the sorted sets for its current state. If INSERT is false, the
 * application is removed from these sets instead. */
static void update_sets(struct kz_machine *machine, uint32_t slot, bool insert)
{
    const struct kz_application *application = kz_application_at(machine, slot);

    update_other_sets(machine, slot, insert);
    if (application->state == KZ_WAITING) {
        machine->waiting = insert ? machine->waiting + 1 : machine->waiting - 1;
        kz_preferences_update_sets(machine, slot, insert);
    } else if (application->state == KZ_CALLED) {
        struct kz_rank_key key = {application->since, application->number, slot};
        kz_set_change(machine, &kz_bulletin_at(machine, application->held)->grants, key, insert);
    } else if (kz_attends(application)) {
        update_attendance_sets(machine, slot, insert);
    } else if (kz_is_in(application, KZ_IN(KZ_REFERRED) | KZ_IN(KZ_PAUSED)) ||
               application->last_day != 0) {
        struct kz_territory *territory = kz_queue_territory(machine, application->queue);
        struct kz_ranked *sets[KZ_APPLICATION_STATE_END] = {
            [KZ_REFERRED] = &territory->referrals,
            [KZ_PAUSED] = &territory->pauses,
            [KZ_RESTING] = &territory->rests,
        };
        struct kz_rank_key key = {application->last_day, application->number, slot};
        KZ_ASSERT(sets[application->state] != NULL);
        kz_set_change(machine, sets[application->state], key, insert);
    }
}

struct kz_application *kz_application_unlink(struct kz_machine *machine, uint32_t slot)
{
    struct kz_application *application = kz_application_at(machine, slot);
    kz_digest_touch(machine, KZ_OBJECT_APPLICATION, slot, &application->marks);
    update_sets(machine, slot, false);
    kz_queue_schedule_bulletin_check(machine, application->queue);
    return application;
}

void kz_application_link(struct kz_machine *machine, uint32_t slot)
{
    update_sets(machine, slot, true);
}

void kz_application_forget_lapse(struct kz_machine *machine, uint32_t slot)
{
    struct kz_application *application = kz_application_at(machine, slot);
    uint32_t lapse = kz_lapse_find(machine, slot);
    if (lapse == KZ_NO_SLOT || kz_lapse_at(machine, lapse)->is_undone) return;

    kz_digest_touch(machine, KZ_OBJECT_APPLICATION, slot, &application->marks);
    kz_index_remove(&machine->lapse_index, kz_lookup_hash(machine, slot), lapse);
    kz_table_remove(&machine->lapses, lapse);
    application->flags &= (uint8_t)~KZ_FLAG_HAS_LAPSE;
}

void kz_application_move(struct kz_machine *machine, uint32_t slot, struct kz_transition to)
{
    struct kz_application *application = kz_application_unlink(machine, slot);
    KZ_CHECK_RULE(
        kz_is_in(application, to.flags == KZ_FLAG_OWED ? KZ_IN_LIVE : entered_from[to.state]));
    KZ_ASSERT(!kz_attends(application));

    application->state = to.state;
    application->flags =
        (application->flags & (KZ_FLAG_HAS_PREFERENCES | KZ_FLAG_HAS_LAPSE)) | to.flags;
    application->held = to.held;
    application->since = to.since;
    application->last_day = to.last_day;
    if (kz_is_in(application, KZ_IN(KZ_REFERRED) | KZ_IN_ENDED))
        kz_application_forget_lapse(machine, slot);
    kz_application_link(machine, slot);
}

void kz_application_enter(struct kz_machine *machine, uint32_t slot, uint8_t state)
{
    KZ_ASSERT(state == KZ_WAITING || state == KZ_RESTING);
    kz_application_move(machine, slot, (struct kz_transition){.state = state});
}

void kz_application_owe(struct kz_machine *machine, uint32_t slot)
{
    kz_application_move(machine, slot, (struct kz_transition){KZ_WAITING, .flags = KZ_FLAG_OWED});
}

void kz_application_end(struct kz_machine *machine, uint32_t slot, uint8_t state)
{
    KZ_ASSERT(state == KZ_ENROLLED || state == KZ_WITHDRAWN);
    const struct kz_application *application = kz_application_at(machine, slot);
    kz_application_move(machine, slot, (struct kz_transition){.state = state});
    kz_preferences_remove_wishes(machine, slot);
    kz_index_remove(&machine->child_index, kz_id_hash(machine, application->child), slot);
}

void kz_application_ready(struct kz_machine *machine, uint32_t slot)
{
    KZ_ASSERT(kz_application_at(machine, slot)->state == KZ_RESTING);
    kz_application_enter(machine, slot, KZ_WAITING);
    kz_application_at(machine, slot)->unused = 0;
}

void kz_application_start_attending(struct kz_machine *machine, uint32_t slot, uint32_t place)
{
    struct kz_application *application = kz_application_unlink(machine, slot);
    KZ_ASSERT(application->state == KZ_ENROLLED && !kz_attends(application));
    /* A child attends at most one kindergarten for each territory and kind (R42). */
    struct kz_index_search search;
    uint32_t other =
        kz_child_find(machine, kz_child_key_of(machine, slot), KZ_MATCH_ATTENDS, &search);
    KZ_ASSERT(other == KZ_NO_SLOT);

    application->flags |= KZ_FLAG_ATTENDS;
    application->held = place;
    kz_index_add_at(&machine->child_index, &search, slot);
    kz_application_link(machine, slot);
}

void kz_application_stop_attending(struct kz_machine *machine, uint32_t slot)
{
    struct kz_application *application = kz_application_unlink(machine, slot);
    KZ_ASSERT(kz_attends(application) && !kz_is_in_transfer(application));

    kz_preferences_remove_wishes(machine, slot);
    application->flags &= (uint8_t)~KZ_FLAG_ATTENDS;
    application->held = 0;
    kz_index_remove(&machine->child_index, kz_id_hash(machine, application->child), slot);
    kz_application_link(machine, slot);
}

/* Counts one more occasion on which the family was offered a place and did not use it (R27). */
void kz_application_count_unused(struct kz_machine *machine, uint32_t slot)
{
    struct kz_application *application = kz_application_at(machine, slot);
    kz_digest_touch(machine, KZ_OBJECT_APPLICATION, slot, &application->marks);
    if (application->unused < KZ_UNUSED_MAX) application->unused++;
}

uint8_t kz_state_after_unused(const struct kz_machine *machine,
                              const struct kz_application *application)
{
    int32_t limit = kz_queue_territory(machine, application->queue)->policy.unused_limit;
    return limit != 0 && application->unused >= limit ? KZ_RESTING : KZ_WAITING;
}

void kz_application_wait_or_rest(struct kz_machine *machine, uint32_t slot)
{
    kz_application_enter(machine, slot,
                         kz_state_after_unused(machine, kz_application_at(machine, slot)));
}
