/* SPDX-License-Identifier: Apache-2.0 */
/* The invariants that hold between two operations on a log. They are asserted in every build. */
#include "log/log_internal.h"
#include "statemachine/base/assert.h"

void kz_log_assert_invariants(const struct kz_log *log)
{
    const struct kz_summary_row *head = &log->head;
    const struct kz_wal_cache *cache = &log->wal_cache;
    const struct kz_batch *cached = cache->entries;
    uint64_t last_index = kz_batch_end(cached) - 1;

    /* The WAL continues LMDB without a gap, and only stored entries have results. */
    KZ_ASSERT(cached->first_index == head->last_index + 1);
    KZ_ASSERT(cache->result_first == head->applied_index + 1);
    KZ_ASSERT(head->applied_index <= head->last_index);
    KZ_ASSERT(head->applied_index + cache->result_count <= last_index);

    /* Whatever LMDB lacks is in records of the WAL, and a restart would read them. */
    KZ_ASSERT(kz_wal_cache_is_empty(cache) || (log->wal.count > 0 && head->has_wal));
    KZ_ASSERT(cached->size + cache->result_count <= log->wal.end);
    KZ_ASSERT((log->wal.count == 0) == (log->wal.end == 0));

    /* The term index describes the entries in LMDB, followed by those in the WAL. */
    struct kz_term_index committed = log->term_index;
    kz_term_index_drop_from(&committed, cached->first_index);
    KZ_ASSERT(committed.run_count == head->run_count);
    KZ_ASSERT(committed.membership_count == head->membership_count);
    KZ_ASSERT(kz_term_index_term(&committed, head->last_index) == head->last_term);
    KZ_ASSERT(kz_term_index_fits(&log->term_index, last_index));
    if (cached->count == 0) return;
    KZ_ASSERT(kz_batch_term(cached, 0) >= head->last_term);
    KZ_ASSERT(kz_batch_term(cached, cached->count - 1) ==
              kz_term_index_term(&log->term_index, last_index));
}
