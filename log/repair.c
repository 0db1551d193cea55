/* SPDX-License-Identifier: Apache-2.0 */
/* Finds which entry, or which block of results, is damaged, and makes it whole again.
 *
 * Invariants:
 * 1. A damaged row is written over only by one of the same size. Another size means that LMDB's own
 *    pages are damaged. They are not repaired (KZ_CORRUPT): the node has to be replaced.
 * 2. Before a repair is committed, the entry and its neighbours are examined again. A repair that
 *    damages others is taken back. */
#include "log/log_internal.h"
#include "statemachine/base/assert.h"

#include <inttypes.h>

#define NEIGHBOURS 64                   /* examined on either side: more than a page holds */
#define WRITE_SIZE (UINT64_C(64) << 10) /* a repair writes less */

/* ---- Finding ---- */

/* Looks at FIRST … LAST. Returns: KZ_NOT_FOUND when something is not sound; FAULT then names it. */
static enum kz_status examine(struct kz_transaction *transaction, uint64_t first, uint64_t last,
                              bool with_results, struct kz_fault *fault)
{
    struct kz_head head;
    struct kz_term_index history = {0};
    enum kz_status status = kz_head_read(transaction, &head);
    if (status != KZ_OK) return status;

    if (last > head.last_index) last = head.last_index;
    status = kz_tables_read_history(transaction, &history);
    for (uint64_t index = first; index <= last && status == KZ_OK; index++) {
        status = kz_entries_find(transaction, &history, index);
        if (status == KZ_NOT_FOUND) *fault = (struct kz_fault){KZ_DAMAGE_ENTRY, index, 1};
    }
    kz_term_index_finish(&history);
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

/* ---- Repairing ---- */

static enum kz_status dropped(const struct kz_log_change *change, uint64_t index)
{
    return kz_error_set(change->transaction.error, KZ_NOT_FOUND,
                        "entry %" PRIu64 " was dropped meanwhile", index);
}

/* Counts the sound ones of the entries around INDEX, itself included. */
static enum kz_status count_sound(struct kz_log_change *change, uint64_t index, uint32_t *out_count)
{
    uint32_t count = 0;
    uint64_t first = index > NEIGHBOURS ? index - NEIGHBOURS : 1;
    for (uint64_t i = first; i <= index + NEIGHBOURS && i <= change->head.last_index; i++) {
        enum kz_status status = kz_entries_find(&change->transaction, &change->log->history, i);
        if (status != KZ_OK && status != KZ_NOT_FOUND) return status;
        count += status == KZ_OK;
    }
    *out_count = count;
    return KZ_OK;
}

static enum kz_status repair_entry(struct kz_log_change *change, const struct kz_batch *entry)
{
    const struct kz_term_index *history = &change->log->history;
    uint32_t before = 0;
    uint32_t after = 0;
    uint64_t index = entry->first_index;
    if (kz_batch_term(entry, 0) != kz_term_index_term(history, index))
        return dropped(change, index);
    enum kz_status status = kz_entries_find(&change->transaction, history, index);
    if (status != KZ_NOT_FOUND) return status;

    status = count_sound(change, index, &before);
    if (status == KZ_OK) status = kz_entries_restore(&change->transaction, entry);
    if (status == KZ_OK) status = count_sound(change, index, &after);
    if (status == KZ_OK) status = kz_entries_find(&change->transaction, history, index);
    if (status != KZ_OK && status != KZ_NOT_FOUND) return status;
    if (status == KZ_OK && after > before) return KZ_OK;
    return kz_error_set(change->transaction.error, KZ_CORRUPT,
                        "entry %" PRIu64 " can not be repaired: the pages around it are damaged",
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
    return kz_log_end_change(&change, status);
}
