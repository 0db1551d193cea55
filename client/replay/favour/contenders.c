/* SPDX-License-Identifier: Apache-2.0 */
/* Sets up a distribution, and reads its contenders from the state machine when they are needed. */
#include "client/replay/favour/contenders.h"

#include "statemachine/base/binary_search.h"

#define READ_BATCH    16
#define SEGMENT_SHIFT 5

struct kz_contender *kz_distribution_contender(struct kz_distribution *distribution,
                                               uint32_t number)
{
    const struct kz_change_log *log = distribution->log;
    uint32_t ordinal = kz_application_map_get(&distribution->contender_ordinals, number);
    if (ordinal != 0) return kz_table_at(&distribution->contenders, ordinal - 1);

    uint32_t slot = kz_table_add(&distribution->contenders);
    struct kz_contender *contender = kz_table_at(&distribution->contenders, slot);
    const struct kz_fact_subject *subject = kz_change_log_find(log, &log->applications, number);
    kz_application_map_set(&distribution->contender_ordinals, number, slot + 1);
    contender->number = number;
    contender->real = subject != NULL
                          ? subject->facts
                          : kz_facts_of_application(distribution->machine, &log->wishes, number);
    return contender;
}

const struct kz_facts *kz_distribution_facts(const struct kz_contender *contender)
{
    return kz_contender_is_undone(contender) ? &contender->undone->facts : &contender->real;
}

/* Records the wishes of the contender at RANK in SET of the filtered reading. */
static void add_wisher(struct kz_distribution *distribution, const uint32_t *wishes, uint32_t set,
                       uint32_t rank)
{
    if (wishes[0] == 0) KZ_ARRAY_PUSH(distribution->without_wishes[set].list, rank);
    for (int i = 0; i < KZ_WISHES_MAX && wishes[i] != 0; i++) {
        struct kz_offered_places *places = kz_contenders_places(distribution, wishes[i]);
        if (places != NULL) KZ_ARRAY_PUSH(places->wishers[set].list, rank);
    }
}

/* Returns the least of RANKS from FIRST on, or END if that is less. */
static uint32_t first_rank(const struct kz_ranks *ranks, uint32_t first, uint32_t end)
{
    const uint32_t *items = ranks->list.items;
    uint32_t slot = KZ_PARTITION_POINT(i, ranks->list.count, items[i] < first);
    return slot < ranks->list.count && items[slot] < end ? items[slot] : end;
}

uint32_t kz_contenders_next_accepting(const struct kz_distribution *distribution, uint32_t set,
                                      uint32_t rank)
{
    uint32_t next = first_rank(&distribution->without_wishes[set], rank,
                               distribution->readings[KZ_READING_FILTERED].waiting[set].list.count);
    for (uint32_t i = 0; i < distribution->places.count; i++)
        if (distribution->places.items[i].left > 0)
            next = first_rank(&distribution->places.items[i].wishers[set], rank, next);
    return next;
}

struct kz_contender *kz_contenders_waiting_at(struct kz_distribution *distribution,
                                              enum kz_queue_reading_kind kind, uint32_t set,
                                              uint32_t rank)
{
    struct kz_queue_reading *reading = &distribution->readings[kind];
    uint64_t numbers[READ_BATCH];
    uint32_t size = distribution->calling.waiting[set];
    while (rank >= reading->waiting[set].list.count) {
        if (size == 0 ||
            reading->count >= kz_calling_position(&distribution->calling, set, size - 1))
            return NULL;
        uint32_t count = kz_machine_queue_order(distribution->machine, distribution->offer.queue,
                                                reading->count + 1, numbers, READ_BATCH);
        reading->count += count;
        for (uint32_t i = 0; i < count; i++) {
            uint32_t number = (uint32_t)numbers[i];
            if (kind == KZ_READING_FILTERED &&
                !kz_contenders_wish_for_offer(
                    distribution,
                    kz_wish_table_get(&distribution->log->wishes, number)->kindergartens))
                continue;
            struct kz_contender *contender = kz_distribution_contender(distribution, number);
            uint32_t own_set = kz_contenders_set_of(&contender->real);
            struct kz_contenders *waiting = &reading->waiting[own_set];
            if (kind == KZ_READING_FILTERED)
                add_wisher(distribution, contender->real.wishes, own_set, waiting->list.count);
            KZ_ARRAY_PUSH(waiting->list, contender);
        }
    }
    return reading->waiting[set].list.items[rank];
}

/* ---- Setting up ---- */

void kz_distribution_init(struct kz_distribution *distribution, const struct kz_change_log *log,
                          const struct kz_machine *machine, const struct kz_place_offer *offer)
{
    *distribution = (struct kz_distribution){
        machine, log, *offer, .settings = kz_facts_of_territory(machine, offer->queue.territory)};
    (void)kz_machine_calling(machine, offer->queue, &distribution->calling);
    kz_table_init(&distribution->contenders, &kz_allocator_system, sizeof(struct kz_contender),
                  SEGMENT_SHIFT);
}

void kz_distribution_finish(struct kz_distribution *distribution)
{
    for (int world = 0; world < KZ_WORLD_END; world++)
        free(distribution->awarded[world].list.items);
    for (int set = 0; set < KZ_WAITING_SETS; set++) {
        for (int kind = 0; kind < KZ_READING_END; kind++)
            free(distribution->readings[kind].waiting[set].list.items);
        free(distribution->undone_waiting[set].list.items);
        free(distribution->without_wishes[set].list.items);
        for (uint32_t i = 0; i < distribution->places.count; i++)
            free(distribution->places.items[i].wishers[set].list.items);
    }
    free(distribution->undone_referred.list.items);
    free(distribution->places.items);
    free(distribution->undone.list.items);
    free(distribution->undone_settings.items);
    kz_application_map_finish(&distribution->place_ordinals);
    kz_application_map_finish(&distribution->contender_ordinals);
    kz_table_finish(&distribution->contenders);
}

void kz_distribution_add_places(struct kz_distribution *distribution, uint32_t kindergarten,
                                uint32_t count)
{
    const struct kz_offered_places places = {kindergarten, count, .left = count};
    KZ_ARRAY_PUSH(distribution->places, places);
    kz_application_map_set(&distribution->place_ordinals, kindergarten, distribution->places.count);
}

struct kz_offered_places *kz_contenders_places(struct kz_distribution *distribution,
                                               uint32_t kindergarten)
{
    uint32_t ordinal = kz_application_map_get(&distribution->place_ordinals, kindergarten);
    if (ordinal != 0) return &distribution->places.items[ordinal - 1];
    if (distribution->shortlist == NULL) return NULL;

    uint32_t count = kz_shortlist_places(distribution->shortlist, distribution->machine,
                                         distribution->offer.queue, kindergarten);
    if (count == 0) return NULL;
    kz_distribution_add_places(distribution, kindergarten, count);
    return &distribution->places.items[distribution->places.count - 1];
}

void kz_distribution_add_open_places(struct kz_distribution *distribution,
                                     struct kz_shortlist *shortlist)
{
    struct kz_queue_reading *reading = &distribution->readings[KZ_READING_FILTERED];
    uint32_t kept = 0;
    KZ_ASSERT(distribution->offer.kind == KZ_OFFER_OPEN && distribution->contenders.used == 0);
    distribution->shortlist = shortlist;

    for (uint32_t i = 0; i < shortlist->applications.count; i++) {
        uint32_t number = shortlist->applications.items[i];
        const struct kz_wish_list *wishes = kz_wish_table_get(&distribution->log->wishes, number);
        if (!kz_contenders_wish_for_offer(distribution, wishes->kindergartens) ||
            kz_application_map_get(&distribution->contender_ordinals, number) != 0)
            continue;
        struct kz_contender *contender = kz_distribution_contender(distribution, number);
        if (!kz_contender_is_waiting(distribution, contender)) continue;
        KZ_ARRAY_PUSH(reading->waiting[kz_contenders_set_of(&contender->real)].list, contender);
        shortlist->applications.items[kept++] = number;
    }
    shortlist->applications.count = kept;
    for (int set = 0; set < KZ_WAITING_SETS; set++) {
        KZ_ARRAY_SORT(reading->waiting[set].list, kz_contenders_by_date);
        reading->count += distribution->calling.waiting[set];
    }
}

static void divide_undone(struct kz_distribution *distribution)
{
    distribution->undone_referred.list.count = 0;
    for (int set = 0; set < KZ_WAITING_SETS; set++)
        distribution->undone_waiting[set].list.count = 0;
    for (uint32_t i = 0; i < distribution->undone.list.count; i++) {
        struct kz_contender *contender = distribution->undone.list.items[i];
        uint32_t set = kz_contenders_set_of(&contender->undone->facts);
        if (kz_contender_has_lost(contender, KZ_REFERRED))
            KZ_ARRAY_PUSH(distribution->undone_referred.list, contender);
        else if (kz_contender_is_waiting(distribution, contender))
            KZ_ARRAY_PUSH(distribution->undone_waiting[set].list, contender);
    }
}

void kz_distribution_undo(struct kz_distribution *distribution, struct kz_undone *undone,
                          uint32_t count)
{
    while (distribution->undone.list.count > 0)
        distribution->undone.list.items[--distribution->undone.list.count]->undone = NULL;
    distribution->undone_settings.count = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (undone[i].subject->kind != KZ_SUBJECT_APPLICATION) {
            KZ_ARRAY_PUSH(distribution->undone_settings, &undone[i]);
            continue;
        }
        struct kz_contender *contender =
            kz_distribution_contender(distribution, undone[i].subject->number);
        contender->undone = &undone[i];
        KZ_ARRAY_PUSH(distribution->undone.list, contender);
    }
    KZ_ARRAY_SORT(distribution->undone.list, kz_contenders_by_date);
    divide_undone(distribution);
}
