/* SPDX-License-Identifier: Apache-2.0 */
/* The disk thread, which makes the writes that the node's core requests durable.
 *
 * Invariants:
 * 1. Writes reach the ledger in the order of their sequence numbers (tickets).
 * 2. Waiting writes are combined into one group commit of up to KZ_WRITE_GROUP_SIZE bytes. A larger
 *    group would delay its clients. A write that truncates the ledger starts a new group.
 * 3. Small groups go to the write-ahead log first (log/ledger/wal.h).
 * 4. Each repair is a separate transaction. If it fails without changing anything, writes continue.
 * 5. A write that finds the disk full is reported once and retried every KZ_SPACE_RETRY_MS. No
 *    later write overtakes it. After any other failure, all later writes fail too.
 * 6. The thread checks for other processes that read the ledger file every KZ_READERS_CHECK_MS
 *    while it writes, and whenever the disk is full. If such a process has exited, the check lets
 *    LMDB reuse the pages that it was reading.
 */
#ifndef KZ_DISK_LEDGER_WRITER_H
#define KZ_DISK_LEDGER_WRITER_H

#include "node/shell/base/event_inbox.h"
#include "node/shell/base/worker.h"
#include "node/shell/disk/metrics.h"
#include "node/shell/disk/operation_timer.h"

/* The state of the ledger writer. The event loop embeds it in its own state. */
struct kz_ledger_writer {
    struct kz_worker worker;
    struct kz_log *log;
    struct kz_inbox *inbox;
    struct kz_disk_metrics *metrics;
    /* True while the periodic maintenance is pending, which can be a long time if the
     * disk is full. */
    bool is_maintaining;
    struct kz_operation_timer timer;
    uint32_t probe_ms;     /* The duration of the last probe. */
    uint64_t result_index; /* The last entry whose result is durable. */

    /* Only the disk thread accesses the following fields. */
    enum kz_status broken; /* The status of the first write that failed permanently, or KZ_OK. */
    struct kz_readers readers;
    /* The monotonic time of the last check for other processes that read the ledger file. */
    uint64_t readers_checked_ms;
};

void kz_ledger_writer_start(struct kz_ledger_writer *writer, uv_loop_t *loop, struct kz_log *log,
                            struct kz_inbox *inbox, struct kz_disk_metrics *metrics);

/* Stops the disk thread. It first completes the queued writes, unless the disk is full. It then
 * moves the records of the write-ahead log to LMDB. If a write or sync fails during that move, it
 * logs the failure and returns false. */
bool kz_ledger_writer_finish(struct kz_ledger_writer *writer);

/* Queues a repair, which runs in order with the writes. The memory that REQUEST points to must
 * remain unchanged until KZ_EVENT_REPAIRED. */
void kz_ledger_writer_repair(struct kz_ledger_writer *writer,
                             const struct kz_repair_request *request);

/* Queues a job that moves the write-ahead log's records to LMDB. It runs after the writes that are
 * already queued. The job also logs and counts the harmless disk errors (those that lost no data)
 * that have occurred since the previous call. A probe of the disk and the files follows. If it
 * fails, the core gets KZ_EVENT_DISK_FAILED. */
void kz_ledger_writer_maintain(struct kz_ledger_writer *writer);

/* Queues the ledger write REQUEST. The writer takes ownership of the array REQUEST->results. It
 * only borrows REQUEST->batch, which the caller must keep until the event KZ_EVENT_STORED reports
 * that the write is complete. */
void kz_ledger_writer_submit(struct kz_ledger_writer *writer,
                             const struct kz_write_request *request);

#endif
