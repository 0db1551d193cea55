/* SPDX-License-Identifier: Apache-2.0 */
/* Read-only searches for the applications of a territory or of a child. */
#include "statemachine/rules/internal.h"

#include <string.h>

uint64_t kz_machine_next_application_in(const struct kz_machine *machine, uint32_t territory,
                                        uint64_t after)
{
    uint32_t wanted = kz_territory_find(machine, territory);

    for (uint32_t slot = kz_slot_map_rank(machine, after); slot < machine->applications.used;
         slot++) {
        const struct kz_application *application = kz_application_at(machine, slot);
        if (kz_queue_at(machine, application->queue)->territory == wanted)
            return application->number;
    }
    return 0;
}

static bool is_wanted(const struct kz_machine *machine, const struct kz_application_search *search,
                      const struct kz_application *application)
{
    struct kz_queue_id queue = kz_queue_at(machine, application->queue)->id;

    return queue.territory == search->territory && queue.birth_year >= search->born_from &&
           queue.birth_year <= search->born_to &&
           kz_is_live_or_attends(application) != search->wants_ended;
}

uint32_t kz_machine_search_applications(const struct kz_machine *machine,
                                        const struct kz_application_search *search,
                                        uint64_t *out_numbers, uint32_t capacity,
                                        uint64_t *out_next)
{
    uint32_t slot = kz_slot_map_rank(machine, search->after);
    uint64_t end = kz_min_u64((uint64_t)slot + search->examined_max, machine->applications.used);
    uint32_t count = 0;

    KZ_ASSERT(capacity > 0 && search->examined_max > 0);
    for (; slot < end && count < capacity; slot++) {
        const struct kz_application *application = kz_application_at(machine, slot);
        if (is_wanted(machine, search, application)) out_numbers[count++] = application->number;
    }
    *out_next =
        slot < machine->applications.used ? kz_application_at(machine, slot - 1)->number : 0;
    KZ_ASSERT(*out_next == 0 || *out_next > search->after);
    return count;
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
