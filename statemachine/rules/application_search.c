/* SPDX-License-Identifier: Apache-2.0 */
/* Read-only searches for the applications of a territory, a kindergarten or a child. */
#include "statemachine/rules/internal.h"

#include <string.h>

/* Returns the slots of the applications of TERRITORY whose ID is greater than AFTER. */
static struct kz_slots slots_after(const struct kz_machine *machine, uint32_t territory,
                                   uint64_t after)
{
    struct kz_slots slots = kz_members_applications(machine, territory);
    uint32_t first = kz_slot_map_rank(machine, after);

    for (uint32_t span = slots.count; span > 0;) {
        uint32_t half = span / 2;
        if (slots.items[half] < first) {
            slots.items += half + 1;
            slots.count -= half + 1;
            span -= half + 1;
        } else {
            span = half;
        }
    }
    return slots;
}

uint64_t kz_machine_next_application_in(const struct kz_machine *machine, uint32_t territory,
                                        uint64_t after)
{
    struct kz_slots slots = slots_after(machine, territory, after);
    return slots.count == 0 ? 0 : kz_application_at(machine, slots.items[0])->number;
}

static bool is_wanted(const struct kz_machine *machine, const struct kz_application_search *search,
                      uint32_t slot)
{
    const struct kz_application *application = kz_application_at(machine, slot);
    struct kz_queue_id queue = kz_queue_at(machine, application->queue)->id;

    KZ_ASSERT(queue.territory == search->territory);
    if (search->skips_settled && queue.kind == KZ_ORDINARY && kz_attends(application) &&
        kz_preferences_of(machine, slot)->count == 0)
        return false;
    return queue.birth_year >= search->born_from && queue.birth_year <= search->born_to &&
           kz_is_live_or_attends(application) != search->wants_ended;
}

uint32_t kz_machine_search_applications(const struct kz_machine *machine,
                                        const struct kz_application_search *search,
                                        uint64_t *out_numbers, uint32_t capacity,
                                        uint64_t *out_next)
{
    struct kz_slots slots = slots_after(machine, search->territory, search->after);
    uint64_t end = kz_min_u64(search->examined_max, slots.count);
    uint32_t examined = 0;
    uint32_t count = 0;
    uint64_t last = 0;

    KZ_ASSERT(capacity > 0 && search->examined_max > 0);
    for (; examined < end && count < capacity; examined++) {
        last = kz_application_at(machine, slots.items[examined])->number;
        if (is_wanted(machine, search, slots.items[examined])) out_numbers[count++] = last;
    }
    *out_next = examined < slots.count ? last : 0;
    KZ_ASSERT(*out_next == 0 || *out_next > search->after);
    return count;
}

static void visit_set(const struct kz_machine *machine, const struct kz_ranked *set,
                      kz_application_visitor *visit, void *context)
{
    struct kz_ranked_cursor cursor;
    struct kz_rank_key key;

    kz_ranked_begin(&cursor, set, 0);
    while (kz_ranked_next(machine->ranks, &cursor, &key))
        visit(context, key.number);
}

void kz_machine_visit_linked(const struct kz_machine *machine, uint32_t kindergarten,
                             kz_application_visitor *visit, void *context)
{
    uint32_t owner = kz_kindergarten_find(machine, kindergarten);
    uint32_t slot;

    if (owner == KZ_NO_SLOT) return;
    for (uint32_t i = 0; (slot = kz_place_in_order(machine, owner, i)) != KZ_NO_SLOT; i++) {
        const struct kz_place *place = kz_place_at(machine, slot);
        for (unsigned set = 0; set < KZ_WAITING_SETS; set++)
            visit_set(machine, &place->wanted[set], visit, context);
        for (unsigned group = 0; group < KZ_CHILDREN_END; group++)
            visit_set(machine, &place->children[group], visit, context);
        visit_set(machine, &place->others, visit, context);
    }
}

uint32_t kz_machine_applications_of_child(const struct kz_machine *machine,
                                          const uint8_t child[static KZ_ID_SIZE],
                                          uint64_t *out_numbers, uint32_t capacity)
{
    struct kz_index_search search =
        kz_index_begin_search(&machine->child_index, kz_id_hash(machine, child));
    uint32_t count = 0;

    for (uint32_t slot; count < capacity && (slot = kz_index_next(&search)) != KZ_NO_SLOT;) {
        const struct kz_application *application = kz_application_at(machine, slot);
        if (memcmp(application->child, child, KZ_ID_SIZE) == 0)
            out_numbers[count++] = application->number;
    }
    return count;
}

uint64_t kz_machine_next_application_of(const struct kz_machine *machine,
                                        const uint8_t child[static KZ_ID_SIZE], uint64_t after)
{
    for (uint32_t slot = kz_slot_map_rank(machine, after); slot < machine->applications.used;
         slot++) {
        const struct kz_application *application = kz_application_at(machine, slot);
        if (memcmp(application->child, child, KZ_ID_SIZE) == 0) return application->number;
    }
    return 0;
}
