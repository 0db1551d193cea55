/* SPDX-License-Identifier: Apache-2.0 */
/* Rebuilds an earlier state (client/replay/history/state_at_entry.h) on libuv's thread pool. */
#ifndef KZ_MIRROR_PAST_STATE_WORKER_H
#define KZ_MIRROR_PAST_STATE_WORKER_H

#include "client/replay/history/state_at_entry.h"

#include <uv.h>

/* The callback that receives the rebuilt STATE. If the rebuild failed, STATE->machine is NULL and
 * ERROR gives the reason. STATE is freed when the callback returns. To keep it, the callback must
 * copy the struct and then zero *STATE. */
typedef void (*kz_past_state_callback)(void *context, struct kz_history_state *state,
                                       const struct kz_error *error);

/* Starts to rebuild, on the thread pool, the state as of the entry AT of the ledger LOG. DATA is
 * the ledger's data directory. When the rebuild ends, CALLBACK runs on LOOP and receives
 * CONTEXT. All arguments must remain valid until then. */
void kz_past_state_begin(uv_loop_t *loop, const char *data, struct kz_log *log, uint64_t at,
                         kz_past_state_callback callback, void *context);

#endif
