/* SPDX-License-Identifier: Apache-2.0 */
/* The WATCH request, which streams every applied entry and its result to a client, starting at a
 * given index. */
#ifndef KZ_CLIENTS_WATCHERS_H
#define KZ_CLIENTS_WATCHERS_H

#include "client/common/protocol/frame.h"
#include "node/core/ledger/storage_requests.h"

struct kz_link_state;

void kz_watchers_on_watch(struct kz_core *core, struct kz_link_state *link,
                          const struct kz_frame *frame);
void kz_watchers_on_loaded(struct kz_core *core, const struct kz_pending_load *load,
                           struct kz_batch *batch, const uint8_t *results);
void kz_watchers_run(struct kz_core *core);

#endif
