/* SPDX-License-Identifier: Apache-2.0 */
/* Reads, writes and verifies the rows of the ledger's tables: entries, results, term runs and
 * memberships. */
#include "log/ledger/tables.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/xxh3_hash.h"
#include "statemachine/record/record.h"

#include <inttypes.h>

#define CHECKSUM_SIZE 8
#define TERM_SIZE     8
/* The number of bytes that precede the record in an entry's row. */
#define HEADER_SIZE (CHECKSUM_SIZE + TERM_SIZE)

/* The smallest and the largest size of an entry in a batch. */
#define ENTRY_SIZE_MIN ((size_t)KZ_ENTRY_PREFIX_SIZE + KZ_RECORD_HEADER_SIZE)
#define ENTRY_SIZE_MAX ((size_t)KZ_ENTRY_PREFIX_SIZE + KZ_RECORD_SIZE_MAX)
#define READ_SIZE_MAX  ((size_t)64 << 20)

static enum kz_status damaged(const struct kz_transaction *transaction, uint64_t index,
                              const char *what)
{
    return kz_error_set(transaction->error, KZ_CORRUPT, "entry %" PRIu64 " is damaged: %s", index,
                        what);
}

static enum kz_status past_the_end(const struct kz_transaction *transaction, uint64_t index,
                                   uint64_t last)
{
    return kz_error_set(transaction->error, KZ_NOT_FOUND,
                        "entry %" PRIu64 " does not exist: the last entry is %" PRIu64, index,
                        last);
}

/* ---- Rows that end with a checksum: all tables except `entries` ---- */

static enum kz_status write_with_checksum(struct kz_transaction *transaction,
                                          enum kz_store_table_id table, uint64_t key,
                                          const uint8_t *bytes, size_t size,
                                          kz_store_table_put *put)
{
    uint8_t *row = NULL;
    enum kz_status status = put(transaction, table, key, size + CHECKSUM_SIZE, &row);
    if (status != KZ_OK) return status;
    if (size > 0) memcpy(row, bytes, size);
    kz_put_u64(row + size, kz_hash64(row, size, key));
    return KZ_OK;
}

/* Returns true if ROW consists of SIZE bytes followed by their correct checksum. */
static bool has_valid_checksum(const struct kz_row *row, size_t size)
{
    return row->size == size + CHECKSUM_SIZE &&
           kz_hash64(row->bytes, size, row->key) == kz_get_u64(row->bytes + size);
}

/* ---- All tables ---- */

/* Returns true if ROW of the table `runs` is intact and in order. Such a row holds a Raft term and
 * that term's first index. Both must be greater than those of the last term in TERM_INDEX. */
static bool is_next_run(const struct kz_term_index *term_index, const struct kz_row *row)
{
    if (!has_valid_checksum(row, TERM_SIZE)) return false;
    if (term_index->run_count == 0) return row->key == 1 && kz_get_u64(row->bytes) > 0;
    const struct kz_term_run *last = &term_index->runs[term_index->run_count - 1];
    return row->key > last->first_index && kz_get_u64(row->bytes) > last->term;
}

enum kz_status kz_tables_read_term_index(struct kz_transaction *transaction,
                                         struct kz_term_index *term_index)
{
    struct kz_row row;
    enum kz_status status = kz_store_table_first(transaction, KZ_STORE_TABLE_RUNS, &row);
    for (; status == KZ_OK; status = kz_store_table_next(transaction, KZ_STORE_TABLE_RUNS, &row)) {
        if (!is_next_run(term_index, &row))
            return damaged(transaction, row.key, "its row in the table of runs is invalid");
        kz_term_index_add_run(term_index, row.key, kz_get_u64(row.bytes));
    }
    if (status != KZ_NOT_FOUND) return status;

    status = kz_store_table_first(transaction, KZ_STORE_TABLE_MEMBERSHIPS, &row);
    for (; status == KZ_OK;
         status = kz_store_table_next(transaction, KZ_STORE_TABLE_MEMBERSHIPS, &row)) {
        if (!has_valid_checksum(&row, 0) || row.key <= kz_term_index_last_membership(term_index))
            return damaged(transaction, row.key, "its row in the table of memberships is invalid");
        kz_term_index_add_membership(term_index, row.key);
    }
    return status == KZ_NOT_FOUND ? KZ_OK : status;
}

enum kz_status kz_tables_check(struct kz_transaction *transaction,
                               const struct kz_summary_row *head,
                               const struct kz_term_index *term_index)
{
    struct kz_row row = {.key = 0};
    enum kz_status status = kz_store_table_last(transaction, KZ_STORE_TABLE_ENTRIES, &row);
    if (status != KZ_OK && status != KZ_NOT_FOUND) return status;
    uint64_t last_index = row.key;
    status = kz_store_table_last(transaction, KZ_STORE_TABLE_RESULTS, &row);
    if (status != KZ_OK && status != KZ_NOT_FOUND) return status;
    uint64_t last_result = status == KZ_OK ? row.key + KZ_RESULTS_PER_BLOCK - 1 : 0;

    if (last_index != head->last_index) {
        return kz_error_set(transaction->error, KZ_CORRUPT,
                            "the ledger ends at entry %" PRIu64 ", but its head says %" PRIu64,
                            last_index, head->last_index);
    }
    if (last_result != head->applied_index - head->applied_index % KZ_RESULTS_PER_BLOCK) {
        return kz_error_set(transaction->error, KZ_CORRUPT,
                            "the ledger has results up to %" PRIu64
                            " in blocks, but its head says %" PRIu64 " in total",
                            last_result, head->applied_index);
    }
    if (term_index->run_count != head->run_count ||
        term_index->membership_count != head->membership_count ||
        !kz_term_index_fits(term_index, last_index) ||
        kz_term_index_term(term_index, last_index) != head->last_term) {
        return kz_error_set(transaction->error, KZ_CORRUPT,
                            "the ledger's terms or memberships differ from its head");
    }
    return KZ_OK;
}

/* ---- Entries ---- */

static uint64_t checksum(uint64_t index, const uint8_t *row, size_t size)
{
    return kz_hash64(row + CHECKSUM_SIZE, size - CHECKSUM_SIZE, index);
}

/* Stores entry I of BATCH as a row of the table `entries`. PUT is the function that allocates the
 * row, either by appending it or by replacing an existing one. */
static enum kz_status write_row(struct kz_transaction *transaction, const struct kz_batch *batch,
                                uint32_t i, kz_store_table_put *put)
{
    uint32_t size = 0;
    uint8_t *row = NULL;
    uint64_t index = batch->first_index + i;
    const uint8_t *record = kz_batch_record(batch, i, &size);
    KZ_ASSERT(size >= KZ_RECORD_HEADER_SIZE && size <= KZ_RECORD_SIZE_MAX);
    enum kz_status status =
        put(transaction, KZ_STORE_TABLE_ENTRIES, index, HEADER_SIZE + (size_t)size, &row);
    if (status != KZ_OK) return status;

    kz_put_u64(row + CHECKSUM_SIZE, kz_batch_term(batch, i));
    memcpy(row + HEADER_SIZE, record, size);
    kz_put_u64(row, checksum(index, row, HEADER_SIZE + (size_t)size));
    return KZ_OK;
}

/* Validates ROW as the row of entry INDEX. Returns a description of the fault, or NULL if the row
 * is intact. */
static const char *find_fault(const struct kz_row *row, uint64_t index)
{
    if (row->key != index) return "it is missing";
    if (row->size < HEADER_SIZE + KZ_RECORD_HEADER_SIZE ||
        row->size > HEADER_SIZE + KZ_RECORD_SIZE_MAX)
        return "its size is invalid";
    if (checksum(index, row->bytes, row->size) != kz_get_u64(row->bytes))
        return "its checksum differs";
    return kz_get_u64(row->bytes + CHECKSUM_SIZE) == 0 ? "it has no term" : NULL;
}

enum kz_status kz_entries_append(struct kz_transaction *transaction, struct kz_summary_row *head,
                                 const struct kz_batch *batch)
{
    enum kz_status status = KZ_OK;
    KZ_ASSERT(batch->count == 0 || batch->first_index == head->last_index + 1);
    for (uint32_t i = 0; i < batch->count && status == KZ_OK; i++) {
        uint32_t size = 0;
        uint64_t index = ++head->last_index;
        uint64_t term = kz_batch_term(batch, i);
        KZ_ASSERT(term >= head->last_term);
        status = write_row(transaction, batch, i, kz_store_table_append);
        if (status == KZ_OK && term > head->last_term) {
            uint8_t run[TERM_SIZE];
            kz_put_u64(run, term);
            head->last_term = term;
            head->run_count++;
            status = write_with_checksum(transaction, KZ_STORE_TABLE_RUNS, index, run, TERM_SIZE,
                                         kz_store_table_append);
        }
        if (status == KZ_OK && kz_record_type(kz_batch_record(batch, i, &size)) == KZ_MEMBERSHIP) {
            head->membership_count++;
            status = write_with_checksum(transaction, KZ_STORE_TABLE_MEMBERSHIPS, index, NULL, 0,
                                         kz_store_table_append);
        }
    }
    return status;
}

enum kz_status kz_entries_drop_from(struct kz_transaction *transaction, struct kz_summary_row *head,
                                    const struct kz_term_index *term_index, uint64_t index)
{
    KZ_ASSERT(index > head->applied_index && index <= head->last_index);
    struct kz_term_index kept = *term_index;
    kz_term_index_drop_from(&kept, index);
    head->last_index = index - 1;
    head->last_term = kz_term_index_term(&kept, index - 1);
    head->run_count = kept.run_count;
    head->membership_count = kept.membership_count;

    enum kz_status status = kz_store_table_drop_from(transaction, KZ_STORE_TABLE_ENTRIES, index);
    if (status == KZ_OK) status = kz_store_table_drop_from(transaction, KZ_STORE_TABLE_RUNS, index);
    if (status == KZ_OK)
        status = kz_store_table_drop_from(transaction, KZ_STORE_TABLE_MEMBERSHIPS, index);
    return status;
}

/* Finds and validates the row of entry INDEX. If IS_SEQUENTIAL is true, the table's cursor is on
 * the previous entry, so the function first tries to advance the cursor. A corrupted key can make
 * that step arrive at the wrong row. The function then falls back to a lookup by INDEX. */
static enum kz_status find_row(struct kz_transaction *transaction, uint64_t index,
                               bool is_sequential, struct kz_row *out_row)
{
    enum kz_status status = is_sequential
                                ? kz_store_table_next(transaction, KZ_STORE_TABLE_ENTRIES, out_row)
                                : KZ_NOT_FOUND;
    if (status == KZ_NOT_FOUND || (status == KZ_OK && out_row->key != index))
        status = kz_store_table_find(transaction, KZ_STORE_TABLE_ENTRIES, index, out_row);
    if (status == KZ_NOT_FOUND) return damaged(transaction, index, "it is missing");
    if (status == KZ_CORRUPT) return damaged(transaction, index, "its page cannot be read");
    if (status != KZ_OK) return status;
    const char *fault = find_fault(out_row, index);
    return fault == NULL ? KZ_OK : damaged(transaction, index, fault);
}

/* Reads entries into the empty BATCH until it is full or would exceed SIZE_MAX bytes. At least one
 * entry is read. */
static enum kz_status fill(struct kz_transaction *transaction, struct kz_batch *batch,
                           size_t size_max)
{
    for (uint32_t i = 0; i < batch->count_max; i++) {
        struct kz_row row;
        uint64_t index = batch->first_index + i;
        enum kz_status status = find_row(transaction, index, i > 0, &row);
        if (status != KZ_OK) return status;

        uint64_t term = kz_get_u64(row.bytes + CHECKSUM_SIZE);
        uint32_t size = (uint32_t)(row.size - HEADER_SIZE);
        if (i > 0 && batch->size + KZ_ENTRY_PREFIX_SIZE + size > size_max) break;
        if (i > 0 && term < kz_batch_term(batch, i - 1))
            return damaged(transaction, index, "its term is lower than that of the previous entry");
        kz_batch_put(batch, term, row.bytes + HEADER_SIZE, size);
    }
    return KZ_OK;
}

/* Checks the Raft term of each entry in BATCH against the table `runs`, which gives the first index
 * of each term. This detects a write that the disk lost. The page then still holds an old entry,
 * which a later leader had replaced. The old entry has a valid checksum, but the wrong term. */
static enum kz_status check_terms(struct kz_transaction *transaction, const struct kz_batch *batch)
{
    for (uint32_t left = batch->count; left > 0;) {
        struct kz_row run;
        uint64_t index = batch->first_index + left - 1;
        enum kz_status status =
            kz_store_table_find_up_to(transaction, KZ_STORE_TABLE_RUNS, index, &run);
        if (status != KZ_OK && status != KZ_NOT_FOUND) return status;
        if (status == KZ_NOT_FOUND || !has_valid_checksum(&run, TERM_SIZE))
            return damaged(transaction, index, "its row in the table of runs is invalid");
        for (; left > 0 && index >= run.key; left--, index--) {
            if (kz_batch_term(batch, left - 1) != kz_get_u64(run.bytes))
                return damaged(transaction, index, "its term does not match the table of runs");
        }
    }
    return KZ_OK;
}

enum kz_status kz_entries_read(struct kz_transaction *transaction,
                               const struct kz_summary_row *head, uint64_t first, uint32_t count,
                               size_t size_max, struct kz_batch **out_batch)
{
    if (first > head->last_index) return past_the_end(transaction, first, head->last_index);
    if (count > head->last_index - first) count = (uint32_t)(head->last_index - first + 1);
    if (size_max > count * ENTRY_SIZE_MAX) size_max = count * ENTRY_SIZE_MAX;
    if (size_max > READ_SIZE_MAX) size_max = READ_SIZE_MAX;
    size_t capacity = size_max > ENTRY_SIZE_MAX ? size_max : ENTRY_SIZE_MAX;
    if (count > capacity / ENTRY_SIZE_MIN) count = (uint32_t)(capacity / ENTRY_SIZE_MIN);

    /* The size of the entries is not known before they are read, so the batch gets the largest
     * capacity that may be needed. The caller may keep it for a long time, so a batch that is less
     * than half full is copied into a smaller one. */
    struct kz_batch *batch = kz_batch_create(first, count, capacity);
    enum kz_status status = fill(transaction, batch, size_max);
    if (status == KZ_OK) status = check_terms(transaction, batch);
    if (status == KZ_OK) {
        *out_batch = batch->size < capacity / 2 ? kz_batch_slice(batch, first, kz_batch_end(batch))
                                                : kz_batch_retain(batch);
    }
    kz_batch_release(batch);
    return status;
}

enum kz_status kz_entries_find(struct kz_transaction *transaction,
                               const struct kz_term_index *term_index, uint64_t index)
{
    struct kz_row row;
    enum kz_status status = kz_store_table_find(transaction, KZ_STORE_TABLE_ENTRIES, index, &row);
    if (status != KZ_OK) return status;
    if (find_fault(&row, index) != NULL) return KZ_NOT_FOUND;
    uint64_t term = kz_get_u64(row.bytes + CHECKSUM_SIZE);
    return term == kz_term_index_term(term_index, index) ? KZ_OK : KZ_NOT_FOUND;
}

enum kz_status kz_entries_restore(struct kz_transaction *transaction, const struct kz_batch *entry)
{
    struct kz_row row;
    uint32_t size = 0;
    uint64_t index = entry->first_index;
    KZ_ASSERT(entry->count == 1);
    (void)kz_batch_record(entry, 0, &size);
    enum kz_status status = kz_store_table_find(transaction, KZ_STORE_TABLE_ENTRIES, index, &row);
    if (status != KZ_OK && status != KZ_NOT_FOUND) return status;
    bool fits =
        status == KZ_NOT_FOUND || (row.key == index && row.size == HEADER_SIZE + (size_t)size);
    if (!fits && find_fault(&row, index) != NULL)
        return damaged(transaction, index, "its row has the wrong size");
    return write_row(transaction, entry, 0, kz_store_table_replace);
}

/* ---- Results ---- */

uint64_t kz_blocks_first(uint64_t index)
{
    KZ_ASSERT(index > 0);
    return index - (index - 1) % KZ_RESULTS_PER_BLOCK;
}

static enum kz_status damaged_block(const struct kz_transaction *transaction, uint64_t first)
{
    return kz_error_set(transaction->error, KZ_CORRUPT,
                        "the results of entries %" PRIu64 " to %" PRIu64 " are damaged", first,
                        first + KZ_RESULTS_PER_BLOCK - 1);
}

enum kz_status kz_blocks_append(struct kz_transaction *transaction, struct kz_summary_row *head,
                                const uint8_t *results, uint32_t count)
{
    KZ_ASSERT(count <= head->last_index - head->applied_index);
    while (count > 0) {
        uint32_t have = (uint32_t)(head->applied_index % KZ_RESULTS_PER_BLOCK);
        uint32_t space = KZ_RESULTS_PER_BLOCK - have;
        uint32_t added = count < space ? count : space;
        memcpy(head->results + have, results, added);
        head->applied_index += added;
        results += added;
        count -= added;
        if (added < space) return KZ_OK;

        uint64_t first = head->applied_index - KZ_RESULTS_PER_BLOCK + 1;
        enum kz_status status =
            write_with_checksum(transaction, KZ_STORE_TABLE_RESULTS, first, head->results,
                                KZ_RESULTS_PER_BLOCK, kz_store_table_append);
        if (status != KZ_OK) return status;
    }
    return KZ_OK;
}

enum kz_status kz_blocks_find(struct kz_transaction *transaction, uint64_t first_index,
                              struct kz_row *out_row)
{
    enum kz_status status =
        kz_store_table_find(transaction, KZ_STORE_TABLE_RESULTS, first_index, out_row);
    if (status != KZ_OK) return status;
    bool is_intact =
        out_row->key == first_index && has_valid_checksum(out_row, KZ_RESULTS_PER_BLOCK);
    return is_intact ? KZ_OK : KZ_NOT_FOUND;
}

enum kz_status kz_blocks_read(struct kz_transaction *transaction, const struct kz_summary_row *head,
                              uint64_t first_index, uint32_t count, uint8_t *out)
{
    if (first_index - 1 > head->applied_index || count > head->applied_index - (first_index - 1))
        return past_the_end(transaction, first_index + count - 1, head->applied_index);
    while (count > 0) {
        struct kz_row block = {.bytes = head->results};
        uint64_t first = kz_blocks_first(first_index);
        bool is_in_head = first + KZ_RESULTS_PER_BLOCK - 1 > head->applied_index;
        enum kz_status status = is_in_head ? KZ_OK : kz_blocks_find(transaction, first, &block);
        if (status == KZ_NOT_FOUND) return damaged_block(transaction, first);
        if (status != KZ_OK) return status;

        uint32_t skipped = (uint32_t)(first_index - first);
        uint32_t left = KZ_RESULTS_PER_BLOCK - skipped;
        uint32_t taken = left < count ? left : count;
        memcpy(out, block.bytes + skipped, taken);
        out += taken;
        first_index += taken;
        count -= taken;
    }
    return KZ_OK;
}

enum kz_status kz_blocks_restore(struct kz_transaction *transaction, uint64_t first_index,
                                 const uint8_t results[static KZ_RESULTS_PER_BLOCK])
{
    struct kz_row row;
    KZ_ASSERT(kz_blocks_first(first_index) == first_index);
    enum kz_status status =
        kz_store_table_find(transaction, KZ_STORE_TABLE_RESULTS, first_index, &row);
    if (status != KZ_OK && status != KZ_NOT_FOUND) return status;
    if (status == KZ_OK &&
        (row.key != first_index || row.size != KZ_RESULTS_PER_BLOCK + CHECKSUM_SIZE))
        return damaged_block(transaction, first_index);
    if (status == KZ_OK && has_valid_checksum(&row, KZ_RESULTS_PER_BLOCK)) return KZ_OK;
    return write_with_checksum(transaction, KZ_STORE_TABLE_RESULTS, first_index, results,
                               KZ_RESULTS_PER_BLOCK, kz_store_table_replace);
}
