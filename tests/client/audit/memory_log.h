/* SPDX-License-Identifier: Apache-2.0 */
/* A ledger in memory, which replaces the reading functions of log/log.h. It validates nothing, so
 * it can hold what a forger might write, and its reads can be made short or fail. */
#ifndef KZ_TEST_MEMORY_LOG_H
#define KZ_TEST_MEMORY_LOG_H

#include "log/log.h"

#define MEMORY_LOG_ENTRIES_MAX     600
#define MEMORY_LOG_MEMBERSHIPS_MAX 4

struct memory_log {
    struct kz_batch *entries;
    uint64_t memberships[MEMORY_LOG_MEMBERSHIPS_MAX];
    uint32_t membership_count;
    uint32_t read_count_max; /* The most entries that one read returns. */
    unsigned reads;          /* The number of reads so far. */
    unsigned failing_read;   /* The number of the read that fails with KZ_IO, from 1, or 0. */
    /* If it is set, these entries replace `entries` after the next read. */
    struct kz_batch *next_entries;
};

/* Empties LOG, which must be zeroed before its first use. */
void memory_log_reset(struct memory_log *log);
void memory_log_finish(struct memory_log *log);
void memory_log_add(struct memory_log *log, const uint8_t *record, size_t size);

struct kz_log *as_log(struct memory_log *log);

#endif
