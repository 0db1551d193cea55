/* SPDX-License-Identifier: Apache-2.0 */
/* Implements the tail cache as an array of batches in index order, with a binary search. */
#include "node/core/raft/tail_cache.h"

#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/record.h"

/* Returns the number of bytes of memory that BATCH occupies. */
static uint64_t cost_of(const struct kz_batch *batch)
{
    return sizeof *batch + batch->count_max * sizeof(uint32_t) + batch->capacity;
}

static int64_t time_in(const struct kz_batch *batch, uint64_t index)
{
    uint32_t size;
    return kz_record_time(kz_batch_record(batch, (uint32_t)(index - batch->first_index), &size));
}

static void release(struct kz_tail_cache *cache, struct kz_batch *batch)
{
    cache->bytes -= cost_of(batch);
    kz_batch_release(batch);
}

void kz_tail_cache_finish(struct kz_tail_cache *cache)
{
    kz_tail_cache_truncate(cache, cache->floor + 1);
    free(cache->batches);
}

void kz_tail_cache_append(struct kz_tail_cache *cache, struct kz_batch *batch)
{
    KZ_ASSERT(batch->count > 0);
    KZ_ASSERT(batch->first_index == kz_tail_cache_end(cache));

    cache->batches =
        kz_alloc_reserve(cache->batches, cache->back, &cache->capacity, sizeof(struct kz_batch *));
    cache->batches[cache->back++] = kz_batch_retain(batch);
    cache->bytes += cost_of(batch);
}

void kz_tail_cache_truncate(struct kz_tail_cache *cache, uint64_t index)
{
    KZ_ASSERT(index > cache->floor);

    struct kz_batch *split = kz_tail_cache_find(cache, index);
    struct kz_batch *kept = NULL;
    if (split != NULL && split->first_index < index)
        kept = kz_batch_slice(split, split->first_index, index);
    while (kz_tail_cache_end(cache) > index)
        release(cache, cache->batches[--cache->back]);
    if (kept == NULL) return;

    kz_tail_cache_append(cache, kept);
    kz_batch_release(kept);
}

void kz_tail_cache_trim(struct kz_tail_cache *cache, uint64_t index)
{
    while (cache->bytes > cache->bytes_max) {
        const struct kz_batch *oldest = cache->batches[cache->front];
        if (kz_batch_end(oldest) - 1 > index) break;
        cache->floor = kz_batch_end(oldest) - 1;
        cache->floor_time = time_in(oldest, cache->floor);
        release(cache, cache->batches[cache->front++]);
    }
    if (cache->front <= cache->back / 2) return;

    cache->back -= cache->front;
    memmove(cache->batches, cache->batches + cache->front, cache->back * sizeof(struct kz_batch *));
    cache->front = 0;
}

struct kz_batch *kz_tail_cache_find(const struct kz_tail_cache *cache, uint64_t index)
{
    if (index <= cache->floor || index >= kz_tail_cache_end(cache)) return NULL;

    /* The batch that holds INDEX is in the range [low, high). */
    uint32_t low = cache->front;
    uint32_t high = cache->back;
    while (high - low > 1) {
        uint32_t middle = low + (high - low) / 2;
        if (cache->batches[middle]->first_index <= index)
            low = middle;
        else
            high = middle;
    }
    return cache->batches[low];
}

uint64_t kz_tail_cache_end(const struct kz_tail_cache *cache)
{
    if (cache->front == cache->back) return cache->floor + 1;
    return kz_batch_end(cache->batches[cache->back - 1]);
}

int64_t kz_tail_cache_time(const struct kz_tail_cache *cache, uint64_t index)
{
    const struct kz_batch *batch = kz_tail_cache_find(cache, index);
    return batch != NULL ? time_in(batch, index) : cache->floor_time;
}
