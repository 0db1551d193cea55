/* SPDX-License-Identifier: Apache-2.0 */
/* A number for each key: a hash table with open addressing. Values that are 0 take no room for
 * long: they are dropped whenever the table grows. */
#ifndef KZ_REPORT_COUNT_MAP_H
#define KZ_REPORT_COUNT_MAP_H

#include <stdint.h>

struct kz_count {
    uint32_t key; /* 0: an empty cell */
    uint32_t value;
};

/* Zero is an empty table. */
struct kz_count_map {
    struct kz_count *cells;
    uint32_t used;
    uint32_t capacity; /* a power of two, or 0 */
};

/* Finds the value of KEY, which is not 0; a new one is 0. The pointer is valid until the next call.
 * Returns: NULL without memory. */
uint32_t *kz_count_map_at(struct kz_count_map *counts, uint32_t key);
void kz_count_map_finish(struct kz_count_map *counts);

#endif
