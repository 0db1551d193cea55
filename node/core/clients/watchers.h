/* SPDX-License-Identifier: Apache-2.0 */
/* WATCH: a client is sent every applied entry with its result, from an index on. */
#ifndef KZ_CLIENTS_WATCHERS_H
#define KZ_CLIENTS_WATCHERS_H

#include "client/common/protocol/frame.h"
#include "node/core/ledger/storage_requests.h"

struct kz_link_state;

void kz_watchers_take(struct kz_core *core, struct kz_link_state *link,
                      const struct kz_frame *frame);
void kz_watchers_on_loaded(struct kz_core *core, const struct kz_load_underway *load,
                           struct kz_batch *batch, const uint8_t *results);
void kz_watchers_run(struct kz_core *core);

#endif
