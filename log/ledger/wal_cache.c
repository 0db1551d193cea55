/* SPDX-License-Identifier: Apache-2.0 */
/* The WAL cache, implemented as one batch and one array of results that a mutex protects. */
#include "log/ledger/wal_cache.h"

#include "statemachine/base/assert.h"

#include <string.h>

/* The cache's capacity for entries, in bytes. It uses no physical memory until the WAL is used. */
#define ENTRIES_SIZE ((size_t)4 << 20)

void kz_wal_cache_init(struct kz_wal_cache *cache)
{
    int failed = pthread_mutex_init(&cache->mutex, NULL);
    KZ_ASSERT(failed == 0);
    cache->entries = kz_batch_create(1, KZ_WAL_CACHE_ITEMS_MAX, ENTRIES_SIZE);
}

void kz_wal_cache_finish(struct kz_wal_cache *cache)
{
    (void)pthread_mutex_destroy(&cache->mutex);
    kz_batch_release(cache->entries);
}

void kz_wal_cache_reset(struct kz_wal_cache *cache, const struct kz_summary_row *head)
{
    (void)pthread_mutex_lock(&cache->mutex);
    cache->entries->first_index = head->last_index + 1;
    cache->entries->count = 0;
    cache->entries->size = 0;
    cache->result_first = head->applied_index + 1;
    cache->result_count = 0;
    (void)pthread_mutex_unlock(&cache->mutex);
}

void kz_wal_cache_add(struct kz_wal_cache *cache, const struct kz_log_write *write)
{
    (void)pthread_mutex_lock(&cache->mutex);
    for (uint32_t i = 0; i < write->batch_count; i++) {
        const struct kz_batch *batch = write->batches[i];
        KZ_ASSERT(batch->count == 0 || batch->first_index == kz_batch_end(cache->entries));
        kz_batch_copy(cache->entries, batch, 0, batch->count);
    }
    if (write->result_count > 0) {
        KZ_ASSERT(write->result_first == cache->result_first + cache->result_count);
        memcpy(cache->results + cache->result_count, write->results, write->result_count);
        cache->result_count += write->result_count;
    }
    (void)pthread_mutex_unlock(&cache->mutex);
}

bool kz_wal_cache_is_empty(const struct kz_wal_cache *cache)
{
    return cache->entries->count == 0 && cache->result_count == 0;
}

/* Selects as many consecutive entries from index FIRST on as the limits COUNT_MAX and SIZE_MAX (in
 * bytes) allow, but at least one. Returns the index after the last selected entry. */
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

struct kz_batch *kz_wal_cache_read(struct kz_wal_cache *cache, uint64_t first, uint32_t count_max,
                                   size_t size_max)
{
    const struct kz_batch *entries = cache->entries;
    struct kz_batch *batch = NULL;
    (void)pthread_mutex_lock(&cache->mutex);
    if (first >= entries->first_index && first < kz_batch_end(entries))
        batch = kz_batch_slice(entries, first, end_of(entries, first, count_max, size_max));
    (void)pthread_mutex_unlock(&cache->mutex);
    return batch;
}

uint32_t kz_wal_cache_read_results(struct kz_wal_cache *cache, uint64_t first, uint32_t count,
                                   uint8_t *out)
{
    uint32_t copied = 0;
    (void)pthread_mutex_lock(&cache->mutex);
    uint64_t end = first + count;
    uint64_t begin = first > cache->result_first ? first : cache->result_first;
    if (begin < end && end <= cache->result_first + cache->result_count) {
        copied = (uint32_t)(end - begin);
        memcpy(out + (begin - first), cache->results + (begin - cache->result_first), copied);
    }
    (void)pthread_mutex_unlock(&cache->mutex);
    return copied;
}
