/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the hashes of a Merkle tree in tiles of 256 leaves. The root of each full tile is cached,
 * and the leaves after the last full tile are hashed as they arrive. */
#include "log/merkle/tiles.h"

#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>
#include <string.h>

#define TILE_LEVEL 8 /* The height of a subtree with 256 leaves, which fill one tile. */

struct kz_tiles {
    kz_tiles_read_leaves *read_leaves;
    void *data;
    /* The upper part of the Merkle tree. Its leaves are the roots of the full tiles of 256
     * leaves. */
    struct kz_cached_tree full;
    struct kz_tree last; /* The leaves after the last full tile. */
};

struct kz_tiles *kz_tiles_create(kz_tiles_read_leaves *read_leaves, void *data)
{
    struct kz_tiles *tiles = kz_alloc_zeroed(sizeof *tiles);

    tiles->read_leaves = read_leaves;
    tiles->data = data;
    return tiles;
}

void kz_tiles_destroy(struct kz_tiles *tiles)
{
    if (tiles == NULL) return;
    kz_cached_tree_finish(&tiles->full);
    free(tiles);
}

uint64_t kz_tiles_size(const struct kz_tiles *tiles)
{
    return tiles->full.size * KZ_TILE_WIDTH + tiles->last.size;
}

/* ---- Adding leaves ---- */

void kz_tiles_add(struct kz_tiles *tiles, const uint8_t leaf[static KZ_LEAF_HASH_SIZE])
{
    uint8_t root[KZ_LEAF_HASH_SIZE];

    kz_tree_add(&tiles->last, leaf);
    if (tiles->last.size < KZ_TILE_WIDTH) return;
    kz_tree_root(&tiles->last, root);
    kz_cached_tree_add(&tiles->full, root);
    tiles->last.size = 0;
}

void kz_tiles_add_full(struct kz_tiles *tiles, const uint8_t root[static KZ_LEAF_HASH_SIZE])
{
    KZ_ASSERT(tiles->last.size == 0);
    kz_cached_tree_add(&tiles->full, root);
}

struct kz_tree kz_tiles_tree(const struct kz_tiles *tiles)
{
    struct kz_tree whole = tiles->last;
    uint64_t full = tiles->full.size;

    whole.size = kz_tiles_size(tiles);
    for (unsigned level = 0; full >> level != 0; level++) {
        if ((full >> level & 1) != 0)
            memcpy(whole.nodes[TILE_LEVEL + level],
                   kz_cached_tree_at(&tiles->full, level, (full >> level) - 1), KZ_LEAF_HASH_SIZE);
    }
    return whole;
}

void kz_tiles_root(const struct kz_tiles *tiles, uint8_t out_root[static KZ_LEAF_HASH_SIZE])
{
    const struct kz_tree whole = kz_tiles_tree(tiles);
    kz_tree_root(&whole, out_root);
}

/* ---- Reading subtrees and tiles ---- */

static enum kz_status read_subtree(void *data, unsigned level, uint64_t number,
                                   uint8_t out_hash[static KZ_LEAF_HASH_SIZE])
{
    struct kz_tiles *tiles = data;
    uint8_t hashes[KZ_TILE_WIDTH / 2][KZ_LEAF_HASH_SIZE];

    if (level >= TILE_LEVEL) {
        memcpy(out_hash, kz_cached_tree_at(&tiles->full, level - TILE_LEVEL, number),
               KZ_LEAF_HASH_SIZE);
        return KZ_OK;
    }
    uint32_t count = UINT32_C(1) << level;
    enum kz_status status = tiles->read_leaves(tiles->data, number * count, count, hashes);
    if (status != KZ_OK) return status;
    for (; count > 1; count /= 2) {
        for (uint32_t i = 0; i < count / 2; i++)
            kz_hash_node(hashes[2 * i], hashes[2 * i + 1], hashes[i]);
    }
    memcpy(out_hash, hashes[0], KZ_LEAF_HASH_SIZE);
    return KZ_OK;
}

struct kz_subtrees kz_tiles_subtrees(struct kz_tiles *tiles)
{
    return (struct kz_subtrees){read_subtree, tiles};
}

enum kz_status kz_tiles_read(struct kz_tiles *tiles, const struct kz_tile *tile,
                             uint8_t (*out)[KZ_LEAF_HASH_SIZE])
{
    uint64_t size = kz_tiles_size(tiles);
    uint64_t first = tile->number * KZ_TILE_WIDTH;

    KZ_ASSERT(!tile->is_bundle && tile->width > 0 && tile->width <= KZ_TILE_WIDTH);
    if (tile->level >= KZ_TILE_LEVELS || tile->number > size ||
        first + tile->width > size >> TILE_LEVEL * tile->level)
        return KZ_NOT_FOUND;
    if (tile->level == 0) return tiles->read_leaves(tiles->data, first, tile->width, out);
    for (uint32_t i = 0; i < tile->width; i++)
        memcpy(out[i], kz_cached_tree_at(&tiles->full, TILE_LEVEL * (tile->level - 1), first + i),
               KZ_LEAF_HASH_SIZE);
    return KZ_OK;
}
