/* SPDX-License-Identifier: Apache-2.0 */
/* Creates, opens and closes the ledger, and recovers the write-ahead log (WAL) after a crash. */
#include "log/log.h"

#include "log/files/directory.h"
#include "log/files/wal_and_mark_io.h"
#include "log/log_internal.h"
#include "statemachine/base/infallible_allocation.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>

/* Opening a ledger for writing tests each table, by adding this many bytes of rows and deleting
 * them again. */
#define TEST_WRITE_SIZE UINT64_C(16384)

uint64_t kz_log_last_index(const struct kz_log *log)
{
    if (log->file != NULL) return kz_ledger_file_describe(log->file)->entry_count;
    return kz_batch_end(log->wal_cache.entries) - 1;
}

uint64_t kz_log_last_term(const struct kz_log *log)
{
    return kz_term_index_term(&log->term_index, kz_log_last_index(log));
}

uint64_t kz_log_applied_index(const struct kz_log *log)
{
    if (log->file != NULL) return kz_ledger_file_describe(log->file)->result_count;
    return log->head.applied_index + log->wal_cache.result_count;
}

const struct kz_term_run *kz_log_term_runs(const struct kz_log *log, uint32_t *out_count)
{
    *out_count = log->term_index.run_count;
    return log->term_index.runs;
}

const uint64_t *kz_log_memberships(const struct kz_log *log, uint32_t *out_count)
{
    if (log->file != NULL) return kz_ledger_file_memberships(log->file, out_count);
    *out_count = log->term_index.membership_count;
    return log->term_index.memberships;
}

uint64_t kz_log_used_bytes(const struct kz_log *log)
{
    return kz_store_used_bytes(log->store);
}

void kz_log_set_reserve(struct kz_log *log, uint64_t size)
{
    kz_store_set_reserve(log->store, size);
}

bool kz_log_has_reserve(const struct kz_log *log)
{
    return kz_store_has_reserve(log->store);
}

uint64_t kz_log_sync_count(const struct kz_log *log)
{
    return log->sync_count;
}

struct kz_store *kz_log_store(const struct kz_log *log)
{
    return log->store;
}

/* Reports that the WAL has lost records, because it has fewer than DURABLE_COUNT. If the ledger was
 * opened read-only, the message also explains how to continue without those records, because the
 * user may have no other copy. */
static enum kz_status report_lost_records(const struct kz_log *log, const char *directory,
                                          uint64_t durable_count, struct kz_error *error)
{
    return kz_error_set(
        error, KZ_MISMATCH,
        "%s/journal has lost records that were durable: it ends after %u records, but had "
        "%" PRIu64 "%s",
        directory, log->wal.count, durable_count,
        log->read_only ? ". If no other copy of the ledger is left, delete the file `reached` next "
                         "to it to continue without them"
                       : "");
}

/* Loads the WAL records that are not in LMDB yet into memory (the WAL cache). DURABLE_COUNT is the
 * number of records that are known to have been synced. If the WAL has fewer, records were lost,
 * and the function fails. */
static enum kz_status read_wal(struct kz_log *log, const char *directory, uint64_t durable_count,
                               struct kz_error *error)
{
    struct kz_wal_record record;
    enum kz_status status = kz_wal_open(directory, false, &log->wal, error);
    if (status == KZ_NOT_FOUND) {
        return kz_error_set(error, KZ_CORRUPT,
                            "%s/journal is missing, and it may hold the ledger's last entries "
                            "(restore it, or copy the whole directory)",
                            directory);
    }
    if (status != KZ_OK) return status;
    while ((status = kz_wal_next(&log->wal, log->head.checksum, &record, error)) == KZ_OK) {
        const struct kz_batch *batch = record.entries;
        const struct kz_log_write write = {.batches = &batch,
                                           .batch_count = batch != NULL,
                                           .result_first = kz_log_applied_index(log) + 1,
                                           .results = record.results,
                                           .result_count = record.result_count};
        bool fits = kz_log_can_cache(log, &write);
        if (fits) kz_log_add_to_cache(log, &write);
        kz_batch_release(record.entries);
        if (!fits)
            return kz_error_set(error, KZ_CORRUPT, "%s/journal does not match the ledger",
                                directory);
    }
    if (status != KZ_NOT_FOUND) return status;
    if (log->wal.count < durable_count)
        return report_lost_records(log, directory, durable_count, error);
    /* A killed process may have written its last record without syncing it. The node is about to
     * treat that record as durable, so the WAL is synced now. The next LMDB commit is not a
     * substitute, because it can fail on a full disk. */
    if (log->read_only || log->wal.count == 0) return KZ_OK;
    return kz_wal_file_sync(&log->wal.file, error);
}

/* Extends the message in ERROR with advice for the operator, and returns KZ_IO. It is called when
 * the WAL or the high-water mark (DIR/reached) cannot be read. */
static enum kz_status refuse_unreadable(struct kz_error *error)
{
    if (error == NULL) return KZ_IO;
    const struct kz_error reason = *error;
    return kz_error_set(error, KZ_IO,
                        "%s. The ledger is not opened without this file, because acknowledged "
                        "entries could be lost. Do not delete it: check the disk and the file's "
                        "permissions, then try again",
                        reason.text);
}

/* Loads the WAL's records, and checks that no durable write is missing. The check uses the
 * high-water mark, a separate file that records how far the ledger had been written. */
static enum kz_status recover(struct kz_log *log, const char *directory, struct kz_error *error)
{
    struct kz_high_water_mark mark = {0};
    if (log->read_only && !log->head.has_wal) return KZ_OK;

    enum kz_status status = kz_high_water_mark_read(directory, &mark, error);
    uint64_t records = mark.transaction == log->transaction ? mark.records : 0;
    if (status == KZ_OK && log->head.has_wal) status = read_wal(log, directory, records, error);
    kz_wal_close(&log->wal);
    if (status != KZ_OK) return status == KZ_IO ? refuse_unreadable(error) : status;
    if (log->read_only || mark.transaction <= log->transaction) return KZ_OK;
    return kz_error_set(error, KZ_MISMATCH,
                        "%s/ledger is an older copy of this node's ledger: it ends with "
                        "transaction %" PRIu64 ", but transaction %" PRIu64 " was durable",
                        directory, log->transaction, mark.transaction);
}

/* Reads and checks the ledger's summary row (the head) and its index of Raft terms. It then
 * recovers the WAL and, for a writer, opens the file that records how far the ledger was
 * written. */
static enum kz_status load(struct kz_log *log, const char *directory, struct kz_error *error)
{
    struct kz_transaction transaction;
    enum kz_status status = kz_transaction_begin_read(log->store, error, &transaction);
    if (status != KZ_OK) return status;

    log->transaction = kz_transaction_number(&transaction);
    status = kz_summary_row_read(&transaction, &log->head);
    if (status == KZ_OK) status = kz_tables_read_term_index(&transaction, &log->term_index);
    if (status == KZ_OK) status = kz_tables_check(&transaction, &log->head, &log->term_index);
    kz_wal_cache_reset(&log->wal_cache, &log->head);
    if (status == KZ_OK) status = recover(log, directory, error);
    if (status == KZ_OK && !log->read_only)
        status = kz_high_water_mark_open(&log->mark_file, directory, error);
    kz_transaction_abort(&transaction);
    return status;
}

/* Appends more than a page of rows to TABLE, and deletes them again. */
static enum kz_status test_table_write(struct kz_transaction *transaction,
                                       enum kz_store_table_id table)
{
    uint8_t *buffer;
    struct kz_row last = {.key = 0, .size = 8};
    enum kz_status status = kz_store_table_last(transaction, table, &last);
    if (status == KZ_NOT_FOUND) status = KZ_OK;
    for (uint64_t i = 1; i * last.size <= TEST_WRITE_SIZE && status == KZ_OK; i++)
        status = kz_store_table_append(transaction, table, last.key + i, last.size, &buffer);
    return status == KZ_OK ? kz_store_table_drop_from(transaction, table, last.key + 1) : status;
}

/* Tests the pages that later writes will use, with a write that leaves all rows unchanged.
 *
 * LMDB does not validate the pages that it writes to, so a corrupted page can crash the process.
 * The test makes such a crash happen early, while the ledger is being opened. A node first opens
 * its ledger in a child process, so only the child crashes, and the node reports the corruption.
 *
 * A full disk is not corruption, so it does not fail the test.
 */
static enum kz_status try_to_write(struct kz_log *log, struct kz_error *error)
{
    struct kz_log_change change;
    enum kz_status status =
        kz_log_begin_change(log, KZ_STORE_TABLE_END * TEST_WRITE_SIZE, error, &change);
    if (status != KZ_OK) return status == KZ_NO_SPACE ? KZ_OK : status;
    for (int table = KZ_STORE_TABLE_ENTRIES; table < KZ_STORE_TABLE_END && status == KZ_OK; table++)
        status = test_table_write(&change.transaction, (enum kz_store_table_id)table);
    status = kz_log_end_change(&change, status);
    return status == KZ_NO_SPACE ? KZ_OK : status;
}

/* Creates an empty ledger. It is built under a temporary name and then renamed, so that PATH is
 * either complete or absent. */
static enum kz_status create(const char *directory, const char *path, uint64_t map_size,
                             struct kz_error *error)
{
    char draft[KZ_PATH_SIZE];
    struct kz_store *store = NULL;
    struct kz_transaction transaction;
    enum kz_status status = kz_path_join(directory, "ledger.new", draft, error);
    if (status == KZ_OK) status = kz_directory_make_empty(draft, error);
    if (status == KZ_OK) status = kz_store_create(draft, map_size, &store, error);
    if (status != KZ_OK) return status;

    status = kz_transaction_begin_write(store, 0, error, &transaction);
    if (status == KZ_OK) {
        status = kz_summary_row_write(&transaction, &(struct kz_summary_row){0});
        if (status == KZ_OK) status = kz_transaction_commit(&transaction);
        kz_transaction_abort(&transaction);
    }
    kz_store_close(store);
    if (status == KZ_OK) status = kz_directory_sync(draft, error);
    if (status == KZ_OK) status = kz_high_water_mark_remove(directory, error);
    if (status == KZ_OK) status = kz_file_rename(directory, draft, path, error);
    return status;
}

static enum kz_status watch_own_files(struct kz_log *log, struct kz_error *error)
{
    enum kz_status status = kz_log_watch(log, KZ_WATCHED_DATA, error);
    if (status == KZ_OK) status = kz_log_watch(log, KZ_WATCHED_LMDB_LOCK, error);
    if (status == KZ_OK) status = kz_log_watch(log, KZ_WATCHED_MARK, error);
    return status;
}

enum kz_status kz_log_open(const char *directory, enum kz_log_mode mode, uint64_t map_size,
                           struct kz_log **out_log, struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    struct stat file;
    enum kz_status status = kz_path_join(directory, "ledger", path, error);
    if (status == KZ_OK && mode == KZ_LOG_CREATE && stat(path, &file) != 0 && errno == ENOENT)
        status = create(directory, path, map_size, error);
    if (status != KZ_OK) return status;

    struct kz_log *log = kz_alloc_zeroed(sizeof *log);
    log->read_only = mode == KZ_LOG_READ_ONLY || mode == KZ_LOG_READ_LOCKED;
    enum kz_store_access access = log->read_only ? KZ_STORE_READ : KZ_STORE_WRITE;
    if (mode == KZ_LOG_READ_LOCKED) access = KZ_STORE_READ_UNREGISTERED;
    log->mark_file.descriptor = -1;
    log->wal.file.descriptor = -1;
    log->watch = kz_file_watch_create(directory);
    kz_wal_cache_init(&log->wal_cache);
    status = kz_store_open(path, access, map_size, &log->store, error);
    if (status == KZ_OK) status = load(log, directory, error);
    if (status == KZ_OK && !log->read_only) status = watch_own_files(log, error);
    if (status == KZ_OK && !log->read_only) status = try_to_write(log, error);
    if (status != KZ_OK) {
        kz_log_close(log);
        return status;
    }
    kz_log_assert_invariants(log);
    *out_log = log;
    return KZ_OK;
}

enum kz_status kz_log_open_file(const char *path, struct kz_log **out_log, struct kz_error *error)
{
    struct kz_ledger_file *file = NULL;
    enum kz_status status = kz_ledger_file_open(path, &file, error);
    if (status != KZ_OK) return status;
    *out_log = kz_alloc_zeroed(sizeof **out_log);
    (*out_log)->file = file;
    return KZ_OK;
}

const struct kz_ledger_file *kz_log_file(const struct kz_log *log)
{
    return log->file;
}

enum kz_status kz_log_enable_wal(struct kz_log *log, const char *directory, struct kz_error *error)
{
    /* Opening the WAL erases it, so its records must be in LMDB first. */
    enum kz_status status = kz_log_flush_wal(log, error);
    if (status == KZ_OK) status = kz_wal_open(directory, true, &log->wal, error);
    if (status == KZ_OK) status = kz_log_watch(log, KZ_WATCHED_WAL, error);
    if (status == KZ_OK) {
        log->uses_wal = true;
    } else {
        log->warnings.count++;
        log->warnings.last = *error;
    }
    return status;
}

/* Makes one last LMDB commit, which marks the ledger as having no further records in the WAL. The
 * ledger can then be opened without the WAL's file. */
enum kz_status kz_log_disable_wal(struct kz_log *log, struct kz_error *error)
{
    struct kz_log_change change;
    if (!log->uses_wal || !log->head.has_wal || log->poisoned) return KZ_OK;
    log->uses_wal = false;
    enum kz_status status = kz_log_begin_change(log, 0, error, &change);
    return status == KZ_OK ? kz_log_end_change(&change, KZ_OK) : status;
}

void kz_log_close(struct kz_log *log)
{
    if (log == NULL) return;
    if (log->file != NULL) {
        kz_ledger_file_close(log->file);
        free(log);
        return;
    }
    (void)kz_log_disable_wal(log, NULL);
    kz_wal_close(&log->wal);
    kz_wal_cache_finish(&log->wal_cache);
    kz_store_close(log->store);
    kz_file_watch_destroy(log->watch);
    kz_append_file_close(&log->mark_file);
    kz_term_index_finish(&log->term_index);
    free(log);
}
