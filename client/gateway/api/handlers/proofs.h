/* SPDX-License-Identifier: Apache-2.0 */
/* Checkpoints, Merkle tiles and proofs, which anyone can verify with only the nodes' public
 * keys. */
#ifndef KZ_HANDLERS_PROOFS_H
#define KZ_HANDLERS_PROOFS_H

#include "client/gateway/api/call.h"

/* Finds the latest signed checkpoint that can prove the application VIEW. For a waiting
 * application, the checkpoint must also sign the queue positions. Returns the index of the last
 * entry that the checkpoint covers, and writes that entry's time to OUT_TIME. Returns 0 if the
 * application is newer than the checkpoint, or if the time cannot be read. */
uint64_t kz_proofs_last_covered(struct kz_gateway *gateway, const struct kz_application_view *view,
                                int64_t *out_time);

#endif
