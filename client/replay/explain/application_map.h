/* SPDX-License-Identifier: Apache-2.0 */
/* A hash table from application numbers to 32-bit values, for code that pairs the steps of one
 * application while it scans a queue's history. */
#ifndef KZ_EXPLAIN_APPLICATION_MAP_H
#define KZ_EXPLAIN_APPLICATION_MAP_H

#include <stdint.h>

struct kz_application_pair {
    uint32_t application; /* 0 marks a free slot. */
    uint32_t value;
};

/* A zeroed struct is an empty map, in which every application has the value 0. */
struct kz_application_map {
    struct kz_application_pair *slots;
    uint32_t count;
    uint32_t capacity; /* 0 or a power of two. At most half of the slots are used. */
};

uint32_t kz_application_map_get(const struct kz_application_map *map, uint32_t application);

/* Sets the value of APPLICATION, which must not be 0, in amortized constant time. Aborts the
 * process if memory runs out. */
void kz_application_map_set(struct kz_application_map *map, uint32_t application, uint32_t value);

void kz_application_map_finish(struct kz_application_map *map);

#endif
