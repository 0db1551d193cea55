/* SPDX-License-Identifier: Apache-2.0 */
/* The hashes of a growing Merkle tree, in tiles of 256 (C2SP tlog-tiles): any proof, and any tile,
 * without hashing the whole tree again.
 *
 *   tile level 2                        o …             the root of 256² leaves each
 *   tile level 1    o   o   o …                         the root of 256 leaves each
 *   tile level 0    256 leaves | 256 leaves | …
 *
 * Invariant: the roots of 256 leaves, and of all larger subtrees, are kept here: 64 bytes for 256
 * leaves, and up to twice as many after they grew. The leaves are read from where they are stored.
 *
 * One thread at a time. */
#ifndef KZ_MERKLE_TILES_H
#define KZ_MERKLE_TILES_H

#include "log/merkle/proof.h"
#include "log/merkle/tile_path.h"

#define KZ_TILE_LEVELS 8

struct kz_tiles;

/* Reads the hashes of COUNT ≤ 256 leaves from the leaf FIRST, from 0, on. */
typedef enum kz_status kz_tiles_read_leaves(void *data, uint64_t first, uint32_t count,
                                            uint8_t (*out)[KZ_LEAF_HASH_SIZE]);

/* Returns: an empty tree. DATA is passed to READ_LEAVES. */
struct kz_tiles *kz_tiles_create(kz_tiles_read_leaves *read_leaves, void *data);
void kz_tiles_destroy(struct kz_tiles *tiles); /* NULL is fine */

/* Adds the next leaf, which is stored already or will be before it is asked for. */
void kz_tiles_add(struct kz_tiles *tiles, const uint8_t leaf[static KZ_LEAF_HASH_SIZE]);

/* Adds 256 leaves of which only the ROOT is at hand, to a tree of full tiles: what kz_tiles_read()
 * gave for tile level 1. */
void kz_tiles_add_full(struct kz_tiles *tiles, const uint8_t root[static KZ_LEAF_HASH_SIZE]);

uint64_t kz_tiles_size(const struct kz_tiles *tiles); /* in leaves */

/* Works out the root of the whole tree, which is not empty. Reads no leaves. */
void kz_tiles_root(const struct kz_tiles *tiles, uint8_t out_root[static KZ_LEAF_HASH_SIZE]);

/* Returns: where proofs about the tree read from, as long as TILES. They may be about any size up
 * to its own. */
struct kz_subtrees kz_tiles_subtrees(struct kz_tiles *tiles);

/* ---- As files of a web server ---- */

/* Copies the hashes of TILE. Errors: KZ_NOT_FOUND when the tree has not so many; those of the
 * leaves. */
enum kz_status kz_tiles_read(struct kz_tiles *tiles, const struct kz_tile *tile,
                             uint8_t (*out)[KZ_LEAF_HASH_SIZE]);

#endif
