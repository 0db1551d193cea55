/* SPDX-License-Identifier: Apache-2.0 */
/* The end of the ledger that LMDB does not have yet: what the journal's records say, in memory. One
 * thread changes it, and any thread reads. */
#ifndef KZ_LEDGER_WAL_CACHE_H
#define KZ_LEDGER_WAL_CACHE_H

#include "log/ledger/head.h"
#include "log/log.h"

#include <pthread.h>

#define KZ_WAL_CACHE_ITEMS_MAX UINT32_C(65536) /* entries; and results */

struct kz_wal_cache {
    pthread_mutex_t mutex;
    struct kz_batch *entries; /* they follow LMDB's last one */
    uint64_t result_first;    /* the index after LMDB's last result */
    uint32_t result_count;
    uint8_t results[KZ_WAL_CACHE_ITEMS_MAX];
};

void kz_wal_cache_init(struct kz_wal_cache *tail); /* without memory it ends the process */
void kz_wal_cache_finish(struct kz_wal_cache *tail);

/* Empties the tail: it begins behind the last entry and the last result of HEAD. */
void kz_wal_cache_begin(struct kz_wal_cache *tail, const struct kz_head *head);

/* Adds WRITE, for which there is room, and which drops nothing. */
void kz_wal_cache_add(struct kz_wal_cache *tail, const struct kz_log_write *write);

/* Returns: whether there is nothing in it. */
bool kz_wal_cache_is_empty(const struct kz_wal_cache *tail);

/* Copies entries from FIRST on, as kz_log_read() does. Returns: NULL when FIRST is not here. */
struct kz_batch *kz_wal_cache_read(struct kz_wal_cache *tail, uint64_t first, uint32_t count_max,
                                   size_t size_max);

/* Copies those of the COUNT results from FIRST on that are here, to their places in OUT. Returns:
 * how many; they are the last ones of the COUNT. */
uint32_t kz_wal_cache_read_results(struct kz_wal_cache *tail, uint64_t first, uint32_t count,
                                   uint8_t *out);

#endif
