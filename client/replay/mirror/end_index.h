/* SPDX-License-Identifier: Apache-2.0 */
/* Limits a mirror to the beginning of the cluster's ledger. */
#ifndef KZ_MIRROR_END_INDEX_H
#define KZ_MIRROR_END_INDEX_H

#include "client/replay/mirror/mirror.h"

/* Makes MIRROR drop the received entries after INDEX, unless that is 0. Call it before the loop
 * runs. Returns the index of the last entry that the mirror already has, which may be higher. */
uint64_t kz_mirror_end_at(struct kz_mirror *mirror, uint64_t index);

#endif
