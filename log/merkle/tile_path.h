/* SPDX-License-Identifier: Apache-2.0 */
/* A parser for the URL paths of Merkle tiles and entry bundles (C2SP tlog-tiles). */
#ifndef KZ_MERKLE_TILE_PATH_H
#define KZ_MERKLE_TILE_PATH_H

#include <stddef.h>
#include <stdint.h>

#define KZ_TILE_WIDTH 256

/* Identifies one tile of hashes, or one bundle of entries. */
struct kz_tile {
    /* True for an entry bundle, which holds ledger records instead of their hashes. It covers the
     * same entries as the level-0 tile with the same number. */
    bool is_bundle;
    unsigned level;  /* The tile level. It is 0 for a bundle. */
    uint64_t number; /* The tile's number within its level, starting at 0. */
    /* The number of hashes or entries: 256, or fewer at the right edge of the tree. */
    uint32_t width;
};

/* Parses the SIZE characters at PATH, which are the part of a URL after "/tile/", such as
 * "0/x001/234.p/17" or "entries/000". Returns false if they are not a valid tile path. */
bool kz_tile_parse(const char *path, size_t size, struct kz_tile *out_tile);

#endif
