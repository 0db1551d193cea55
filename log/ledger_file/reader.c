/* SPDX-License-Identifier: Apache-2.0 */
/* Opening a ledger file reads it once, and keeps its results and an index of its bundles. */
#include "log/ledger_file/reader.h"

#include "log/files/directory.h"
#include "log/files/file_io.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/base/xxh3_hash.h"

#include <fcntl.h>
#include <inttypes.h>
#include <unistd.h>

#define ADVICE "Download or copy it again"

struct indexed_block {
    size_t bundle_offset;
    uint32_t bundle_size;
    uint64_t checksum; /* A fast checksum of the bundle, which exposes a later change. */
    uint8_t results[KZ_TILE_WIDTH];
};

struct kz_ledger_file {
    const char *path;
    int descriptor;
    size_t scanned; /* The number of bytes that were read while the file was opened. */
    struct kz_ledger_file_header header;
    char note[KZ_LEDGER_FILE_NOTE_SIZE_MAX];
    struct indexed_block *blocks;
    uint32_t block_count;
    uint32_t block_capacity;
    uint64_t *memberships;
    uint32_t membership_count;
    uint32_t membership_capacity;
};

/* ---- Opening ---- */

static enum kz_status scan(struct kz_ledger_file *file, size_t size, uint8_t *out,
                           struct kz_error *error)
{
    size_t found = 0;
    enum kz_status status =
        kz_file_read_at(file->descriptor, file->path, file->scanned, size, out, &found, error);
    if (status != KZ_OK) return status;
    file->scanned += found;
    if (found == size) return KZ_OK;
    return kz_error_set(error, KZ_MISMATCH, "%s is truncated: it ends after %zu bytes. " ADVICE,
                        file->path, file->scanned);
}

/* Returns true if the SIZE bytes in BUFFER are followed by their checksum. Then moves that to the
 * beginning of BUFFER, because the next checksum covers it. */
static bool take_checksum(uint8_t *buffer, size_t size)
{
    uint8_t checksum[KZ_SHA256_SIZE];
    kz_sha256(buffer, size, checksum);
    if (memcmp(buffer + size, checksum, sizeof checksum) != 0) return false;
    memcpy(buffer, checksum, sizeof checksum);
    return true;
}

static enum kz_status fail_header(const struct kz_ledger_file *file, struct kz_error *error)
{
    return kz_error_set(error, KZ_CORRUPT, "%s is damaged in its header. " ADVICE, file->path);
}

static enum kz_status scan_header(struct kz_ledger_file *file, uint8_t *buffer,
                                  struct kz_error *error)
{
    struct kz_ledger_file_header *header = &file->header;
    enum kz_status status = scan(file, KZ_LEDGER_FILE_HEADER_SIZE, buffer, error);
    if (status != KZ_OK && status != KZ_MISMATCH) return status;

    struct kz_reader reader = kz_reader_init(buffer, file->scanned);
    const uint8_t *magic = kz_read_bytes(&reader, KZ_LEDGER_FILE_MAGIC_SIZE);
    if (magic == NULL || memcmp(magic, KZ_LEDGER_FILE_MAGIC, KZ_LEDGER_FILE_MAGIC_SIZE) != 0)
        return kz_error_set(error, KZ_MALFORMED,
                            "%s holds no ledger: specify a ledger file from the portal, or a "
                            "ledger's directory",
                            file->path);
    if (status != KZ_OK) return status;

    uint32_t version = kz_read_u32(&reader);
    if (version > KZ_LEDGER_FILE_VERSION_MAX) return fail_header(file, error);
    if (version > KZ_LEDGER_FILE_VERSION)
        return kz_error_set(error, KZ_NEWER,
                            "%s has the format version %" PRIu32
                            ", but this program supports only version %d: upgrade it. If it is up "
                            "to date, the file is damaged",
                            file->path, version, KZ_LEDGER_FILE_VERSION);
    header->note = file->note;
    header->note_size = kz_read_u32(&reader);
    header->entry_count = kz_read_u64(&reader);
    header->result_count = kz_read_u64(&reader);
    if (version == 0 || header->note_size > sizeof file->note || header->entry_count == 0 ||
        header->entry_count > UINT32_MAX || header->result_count > header->entry_count)
        return fail_header(file, error);

    uint8_t *note = buffer + KZ_LEDGER_FILE_HEADER_SIZE;
    status = scan(file, header->note_size + KZ_SHA256_SIZE, note, error);
    if (status != KZ_OK) return status;
    memcpy(file->note, note, header->note_size);
    return take_checksum(buffer, file->scanned - KZ_SHA256_SIZE) ? KZ_OK : fail_header(file, error);
}

static enum kz_status fail_block(const struct kz_ledger_file *file, uint64_t first, uint32_t count,
                                 struct kz_error *error)
{
    return kz_error_set(error, KZ_CORRUPT,
                        "%s is damaged in the entries %" PRIu64 " to %" PRIu64 ". " ADVICE,
                        file->path, first, first + count - 1);
}

/* Reads the next block. BUFFER begins with the preceding checksum. */
static enum kz_status scan_block(struct kz_ledger_file *file, uint8_t *buffer,
                                 struct kz_error *error)
{
    struct kz_bundle_record records[KZ_TILE_WIDTH];
    uint64_t first = (uint64_t)file->block_count * KZ_TILE_WIDTH + 1;
    uint32_t count = kz_ledger_file_count_in(file->block_count, file->header.entry_count);
    uint32_t result_count = kz_ledger_file_count_in(file->block_count, file->header.result_count);
    enum kz_status status = scan(file, 4, buffer + KZ_SHA256_SIZE, error);
    if (status != KZ_OK) return status;

    uint8_t *bundle = buffer + KZ_SHA256_SIZE + 4;
    uint32_t size = kz_get_u32(buffer + KZ_SHA256_SIZE);
    struct indexed_block block = {.bundle_offset = file->scanned, .bundle_size = size};
    if (size > KZ_BUNDLE_SIZE_MAX) return fail_block(file, first, count, error);
    status = scan(file, size + result_count + KZ_SHA256_SIZE, bundle, error);
    if (status != KZ_OK) return status;
    if (!take_checksum(buffer, KZ_SHA256_SIZE + 4 + size + result_count) ||
        !kz_ledger_file_split(bundle, size, count, records))
        return fail_block(file, first, count, error);

    for (uint32_t i = 0; i < count; i++) {
        if (kz_record_type(records[i].bytes) != KZ_MEMBERSHIP) continue;
        file->memberships = kz_alloc_reserve(file->memberships, file->membership_count,
                                             &file->membership_capacity, sizeof *file->memberships);
        file->memberships[file->membership_count++] = first + i;
    }
    block.checksum = kz_checksum(bundle, size);
    memcpy(block.results, bundle + size, result_count);
    file->blocks =
        kz_alloc_reserve(file->blocks, file->block_count, &file->block_capacity, sizeof block);
    file->blocks[file->block_count++] = block;
    return KZ_OK;
}

static enum kz_status scan_file(struct kz_ledger_file *file, uint8_t *buffer,
                                struct kz_error *error)
{
    size_t extra = 0;
    enum kz_status status = scan_header(file, buffer, error);
    while (status == KZ_OK &&
           kz_ledger_file_count_in(file->block_count, file->header.entry_count) > 0)
        status = scan_block(file, buffer, error);
    if (status != KZ_OK) return status;

    status = kz_file_read_at(file->descriptor, file->path, file->scanned, 1, buffer, &extra, error);
    if (status != KZ_OK || extra == 0) return status;
    return kz_error_set(error, KZ_CORRUPT,
                        "%s is damaged: other data follows its last entry. " ADVICE, file->path);
}

enum kz_status kz_ledger_file_open(const char *path, struct kz_ledger_file **out_file,
                                   struct kz_error *error)
{
    int descriptor = open(path, O_RDONLY | O_CLOEXEC);
    if (descriptor < 0) return kz_file_fail("open", path, error);

    struct kz_ledger_file *file = kz_alloc_zeroed(sizeof *file);
    uint8_t *buffer = kz_alloc_resize(NULL, KZ_LEDGER_FILE_BUFFER_SIZE);
    file->path = path;
    file->descriptor = descriptor;
    enum kz_status status = scan_file(file, buffer, error);
    free(buffer);
    if (status == KZ_OK)
        *out_file = file;
    else
        kz_ledger_file_close(file);
    return status;
}

void kz_ledger_file_close(struct kz_ledger_file *file)
{
    if (file == NULL) return;
    (void)close(file->descriptor);
    free(file->blocks);
    free(file->memberships);
    free(file);
}

/* ---- Reading ---- */

const struct kz_ledger_file_header *kz_ledger_file_describe(const struct kz_ledger_file *file)
{
    return &file->header;
}

const uint64_t *kz_ledger_file_memberships(const struct kz_ledger_file *file, uint32_t *out_count)
{
    *out_count = file->membership_count;
    return file->memberships;
}

/* Copies the first of the COUNT RECORDS, and as many of the others as fit into SIZE_MAX bytes. */
static struct kz_batch *copy_records(uint64_t first, const struct kz_bundle_record *records,
                                     uint32_t count, size_t size_max)
{
    uint32_t taken = 1;
    size_t size = KZ_ENTRY_PREFIX_SIZE + records[0].size;
    for (; taken < count && size + KZ_ENTRY_PREFIX_SIZE + records[taken].size <= size_max; taken++)
        size += KZ_ENTRY_PREFIX_SIZE + records[taken].size;

    struct kz_batch *batch = kz_batch_create(first, taken, size);
    for (uint32_t i = 0; i < taken; i++)
        kz_batch_put(batch, 1, records[i].bytes, records[i].size);
    return batch;
}

enum kz_status kz_ledger_file_read(const struct kz_ledger_file *file, uint64_t first,
                                   uint32_t count_max, size_t size_max, struct kz_batch **out_batch,
                                   struct kz_error *error)
{
    KZ_ASSERT(first > 0 && count_max > 0);
    if (first > file->header.entry_count)
        return kz_error_set(error, KZ_NOT_FOUND, "there is no entry %" PRIu64, first);

    struct kz_bundle_record records[KZ_TILE_WIDTH];
    uint32_t number = (uint32_t)((first - 1) / KZ_TILE_WIDTH);
    uint32_t skipped = (uint32_t)((first - 1) % KZ_TILE_WIDTH);
    uint32_t count = kz_ledger_file_count_in(number, file->header.entry_count);
    const struct indexed_block *block = &file->blocks[number];
    uint8_t *bundle = kz_alloc_resize(NULL, block->bundle_size);
    size_t size = 0;
    enum kz_status status = kz_file_read_at(file->descriptor, file->path, block->bundle_offset,
                                            block->bundle_size, bundle, &size, error);
    if (count_max > count - skipped) count_max = count - skipped;
    if (status == KZ_OK && kz_checksum(bundle, size) == block->checksum &&
        kz_ledger_file_split(bundle, size, count, records))
        *out_batch = copy_records(first, records + skipped, count_max, size_max);
    else if (status == KZ_OK)
        status = kz_error_set(error, KZ_IO, "%s changed while it was read: run the command again",
                              file->path);
    free(bundle);
    return status;
}

enum kz_status kz_ledger_file_read_results(const struct kz_ledger_file *file, uint64_t first,
                                           uint32_t count, uint8_t *out, struct kz_error *error)
{
    KZ_ASSERT(first > 0);
    if (count > file->header.result_count || first - 1 > file->header.result_count - count)
        return kz_error_set(error, KZ_NOT_FOUND, "no results are stored after entry %" PRIu64,
                            file->header.result_count);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t offset = (uint32_t)first - 1 + i;
        out[i] = file->blocks[offset / KZ_TILE_WIDTH].results[offset % KZ_TILE_WIDTH];
    }
    return KZ_OK;
}
