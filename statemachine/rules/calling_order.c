/* SPDX-License-Identifier: Apache-2.0 */
/* R7 and R25: who is called next, and who after that, before any of them is.
 *
 * Without `by_wishes` the next one is the first of all who wait. By wishes it is the first of those
 * who want a place that is offered, or who have no wishes; open places go first. Nobody looks at
 * everybody for that: each place knows the first of those who want it, and the first without wishes
 * is where the sets `waiting` and `wishing` first differ.
 *
 * A leader asks for several calls ahead, so they are played: each takes its application out of the
 * sets, and its place off a copy of what is offered. Two things end the play, because only the
 * applied entry tells what comes of them: a call of somebody who names a twin (R35), and by wishes
 * the last call of a bulletin (R25a). */
#include "statemachine/rules/internal.h"

#define BATCH 64

static bool is_before(struct kz_rank_key a, struct kz_rank_key b)
{
    return a.applied_at < b.applied_at || (a.applied_at == b.applied_at && a.number < b.number);
}

static struct kz_rank_key key_at(const struct kz_machine *machine, const struct kz_ranked *set,
                                 uint32_t rank)
{
    return rank < set->count ? kz_ranked_at(machine->ranks, set, rank) : kz_nobody;
}

/* ---- Offers: the places that somebody may choose ---- */

/* Returns: the open place at SLOT, or the bulletin's share. */
static struct kz_offer offer_of(const struct kz_turns *turns, uint32_t slot)
{
    if (turns->bulletin == KZ_NO_SLOT)
        return (struct kz_offer){kz_place_at(turns->machine, slot)->open, slot,
                                 .share = KZ_NO_SLOT};
    const struct kz_share *share = kz_share_at(turns->machine, slot);
    return (struct kz_offer){share->free, share->place, .share = slot};
}

/* Notes what is offered, because the calls that are played change it. */
static void note_offers(const struct kz_turns *turns)
{
    const struct kz_machine *machine = turns->machine;
    const struct kz_ranked *offered = turns->bulletin == KZ_NO_SLOT
                                          ? &turns->queue->sought
                                          : &kz_bulletin_at(machine, turns->bulletin)->shares;
    struct kz_offer *offers =
        kz_work_room(&machine->allocator, &machine->room->offers, sizeof *offers, offered->count);
    struct kz_rank_key keys[BATCH];
    uint32_t count = 0;
    uint32_t noted = 0;
    for (uint32_t rank = 0; rank < offered->count; rank += count) {
        count = kz_ranked_read(machine->ranks, offered, rank, keys, BATCH);
        for (uint32_t i = 0; i < count; i++) {
            offers[noted] = offer_of(turns, keys[i].slot);
            noted += offers[noted].free > 0;
        }
    }
    machine->room->offers.count = noted;
}

/* Returns: for each offer, the first of SET that wants it and was not called yet. They stand side
 * by side, since each call looks at all of them. */
static struct kz_rank_key *firsts_of(const struct kz_turns *turns, unsigned set)
{
    const struct kz_machine *machine = turns->machine;
    const struct kz_offer *offers = machine->room->offers.items;
    uint32_t count = machine->room->offers.count;
    struct kz_work *work = &machine->room->firsts[set];
    struct kz_rank_key *firsts = kz_work_room(&machine->allocator, work, sizeof *firsts, count);
    for (uint32_t i = work->count; i < count; i++)
        firsts[i] =
            offers[i].free > 0 ? kz_place_at(machine, offers[i].place)->first[set] : kz_nobody;
    work->count = count;
    return firsts;
}

/* ---- Who is next ---- */

/* Returns: how many of the first RANK of SET, of whom there are more, have no wishes. */
static uint32_t count_silent(const struct kz_machine *machine, const struct kz_queue *queue,
                             unsigned set, uint32_t rank)
{
    struct kz_rank_key key = kz_ranked_at(machine->ranks, &queue->waiting[set], rank);
    return rank - kz_ranked_rank(machine->ranks, &queue->wishing[set], key);
}

/* Returns: number N (from 0) of those in SET who have no wishes. It is mostly near the front, so it
 * is looked for in growing steps, then by halving. */
static struct kz_rank_key silent_at(const struct kz_machine *machine, const struct kz_queue *queue,
                                    unsigned set, uint32_t n)
{
    const struct kz_ranked *waiting = &queue->waiting[set];
    uint32_t wishing = queue->wishing[set].count;
    uint32_t step = 1;
    if (n >= waiting->count - wishing) return kz_nobody;

    while (step < wishing && count_silent(machine, queue, set, n + step) <= n)
        step *= 2;
    uint32_t low = n;
    uint32_t high = n + (step < wishing ? step : wishing);
    while (low < high) {
        uint32_t middle = high - (high - low) / 2;
        if (count_silent(machine, queue, set, middle) <= n)
            low = middle;
        else
            high = middle - 1;
    }
    return kz_ranked_at(machine->ranks, waiting, low);
}

/* Returns: the first of SET that can be called. */
static struct kz_rank_key first_of(const struct kz_turns *turns, unsigned set)
{
    const struct kz_queue *queue = turns->queue;
    struct kz_rank_key first = kz_nobody;

    if (!turns->by_wishes) return key_at(turns->machine, &queue->waiting[set], turns->called[set]);
    if (turns->bulletin != KZ_NO_SLOT)
        first = silent_at(turns->machine, queue, set, turns->called[set]);
    if (queue->wishing[set].count == 0) return first;
    const struct kz_rank_key *firsts = firsts_of(turns, set);
    for (uint32_t i = 0; i < turns->machine->room->offers.count; i++) {
        if (is_before(firsts[i], first)) first = firsts[i];
    }
    return first;
}

/* R7. Returns: the next to be called, with its set and the cycle position after it. */
static struct kz_rank_key find_next(const struct kz_turns *turns, unsigned *out_set,
                                    uint32_t *out_cycle)
{
    const struct kz_policy_fields *policy =
        &kz_territory_at(turns->machine, turns->queue->territory)->policy;
    uint32_t f = (uint32_t)policy->first_priority;
    uint32_t g = (uint32_t)policy->general;
    uint32_t c = turns->cycle;
    const unsigned sets[] = {KZ_OWED, KZ_OUT_OF_TURN, c < f ? KZ_FIRST_PRIORITY : KZ_GENERAL,
                             c < f ? KZ_GENERAL : KZ_FIRST_PRIORITY};

    for (unsigned i = 0; i < KZ_WAITING_SETS; i++) {
        struct kz_rank_key first = first_of(turns, sets[i]);
        if (first.slot == KZ_NO_SLOT) continue;
        /* Nobody was there whose turn it is, so the other category's turns begin. */
        if (i == KZ_WAITING_SETS - 1) c = c < f ? f : 0;
        bool takes_turns = sets[i] == KZ_FIRST_PRIORITY || sets[i] == KZ_GENERAL;
        *out_set = sets[i];
        *out_cycle = takes_turns ? (c + 1) % (f + g) : c;
        return first;
    }
    return kz_nobody;
}

/* ---- One call after the other ---- */

/* Takes a place of an offer. */
static void take(const struct kz_turns *turns, struct kz_offer *offers, uint32_t i)
{
    struct kz_room *room = turns->machine->room;
    if (--offers[i].free > 0) return;
    for (int set = 0; set < KZ_WAITING_SETS; set++) {
        if (i < room->firsts[set].count)
            ((struct kz_rank_key *)room->firsts[set].items)[i] = kz_nobody;
    }
}

/* Takes the application, the first of SET, off the offers that it wants, and gives it one of their
 * places. */
static void choose(const struct kz_turns *turns, unsigned set, struct kz_rank_key key,
                   const struct kz_plan *plan, struct kz_turn *turn)
{
    struct kz_offer *offers = turns->machine->room->offers.items;
    struct kz_rank_key *firsts = firsts_of(turns, set);
    uint32_t wishes[KZ_WISHES_MAX] = {0}; /* the offer of each */
    uint64_t free[KZ_WISHES_MAX] = {0};

    for (uint32_t i = 0; i < turns->machine->room->offers.count; i++) {
        if (firsts[i].slot != key.slot) continue;
        unsigned wish = 0;
        while (plan->places[wish] != offers[i].place)
            wish++;
        free[wish] = offers[i].free;
        wishes[wish] = i;
        firsts[i] =
            key_at(turns->machine, &kz_place_at(turns->machine, offers[i].place)->wanted[set],
                   ++offers[i].called[set]);
    }
    uint32_t chosen = wishes[kz_plan_choose(turns->machine, key.slot, free)];
    turn->place = offers[chosen].place;
    turn->share = offers[chosen].share;
    take(turns, offers, chosen);
}

/* Goes to the next bulletin that has calls due; to none while calls are left for open places. */
static void begin_bulletin(struct kz_turns *turns)
{
    const struct kz_ranked *bulletins = &turns->queue->bulletins;
    turns->bulletin = KZ_NO_SLOT;
    while (turns->left == 0 && turns->next_bulletin < bulletins->count) {
        turns->bulletin = kz_slot_at(turns->machine, bulletins, turns->next_bulletin++);
        turns->left = kz_bulletin_at(turns->machine, turns->bulletin)->calls_due;
    }
}

bool kz_turns_begin(struct kz_turns *turns, const struct kz_machine *machine,
                    const struct kz_queue *queue)
{
    *turns = (struct kz_turns){
        .machine = machine,
        .queue = queue,
        .cycle = queue->cycle,
        .by_wishes = kz_queue_is_by_wishes(machine, queue),
    };
    machine->room->offers.count = 0;
    for (int set = 0; set < KZ_WAITING_SETS; set++)
        machine->room->firsts[set].count = 0;
    if (kz_queue_is_seeking(machine, queue)) turns->left = UINT32_MAX; /* open places go first */
    begin_bulletin(turns);
    if (turns->by_wishes && turns->left > 0) note_offers(turns);
    return turns->left > 0;
}

uint64_t kz_turns_bulletin(const struct kz_turns *turns)
{
    return turns->bulletin == KZ_NO_SLOT ? 0
                                         : kz_bulletin_at(turns->machine, turns->bulletin)->index;
}

bool kz_turns_next(struct kz_turns *turns, struct kz_turn *out_turn)
{
    unsigned set = 0;
    struct kz_turn turn = {.bulletin = turns->bulletin, .place = KZ_NO_SLOT, .share = KZ_NO_SLOT};
    if (turns->left == 0) return false;
    struct kz_rank_key next = find_next(turns, &set, &turn.cycle);
    if (next.slot == KZ_NO_SLOT) return false;

    turn.application = next.slot;
    const struct kz_plan *plan = kz_plan_of(turns->machine, next.slot);
    if (turns->by_wishes && plan->count > 0)
        choose(turns, set, next, plan, &turn);
    else
        turns->called[set]++;
    turns->cycle = turn.cycle;
    turns->left--;
    if (turns->left == 0 && !turns->by_wishes) begin_bulletin(turns);
    if (plan->twin != 0) turns->left = 0;
    *out_turn = turn;
    return true;
}

bool kz_turns_are_possible(const struct kz_machine *machine, const struct kz_queue *queue,
                           const struct kz_bulletin *bulletin)
{
    if (kz_waiting_count(queue) == 0) return false;
    if (!kz_queue_is_by_wishes(machine, queue)) return true;
    for (int set = 0; set < KZ_WAITING_SETS; set++) {
        if (queue->waiting[set].count > queue->wishing[set].count) return true;
    }
    for (uint32_t rank = 0; rank < bulletin->shares.count; rank++) {
        const struct kz_share *share =
            kz_share_at(machine, kz_slot_at(machine, &bulletin->shares, rank));
        if (share->free > 0 && kz_place_is_wanted(kz_place_at(machine, share->place))) return true;
    }
    return false;
}
