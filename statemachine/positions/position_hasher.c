/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the hash of each queue, and renews it when the queue's revision has changed. */
#include "statemachine/positions/position_hasher.h"

#include "log/merkle/tree.h"
#include "statemachine/base/infallible_allocation.h"

struct kz_hashed_queue {
    uint32_t revision;
    struct kz_positions_cache cache;
};

static void add_new_queues(struct kz_position_hasher *hasher, const struct kz_machine *machine)
{
    uint32_t count = kz_machine_queue_count(machine);
    if (count == hasher->count) return;

    KZ_ASSERT(count > hasher->count);
    hasher->queues = kz_alloc_resize(hasher->queues, count * sizeof *hasher->queues);
    memset(hasher->queues + hasher->count, 0, (count - hasher->count) * sizeof *hasher->queues);
    hasher->slots = kz_alloc_resize(hasher->slots, count * sizeof *hasher->slots);
    kz_machine_queue_slots(machine, hasher->slots);
    hasher->count = count;
}

/* Returns the hash of the queue at SLOT, or NULL if the queue is empty. */
static const uint8_t *hash_queue(struct kz_position_hasher *hasher,
                                 const struct kz_machine *machine, uint32_t slot)
{
    struct kz_hashed_queue *known = &hasher->queues[slot];
    struct kz_queue_summary now = kz_machine_queue_summary(machine, slot);
    if (now.waiting == 0) {
        if (known->cache.count > 0) hasher->has_root = false;
        kz_positions_cache_finish(&known->cache);
        return NULL;
    }
    if (known->cache.count > 0 && known->revision == now.revision) return known->cache.hash;

    uint64_t *numbers = kz_alloc_resize(NULL, now.waiting * sizeof *numbers);
    kz_machine_read_queue(machine, slot, numbers);
    const struct kz_positions_queue queue = {now.id.territory, now.id.birth_year, now.id.kind,
                                             now.waiting, numbers};
    bool uses_memo = kz_machine_waiting(machine) <= KZ_POSITIONS_MEMO_WAITING_MAX;
    if (uses_memo && hasher->memo == NULL) hasher->memo = kz_positions_memo_create();
    hasher->hashed_count +=
        kz_positions_cache_update(&known->cache, uses_memo ? hasher->memo : NULL, &queue);
    known->revision = now.revision;
    hasher->has_root = false;
    free(numbers);
    return known->cache.hash;
}

uint32_t kz_position_hasher_root(struct kz_position_hasher *hasher,
                                 const struct kz_machine *machine,
                                 uint8_t out_root[static KZ_LEAF_HASH_SIZE])
{
    struct kz_tree tree = {0};
    uint32_t count = 0;

    memset(out_root, 0, KZ_LEAF_HASH_SIZE);
    if (kz_machine_waiting(machine) == 0) return 0;
    add_new_queues(hasher, machine);
    uint8_t (*leaves)[KZ_LEAF_HASH_SIZE] = kz_alloc_resize(NULL, hasher->count * sizeof *leaves);
    for (uint32_t i = 0; i < hasher->count; i++) {
        const uint8_t *hash = hash_queue(hasher, machine, hasher->slots[i]);
        if (hash != NULL) memcpy(leaves[count++], hash, sizeof *leaves);
    }
    if (!hasher->has_root) {
        kz_tree_add_all(&tree, leaves, count);
        kz_tree_root(&tree, hasher->root);
        hasher->has_root = true;
    }
    memcpy(out_root, hasher->root, KZ_LEAF_HASH_SIZE);
    free(leaves);
    return count;
}

void kz_position_hasher_finish(struct kz_position_hasher *hasher)
{
    for (uint32_t slot = 0; slot < hasher->count; slot++)
        kz_positions_cache_finish(&hasher->queues[slot].cache);
    free(hasher->memo);
    free(hasher->queues);
    free(hasher->slots);
    *hasher = (struct kz_position_hasher){0};
}
