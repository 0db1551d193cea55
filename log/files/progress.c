/* SPDX-License-Identifier: Apache-2.0 */
#include "log/files/progress.h"

#include "log/files/directory.h"
#include "log/files/node_files.h"
#include "statemachine/base/bytes.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#define REACHED   "reached"
#define FILE_MODE 0600
#define FILE_SIZE ((size_t)4 << 20)
#define ZERO_SIZE ((size_t)64 << 10)

/* Writes zeros all over FILE, since room that is only reserved would be taken by a change of the
 * file system at each first use. Without room for all of it, it takes none. */
static enum kz_status clear(int file, const char *path, struct kz_error *error)
{
    static const uint8_t zeros[ZERO_SIZE];
    enum kz_status status = KZ_OK;
    for (size_t at = 0; at < FILE_SIZE && status == KZ_OK; at += ZERO_SIZE) {
        if (pwrite(file, zeros, ZERO_SIZE, (off_t)at) != (ssize_t)ZERO_SIZE)
            status = kz_file_fail("write", path, error);
    }
    if (status == KZ_OK && fsync(file) != 0) status = kz_file_fail("write", path, error);
    int failed = status == KZ_OK ? 0 : ftruncate(file, 0);
    (void)failed;
    return status;
}

enum kz_status kz_journal_file_open(const char *directory, bool to_write, int *out_file,
                                    size_t *out_size, struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    struct stat found;
    enum kz_status status = kz_path_join(directory, "journal", path, error);
    if (status != KZ_OK) return status;

    int file = open(path, (to_write ? O_RDWR | O_CREAT : O_RDONLY) | O_CLOEXEC, FILE_MODE);
    if (file < 0) return kz_file_fail("open", path, error);
    if (to_write) status = clear(file, path, error);
    if (status == KZ_OK && to_write) status = kz_directory_sync(directory, error);
    if (status == KZ_OK && fstat(file, &found) != 0) status = kz_file_fail("read", path, error);
    if (status != KZ_OK) {
        (void)close(file);
        return status;
    }
    *out_file = file;
    *out_size = (size_t)found.st_size;
    return KZ_OK;
}

bool kz_journal_file_write(int file, const void *bytes, size_t size, size_t offset)
{
    return pwrite(file, bytes, size, (off_t)offset) == (ssize_t)size && fdatasync(file) == 0;
}

bool kz_journal_file_read(int file, void *out, size_t size, size_t offset)
{
    return pread(file, out, size, (off_t)offset) == (ssize_t)size;
}

struct kz_reached kz_reached_read(const char *directory)
{
    uint8_t content[KZ_CONTENT_SIZE];
    if (kz_node_file_read(directory, REACHED, content, NULL) != KZ_OK)
        return (struct kz_reached){0};
    return (struct kz_reached){kz_get_u64(content), kz_get_u64(content + 8)};
}

enum kz_status kz_reached_open(const char *directory, int *out_file, struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    enum kz_status status = kz_path_join(directory, REACHED, path, error);
    if (status != KZ_OK) return status;
    *out_file = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, FILE_MODE);
    return *out_file >= 0 ? KZ_OK : kz_file_fail("open", path, error);
}

enum kz_status kz_reached_forget(const char *directory, struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    enum kz_status status = kz_path_join(directory, REACHED, path, error);
    if (status != KZ_OK || unlink(path) == 0 || errno == ENOENT) return status;
    return kz_file_fail("remove", path, error);
}

void kz_reached_note(int file, uint64_t transaction, uint64_t records)
{
    uint8_t copy[KZ_COPY_SIZE];
    uint8_t content[KZ_CONTENT_SIZE] = {0};
    kz_put_u64(content, transaction);
    kz_put_u64(content + 8, records);
    kz_small_file_encode(REACHED, content, copy);
    ssize_t written = pwrite(file, copy, sizeof copy, 0);
    (void)written;
}

void kz_progress_close(int file)
{
    if (file >= 0) (void)close(file);
}
