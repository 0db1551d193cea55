/* SPDX-License-Identifier: Apache-2.0 */
/* Recomputes by brute force what the state machine maintains incrementally for version 5 of the
 * rules: the children of each place, the transfers, and the graph of movers. The invariants are
 * listed in state.h, transfers.c and mover_graph.c. */
#include "tests/statemachine/rules/check_transfers.h"

#include "statemachine/rules/internal.h"
#include "tests/statemachine/containers/check.h"

/* Sizes that are computed twice: from the applications, and from the sets that list them. */
struct sizes {
    uint64_t children[KZ_CHILDREN_END];
    uint64_t edge_movers;
    uint64_t transfers;
    uint64_t rests;
};

static bool contains(const struct kz_machine *machine, const struct kz_ranked *set,
                     struct kz_rank_key key)
{
    struct kz_rank_key found;
    uint32_t rank = kz_ranked_rank(machine->ranks, set, key);
    return kz_ranked_read(machine->ranks, set, rank, &found, 1) == 1 &&
           found.applied_at == key.applied_at && found.number == key.number &&
           found.slot == key.slot;
}

static bool is_open(const struct kz_machine *machine, uint32_t place)
{
    return kz_place_kindergarten(machine, place)->fields.open;
}

/* Returns the edge FROM → TO, or NULL if there is none. */
static const struct kz_edge *edge_between(const struct kz_machine *machine, uint32_t from,
                                          uint32_t to)
{
    const struct kz_ranked *edges = &kz_place_at(machine, from)->edges_out;
    for (uint32_t rank = 0; rank < edges->count; rank++) {
        const struct kz_edge *edge = kz_edge_at(machine, kz_slot_at(machine, edges, rank));
        if (edge->to == to) return edge;
    }
    return NULL;
}

/* ---- Applications ---- */

static const char *check_mover(const struct kz_machine *machine, uint32_t slot, struct sizes *sizes)
{
    const struct kz_application *mover = kz_application_at(machine, slot);
    const struct kz_preferences *wishes = kz_preferences_of(machine, slot);
    struct kz_rank_key key = {mover->since, mover->number, slot};

    if (kz_is_confirmed(mover)) return "an application is confirmed outside a transfer";
    for (uint32_t i = 0; i < wishes->count; i++) {
        const struct kz_place *place = kz_place_at(machine, wishes->places[i]);
        const struct kz_edge *edge = edge_between(machine, mover->held, wishes->places[i]);
        if (!contains(machine, &place->children[KZ_CHILDREN_WISHING], key))
            return "a mover is not listed by a place that it wishes";
        if (edge == NULL || !contains(machine, &edge->movers, key))
            return "a mover is not on the edge of one of its wishes";
    }
    sizes->children[KZ_CHILDREN_WISHING] += wishes->count;
    sizes->edge_movers += wishes->count;
    return NULL;
}

static const char *check_transfer(const struct kz_machine *machine, uint32_t slot)
{
    const struct kz_transfer *transfer = kz_transfer_at(machine, slot);
    uint32_t queue = kz_application_at(machine, transfer->members[0])->queue;
    struct kz_rank_key key = {transfer->last_day, transfer->index, slot};
    uint32_t confirmed = 0;

    if (!contains(machine, &kz_queue_territory(machine, queue)->transfers, key))
        return "a transfer is not listed by its territory";
    for (uint32_t i = 0; i < transfer->count; i++) {
        const struct kz_application *member = kz_application_at(machine, transfer->members[i]);
        uint32_t next = transfer->members[(i + 1) % transfer->count];
        if (!kz_is_in_transfer(member) || member->transfer != slot || member->queue != queue)
            return "a transfer names an application that is not in it";
        if (!is_open(machine, transfer->destinations[i])) return "a destination is closed";
        if (transfer->count > 1 &&
            transfer->destinations[i] != kz_application_at(machine, next)->held)
            return "an exchange does not conserve places";
        confirmed += kz_is_confirmed(member);
    }
    return confirmed < transfer->count ? NULL : "a confirmed transfer was not completed";
}

static const char *check_attending(const struct kz_machine *machine, uint32_t slot,
                                   struct sizes *sizes)
{
    const struct kz_application *child = kz_application_at(machine, slot);
    const struct kz_place *place = kz_place_at(machine, child->held);
    struct kz_rank_key key = {0, child->number, slot};

    sizes->children[KZ_CHILDREN_ATTENDING]++;
    if (child->state != KZ_ENROLLED) return "an application attends, but is not enrolled";
    if (!contains(machine, &place->children[KZ_CHILDREN_ATTENDING], key))
        return "a child is not listed by the place that it attends";
    if (kz_child_find(machine, kz_child_key_of(machine, slot), KZ_MATCH_ATTENDS, NULL) !=
        KZ_NO_SLOT)
        return "a child attends two kindergartens";
    if (!kz_is_in_transfer(child)) return check_mover(machine, slot, sizes);

    const struct kz_place *destination = kz_place_at(machine, kz_destination_of(machine, slot));
    sizes->children[KZ_CHILDREN_ARRIVING]++;
    sizes->transfers += kz_transfer_of(machine, slot)->members[0] == slot;
    if (!contains(machine, &destination->children[KZ_CHILDREN_ARRIVING], key))
        return "a member is not listed by its destination";
    return check_transfer(machine, child->transfer);
}

static const char *check_application(const struct kz_machine *machine, uint32_t slot,
                                     struct sizes *sizes)
{
    const struct kz_application *child = kz_application_at(machine, slot);
    struct kz_rank_key key = {child->last_day, child->number, slot};

    if (kz_attends(child)) return check_attending(machine, slot, sizes);
    if (kz_is_in_transfer(child) || kz_is_confirmed(child))
        return "a member attends no kindergarten";
    if (!kz_is_in(child, KZ_IN_LIVE) && kz_preferences_of(machine, slot)->count > 0)
        return "an application that has ended keeps its wishes";
    if (child->state != KZ_RESTING || child->last_day == 0) return NULL;

    sizes->rests++;
    return contains(machine, &kz_queue_territory(machine, child->queue)->rests, key)
               ? NULL
               : "a rest with an end date is not listed by its territory";
}

/* ---- The graph of movers ---- */

/* Returns the number of pairs and rings of open kindergartens that contain EDGE. */
static uint32_t count_cycles(const struct kz_machine *machine, const struct kz_edge *edge)
{
    if (!is_open(machine, edge->from) || !is_open(machine, edge->to)) return 0;

    uint32_t cycles = edge_between(machine, edge->to, edge->from) != NULL;
    for (uint32_t via = 0; via < machine->places.used; via++)
        cycles += is_open(machine, via) && edge_between(machine, edge->to, via) != NULL &&
                  edge_between(machine, via, edge->from) != NULL;
    return cycles;
}

/* Returns true if SET lists SLOT by EXPECTED_ORDER or, if that is 0, does not list it. */
static bool is_listed_correctly(const struct kz_machine *machine, const struct kz_ranked *set,
                                uint32_t slot, uint32_t listed_order, uint32_t expected_order)
{
    struct kz_rank_key key = {listed_order, slot, slot};
    return listed_order == expected_order && contains(machine, set, key) == (listed_order != 0);
}

static const char *check_place(const struct kz_machine *machine, uint32_t slot, struct sizes *sizes,
                               uint64_t *listed)
{
    const struct kz_place *place = kz_place_at(machine, slot);
    const struct kz_queue *queue = kz_queue_at(machine, place->queue);
    const struct kz_ranked *movers = &place->children[KZ_CHILDREN_WISHING];

    for (int group = 0; group < KZ_CHILDREN_END; group++) {
        kz_ranked_check(machine->ranks, &place->children[group]);
        sizes->children[group] += place->children[group].count;
    }
    if (!is_listed_correctly(machine, &queue->singles, slot, place->listed_order,
                             place->open > 0 ? kz_first_order(machine, movers) : 0))
        return "the singles are not the open places that a mover wishes";
    *listed += place->listed_order != 0;

    for (uint32_t rank = 0; rank < place->edges_out.count; rank++) {
        uint32_t at = kz_slot_at(machine, &place->edges_out, rank);
        const struct kz_edge *edge = kz_edge_at(machine, at);
        struct kz_rank_key key = {slot, 0, at};
        if (edge->from != slot || edge->movers.count == 0 ||
            !contains(machine, &kz_place_at(machine, edge->to)->edges_in, key))
            return "an edge has no mover, or is not listed at both ends";
        if (edge->cycles != count_cycles(machine, edge)) return "an edge miscounts its cycles";
        if (!is_listed_correctly(machine, &queue->exchanges, at, edge->listed_order,
                                 edge->cycles > 0 ? kz_first_order(machine, &edge->movers) : 0))
            return "the exchanges are not the edges that are in a cycle";
        sizes->edge_movers += edge->movers.count;
        *listed += edge->listed_order != 0;
    }
    return NULL;
}

/* LISTED is the number of places and edges that are candidates for a transfer. */
static const char *check_queues(const struct kz_machine *machine, uint64_t listed)
{
    uint32_t transferring = 0;
    for (uint32_t slot = 0; slot < machine->queues.used; slot++) {
        const struct kz_queue *queue = kz_queue_at(machine, slot);
        const struct kz_policy_fields *policy = &kz_queue_territory(machine, slot)->policy;
        uint32_t candidates = queue->singles.count + queue->exchanges.count;
        bool is_due = candidates > 0 && !queue->is_calling && policy->transfers == KZ_SETTING_ON &&
                      policy->halted != KZ_SETTING_ON;
        if (is_due != queue->is_transferring) return "a queue is wrong about its due transfer";
        transferring += is_due;
        listed -= candidates;
    }
    if (listed != 0) return "a queue lists a candidate that does not exist";
    return transferring == machine->transferring.count ? NULL : "the transferring queues differ";
}

static const char *compare_sizes(const struct kz_machine *machine, const struct sizes *expected,
                                 const struct sizes *found)
{
    for (int group = 0; group < KZ_CHILDREN_END; group++)
        if (expected->children[group] != found->children[group])
            return "the places list other children than they have";
    if (expected->edge_movers != found->edge_movers) return "the edges list other movers";
    if (expected->transfers != found->transfers || found->transfers != machine->transfers.count)
        return "a transfer has no members";
    return expected->rests == found->rests ? NULL : "the territories list other rests";
}

const char *kz_check_transfers(const struct kz_machine *machine)
{
    struct sizes expected = {0};
    struct sizes found = {0};
    uint64_t listed = 0;
    const char *wrong = NULL;

    for (uint32_t slot = 0; wrong == NULL && slot < machine->applications.used; slot++)
        wrong = check_application(machine, slot, &expected);
    for (uint32_t slot = 0; wrong == NULL && slot < machine->places.used; slot++)
        wrong = check_place(machine, slot, &found, &listed);
    for (uint32_t slot = 0; slot < machine->territories.used; slot++) {
        found.transfers += kz_territory_at(machine, slot)->transfers.count;
        found.rests += kz_territory_at(machine, slot)->rests.count;
    }
    if (wrong == NULL) wrong = check_queues(machine, listed);
    return wrong != NULL ? wrong : compare_sizes(machine, &expected, &found);
}
