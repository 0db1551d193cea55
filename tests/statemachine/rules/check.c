/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/statemachine/rules/check.h"

#include "statemachine/rules/internal.h"
#include "statemachine/rules/state_check.h"
#include "tests/statemachine/containers/check.h"
#include "tests/statemachine/rules/check_transfers.h"

#include <stdlib.h>
#include <string.h>

/* Counts of what stands in each set, to be compared with the sets' own. */
struct counts {
    uint64_t waiting;
    uint64_t called;
    uint64_t referred;
    uint64_t paused;
    uint64_t live;
};

static bool stands_in(const struct kz_ranked_pool *pool, const struct kz_ranked *set,
                      struct kz_rank_key key)
{
    uint32_t rank = kz_ranked_rank(pool, set, key);
    if (rank >= set->count) return false;
    struct kz_rank_key found = kz_ranked_at(pool, set, rank);
    return found.applied_at == key.applied_at && found.number == key.number &&
           found.slot == key.slot;
}

/* Among those with wishes or without, and among those who want each place that it wishes. */
static bool waits_where_it_should(const struct kz_machine *machine, uint32_t slot)
{
    const struct kz_application *it = kz_application_at(machine, slot);
    const struct kz_queue *queue = kz_queue_at(machine, it->queue);
    const struct kz_preferences *plan = kz_preferences_of(machine, slot);
    bool wishes = plan->count > 0;
    unsigned set = kz_queue_set(it);
    struct kz_rank_key key = kz_queue_key(it, slot);

    if (!stands_in(machine->ranks, &queue->waiting[set], key)) return false;
    if (stands_in(machine->ranks, &queue->wishing[set], key) != wishes) return false;
    for (uint32_t i = 0; wishes && i < plan->count; i++) {
        const struct kz_place *place = kz_place_at(machine, plan->places[i]);
        if (place->queue != it->queue) return false;
        if (!stands_in(machine->ranks, &place->wanted[set], key)) return false;
    }
    return true;
}

/* state.h's invariant 3. */
static bool stands_where_it_should(const struct kz_machine *machine, uint32_t slot,
                                   struct counts *counts)
{
    const struct kz_application *it = kz_application_at(machine, slot);
    const struct kz_queue *queue = kz_queue_at(machine, it->queue);
    const struct kz_territory *territory = kz_territory_at(machine, queue->territory);
    bool owed = (it->flags & KZ_FLAG_OWED) != 0;
    struct kz_rank_key by_day = {it->last_day, it->number, slot};
    struct kz_rank_key by_grant = {it->since, it->number, slot};

    counts->live += kz_is_live_or_attends(it);
    if (owed && it->state != KZ_WAITING) return false;
    if (it->marks != 0 || kz_slot_map_find(machine, it->number) != slot) return false;
    switch (it->state) {
    case KZ_WAITING: counts->waiting++; return waits_where_it_should(machine, slot);
    case KZ_CALLED:
        counts->called++;
        return kz_bulletin_at(machine, it->held)->queue == it->queue &&
               stands_in(machine->ranks, &kz_bulletin_at(machine, it->held)->grants, by_grant);
    case KZ_REFERRED:
        counts->referred++;
        return stands_in(machine->ranks, &territory->referrals, by_day);
    case KZ_PAUSED: counts->paused++; return stands_in(machine->ranks, &territory->pauses, by_day);
    default: return true;
    }
}

static const char *check_bulletin(const struct kz_machine *machine, uint32_t slot)
{
    const struct kz_bulletin *bulletin = kz_bulletin_at(machine, slot);
    uint64_t waited_for = (uint64_t)bulletin->grants.count + bulletin->calls_due;
    uint64_t free = 0;
    for (uint32_t rank = 0; rank < bulletin->shares.count; rank++)
        free += kz_share_at(machine, kz_slot_at(machine, &bulletin->shares, rank))->free;
    if (free != bulletin->free) return "a bulletin's free places are not its shares'";
    if (waited_for > free) return "more grants and calls due than free places";
    if (bulletin->stage == KZ_PUBLISHED && waited_for > 0) return "calls before the morning";
    bool can_be_held = machine->rules >= KZ_RULES_WITH_HOLDING && free > 0;
    if (bulletin->stage == KZ_PRIORITY && waited_for == 0 && !can_be_held)
        return "nobody is waited for (R25a)";
    if (bulletin->stage == KZ_ENDED) return "an ended bulletin stays";
    return NULL;
}

static const char *check_queues(const struct kz_machine *machine, struct counts *found)
{
    uint32_t calling = 0;
    for (uint32_t slot = 0; slot < machine->queues.used; slot++) {
        const struct kz_queue *queue = kz_queue_at(machine, slot);
        uint32_t calls_due = 0;
        for (uint32_t rank = 0; rank < queue->bulletins.count; rank++) {
            uint32_t at = kz_slot_at(machine, &queue->bulletins, rank);
            const struct kz_bulletin *bulletin = kz_bulletin_at(machine, at);
            const char *wrong = check_bulletin(machine, at);
            if (wrong != NULL) return wrong;
            found->called += bulletin->grants.count;
            calls_due += bulletin->calls_due;
        }
        found->waiting += kz_waiting_count(queue);
        calling += calls_due > 0 || kz_queue_has_sought_places(machine, queue);
        if (calls_due != queue->calls_due) return "a queue's calls due are not its bulletins'";
        if (calls_due > 0 && kz_waiting_count(queue) == 0) return "calls due and nobody waits";
    }
    return calling == machine->calling.count ? NULL : "the calling queues are not those";
}

static const char *check_actors(const struct kz_machine *machine)
{
    for (uint32_t slot = 0; slot < machine->actors.used; slot++) {
        struct kz_rank_key key = kz_actor_key(machine, slot);
        if (!stands_in(machine->ranks, &machine->key_order, key))
            return "an actor does not stand where its key says";
    }
    return machine->key_order.count == machine->actors.count ? NULL
                                                             : "the keys are not the actors'";
}

static const char *check_sets(const struct kz_machine *machine)
{
    struct counts counted = {0};
    struct counts found = {0};
    for (uint32_t slot = 0; slot < machine->applications.used; slot++)
        if (!stands_where_it_should(machine, slot, &counted))
            return "an application does not stand where its state says";
    const char *wrong = check_queues(machine, &found);
    if (wrong != NULL) return wrong;
    for (uint32_t slot = 0; slot < machine->territories.used; slot++) {
        found.referred += kz_territory_at(machine, slot)->referrals.count;
        found.paused += kz_territory_at(machine, slot)->pauses.count;
    }
    if (counted.waiting != found.waiting) return "the queues hold others than the waiting";
    if (counted.called != found.called) return "bulletins hold others than the called";
    if (counted.referred != found.referred) return "territories hold others than the referred";
    if (counted.paused != found.paused) return "territories hold others than the paused";
    if (counted.live != machine->child_index.count)
        return "the children are not the live and the attending ones";
    return NULL;
}

/* state.h's invariant 5, and no place is wanted by more than wish it. */
static const char *check_plans(const struct kz_machine *machine)
{
    uint32_t plans = 0;
    uint64_t wishes = 0;
    uint64_t wanted = 0;
    for (uint32_t slot = 0; slot < machine->applications.used; slot++) {
        const struct kz_preferences *plan = kz_preferences_of(machine, slot);
        if (kz_preferences_find(machine, slot) == KZ_NO_SLOT) continue;
        plans++;
        if (plan->count == 0 && plan->twin == 0) return "a plan says nothing";
        if (kz_application_at(machine, slot)->state == KZ_WAITING) wishes += plan->count;
    }
    for (uint32_t slot = 0; slot < machine->places.used; slot++) {
        for (int set = 0; set < KZ_WAITING_SETS; set++)
            wanted += kz_place_at(machine, slot)->wanted[set].count;
    }
    if (plans != machine->preferences.count) return "the plans are not the applications'";
    return wishes == wanted ? NULL : "places are wanted by others than those who wait";
}

/* Checks state.h's invariant 7, and the states in which a lapse can be remembered (R56). */
static const char *check_lapses(const struct kz_machine *machine)
{
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < machine->applications.used; slot++) {
        const struct kz_application *application = kz_application_at(machine, slot);
        if ((application->flags & KZ_FLAG_HAS_LAPSE) == 0) continue;
        if (machine->rules < KZ_RULES_WITH_RENEWAL) return "a lapse is recorded before version 6";
        uint32_t found = kz_lapse_find(machine, slot);
        if (found == KZ_NO_SLOT) return "the record of a lapse is missing";
        count++;

        const struct kz_lapse *lapse = kz_lapse_at(machine, found);
        if (lapse->is_undone) continue;
        if (kz_is_in(application, KZ_IN(KZ_REFERRED) | KZ_IN_ENDED))
            return "a referred or ended application remembers a lapse";
        if (lapse->date > kz_queue_territory(machine, application->queue)->last_morning)
            return "a lapse is later than its territory's last morning";
    }
    bool is_complete = count == machine->lapses.count && count == machine->lapse_index.count;
    return is_complete ? NULL : "a lapse belongs to no application";
}

/* Aborts in kz_ranked_check() if a set is damaged. */
static void check_trees(const struct kz_machine *machine)
{
    const struct kz_ranked *orders[] = {&machine->territory_order, &machine->queue_order,
                                        &machine->calling};

    for (size_t i = 0; i < sizeof orders / sizeof *orders; i++)
        kz_ranked_check(machine->ranks, orders[i]);
    for (uint32_t slot = 0; slot < machine->territories.used; slot++) {
        kz_ranked_check(machine->ranks, &kz_territory_at(machine, slot)->places);
        kz_ranked_check(machine->ranks, &kz_territory_at(machine, slot)->bulletins);
        kz_ranked_check(machine->ranks, &kz_territory_at(machine, slot)->referrals);
        kz_ranked_check(machine->ranks, &kz_territory_at(machine, slot)->pauses);
    }
    for (uint32_t slot = 0; slot < machine->queues.used; slot++) {
        for (uint32_t set = 0; set < KZ_WAITING_SETS; set++) {
            kz_ranked_check(machine->ranks, &kz_queue_at(machine, slot)->waiting[set]);
            kz_ranked_check(machine->ranks, &kz_queue_at(machine, slot)->wishing[set]);
        }
    }
    for (uint32_t slot = 0; slot < machine->places.used; slot++) {
        for (uint32_t set = 0; set < KZ_WAITING_SETS; set++)
            kz_ranked_check(machine->ranks, &kz_place_at(machine, slot)->wanted[set]);
    }
}

/* R8: a position is the place in the order of calling. */
static const char *check_positions(const struct kz_machine *machine)
{
    for (uint32_t slot = 0; slot < machine->queues.used; slot++) {
        struct kz_queue_id id = kz_queue_at(machine, slot)->id;
        uint64_t number = 0;
        for (uint32_t position = 1; kz_machine_queue_order(machine, id, position, &number, 1) == 1;
             position++) {
            struct kz_application_view view;
            if (!kz_machine_application(machine, number, &view) || view.position != position)
                return "the order of calling is not the order of positions";
        }
    }
    return NULL;
}

/* Places in, places out: none is in two counts, none is open in a queue's sum alone. */
static const char *check_open(const struct kz_machine *machine)
{
    for (uint32_t slot = 0; slot < machine->queues.used; slot++) {
        uint64_t open = 0;
        uint32_t sought = 0;
        for (uint32_t at = 0; at < machine->places.used; at++) {
            const struct kz_place *place = kz_place_at(machine, at);
            if (place->queue != slot) continue;
            open += place->open;
            sought += place->open > 0 && kz_place_is_wanted(place);
        }
        if (sought != kz_queue_at(machine, slot)->sought.count)
            return "the sought places are not the open ones that somebody wishes";
        if (open != kz_queue_at(machine, slot)->open) return "a queue's open places are others";
    }
    return NULL;
}

struct link_sum {
    uint64_t kindergarten;
    uint64_t sum; /* The sum of a hash of each pair of a kindergarten and an application. */
};

static void add_link(void *context, uint64_t number)
{
    struct link_sum *links = context;
    if (links->kindergarten != 0)
        links->sum += kz_hash64(&number, sizeof number, links->kindergarten);
}

/* Compares kz_machine_visit_linked() with a scan of all applications. */
static const char *check_links(const struct kz_machine *machine)
{
    struct link_sum visited = {0};
    struct link_sum scanned = {0};
    struct kz_application_view view;

    for (uint32_t slot = 0; slot < machine->kindergartens.used; slot++) {
        visited.kindergarten = kz_kindergarten_at(machine, slot)->number;
        kz_machine_visit_linked(machine, (uint32_t)visited.kindergarten, add_link, &visited);
    }
    for (uint32_t slot = 0; slot < machine->applications.used; slot++) {
        (void)kz_machine_application(machine, kz_application_at(machine, slot)->number, &view);
        uint32_t linked[3 + KZ_WISHES_MAX] = {view.kindergarten, view.attends, view.destination};
        if (view.kindergarten == 0 && view.destination == 0)
            memcpy(linked + 3, view.wishes, sizeof view.wishes);
        for (size_t i = 0; i < sizeof linked / sizeof linked[0]; i++) {
            scanned.kindergarten = linked[i];
            add_link(&scanned, view.number);
        }
    }
    return visited.sum == scanned.sum ? NULL : "a kindergarten has the wrong linked applications";
}

const char *kz_check(const struct kz_machine *machine)
{
    check_trees(machine);
    const char *wrong = kz_machine_is_intact(machine) ? NULL : "the state check fails";
    if (wrong == NULL) wrong = check_sets(machine);
    if (wrong == NULL) wrong = check_plans(machine);
    if (wrong == NULL) wrong = check_lapses(machine);
    if (wrong == NULL) wrong = check_actors(machine);
    if (wrong == NULL) wrong = check_positions(machine);
    if (wrong == NULL) wrong = check_open(machine);
    if (wrong == NULL) wrong = check_links(machine);
    if (wrong == NULL) wrong = kz_check_transfers(machine);
    return wrong;
}
