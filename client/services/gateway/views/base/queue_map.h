/* SPDX-License-Identifier: Apache-2.0 */
/* A growable hash map from queues to records of one type. Each record begins with its struct
 * kz_queue_id. Records are never removed, and never move. */
#ifndef KZ_VIEWS_QUEUE_MAP_H
#define KZ_VIEWS_QUEUE_MAP_H

#include "statemachine/containers/hash_index.h"
#include "statemachine/rules/machine.h"

struct kz_queue_map {
    struct kz_table records;
    struct kz_index index;
};

void kz_queue_map_init(struct kz_queue_map *map, uint32_t record_size);

/* Passes each record to FINISH, unless that is NULL, and then frees the map's memory. */
void kz_queue_map_finish(struct kz_queue_map *map, void (*finish)(void *record));

/* Returns the record of ID, or NULL if there is none. Takes O(1) time. */
void *kz_queue_map_find(const struct kz_queue_map *map, struct kz_queue_id id);

/* Returns the record of ID. In a new record, all other members are zero. */
void *kz_queue_map_find_or_add(struct kz_queue_map *map, struct kz_queue_id id);

#endif
