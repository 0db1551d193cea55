/* SPDX-License-Identifier: Apache-2.0 */
/* Serializes, validates and restores the state images of a mirror. */
#include "client/replay/history/state_images.h"

#include "log/files/image_files.h"
#include "log/tlog_tiles.h"
#include "statemachine/rules/state_check.h"

#include <inttypes.h>
#include <string.h>

#define TAG_HEADER 0x32434c50U /* The block tag "PLC2" in ASCII. */
#define TAG_TILES  0x31534c54U /* The block tag "TLS1" in ASCII. */

struct mirror_image_header {
    struct kz_ledger_binding ledger;
    uint64_t index;
    uint64_t term;
    struct kz_hash128 record;
    uint8_t state[KZ_ID_SIZE]; /* The hash of the state machine's state. */
};

/* ---- Saving ---- */

/* Writes the root hash of each complete tile (group of KZ_TILE_WIDTH leaves) of the Merkle tree.
 * Each block of the image holds up to KZ_TILE_WIDTH of these hashes. */
static void save_tiles(struct kz_tiles *tiles, struct kz_image_writer *writer)
{
    uint8_t hashes[KZ_TILE_WIDTH][KZ_LEAF_HASH_SIZE];
    uint64_t full = kz_tiles_size(tiles) / KZ_TILE_WIDTH;
    for (uint64_t first = 0; first < full; first += KZ_TILE_WIDTH) {
        uint64_t left = full - first;
        struct kz_tile tile = {.level = 1,
                               .number = first / KZ_TILE_WIDTH,
                               .width = left < KZ_TILE_WIDTH ? (uint32_t)left : KZ_TILE_WIDTH};
        enum kz_status status = kz_tiles_read(tiles, &tile, hashes);
        if (status != KZ_OK) writer->status = status;
        kz_image_write(writer, TAG_TILES, hashes, tile.width * sizeof hashes[0]);
    }
}

enum kz_status kz_history_image_save(const void *what, void *context,
                                     enum kz_status (*write)(void *context, const void *bytes,
                                                             size_t size))
{
    const struct kz_history_image *image = what;
    struct kz_image_writer writer;
    struct mirror_image_header header = {.ledger = image->ledger,
                                         .index = image->index,
                                         .term = image->term,
                                         .record = image->record};
    kz_machine_digest(image->machine, header.state);
    kz_image_writer_init(&writer, context, write, image->seed);
    kz_image_write(&writer, TAG_HEADER, &header, sizeof header);
    save_tiles(image->tiles, &writer);
    kz_checkpoint_verifier_save(image->verifier, &writer);
    kz_machine_save(image->machine, &writer);
    kz_machine_check_saved(image->machine, &writer);
    return kz_image_writer_finish(&writer);
}

/* ---- Opening ---- */

/* Returns true if the image with HEADER belongs to the ledger LOG. The header must identify the
 * ledger file in DIRECTORY. It must also describe LOG's entry at INDEX, with the same term and
 * record hash. */
static bool matches_ledger(const struct mirror_image_header *header, const char *directory,
                           struct kz_log *log, uint64_t index, struct kz_error *error)
{
    struct kz_batch *batch = NULL;
    struct kz_ledger_binding ledger;
    uint32_t size = 0;
    if (kz_ledger_binding_read(directory, &ledger, error) != KZ_OK ||
        memcmp(&ledger, &header->ledger, sizeof ledger) != 0 || header->index != index ||
        kz_log_read(log, index, 1, SIZE_MAX, &batch, error) != KZ_OK)
        return false;
    const uint8_t *record = kz_batch_record(batch, 0, &size);
    struct kz_hash128 hash = kz_hash128(record, size);
    bool is_same = header->term == kz_batch_term(batch, 0) && hash.low == header->record.low &&
                   hash.high == header->record.high;
    kz_batch_release(batch);
    return is_same;
}

/* Restores the Merkle tree of SIZE leaves. The hashes of the complete tiles (groups of
 * KZ_TILE_WIDTH leaves) come from the image, and the remaining leaves come from LOG. */
static bool open_tiles(struct kz_image_reader *reader, uint64_t size, struct kz_log *log,
                       struct kz_tiles *tiles, struct kz_error *error)
{
    uint64_t full = size / KZ_TILE_WIDTH;
    for (uint64_t first = 0; first < full; first += KZ_TILE_WIDTH) {
        uint64_t count = full - first < KZ_TILE_WIDTH ? full - first : KZ_TILE_WIDTH;
        const uint8_t *hashes = kz_image_read(reader, TAG_TILES, count * KZ_LEAF_HASH_SIZE);
        if (hashes == NULL) return false;
        for (uint64_t i = 0; i < count; i++)
            kz_tiles_add_full(tiles, hashes + i * KZ_LEAF_HASH_SIZE);
    }
    uint8_t leaves[KZ_TILE_WIDTH][KZ_LEAF_HASH_SIZE];
    uint32_t rest = (uint32_t)(size % KZ_TILE_WIDTH);
    if (rest > 0 && kz_log_read_leaves(log, full * KZ_TILE_WIDTH + 1, rest, leaves, error) != KZ_OK)
        return false;
    for (uint32_t i = 0; i < rest; i++)
        kz_tiles_add(tiles, leaves[i]);
    return true;
}

static bool open_machine(struct kz_image_reader *reader, const struct mirror_image_header *header,
                         struct kz_arena *arena, struct kz_history_image *image)
{
    uint8_t state[KZ_ID_SIZE];
    if (kz_machine_open(&arena->allocator, image->seed, reader, &image->machine) != KZ_OK)
        return false;
    kz_machine_digest(image->machine, state);
    return kz_image_reader_finish(reader) == KZ_OK &&
           kz_machine_applied(image->machine) == header->index &&
           memcmp(state, header->state, sizeof state) == 0 &&
           kz_machine_check_opened(image->machine);
}

static bool open_image(const char *directory, struct kz_log *log, uint64_t index,
                       struct kz_arena *arena, struct kz_history_image *image,
                       struct kz_error *error)
{
    struct kz_image_file file;
    struct kz_image_reader reader;
    if (kz_image_files_read(directory, index, arena, &file, error) != KZ_OK ||
        kz_image_reader_init(&reader, file.area, file.size, &image->seed) != KZ_OK)
        return false;
    const struct mirror_image_header *header = kz_image_read(&reader, TAG_HEADER, sizeof *header);
    if (header == NULL || !matches_ledger(header, directory, log, index, error)) return false;
    image->index = index;
    image->term = header->term;
    image->record = header->record;
    return kz_tlog_tiles(log, 0, &image->tiles, error) == KZ_OK &&
           open_tiles(&reader, index, log, image->tiles, error) &&
           (image->verifier = kz_checkpoint_verifier_create(NULL)) != NULL &&
           kz_checkpoint_verifier_restore(image->verifier, &reader) &&
           open_machine(&reader, header, arena, image);
}

bool kz_history_image_open(const char *directory, struct kz_log *log, uint64_t at,
                           struct kz_arena *arena, struct kz_history_image *out_image,
                           struct kz_error *warning)
{
    uint64_t indexes[KZ_IMAGE_FILES_MAX];
    unsigned count = kz_image_files_list(directory, indexes, warning);
    for (unsigned i = 0; i < count; i++) {
        struct kz_history_image image = {.index = 0};
        struct kz_error error = {.status = KZ_OK};
        if (indexes[i] > at) continue;
        if (open_image(directory, log, indexes[i], arena, &image, &error)) {
            *out_image = image;
            return true;
        }
        if (error.status != KZ_IO)
            (void)kz_error_set(&error, KZ_CORRUPT,
                               "the state image of entry %" PRIu64
                               " in %s is damaged, or is from another version or copy; its entries "
                               "are replayed instead",
                               indexes[i], directory);
        if (warning != NULL && warning->status != KZ_IO) *warning = error;
        kz_checkpoint_verifier_destroy(image.verifier);
        kz_tiles_destroy(image.tiles);
        kz_arena_reset(arena);
    }
    return false;
}
