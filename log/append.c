/* SPDX-License-Identifier: Apache-2.0 */
/* The write path of the ledger. A small write is appended to the write-ahead log (WAL). Any other
 * write goes to LMDB, in one transaction with everything that the WAL holds. */
#include "log/files/wal_and_mark_io.h"
#include "log/log_internal.h"
#include "statemachine/base/assert.h"

/* The most bytes that an entry needs in LMDB in addition to its record: the rest of its row, and
 * its share of the page overhead. */
#define ENTRY_OVERHEAD 64

/* These three functions estimate how many bytes LMDB writes for a batch, for a write, and for the
 * content of the WAL cache. */
static uint64_t size_of_batch(const struct kz_batch *batch)
{
    return batch->size + (uint64_t)batch->count * ENTRY_OVERHEAD;
}

static uint64_t size_of_write(const struct kz_log *log, const struct kz_log_write *write)
{
    uint64_t size = write->result_count;
    if (write->drop_from != 0 && write->drop_from <= log->head.last_index)
        size += (log->head.last_index - write->drop_from + 1) / 8;
    for (uint32_t i = 0; i < write->batch_count; i++)
        size += size_of_batch(write->batches[i]);
    return size;
}

static uint64_t size_of_cache(const struct kz_log *log)
{
    return size_of_batch(log->wal_cache.entries) + log->wal_cache.result_count;
}

/* Updates the in-memory index of Raft terms and memberships after WRITE has become durable. */
static void update_term_index(struct kz_log *log, const struct kz_log_write *write)
{
    if (write->drop_from != 0) kz_term_index_drop_from(&log->term_index, write->drop_from);
    for (uint32_t i = 0; i < write->batch_count; i++)
        kz_term_index_add(&log->term_index, write->batches[i]);
}

/* Records in DIR/reached how far the ledger has been written (the high-water mark), after a write
 * became durable. A failure only counts as a warning. */
static void update_high_water_mark(struct kz_log *log)
{
    const struct kz_high_water_mark mark = {log->transaction, log->wal.count};
    if (kz_high_water_mark_write(&log->mark_file, mark, &log->warnings.last) != KZ_OK)
        log->warnings.count++;
}

void kz_log_take_warnings(struct kz_log *log, struct kz_log_warnings *out_warnings)
{
    out_warnings->count = log->warnings.count;
    if (log->warnings.count > 0) out_warnings->last = log->warnings.last;
    log->warnings.count = 0;
}

/* ---- Writing to LMDB ---- */

static enum kz_status refuse_poisoned(const struct kz_log *log, struct kz_error *error)
{
    if (kz_log_loss(log) != NULL) return kz_error_set(error, KZ_POISONED, "%s", kz_log_loss(log));
    return kz_error_set(
        error, KZ_POISONED,
        "the ledger accepts no more writes because an earlier write failed: restart the node");
}

enum kz_status kz_log_begin_change(struct kz_log *log, uint64_t size, struct kz_error *error,
                                   struct kz_log_change *out_change)
{
    const struct kz_wal_cache *cache = &log->wal_cache;
    struct kz_transaction *transaction = &out_change->transaction;
    KZ_ASSERT(!log->read_only);
    *out_change = (struct kz_log_change){.log = log, .head = log->head};
    if (log->poisoned) return refuse_poisoned(log, error);
    /* LMDB trusts its files, so they are checked before the write as well as after it. */
    enum kz_status status = kz_log_check_data_file(log, log->transaction, error);
    if (status == KZ_OK) status = kz_log_check_file(log, KZ_WATCHED_LMDB_LOCK, error);
    if (status != KZ_OK) return status;
    status = kz_transaction_begin_write(log->store, size + size_of_cache(log), error, transaction);
    if (status != KZ_OK) return status;
    if (kz_transaction_number(transaction) != log->transaction + 1)
        status = kz_log_report_overwritten(log, KZ_WATCHED_LMDB_LOCK, error);
    if (status == KZ_OK) status = kz_entries_append(transaction, &out_change->head, cache->entries);
    if (status == KZ_OK)
        status =
            kz_blocks_append(transaction, &out_change->head, cache->results, cache->result_count);
    if (status != KZ_OK) kz_transaction_abort(transaction);
    return status;
}

/* Returns true if a write that failed with STATUS leaves the content of the disk unknown. */
static bool poisons(enum kz_status status)
{
    return status != KZ_OK && status != KZ_NO_SPACE && status != KZ_NO_MEMORY;
}

enum kz_status kz_log_end_change(struct kz_log_change *change, enum kz_status status)
{
    struct kz_log *log = change->log;
    uint64_t number = kz_transaction_number(&change->transaction);
    bool is_tried = status == KZ_OK;
    change->head.has_wal = log->uses_wal;
    if (status == KZ_OK) status = kz_summary_row_write(&change->transaction, &change->head);
    if (status == KZ_OK) {
        log->sync_count++;
        status = kz_transaction_commit(&change->transaction);
    }
    kz_transaction_abort(&change->transaction);
    if (is_tried && poisons(status)) log->poisoned = true;
    if (status == KZ_OK) status = kz_log_check_data_file(log, number, change->transaction.error);
    /* The ledger cannot be opened without its WAL, even if that is empty. */
    if (status == KZ_OK) status = kz_log_check_file(log, KZ_WATCHED_WAL, change->transaction.error);
    if (status != KZ_OK) return status;

    KZ_ASSERT(number == log->transaction + 1);
    KZ_ASSERT(change->head.applied_index >= log->head.applied_index + log->wal_cache.result_count);
    log->transaction = number;
    log->head = change->head;
    kz_wal_cache_reset(&log->wal_cache, &log->head);
    kz_wal_rewind(&log->wal);
    update_high_water_mark(log);
    return KZ_OK;
}

static enum kz_status apply_write(struct kz_log_change *change, const struct kz_log_write *write)
{
    struct kz_transaction *transaction = &change->transaction;
    struct kz_summary_row *head = &change->head;
    enum kz_status status = KZ_OK;
    KZ_ASSERT(write->drop_from == 0 || write->drop_from > head->applied_index);
    KZ_ASSERT(write->result_count == 0 || write->result_first == head->applied_index + 1);
    if (write->drop_from != 0 && write->drop_from <= head->last_index)
        status =
            kz_entries_drop_from(transaction, head, &change->log->term_index, write->drop_from);
    for (uint32_t i = 0; i < write->batch_count && status == KZ_OK; i++)
        status = kz_entries_append(transaction, head, write->batches[i]);
    if (status != KZ_OK) return status;
    return kz_blocks_append(transaction, head, write->results, write->result_count);
}

static bool is_empty(const struct kz_log_write *write)
{
    return write->drop_from == 0 && write->batch_count == 0 && write->result_count == 0;
}

static enum kz_status append_to_lmdb(struct kz_log *log, const struct kz_log_write *write,
                                     struct kz_error *error)
{
    struct kz_log_change change;
    enum kz_status status = kz_log_begin_change(log, size_of_write(log, write), error, &change);
    if (status != KZ_OK) return status;
    /* The purpose of an empty write is to check for free space, and beginning the transaction has
     * done that. Abort it, because even an empty commit writes new pages. Those would enlarge the
     * file whenever a reader keeps LMDB from reusing old pages. */
    if (is_empty(write) && kz_wal_cache_is_empty(&log->wal_cache)) {
        kz_transaction_abort(&change.transaction);
        return KZ_OK;
    }
    status = kz_log_end_change(&change, apply_write(&change, write));
    if (status != KZ_OK) return status;
    update_term_index(log, write);
    return KZ_OK;
}

/* ---- Writing to the WAL ---- */

bool kz_log_can_cache(const struct kz_log *log, const struct kz_log_write *write)
{
    const struct kz_wal_cache *cache = &log->wal_cache;
    size_t size = cache->entries->size;
    uint64_t end = kz_batch_end(cache->entries);
    uint64_t term = kz_term_index_term(&log->term_index, end - 1);
    for (uint32_t i = 0; i < write->batch_count; i++) {
        const struct kz_batch *batch = write->batches[i];
        if (batch->count == 0) continue;
        if (batch->first_index != end || kz_batch_term(batch, 0) < term) return false;
        size += batch->size;
        end += batch->count;
        term = kz_batch_term(batch, batch->count - 1);
    }
    uint64_t result_count = (uint64_t)cache->result_count + write->result_count;
    return cache->result_first + result_count <= end && result_count <= KZ_WAL_CACHE_ITEMS_MAX &&
           end - cache->entries->first_index <= KZ_WAL_CACHE_ITEMS_MAX &&
           size <= cache->entries->capacity;
}

void kz_log_add_to_cache(struct kz_log *log, const struct kz_log_write *write)
{
    update_term_index(log, write);
    kz_wal_cache_add(&log->wal_cache, write);
}

/* Returns true if WRITE may be appended to the WAL. While the disk is full, every write goes to
 * LMDB instead, because only an LMDB transaction can detect that space is available again.
 *
 * The WAL's content is also limited to a quarter of the reserve, which is the space set aside for a
 * full disk. If the disk fills up, that content must still move to LMDB, where it can take twice as
 * much space. The move therefore uses at most half of the reserve, and the other half remains for
 * entries that the node has already accepted.
 */
static bool may_use_wal(const struct kz_log *log, const struct kz_log_write *write)
{
    uint64_t reserve = kz_store_reserve(log->store);
    return log->uses_wal && log->head.has_wal && !log->poisoned && !log->is_full &&
           !is_empty(write) && kz_store_has_reserve(log->store) &&
           (reserve == 0 || size_of_cache(log) + size_of_write(log, write) <= reserve / 4) &&
           (write->drop_from == 0 || write->drop_from >= kz_batch_end(log->wal_cache.entries));
}

/* Appends WRITE to the WAL. Returns true if it is now durable. */
static bool append_to_wal(struct kz_log *log, const struct kz_log_write *write)
{
    if (log->wal.count == 0) (void)kz_file_watch_expect(log->watch, KZ_WATCHED_WAL, 0, "", 0, NULL);
    enum kz_status status =
        kz_wal_append(&log->wal, log->head.checksum, write, &log->warnings.last);
    if (status != KZ_OK && status != KZ_TOO_LARGE) log->warnings.count++;
    return status == KZ_OK;
}

/* Completes WRITE, whose record is durable at OFFSET in the WAL, if a restart would find it. */
static enum kz_status confirm_record(struct kz_log *log, const struct kz_log_write *write,
                                     size_t offset, struct kz_error *error)
{
    enum kz_status status = kz_log_check_data_file(log, log->transaction, error);
    if (status == KZ_OK) status = kz_log_check_new_record(log, offset, error);
    if (status != KZ_OK) {
        log->wal.end = offset; /* The record must not count towards a high-water mark. */
        log->wal.count--;
        return status;
    }

    kz_log_add_to_cache(log, write);
    log->sync_count++;
    update_high_water_mark(log);
    return KZ_OK;
}

/* If WRITE does not fit into the WAL, or the WAL cannot be written, WRITE goes to LMDB together
 * with the WAL's earlier records. */
static enum kz_status store(struct kz_log *log, const struct kz_log_write *write,
                            struct kz_error *error)
{
    size_t offset = log->wal.end;
    if (may_use_wal(log, write) && kz_log_can_cache(log, write) && append_to_wal(log, write))
        return confirm_record(log, write, offset, error);
    enum kz_status status = append_to_lmdb(log, write, error);
    log->is_full = status == KZ_NO_SPACE;
    if (poisons(status)) log->poisoned = true;
    return status;
}

enum kz_status kz_log_append(struct kz_log *log, const struct kz_log_write *write,
                             struct kz_error *error)
{
    const struct kz_wal_cache *cache = &log->wal_cache;
    uint64_t entries_end = kz_batch_end(cache->entries);
    uint64_t results_end = cache->result_first + cache->result_count;
    enum kz_status status = store(log, write, error);

    /* The write has had all of its effect, or none. */
    if (status == KZ_OK) {
        if (write->drop_from != 0 && write->drop_from < entries_end) entries_end = write->drop_from;
        for (uint32_t i = 0; i < write->batch_count; i++)
            entries_end += write->batches[i]->count;
        results_end += write->result_count;
    }
    KZ_ASSERT(kz_batch_end(cache->entries) == entries_end);
    KZ_ASSERT(cache->result_first + cache->result_count == results_end);
    KZ_ASSERT(log->poisoned == poisons(status));
    kz_log_assert_invariants(log);
    return status;
}

enum kz_status kz_log_flush_wal(struct kz_log *log, struct kz_error *error)
{
    if (kz_wal_cache_is_empty(&log->wal_cache)) return KZ_OK;
    return kz_log_append(log, &(struct kz_log_write){.batches = NULL}, error);
}

/* ---- Probing the disk ---- */

/* The probe rewrites the high-water mark, which needs no space and changes no content. The ledger
 * works without that file, so after a failure an empty commit decides whether the disk does. */
enum kz_status kz_log_probe(struct kz_log *log, struct kz_error *error)
{
    struct kz_error reason;
    struct kz_log_change change;
    const struct kz_high_water_mark mark = {log->transaction, log->wal.count};
    KZ_ASSERT(!log->read_only);
    if (log->poisoned) return refuse_poisoned(log, error);
    enum kz_status status = kz_log_check_files(log, error);
    if (status != KZ_OK) return status;

    status = kz_high_water_mark_write(&log->mark_file, mark, &reason);
    if (status == KZ_OK) status = kz_high_water_mark_sync(&log->mark_file, &reason);
    if (!poisons(status)) return KZ_OK;
    log->warnings.count++;
    log->warnings.last = reason;

    status = kz_log_begin_change(log, 0, &reason, &change);
    if (status == KZ_OK) status = kz_log_end_change(&change, KZ_OK);
    if (!poisons(status)) return KZ_OK;
    log->poisoned = true;
    return kz_error_set(error, status, "%s", reason.text);
}
