/* SPDX-License-Identifier: Apache-2.0 */
/* Works out an earlier state (client/replay/history/state_at_entry.h) on a thread of the loop's
 * pool. */
#ifndef KZ_MIRROR_HISTORY_WORKER_H
#define KZ_MIRROR_HISTORY_WORKER_H

#include "client/replay/history/state_at_entry.h"

#include <uv.h>

/* STATE is closed afterwards, unless the callee keeps it and makes it zero. Without a machine,
 * ERROR says why. */
typedef void (*kz_recall_callback)(void *context, void *data, struct kz_history_state *state,
                                   const struct kz_error *error);

/* Recalls the state after the entry AT of LOG, whose directory is DATA. CALLBACK is called in LOOP
 * with CONTEXT and ITS_DATA. All that is given outlives it. */
void kz_history_worker_begin(uv_loop_t *loop, const char *data, struct kz_log *log, uint64_t at,
                             kz_recall_callback callback, void *context, void *its_data);

#endif
