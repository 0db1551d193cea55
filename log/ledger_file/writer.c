/* SPDX-License-Identifier: Apache-2.0 */
/* Streams a ledger file to a temporary name, and renames it. */
#include "log/ledger_file/writer.h"

#include "log/files/directory.h"
#include "log/files/file_io.h"
#include "log/files/private_keys.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/infallible_allocation.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

struct ledger_file_draft {
    const struct kz_ledger_file_header *header;
    char path[KZ_PATH_SIZE];
    int descriptor;
    size_t size;
    uint8_t *buffer; /* Between blocks, it begins with the last checksum. */
};

/* Writes the buffer's bytes from BEGIN to END, and the checksum of all its bytes before END. */
static enum kz_status append(struct ledger_file_draft *draft, size_t begin, size_t end,
                             struct kz_error *error)
{
    size_t size = end - begin + KZ_SHA256_SIZE;
    kz_sha256(draft->buffer, end, draft->buffer + end);
    enum kz_status status = kz_file_write_at(draft->descriptor, draft->path, draft->size,
                                             draft->buffer + begin, size, error);
    memcpy(draft->buffer, draft->buffer + end, KZ_SHA256_SIZE);
    draft->size += size;
    return status;
}

static enum kz_status write_header(struct ledger_file_draft *draft, struct kz_error *error)
{
    const struct kz_ledger_file_header *header = draft->header;
    struct kz_writer writer = kz_writer_init(draft->buffer, KZ_LEDGER_FILE_BUFFER_SIZE);
    if (ftruncate(draft->descriptor, 0) != 0) return kz_file_fail("write", draft->path, error);
    /* A reused draft may have another mode. Some file systems have no modes. */
    (void)fchmod(draft->descriptor, 0600);

    kz_write_bytes(&writer, KZ_LEDGER_FILE_MAGIC, KZ_LEDGER_FILE_MAGIC_SIZE);
    kz_write_u32(&writer, KZ_LEDGER_FILE_VERSION);
    kz_write_u32(&writer, header->note_size);
    kz_write_u64(&writer, header->entry_count);
    kz_write_u64(&writer, header->result_count);
    if (header->note_size > 0) kz_write_bytes(&writer, header->note, header->note_size);
    return append(draft, 0, kz_writer_size(&writer), error);
}

static enum kz_status write_block(struct ledger_file_draft *draft, uint64_t number,
                                  kz_ledger_file_source source, void *context,
                                  struct kz_error *error)
{
    struct kz_bundle_record records[KZ_TILE_WIDTH];
    uint32_t count = kz_ledger_file_count_in(number, draft->header->entry_count);
    struct kz_ledger_file_block block = {
        .tile = {.is_bundle = true, .number = number, .width = (uint16_t)count},
        .result_count = kz_ledger_file_count_in(number, draft->header->result_count),
        .bundle = draft->buffer + KZ_SHA256_SIZE + 4};
    enum kz_status status = source(context, &block, error);
    if (status != KZ_OK) return status;

    KZ_ASSERT(block.bundle_size <= KZ_BUNDLE_SIZE_MAX);
    if (!kz_ledger_file_split(block.bundle, block.bundle_size, count, records))
        return kz_error_set(error, KZ_CORRUPT,
                            "the source of the entries %" PRIu64 " to %" PRIu64
                            " returned malformed records",
                            number * KZ_TILE_WIDTH + 1, number * KZ_TILE_WIDTH + count);
    kz_put_u32(draft->buffer + KZ_SHA256_SIZE, (uint32_t)block.bundle_size);
    memcpy(block.bundle + block.bundle_size, block.results, block.result_count);
    return append(draft, KZ_SHA256_SIZE,
                  KZ_SHA256_SIZE + 4 + block.bundle_size + block.result_count, error);
}

/* Returns true if no other writer has the draft, or has renamed it since it was opened. A file
 * system without locks, as on some network drives, is not a reason to fail. */
static bool lock_draft(const struct ledger_file_draft *draft)
{
    struct stat opened;
    struct stat named;
    return (flock(draft->descriptor, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK) &&
           fstat(draft->descriptor, &opened) == 0 && stat(draft->path, &named) == 0 &&
           opened.st_ino == named.st_ino;
}

enum kz_status kz_ledger_file_check_new(const char *path, struct kz_error *error)
{
    struct stat existing;
    if (lstat(path, &existing) != 0) return KZ_OK;
    return kz_error_set(error, KZ_USAGE,
                        "%s already exists, and was not replaced. Keep earlier copies as evidence, "
                        "and choose a new name, such as one with today's date",
                        path);
}

static enum kz_status open_draft(struct ledger_file_draft *draft, const char *path,
                                 struct kz_error *error)
{
    enum kz_status status = kz_ledger_file_check_new(path, error);
    if (status != KZ_OK) return status;
    if (snprintf(draft->path, sizeof draft->path, "%s.part", path) >= (int)sizeof draft->path)
        return kz_error_set(error, KZ_IO, "the path %.64s… is too long: use a shorter one", path);
    status = kz_private_keys_protect(draft->path, error);
    if (status != KZ_OK) return status;

    draft->descriptor = open(draft->path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (draft->descriptor < 0) return kz_file_fail("write", path, error);
    if (lock_draft(draft)) return KZ_OK;
    (void)close(draft->descriptor);
    return kz_error_set(error, KZ_LOCKED, "another process is writing %s: wait until it ends",
                        path);
}

/* PATH may have appeared during a long download. The draft's lock excludes other writers here. */
static enum kz_status publish_draft(const struct ledger_file_draft *draft, const char *path,
                                    struct kz_error *error)
{
    if (fsync(draft->descriptor) != 0) return kz_file_fail("write", path, error);
    enum kz_status status = kz_ledger_file_check_new(path, error);
    if (status != KZ_OK) return status;
    return rename(draft->path, path) == 0 ? KZ_OK : kz_file_fail("write", path, error);
}

enum kz_status kz_ledger_file_write(const char *path, const struct kz_ledger_file_header *header,
                                    kz_ledger_file_source source, void *context,
                                    struct kz_error *error)
{
    struct ledger_file_draft draft = {.header = header};
    KZ_ASSERT(header->entry_count > 0 && header->result_count <= header->entry_count);
    KZ_ASSERT(header->note_size <= KZ_LEDGER_FILE_NOTE_SIZE_MAX);
    enum kz_status status = open_draft(&draft, path, error);
    if (status != KZ_OK) return status;

    draft.buffer = kz_alloc_resize(NULL, KZ_LEDGER_FILE_BUFFER_SIZE);
    status = write_header(&draft, error);
    for (uint64_t i = 0; status == KZ_OK && i * KZ_TILE_WIDTH < header->entry_count; i++)
        status = write_block(&draft, i, source, context, error);
    free(draft.buffer);
    if (status == KZ_OK) status = publish_draft(&draft, path, error);
    if (status != KZ_OK) (void)unlink(draft.path);
    (void)close(draft.descriptor);
    return status == KZ_OK ? kz_directory_sync_entry(dirname(draft.path), path, error) : status;
}
