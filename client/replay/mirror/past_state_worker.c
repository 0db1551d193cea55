/* SPDX-License-Identifier: Apache-2.0 */
/* Runs kz_history_state_open() as a libuv work request. */
#include "client/replay/mirror/past_state_worker.h"

#include "statemachine/base/assert.h"

#include <stdlib.h>

struct history_job {
    uv_work_t work;
    const char *data;
    struct kz_log *log;
    uint64_t at;
    struct kz_history_state state;
    struct kz_error error;
    kz_past_state_callback callback;
    void *context;
};

static void open_state(uv_work_t *work)
{
    struct history_job *job = work->data;
    (void)kz_history_state_open(job->data, job->log, job->at, &job->state, &job->error);
}

static void on_opened(uv_work_t *work, int status)
{
    struct history_job *job = work->data;
    (void)status;
    job->callback(job->context, &job->state, &job->error);
    if (job->state.arena != NULL) kz_history_state_close(&job->state);
    free(job);
}

void kz_past_state_begin(uv_loop_t *loop, const char *data, struct kz_log *log, uint64_t at,
                         kz_past_state_callback callback, void *context)
{
    struct history_job *job = calloc(1, sizeof *job);
    KZ_ASSERT(job != NULL);
    *job = (struct history_job){
        .data = data, .log = log, .at = at, .callback = callback, .context = context};
    job->work.data = job;
    int queued = uv_queue_work(loop, &job->work, open_state, on_opened);
    KZ_ASSERT(queued == 0);
}
