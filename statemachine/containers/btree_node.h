/* SPDX-License-Identifier: Apache-2.0 */
/* The nodes of ranked sets (ranked_set.h), and the pool that holds them. Internal to this folder.
 *
 * A leaf is an array of keys. An inner node has an entry and a weight for each child. The entry is
 * the child's bound and name; the weight is the number of keys below the child.
 *
 * Invariants:
 * 1. The entries of a node ascend. No key below a child is after the child's bound, and all keys
 *    below the next child are. The last bound of an inner node is also its parent's bound for it.
 * 2. A node has at most KZ_BTREE_NODE_MAX entries and at least KZ_BTREE_NODE_MIN. The last node of
 * a level may have fewer, but not none. A root above the leaves has at least two.
 * 3. A leaf does not store its count: its weight in the parent tells it, or the set's count.
 * 4. A leaf with a parent has room for KZ_BTREE_NODE_MAX keys. A leaf that is a whole set lies in
 * the smallest size class with room for it. */
#ifndef KZ_CONTAINERS_BTREE_NODE_H
#define KZ_CONTAINERS_BTREE_NODE_H

#include "statemachine/containers/ranked_set.h"
#include "statemachine/containers/record_table.h"

#include <stdbool.h>
#include <stdint.h>

#define KZ_BTREE_NODE_MAX 64
#define KZ_BTREE_NODE_MIN 16
#define KZ_LEAF_CLASSES   5 /* room for 4, 8, 16, 32 and 64 keys */
#define KZ_LEAF_LARGEST   (KZ_LEAF_CLASSES - 1)
#define KZ_CLASS_BITS     3 /* a leaf's name is its slot and, in the lowest bits, its class */

struct kz_inner {
    uint32_t count;
    uint32_t weights[KZ_BTREE_NODE_MAX];
    struct kz_rank_key entries[KZ_BTREE_NODE_MAX]; /* `slot` is the child's name */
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

/* Returns: how many of COUNT ascending keys are before KEY. Mostly all are, since applications come
 * in the order of their dates. Else no branch depends on a key. */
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

static inline struct kz_inner *kz_btree_node_inner(const struct kz_ranked_pool *pool,
                                                   uint32_t inner)
{
    return kz_table_at(&pool->inners, inner);
}

/* Returns: the child below which KEY is, or would be. */
static inline uint32_t kz_btree_node_child(const struct kz_inner *parent,
                                           const struct kz_rank_key *key)
{
    return kz_btree_node_seek(parent->entries, parent->count - 1, key);
}

/* Returns: how many entries the child AT of PARENT has. The child is on LEVEL; leaves are on 0. */
static inline uint32_t kz_btree_node_child_count(const struct kz_ranked_pool *pool, unsigned level,
                                                 const struct kz_inner *parent, uint32_t at)
{
    return level == 0 ? parent->weights[at]
                      : kz_btree_node_inner(pool, parent->entries[at].slot)->count;
}

/* Returns: the sum of COUNT weights. */
uint32_t kz_btree_node_sum(const uint32_t *weights, uint32_t count);

/* Returns: the smallest class of leaves with room for COUNT keys. */
uint32_t kz_btree_node_class_for(uint32_t count);

/* Returns: the name of a new leaf. */
uint32_t kz_btree_node_create_leaf(struct kz_ranked_pool *pool, uint32_t leaf_class);
void kz_btree_node_release_leaf(struct kz_ranked_pool *pool, uint32_t leaf);

/* Splits the full child AT of PARENT, which is not full itself. If KEY comes after all keys of the
 * set, the left half stays nearly full: applications mostly come in the order of their dates.
 * Returns: the child to which KEY belongs then. */
uint32_t kz_btree_node_split(struct kz_ranked_pool *pool, unsigned level, struct kz_inner *parent,
                             uint32_t at, const struct kz_rank_key *key);

/* Gives the child AT of PARENT some entries of a neighbour, or joins the two if one node has room
 * for all. PARENT has at least two children. Returns: the child below which KEY is then. */
uint32_t kz_btree_node_refill(struct kz_ranked_pool *pool, unsigned level, struct kz_inner *parent,
                              uint32_t at, const struct kz_rank_key *key);

#endif
