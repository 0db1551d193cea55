/* SPDX-License-Identifier: Apache-2.0 */
/* The thread pool that verifies the signatures of commands before the node's core receives them.
 * Clients send commands in SUBMIT messages. One verification takes about 0.1 ms.
 *
 * Invariant: the core receives the SUBMIT messages of a connection in the order in which they
 * arrived. A SUBMIT that follows one that is still being verified therefore also passes through the
 * pool. The messages are assigned to the threads round-robin, and return to the core's event inbox
 * oldest first.
 */
#ifndef KZ_SHELL_SIGNATURE_POOL_H
#define KZ_SHELL_SIGNATURE_POOL_H

#include "node/shell/base/event_inbox.h"
#include "node/shell/base/worker.h"

#define KZ_SIGNATURE_THREADS_MAX 16
#define KZ_SIGNATURE_LINK_SLOTS  4093

struct kz_signature_pool {
    struct kz_worker workers[KZ_SIGNATURE_THREADS_MAX];
    uint32_t count;
    uint32_t next; /* The index of the worker that gets the next message to verify. */
    /* The messages that have not been passed on to the core yet, oldest first. */
    STAILQ_HEAD(checks, signature_job) pending;
    struct kz_inbox *inbox;
    uint8_t cluster[KZ_ID_SIZE];
    _Atomic int64_t clock_held_ms; /* The value of the core's last update. */
    uint32_t size;                 /* The total size in bytes of the messages in the pool. */
    /* For each connection, the total size in bytes of its messages in the pool. The array index
     * (the slot) is the connection's id modulo the array's length. Two connections may share a
     * slot, which at worst delays their messages. */
    uint32_t sizes[KZ_SIGNATURE_LINK_SLOTS];
    /* The id of the most recently closed connection in each slot of `sizes`. The pool does not
     * verify the remaining commands of a closed connection. The client will reconnect and send
     * those commands again, and verifying the old copies would only delay the new ones. */
    _Atomic kz_link closed[KZ_SIGNATURE_LINK_SLOTS];
};

/* Starts THREADS threads. THREADS must be at least 1, and is capped at KZ_SIGNATURE_THREADS_MAX.
 * CLUSTER is the cluster id that the signatures must cover. */
void kz_signature_pool_start(struct kz_signature_pool *pool, uv_loop_t *loop,
                             struct kz_inbox *inbox, const uint8_t cluster[static KZ_ID_SIZE],
                             uint32_t threads);
void kz_signature_pool_finish(struct kz_signature_pool *pool);

/* Takes the SUBMIT messages whose signatures must be verified out of the core's event inbox. They
 * return to it later with their verification results. Call this each time before CORE runs. */
void kz_signature_pool_take(struct kz_signature_pool *pool, const struct kz_core *core);

/* Returns the CPU time, in seconds, that the pool's threads have used. */
double kz_signature_pool_cpu_seconds(const struct kz_signature_pool *pool);

/* Verifies the signature of the SIZE bytes at RECORD for CLUSTER, and checks the signing time
 * against the wall-clock time NOW_MS. This function has no side effects. */
enum kz_check kz_signature_pool_verify(const uint8_t *record, size_t size,
                                       const uint8_t cluster[static KZ_ID_SIZE], int64_t now_ms);

#endif
