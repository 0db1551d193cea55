/* SPDX-License-Identifier: Apache-2.0 */
/* The order of a queue, and the computation of positions in it (R5 to R8). Applications that are
 * owed an offer come first, followed by the category `out_of_turn`. The categories `first_priority`
 * and `general` then take turns in a repeating cycle, by default in the ratio 1:3. */
#include "statemachine/rules/internal.h"

struct kz_rank_key kz_queue_key(const struct kz_application *application, uint32_t slot)
{
    return (struct kz_rank_key){application->applied_at, application->number, slot};
}

unsigned kz_queue_set(const struct kz_application *application)
{
    return kz_calling_set((application->flags & KZ_FLAG_OWED) != 0, application->category);
}

bool kz_queue_is_by_wishes(const struct kz_machine *machine, const struct kz_queue *queue)
{
    return kz_territory_at(machine, queue->territory)->policy.by_wishes == KZ_SETTING_ON;
}

bool kz_queue_waits_to_claim(const struct kz_machine *machine, const struct kz_queue *queue)
{
    bool by_wishes = kz_queue_is_by_wishes(machine, queue);
    for (int set = 0; set < KZ_WAITING_SETS; set++) {
        if (queue->waiting[set].count > (by_wishes ? queue->wishing[set].count : 0)) return true;
    }
    return false;
}

bool kz_queue_has_sought_places(const struct kz_machine *machine, const struct kz_queue *queue)
{
    return queue->sought.count > 0 && kz_queue_is_by_wishes(machine, queue);
}

/* Returns true if a mover could move, and the territory's policy lets it (R48). */
static bool has_possible_transfer(const struct kz_machine *machine, const struct kz_queue *queue)
{
    if (queue->singles.count == 0 && queue->exchanges.count == 0) return false;
    const struct kz_policy_fields *policy = &kz_territory_at(machine, queue->territory)->policy;
    return policy->transfers == KZ_SETTING_ON && policy->halted != KZ_SETTING_ON;
}

void kz_queue_update_calling(struct kz_machine *machine, uint32_t slot)
{
    struct kz_queue *queue = kz_queue_at(machine, slot);
    struct kz_rank_key key = {queue->id.territory, kz_year_and_kind(queue->id), slot};
    bool is_calling = queue->calls_due > 0 || kz_queue_has_sought_places(machine, queue);
    bool is_transferring = !is_calling && has_possible_transfer(machine, queue);

    if (is_calling != queue->is_calling) kz_set_change(machine, &machine->calling, key, is_calling);
    if (is_transferring != queue->is_transferring)
        kz_set_change(machine, &machine->transferring, key, is_transferring);
    queue->is_calling = is_calling;
    queue->is_transferring = is_transferring;
}

void kz_queue_schedule_bulletin_check(struct kz_machine *machine, uint32_t slot)
{
    struct kz_queue *queue = kz_queue_at(machine, slot);
    if (queue->bulletins.count == 0 || (queue->marks & KZ_MARK_UNSETTLED) != 0) return;

    queue->marks |= KZ_MARK_UNSETTLED;
    uint32_t *unsettled =
        kz_vector_push(&machine->allocator, &machine->unsettled, sizeof(uint32_t));
    *unsettled = slot;
}

/* The inputs for merging the categories `first_priority` and `general` into one order. In each
 * cycle, f `first_priority` applications are followed by g `general` applications. The member names
 * are the symbols of rule R8 in docs/reference/rules.md. */
struct turns {
    uint64_t f, g; /* The turns in a full cycle: f for `first_priority`, and g for `general`. */
    /* The turns left in the current cycle: f0 for `first_priority`, and g0 for `general`. */
    uint64_t f0, g0;
    /* The numbers of waiting applications: F in `first_priority`, and G in `general`. */
    uint64_t F, G;
};

static struct turns turns_of(const struct kz_calling *calling)
{
    uint64_t f = calling->first_priority;
    uint64_t g = calling->general;
    uint64_t c = calling->cycle;
    return (struct turns){
        .f = f,
        .g = g,
        .f0 = c < f ? f - c : 0,
        .g0 = c < f ? g : f + g - c,
        .F = calling->waiting[KZ_FIRST_PRIORITY],
        .G = calling->waiting[KZ_GENERAL],
    };
}

/* The categories `first_priority` and `general` take turns, which merges them into one order. These
 * two functions convert a rank within one category (I or J) to the offset in that merged order.
 * Ranks and offsets count from 0. */
static uint64_t offset_of_first_priority(const struct turns *t, uint64_t i)
{
    return i + kz_min_u64(t->G, i < t->f0 ? 0 : t->g0 + t->g * ((i - t->f0) / t->f));
}

static uint64_t offset_of_general(const struct turns *t, uint64_t j)
{
    return j + kz_min_u64(t->F, j < t->g0 ? t->f0 : t->f0 + t->f * ((j - t->g0) / t->g + 1));
}

uint32_t kz_calling_position(const struct kz_calling *calling, unsigned set, uint32_t rank)
{
    if (set == KZ_OWED) return rank + 1;

    uint32_t before = calling->waiting[KZ_OWED];
    if (set == KZ_OUT_OF_TURN) return before + rank + 1;

    before += calling->waiting[KZ_OUT_OF_TURN];
    struct turns turns = turns_of(calling);
    uint64_t offset = set == KZ_FIRST_PRIORITY ? offset_of_first_priority(&turns, rank)
                                               : offset_of_general(&turns, rank);
    return before + (uint32_t)offset + 1;
}

static struct kz_calling calling_of(const struct kz_machine *machine, const struct kz_queue *queue)
{
    const struct kz_policy_fields *policy = &kz_territory_at(machine, queue->territory)->policy;
    struct kz_calling calling = {
        .cycle = queue->cycle,
        .first_priority = (uint32_t)policy->first_priority,
        .general = (uint32_t)policy->general,
    };
    for (int set = 0; set < KZ_WAITING_SETS; set++)
        calling.waiting[set] = queue->waiting[set].count;
    return calling;
}

bool kz_machine_calling(const struct kz_machine *machine, struct kz_queue_id id,
                        struct kz_calling *out_calling)
{
    uint32_t slot = kz_queue_find(machine, id);
    if (slot == KZ_NO_SLOT) return false;

    *out_calling = calling_of(machine, kz_queue_at(machine, slot));
    return true;
}

uint32_t kz_queue_position(const struct kz_machine *machine, uint32_t slot)
{
    const struct kz_application *application = kz_application_at(machine, slot);
    const struct kz_queue *queue = kz_queue_at(machine, application->queue);
    if (application->state != KZ_WAITING) return 0;

    unsigned set = kz_queue_set(application);
    struct kz_rank_key key = kz_queue_key(application, slot);
    uint32_t rank = kz_ranked_rank(machine->ranks, &queue->waiting[set], key);
    struct kz_calling calling = calling_of(machine, queue);
    return kz_calling_position(&calling, set, rank);
}

/* Returns how many `first_priority` applications come before OFFSET in the merged order of
 * `first_priority` and `general`. An application's offset in that order grows with its rank in its
 * own category, so a binary search over the ranks finds the count. */
static uint64_t first_priority_before(const struct turns *turns, uint64_t offset)
{
    uint64_t low = 0;
    uint64_t high = turns->F;
    while (low < high) {
        uint64_t middle = low + (high - low) / 2;
        if (offset_of_first_priority(turns, middle) < offset)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* Applications that are owed an offer come first, and then the category `out_of_turn`. After them,
 * the categories `first_priority` and `general` take turns (R8). */
uint32_t kz_queue_read_order(const struct kz_machine *machine, uint32_t slot, uint32_t first,
                             uint64_t *out_numbers, uint32_t capacity)
{
    KZ_ASSERT(first > 0);
    const struct kz_queue *queue = kz_queue_at(machine, slot);
    struct kz_calling calling = calling_of(machine, queue);
    struct turns turns = turns_of(&calling);
    uint32_t owed = calling.waiting[KZ_OWED];
    /* The number of applications in the first two sets, which precede both `first_priority` and
     * `general`. */
    uint32_t ahead = owed + calling.waiting[KZ_OUT_OF_TURN];
    uint32_t offset = first - 1;
    uint32_t turn = offset > ahead ? offset - ahead : 0;
    uint32_t i = (uint32_t)first_priority_before(&turns, turn);
    const uint32_t ranks[KZ_WAITING_SETS] = {
        [KZ_OWED] = offset,
        [KZ_OUT_OF_TURN] = offset > owed ? offset - owed : 0,
        [KZ_FIRST_PRIORITY] = i,
        [KZ_GENERAL] = turn - i,
    };
    struct kz_ranked_cursor cursors[KZ_WAITING_SETS];
    for (int set = 0; set < KZ_WAITING_SETS; set++)
        kz_ranked_begin(&cursors[set], &queue->waiting[set], ranks[set]);
    uint64_t end = kz_min_u64(kz_waiting_count(queue), (uint64_t)offset + capacity);
    uint64_t priority_offset = ahead + offset_of_first_priority(&turns, i);
    uint32_t count = 0;
    for (; offset < end; offset++) {
        unsigned set = KZ_GENERAL;
        if (offset < ahead)
            set = offset < owed ? KZ_OWED : KZ_OUT_OF_TURN;
        else if (i < turns.F && offset == priority_offset)
            set = KZ_FIRST_PRIORITY;
        if (set == KZ_FIRST_PRIORITY)
            priority_offset = ahead + offset_of_first_priority(&turns, ++i);
        struct kz_rank_key key;
        bool is_found = kz_ranked_next(machine->ranks, &cursors[set], &key);
        KZ_ASSERT(is_found);
        out_numbers[count++] = key.number;
    }
    return count;
}

uint32_t kz_machine_queue_order(const struct kz_machine *machine, struct kz_queue_id id,
                                uint32_t first, uint64_t *out_numbers, uint32_t capacity)
{
    uint32_t slot = kz_queue_find(machine, id);
    if (slot == KZ_NO_SLOT || first == 0) return 0;
    return kz_queue_read_order(machine, slot, first, out_numbers, capacity);
}
