/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the core's writes durable on a thread of its own.
 *
 * Invariants:
 * 1. Writes reach the ledger in the order of their tickets.
 * 2. Group commit: all that wait and drop nothing go into one transaction (one fdatasync), until
 *    they have KZ_WRITE_GROUP_SIZE bytes. A larger group would keep its clients waiting.
 * 3. Small groups stand in the ledger's journal first (log/ledger/wal.h).
 * 4. A repair is a transaction of its own; when it fails without having changed anything, the
 *    writes go on.
 * 5. A write that found the disk full is reported once and tried again each KZ_SPACE_RETRY_MS;
 *    nothing overtakes it. After any other failure every later write fails too.
 * 6. Who reads the ledger's file is looked at each KZ_READERS_LOOK_MS while something is written,
 *    and whenever the disk is full: pages that an ended process held are room. */
#ifndef KZ_DISK_LEDGER_WRITER_H
#define KZ_DISK_LEDGER_WRITER_H

#include "node/shell/base/event_inbox.h"
#include "node/shell/base/worker.h"
#include "node/shell/disk/metrics.h"

/* The ledger's writer; a part of the loop that it serves. */
struct kz_ledger_writer {
    struct kz_worker worker;
    struct kz_log *log;
    struct kz_inbox *inbox;
    struct kz_disk_figures *figures;
    bool is_settling; /* an order to settle waits: while the disk is full, for long */

    /* The thread's. */
    enum kz_status broken; /* of the first write that was given up, KZ_OK before */
    struct kz_readers readers;
    uint64_t looked_ms; /* when it looked for readers last */
};

void kz_ledger_writer_start(struct kz_ledger_writer *writer, uv_loop_t *loop, struct kz_log *log,
                            struct kz_inbox *inbox, struct kz_disk_figures *figures);

/* Completes the queued writes, unless the disk is full, and moves the write-ahead log's records to
 * LMDB. Returns false if a write or sync failed in this last step, which is logged. */
bool kz_ledger_writer_finish(struct kz_ledger_writer *writer);

/* Repairs in order with the writes. What ORDER points to stays as it is until REPAIRED. */
void kz_ledger_writer_repair(struct kz_ledger_writer *writer, const struct kz_repair_order *order);

/* Moves the write-ahead log's records to LMDB after the queued writes. Logs and counts the failures
 * that the ledger survived since the previous call. */
void kz_ledger_writer_settle(struct kz_ledger_writer *writer);

/* Takes over the order's results; its batch stays the core's, who keeps it until STORED. */
void kz_ledger_writer_give(struct kz_ledger_writer *writer, const struct kz_write_order *order);

#endif
