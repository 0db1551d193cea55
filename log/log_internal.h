/* SPDX-License-Identifier: Apache-2.0 */
/* The internal definitions that the files which implement log.h share.
 *
 * Invariant: the fields `head`, `term_index` and `wal_cache` of a log change only after a write is
 * durable. A failed write therefore has nothing to undo in memory.
 */
#ifndef KZ_LOG_LOG_INTERNAL_H
#define KZ_LOG_LOG_INTERNAL_H

#include "log/ledger/tables.h"
#include "log/ledger/wal.h"
#include "log/ledger/wal_cache.h"
#include "log/ledger_file/reader.h"
#include "log/log.h"

struct kz_log {
    struct kz_ledger_file *file; /* If this is not NULL, no other member is used. */
    struct kz_store *store;
    struct kz_summary_row head; /* The ledger's summary row, as of the last LMDB commit. */
    /* The Raft terms of all entries and the indexes of the `membership` entries. It covers the
     * entries in LMDB and those that are only in the WAL. */
    struct kz_term_index term_index;
    struct kz_wal wal;
    /* The entries and results that are in the WAL and not yet in LMDB. */
    struct kz_wal_cache wal_cache;
    struct kz_append_file mark_file;
    struct kz_file_watch *watch; /* It watches no file if the log is read-only. */
    struct kz_error loss;        /* The first finding that a file is not intact, or KZ_OK. */
    /* The warnings since the last call of kz_log_take_warnings(). */
    struct kz_log_warnings warnings;
    uint64_t transaction; /* The transaction number of the last LMDB commit. */
    uint64_t sync_count;
    bool read_only;
    /* True if the WAL is enabled. In that case, each LMDB commit stores the flag `has_wal`. The
     * flag tells the next process that opens the ledger to look for later writes in the WAL. */
    bool uses_wal;
    bool poisoned;
    /* True if LMDB had no space for the last write. The WAL then accepts no writes either. */
    bool is_full;
};

/* Asserts that the head, the WAL, its cache and the term index agree. It reads only memory, whose
 * content was validated when it came from the disk. */
void kz_log_assert_invariants(const struct kz_log *log);

/* Checks that FILE is intact. Errors: KZ_IO (the log is now poisoned). */
enum kz_status kz_log_check_file(struct kz_log *log, enum kz_watched_file file,
                                 struct kz_error *error);

/* Checks that LMDB's data file is intact, and that its last commit is TRANSACTION.
 * Errors: KZ_IO (the log is now poisoned). */
enum kz_status kz_log_check_data_file(struct kz_log *log, uint64_t transaction,
                                      struct kz_error *error);

/* Checks that the WAL is intact, and has the previous record and the one just written at OFFSET.
 * Errors: KZ_IO (the log is now poisoned). */
enum kz_status kz_log_check_new_record(struct kz_log *log, size_t offset, struct kz_error *error);

/* Poisons LOG because FILE has foreign content, and returns KZ_IO. */
enum kz_status kz_log_report_overwritten(struct kz_log *log, enum kz_watched_file file,
                                         struct kz_error *error);

/* Returns true if WRITE continues LOG without a gap and fits into the WAL cache. The caller must
 * not pass a write that truncates the ledger. */
bool kz_log_can_cache(const struct kz_log *log, const struct kz_log_write *write);

/* Adds WRITE to the WAL cache and the term index. WRITE must already be in the WAL, and
 * kz_log_can_cache() must be true for it. */
void kz_log_add_to_cache(struct kz_log *log, const struct kz_log_write *write);

/* One write transaction on LMDB. Every such transaction first stores the content of the WAL cache
 * in LMDB. After it has committed, the records in the WAL are therefore no longer needed. */
struct kz_log_change {
    struct kz_log *log;
    struct kz_transaction transaction;
    struct kz_summary_row head; /* The ledger's summary row, as the commit will store it. */
};

/* Begins an LMDB transaction for a write of about SIZE bytes, and copies the content of the WAL
 * cache into the transaction. If this fails, do not call kz_log_end_change().
 * Errors: KZ_POISONED (an earlier write failed), and those of kz_log_append(). */
enum kz_status kz_log_begin_change(struct kz_log *log, uint64_t size, struct kz_error *error,
                                   struct kz_log_change *out_change);

/* Commits the write if STATUS, the outcome of its operations, is KZ_OK, and aborts it otherwise.
 * Returns STATUS, or the error of the commit. After a failed commit the log refuses all later
 * writes, unless the error is KZ_NO_SPACE or KZ_NO_MEMORY. */
enum kz_status kz_log_end_change(struct kz_log_change *change, enum kz_status status);

#endif
