/* SPDX-License-Identifier: Apache-2.0 */
/* The last entries of the log in memory, as the batches that were written. Entries are sent to
 * followers, and applied, from here.
 *
 *    floor                                             end
 *      |  (on disk only)  | batch | batch | batch |     behind the last entry
 *
 * Invariants:
 * 1. The batches are consecutive: floor + 1 … end − 1 without a gap.
 * 2. Entries above the index that kz_tail_cache_trim() was told are always there.
 * 3. `floor_time` is the time of entry `floor`. So the last entry's time is known even when the
 *    cache is empty. */
#ifndef KZ_RAFT_TAIL_CACHE_H
#define KZ_RAFT_TAIL_CACHE_H

#include "log/batch.h"

#include <stdint.h>

/* It begins with `bytes_max`, `floor` and `floor_time`, and all else zero. */
struct kz_tail_cache {
    struct kz_batch **batches; /* those from FRONT up to BACK are held */
    uint32_t front;
    uint32_t back;
    uint32_t capacity;
    uint64_t floor;
    int64_t floor_time;
    uint64_t bytes;
    uint64_t bytes_max;
};

void kz_tail_cache_finish(struct kz_tail_cache *cache);

/* Adds BATCH, which follows the last entry; retained. */
void kz_tail_cache_append(struct kz_tail_cache *cache, struct kz_batch *batch);

/* Drops the entries ≥ INDEX, which is above the floor. */
void kz_tail_cache_truncate(struct kz_tail_cache *cache, uint64_t index);

/* Drops the oldest batches while more than BYTES_MAX bytes are held, none above entry INDEX. */
void kz_tail_cache_trim(struct kz_tail_cache *cache, uint64_t index);

/* Returns: the batch that holds INDEX, NULL when none does. O(log batches). */
struct kz_batch *kz_tail_cache_find(const struct kz_tail_cache *cache, uint64_t index);

/* Returns: the index behind the last entry. */
uint64_t kz_tail_cache_end(const struct kz_tail_cache *cache);

/* Returns: the time of entry INDEX; that of the floor when INDEX is not held. */
int64_t kz_tail_cache_time(const struct kz_tail_cache *cache, uint64_t index);

#endif
