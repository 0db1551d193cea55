/* SPDX-License-Identifier: Apache-2.0 */
/* Passes the index at which a mirror ends to its receiver. */
#include "client/replay/mirror/end_index.h"

#include "client/replay/mirror/mirror_internal.h"

uint64_t kz_mirror_end_at(struct kz_mirror *mirror, uint64_t index)
{
    mirror->receiver.end_index = index;
    return mirror->receiver.last == NULL ? 0 : kz_batch_end(mirror->receiver.last) - 1;
}
