/* SPDX-License-Identifier: Apache-2.0 */
/* The graph of movers, from which the transfer that is due is found without a scan (R47, R48).
 *
 * Each queue has a directed graph whose vertices are its place records, one for each kindergarten.
 * The edge X → Y holds the movers that attend X and want Y. A pair is a cycle of two edges, and a
 * ring is a cycle of three. Every edge counts the cycles that contain it, so the first mover that
 * can exchange is the first mover of the first edge in the queue's set `exchanges`.
 *
 * The counts change only when an edge appears or disappears, or a kindergarten closes or reopens.
 * To find the cycles through X → Y, the edges that enter X are first indexed by their origin. Each
 * edge Y → L then needs one array lookup for L → X. The cost of a change is therefore linear in the
 * number of kindergartens, and only logarithmic in the number of movers.
 *
 * Invariants:
 * 1. An edge exists if and only if it has a mover. No edge leads from a place to itself.
 * 2. `cycles` counts the cycles of two or three edges whose kindergartens are all open.
 * 3. An edge is in `exchanges` if and only if `cycles` is positive.
 */
#include "statemachine/rules/internal.h"

static bool is_open(const struct kz_machine *machine, uint32_t place)
{
    return kz_place_kindergarten(machine, place)->fields.open;
}

/* Returns the slot of the edge FROM → TO, or KZ_NO_SLOT if there is none. */
static uint32_t find_edge(const struct kz_machine *machine, uint32_t from, uint32_t to)
{
    const struct kz_ranked *edges = &kz_place_at(machine, from)->edges_out;
    struct kz_rank_key key = {to, 0, 0};
    uint32_t rank = kz_ranked_rank(machine->ranks, edges, key);

    if (kz_ranked_read(machine->ranks, edges, rank, &key, 1) == 0) return KZ_NO_SLOT;
    return key.applied_at == to ? key.slot : KZ_NO_SLOT;
}

/* ---- Counting cycles ---- */

/* Stores the edges that enter PLACE in the machine's array `entering`, or removes them from it if
 * STORE is false. The array is valid while no edge that enters PLACE appears or disappears, so it
 * serves all the wishes of one mover. */
static void index_entering(struct kz_machine *machine, uint32_t place, bool store)
{
    while (machine->entering.count < machine->places.used) {
        uint32_t *added = kz_vector_push(&machine->allocator, &machine->entering, sizeof *added);
        *added = KZ_NO_SLOT;
    }
    uint32_t *entering = machine->entering.items;
    struct kz_ranked_cursor cursor;
    struct kz_rank_key key;
    kz_ranked_begin(&cursor, &kz_place_at(machine, place)->edges_in, 0);
    while (kz_ranked_next(machine->ranks, &cursor, &key)) {
        KZ_ASSERT(entering[key.applied_at] == (store ? KZ_NO_SLOT : key.slot));
        entering[key.applied_at] = store ? key.slot : KZ_NO_SLOT;
    }
}

/* Lists the edge at SLOT in its queue's `exchanges`, or removes it, as invariant 3 requires. */
static void update_exchanges(struct kz_machine *machine, uint32_t slot)
{
    struct kz_edge *edge = kz_edge_at(machine, slot);
    uint32_t queue = kz_place_at(machine, edge->from)->queue;
    uint32_t order = edge->cycles > 0 ? kz_first_order(machine, &edge->movers) : 0;

    if (kz_set_relist(machine, &kz_queue_at(machine, queue)->exchanges, slot, &edge->listed_order,
                      order))
        kz_queue_update_calling(machine, queue);
}

/* Adds COUNT to the cycles of the edge at SLOT, or subtracts it if ADD is false. */
static inline void change_cycles(struct kz_machine *machine, uint32_t slot, uint32_t count,
                                 bool add)
{
    struct kz_edge *edge = kz_edge_at(machine, slot);
    uint32_t before = edge->cycles;
    KZ_ASSERT(add || before >= count);
    edge->cycles = add ? before + count : before - count;
    if ((before == 0) != (edge->cycles == 0)) update_exchanges(machine, slot);
}

/* Adds every cycle that contains the edge at SLOT to the counts of all its edges. If ADD is false,
 * the cycles are subtracted instead. The edges that enter its origin must be indexed. */
static void count_cycles_through(struct kz_machine *machine, uint32_t slot, bool add)
{
    const struct kz_edge *edge = kz_edge_at(machine, slot);
    if (!is_open(machine, edge->from) || !is_open(machine, edge->to)) return;

    const uint32_t *entering = machine->entering.items;
    uint32_t back = entering[edge->to];
    uint32_t count = back != KZ_NO_SLOT;
    if (back != KZ_NO_SLOT) change_cycles(machine, back, 1, add);

    struct kz_ranked_cursor cursor;
    struct kz_rank_key second;
    kz_ranked_begin(&cursor, &kz_place_at(machine, edge->to)->edges_out, 0);
    while (kz_ranked_next(machine->ranks, &cursor, &second)) {
        uint32_t third = entering[second.applied_at];
        if (third == KZ_NO_SLOT || !is_open(machine, (uint32_t)second.applied_at)) continue;
        change_cycles(machine, second.slot, 1, add);
        change_cycles(machine, third, 1, add);
        count++;
    }
    change_cycles(machine, slot, count, add);
}

/* A cycle through a place contains exactly one edge that leaves it. */
void kz_movers_count_cycles(struct kz_machine *machine, uint32_t place, bool add)
{
    KZ_ASSERT(is_open(machine, place));
    const struct kz_ranked *edges = &kz_place_at(machine, place)->edges_out;
    if (edges->count == 0) return;

    index_entering(machine, place, true);
    for (uint32_t rank = 0; rank < edges->count; rank++)
        count_cycles_through(machine, kz_slot_at(machine, edges, rank), add);
    index_entering(machine, place, false);
}

/* ---- Adding and removing movers ---- */

/* Inserts the edge at SLOT into the graph, or removes it. */
static void change_edge(struct kz_machine *machine, uint32_t slot, bool insert)
{
    const struct kz_edge *edge = kz_edge_at(machine, slot);
    KZ_ASSERT(edge->from != edge->to);

    kz_set_change(machine, &kz_place_at(machine, edge->from)->edges_out,
                  (struct kz_rank_key){edge->to, 0, slot}, insert);
    kz_set_change(machine, &kz_place_at(machine, edge->to)->edges_in,
                  (struct kz_rank_key){edge->from, 0, slot}, insert);
    if (insert || edge->cycles > 0) count_cycles_through(machine, slot, insert);
}

static void add_wish(struct kz_machine *machine, struct kz_rank_key mover, uint32_t from,
                     uint32_t to)
{
    uint32_t slot = find_edge(machine, from, to);
    bool is_new = slot == KZ_NO_SLOT;
    if (is_new) slot = kz_table_add(&machine->edges);
    struct kz_edge *edge = kz_edge_at(machine, slot);

    edge->from = from;
    edge->to = to;
    kz_ranked_insert(machine->ranks, &edge->movers, mover);
    if (is_new)
        change_edge(machine, slot, true);
    else
        update_exchanges(machine, slot);
}

static void remove_wish(struct kz_machine *machine, struct kz_rank_key mover, uint32_t from,
                        uint32_t to)
{
    uint32_t slot = find_edge(machine, from, to);
    KZ_ASSERT(slot != KZ_NO_SLOT);
    struct kz_edge *edge = kz_edge_at(machine, slot);

    kz_ranked_remove(machine->ranks, &edge->movers, mover);
    update_exchanges(machine, slot);
    if (edge->movers.count > 0) return;

    change_edge(machine, slot, false);
    KZ_ASSERT(edge->cycles == 0 && edge->listed_order == 0);
    kz_table_remove(&machine->edges, slot);
}

void kz_movers_update_sets(struct kz_machine *machine, uint32_t slot, bool insert)
{
    const struct kz_application *application = kz_application_at(machine, slot);
    const struct kz_preferences *preferences = kz_preferences_of(machine, slot);
    struct kz_rank_key key = {application->since, application->number, slot};
    KZ_ASSERT(kz_attends(application) && !kz_is_in_transfer(application));
    KZ_ASSERT((application->since != 0) == (preferences->count > 0));
    if (preferences->count == 0) return;

    index_entering(machine, application->held, true);
    for (uint32_t i = 0; i < preferences->count; i++) {
        uint32_t wish = preferences->places[i];
        kz_set_change(machine, &kz_place_at(machine, wish)->children[KZ_CHILDREN_WISHING], key,
                      insert);
        kz_place_update_single(machine, wish);
        if (insert)
            add_wish(machine, key, application->held, wish);
        else
            remove_wish(machine, key, application->held, wish);
    }
    index_entering(machine, application->held, false);
}

/* ---- Finding the transfer that is due (R48) ---- */

static void add_member(struct kz_transfer *transfer, uint32_t application, uint32_t destination)
{
    KZ_ASSERT(transfer->count < KZ_TRANSFER_MEMBERS_MAX);
    transfer->members[transfer->count] = application;
    transfer->destinations[transfer->count++] = destination;
}

/* Adds the first mover of the edge at SLOT to TRANSFER. */
static void add_first_mover(const struct kz_machine *machine, struct kz_transfer *transfer,
                            uint32_t slot)
{
    const struct kz_edge *edge = kz_edge_at(machine, slot);
    add_member(transfer, kz_slot_at(machine, &edge->movers, 0), edge->to);
}

static void find_single(const struct kz_machine *machine, const struct kz_queue *queue,
                        struct kz_transfer *transfer)
{
    const struct kz_place *place = kz_place_at(machine, kz_slot_at(machine, &queue->singles, 0));
    uint32_t mover = kz_slot_at(machine, &place->children[KZ_CHILDREN_WISHING], 0);
    const struct kz_preferences *wishes = kz_preferences_of(machine, mover);

    for (uint32_t i = 0; i < wishes->count && transfer->count == 0; i++) {
        if (kz_place_at(machine, wishes->places[i])->open > 0)
            add_member(transfer, mover, wishes->places[i]);
    }
}

/* Adds B and C of the ring that begins with the edge FIRST, which is part of no pair. */
static void complete_ring(const struct kz_machine *machine, const struct kz_edge *first,
                          struct kz_transfer *transfer)
{
    struct kz_rank_key partner = kz_no_key;
    struct kz_ranked_cursor cursor;
    struct kz_rank_key leaving;
    kz_ranked_begin(&cursor, &kz_place_at(machine, first->to)->edges_out, 0);
    while (kz_ranked_next(machine->ranks, &cursor, &leaving)) {
        const struct kz_edge *second = kz_edge_at(machine, leaving.slot);
        struct kz_rank_key key = kz_ranked_at(machine->ranks, &second->movers, 0);
        if (key.applied_at < partner.applied_at && is_open(machine, second->to) &&
            find_edge(machine, second->to, first->from) != KZ_NO_SLOT)
            partner = key;
    }
    KZ_ASSERT(partner.slot != KZ_NO_SLOT);

    const struct kz_preferences *wishes = kz_preferences_of(machine, partner.slot);
    for (uint32_t i = 0; i < wishes->count && transfer->count == 1; i++) {
        uint32_t last = find_edge(machine, wishes->places[i], first->from);
        if (last == KZ_NO_SLOT || !is_open(machine, wishes->places[i])) continue;
        add_member(transfer, partner.slot, wishes->places[i]);
        add_first_mover(machine, transfer, last);
    }
    KZ_ASSERT(transfer->count == 3);
}

static void find_exchange(const struct kz_machine *machine, const struct kz_queue *queue,
                          struct kz_transfer *transfer)
{
    const struct kz_edge *listed = kz_edge_at(machine, kz_slot_at(machine, &queue->exchanges, 0));
    uint32_t mover = kz_slot_at(machine, &listed->movers, 0);
    const struct kz_preferences *wishes = kz_preferences_of(machine, mover);

    for (uint32_t i = 0; i < wishes->count && transfer->count == 0; i++) {
        const struct kz_edge *edge =
            kz_edge_at(machine, find_edge(machine, listed->from, wishes->places[i]));
        if (edge->cycles == 0) continue;

        add_member(transfer, mover, edge->to);
        uint32_t back = find_edge(machine, edge->to, edge->from);
        if (back != KZ_NO_SLOT)
            add_first_mover(machine, transfer, back);
        else
            complete_ring(machine, edge, transfer);
    }
}

struct kz_transfer kz_movers_due_transfer(const struct kz_machine *machine,
                                          const struct kz_queue *queue)
{
    KZ_ASSERT(queue->is_transferring);
    struct kz_transfer transfer = {0};

    if (queue->singles.count > 0)
        find_single(machine, queue, &transfer);
    else
        find_exchange(machine, queue, &transfer);
    KZ_ASSERT(transfer.count > 0);
    return transfer;
}
