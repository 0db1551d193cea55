/* SPDX-License-Identifier: Apache-2.0 */
#include "log/backup/source_ledger.h"

#include "log/files/directory.h"

#include <errno.h>
#include <unistd.h>

static enum kz_status refuse_reading(const char *path, struct kz_error *error)
{
    return kz_error_set(
        error, KZ_IO, "you may not read %s. Its owner lets you with: chmod -R a+rX %s", path, path);
}

enum kz_status kz_source_open(const char *path, enum kz_log_mode mode, struct kz_source *out_source,
                              struct kz_error *error)
{
    char name[KZ_PATH_SIZE];
    struct kz_source source = {.path = path, .lock = -1};
    enum kz_status status = kz_path_join(path, "ledger", name, error);
    if (status != KZ_OK) return status;
    /* Before the lock, which would leave a file in a directory that is something else. */
    int missing = access(name, R_OK | X_OK) == 0 ? 0 : errno;
    if (missing == EACCES) return refuse_reading(path, error);
    if (missing == ENOENT || missing == ENOTDIR) {
        return kz_error_set(error, KZ_NOT_FOUND,
                            "%s holds no ledger: name the directory of a stopped node, a copy of "
                            "it, a snapshot that was saved to its end, or an import",
                            path);
    }
    status = kz_directory_lock(path, false, &source.lock, error);
    if (status != KZ_OK) return status;
    status = kz_log_open(path, mode, 0, &source.log, error);
    if (status != KZ_OK) {
        kz_directory_unlock(source.lock);
        return status;
    }
    *out_source = source;
    return KZ_OK;
}

enum kz_status kz_source_open_growing(const char *path, struct kz_source *out_source,
                                      struct kz_error *error)
{
    char name[KZ_PATH_SIZE];
    struct kz_source source = {.path = path, .lock = -1};
    enum kz_status status = kz_path_join(path, "ledger/lock.mdb", name, error);
    if (status != KZ_OK) return status;
    /* Who writes the ledger has to see that it is read: pages would be used again meanwhile. */
    if (access(name, W_OK) != 0)
        return kz_error_set(error, KZ_LOCKED,
                            "%s is being written, and you may not write to it: read a copy, which "
                            "`kezek snapshot save` makes",
                            path);
    status = kz_log_open(path, KZ_LOG_READ_ONLY, 0, &source.log, error);
    if (status == KZ_OK) *out_source = source;
    return status;
}

void kz_source_close(struct kz_source *source)
{
    kz_log_close(source->log);
    kz_directory_unlock(source->lock);
}
