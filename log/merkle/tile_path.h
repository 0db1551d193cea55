/* SPDX-License-Identifier: Apache-2.0 */
/* The names of tiles as files of a web server (C2SP tlog-tiles). */
#ifndef KZ_MERKLE_TILE_PATH_H
#define KZ_MERKLE_TILE_PATH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define KZ_TILE_WIDTH 256

/* One tile, or one bundle of entries. */
struct kz_tile {
    bool is_bundle;  /* of records, beside the leaves' tile of the same number */
    unsigned level;  /* tile level; 0 of a bundle */
    uint64_t number; /* from 0 */
    uint32_t width;  /* 256, or fewer hashes at the tree's right edge */
};

/* Reads the SIZE characters at PATH: what stands behind "/tile/" in an address, "0/x001/234.p/17"
 * or "entries/000". Returns: false when it names no tile. */
bool kz_tile_parse(const char *path, size_t size, struct kz_tile *out_tile);

#endif
