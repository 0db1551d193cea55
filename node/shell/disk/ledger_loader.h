/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the ledger for the core. One thread loads entries and their results. Another one hashes the
 * ledger and the positions for checkpoints: after a start it reads the leaves of the whole ledger,
 * later only those that came since. */
#ifndef KZ_DISK_LEDGER_LOADER_H
#define KZ_DISK_LEDGER_LOADER_H

#include "log/merkle/tree.h"
#include "node/shell/base/event_inbox.h"
#include "node/shell/base/worker.h"

struct kz_loader {
    struct kz_worker worker; /* finish both */
    struct kz_worker hasher;
    struct kz_tree tree; /* the hasher's */
    struct kz_log *log;
    struct kz_inbox *inbox;
    uint64_t failures;
};

void kz_loader_start(struct kz_loader *loader, uv_loop_t *loop, struct kz_log *log,
                     struct kz_inbox *inbox);

void kz_loader_give(struct kz_loader *loader, const struct kz_load_order *order);

/* Has ORDER carried out, and takes over what it points to: KZ_EVENT_HASHED gives the hashes. */
void kz_loader_hash(struct kz_loader *loader, const struct kz_hash_order *order);

#endif
