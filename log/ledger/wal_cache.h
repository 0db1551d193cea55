/* SPDX-License-Identifier: Apache-2.0 */
/* The WAL cache, an in-memory copy of the entries and results that are in the write-ahead log and
 * not yet in LMDB. Only one thread changes it, but any thread may read it. */
#ifndef KZ_LEDGER_WAL_CACHE_H
#define KZ_LEDGER_WAL_CACHE_H

#include "log/ledger/summary_row.h"
#include "log/log.h"

#include <pthread.h>

/* The maximum number of entries in the cache. The same limit applies separately to the results. */
#define KZ_WAL_CACHE_ITEMS_MAX UINT32_C(65536)

struct kz_wal_cache {
    pthread_mutex_t mutex;
    struct kz_batch *entries; /* The entries that follow the last entry in LMDB. */
    uint64_t result_first;    /* The index of the first entry whose result is not in LMDB. */
    uint32_t result_count;
    uint8_t results[KZ_WAL_CACHE_ITEMS_MAX];
};

/* Initializes CACHE. If memory runs out, the process exits. */
void kz_wal_cache_init(struct kz_wal_cache *cache);
void kz_wal_cache_finish(struct kz_wal_cache *cache);

/* Empties the cache. HEAD is the ledger's summary row, which gives the last entry and the last
 * result in LMDB. The next entry and result that are added to the cache must follow those. */
void kz_wal_cache_reset(struct kz_wal_cache *cache, const struct kz_summary_row *head);

/* Adds the entries and results of WRITE, which must fit into the cache. The cache only grows, so
 * WRITE must not truncate the ledger. */
void kz_wal_cache_add(struct kz_wal_cache *cache, const struct kz_log_write *write);

/* Returns true if the cache holds neither entries nor results. */
bool kz_wal_cache_is_empty(const struct kz_wal_cache *cache);

/* Copies entries from index FIRST on into a new batch. The batch has at most COUNT_MAX entries and
 * SIZE_MAX bytes, but always includes entry FIRST. Returns NULL if that entry is not in the
 * cache. */
struct kz_batch *kz_wal_cache_read(struct kz_wal_cache *cache, uint64_t first, uint32_t count_max,
                                   size_t size_max);

/* Reads the cached part of a range of results. The range has COUNT entries and begins at index
 * FIRST, and OUT has one byte for each of them. The cache holds only the newest results, so this
 * function fills the end of OUT. Returns the number of bytes filled. */
uint32_t kz_wal_cache_read_results(struct kz_wal_cache *cache, uint64_t first, uint32_t count,
                                   uint8_t *out);

#endif
