/* SPDX-License-Identifier: Apache-2.0 */
/* An in-memory cache of the last entries of the log, held as the batches that were written. The
 * node applies entries and sends them to followers from this cache.
 *
 *                  floor                           end
 *   (on disk only)   | batch | batch | ... | batch | (no entries yet)
 *
 * Invariants:
 * 1. The batches hold the entries from floor + 1 to end − 1, without a gap.
 * 2. Entries after the index that was passed to kz_tail_cache_trim() are always cached.
 * 3. `floor_time` is the timestamp of entry `floor`, so the last entry's timestamp is known even
 *    when the cache is empty.
 */
#ifndef KZ_RAFT_TAIL_CACHE_H
#define KZ_RAFT_TAIL_CACHE_H

#include "log/batch.h"

#include <stdint.h>

/* To initialize a cache, set `bytes_max`, `floor` and `floor_time`, and zero all other fields. */
struct kz_tail_cache {
    /* The cached batches, at the array indexes from `front` to `back` − 1. */
    struct kz_batch **batches;
    uint32_t front;
    uint32_t back;
    uint32_t capacity;
    uint64_t floor;
    int64_t floor_time;
    uint64_t bytes;
    uint64_t bytes_max;
};

void kz_tail_cache_finish(struct kz_tail_cache *cache);

/* Adds BATCH, which must directly follow the last entry, and retains a reference to it. */
void kz_tail_cache_append(struct kz_tail_cache *cache, struct kz_batch *batch);

/* Drops the entries at INDEX and later. INDEX must be greater than `floor`, the last index that is
 * not cached. */
void kz_tail_cache_truncate(struct kz_tail_cache *cache, uint64_t index);

/* Drops the oldest batches while the cache holds more than `bytes_max` bytes. Entries after INDEX
 * are never dropped. */
void kz_tail_cache_trim(struct kz_tail_cache *cache, uint64_t index);

/* Returns the batch that holds entry INDEX, or NULL if the entry is not cached. The cost is
 * logarithmic in the number of batches. */
struct kz_batch *kz_tail_cache_find(const struct kz_tail_cache *cache, uint64_t index);

/* Returns the index after the last entry. */
uint64_t kz_tail_cache_end(const struct kz_tail_cache *cache);

/* Returns the timestamp of entry INDEX. If the entry is not cached, it returns the timestamp of the
 * entry just before the cached ones. */
int64_t kz_tail_cache_time(const struct kz_tail_cache *cache, uint64_t index);

#endif
