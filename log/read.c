/* SPDX-License-Identifier: Apache-2.0 */
/* The read path of the ledger. Entries and results come from the WAL cache, from LMDB, or from a
 * ledger file. */
#include "log/log_internal.h"
#include "statemachine/base/assert.h"

enum kz_status kz_log_read(struct kz_log *log, uint64_t first, uint32_t count_max, size_t size_max,
                           struct kz_batch **out_batch, struct kz_error *error)
{
    KZ_ASSERT(first > 0 && count_max > 0);
    if (log->file != NULL)
        return kz_ledger_file_read(log->file, first, count_max, size_max, out_batch, error);

    /* Try the WAL cache before LMDB. A concurrent commit may be moving the entry, but it removes
     * the entry from the cache only after LMDB has it. An entry that is no longer in the cache is
     * therefore found in LMDB. */
    *out_batch = kz_wal_cache_read(&log->wal_cache, first, count_max, size_max);
    if (*out_batch != NULL) return KZ_OK;

    struct kz_summary_row head;
    struct kz_transaction transaction;
    enum kz_status status = kz_transaction_begin_read(log->store, error, &transaction);
    if (status != KZ_OK) return status;
    status = kz_summary_row_read(&transaction, &head);
    if (status == KZ_OK)
        status = kz_entries_read(&transaction, &head, first, count_max, size_max, out_batch);
    kz_transaction_abort(&transaction);
    return status;
}

enum kz_status kz_log_read_members(struct kz_log *log, struct kz_membership_fields *out_members,
                                   uint64_t *out_index, struct kz_batch **out_batch,
                                   struct kz_error *error)
{
    for (uint32_t i = log->term_index.membership_count; i > 0; i--) {
        uint32_t size;
        struct kz_entry entry;
        struct kz_error reason;
        struct kz_batch *batch;
        uint64_t index = log->term_index.memberships[i - 1];
        enum kz_status status = kz_log_read(log, index, 1, SIZE_MAX, &batch, &reason);
        if (status == KZ_IO || status == KZ_NO_MEMORY)
            return kz_error_set(error, status, "%s", reason.text);
        if (status != KZ_OK) continue;
        const uint8_t *record = kz_batch_record(batch, 0, &size);
        if (kz_record_decode(record, size, &entry) == KZ_OK && entry.type == KZ_MEMBERSHIP) {
            *out_members = entry.membership;
            *out_index = index;
            *out_batch = batch;
            return KZ_OK;
        }
        kz_batch_release(batch);
    }
    *out_batch = NULL;
    return KZ_OK;
}

enum kz_status kz_log_read_results(struct kz_log *log, uint64_t first, uint32_t count, uint8_t *out,
                                   struct kz_error *error)
{
    KZ_ASSERT(first > 0);
    if (log->file != NULL) return kz_ledger_file_read_results(log->file, first, count, out, error);

    count -= kz_wal_cache_read_results(&log->wal_cache, first, count, out);
    if (count == 0) return KZ_OK;

    struct kz_summary_row head;
    struct kz_transaction transaction;
    enum kz_status status = kz_transaction_begin_read(log->store, error, &transaction);
    if (status != KZ_OK) return status;
    status = kz_summary_row_read(&transaction, &head);
    if (status == KZ_OK) status = kz_blocks_read(&transaction, &head, first, count, out);
    kz_transaction_abort(&transaction);
    return status;
}
