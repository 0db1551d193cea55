/* SPDX-License-Identifier: Apache-2.0 */
/* Checkpoints, Merkle tiles and proofs, which anyone can verify with only the nodes' public
 * keys. */
#ifndef KZ_HANDLERS_PROOFS_H
#define KZ_HANDLERS_PROOFS_H

#include "client/gateway/api/call.h"

/* Returns the index of the last ledger entry that the latest signed checkpoint covers, and writes
 * that entry's time to OUT_TIME. If the application VIEW is waiting, it uses the latest checkpoint
 * that also signs the queue positions. Returns 0 if the application is newer than the checkpoint,
 * or if the time cannot be read. */
uint64_t kz_proofs_last_covered(struct kz_gateway *gateway, const struct kz_application_view *view,
                                int64_t *out_time);

#endif
