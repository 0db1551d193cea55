/* SPDX-License-Identifier: Apache-2.0 */
/* Counts all places before and after an entry, and compares the difference with the entry. */
#include "tests/statemachine/rules/check_conservation.h"

#include "statemachine/base/infallible_allocation.h"
#include "statemachine/rules/internal.h"

/* The members of an exchange hold each other's places, and none from the supply. */
static uint32_t held_place(const struct kz_machine *machine, const struct kz_application *child)
{
    if (child->state == KZ_REFERRED) return child->held;
    if (!kz_is_in_transfer(child)) return KZ_NO_SLOT;
    const struct kz_transfer *transfer = kz_transfer_at(machine, child->transfer);
    return transfer->count == 1 ? transfer->destinations[0] : KZ_NO_SLOT;
}

struct kz_supply kz_supply_count(const struct kz_machine *machine, const struct kz_entry *entry)
{
    uint32_t size = machine->places.used;
    uint32_t subject = kz_slot_map_find(machine, kz_record_application(entry));
    struct kz_supply supply = {kz_alloc_zeroed((size + 1) * sizeof(int64_t)), size, KZ_NO_SLOT,
                               KZ_NO_SLOT};
    for (uint32_t slot = 0; slot < size; slot++)
        supply.counts[slot] = (int64_t)kz_place_count_free(machine, kz_place_at(machine, slot));
    for (uint32_t slot = 0; slot < machine->applications.used; slot++) {
        const struct kz_application *child = kz_application_at(machine, slot);
        uint32_t held = held_place(machine, child);
        if (held == KZ_NO_SLOT) continue;
        supply.counts[held]++;
        if (slot == subject) supply.held = held;
        if (slot == subject && kz_is_in_transfer(child)) supply.origin = child->held;
    }
    return supply;
}

static int64_t expected_change(const struct kz_supply *before, const struct kz_machine *machine,
                               const struct kz_entry *entry, uint32_t slot)
{
    if (entry->type == KZ_ENROL) return (slot == before->origin) - (slot == before->held);
    if (entry->type == KZ_REVOKE) return -(slot == before->held);
    if (entry->type != KZ_VACANCY && entry->type != KZ_RETRACT) return 0;

    const struct kz_places_fields *fields = &entry->places;
    struct kz_queue_id queue = kz_queue_at(machine, kz_place_at(machine, slot)->queue)->id;
    if (kz_place_kindergarten(machine, slot)->fields.kindergarten != fields->kindergarten ||
        queue.birth_year != fields->birth_year || queue.kind != fields->kind)
        return 0;
    return entry->type == KZ_VACANCY ? (int64_t)fields->places : -(int64_t)fields->places;
}

const char *kz_check_conservation(struct kz_supply before, const struct kz_machine *machine,
                                  const struct kz_entry *entry, enum kz_result result)
{
    const char *wrong = NULL;
    struct kz_supply after = kz_supply_count(machine, entry);
    for (uint32_t slot = 0; slot < after.size && wrong == NULL; slot++) {
        int64_t expected = slot < before.size ? before.counts[slot] : 0;
        if (result == KZ_RESULT_OK) expected += expected_change(&before, machine, entry, slot);
        if (after.counts[slot] > expected) wrong = "a place has appeared without a report";
        if (after.counts[slot] < expected && kz_place_kindergarten(machine, slot)->fields.open)
            wrong = "a place of an open kindergarten has disappeared";
    }
    free(before.counts);
    free(after.counts);
    return wrong;
}
