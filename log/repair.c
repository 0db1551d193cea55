/* SPDX-License-Identifier: Apache-2.0 */
/* Finds corrupted entries and blocks of results in the ledger, and repairs them.
 *
 * Invariants:
 * 1. A corrupted row is overwritten only by a row of the same size. A different size means that
 *    LMDB's own pages are corrupted. They are not repaired (KZ_CORRUPT), and the node must be
 *    replaced.
 * 2. Before the repair of an entry is committed, the entry and its neighbours are checked again. A
 *    repair that corrupts other entries is aborted.
 */
#include "log/log_internal.h"
#include "statemachine/base/assert.h"

#include <inttypes.h>

/* A repair also checks this many entries on each side of the repaired entry. The number is larger
 * than the number of entries in one LMDB page. */
#define NEIGHBOURS 64
#define WRITE_SIZE (UINT64_C(64) << 10) /* An upper bound on the bytes that one repair writes. */

/* ---- Finding corruption ---- */

/* Checks the entries FIRST … LAST and, if WITH_RESULTS is true, their stored results. At the first
 * corrupted or missing row, it describes that row in FAULT and returns KZ_NOT_FOUND. */
static enum kz_status examine(struct kz_transaction *transaction, uint64_t first, uint64_t last,
                              bool with_results, struct kz_fault *fault)
{
    struct kz_summary_row head;
    struct kz_term_index term_index = {0};
    enum kz_status status = kz_summary_row_read(transaction, &head);
    if (status != KZ_OK) return status;

    if (last > head.last_index) last = head.last_index;
    status = kz_tables_read_term_index(transaction, &term_index);
    for (uint64_t index = first; index <= last && status == KZ_OK; index++) {
        status = kz_entries_find(transaction, &term_index, index);
        if (status == KZ_NOT_FOUND) *fault = (struct kz_fault){KZ_DAMAGE_ENTRY, index, 1};
    }
    kz_term_index_finish(&term_index);
    if (!with_results) return status;

    uint64_t in_blocks = head.applied_index - head.applied_index % KZ_RESULTS_PER_BLOCK;
    if (last > in_blocks) last = in_blocks;
    for (uint64_t block = kz_blocks_first(first); block <= last && status == KZ_OK;
         block += KZ_RESULTS_PER_BLOCK) {
        struct kz_row row;
        status = kz_blocks_find(transaction, block, &row);
        if (status == KZ_NOT_FOUND)
            *fault = (struct kz_fault){KZ_DAMAGE_RESULTS, block, KZ_RESULTS_PER_BLOCK};
    }
    return status;
}

enum kz_status kz_log_examine(struct kz_log *log, uint64_t first, uint32_t count, bool with_results,
                              struct kz_fault *out_fault, struct kz_error *error)
{
    KZ_ASSERT(first > 0 && count > 0);
    struct kz_transaction transaction;
    struct kz_fault fault = {KZ_DAMAGE_NONE, first, 1};
    enum kz_status status = kz_transaction_begin_read(log->store, error, &transaction);
    if (status == KZ_OK) {
        status = examine(&transaction, first, first + count - 1, with_results, &fault);
        kz_transaction_abort(&transaction);
    }
    if (status == KZ_IO || status == KZ_NO_MEMORY) return status;
    if (status != KZ_OK && status != KZ_NOT_FOUND) fault.damage = KZ_DAMAGE_PAGES;
    *out_fault = fault;
    return KZ_OK;
}

/* ---- Repairing corruption ---- */

static enum kz_status dropped(const struct kz_log_change *change, uint64_t index)
{
    return kz_error_set(change->transaction.error, KZ_NOT_FOUND,
                        "entry %" PRIu64 " has been dropped in the meantime", index);
}

/* Counts the intact entries in the range from INDEX − NEIGHBOURS to INDEX + NEIGHBOURS. */
static enum kz_status count_intact(struct kz_log_change *change, uint64_t index,
                                   uint32_t *out_count)
{
    uint32_t count = 0;
    uint64_t first = index > NEIGHBOURS ? index - NEIGHBOURS : 1;
    for (uint64_t i = first; i <= index + NEIGHBOURS && i <= change->head.last_index; i++) {
        enum kz_status status = kz_entries_find(&change->transaction, &change->log->term_index, i);
        if (status != KZ_OK && status != KZ_NOT_FOUND) return status;
        count += status == KZ_OK;
    }
    *out_count = count;
    return KZ_OK;
}

static enum kz_status repair_entry(struct kz_log_change *change, const struct kz_batch *entry)
{
    const struct kz_term_index *term_index = &change->log->term_index;
    uint32_t before = 0;
    uint32_t after = 0;
    uint64_t index = entry->first_index;
    if (kz_batch_term(entry, 0) != kz_term_index_term(term_index, index))
        return dropped(change, index);
    enum kz_status status = kz_entries_find(&change->transaction, term_index, index);
    if (status != KZ_NOT_FOUND) return status;

    status = count_intact(change, index, &before);
    if (status == KZ_OK) status = kz_entries_restore(&change->transaction, entry);
    if (status == KZ_OK) status = count_intact(change, index, &after);
    if (status == KZ_OK) status = kz_entries_find(&change->transaction, term_index, index);
    if (status != KZ_OK && status != KZ_NOT_FOUND) return status;
    if (status == KZ_OK && after > before) return KZ_OK;
    return kz_error_set(change->transaction.error, KZ_CORRUPT,
                        "entry %" PRIu64 " cannot be repaired: the pages around it are damaged",
                        index);
}

enum kz_status kz_log_repair(struct kz_log *log, const struct kz_log_repair *repair,
                             struct kz_error *error)
{
    KZ_ASSERT(repair->index > 0);
    struct kz_log_change change;
    enum kz_status status = kz_log_begin_change(log, WRITE_SIZE, error, &change);
    if (status != KZ_OK) return status;

    uint64_t end = repair->results == NULL ? change.head.last_index : change.head.applied_index;
    if (repair->index > end)
        status = dropped(&change, repair->index);
    else if (repair->results != NULL)
        status = kz_blocks_restore(&change.transaction, repair->index, repair->results);
    else
        status = repair_entry(&change, repair->entry);
    status = kz_log_end_change(&change, status);
    kz_log_assert_invariants(log);
    return status;
}
