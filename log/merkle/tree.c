/* SPDX-License-Identifier: Apache-2.0 */
/* Maintains the roots of a Merkle tree's complete subtrees, and combines them into the tree's
 * root. */
#include "log/merkle/tree.h"

#include "log/merkle/sha256.h"

#include <string.h>

/* Adds the ROOT of a subtree of 2^LEVEL leaves. The tree's size must be a multiple of 2^LEVEL. Two
 * subtrees of equal size merge into one of twice the size, like a carry in a binary counter. */
static void add_subtree(struct kz_tree *tree, unsigned level, const uint8_t *root)
{
    uint64_t size = tree->size + (UINT64_C(1) << level);
    uint8_t node[KZ_LEAF_HASH_SIZE];
    memcpy(node, root, sizeof node);
    for (; (tree->size >> level & 1) != 0; level++)
        kz_hash_node(tree->nodes[level], node, node);
    memcpy(tree->nodes[level], node, sizeof node);
    tree->size = size;
}

void kz_tree_add(struct kz_tree *tree, const uint8_t leaf[static KZ_LEAF_HASH_SIZE])
{
    add_subtree(tree, 0, leaf);
}

void kz_tree_join_pairs(uint8_t (*hashes)[KZ_LEAF_HASH_SIZE], size_t count)
{
    for (size_t first = 0; first < count; first += KZ_HASH_GROUP) {
        struct kz_hash_input pairs[KZ_HASH_GROUP];
        uint32_t i = 0;
        for (; i < KZ_HASH_GROUP && first + i < count; i++)
            pairs[i] = (struct kz_hash_input){(const uint8_t *)&hashes[2 * (first + i)],
                                              2 * KZ_LEAF_HASH_SIZE};
        kz_hash_group(KZ_HASH_NODE, pairs, i, hashes + first);
    }
}

void kz_tree_add_all(struct kz_tree *tree, uint8_t (*leaves)[KZ_LEAF_HASH_SIZE], size_t count)
{
    for (size_t first = 0, size; first < count; first += size) {
        unsigned level = 0;
        for (size = 1; 2 * size <= count - first && (tree->size & size) == 0; size *= 2)
            level++;
        for (size_t nodes = size / 2; nodes > 0; nodes /= 2)
            kz_tree_join_pairs(leaves + first, nodes);
        add_subtree(tree, level, leaves[first]);
    }
}

void kz_tree_root(const struct kz_tree *tree, uint8_t out_root[static KZ_LEAF_HASH_SIZE])
{
    if (tree->size == 0) {
        kz_sha256("", 0, out_root);
        return;
    }
    unsigned level = 0;
    while ((tree->size >> level & 1) == 0)
        level++;
    memcpy(out_root, tree->nodes[level], KZ_LEAF_HASH_SIZE);
    for (level++; level < KZ_TREE_LEVELS; level++) {
        if ((tree->size >> level & 1) != 0) kz_hash_node(tree->nodes[level], out_root, out_root);
    }
}
