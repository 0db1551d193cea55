/* SPDX-License-Identifier: Apache-2.0 */
/* A hash map from 32-bit keys to 32-bit values, with open addressing. Keys whose value is 0 are
 * dropped whenever the table is resized, so they do not take up space for long. */
#ifndef KZ_REPORT_COUNT_MAP_H
#define KZ_REPORT_COUNT_MAP_H

#include <stdint.h>

struct kz_count {
    uint32_t key; /* The key, or 0 if the cell is empty. */
    uint32_t value;
};

/* A zeroed struct is an empty map. */
struct kz_count_map {
    struct kz_count *cells;
    uint32_t used;
    uint32_t capacity; /* The number of cells: a power of two, or 0. */
};

/* Returns a pointer to the value of KEY, or NULL if memory runs out. KEY must not be 0. A missing
 * key is inserted with the value 0. The pointer is valid until the next call. */
uint32_t *kz_count_map_at(struct kz_count_map *map, uint32_t key);
void kz_count_map_finish(struct kz_count_map *map);

#endif
