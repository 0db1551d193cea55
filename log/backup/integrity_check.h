/* SPDX-License-Identifier: Apache-2.0 */
/* The integrity check of a ledger. It reads the whole ledger and verifies everything that does not
 * depend on the rules: every checksum, term and record. */
#ifndef KZ_BACKUP_INTEGRITY_CHECK_H
#define KZ_BACKUP_INTEGRITY_CHECK_H

#include "log/backup/ledger_builder.h"

/* A summary of a ledger as of its last entry. It is all zero for an empty ledger. */
struct kz_ledger_end {
    uint64_t index;
    uint64_t term;
    int64_t time;
};

/* Reads and checks all of LOG. If COPY is not NULL, each entry is also added to that new ledger.
 * VERB is the first word of the progress line on a terminal, such as "checked".
 * Errors: KZ_CORRUPT and KZ_NEWER (ERROR names the index), KZ_IO, KZ_NO_MEMORY, and any error from
 * writing to COPY. */
enum kz_status kz_integrity_check_run(struct kz_log *log, const char *verb,
                                      struct kz_ledger_builder *copy, struct kz_ledger_end *out_end,
                                      struct kz_error *error);

/* Does the same for the entries up to LAST, which LOG must have. Later entries are not read. */
enum kz_status kz_integrity_check_run_to(struct kz_log *log, uint64_t last, const char *verb,
                                         struct kz_ledger_builder *copy,
                                         struct kz_ledger_end *out_end, struct kz_error *error);

#define KZ_INTACT_COUNT_MAX 64

/* Reads from 1 to KZ_INTACT_COUNT_MAX of the entries FIRST to LAST, which LOG must have. Unlike
 * kz_log_read(), it does not fail for a corrupted entry after FIRST, so that one hides no other.
 * Errors: KZ_CORRUPT (entry FIRST is corrupted), KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_integrity_check_read(struct kz_log *log, uint64_t first, uint64_t last,
                                       struct kz_batch **out_batch, struct kz_error *error);

#endif
