/* SPDX-License-Identifier: Apache-2.0 */
/* Counted B+ trees (ranked_set.h); btree_node.h has their invariants.
 *
 * Insertion and removal go down once. Before they enter a child they make sure that it can take, or
 * lose, one entry. So nothing is left to mend on a way back up. */
#include "statemachine/containers/ranked_set.h"

#include "statemachine/base/assert.h"
#include "statemachine/containers/btree_node.h"

#include <string.h>

/* ---- The root ---- */

/* Moves the keys of a set that is one leaf to the class that has room for COUNT. */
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

/* Puts a new root above one that is full. */
static void grow(struct kz_ranked_pool *pool, struct kz_ranked *set)
{
    const struct kz_rank_key *entries = set->height == 0
                                            ? kz_btree_node_leaf(pool, set->root)
                                            : kz_btree_node_inner(pool, set->root)->entries;
    uint32_t name = kz_table_add(&pool->inners);
    struct kz_inner *root = kz_btree_node_inner(pool, name);

    root->count = 1;
    root->weights[0] = set->count;
    root->entries[0] = entries[KZ_BTREE_NODE_MAX - 1];
    root->entries[0].slot = set->root;
    set->root = name;
    set->height++;
}

/* Gives back what a removal left unused: a root with one child, an empty leaf, half of a leaf. */
static void shrink(struct kz_ranked_pool *pool, struct kz_ranked *set)
{
    if (set->height > 0) {
        uint32_t name = set->root;
        if (kz_btree_node_inner(pool, name)->count > 1) return;
        set->root = kz_btree_node_inner(pool, name)->entries[0].slot;
        set->height--;
        kz_table_remove(&pool->inners, name);
    }
    if (set->height > 0) return;
    if (set->count > 0) {
        fit_leaf(pool, set, set->count);
    } else {
        kz_btree_node_release_leaf(pool, set->root);
        set->root = 0;
    }
}

/* ---- Changes ---- */

void kz_ranked_insert(struct kz_ranked_pool *pool, struct kz_ranked *set, struct kz_rank_key key)
{
    if (set->height == 0 && set->count < KZ_BTREE_NODE_MAX) {
        fit_leaf(pool, set, set->count + 1);
    } else if (set->height == 0 ||
               kz_btree_node_inner(pool, set->root)->count == KZ_BTREE_NODE_MAX) {
        grow(pool, set);
    }

    uint32_t name = set->root;
    uint32_t count = set->count++;
    for (unsigned level = set->height; level > 0; level--) {
        struct kz_inner *node = kz_btree_node_inner(pool, name);
        uint32_t at = kz_btree_node_child(node, &key);
        if (kz_btree_node_child_count(pool, level - 1, node, at) == KZ_BTREE_NODE_MAX)
            at = kz_btree_node_split(pool, level - 1, node, at, &key);

        struct kz_rank_key *entry = &node->entries[at];
        name = entry->slot;
        count = node->weights[at]++;
        if (kz_btree_node_is_before(entry, &key))
            *entry = (struct kz_rank_key){key.applied_at, key.number, name};
    }

    struct kz_rank_key *leaf = kz_btree_node_leaf(pool, name);
    uint32_t at = kz_btree_node_seek(leaf, count, &key);
    KZ_ASSERT(count < KZ_BTREE_NODE_MAX);
    KZ_ASSERT(at == count || kz_btree_node_is_before(&key, &leaf[at]));
    memmove(&leaf[at + 1], &leaf[at], (count - at) * sizeof *leaf);
    leaf[at] = key;
}

void kz_ranked_remove(struct kz_ranked_pool *pool, struct kz_ranked *set, struct kz_rank_key key)
{
    KZ_ASSERT(set->count > 0);
    uint32_t name = set->root;
    uint32_t count = set->count--;

    for (unsigned level = set->height; level > 0; level--) {
        struct kz_inner *node = kz_btree_node_inner(pool, name);
        uint32_t at = kz_btree_node_child(node, &key);
        if (kz_btree_node_child_count(pool, level - 1, node, at) <= KZ_BTREE_NODE_MIN)
            at = kz_btree_node_refill(pool, level - 1, node, at, &key);
        name = node->entries[at].slot;
        count = node->weights[at]--;
    }

    struct kz_rank_key *leaf = kz_btree_node_leaf(pool, name);
    uint32_t at = kz_btree_node_seek(leaf, count, &key);
    KZ_ASSERT(at < count && !kz_btree_node_is_before(&key, &leaf[at]));
    memmove(&leaf[at], &leaf[at + 1], (count - at - 1) * sizeof *leaf);
    shrink(pool, set);
}

/* ---- Questions ---- */

uint32_t kz_ranked_rank(const struct kz_ranked_pool *pool, const struct kz_ranked *set,
                        struct kz_rank_key key)
{
    uint32_t name = set->root;
    uint32_t count = set->count;
    uint32_t rank = 0;

    if (count == 0) return 0;
    for (unsigned level = set->height; level > 0; level--) {
        const struct kz_inner *node = kz_btree_node_inner(pool, name);
        uint32_t at = kz_btree_node_child(node, &key);
        rank += kz_btree_node_sum(node->weights, at);
        name = node->entries[at].slot;
        count = node->weights[at];
    }
    return rank + kz_btree_node_seek(kz_btree_node_leaf(pool, name), count, &key);
}

/* Finds the key at RANK < count in its leaf. OUT_COUNT: how many keys the leaf has from there. */
static const struct kz_rank_key *find_rank(const struct kz_ranked_pool *pool,
                                           const struct kz_ranked *set, uint32_t rank,
                                           uint32_t *out_count)
{
    uint32_t name = set->root;
    uint32_t count = set->count;

    KZ_ASSERT(rank < count);
    for (unsigned level = set->height; level > 0; level--) {
        const struct kz_inner *node = kz_btree_node_inner(pool, name);
        uint32_t at = 0;
        while (rank >= node->weights[at])
            rank -= node->weights[at++];
        name = node->entries[at].slot;
        count = node->weights[at];
    }
    *out_count = count - rank;
    return kz_btree_node_leaf(pool, name) + rank;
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
