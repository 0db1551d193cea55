/* SPDX-License-Identifier: Apache-2.0 */
/* Rate limit counters, in hash tables of a fixed size. Each limit has its own table, and each
 * subject (such as an IP address) hashes to one bucket of counters. In a full bucket, a new subject
 * replaces the one with the lowest count. A subject that is near its limit therefore stays counted,
 * however many others make a single request. */
#include "client/services/shared/requests/rate_limit.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#define BUCKETS         16384 /* The number of buckets for each limit. */
#define BUCKET_COUNTERS 4
#define MINUTE_MS       60000u
#define HOUR_MS         (60 * MINUTE_MS)
#define DAY_MS          (24 * HOUR_MS)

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
    [KZ_LIMIT_CHANGES] = {60, HOUR_MS},
    [KZ_LIMIT_CHANGES_OF_NETWORK] = {40000, HOUR_MS},
    [KZ_LIMIT_CONTACT_CHANGES] = {60, HOUR_MS},
    [KZ_LIMIT_REFUSED_COMMANDS] = {6000, MINUTE_MS},
    [KZ_LIMIT_REFUSED_ENTRIES] = {1000, MINUTE_MS},
    [KZ_LIMIT_PRIORITY_CLAIMS] = {30, MINUTE_MS},
    [KZ_LIMIT_PRIORITY_CLAIMS_OF_NETWORK] = {20000, MINUTE_MS},
    [KZ_LIMIT_VISITS_OF_FAMILY] = {1, 10 * MINUTE_MS},
    [KZ_LIMIT_FAMILIES_OF_NETWORK] = {64, 10 * MINUTE_MS},
    [KZ_LIMIT_LOOKUPS] = {3000, HOUR_MS},
    [KZ_LIMIT_SCARCE_PSEUDONYMS] = {100, HOUR_MS},
    [KZ_LIMIT_RETRY_WAITS] = {512, DAY_MS},
    [KZ_LIMIT_MIRROR_WAITS] = {512, DAY_MS},
    [KZ_LIMIT_FEED_WAITS] = {512, DAY_MS},
    [KZ_LIMIT_NOTIFIER_WAITS] = {512, DAY_MS},
};

struct counter {
    uint64_t hash; /* The hash of the rate-limited subject, such as an IP address. */
    uint64_t since_ms;
    uint32_t count;
};

struct kz_rate_limit {
    uint64_t seed;
    struct quota quotas[KZ_LIMIT_END];
    struct counter counters[KZ_LIMIT_END][BUCKETS][BUCKET_COUNTERS];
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

/* Returns the count of COUNTER, which is 0 outside its window. */
static uint32_t count_of(const struct counter *counter, const struct quota *quota, uint64_t now_ms)
{
    return now_ms - counter->since_ms < quota->window_ms ? counter->count : 0;
}

/* Returns the counter of the subject with HASH. If the subject has no counter or its window has
 * ended, returns a new counter with a count of 0. */
static struct counter read_counter(const struct kz_rate_limit *limits, enum kz_limit limit,
                                   uint64_t hash, uint64_t now_ms)
{
    const struct counter *bucket = limits->counters[limit][hash % BUCKETS];

    for (unsigned i = 0; i < BUCKET_COUNTERS; i++)
        if (bucket[i].hash == hash && count_of(&bucket[i], &limits->quotas[limit], now_ms) > 0)
            return bucket[i];
    return (struct counter){.hash = hash, .since_ms = now_ms};
}

static void write_counter(struct kz_rate_limit *limits, enum kz_limit limit, struct counter counter,
                          uint64_t now_ms)
{
    const struct quota *quota = &limits->quotas[limit];
    struct counter *bucket = limits->counters[limit][counter.hash % BUCKETS];
    struct counter *chosen = bucket;

    for (unsigned i = 1; i < BUCKET_COUNTERS && chosen->hash != counter.hash; i++)
        if (bucket[i].hash == counter.hash ||
            count_of(&bucket[i], quota, now_ms) < count_of(chosen, quota, now_ms))
            chosen = &bucket[i];
    *chosen = counter;
}

uint32_t kz_rate_limit_take(struct kz_rate_limit *limits, enum kz_limit limit, const void *subject,
                            size_t size, uint32_t times, uint64_t now_ms)
{
    uint64_t hash = kz_hash64(subject, size, limits->seed);
    struct counter counter = read_counter(limits, limit, hash, now_ms);

    if (counter.count + times > limits->quotas[limit].count)
        return limits->quotas[limit].window_ms - (uint32_t)(now_ms - counter.since_ms);
    counter.count += times;
    write_counter(limits, limit, counter, now_ms);
    return 0;
}

void kz_rate_limit_refund(struct kz_rate_limit *limits, enum kz_limit limit, const void *subject,
                          size_t size, uint64_t taken_ms)
{
    uint64_t hash = kz_hash64(subject, size, limits->seed);
    struct counter counter = read_counter(limits, limit, hash, taken_ms);

    if (counter.count == 0) return;
    counter.count--;
    write_counter(limits, limit, counter, taken_ms);
}

uint32_t kz_rate_limit_used(const struct kz_rate_limit *limits, enum kz_limit limit,
                            const void *subject, size_t size, uint64_t now_ms)
{
    return read_counter(limits, limit, kz_hash64(subject, size, limits->seed), now_ms).count;
}
