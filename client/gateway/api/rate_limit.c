/* SPDX-License-Identifier: Apache-2.0 */
/* Rate limit counters, in hash tables of a fixed size. Each limit has its own table. When two
 * subjects (such as IP addresses) hash to the same slot, the newer one replaces the older one and
 * starts from zero. */
#include "client/gateway/api/rate_limit.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#define SLOTS     65536 /* The number of counters for each limit. */
#define MINUTE_MS 60000u
#define HOUR_MS   (60 * MINUTE_MS)
#define DAY_MS    (24 * HOUR_MS)

struct quota {
    uint32_t count;
    uint32_t window_ms;
};

static const struct quota defaults[KZ_LIMIT_END] = {
    [KZ_LIMIT_APPLICATIONS_OF_CHILD] = {5, DAY_MS},
    [KZ_LIMIT_APPLICATIONS_OF_ADDRESS] = {1000, HOUR_MS},
    [KZ_LIMIT_REFUSALS_OF_CHILD] = {5, DAY_MS},
    [KZ_LIMIT_REFUSALS_OF_PARENT] = {10, DAY_MS},
    [KZ_LIMIT_REFUSALS_OF_SENDER] = {60, HOUR_MS},
    [KZ_LIMIT_CLAIMS] = {20, MINUTE_MS},
    [KZ_LIMIT_MISSES] = {50, DAY_MS},
    [KZ_LIMIT_PSEUDONYMS] = {100000, DAY_MS},
    [KZ_LIMIT_CONFIRMATIONS] = {3, DAY_MS},
    [KZ_LIMIT_UNKNOWN_LINKS] = {60, MINUTE_MS},
};

struct counter {
    uint64_t hash; /* The hash of the rate-limited subject, such as an IP address. */
    uint64_t since_ms;
    uint32_t count;
};

struct kz_rate_limit {
    uint64_t seed;
    struct quota quotas[KZ_LIMIT_END];
    struct counter counters[KZ_LIMIT_END][SLOTS];
};

struct kz_rate_limit *kz_rate_limit_create(void)
{
    struct kz_rate_limit *limits = kz_allocator_system.allocate(NULL, sizeof *limits);
    ssize_t size = getrandom(&limits->seed, sizeof limits->seed, 0);
    /* getrandom(2) never returns a partial result for such a small request. */
    KZ_ASSERT(size == sizeof limits->seed);
    memcpy(limits->quotas, defaults, sizeof defaults);
    return limits;
}

void kz_rate_limit_destroy(struct kz_rate_limit *limits)
{
    free(limits);
}

void kz_rate_limit_set_max(struct kz_rate_limit *limits, enum kz_limit limit, uint32_t count)
{
    limits->quotas[limit].count = count;
}

uint32_t kz_rate_limit_max(const struct kz_rate_limit *limits, enum kz_limit limit)
{
    return limits->quotas[limit].count;
}

/* Returns the counter of the subject with HASH. If the subject has no counter or its window has
 * ended, returns a new counter with a count of 0. */
static struct counter read_counter(const struct kz_rate_limit *limits, enum kz_limit limit,
                                   uint64_t hash, uint64_t now_ms)
{
    const struct counter *counter = &limits->counters[limit][hash % SLOTS];
    bool is_fresh = counter->hash == hash && counter->count > 0 &&
                    now_ms - counter->since_ms < limits->quotas[limit].window_ms;

    return is_fresh ? *counter : (struct counter){.hash = hash, .since_ms = now_ms};
}

void kz_rate_limit_count(struct kz_rate_limit *limits, enum kz_limit limit, const void *subject,
                         size_t size, uint64_t now_ms)
{
    uint64_t hash = kz_hash64(subject, size, limits->seed);
    struct counter counter = read_counter(limits, limit, hash, now_ms);

    counter.count++;
    limits->counters[limit][hash % SLOTS] = counter;
}

uint32_t kz_rate_limit_take(struct kz_rate_limit *limits, enum kz_limit limit, const void *subject,
                            size_t size, uint32_t times, uint64_t now_ms)
{
    uint64_t hash = kz_hash64(subject, size, limits->seed);
    struct counter counter = read_counter(limits, limit, hash, now_ms);

    if (counter.count + times > limits->quotas[limit].count)
        return limits->quotas[limit].window_ms - (uint32_t)(now_ms - counter.since_ms);
    counter.count += times;
    limits->counters[limit][hash % SLOTS] = counter;
    return 0;
}

void kz_rate_limit_refund(struct kz_rate_limit *limits, enum kz_limit limit, const void *subject,
                          size_t size, uint64_t now_ms)
{
    uint64_t hash = kz_hash64(subject, size, limits->seed);
    struct counter counter = read_counter(limits, limit, hash, now_ms);

    if (counter.count == 0) return;
    counter.count--;
    limits->counters[limit][hash % SLOTS] = counter;
}

uint32_t kz_rate_limit_wait_ms(const struct kz_rate_limit *limits, enum kz_limit limit,
                               const void *subject, size_t size, uint64_t now_ms)
{
    uint64_t hash = kz_hash64(subject, size, limits->seed);
    struct counter counter = read_counter(limits, limit, hash, now_ms);

    if (counter.count < limits->quotas[limit].count) return 0;
    return limits->quotas[limit].window_ms - (uint32_t)(now_ms - counter.since_ms);
}
