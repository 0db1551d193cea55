/* SPDX-License-Identifier: Apache-2.0 */
/* Locks and opens a ledger directory for a tool, with advice for the user if that fails. */
#include "log/backup/offline_ledger_access.h"

#include "log/files/copy_kind.h"
#include "log/files/directory.h"

#include <errno.h>
#include <unistd.h>

static enum kz_status refuse_reading(const char *path, struct kz_error *error)
{
    return kz_error_set(error, KZ_IO,
                        "no permission to read %s. Its owner can grant it with: chmod -R a+rX %s",
                        path, path);
}

enum kz_status kz_ledger_access_open(const char *path, enum kz_log_mode mode,
                                     struct kz_ledger_access *out_source, struct kz_error *error)
{
    char name[KZ_PATH_SIZE];
    struct kz_ledger_access source = {.path = path, .lock = -1};
    enum kz_status status = kz_path_join(path, "ledger", name, error);
    if (status == KZ_OK) status = kz_copy_kind_check(path, KZ_COPY_DIRECTORY, error);
    if (status != KZ_OK) return status;
    /* Check that PATH holds a ledger before locking it. Locking creates a lock file, which must not
     * be left in a directory that the user named by mistake. */
    int missing = access(name, R_OK | X_OK) == 0 ? 0 : errno;
    if (missing == EACCES) return refuse_reading(path, error);
    if (missing == ENOENT && access(path, F_OK) != 0)
        return kz_error_set(error, KZ_NOT_FOUND, "%s does not exist: check the path", path);
    if (missing == ENOENT || missing == ENOTDIR) {
        return kz_error_set(error, KZ_NOT_FOUND,
                            "%s holds no ledger: specify the directory of a stopped node, a copy "
                            "of one, an import, or a complete copy from `kezek snapshot save`",
                            path);
    }
    bool is_reader = mode == KZ_LOG_READ_ONLY;
    status = is_reader ? kz_directory_lock_shared(path, &source.lock, error)
                       : kz_directory_lock(path, false, &source.lock, error);
    if (status != KZ_OK) return status;
    status = kz_log_open(path, is_reader ? KZ_LOG_READ_LOCKED : mode, 0, &source.log, error);
    if (status != KZ_OK) {
        kz_directory_unlock(source.lock);
        return status;
    }
    *out_source = source;
    return KZ_OK;
}

enum kz_status kz_ledger_access_open_live(const char *path, struct kz_ledger_access *out_source,
                                          struct kz_error *error)
{
    char name[KZ_PATH_SIZE];
    struct kz_ledger_access source = {.path = path, .lock = -1};
    enum kz_status status = kz_path_join(path, "ledger/lock.mdb", name, error);
    if (status != KZ_OK) return status;
    /* Reading a ledger that is in use needs write access to LMDB's lock file, because a reader must
     * register there. The writer would not know about an unregistered reader, and could reuse pages
     * while they are being read. */
    if (access(name, W_OK) != 0)
        return kz_error_set(error, KZ_LOCKED,
                            "%s is in use, and reading it now requires write permission: run "
                            "this command as the directory's owner",
                            path);
    status = kz_log_open(path, KZ_LOG_READ_ONLY, 0, &source.log, error);
    if (status == KZ_OK) *out_source = source;
    return status;
}

void kz_ledger_access_close(struct kz_ledger_access *source)
{
    kz_log_close(source->log);
    kz_directory_unlock(source->lock);
}
