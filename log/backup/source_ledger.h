/* SPDX-License-Identifier: Apache-2.0 */
/* A directory that holds a ledger, and that this process holds: a stopped node's, a copy of one, a
 * snapshot, an import. */
#ifndef KZ_BACKUP_SOURCE_LEDGER_H
#define KZ_BACKUP_SOURCE_LEDGER_H

#include "log/log.h"

struct kz_source {
    const char *path; /* the caller's */
    int lock;
    struct kz_log *log;
};

/* Locks PATH and opens its ledger. Errors: KZ_NOT_FOUND (PATH holds no ledger), and those of
 * kz_directory_lock() and kz_log_open(). */
enum kz_status kz_source_open(const char *path, enum kz_log_mode mode, struct kz_source *out_source,
                              struct kz_error *error);

/* Opens the ledger of PATH to read from while another process adds to it. It holds what was there
 * then. Errors: those of kz_log_open(). */
enum kz_status kz_source_open_growing(const char *path, struct kz_source *out_source,
                                      struct kz_error *error);
void kz_source_close(struct kz_source *source);

#endif
