/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes a node's small files, such as DIR/identity. Each file holds two copies of its
 * content, which are overwritten one after the other so that one of them is always intact. */
#include "log/files/identity_and_vote_file.h"

#include "log/files/atomic_file.h"
#include "log/files/directory.h"
#include "log/files/file_io.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#define FILE_MODE 0600

/* Reads the open FILE into OUT. A file that is too short is padded with zeros, which the later
 * validation rejects. */
static enum kz_status read_bytes(int file, const char *path,
                                 uint8_t out[static KZ_METADATA_FILE_SIZE], struct kz_error *error)
{
    size_t size = 0;
    memset(out, 0, KZ_METADATA_FILE_SIZE);
    return kz_file_read_at(file, path, 0, KZ_METADATA_FILE_SIZE, out, &size, error);
}

enum kz_status kz_metadata_file_read(const char *directory, const char *name,
                                     uint8_t out_content[static KZ_CONTENT_SIZE],
                                     struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    uint8_t bytes[KZ_METADATA_FILE_SIZE];
    const uint8_t *content = NULL;
    enum kz_status status = kz_path_join(directory, name, path, error);
    if (status != KZ_OK) return status;
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) return kz_file_fail("open", path, error);

    status = read_bytes(file, path, bytes, error);
    (void)close(file);
    if (status != KZ_OK) return status;
    status = kz_metadata_file_decode(name, bytes, &content);
    if (status == KZ_NEWER) {
        return kz_error_set(error, status,
                            "%s was written by a later version of Kezek: start that version", path);
    }
    if (status != KZ_OK) return kz_error_set(error, status, "%s is damaged", path);
    memcpy(out_content, content, KZ_CONTENT_SIZE);
    return KZ_OK;
}

/* Writes COPY to the first half of the file if WHICH is 0, or to the second half if it is 1, and
 * waits until it is durable. */
static enum kz_status write_copy(int file, const char *path, int which,
                                 const uint8_t copy[static KZ_COPY_SIZE], struct kz_error *error)
{
    enum kz_status status =
        kz_file_write_at(file, path, (size_t)which * KZ_COPY_SIZE, copy, KZ_COPY_SIZE, error);
    if (status != KZ_OK) return status;
    return fdatasync(file) == 0 ? KZ_OK : kz_file_fail("sync", path, error);
}

static enum kz_status write_both(int file, const char *path,
                                 const uint8_t copy[static KZ_COPY_SIZE], struct kz_error *error)
{
    enum kz_status status = write_copy(file, path, 0, copy, error);
    return status == KZ_OK ? write_copy(file, path, 1, copy, error) : status;
}

/* Creates the file at PATH, with COPY in each of its two halves. */
static enum kz_status create(const char *path, const uint8_t copy[static KZ_COPY_SIZE],
                             struct kz_error *error)
{
    uint8_t bytes[KZ_METADATA_FILE_SIZE];
    memcpy(bytes, copy, KZ_COPY_SIZE);
    memcpy(bytes + KZ_COPY_SIZE, copy, KZ_COPY_SIZE);
    const struct kz_atomic_file file = {
        .bytes = bytes, .size = sizeof bytes, .mode = FILE_MODE, .is_sole_writer = true};
    return kz_atomic_file_write(path, &file, error);
}

/* Overwrites both halves of the open FILE with COPY, the first half first. OLD is the file's
 * current content.
 *
 * After an interrupted write, the first half may be the only intact one, and a crash while
 * overwriting it would leave none. So if the first half is intact and the second differs, the
 * second is repaired beforehand.
 */
static enum kz_status rewrite(int file, const char *path, const char *name,
                              const uint8_t old[static KZ_METADATA_FILE_SIZE],
                              const uint8_t copy[static KZ_COPY_SIZE], struct kz_error *error)
{
    enum kz_status status = KZ_OK;
    if (kz_metadata_file_check(name, old) == KZ_OK &&
        memcmp(old, old + KZ_COPY_SIZE, KZ_COPY_SIZE) != 0) {
        status = write_copy(file, path, 1, old, error);
    }
    return status == KZ_OK ? write_both(file, path, copy, error) : status;
}

enum kz_status kz_metadata_file_write(const char *directory, const char *name,
                                      const uint8_t content[static KZ_CONTENT_SIZE],
                                      struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    uint8_t old[KZ_METADATA_FILE_SIZE];
    uint8_t copy[KZ_COPY_SIZE];
    const uint8_t *old_content = NULL;
    kz_metadata_file_encode(name, content, copy);
    enum kz_status status = kz_path_join(directory, name, path, error);
    if (status != KZ_OK) return status;
    int file = open(path, O_RDWR | O_CLOEXEC);
    if (file < 0 && errno == ENOENT) return create(path, copy, error);
    if (file < 0) return kz_file_fail("open", path, error);

    status = read_bytes(file, path, old, error);
    if (status == KZ_OK) {
        bool is_intact = kz_metadata_file_decode(name, old, &old_content) == KZ_OK;
        status =
            is_intact ? rewrite(file, path, name, old, copy, error) : create(path, copy, error);
    }
    (void)close(file);
    return status;
}

enum kz_status kz_identity_read(const char *directory, struct kz_identity *out_identity,
                                struct kz_vote *out_vote, struct kz_error *error)
{
    uint8_t content[KZ_CONTENT_SIZE];
    enum kz_status status = kz_metadata_file_read(directory, "identity", content, error);
    if (status != KZ_OK || kz_identity_decode(content, out_identity, out_vote)) return status;
    return kz_error_set(error, KZ_CORRUPT, "%s/identity is damaged", directory);
}

enum kz_status kz_identity_read_or_blank(const char *directory, struct kz_identity *out_identity,
                                         struct kz_vote *out_vote, struct kz_error *error)
{
    enum kz_status status = kz_identity_read(directory, out_identity, out_vote, error);
    if (status != KZ_NOT_FOUND && status != KZ_CORRUPT && status != KZ_NEWER) return status;
    *out_identity = (struct kz_identity){};
    *out_vote = (struct kz_vote){};
    return KZ_OK;
}

enum kz_status kz_identity_write(const char *directory, const struct kz_identity *identity,
                                 const struct kz_vote *vote, struct kz_error *error)
{
    uint8_t content[KZ_CONTENT_SIZE];
    kz_identity_encode(identity, vote, content);
    return kz_metadata_file_write(directory, "identity", content, error);
}
