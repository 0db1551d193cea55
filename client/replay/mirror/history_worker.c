/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/mirror/history_worker.h"

#include "statemachine/base/assert.h"

#include <stdlib.h>

struct recall {
    uv_work_t work;
    const char *data;
    struct kz_log *log;
    uint64_t at;
    struct kz_history_state state;
    struct kz_error error;
    kz_recall_callback callback;
    void *context;
    void *its_data;
};

static void open_state(uv_work_t *work)
{
    struct recall *recall = work->data;
    (void)kz_history_state_open(recall->data, recall->log, recall->at, &recall->state,
                                &recall->error);
}

static void on_opened(uv_work_t *work, int status)
{
    struct recall *recall = work->data;
    (void)status;
    recall->callback(recall->context, recall->its_data, &recall->state, &recall->error);
    if (recall->state.arena != NULL) kz_history_state_close(&recall->state);
    free(recall);
}

void kz_history_worker_begin(uv_loop_t *loop, const char *data, struct kz_log *log, uint64_t at,
                             kz_recall_callback callback, void *context, void *its_data)
{
    struct recall *recall = calloc(1, sizeof *recall);
    KZ_ASSERT(recall != NULL);
    *recall = (struct recall){.data = data,
                              .log = log,
                              .at = at,
                              .callback = callback,
                              .context = context,
                              .its_data = its_data};
    recall->work.data = recall;
    int queued = uv_queue_work(loop, &recall->work, open_state, on_opened);
    KZ_ASSERT(queued == 0);
}
