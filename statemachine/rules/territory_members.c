/* SPDX-License-Identifier: Apache-2.0 */
/* The index of each territory's kindergartens and applications. Only queries need it, so they build
 * it, and applying an entry or loading a state image costs nothing. These objects are never removed
 * and never change their territory. A query therefore only appends the records that are new. */
#include "statemachine/rules/internal.h"

/* Returns the lists of the territory at SLOT. The pointer is valid until the next call. */
static struct kz_territory_members *members_at(const struct kz_machine *machine, uint32_t slot)
{
    struct kz_vector *members = &machine->cache->members;

    while (members->count <= slot) {
        struct kz_territory_members *added =
            kz_vector_push(&machine->allocator, members, sizeof *added);
        *added = (struct kz_territory_members){0};
    }
    return (struct kz_territory_members *)members->items + slot;
}

static void append(const struct kz_machine *machine, struct kz_vector *slots, uint32_t slot)
{
    uint32_t *last = kz_vector_push(&machine->allocator, slots, sizeof *last);
    *last = slot;
}

struct kz_slots kz_members_kindergartens(const struct kz_machine *machine, uint32_t territory)
{
    uint32_t wanted = kz_territory_find(machine, territory);
    if (wanted == KZ_NO_SLOT) return (struct kz_slots){0};

    while (machine->cache->kindergarten_count < machine->kindergartens.used) {
        uint32_t slot = machine->cache->kindergarten_count++;
        uint32_t owner = kz_kindergarten_at(machine, slot)->territory;
        append(machine, &members_at(machine, owner)->kindergartens, slot);
    }
    const struct kz_vector *slots = &members_at(machine, wanted)->kindergartens;
    return (struct kz_slots){slots->items, slots->count};
}

void kz_machine_index_applications(const struct kz_machine *machine)
{
    while (machine->cache->application_count < machine->applications.used) {
        uint32_t slot = machine->cache->application_count++;
        uint32_t owner = kz_queue_at(machine, kz_application_at(machine, slot)->queue)->territory;
        append(machine, &members_at(machine, owner)->applications, slot);
    }
}

struct kz_slots kz_members_applications(const struct kz_machine *machine, uint32_t territory)
{
    uint32_t wanted = kz_territory_find(machine, territory);
    if (wanted == KZ_NO_SLOT) return (struct kz_slots){0};

    kz_machine_index_applications(machine);
    const struct kz_vector *slots = &members_at(machine, wanted)->applications;
    return (struct kz_slots){slots->items, slots->count};
}
