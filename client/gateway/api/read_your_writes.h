/* SPDX-License-Identifier: Apache-2.0 */
/* Waits until an entry is in the gateway's own copy, and not for ever. */
#ifndef KZ_API_READ_YOUR_WRITES_H
#define KZ_API_READ_YOUR_WRITES_H

#include "client/gateway/api/gateway.h"

/* Calls DONE once with DATA: with true as soon as the entry INDEX is applied, at once if it is
 * already; with false when that takes too long. */
void kz_await_entry(struct kz_gateway *gateway, uint64_t index,
                    void (*done)(void *data, bool is_there), void *data);

/* The same for the entry that the cluster has just written, as OUTCOME says. The copy may be of
 * another ledger, which the nodes had before they were put back from a backup. Then it may have
 * somebody else's entry there, and DONE is called with false. */
void kz_await_written(struct kz_gateway *gateway, const struct kezek_outcome *outcome,
                      void (*done)(void *data, bool is_there), void *data);

/* The same for the entry INDEX that a client says it has seen. If the cluster's ledger ends before
 * that, the client has seen another one, and all that there is will do. */
void kz_await_seen(struct kz_gateway *gateway, uint64_t index,
                   void (*done)(void *data, bool is_there), void *data);

#endif
