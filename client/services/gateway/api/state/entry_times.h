/* SPDX-License-Identifier: Apache-2.0 */
/* The times of the entries that proofs and checkpoints refer to. */
#ifndef KZ_API_ENTRY_TIMES_H
#define KZ_API_ENTRY_TIMES_H

#include "client/services/gateway/api/gateway.h"

/* Returns the ledger index as of which the application VIEW can be proved, and writes the time of
 * that entry to OUT_TIME. This is the last index that the latest signed checkpoint covers. For a
 * waiting application, only checkpoints that include the queue positions count.
 *
 * Returns 0 if there is no such checkpoint, if the application was created after it, if the entry
 * is not stored yet, or if its time cannot be read.
 */
uint64_t kz_entry_last_proved(struct kz_gateway *gateway, const struct kz_application_view *view,
                              int64_t *out_time);

/* Returns the timestamp of ledger entry INDEX, or 0 if the entry cannot be read. */
int64_t kz_entry_time(struct kz_gateway *gateway, uint64_t index);

#endif
