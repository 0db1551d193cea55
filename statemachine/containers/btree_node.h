/* SPDX-License-Identifier: Apache-2.0 */
/* The B+ tree nodes of ranked sets (ranked_set.h), and the pool that stores them. This header is
 * private to statemachine/containers.
 *
 * A leaf is an array of keys. An inner node has an entry and a weight for each child. The entry
 * holds an upper bound for the child's keys and the child's node id. The weight is the number of
 * keys in the child's subtree.
 *
 * Invariants:
 * 1. The entries of a node are in ascending order. All keys in a child's subtree are less than or
 *    equal to the child's bound, and all keys in the next child's subtree are greater. The last
 *    bound in an inner node equals the bound that the parent stores for that node.
 * 2. A node has between KZ_BTREE_NODE_MIN and KZ_BTREE_NODE_MAX entries. The last node of a level
 *    may have fewer, but is never empty. A root that is an inner node has at least two entries.
 * 3. A leaf does not store its number of keys. That number is the leaf's weight in its parent, or
 *    the set's count if the leaf is the root.
 * 4. A leaf that has a parent has capacity for KZ_BTREE_NODE_MAX keys. A leaf that is the root uses
 *    the smallest size class that can hold its keys.
 */
#ifndef KZ_CONTAINERS_BTREE_NODE_H
#define KZ_CONTAINERS_BTREE_NODE_H

#include "statemachine/containers/ranked_set.h"
#include "statemachine/containers/record_table.h"

#include <stdint.h>

#define KZ_BTREE_NODE_MAX 64
#define KZ_BTREE_NODE_MIN 16
#define KZ_LEAF_CLASSES   5 /* The size classes hold 4, 8, 16, 32 and 64 keys. */
#define KZ_LEAF_LARGEST   (KZ_LEAF_CLASSES - 1)
#define KZ_CLASS_BITS     3 /* A leaf's id is (slot << KZ_CLASS_BITS) | size class. */

struct kz_btree_inner {
    uint32_t count;
    uint32_t weights[KZ_BTREE_NODE_MAX];
    /* One entry for each child. Its key is an upper bound for the child's keys, and its `slot`
     * field holds the child's node id. */
    struct kz_rank_key entries[KZ_BTREE_NODE_MAX];
};

struct kz_ranked_pool {
    const struct kz_allocator *allocator;
    struct kz_table leaves[KZ_LEAF_CLASSES];
    struct kz_table inners;
};

static inline bool kz_btree_node_is_before(const struct kz_rank_key *a, const struct kz_rank_key *b)
{
    return (a->applied_at < b->applied_at) |
           ((a->applied_at == b->applied_at) & (a->number < b->number));
}

/* Returns how many of the COUNT sorted KEYS are less than KEY. There is a fast path for the common
 * case that all of them are, because applications mostly arrive in date order. Otherwise the
 * function does a branchless binary search. */
static inline uint32_t kz_btree_node_seek(const struct kz_rank_key *keys, uint32_t count,
                                          const struct kz_rank_key *key)
{
    const struct kz_rank_key *first = keys;

    if (count > 0 && kz_btree_node_is_before(&keys[count - 1], key)) return count;
    while (count > 1) {
        uint32_t half = count / 2;
        first += kz_btree_node_is_before(&first[half - 1], key) ? half : 0;
        count -= half;
    }
    return (uint32_t)(first - keys) + (count == 1 && kz_btree_node_is_before(first, key));
}

static inline uint32_t kz_btree_node_leaf_class(uint32_t leaf)
{
    return leaf & ((UINT32_C(1) << KZ_CLASS_BITS) - 1);
}

static inline struct kz_rank_key *kz_btree_node_leaf(const struct kz_ranked_pool *pool,
                                                     uint32_t leaf)
{
    return kz_table_at(&pool->leaves[kz_btree_node_leaf_class(leaf)], leaf >> KZ_CLASS_BITS);
}

static inline struct kz_btree_inner *kz_btree_node_inner(const struct kz_ranked_pool *pool,
                                                         uint32_t inner)
{
    return kz_table_at(&pool->inners, inner);
}

/* Returns the index of the child of PARENT whose subtree contains KEY, or would contain it. */
static inline uint32_t kz_btree_node_child(const struct kz_btree_inner *parent,
                                           const struct kz_rank_key *key)
{
    return kz_btree_node_seek(parent->entries, parent->count - 1, key);
}

/* Returns the number of entries in child AT of PARENT. LEVEL is the child's level, where leaves are
 * at level 0. */
static inline uint32_t kz_btree_node_child_count(const struct kz_ranked_pool *pool, unsigned level,
                                                 const struct kz_btree_inner *parent, uint32_t at)
{
    return level == 0 ? parent->weights[at]
                      : kz_btree_node_inner(pool, parent->entries[at].slot)->count;
}

/* Returns the sum of the first COUNT weights. A weight is the number of keys in a child's
 * subtree. */
uint32_t kz_btree_node_sum(const uint32_t *weights, uint32_t count);

/* Returns the smallest size class whose leaves can hold COUNT keys. */
uint32_t kz_btree_node_class_for(uint32_t count);

/* Allocates a leaf of the given size class and returns its node id. */
uint32_t kz_btree_node_create_leaf(struct kz_ranked_pool *pool, uint32_t leaf_class);
void kz_btree_node_release_leaf(struct kz_ranked_pool *pool, uint32_t leaf);

/* Splits child AT of PARENT into two nodes, to make space for KEY. The child must be full, and
 * PARENT must not be full. Returns the index of the child into which KEY must be inserted.
 *
 * If KEY is greater than all keys in the set, the split is uneven, and the left node stays nearly
 * full. Keys mostly arrive in ascending order, so later keys go to the right node. After an even
 * split, half of the left node would stay empty.
 */
uint32_t kz_btree_node_split(struct kz_ranked_pool *pool, unsigned level,
                             struct kz_btree_inner *parent, uint32_t at,
                             const struct kz_rank_key *key);

/* Refills child AT of PARENT with entries from a sibling, or merges the two if all their entries
 * fit into one node. PARENT must have at least two children. Returns the index of the child whose
 * subtree contains KEY afterwards. */
uint32_t kz_btree_node_refill(struct kz_ranked_pool *pool, unsigned level,
                              struct kz_btree_inner *parent, uint32_t at,
                              const struct kz_rank_key *key);

#endif
