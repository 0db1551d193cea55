/* SPDX-License-Identifier: Apache-2.0 */
/* The map of applications, implemented with linear probing. Keys are never removed. */
#include "client/replay/explain/application_map.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <stdlib.h>

#define CAPACITY_MIN 16

/* Returns the slot of APPLICATION, or the free slot in which it would be inserted. */
static struct kz_application_pair *find(const struct kz_application_map *map, uint32_t application)
{
    uint32_t mask = map->capacity - 1;
    uint32_t slot = (uint32_t)kz_checksum(&application, sizeof application) & mask;

    while (map->slots[slot].application != 0 && map->slots[slot].application != application)
        slot = (slot + 1) & mask;
    return &map->slots[slot];
}

static void grow(struct kz_application_map *map)
{
    struct kz_application_map larger = {
        .count = map->count, .capacity = map->capacity == 0 ? CAPACITY_MIN : 2 * map->capacity};

    larger.slots = calloc(larger.capacity, sizeof *larger.slots);
    KZ_ASSERT(larger.slots != NULL);
    for (uint32_t i = 0; i < map->capacity; i++)
        if (map->slots[i].application != 0)
            *find(&larger, map->slots[i].application) = map->slots[i];
    free(map->slots);
    *map = larger;
}

uint32_t kz_application_map_get(const struct kz_application_map *map, uint32_t application)
{
    return map->capacity == 0 ? 0 : find(map, application)->value;
}

void kz_application_map_set(struct kz_application_map *map, uint32_t application, uint32_t value)
{
    KZ_ASSERT(application != 0);
    if (map->count >= map->capacity / 2) grow(map);
    struct kz_application_pair *slot = find(map, application);
    map->count += slot->application == 0;
    *slot = (struct kz_application_pair){application, value};
}

void kz_application_map_finish(struct kz_application_map *map)
{
    free(map->slots);
    *map = (struct kz_application_map){0};
}
