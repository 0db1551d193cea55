/* SPDX-License-Identifier: Apache-2.0 */
/* Opens a copy of the ledger, which is a directory or a ledger file. */
#include "client/audit/audit.h"
#include "client/replay/history/change_index.h"
#include "log/files/copy_kind.h"

#include <sys/stat.h>

enum kz_status kz_audit_access(const char *path, enum kz_log_mode mode,
                               struct kz_ledger_access *out_source, struct kz_error *error)
{
    struct stat file;
    if (mode == KZ_LOG_READ_ONLY && stat(path, &file) == 0 && S_ISREG(file.st_mode)) {
        struct kz_ledger_access source = {.path = path, .lock = -1};
        enum kz_status status = kz_copy_kind_check(path, KZ_COPY_LEDGER_FILE, error);
        if (status == KZ_OK) status = kz_log_open_file(path, &source.log, error);
        if (status == KZ_OK) *out_source = source;
        return status;
    }
    /* A running mirror (such as `kezek-audit follow`) holds the lock on its ledger. Such a ledger
     * is read without the lock, which is safe because a mirror only appends entries. */
    enum kz_status status = kz_ledger_access_open(path, mode, out_source, error);
    if (status == KZ_LOCKED && mode == KZ_LOG_READ_ONLY && kz_change_index_is_open(path))
        status = kz_ledger_access_open_live(path, out_source, error);
    return status;
}
