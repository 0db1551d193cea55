/* SPDX-License-Identifier: Apache-2.0 */
/* Admits bulk requests for pseudonyms in the order in which their senders began to wait. */
#include "client/services/pseudonyms/bulk_share.h"

#include "statemachine/base/assert.h"

#include <string.h>

/* The gateway reads the supply once a second, so it notices a refill up to this much later. */
#define SUPPLY_DELAY_MS 1500
/* How late a sender may return. A browser runs the timers of a hidden tab only once a minute. */
#define GRACE_MS 90000

static void remove_expired(struct kz_bulk_share *share, uint64_t now_ms)
{
    unsigned kept = 0;

    for (unsigned i = 0; i < share->waiter_count; i++)
        if (share->waiters[i].expires_ms > now_ms) share->waiters[kept++] = share->waiters[i];
    share->waiter_count = kept;
}

uint32_t kz_bulk_share_take(struct kz_bulk_share *share, const struct kz_bulk_request *request)
{
    uint64_t needed = KZ_PSEUDONYM_FAMILY_RESERVE + (uint64_t)request->count;
    unsigned position = 0;

    KZ_ASSERT(request->rate > 0);
    remove_expired(share, request->now_ms);
    while (position < share->waiter_count &&
           memcmp(share->waiters[position].sender, request->sender, KZ_HASH_SIZE) != 0)
        needed += share->waiters[position++].count;
    if (request->supply >= needed) {
        if (position < share->waiter_count) share->waiters[position].expires_ms = 0;
        return 0;
    }

    uint64_t wait_ms = (needed - request->supply) * 1000 / request->rate + SUPPLY_DELAY_MS;
    if (position < KZ_BULK_WAITERS_MAX) {
        struct kz_bulk_waiter *waiter = &share->waiters[position];
        memcpy(waiter->sender, request->sender, KZ_HASH_SIZE);
        waiter->count = request->count;
        waiter->expires_ms = request->now_ms + wait_ms + GRACE_MS;
        if (position == share->waiter_count) share->waiter_count++;
    }
    return (uint32_t)wait_ms;
}
