/* SPDX-License-Identifier: Apache-2.0 */
/* The hash map of counts, with multiplicative hashing and linear probing. */
#include "client/replay/report/count_map.h"

#include "statemachine/base/assert.h"

#include <stdlib.h>

#define CAPACITY_MIN 64

/* Returns the cell of KEY, or the empty cell in which it would be inserted. */
static struct kz_count *find(const struct kz_count_map *map, uint32_t key)
{
    uint32_t mask = map->capacity - 1;
    uint32_t slot = (uint32_t)((key * UINT64_C(0x9e3779b97f4a7c15)) >> 32) & mask;
    while (map->cells[slot].key != 0 && map->cells[slot].key != key)
        slot = (slot + 1) & mask;
    return &map->cells[slot];
}

/* Rebuilds the table and drops the keys whose value is 0. The new table is at most a quarter full.
 * Returns false if memory runs out. */
static bool grow(struct kz_count_map *map)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < map->capacity; i++)
        kept += map->cells[i].value != 0;

    struct kz_count_map larger = {.capacity = CAPACITY_MIN};
    while (larger.capacity / 4 < kept)
        larger.capacity *= 2;
    larger.cells = calloc(larger.capacity, sizeof *larger.cells);
    if (larger.cells == NULL) return false;

    for (uint32_t i = 0; i < map->capacity; i++) {
        if (map->cells[i].value == 0) continue;
        *find(&larger, map->cells[i].key) = map->cells[i];
        larger.used++;
    }
    free(map->cells);
    *map = larger;
    return true;
}

uint32_t *kz_count_map_at(struct kz_count_map *map, uint32_t key)
{
    KZ_ASSERT(key != 0);
    if (map->used >= map->capacity / 2 && !grow(map)) return NULL;
    struct kz_count *cell = find(map, key);
    if (cell->key == 0) {
        cell->key = key;
        map->used++;
    }
    return &cell->value;
}

void kz_count_map_finish(struct kz_count_map *map)
{
    free(map->cells);
    *map = (struct kz_count_map){0};
}
