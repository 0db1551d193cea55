/* SPDX-License-Identifier: Apache-2.0 */
/* The map of queues, as a table of records with a hash index. */
#include "client/services/gateway/views/base/queue_map.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#define SEGMENT_SHIFT 8

static uint64_t key_of(struct kz_queue_id id)
{
    return (uint64_t)id.territory << 32 | (uint32_t)id.birth_year << 8 | id.kind;
}

static uint64_t hash_of(struct kz_queue_id id)
{
    uint64_t key = key_of(id);
    return kz_hash64(&key, sizeof key, 0);
}

void kz_queue_map_init(struct kz_queue_map *map, uint32_t record_size)
{
    KZ_ASSERT(record_size >= sizeof(struct kz_queue_id));
    kz_table_init(&map->records, &kz_allocator_system, record_size, SEGMENT_SHIFT);
    kz_index_init(&map->index, &kz_allocator_system);
}

void kz_queue_map_finish(struct kz_queue_map *map, void (*finish)(void *record))
{
    for (uint32_t slot = 0; finish != NULL && slot < map->records.used; slot++)
        finish(kz_table_at(&map->records, slot));
    kz_index_finish(&map->index);
    kz_table_finish(&map->records);
}

void *kz_queue_map_find(const struct kz_queue_map *map, struct kz_queue_id id)
{
    struct kz_index_search search = kz_index_begin_search(&map->index, hash_of(id));

    for (uint32_t slot; (slot = kz_index_next(&search)) != KZ_NO_SLOT;) {
        struct kz_queue_id *record = kz_table_at(&map->records, slot);
        if (key_of(*record) == key_of(id)) return record;
    }
    return NULL;
}

void *kz_queue_map_find_or_add(struct kz_queue_map *map, struct kz_queue_id id)
{
    struct kz_queue_id *record = kz_queue_map_find(map, id);
    if (record != NULL) return record;

    uint32_t slot = kz_table_add(&map->records);
    record = kz_table_at(&map->records, slot);
    *record = id;
    kz_index_add(&map->index, hash_of(id), slot);
    return record;
}
