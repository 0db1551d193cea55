/* SPDX-License-Identifier: Apache-2.0 */
/* Incremental computation of a Merkle tree's root (RFC 6962, section 2.1) as leaves are added. The
 * leaves are not stored.
 *
 *   size 13 = 8 + 4 + 1:   nodes[3]   nodes[2]   nodes[0]
 *                          8 leaves   4 leaves   1 leaf
 *
 * Invariant: for each bit that is set in SIZE, nodes[bit] is the root of a complete subtree of
 * 2^bit leaves. The larger subtrees are on the left.
 */
#ifndef KZ_MERKLE_TREE_H
#define KZ_MERKLE_TREE_H

#include "log/merkle/hash.h"

#define KZ_TREE_LEVELS 64

/* A zero-initialized struct is an empty tree. */
struct kz_tree {
    uint64_t size; /* The number of leaves. */
    uint8_t nodes[KZ_TREE_LEVELS][KZ_LEAF_HASH_SIZE];
};

/* Adds LEAF, which is the hash of a record. Costs one node hash on average. */
void kz_tree_add(struct kz_tree *tree, const uint8_t leaf[static KZ_LEAF_HASH_SIZE]);

/* Adds COUNT LEAVES, which is faster than adding them one by one. The array is overwritten. */
void kz_tree_add_all(struct kz_tree *tree, uint8_t (*leaves)[KZ_LEAF_HASH_SIZE], size_t count);

/* Computes the root. The root of an empty tree is the SHA-256 of the empty string. O(log size). */
void kz_tree_root(const struct kz_tree *tree, uint8_t out_root[static KZ_LEAF_HASH_SIZE]);

/* Hashes COUNT pairs of adjacent HASHES, and stores their parents in the first COUNT elements. */
void kz_tree_join_pairs(uint8_t (*hashes)[KZ_LEAF_HASH_SIZE], size_t count);

#endif
