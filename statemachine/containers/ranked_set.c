/* SPDX-License-Identifier: Apache-2.0 */
/* Ranked sets, implemented as counted B+ trees. btree_node.h lists the invariants of the trees.
 *
 * Insertion and removal make a single pass from the root to a leaf. Before they descend into a
 * child, they ensure that it can gain or lose one entry, so no rebalancing is needed afterwards.
 */
#include "statemachine/containers/ranked_set.h"

#include "statemachine/base/assert.h"
#include "statemachine/containers/btree_node.h"

#include <string.h>

/* ---- The root ---- */

/* Moves the keys of a set that has at most one leaf into a leaf of the smallest size class that can
 * hold COUNT keys. */
static void fit_leaf(struct kz_ranked_pool *pool, struct kz_ranked *set, uint32_t count)
{
    uint32_t leaf_class = kz_btree_node_class_for(count);
    uint32_t old = set->root;
    if (set->count > 0 && kz_btree_node_leaf_class(old) == leaf_class) return;

    set->root = kz_btree_node_create_leaf(pool, leaf_class);
    if (set->count == 0) return;
    memcpy(kz_btree_node_leaf(pool, set->root), kz_btree_node_leaf(pool, old),
           set->count * sizeof(struct kz_rank_key));
    kz_btree_node_release_leaf(pool, old);
}

/* Adds a new root above the current root, which is full. */
static void grow(struct kz_ranked_pool *pool, struct kz_ranked *set)
{
    const struct kz_rank_key *entries = set->height == 0
                                            ? kz_btree_node_leaf(pool, set->root)
                                            : kz_btree_node_inner(pool, set->root)->entries;
    uint32_t node_id = kz_table_add(&pool->inners);
    struct kz_btree_inner *root = kz_btree_node_inner(pool, node_id);

    root->count = 1;
    root->weights[0] = set->count;
    root->entries[0] = entries[KZ_BTREE_NODE_MAX - 1];
    root->entries[0].slot = set->root;
    set->root = node_id;
    set->height++;
}

/* Shrinks the root of the tree after a key has been removed. A root with only one child is replaced
 * by that child. If the root is then a leaf, it moves to the smallest size class that holds its
 * keys, or is freed if it is empty. */
static void shrink(struct kz_ranked_pool *pool, struct kz_ranked *set)
{
    if (set->height > 0) {
        uint32_t node_id = set->root;
        if (kz_btree_node_inner(pool, node_id)->count > 1) return;
        set->root = kz_btree_node_inner(pool, node_id)->entries[0].slot;
        set->height--;
        kz_table_remove(&pool->inners, node_id);
    }
    if (set->height > 0) return;
    if (set->count > 0) {
        fit_leaf(pool, set, set->count);
    } else {
        kz_btree_node_release_leaf(pool, set->root);
        set->root = 0;
    }
}

/* ---- Insertion and removal ---- */

void kz_ranked_insert(struct kz_ranked_pool *pool, struct kz_ranked *set, struct kz_rank_key key)
{
    if (set->height == 0 && set->count < KZ_BTREE_NODE_MAX) {
        fit_leaf(pool, set, set->count + 1);
    } else if (set->height == 0 ||
               kz_btree_node_inner(pool, set->root)->count == KZ_BTREE_NODE_MAX) {
        grow(pool, set);
    }

    uint32_t node_id = set->root;
    uint32_t count = set->count++;
    for (unsigned level = set->height; level > 0; level--) {
        struct kz_btree_inner *node = kz_btree_node_inner(pool, node_id);
        uint32_t at = kz_btree_node_child(node, &key);
        if (kz_btree_node_child_count(pool, level - 1, node, at) == KZ_BTREE_NODE_MAX)
            at = kz_btree_node_split(pool, level - 1, node, at, &key);

        struct kz_rank_key *entry = &node->entries[at];
        node_id = entry->slot;
        count = node->weights[at]++;
        if (kz_btree_node_is_before(entry, &key))
            *entry = (struct kz_rank_key){key.applied_at, key.number, node_id};
    }

    struct kz_rank_key *leaf = kz_btree_node_leaf(pool, node_id);
    uint32_t at = kz_btree_node_seek(leaf, count, &key);
    KZ_ASSERT(count < KZ_BTREE_NODE_MAX);
    KZ_ASSERT(at == count || kz_btree_node_is_before(&key, &leaf[at]));
    memmove(&leaf[at + 1], &leaf[at], (count - at) * sizeof *leaf);
    leaf[at] = key;
}

void kz_ranked_remove(struct kz_ranked_pool *pool, struct kz_ranked *set, struct kz_rank_key key)
{
    KZ_ASSERT(set->count > 0);
    uint32_t node_id = set->root;
    uint32_t count = set->count--;

    for (unsigned level = set->height; level > 0; level--) {
        struct kz_btree_inner *node = kz_btree_node_inner(pool, node_id);
        uint32_t at = kz_btree_node_child(node, &key);
        if (kz_btree_node_child_count(pool, level - 1, node, at) <= KZ_BTREE_NODE_MIN)
            at = kz_btree_node_refill(pool, level - 1, node, at, &key);
        node_id = node->entries[at].slot;
        count = node->weights[at]--;
    }

    struct kz_rank_key *leaf = kz_btree_node_leaf(pool, node_id);
    uint32_t at = kz_btree_node_seek(leaf, count, &key);
    KZ_ASSERT(at < count && !kz_btree_node_is_before(&key, &leaf[at]));
    memmove(&leaf[at], &leaf[at + 1], (count - at - 1) * sizeof *leaf);
    shrink(pool, set);
}

/* ---- Queries ---- */

uint32_t kz_ranked_rank(const struct kz_ranked_pool *pool, const struct kz_ranked *set,
                        struct kz_rank_key key)
{
    uint32_t node_id = set->root;
    uint32_t count = set->count;
    uint32_t rank = 0;

    if (count == 0) return 0;
    for (unsigned level = set->height; level > 0; level--) {
        const struct kz_btree_inner *node = kz_btree_node_inner(pool, node_id);
        uint32_t at = kz_btree_node_child(node, &key);
        rank += kz_btree_node_sum(node->weights, at);
        node_id = node->entries[at].slot;
        count = node->weights[at];
    }
    return rank + kz_btree_node_seek(kz_btree_node_leaf(pool, node_id), count, &key);
}

bool kz_ranked_has(const struct kz_ranked_pool *pool, const struct kz_ranked *set,
                   struct kz_rank_key key)
{
    uint32_t node_id = set->root;
    uint32_t count = set->count;

    for (unsigned level = set->height; level > 0; level--) {
        if (node_id >= pool->inners.used) return false;
        const struct kz_btree_inner *node = kz_btree_node_inner(pool, node_id);
        if (node->count - 1 >= KZ_BTREE_NODE_MAX ||
            kz_btree_node_sum(node->weights, node->count) != count)
            return false;
        uint32_t at = kz_btree_node_child(node, &key);
        node_id = node->entries[at].slot;
        count = node->weights[at];
    }
    uint32_t leaf_class = kz_btree_node_leaf_class(node_id);
    if (leaf_class > KZ_LEAF_LARGEST || node_id >> KZ_CLASS_BITS >= pool->leaves[leaf_class].used ||
        count > pool->leaves[leaf_class].record_size / sizeof key)
        return false;
    const struct kz_rank_key *leaf = kz_btree_node_leaf(pool, node_id);
    uint32_t at = kz_btree_node_seek(leaf, count, &key);
    return at < count && memcmp(&leaf[at], &key, sizeof key) == 0;
}

/* Returns a pointer to the key at RANK, which must be less than the set's count. Stores in
 * OUT_COUNT the number of keys from that key to the end of its leaf. */
static const struct kz_rank_key *find_rank(const struct kz_ranked_pool *pool,
                                           const struct kz_ranked *set, uint32_t rank,
                                           uint32_t *out_count)
{
    uint32_t node_id = set->root;
    uint32_t count = set->count;

    KZ_ASSERT(rank < count);
    for (unsigned level = set->height; level > 0; level--) {
        const struct kz_btree_inner *node = kz_btree_node_inner(pool, node_id);
        uint32_t at = 0;
        while (rank >= node->weights[at])
            rank -= node->weights[at++];
        node_id = node->entries[at].slot;
        count = node->weights[at];
    }
    *out_count = count - rank;
    return kz_btree_node_leaf(pool, node_id) + rank;
}

struct kz_rank_key kz_ranked_at(const struct kz_ranked_pool *pool, const struct kz_ranked *set,
                                uint32_t rank)
{
    uint32_t count;
    return *find_rank(pool, set, rank, &count);
}

uint32_t kz_ranked_read(const struct kz_ranked_pool *pool, const struct kz_ranked *set,
                        uint32_t rank, struct kz_rank_key *out, uint32_t capacity)
{
    uint32_t copied = 0;

    while (copied < capacity && rank + copied < set->count) {
        uint32_t count;
        const struct kz_rank_key *keys = find_rank(pool, set, rank + copied, &count);
        if (count > capacity - copied) count = capacity - copied;
        memcpy(out + copied, keys, count * sizeof *out);
        copied += count;
    }
    return copied;
}
