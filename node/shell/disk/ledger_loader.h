/* SPDX-License-Identifier: Apache-2.0 */
/* The threads that read the ledger for the core. One thread loads entries and their results. The
 * other hashes the ledger and the positions for checkpoints. It reads the whole ledger for the
 * first checkpoint after a start, and afterwards only the new entries. */
#ifndef KZ_DISK_LEDGER_LOADER_H
#define KZ_DISK_LEDGER_LOADER_H

#include "log/merkle/tree.h"
#include "node/shell/base/event_inbox.h"
#include "node/shell/base/worker.h"

struct kz_loader {
    /* The thread that loads entries. The caller must finish both this worker and `hasher`. */
    struct kz_worker worker;
    struct kz_worker hasher;
    struct kz_tree tree; /* The ledger's Merkle tree. Only the hasher thread uses it. */
    struct kz_log *log;
    struct kz_inbox *inbox;
    uint64_t failures;
};

void kz_loader_start(struct kz_loader *loader, uv_loop_t *loop, struct kz_log *log,
                     struct kz_inbox *inbox);

void kz_loader_submit(struct kz_loader *loader, const struct kz_load_request *request);

/* Computes the hashes of REQUEST on the hasher thread, and takes ownership of the memory that
 * REQUEST points to. KZ_EVENT_HASHED delivers the result. */
void kz_loader_hash(struct kz_loader *loader, const struct kz_hash_request *request);

#endif
