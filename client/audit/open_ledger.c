/* SPDX-License-Identifier: Apache-2.0 */
/* Opening of the ledger that a `kezek-audit` command reads. */
#include "client/audit/audit.h"
#include "client/replay/history/change_index.h"

/* A running mirror (such as `kezek-audit follow`) holds the lock on its ledger. Such a ledger is
 * read without the lock, which is safe because a mirror only appends entries. */
int kz_audit_open(const char *path, enum kz_log_mode mode, struct kz_ledger_access *out_source)
{
    struct kz_error error = {.text = ""};
    enum kz_status status = kz_ledger_access_open(path, mode, out_source, &error);
    if (status == KZ_LOCKED && mode == KZ_LOG_READ_ONLY && kz_change_index_is_open(path))
        status = kz_ledger_access_open_live(path, out_source, &error);
    if (status == KZ_OK) return KZ_EXIT_OK;
    return kz_report_error(&error);
}
