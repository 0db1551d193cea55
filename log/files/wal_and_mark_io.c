/* SPDX-License-Identifier: Apache-2.0 */
/* The system calls on DIR/journal, which holds the write-ahead log, and on DIR/reached, which
 * records how far the ledger has been written. */
#include "log/files/wal_and_mark_io.h"

#include "log/files/file_io.h"
#include "log/files/identity_and_vote_file.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#define MARK_FILE_NAME "reached"
#define FILE_MODE      0600
#define FILE_SIZE      ((size_t)4 << 20)
#define ZERO_SIZE      ((size_t)64 << 10)

static enum kz_status open_file(struct kz_append_file *file, const char *directory,
                                const char *name, int flags, struct kz_error *error)
{
    KZ_ASSERT(file->descriptor < 0);
    enum kz_status status = kz_path_join(directory, name, file->path, error);
    if (status != KZ_OK) return status;
    file->descriptor = open(file->path, flags | O_CLOEXEC, FILE_MODE);
    return file->descriptor >= 0 ? KZ_OK : kz_file_fail("open", file->path, error);
}

void kz_append_file_close(struct kz_append_file *file)
{
    if (file->descriptor >= 0) (void)close(file->descriptor);
    file->descriptor = -1;
}

/* ---- The write-ahead log ---- */

/* Fills FILE with zeros. Merely reserving its blocks would not be enough, because the first write
 * to each of them would then also have to sync metadata. After a failure, the file is truncated to
 * release its space. */
static enum kz_status clear(const struct kz_append_file *file, struct kz_error *error)
{
    static const uint8_t zeros[ZERO_SIZE];
    enum kz_status status = KZ_OK;
    for (size_t at = 0; at < FILE_SIZE && status == KZ_OK; at += ZERO_SIZE)
        status = kz_wal_file_write(file, at, zeros, ZERO_SIZE, error);
    if (status == KZ_OK && fsync(file->descriptor) != 0)
        status = kz_file_fail("sync", file->path, error);
    int failed = status == KZ_OK ? 0 : ftruncate(file->descriptor, 0);
    (void)failed;
    return status;
}

enum kz_status kz_wal_file_open(struct kz_append_file *file, const char *directory, bool to_write,
                                struct kz_error *error)
{
    struct stat info = {0};
    enum kz_status status =
        open_file(file, directory, "journal", to_write ? O_RDWR | O_CREAT : O_RDONLY, error);
    if (status == KZ_OK && to_write) status = clear(file, error);
    if (status == KZ_OK && to_write) status = kz_directory_sync(directory, error);
    if (status == KZ_OK && fstat(file->descriptor, &info) != 0)
        status = kz_file_fail("read", file->path, error);
    if (status != KZ_OK) kz_append_file_close(file);
    file->size = (size_t)info.st_size;
    return status;
}

enum kz_status kz_wal_file_write(const struct kz_append_file *file, size_t offset,
                                 const void *bytes, size_t size, struct kz_error *error)
{
    return kz_file_write_at(file->descriptor, file->path, offset, bytes, size, error);
}

enum kz_status kz_wal_file_sync(const struct kz_append_file *file, struct kz_error *error)
{
    return fdatasync(file->descriptor) == 0 ? KZ_OK : kz_file_fail("sync", file->path, error);
}

enum kz_status kz_wal_file_read(const struct kz_append_file *file, size_t offset, size_t size,
                                void *out, struct kz_error *error)
{
    size_t read_size = 0;
    KZ_ASSERT(offset + size <= file->size);
    enum kz_status status =
        kz_file_read_at(file->descriptor, file->path, offset, size, out, &read_size, error);
    if (status != KZ_OK || read_size == size) return status;
    return kz_error_set(error, KZ_IO, "cannot read %s: it ends after %zu of its %zu bytes",
                        file->path, offset + read_size, file->size);
}

/* ---- The high-water mark ---- */

enum kz_status kz_high_water_mark_read(const char *directory, struct kz_high_water_mark *out_mark,
                                       struct kz_error *error)
{
    uint8_t content[KZ_CONTENT_SIZE] = {0};
    struct kz_error reason;
    enum kz_status status = kz_metadata_file_read(directory, MARK_FILE_NAME, content, &reason);
    if (status != KZ_OK && status != KZ_NOT_FOUND && status != KZ_CORRUPT)
        return kz_error_set(error, status, "%s", reason.text);
    *out_mark = (struct kz_high_water_mark){kz_get_u64(content), kz_get_u64(content + 8)};
    return KZ_OK;
}

enum kz_status kz_high_water_mark_open(struct kz_append_file *file, const char *directory,
                                       struct kz_error *error)
{
    return open_file(file, directory, MARK_FILE_NAME, O_WRONLY | O_CREAT, error);
}

enum kz_status kz_high_water_mark_remove(const char *directory, struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    enum kz_status status = kz_path_join(directory, MARK_FILE_NAME, path, error);
    if (status != KZ_OK || unlink(path) == 0 || errno == ENOENT) return status;
    return kz_file_fail("remove", path, error);
}

enum kz_status kz_high_water_mark_write(const struct kz_append_file *file,
                                        struct kz_high_water_mark mark, struct kz_error *error)
{
    uint8_t copy[KZ_COPY_SIZE];
    uint8_t content[KZ_CONTENT_SIZE] = {0};
    kz_put_u64(content, mark.transaction);
    kz_put_u64(content + 8, mark.records);
    kz_metadata_file_encode(MARK_FILE_NAME, content, copy);
    return kz_file_write_at(file->descriptor, file->path, 0, copy, sizeof copy, error);
}

enum kz_status kz_high_water_mark_sync(const struct kz_append_file *file, struct kz_error *error)
{
    return kz_wal_file_sync(file, error);
}
