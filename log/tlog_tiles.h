/* SPDX-License-Identifier: Apache-2.0 */
/* The ledger in the C2SP tlog-tiles format, for external verifiers: the tiles of its Merkle tree
 * and the bundles of its entries. Leaf n of the tree is the record of entry n + 1. */
#ifndef KZ_LOG_TLOG_TILES_H
#define KZ_LOG_TLOG_TILES_H

#include "log/log.h"
#include "log/merkle/tiles.h"

#define KZ_BUNDLE_SIZE_MAX ((size_t)KZ_TILE_WIDTH * (2 + KZ_RECORD_SIZE_MAX))

/* Creates the tiles for the first SIZE entries of LOG, which must outlive them. To keep the tiles
 * up to date, the caller adds the leaf of each later entry once LOG has stored it. Takes about 0.3
 * µs per entry.
 * Errors: KZ_NOT_FOUND (LOG has fewer than SIZE entries), KZ_CORRUPT, KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_tlog_tiles(struct kz_log *log, uint64_t size, struct kz_tiles **out_tiles,
                             struct kz_error *error);

/* Writes the entry bundle that TILE identifies to OUT. Each entry consists of its record's size as
 * a big-endian u16, followed by the record.
 * Errors: KZ_NOT_FOUND (LOG does not have all of the bundle's entries), KZ_CORRUPT, KZ_IO. */
enum kz_status kz_tlog_bundle(struct kz_log *log, const struct kz_tile *tile,
                              uint8_t out[static KZ_BUNDLE_SIZE_MAX], size_t *out_size,
                              struct kz_error *error);

#endif
