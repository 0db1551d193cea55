/* SPDX-License-Identifier: Apache-2.0 */
/* Allocation, splitting and merging of B+ tree nodes, and the node pool of ranked sets. */
#include "statemachine/containers/btree_node.h"

#include "statemachine/base/assert.h"

#include <string.h>

#define SEGMENT_SIZE (64 * 1024)

uint32_t kz_btree_node_sum(const uint32_t *weights, uint32_t count)
{
    uint32_t sum = 0;
    for (uint32_t i = 0; i < count; i++)
        sum += weights[i];
    return sum;
}

/* ---- Leaves ---- */

static uint32_t capacity_of(uint32_t leaf_class)
{
    return UINT32_C(4) << leaf_class;
}

uint32_t kz_btree_node_class_for(uint32_t count)
{
    uint32_t leaf_class = 0;
    while (capacity_of(leaf_class) < count)
        leaf_class++;
    return leaf_class;
}

uint32_t kz_btree_node_create_leaf(struct kz_ranked_pool *pool, uint32_t leaf_class)
{
    uint32_t slot = kz_table_add(&pool->leaves[leaf_class]);
    KZ_ASSERT(slot < UINT32_C(1) << (32 - KZ_CLASS_BITS));
    return slot << KZ_CLASS_BITS | leaf_class;
}

void kz_btree_node_release_leaf(struct kz_ranked_pool *pool, uint32_t leaf)
{
    kz_table_remove(&pool->leaves[kz_btree_node_leaf_class(leaf)], leaf >> KZ_CLASS_BITS);
}

/* ---- Moving entries between siblings ---- */

static void insert_entry(struct kz_btree_inner *node, uint32_t at)
{
    KZ_ASSERT(node->count < KZ_BTREE_NODE_MAX);
    uint32_t following = node->count++ - at;
    memmove(&node->entries[at + 1], &node->entries[at], following * sizeof *node->entries);
    memmove(&node->weights[at + 1], &node->weights[at], following * sizeof *node->weights);
}

static void remove_entry(struct kz_btree_inner *node, uint32_t at)
{
    uint32_t following = --node->count - at;
    memmove(&node->entries[at], &node->entries[at + 1], following * sizeof *node->entries);
    memmove(&node->weights[at], &node->weights[at + 1], following * sizeof *node->weights);
}

/* Redistributes the items of the arrays LEFT and RIGHT, keeping their order, so that LEFT holds the
 * first KEPT items and RIGHT holds the rest. Each item has SIZE bytes. */
static void redistribute(void *left, uint32_t left_count, void *right, uint32_t right_count,
                         uint32_t kept, size_t size)
{
    uint8_t all[2 * KZ_BTREE_NODE_MAX * sizeof(struct kz_rank_key)];

    memcpy(all, left, left_count * size);
    memcpy(all + left_count * size, right, right_count * size);
    memcpy(left, all, kept * size);
    memcpy(right, all + kept * size, (left_count + right_count - kept) * size);
}

/* Moves entries between children AT and AT + 1 of PARENT, so that child AT has KEPT entries. */
static void rebalance(struct kz_ranked_pool *pool, unsigned level, struct kz_btree_inner *parent,
                      uint32_t at, uint32_t kept)
{
    uint32_t *weights = &parent->weights[at];
    struct kz_rank_key *bound = &parent->entries[at];
    uint32_t both = weights[0] + weights[1];
    const struct kz_rank_key *last;

    if (level == 0) {
        struct kz_rank_key *left = kz_btree_node_leaf(pool, bound[0].slot);
        struct kz_rank_key *right = kz_btree_node_leaf(pool, bound[1].slot);
        redistribute(left, weights[0], right, weights[1], kept, sizeof *left);
        weights[0] = kept;
        last = &left[kept - 1];
    } else {
        struct kz_btree_inner *left = kz_btree_node_inner(pool, bound[0].slot);
        struct kz_btree_inner *right = kz_btree_node_inner(pool, bound[1].slot);
        redistribute(left->entries, left->count, right->entries, right->count, kept,
                     sizeof *left->entries);
        redistribute(left->weights, left->count, right->weights, right->count, kept,
                     sizeof *left->weights);
        right->count += left->count - kept;
        left->count = kept;
        weights[0] = kz_btree_node_sum(left->weights, kept);
        last = &left->entries[kept - 1];
    }
    weights[1] = both - weights[0];
    bound->applied_at = last->applied_at;
    bound->number = last->number;
}

uint32_t kz_btree_node_split(struct kz_ranked_pool *pool, unsigned level,
                             struct kz_btree_inner *parent, uint32_t at,
                             const struct kz_rank_key *key)
{
    bool comes_last = kz_btree_node_is_before(&parent->entries[at], key);
    uint32_t right =
        level == 0 ? kz_btree_node_create_leaf(pool, KZ_LEAF_LARGEST) : kz_table_add(&pool->inners);

    insert_entry(parent, at + 1);
    parent->entries[at + 1] = parent->entries[at];
    parent->entries[at + 1].slot = right;
    parent->weights[at + 1] = 0;
    rebalance(pool, level, parent, at, comes_last ? KZ_BTREE_NODE_MAX - 1 : KZ_BTREE_NODE_MAX / 2);
    return at + kz_btree_node_is_before(&parent->entries[at], key);
}

uint32_t kz_btree_node_refill(struct kz_ranked_pool *pool, unsigned level,
                              struct kz_btree_inner *parent, uint32_t at,
                              const struct kz_rank_key *key)
{
    KZ_ASSERT(parent->count > 1);
    if (at > 0) at--; /* Use the left sibling, if any. The pair is now AT and AT + 1. */
    uint32_t total = kz_btree_node_child_count(pool, level, parent, at) +
                     kz_btree_node_child_count(pool, level, parent, at + 1);
    if (total > KZ_BTREE_NODE_MAX) {
        rebalance(pool, level, parent, at, total / 2);
        return at + kz_btree_node_is_before(&parent->entries[at], key);
    }

    uint32_t left = parent->entries[at].slot;
    uint32_t right = parent->entries[at + 1].slot;
    rebalance(pool, level, parent, at, total);
    parent->weights[at + 1] = parent->weights[at];
    /* The merged node must keep the right sibling's upper bound, which covers the keys of both. The
     * parent's right entry is therefore pointed at the merged node, and its left entry is
     * removed. */
    parent->entries[at + 1].slot = left;
    remove_entry(parent, at);
    if (level == 0)
        kz_btree_node_release_leaf(pool, right);
    else
        kz_table_remove(&pool->inners, right);
    return at;
}

/* ---- The node pool ---- */

static void init_table(struct kz_table *table, const struct kz_allocator *allocator, size_t size)
{
    uint8_t shift = 0;
    while (size << (shift + 1) <= SEGMENT_SIZE)
        shift++;
    kz_table_init(table, allocator, (uint32_t)size, shift);
}

struct kz_ranked_pool *kz_ranked_pool_create(const struct kz_allocator *allocator)
{
    struct kz_ranked_pool *pool = allocator->allocate(allocator->context, sizeof *pool);

    pool->allocator = allocator;
    for (uint32_t i = 0; i < KZ_LEAF_CLASSES; i++)
        init_table(&pool->leaves[i], allocator, capacity_of(i) * sizeof(struct kz_rank_key));
    init_table(&pool->inners, allocator, sizeof(struct kz_btree_inner));
    return pool;
}

void kz_ranked_pool_destroy(struct kz_ranked_pool *pool)
{
    if (pool == NULL) return;
    for (uint32_t i = 0; i < KZ_LEAF_CLASSES; i++)
        kz_table_finish(&pool->leaves[i]);
    kz_table_finish(&pool->inners);
    pool->allocator->release(pool->allocator->context, pool, sizeof *pool);
}

uint64_t kz_ranked_pool_bytes(const struct kz_ranked_pool *pool)
{
    uint64_t bytes = sizeof *pool + kz_table_bytes(&pool->inners);

    for (uint32_t i = 0; i < KZ_LEAF_CLASSES; i++)
        bytes += kz_table_bytes(&pool->leaves[i]);
    return bytes;
}

void kz_ranked_pool_save(const struct kz_ranked_pool *pool, struct kz_image_writer *writer)
{
    for (uint32_t i = 0; i < KZ_LEAF_CLASSES; i++)
        kz_table_save(&pool->leaves[i], writer);
    kz_table_save(&pool->inners, writer);
}

enum kz_status kz_ranked_pool_open(struct kz_ranked_pool *pool, struct kz_image_reader *reader)
{
    for (uint32_t i = 0; i < KZ_LEAF_CLASSES; i++)
        (void)kz_table_open(&pool->leaves[i], reader);
    return kz_table_open(&pool->inners, reader);
}
