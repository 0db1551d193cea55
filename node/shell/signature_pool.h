/* SPDX-License-Identifier: Apache-2.0 */
/* The thread pool that verifies the signatures of commands before the core receives them. One
 * verification takes about 0.1 ms.
 *
 * Invariant: the core receives the SUBMIT messages of a link in the order in which they arrived. A
 * SUBMIT that follows one that is still being verified therefore also passes through the pool.
 * SUBMITs are assigned to the threads round-robin, and return to the inbox oldest first.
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
    uint32_t next; /* The index of the worker that gets the next SUBMIT. */
    /* The SUBMITs that have not returned to the inbox yet, oldest first. */
    STAILQ_HEAD(checks, signature_job) pending;
    struct kz_inbox *inbox;
    uint8_t cluster[KZ_ID_SIZE];
    uint32_t size; /* The total size in bytes of the SUBMITs in the pool. */
    /* The size in bytes of each link's SUBMITs in the pool, indexed by the link number modulo the
     * array's length. Links that share a slot wait for each other, which is harmless. */
    uint32_t sizes[KZ_SIGNATURE_LINK_SLOTS];
    /* For each slot, the link that closed most recently. Its remaining commands are not verified: a
     * client that reconnects sends them again, and would otherwise wait for both copies. */
    _Atomic kz_link closed[KZ_SIGNATURE_LINK_SLOTS];
};

/* Starts THREADS threads. THREADS must be at least 1, and is capped at KZ_SIGNATURE_THREADS_MAX.
 * CLUSTER is the cluster id that the signatures must cover. */
void kz_signature_pool_start(struct kz_signature_pool *pool, uv_loop_t *loop,
                             struct kz_inbox *inbox, const uint8_t cluster[static KZ_ID_SIZE],
                             uint32_t threads);
void kz_signature_pool_finish(struct kz_signature_pool *pool);

/* Removes the SUBMITs that need verification from the inbox. They return to it later with their
 * verification results. Call this before each step of CORE. */
void kz_signature_pool_take(struct kz_signature_pool *pool, const struct kz_core *core);

/* Returns the CPU time, in seconds, that the pool's threads have used. */
double kz_signature_pool_cpu_seconds(const struct kz_signature_pool *pool);

/* Verifies the signature of the SIZE bytes at RECORD for CLUSTER, and checks the signing time
 * against the wall-clock time NOW_MS. This function has no side effects. */
enum kz_check kz_signature_pool_verify(const uint8_t *record, size_t size,
                                       const uint8_t cluster[static KZ_ID_SIZE], int64_t now_ms);

#endif
