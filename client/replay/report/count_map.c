/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/report/count_map.h"

#include "statemachine/base/assert.h"

#include <stdbool.h>
#include <stdlib.h>

#define CAPACITY_MIN 64

/* Returns: the cell of KEY, or the empty one where it belongs. */
static struct kz_count *find(const struct kz_count_map *counts, uint32_t key)
{
    uint32_t mask = counts->capacity - 1;
    uint32_t place = (uint32_t)((key * UINT64_C(0x9e3779b97f4a7c15)) >> 32) & mask;
    while (counts->cells[place].key != 0 && counts->cells[place].key != key)
        place = (place + 1) & mask;
    return &counts->cells[place];
}

/* Makes room for as many values again as there are now, without those that are 0. */
static bool grow(struct kz_count_map *counts)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < counts->capacity; i++)
        kept += counts->cells[i].value != 0;

    struct kz_count_map larger = {.capacity = CAPACITY_MIN};
    while (larger.capacity / 4 < kept)
        larger.capacity *= 2;
    larger.cells = calloc(larger.capacity, sizeof *larger.cells);
    if (larger.cells == NULL) return false;

    for (uint32_t i = 0; i < counts->capacity; i++) {
        if (counts->cells[i].value == 0) continue;
        *find(&larger, counts->cells[i].key) = counts->cells[i];
        larger.used++;
    }
    free(counts->cells);
    *counts = larger;
    return true;
}

uint32_t *kz_count_map_at(struct kz_count_map *counts, uint32_t key)
{
    KZ_ASSERT(key != 0);
    if (counts->used >= counts->capacity / 2 && !grow(counts)) return NULL;
    struct kz_count *cell = find(counts, key);
    if (cell->key == 0) {
        cell->key = key;
        counts->used++;
    }
    return &cell->value;
}

void kz_count_map_finish(struct kz_count_map *counts)
{
    free(counts->cells);
    *counts = (struct kz_count_map){0};
}
