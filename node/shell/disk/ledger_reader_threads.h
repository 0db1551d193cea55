/* SPDX-License-Identifier: Apache-2.0 */
/* The two threads that read the ledger for the node's core. One reads entries and their stored
 * results. The other computes the two Merkle roots of a checkpoint: the root of the ledger and the
 * root of the queue positions. For the first checkpoint after a start, that thread reads the whole
 * ledger. Afterwards it reads only the new entries. */
#ifndef KZ_DISK_LEDGER_READER_THREADS_H
#define KZ_DISK_LEDGER_READER_THREADS_H

#include "log/merkle/tree.h"
#include "node/shell/base/event_inbox.h"
#include "node/shell/base/worker.h"
#include "node/shell/disk/operation_timer.h"

struct kz_ledger_reader {
    /* The thread that reads entries. The caller must call kz_worker_finish() for both this worker
     * and `hasher`. */
    struct kz_worker worker;
    struct kz_worker hasher;
    struct kz_operation_timer read_timer;
    struct kz_operation_timer hash_timer;
    struct kz_tree tree; /* The ledger's Merkle tree. Only the hasher thread uses it. */
    struct kz_log *log;
    struct kz_inbox *inbox;
    uint64_t failures;
};

void kz_ledger_reader_start(struct kz_ledger_reader *loader, uv_loop_t *loop, struct kz_log *log,
                            struct kz_inbox *inbox);

void kz_ledger_reader_submit(struct kz_ledger_reader *loader,
                             const struct kz_load_request *request);

/* Computes the Merkle roots for a checkpoint on the hasher thread, and takes ownership of the
 * memory that REQUEST points to. The event KZ_EVENT_HASHED delivers the roots. */
void kz_ledger_reader_hash(struct kz_ledger_reader *loader, const struct kz_hash_request *request);

#endif
