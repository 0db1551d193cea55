/* SPDX-License-Identifier: Apache-2.0 */
/* Rebuilds an earlier state (client/replay/history/state_at_entry.h) on libuv's thread pool. */
#ifndef KZ_MIRROR_PAST_STATE_WORKER_H
#define KZ_MIRROR_PAST_STATE_WORKER_H

#include "client/replay/history/state_at_entry.h"

#include <uv.h>

/* The callback that receives the rebuilt STATE. The state is closed afterwards, unless the callback
 * takes ownership by copying the struct and zeroing it. If its `machine` is NULL, ERROR gives the
 * reason. */
typedef void (*kz_history_worker_callback)(void *context, void *data,
                                           struct kz_history_state *state,
                                           const struct kz_error *error);

/* Starts to rebuild the state after the entry AT of LOG, whose directory is DATA. CALLBACK is then
 * called on LOOP with CONTEXT and CALLBACK_DATA. All arguments must remain valid until then. */
void kz_history_worker_begin(uv_loop_t *loop, const char *data, struct kz_log *log, uint64_t at,
                             kz_history_worker_callback callback, void *context,
                             void *callback_data);

#endif
