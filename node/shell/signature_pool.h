/* SPDX-License-Identifier: Apache-2.0 */
/* The threads that check the signatures of commands, before the core sees them. One signature takes
 * a tenth of a millisecond.
 *
 * Invariant: the core gets the SUBMITs of a link in the order of their coming. So those behind one
 * that is checked go through the threads too. SUBMITs are given to the threads in turn, and the
 * oldest one is told first. */
#ifndef KZ_SHELL_SIGNATURE_POOL_H
#define KZ_SHELL_SIGNATURE_POOL_H

#include "node/shell/base/event_inbox.h"
#include "node/shell/base/worker.h"

#define KZ_CHECKERS_MAX    16
#define KZ_CHECKERS_PLACES 4093

struct kz_signature_pool {
    struct kz_worker workers[KZ_CHECKERS_MAX];
    uint32_t count;
    uint32_t next;                    /* whose turn it is to get a SUBMIT */
    STAILQ_HEAD(checks, check) given; /* and not told yet, the oldest first */
    struct kz_inbox *inbox;
    uint8_t cluster[KZ_ID_SIZE];
    uint32_t size; /* bytes of all SUBMITs here, … */
    /* … and of those of a link. Links that share a place wait for each other, which harms nobody.
     */
    uint32_t sizes[KZ_CHECKERS_PLACES];
    /* The last link of each place that closed. What it sent is not checked any more: a client who
     * comes again sends it again, and would wait for both. */
    _Atomic kz_link closed[KZ_CHECKERS_PLACES];
};

/* CLUSTER: what signatures name. THREADS: how many, from 1; KZ_CHECKERS_MAX at most. */
void kz_signature_pool_start(struct kz_signature_pool *checker, uv_loop_t *loop,
                             struct kz_inbox *inbox, const uint8_t cluster[static KZ_ID_SIZE],
                             uint32_t threads);
void kz_signature_pool_finish(struct kz_signature_pool *checker);

/* Before a step of CORE: takes the SUBMITs that have to be checked out of the inbox. They come back
 * with their verdicts. */
void kz_signature_pool_take(struct kz_signature_pool *checker, const struct kz_core *core);

/* CPU seconds that the threads used. */
double kz_signature_pool_cpu_seconds(const struct kz_signature_pool *checker);

/* Returns: what the signature of the SIZE bytes at RECORD is worth in CLUSTER at the real time
 * NOW_MS. Pure. */
enum kz_check kz_signature_pool_verify(const uint8_t *record, size_t size,
                                       const uint8_t cluster[static KZ_ID_SIZE], int64_t now_ms);

#endif
