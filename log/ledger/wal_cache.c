/* SPDX-License-Identifier: Apache-2.0 */
#include "log/ledger/wal_cache.h"

#include "statemachine/base/assert.h"

#include <string.h>

#define ENTRIES_SIZE ((size_t)4 << 20) /* untouched, and so free, unless there is a journal */

void kz_wal_cache_init(struct kz_wal_cache *tail)
{
    int failed = pthread_mutex_init(&tail->mutex, NULL);
    KZ_ASSERT(failed == 0);
    tail->entries = kz_batch_create(1, KZ_WAL_CACHE_ITEMS_MAX, ENTRIES_SIZE);
}

void kz_wal_cache_finish(struct kz_wal_cache *tail)
{
    (void)pthread_mutex_destroy(&tail->mutex);
    kz_batch_release(tail->entries);
}

void kz_wal_cache_begin(struct kz_wal_cache *tail, const struct kz_head *head)
{
    (void)pthread_mutex_lock(&tail->mutex);
    tail->entries->first_index = head->last_index + 1;
    tail->entries->count = 0;
    tail->entries->size = 0;
    tail->result_first = head->applied_index + 1;
    tail->result_count = 0;
    (void)pthread_mutex_unlock(&tail->mutex);
}

void kz_wal_cache_add(struct kz_wal_cache *tail, const struct kz_log_write *write)
{
    (void)pthread_mutex_lock(&tail->mutex);
    for (uint32_t i = 0; i < write->batch_count; i++) {
        const struct kz_batch *batch = write->batches[i];
        KZ_ASSERT(batch->count == 0 || batch->first_index == kz_batch_end(tail->entries));
        kz_batch_copy(tail->entries, batch, 0, batch->count);
    }
    if (write->result_count > 0) {
        KZ_ASSERT(write->result_first == tail->result_first + tail->result_count);
        memcpy(tail->results + tail->result_count, write->results, write->result_count);
        tail->result_count += write->result_count;
    }
    (void)pthread_mutex_unlock(&tail->mutex);
}

bool kz_wal_cache_is_empty(const struct kz_wal_cache *tail)
{
    return tail->entries->count == 0 && tail->result_count == 0;
}

/* Returns: the end of the entries from FIRST on that fit into COUNT_MAX and SIZE_MAX, FIRST at
 * least. */
static uint64_t end_of(const struct kz_batch *entries, uint64_t first, uint32_t count_max,
                       size_t size_max)
{
    uint32_t begin = (uint32_t)(first - entries->first_index);
    uint32_t end = begin + 1;
    while (end < entries->count && end - begin < count_max &&
           kz_batch_offset(entries, end + 1) - kz_batch_offset(entries, begin) <= size_max)
        end++;
    return entries->first_index + end;
}

struct kz_batch *kz_wal_cache_read(struct kz_wal_cache *tail, uint64_t first, uint32_t count_max,
                                   size_t size_max)
{
    const struct kz_batch *entries = tail->entries;
    struct kz_batch *batch = NULL;
    (void)pthread_mutex_lock(&tail->mutex);
    if (first >= entries->first_index && first < kz_batch_end(entries))
        batch = kz_batch_slice(entries, first, end_of(entries, first, count_max, size_max));
    (void)pthread_mutex_unlock(&tail->mutex);
    return batch;
}

uint32_t kz_wal_cache_read_results(struct kz_wal_cache *tail, uint64_t first, uint32_t count,
                                   uint8_t *out)
{
    uint32_t copied = 0;
    (void)pthread_mutex_lock(&tail->mutex);
    uint64_t end = first + count;
    uint64_t begin = first > tail->result_first ? first : tail->result_first;
    if (begin < end && end <= tail->result_first + tail->result_count) {
        copied = (uint32_t)(end - begin);
        memcpy(out + (begin - first), tail->results + (begin - tail->result_first), copied);
    }
    (void)pthread_mutex_unlock(&tail->mutex);
    return copied;
}
