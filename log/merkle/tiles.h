/* SPDX-License-Identifier: Apache-2.0 */
/* The hashes of a growing Merkle tree, arranged in tiles of 256 (C2SP tlog-tiles). It provides any
 * tile or proof without hashing the whole tree again.
 *
 *   tile level 2    o …                                 each hash is the root of 256² leaves
 *   tile level 1    o   o   o …                         each hash is the root of 256 leaves
 *   tile level 0    256 leaves | 256 leaves | …
 *
 * Invariant: the roots of all complete subtrees with 256 or more leaves are kept in memory. They
 * take 64 bytes per 256 leaves, and up to twice that just after their array has grown. The leaves
 * themselves are read through a callback.
 *
 * This module is not thread-safe.
 */
#ifndef KZ_MERKLE_TILES_H
#define KZ_MERKLE_TILES_H

#include "log/merkle/proof.h"
#include "log/merkle/tile_path.h"
#include "log/merkle/tree.h"

#define KZ_TILE_LEVELS 8

struct kz_tiles;

/* A callback that reads the hashes of COUNT ≤ 256 leaves from the leaf number FIRST on. Leaves are
 * numbered from 0. */
typedef enum kz_status kz_tiles_read_leaves(void *data, uint64_t first, uint32_t count,
                                            uint8_t (*out)[KZ_LEAF_HASH_SIZE]);

/* Returns an empty tree. DATA is passed to READ_LEAVES. */
struct kz_tiles *kz_tiles_create(kz_tiles_read_leaves *read_leaves, void *data);
void kz_tiles_destroy(struct kz_tiles *tiles); /* TILES may be NULL. */

/* Adds the hash of the next leaf. The tree does not store it, so the READ_LEAVES callback must be
 * able to supply it whenever a tile or a proof is requested later. */
void kz_tiles_add(struct kz_tiles *tiles, const uint8_t leaf[static KZ_LEAF_HASH_SIZE]);

/* Adds 256 leaves at once, given only the ROOT of their subtree. kz_tiles_read() returns such roots
 * for tile level 1. The tree's size must be a multiple of 256. */
void kz_tiles_add_full(struct kz_tiles *tiles, const uint8_t root[static KZ_LEAF_HASH_SIZE]);

uint64_t kz_tiles_size(const struct kz_tiles *tiles); /* Returns the number of leaves. */

/* Computes the root of the whole tree, which must not be empty. No leaves are read. */
void kz_tiles_root(const struct kz_tiles *tiles, uint8_t out_root[static KZ_LEAF_HASH_SIZE]);

/* Returns a tree with the same leaves, which can grow without changing TILES. O(log size). */
struct kz_tree kz_tiles_tree(const struct kz_tiles *tiles);

/* Returns a source of subtree roots for the functions in proof.h. It is valid as long as TILES is,
 * and serves proofs for any tree size up to the current one. */
struct kz_subtrees kz_tiles_subtrees(struct kz_tiles *tiles);

/* ---- Serving tiles over HTTP ---- */

/* Copies the hashes of TILE to OUT. Errors: KZ_NOT_FOUND (the tree does not have all of the tile's
 * hashes yet), and those of the callback that reads the leaves. */
enum kz_status kz_tiles_read(struct kz_tiles *tiles, const struct kz_tile *tile,
                             uint8_t (*out)[KZ_LEAF_HASH_SIZE]);

#endif
