/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that the files in the ledger's directory are still the ones that this process has written,
 * and poisons the log if they are not. */
#include "log/log_internal.h"

/* Poisons LOG unless STATUS, the outcome of a check, is KZ_OK. REASON is the check's message. */
static enum kz_status conclude(struct kz_log *log, enum kz_status status,
                               const struct kz_error *reason, struct kz_error *error)
{
    if (status == KZ_OK) return KZ_OK;
    log->poisoned = true;
    if (status == KZ_MISMATCH && log->loss.status == KZ_OK) log->loss = *reason;
    return kz_error_set(error, KZ_IO, "%s", reason->text);
}

const char *kz_log_loss(const struct kz_log *log)
{
    return log->loss.status == KZ_OK ? NULL : log->loss.text;
}

enum kz_status kz_log_watch(struct kz_log *log, enum kz_watched_file file, struct kz_error *error)
{
    return kz_file_watch_add(log->watch, file, error);
}

enum kz_status kz_log_report_overwritten(struct kz_log *log, enum kz_watched_file file,
                                         struct kz_error *error)
{
    struct kz_error reason;
    return conclude(log, kz_file_watch_report_overwritten(log->watch, file, &reason), &reason,
                    error);
}

enum kz_status kz_log_check_file(struct kz_log *log, enum kz_watched_file file,
                                 struct kz_error *error)
{
    struct kz_error reason;
    return conclude(log, kz_file_watch_check(log->watch, file, &reason), &reason, error);
}

enum kz_status kz_log_check_data_file(struct kz_log *log, uint64_t transaction,
                                      struct kz_error *error)
{
    /* The length comes first, because reading the map of a truncated file ends the process. */
    enum kz_status status = kz_log_check_file(log, KZ_WATCHED_DATA, error);
    if (status != KZ_OK || kz_store_last_transaction(log->store) == transaction) return status;
    return kz_log_report_overwritten(log, KZ_WATCHED_DATA, error);
}

/* A record begins with its checksum, which identifies it. */
enum kz_status kz_log_check_new_record(struct kz_log *log, size_t offset, struct kz_error *error)
{
    struct kz_error reason;
    enum kz_status status = kz_file_watch_check(log->watch, KZ_WATCHED_WAL, &reason);
    if (status == KZ_OK)
        status = kz_file_watch_expect(log->watch, KZ_WATCHED_WAL, offset, log->wal.buffer,
                                      sizeof(uint64_t), &reason);
    return conclude(log, status, &reason, error);
}

/* Checks that a reader finds the last commit. If nothing can be read, that is no evidence of a
 * foreign file, and the readers report it. */
static enum kz_status check_last_commit(struct kz_log *log, struct kz_error *error)
{
    struct kz_transaction transaction;
    struct kz_summary_row head;
    enum kz_status status = KZ_OK;
    if (kz_transaction_begin_read(log->store, NULL, &transaction) != KZ_OK) return KZ_OK;
    if (kz_transaction_number(&transaction) != log->transaction) {
        status = kz_log_report_overwritten(log, KZ_WATCHED_LMDB_LOCK, error);
    } else if (kz_summary_row_read(&transaction, &head) == KZ_OK &&
               head.checksum != log->head.checksum) {
        status = kz_log_report_overwritten(log, KZ_WATCHED_DATA, error);
    }
    kz_transaction_abort(&transaction);
    return status;
}

enum kz_status kz_log_check_files(struct kz_log *log, struct kz_error *error)
{
    enum kz_status status = KZ_OK;
    for (int file = 0; file < KZ_WATCHED_END && status == KZ_OK; file++)
        status = kz_log_check_file(log, (enum kz_watched_file)file, error);
    /* After a failed commit, it is unknown which transaction LMDB should have. */
    if (log->poisoned) return status;
    status = kz_log_check_data_file(log, log->transaction, error);
    return status == KZ_OK ? check_last_commit(log, error) : status;
}
