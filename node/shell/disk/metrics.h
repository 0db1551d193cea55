/* SPDX-License-Identifier: Apache-2.0 */
/* The metrics and warnings about the node's disk. Only the loop thread uses them. */
#ifndef KZ_DISK_METRICS_H
#define KZ_DISK_METRICS_H

#include "client/common/process/histogram.h"
#include "log/log.h"
#include "log/store/data_file_preallocation.h"

struct kz_disk_metrics {
    struct kz_histogram append; /* The durations of ledger transactions. */
    /* The durations of writes of the term, the vote and the identity. */
    struct kz_histogram votes;
    /* The number of writes and probes that took at least half the election timeout. */
    uint64_t slow_syncs;
    uint64_t entries;
    uint64_t failures;
    /* The number of fdatasync() calls for the ledger since the process started. */
    uint64_t syncs;
    uint64_t used_bytes; /* The number of bytes in use in the ledger file. */
    uint64_t waiting;    /* The number of writes that are queued and not yet complete. */
    /* The size of the free pages in the ledger file that LMDB could not reuse at the last check,
     * because another process was still reading them. */
    uint64_t held_bytes;

    /* The following fields control when warnings are logged. */
    uint64_t election_timeout_ms;
    /* The monotonic time of the last `slow_sync` warning, or 0 if there was none. */
    uint64_t slow_logged_ms;
    /* The id of the process that keeps LMDB from reusing pages, as named in the last `pages_held`
     * warning. It is 0 if no process does so now. */
    int64_t holder;
    uint64_t holder_logged_ms;
};

/* Counts a sync as slow, and logs a warning, if it took at least half the election timeout. Slow
 * syncs delay elections, because a vote must be durable before it is sent. WHAT names the
 * data that was synced: "vote", "ledger" or "probe". */
void kz_disk_metrics_note_sync(struct kz_disk_metrics *metrics, const char *what, uint64_t took_ns);

/* Logs WARNINGS and adds them to the metrics. Each warning is a disk write or sync that failed
 * without losing data, which may be an early sign of a failing disk. */
void kz_disk_metrics_note_warnings(struct kz_disk_metrics *metrics,
                                   const struct kz_log_warnings *warnings);

/* Records READERS, the outcome of a check for other processes that are reading the ledger file.
 * Such a process keeps LMDB from reusing free pages, so the file grows. If those pages total at
 * least KZ_HELD_PAGES_SIZE bytes, a warning with the process id is logged every
 * KZ_HELD_PAGES_AGAIN_MS. */
void kz_disk_metrics_note_readers(struct kz_disk_metrics *metrics,
                                  const struct kz_readers *readers);

#endif
