/* SPDX-License-Identifier: Apache-2.0 */
/* A thread that does what would block the loop, and two queues between it and the loop.
 *
 * Invariants:
 * 1. Jobs are done in the order in which they were given, and come back in that order.
 * 2. A job belongs to the worker's thread from kz_worker_give() to `on_done`. Before and after it
 *    belongs to the loop's thread.
 * 3. Jobs given before kz_worker_finish() are done, unless the work gives up because
 *    `is_stopping` is set. */
#ifndef KZ_BASE_WORKER_H
#define KZ_BASE_WORKER_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/queue.h>
#include <uv.h>

struct kz_job;

/* CONTEXT is the worker's. */
typedef void kz_job_step(void *context, struct kz_job *job);

/* The first field of each job. */
struct kz_job {
    STAILQ_ENTRY(kz_job) place;
    kz_job_step *work;    /* on the worker's thread */
    kz_job_step *on_done; /* on the loop's thread, whose the job is again */
};

STAILQ_HEAD(kz_jobs, kz_job);

struct kz_worker {
    const char *name;
    void *context;
    uv_thread_t thread;
    uv_mutex_t mutex;
    uv_cond_t wanted;
    uv_async_t async;
    struct kz_jobs waiting;
    struct kz_jobs taken; /* the thread's next ones: a work may take some over, and frees them */
    struct kz_jobs done;
    atomic_bool is_stopping;
};

/* Starts the thread. When the system has none to give, it ends the process. */
void kz_worker_start(struct kz_worker *worker, uv_loop_t *loop, const char *name, void *context);

/* Waits for the thread's end, tells of the last jobs, and closes the handle: run the loop until it
 * is closed. */
void kz_worker_finish(struct kz_worker *worker);

void kz_worker_give(struct kz_worker *worker, struct kz_job *job, kz_job_step *work,
                    kz_job_step *on_done);

/* For a work that has something to tell before its end: the loop gets JOB, which has `on_done`. */
void kz_worker_done(struct kz_worker *worker, struct kz_job *job);

/* CPU seconds that the thread used. */
double kz_worker_cpu_seconds(const struct kz_worker *worker);

#endif
