/* SPDX-License-Identifier: Apache-2.0 */
/* The ring of the gateway's latest changes. */
#include "client/services/gateway/api/state/recent_changes.h"

#include <string.h>

void kz_recent_changes_add(struct kz_recent_changes *changes, const uint8_t id[static KZ_ID_SIZE],
                           int64_t time)
{
    if (!kz_has_request(id)) return;
    memcpy(changes->items[changes->next].id, id, KZ_ID_SIZE);
    changes->items[changes->next].time = time;
    changes->next = (changes->next + 1) % KZ_RECENT_CHANGES_MAX;
}

int64_t kz_recent_changes_find(const struct kz_recent_changes *changes,
                               const uint8_t id[static KZ_ID_SIZE])
{
    for (size_t i = 0; i < KZ_RECENT_CHANGES_MAX; i++)
        if (memcmp(changes->items[i].id, id, KZ_ID_SIZE) == 0) return changes->items[i].time;
    return 0;
}
