/* SPDX-License-Identifier: Apache-2.0 */
/* Access to whole queues by slot, and the tracking of changes to their order. Both serve
 * statemachine/positions, and neither affects the replicated state. */
#include "statemachine/rules/internal.h"

void kz_queue_will_reorder(struct kz_machine *machine, uint32_t slot)
{
    struct kz_query_cache *cache = machine->cache;

    if (cache->observer != NULL) cache->observer(cache->observer_context, slot);
    while (cache->revisions.count <= slot)
        *(uint32_t *)kz_vector_push(&machine->allocator, &cache->revisions, sizeof(uint32_t)) = 0;
    ((uint32_t *)cache->revisions.items)[slot]++;
}

void kz_machine_observe_queues(struct kz_machine *machine,
                               void (*observer)(void *context, uint32_t slot), void *context)
{
    KZ_ASSERT(observer == NULL || machine->cache->observer == NULL);
    machine->cache->observer = observer;
    machine->cache->observer_context = context;
}

void kz_machine_queue_slots(const struct kz_machine *machine, uint32_t *out_slots)
{
    struct kz_ranked_cursor cursor;
    struct kz_rank_key key;

    kz_ranked_begin(&cursor, &machine->queue_order, 0);
    while (kz_ranked_next(machine->ranks, &cursor, &key))
        *out_slots++ = key.slot;
}

struct kz_queue_summary kz_machine_queue_summary(const struct kz_machine *machine, uint32_t slot)
{
    const struct kz_queue *queue = kz_queue_at(machine, slot);
    const struct kz_vector *revisions = &machine->cache->revisions;

    return (struct kz_queue_summary){
        .id = queue->id,
        .waiting = kz_waiting_count(queue),
        .revision = slot < revisions->count ? ((const uint32_t *)revisions->items)[slot] : 0,
    };
}

void kz_machine_read_queue(const struct kz_machine *machine, uint32_t slot, uint64_t *out_numbers)
{
    (void)kz_queue_read_order(machine, slot, 1, out_numbers, UINT32_MAX);
}
