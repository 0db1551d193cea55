/* SPDX-License-Identifier: Apache-2.0 */
/* What anybody can check with the nodes' keys alone: checkpoints, tiles and proofs. */
#ifndef KZ_HANDLERS_PROOFS_H
#define KZ_HANDLERS_PROOFS_H

#include "client/gateway/api/call.h"

/* Returns: the last entry that a checkpoint vouches for; 0 if the application is later. */
uint64_t kz_published_proven(struct kz_gateway *gateway, const struct kz_application_view *view,
                             int64_t *out_time);

#endif
