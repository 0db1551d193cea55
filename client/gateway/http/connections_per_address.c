/* SPDX-License-Identifier: Apache-2.0 */
/* Counts open connections per client address, in a hash table of a fixed size. */
#include "client/gateway/http/connections_per_address.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <string.h>
#include <sys/random.h>

void kz_address_limits_init(struct kz_address_limits *limits, uint16_t count_max)
{
    memset(limits, 0, sizeof *limits);
    limits->count_max = count_max;
    ssize_t size = getrandom(&limits->seed, sizeof limits->seed, 0);
    KZ_ASSERT(size == sizeof limits->seed);
}

bool kz_address_limits_enter(struct kz_address_limits *limits, const char *name,
                             struct kz_address_ticket *ticket)
{
    uint64_t hash = kz_hash64(name, strlen(name), limits->seed);
    uint16_t bucket = (uint16_t)(hash % KZ_ADDRESS_LIMITS_BUCKETS);

    KZ_ASSERT(!ticket->is_counted);
    if (limits->counts[bucket] == limits->count_max) return false;
    limits->counts[bucket]++;
    *ticket = (struct kz_address_ticket){.is_counted = true, .bucket = bucket};
    return true;
}

void kz_address_limits_leave(struct kz_address_limits *limits, struct kz_address_ticket *ticket)
{
    if (!ticket->is_counted) return;
    KZ_ASSERT(limits->counts[ticket->bucket] > 0);
    limits->counts[ticket->bucket]--;
    ticket->is_counted = false;
}
