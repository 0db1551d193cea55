/* SPDX-License-Identifier: Apache-2.0 */
/* The thread that makes the node's identity, term and vote durable. It is separate from the
 * ledger's writer, so that a vote does not wait behind entries or for free space. */
#ifndef KZ_DISK_VOTE_WRITER_H
#define KZ_DISK_VOTE_WRITER_H

#include "node/shell/base/event_inbox.h"
#include "node/shell/base/worker.h"
#include "node/shell/disk/metrics.h"
#include "node/shell/disk/operation_timer.h"

struct kz_vote_writer {
    struct kz_worker worker; /* The caller must call kz_worker_finish() for it. */
    struct kz_operation_timer timer;
    const char *directory;
    struct kz_inbox *inbox;
    struct kz_disk_metrics *metrics;
};

void kz_vote_writer_start(struct kz_vote_writer *writer, uv_loop_t *loop, const char *directory,
                          struct kz_inbox *inbox, struct kz_disk_metrics *metrics);

/* Queues a write of copies of IDENTITY and VOTE. It ends with KZ_EVENT_VOTE_STORED or
 * KZ_EVENT_DISK_FAILED. */
void kz_vote_writer_submit(struct kz_vote_writer *writer, const struct kz_identity *identity,
                           const struct kz_vote *vote);

#endif
