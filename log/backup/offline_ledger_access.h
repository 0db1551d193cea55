/* SPDX-License-Identifier: Apache-2.0 */
/* An open ledger directory that a tool works on: the directory of a stopped node, a copy of one, a
 * snapshot or an import. */
#ifndef KZ_BACKUP_OFFLINE_LEDGER_ACCESS_H
#define KZ_BACKUP_OFFLINE_LEDGER_ACCESS_H

#include "log/log.h"

struct kz_ledger_access {
    const char *path; /* The directory's path. The string belongs to the caller. */
    int lock;
    struct kz_log *log;
};

/* Locks PATH and opens its ledger. With KZ_LOG_READ_ONLY, the lock is shared with other readers.
 * Errors: KZ_NOT_FOUND (PATH holds no ledger), and those of kz_copy_kind_check(),
 * kz_directory_lock() and kz_log_open(). */
enum kz_status kz_ledger_access_open(const char *path, enum kz_log_mode mode,
                                     struct kz_ledger_access *out_source, struct kz_error *error);

/* Opens the ledger in PATH for reading, without locking the directory, while another process
 * appends to it. kz_log_last_index() and similar functions describe the ledger as it was at
 * opening.
 * Errors: KZ_LOCKED (this user may not write to LMDB's lock file), and those of kz_log_open(). */
enum kz_status kz_ledger_access_open_live(const char *path, struct kz_ledger_access *out_source,
                                          struct kz_error *error);
void kz_ledger_access_close(struct kz_ledger_access *source);

#endif
