/* SPDX-License-Identifier: Apache-2.0 */
/* Prefetching of the memory that upcoming entries will read.
 *
 * With millions of applications and requests, applying an entry consists mostly of cache misses.
 * This file prefetches for a group of entries at once. It makes three passes over the group,
 * because each pass needs the data that the previous one loaded:
 *
 * 1. Prefetch the hash index lines for the entry's request id and for the child of a new
 *    application. If the entry names an application, prefetch the bitmap word that maps its ID to
 *    its table slot.
 * 2. Prefetch the record of the named application.
 * 3. If the entry may end that application, prefetch the hash index line from which the child would
 *    be removed.
 */
#include "statemachine/rules/internal.h"

#define GROUP_MAX 32

static void prefetch_application(const struct kz_application *application)
{
    kz_prefetch(application);
    kz_prefetch((const uint8_t *)application + sizeof *application - 1);
}

static bool may_end(enum kz_entry_type type)
{
    return type == KZ_WITHDRAW || type == KZ_ENROL;
}

static void prefetch_group(const struct kz_machine *machine, const struct kz_entry *entries,
                           uint32_t count)
{
    uint64_t numbers[GROUP_MAX];
    uint32_t slots[GROUP_MAX];

    for (uint32_t i = 0; i < count; i++) {
        const struct kz_entry *entry = &entries[i];
        numbers[i] = kz_record_application(entry);
        if (numbers[i] != 0) kz_slot_map_prefetch(machine, numbers[i]);
        if (kz_dedup_is_tracked(entry))
            kz_index_prefetch(&machine->request_index, kz_id_hash(machine, entry->request));
        if (entry->type == KZ_APPLICATION)
            kz_index_prefetch(&machine->child_index, kz_id_hash(machine, entry->application.child));
    }
    for (uint32_t i = 0; i < count; i++) {
        slots[i] = numbers[i] == 0 ? KZ_NO_SLOT : kz_slot_map_find(machine, numbers[i]);
        if (slots[i] != KZ_NO_SLOT) prefetch_application(kz_application_at(machine, slots[i]));
    }
    for (uint32_t i = 0; i < count; i++) {
        if (slots[i] == KZ_NO_SLOT || !may_end(entries[i].type)) continue;
        const uint8_t *child = kz_application_at(machine, slots[i])->child;
        kz_index_prefetch(&machine->child_index, kz_id_hash(machine, child));
    }
}

void kz_machine_prefetch(const struct kz_machine *machine, const struct kz_entry *entries,
                         uint32_t count)
{
    for (uint32_t i = 0; i < count; i += GROUP_MAX)
        prefetch_group(machine, entries + i, count - i < GROUP_MAX ? count - i : GROUP_MAX);
}
