/* SPDX-License-Identifier: Apache-2.0 */
/* Proofs that a leaf is in a Merkle tree (RFC 6962, section 2.1).
 *
 * Building needs the roots of some complete subtrees. Where they come from is the caller's: one
 * function reads them (`struct kz_subtrees`). Checking needs nothing but the proof.
 *
 *   level 2        o               the subtree 0 of level 2 covers the leaves 0 to 3,
 *   level 1    o       o           the subtree 1 of level 1 the leaves 2 and 3
 *   level 0  0   1   2   3   4
 *
 * Sizes and leaves are below 2^63. */
#ifndef KZ_MERKLE_PROOF_H
#define KZ_MERKLE_PROOF_H

#include "log/merkle/hash.h"
#include "statemachine/base/status.h"

#include <stdbool.h>

#define KZ_PROOF_HASHES_MAX 64

/* Hashes from the leaf's side up to the root's. */
struct kz_proof {
    unsigned count;
    uint8_t hashes[KZ_PROOF_HASHES_MAX][KZ_LEAF_HASH_SIZE];
};

struct kz_subtrees {
    /* Reads the root of the complete subtree NUMBER of 2^LEVEL leaves. Its status becomes that of
     * the caller. */
    enum kz_status (*read)(void *data, unsigned level, uint64_t number,
                           uint8_t out_hash[static KZ_LEAF_HASH_SIZE]);
    void *data;
};

/* Works out the root of the first SIZE > 0 leaves. Reads up to 63 subtrees. */
enum kz_status kz_proof_root(const struct kz_subtrees *subtrees, uint64_t size,
                             uint8_t out_root[static KZ_LEAF_HASH_SIZE]);

/* Proves that LEAF, from 0, is in the tree of the first SIZE > LEAF leaves. The subtrees that it
 * reads cover every other leaf once. */
enum kz_status kz_proof_include(const struct kz_subtrees *subtrees, uint64_t leaf, uint64_t size,
                                struct kz_proof *out_proof);

/* Returns: whether PROOF shows that the leaf number LEAF of a tree of SIZE leaves with this ROOT
 * has the hash HASH. Any numbers may be asked about. */
bool kz_proof_includes(const struct kz_proof *proof, uint64_t leaf, uint64_t size,
                       const uint8_t hash[static KZ_LEAF_HASH_SIZE],
                       const uint8_t root[static KZ_LEAF_HASH_SIZE]);

/* A growing Merkle tree with the roots of all its complete subtrees, so that a proof hashes none of
 * them again. Its leaves may themselves be roots of equal subtrees.
 *
 *   level 2            3
 *   level 1      1           5           Each stands at its place from left to right, so an array
 *   level 0   0     2     4     6     8  holds them all, and only grows at its end.
 *
 * Invariant: there is room for as many leaves as the next power of two.
 *
 * All zero: an empty tree. Up to 64 bytes for each leaf, and twice as many after it grew. */
struct kz_kept_tree {
    uint64_t size; /* leaves */
    uint8_t (*hashes)[KZ_LEAF_HASH_SIZE];
};

void kz_kept_tree_finish(struct kz_kept_tree *tree);

void kz_kept_tree_add(struct kz_kept_tree *tree, const uint8_t leaf[static KZ_LEAF_HASH_SIZE]);

/* Returns: the root of the complete subtree NUMBER of 2^LEVEL leaves, until the next one is added.
 * TREE has all these leaves. */
const uint8_t *kz_kept_tree_at(const struct kz_kept_tree *tree, unsigned level, uint64_t number);

#endif
