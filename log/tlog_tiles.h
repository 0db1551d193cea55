/* SPDX-License-Identifier: Apache-2.0 */
/* A ledger as others read it: the tiles of its Merkle tree and the bundles of its entries
 * (C2SP tlog-tiles). Leaf n of the tree is the record of the entry n + 1. */
#ifndef KZ_LOG_TLOG_TILES_H
#define KZ_LOG_TLOG_TILES_H

#include "log/log.h"
#include "log/merkle/tiles.h"

#define KZ_BUNDLE_SIZE_MAX ((size_t)KZ_TILE_WIDTH * (2 + KZ_RECORD_SIZE_MAX))

/* Makes the tiles of the first SIZE entries of LOG, which must outlive them. Who adds the leaves of
 * later entries, once LOG has them, keeps them up to date. 0.3 µs for each entry.
 * Errors: KZ_NOT_FOUND (LOG has fewer), KZ_CORRUPT, KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_tlog_tiles(struct kz_log *log, uint64_t size, struct kz_tiles **out_tiles,
                             struct kz_error *error);

/* Writes the bundle that TILE names: for each entry the size of its record as u16, big-endian, and
 * the record. Errors: KZ_NOT_FOUND (LOG has not so many), KZ_CORRUPT, KZ_IO. */
enum kz_status kz_tlog_bundle(struct kz_log *log, const struct kz_tile *tile,
                              uint8_t out[static KZ_BUNDLE_SIZE_MAX], size_t *out_size,
                              struct kz_error *error);

#endif
