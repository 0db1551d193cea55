/* SPDX-License-Identifier: Apache-2.0 */
/* Read-your-writes consistency. These functions wait, with a timeout, until the gateway's mirror
 * has applied an entry. */
#ifndef KZ_API_READ_YOUR_WRITES_H
#define KZ_API_READ_YOUR_WRITES_H

#include "client/gateway/api/gateway.h"

/* Calls DONE once with DATA. IS_APPLIED is true if entry INDEX was applied, and false if the wait
 * timed out. If the entry is already applied, DONE is called before this function returns. */
void kz_await_entry(struct kz_gateway *gateway, uint64_t index,
                    void (*done)(void *data, bool is_applied), void *data);

/* Like kz_await_entry(), for the entry that the cluster has just acknowledged in OUTCOME. If the
 * cluster was restored from a backup, the mirror may hold a different entry at that index. In that
 * case DONE is called with false. */
void kz_await_written(struct kz_gateway *gateway, const struct kezek_outcome *outcome,
                      void (*done)(void *data, bool is_applied), void *data);

/* Like kz_await_entry(), for an INDEX that an HTTP client says it has seen. If the cluster's ledger
 * ends before INDEX, for example after a restore from a backup, that entry may never arrive. The
 * function then waits only for the cluster's last entry. */
void kz_await_seen(struct kz_gateway *gateway, uint64_t index,
                   void (*done)(void *data, bool is_applied), void *data);

#endif
