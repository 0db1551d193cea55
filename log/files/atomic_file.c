/* SPDX-License-Identifier: Apache-2.0 */
/* Writes a whole file atomically and durably, by way of a temporary file that is then renamed. */
#include "log/files/atomic_file.h"

#include "log/files/directory.h"
#include "log/files/file_io.h"
#include "log/files/ownership.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* Creates the file TEMPORARY, accessible only to its owner. Returns its descriptor, or -1 with
 * errno set. */
static int create(char *temporary, const struct kz_atomic_file *file)
{
    if (!file->is_sole_writer) return mkostemp(temporary, O_CLOEXEC);
    if (unlink(temporary) != 0 && errno != ENOENT) return -1;
    return open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
}

/* Applies the owner and the mode of FILE, and syncs it. Returns false with errno set on failure. */
static bool finish(int descriptor, const struct kz_atomic_file *file)
{
    const struct stat *owner = file->owner;

    if (owner != NULL && fchown(descriptor, owner->st_uid, owner->st_gid) != 0) return false;
    return fchmod(descriptor, file->mode) == 0 && fsync(descriptor) == 0;
}

/* Gives TEMPORARY the name PATH. Returns false with errno set on failure. */
static bool publish(const char *temporary, const char *path, const struct kz_atomic_file *file)
{
    if (!file->create_only) return rename(temporary, path) == 0;
    return (link(temporary, path) == 0 || errno == EEXIST) && unlink(temporary) == 0;
}

/* Reports a failed write. A missing directory becomes KZ_IO, because callers interpret KZ_NOT_FOUND
 * as a missing file. */
static enum kz_status fail(const char *path, struct kz_error *error)
{
    enum kz_status status = kz_file_fail("write", path, error);
    if (status == KZ_NOT_FOUND) status = KZ_IO;
    if (error != NULL) error->status = status;
    return status;
}

enum kz_status kz_atomic_file_write(const char *path, const struct kz_atomic_file *file,
                                    struct kz_error *error)
{
    char temporary[KZ_PATH_SIZE];
    int size = snprintf(temporary, sizeof temporary, "%s.%s", path,
                        file->is_sole_writer ? "new" : "XXXXXX");
    if (size < 0 || (size_t)size >= sizeof temporary)
        return kz_error_set(error, KZ_IO, "the path %.64s… is too long: use a shorter one", path);

    int descriptor = create(temporary, file);
    if (descriptor < 0) return fail(path, error);
    if (file->inherits_owner) kz_ownership_inherit(descriptor, path);
    enum kz_status status = kz_file_write_at(descriptor, path, 0, file->bytes, file->size, error);
    if (status == KZ_OK && !finish(descriptor, file)) status = fail(path, error);
    if (close(descriptor) != 0 && status == KZ_OK) status = fail(path, error);
    if (status == KZ_OK && !publish(temporary, path, file)) status = fail(path, error);
    if (status == KZ_OK) return kz_directory_sync_entry(dirname(temporary), path, error);
    (void)unlink(temporary);
    return status;
}
