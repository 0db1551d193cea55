/* SPDX-License-Identifier: Apache-2.0 */
/* The selection of the next applications to call in a queue (R7, R25), without changing the state.
 *
 * Without `by_wishes`, R7 selects among all waiting applications. With `by_wishes`, it selects
 * among those that wish an offered place and those that have no wishes, and open places are granted
 * before bulletins. This needs no scan of the queue. Each place record stores the first application
 * that wishes it, and the first application without wishes is at the rank where the sets `waiting`
 * and `wishing` first differ.
 *
 * The leader asks for several calls at once, so this file simulates the effect of each call on the
 * next. A simulated call skips its application in the sets, and removes its place from a copy of
 * the offered places. The simulation stops after two kinds of call, because their effects are known
 * only once the entry has been applied: the call of an application that names a twin (R35) and,
 * with `by_wishes`, the last call of a bulletin (R25a).
 */
#include "statemachine/rules/internal.h"

#define BATCH 64

static bool is_before(struct kz_rank_key a, struct kz_rank_key b)
{
    return a.applied_at < b.applied_at || (a.applied_at == b.applied_at && a.number < b.number);
}

static struct kz_rank_key key_at(const struct kz_machine *machine, const struct kz_ranked *set,
                                 uint32_t rank)
{
    return rank < set->count ? kz_ranked_at(machine->ranks, set, rank) : kz_no_key;
}

/* ---- Offers: the places that an application may choose ---- */

/* Returns the offer for SLOT, which is a place record while open places are being granted, and
 * otherwise a share of the current bulletin. */
static struct kz_offer offer_of(const struct kz_turns *turns, uint32_t slot)
{
    if (turns->bulletin == KZ_NO_SLOT)
        return (struct kz_offer){kz_place_at(turns->machine, slot)->open, slot,
                                 .share = KZ_NO_SLOT};
    const struct kz_share *share = kz_share_at(turns->machine, slot);
    return (struct kz_offer){share->free, share->place, .share = slot};
}

/* Copies the offers that have free places into the scratch space, where the simulated calls can
 * modify them. */
static void copy_offers(const struct kz_turns *turns)
{
    const struct kz_machine *machine = turns->machine;
    const struct kz_ranked *offered = turns->bulletin == KZ_NO_SLOT
                                          ? &turns->queue->sought
                                          : &kz_bulletin_at(machine, turns->bulletin)->shares;
    struct kz_offer *offers = kz_vector_reserve(&machine->allocator, &machine->scratch->offers,
                                                sizeof *offers, offered->count);
    struct kz_rank_key keys[BATCH];
    uint32_t count = 0;
    uint32_t copied = 0;
    for (uint32_t rank = 0; rank < offered->count; rank += count) {
        count = kz_ranked_read(machine->ranks, offered, rank, keys, BATCH);
        for (uint32_t i = 0; i < count; i++) {
            offers[copied] = offer_of(turns, keys[i].slot);
            copied += offers[copied].free > 0;
        }
    }
    machine->scratch->offers.count = copied;
}

/* Returns an array that holds, for each offer, the first application of SET that wishes it and has
 * not been called yet. The keys are cached in one array because every call scans all of them. */
static struct kz_rank_key *firsts_of(const struct kz_turns *turns, unsigned set)
{
    const struct kz_machine *machine = turns->machine;
    const struct kz_offer *offers = machine->scratch->offers.items;
    uint32_t count = machine->scratch->offers.count;
    struct kz_vector *vector = &machine->scratch->firsts[set];
    struct kz_rank_key *firsts =
        kz_vector_reserve(&machine->allocator, vector, sizeof *firsts, count);
    for (uint32_t i = vector->count; i < count; i++)
        firsts[i] =
            offers[i].free > 0 ? kz_place_at(machine, offers[i].place)->first[set] : kz_no_key;
    vector->count = count;
    return firsts;
}

/* ---- Finding the next application ---- */

/* Returns how many of the first RANK applications of SET have no wishes. SET must contain more than
 * RANK applications. */
static uint32_t count_without_wishes(const struct kz_machine *machine, const struct kz_queue *queue,
                                     unsigned set, uint32_t rank)
{
    struct kz_rank_key key = kz_ranked_at(machine->ranks, &queue->waiting[set], rank);
    return rank - kz_ranked_rank(machine->ranks, &queue->wishing[set], key);
}

/* Returns the Nth application, counted from 0, among those in SET that have no wishes. It is
 * usually near the front, so the function uses an exponential search followed by a binary
 * search. */
static struct kz_rank_key nth_without_wishes(const struct kz_machine *machine,
                                             const struct kz_queue *queue, unsigned set, uint32_t n)
{
    const struct kz_ranked *waiting = &queue->waiting[set];
    uint32_t wishing = queue->wishing[set].count;
    uint32_t step = 1;
    if (n >= waiting->count - wishing) return kz_no_key;

    while (step < wishing && count_without_wishes(machine, queue, set, n + step) <= n)
        step *= 2;
    uint32_t low = n;
    uint32_t high = n + (step < wishing ? step : wishing);
    while (low < high) {
        uint32_t middle = high - (high - low) / 2;
        if (count_without_wishes(machine, queue, set, middle) <= n)
            low = middle;
        else
            high = middle - 1;
    }
    return kz_ranked_at(machine->ranks, waiting, low);
}

/* Returns the first application of SET that can be called, or kz_no_key if there is none. */
static struct kz_rank_key first_of(const struct kz_turns *turns, unsigned set)
{
    const struct kz_queue *queue = turns->queue;
    struct kz_rank_key first = kz_no_key;

    if (!turns->by_wishes) return key_at(turns->machine, &queue->waiting[set], turns->called[set]);
    if (turns->bulletin != KZ_NO_SLOT)
        first = nth_without_wishes(turns->machine, queue, set, turns->called[set]);
    if (queue->wishing[set].count == 0) return first;
    const struct kz_rank_key *firsts = firsts_of(turns, set);
    for (uint32_t i = 0; i < turns->machine->scratch->offers.count; i++) {
        if (is_before(firsts[i], first)) first = firsts[i];
    }
    return first;
}

/* Returns the next application to call (R7), or kz_no_key if there is none. Stores its set in
 * OUT_SET, and the cycle position after the call in OUT_CYCLE. */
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
        /* The category whose turn it was has nobody to call, so the cycle skips to the first turn
         * of the other category. */
        if (i == KZ_WAITING_SETS - 1) c = c < f ? f : 0;
        bool takes_turns = sets[i] == KZ_FIRST_PRIORITY || sets[i] == KZ_GENERAL;
        *out_set = sets[i];
        *out_cycle = takes_turns ? (c + 1) % (f + g) : c;
        return first;
    }
    return kz_no_key;
}

/* ---- Simulating successive calls ---- */

/* Takes one free place from offer I. An offer without free places has no candidates any more. */
static void take_place(const struct kz_turns *turns, struct kz_offer *offers, uint32_t i)
{
    struct kz_calling_scratch *scratch = turns->machine->scratch;
    if (--offers[i].free > 0) return;
    for (int set = 0; set < KZ_WAITING_SETS; set++) {
        if (i < scratch->firsts[set].count)
            ((struct kz_rank_key *)scratch->firsts[set].items)[i] = kz_no_key;
    }
}

/* Assigns a place to the application KEY, which is the first of SET, and records the place in TURN.
 * The application is removed as a candidate from all offers that it wishes. */
static void choose(const struct kz_turns *turns, unsigned set, struct kz_rank_key key,
                   const struct kz_preferences *preferences, struct kz_turn *turn)
{
    struct kz_offer *offers = turns->machine->scratch->offers.items;
    struct kz_rank_key *firsts = firsts_of(turns, set);
    uint32_t wishes[KZ_WISHES_MAX] = {0}; /* The index of the offer for each wish. */
    uint64_t free[KZ_WISHES_MAX] = {0};

    for (uint32_t i = 0; i < turns->machine->scratch->offers.count; i++) {
        if (firsts[i].slot != key.slot) continue;
        unsigned wish = 0;
        while (preferences->places[wish] != offers[i].place)
            wish++;
        free[wish] = offers[i].free;
        wishes[wish] = i;
        firsts[i] =
            key_at(turns->machine, &kz_place_at(turns->machine, offers[i].place)->wanted[set],
                   ++offers[i].called[set]);
    }
    uint32_t chosen = wishes[kz_preferences_choose(turns->machine, key.slot, free)];
    turn->place = offers[chosen].place;
    turn->share = offers[chosen].share;
    take_place(turns, offers, chosen);
}

/* Advances to the next bulletin that has calls due. No bulletin is selected while calls are left
 * for open places. */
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
    machine->scratch->offers.count = 0;
    for (int set = 0; set < KZ_WAITING_SETS; set++)
        machine->scratch->firsts[set].count = 0;
    /* Open places are granted before any bulletin (R25b). */
    if (kz_queue_has_sought_places(machine, queue)) turns->left = UINT32_MAX;
    begin_bulletin(turns);
    if (turns->by_wishes && turns->left > 0) copy_offers(turns);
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
    const struct kz_preferences *preferences = kz_preferences_of(turns->machine, next.slot);
    if (turns->by_wishes && preferences->count > 0)
        choose(turns, set, next, preferences, &turn);
    else
        turns->called[set]++;
    turns->cycle = turn.cycle;
    turns->left--;
    if (turns->left == 0 && !turns->by_wishes) begin_bulletin(turns);
    if (preferences->twin != 0) turns->left = 0;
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
