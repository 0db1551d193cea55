/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the activity times of each actor in a sorted array. */
#include "client/services/gateway/api/state/actor_last_activity.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/binary_search.h"
#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>
#include <string.h>

struct device {
    uint32_t number;
    int64_t since;
    int64_t last;
};

struct kz_actor_activity {
    struct device *items; /* The actors, sorted by number. */
    uint32_t count;
    uint32_t capacity;
};

struct kz_actor_activity *kz_actor_activity_create(void)
{
    return kz_allocator_system.allocate(NULL, sizeof(struct kz_actor_activity));
}

void kz_actor_activity_destroy(struct kz_actor_activity *devices)
{
    free(devices->items);
    free(devices);
}

/* Returns the slot of actor NUMBER in `items`, or the slot at which to insert it. */
static uint32_t slot_of(const struct kz_actor_activity *devices, uint32_t number)
{
    return KZ_PARTITION_POINT(i, devices->count, devices->items[i].number < number);
}

static struct device *find_or_add(struct kz_actor_activity *devices, uint32_t number)
{
    uint32_t slot = slot_of(devices, number);

    if (slot < devices->count && devices->items[slot].number == number)
        return &devices->items[slot];
    devices->items = kz_alloc_reserve(devices->items, devices->count, &devices->capacity,
                                      sizeof *devices->items);
    struct device *found = devices->items + slot;
    memmove(found + 1, found, (devices->count - slot) * sizeof *found);
    devices->count++;
    *found = (struct device){.number = number};
    return found;
}

void kz_actor_activity_note_author(struct kz_actor_activity *devices, uint32_t author, int64_t time)
{
    if (author != 0) find_or_add(devices, author)->last = time;
}

void kz_actor_activity_note_change(struct kz_actor_activity *devices, uint32_t number, int64_t time)
{
    find_or_add(devices, number)->since = time;
}

void kz_actor_activity_get(const struct kz_actor_activity *devices, uint32_t number,
                           int64_t *out_since, int64_t *out_last)
{
    uint32_t slot = slot_of(devices, number);
    bool is_found = slot < devices->count && devices->items[slot].number == number;

    *out_since = is_found ? devices->items[slot].since : 0;
    *out_last = is_found ? devices->items[slot].last : 0;
}
