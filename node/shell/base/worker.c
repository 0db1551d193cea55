/* SPDX-License-Identifier: Apache-2.0 */
/* The worker thread. A mutex protects its two queues, and a libuv async handle wakes the loop when
 * jobs are complete. */
#include "node/shell/base/worker.h"

#include "node/shell/base/clocks_and_memory.h"
#include "statemachine/base/assert.h"

#include <pthread.h>

static void run(void *context)
{
    struct kz_worker *worker = context;
    struct kz_job *job;

    pthread_setname_np(pthread_self(), worker->name);
    for (;;) {
        uv_mutex_lock(&worker->mutex);
        while (STAILQ_EMPTY(&worker->waiting) && !worker->is_stopping)
            uv_cond_wait(&worker->wanted, &worker->mutex);
        STAILQ_CONCAT(&worker->taken, &worker->waiting);
        uv_mutex_unlock(&worker->mutex);

        if (STAILQ_EMPTY(&worker->taken)) return; /* The worker is stopping, and no job is left. */
        while ((job = STAILQ_FIRST(&worker->taken)) != NULL) {
            STAILQ_REMOVE_HEAD(&worker->taken, queue_entry);
            job->work(worker->context, job);
            kz_worker_done(worker, job);
        }
    }
}

static void complete_jobs(uv_async_t *async)
{
    struct kz_worker *worker = async->data;
    struct kz_jobs done = STAILQ_HEAD_INITIALIZER(done);
    struct kz_job *job;

    uv_mutex_lock(&worker->mutex);
    STAILQ_CONCAT(&done, &worker->done);
    uv_mutex_unlock(&worker->mutex);
    while ((job = STAILQ_FIRST(&done)) != NULL) {
        STAILQ_REMOVE_HEAD(&done, queue_entry);
        job->on_done(worker->context, job);
    }
}

void kz_worker_start(struct kz_worker *worker, uv_loop_t *loop, const char *name, void *context)
{
    *worker = (struct kz_worker){.name = name, .context = context};
    STAILQ_INIT(&worker->waiting);
    STAILQ_INIT(&worker->taken);
    STAILQ_INIT(&worker->done);
    if (uv_mutex_init(&worker->mutex) != 0 || uv_cond_init(&worker->wanted) != 0 ||
        uv_async_init(loop, &worker->async, complete_jobs) != 0 ||
        uv_thread_create(&worker->thread, run, worker) != 0)
        kz_panic(__FILE__, __LINE__, "cannot create a thread");
    worker->async.data = worker;
}

void kz_worker_finish(struct kz_worker *worker)
{
    uv_mutex_lock(&worker->mutex);
    worker->is_stopping = true;
    uv_cond_signal(&worker->wanted);
    uv_mutex_unlock(&worker->mutex);

    int failed = uv_thread_join(&worker->thread);
    KZ_ASSERT(failed == 0);
    complete_jobs(&worker->async);
    uv_cond_destroy(&worker->wanted);
    uv_mutex_destroy(&worker->mutex);
    uv_close((uv_handle_t *)&worker->async, NULL);
}

/* The thread is signalled after the mutex is released. If it woke earlier, it would only block on
 * the mutex. */
void kz_worker_submit(struct kz_worker *worker, struct kz_job *job, kz_job_callback *work,
                      kz_job_callback *on_done)
{
    *job = (struct kz_job){.work = work, .on_done = on_done};
    uv_mutex_lock(&worker->mutex);
    STAILQ_INSERT_TAIL(&worker->waiting, job, queue_entry);
    uv_mutex_unlock(&worker->mutex);
    uv_cond_signal(&worker->wanted);
}

void kz_worker_done(struct kz_worker *worker, struct kz_job *job)
{
    uv_mutex_lock(&worker->mutex);
    STAILQ_INSERT_TAIL(&worker->done, job, queue_entry);
    uv_mutex_unlock(&worker->mutex);
    uv_async_send(&worker->async);
}

double kz_worker_cpu_seconds(const struct kz_worker *worker)
{
    clockid_t clock;
    return pthread_getcpuclockid(worker->thread, &clock) == 0 ? kz_system_cpu_seconds(clock) : 0;
}
