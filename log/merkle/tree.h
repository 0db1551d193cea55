/* SPDX-License-Identifier: Apache-2.0 */
/* The root of a Merkle tree (RFC 6962, section 2.1) while leaves are added to it.
 *
 *   size 13 = 8 + 4 + 1:   nodes[3]   nodes[2]   nodes[0]
 *                          8 leaves   4 leaves   1 leaf
 *
 * Invariant: for each bit that is set in SIZE, nodes[bit] is the root of a complete subtree of
 * 2^bit leaves. The larger ones stand on the left. */
#ifndef KZ_MERKLE_TREE_H
#define KZ_MERKLE_TREE_H

#include "log/merkle/hash.h"

#define KZ_TREE_LEVELS 64

/* All zero: an empty tree. */
struct kz_tree {
    uint64_t size; /* leaves */
    uint8_t nodes[KZ_TREE_LEVELS][KZ_LEAF_HASH_SIZE];
};

/* Adds LEAF, the hash of a record. Two hashes on average. */
void kz_tree_add(struct kz_tree *tree, const uint8_t leaf[static KZ_LEAF_HASH_SIZE]);

/* Adds COUNT LEAVES, and overwrites them. It is quicker than one after the other. */
void kz_tree_add_all(struct kz_tree *tree, uint8_t (*leaves)[KZ_LEAF_HASH_SIZE], size_t count);

/* Works the root out. That of an empty tree is the SHA-256 of nothing. O(log size). */
void kz_tree_root(const struct kz_tree *tree, uint8_t out_root[static KZ_LEAF_HASH_SIZE]);

#endif
