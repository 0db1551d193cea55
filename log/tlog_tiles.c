/* SPDX-License-Identifier: Apache-2.0 */
/* Builds Merkle tiles and entry bundles (C2SP tlog-tiles) from the entries of a ledger. */
#include "log/tlog_tiles.h"

#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <string.h>

#define LEAVES_PER_PASS 4096 /* The number of leaves that are hashed in one pass. */

static enum kz_status read_leaves(void *data, uint64_t first, uint32_t count,
                                  uint8_t (*out)[KZ_LEAF_HASH_SIZE])
{
    return kz_log_read_leaves(data, first + 1, count, out, NULL);
}

enum kz_status kz_tlog_tiles(struct kz_log *log, uint64_t size, struct kz_tiles **out_tiles,
                             struct kz_error *error)
{
    uint8_t leaves[LEAVES_PER_PASS][KZ_LEAF_HASH_SIZE];
    struct kz_tiles *tiles = kz_tiles_create(read_leaves, log);
    for (uint64_t added = 0; added < size; added += LEAVES_PER_PASS) {
        uint32_t count =
            size - added < LEAVES_PER_PASS ? (uint32_t)(size - added) : LEAVES_PER_PASS;
        enum kz_status status = kz_log_read_leaves(log, added + 1, count, leaves, error);
        if (status != KZ_OK) {
            kz_tiles_destroy(tiles);
            return status;
        }
        for (uint32_t i = 0; i < count; i++)
            kz_tiles_add(tiles, leaves[i]);
    }
    *out_tiles = tiles;
    return KZ_OK;
}

enum kz_status kz_tlog_bundle(struct kz_log *log, const struct kz_tile *tile,
                              uint8_t out[static KZ_BUNDLE_SIZE_MAX], size_t *out_size,
                              struct kz_error *error)
{
    uint64_t first = tile->number * KZ_TILE_WIDTH + 1;
    size_t written = 0;

    KZ_ASSERT(tile->is_bundle && tile->width > 0 && tile->width <= KZ_TILE_WIDTH);
    if (tile->number > UINT32_MAX)
        return kz_error_set(error, KZ_NOT_FOUND, "there is no bundle %" PRIu64, tile->number);
    for (uint32_t added = 0; added < tile->width;) {
        struct kz_batch *batch = NULL;
        enum kz_status status =
            kz_log_read(log, first + added, tile->width - added, KZ_BUNDLE_SIZE_MAX, &batch, error);
        if (status != KZ_OK) return status;
        for (uint32_t i = 0; i < batch->count; i++) {
            uint32_t size = 0;
            const uint8_t *record = kz_batch_record(batch, i, &size);
            out[written++] = (uint8_t)(size >> 8);
            out[written++] = (uint8_t)size;
            memcpy(out + written, record, size);
            written += size;
        }
        added += batch->count;
        kz_batch_release(batch);
    }
    *out_size = written;
    return KZ_OK;
}
