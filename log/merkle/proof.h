/* SPDX-License-Identifier: Apache-2.0 */
/* Merkle proofs (RFC 9162, section 2.1). An inclusion proof shows that a leaf is in a tree, and a
 * consistency proof shows that one tree is a prefix of another.
 *
 * Building a proof needs the roots of some complete subtrees. The caller supplies them through one
 * callback (`struct kz_subtrees`). Verifying a proof needs no access to the tree.
 *
 *   level 2        o               subtree 0 of level 2 covers the leaves 0 to 3
 *   level 1    o       o           subtree 1 of level 1 covers the leaves 2 and 3
 *   level 0  0   1   2   3   4
 *
 * Tree sizes and leaf numbers must be below 2^63.
 */
#ifndef KZ_MERKLE_PROOF_H
#define KZ_MERKLE_PROOF_H

#include "log/merkle/hash.h"
#include "statemachine/base/status.h"

#define KZ_PROOF_HASHES_MAX 64

/* The hashes of a proof, from the lowest level up to the root. */
struct kz_proof {
    unsigned count;
    uint8_t hashes[KZ_PROOF_HASHES_MAX][KZ_LEAF_HASH_SIZE];
};

struct kz_subtrees {
    /* Reads the root of a complete subtree of 2^LEVEL leaves. NUMBER is its index among the
     * subtrees of that size, counted from 0 on the left. An error is passed on to the caller of the
     * proof function. */
    enum kz_status (*read)(void *data, unsigned level, uint64_t number,
                           uint8_t out_hash[static KZ_LEAF_HASH_SIZE]);
    void *data;
};

/* Computes the Merkle root of the first SIZE leaves, from the roots of up to 63 complete subtrees.
 * SIZE must be positive. */
enum kz_status kz_proof_root(const struct kz_subtrees *subtrees, uint64_t size,
                             uint8_t out_root[static KZ_LEAF_HASH_SIZE]);

/* Builds the proof that the leaf with the index LEAF, counted from 0, is in the tree of the first
 * SIZE leaves. LEAF must be less than SIZE. The subtrees whose roots it reads from SUBTREES cover
 * every other leaf exactly once. */
enum kz_status kz_proof_include(const struct kz_subtrees *subtrees, uint64_t leaf, uint64_t size,
                                struct kz_proof *out_proof);

/* Returns true if PROOF shows that the leaf number LEAF has the hash HASH, in a tree of SIZE leaves
 * with this ROOT. LEAF and SIZE may be any values, including untrusted ones. */
bool kz_proof_includes(const struct kz_proof *proof, uint64_t leaf, uint64_t size,
                       const uint8_t hash[static KZ_LEAF_HASH_SIZE],
                       const uint8_t root[static KZ_LEAF_HASH_SIZE]);

/* Builds the proof that the tree of the first OLD_SIZE leaves is a prefix of the tree of the first
 * SIZE leaves. OLD_SIZE must not exceed SIZE. The proof is empty if OLD_SIZE is 0 or SIZE. */
enum kz_status kz_proof_consistency(const struct kz_subtrees *subtrees, uint64_t old_size,
                                    uint64_t size, struct kz_proof *out_proof);

/* Returns true if PROOF shows that the tree of OLD_SIZE leaves with OLD_ROOT is a prefix of the
 * tree of SIZE leaves with ROOT. The sizes may be any values. The result is false if OLD_SIZE is 0.
 */
bool kz_proof_is_consistent(const struct kz_proof *proof, uint64_t old_size,
                            const uint8_t old_root[static KZ_LEAF_HASH_SIZE], uint64_t size,
                            const uint8_t root[static KZ_LEAF_HASH_SIZE]);

/* A growing Merkle tree that caches the roots of all its complete subtrees, so that a proof does
 * not hash them again. Its leaves may themselves be the roots of subtrees of equal size.
 *
 * The nodes are stored in one array, in their order from left to right, so the array grows only at
 * its end. The diagram shows each node's offset in the array:
 *
 *   level 2            3
 *   level 1      1           5
 *   level 0   0     2     4     6     8
 *
 * Invariant: the array's capacity is the number of leaves, rounded up to a power of two.
 *
 * A zero-initialized struct is an empty tree. A tree takes 64 bytes per leaf, and up to twice that
 * just after the array has grown.
 */
struct kz_cached_tree {
    uint64_t size; /* The number of leaves. */
    uint8_t (*hashes)[KZ_LEAF_HASH_SIZE];
};

void kz_cached_tree_finish(struct kz_cached_tree *tree);

void kz_cached_tree_add(struct kz_cached_tree *tree, const uint8_t leaf[static KZ_LEAF_HASH_SIZE]);

/* Returns the root of a complete subtree of 2^LEVEL leaves. NUMBER is its index among the subtrees
 * of that size, counted from 0 on the left. All leaves of that subtree must already be in TREE. The
 * pointer is valid until the next leaf is added. */
const uint8_t *kz_cached_tree_at(const struct kz_cached_tree *tree, unsigned level,
                                 uint64_t number);

#endif
