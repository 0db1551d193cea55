/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the holders of a shared resource in a hash table with chaining. */
#include "client/services/gateway/http/shares.h"

#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

void kz_shares_init(struct kz_shares *shares)
{
    memset(shares, 0, sizeof *shares);
    TAILQ_INIT(&shares->holders);
    ssize_t size = getrandom(&shares->seed, sizeof shares->seed, 0);
    KZ_ASSERT(size == sizeof shares->seed);
}

static uint32_t bucket_of(const struct kz_shares *shares, const char *name)
{
    return (uint32_t)(kz_hash64(name, strlen(name), shares->seed) % KZ_SHARES_BUCKETS);
}

static struct kz_share_holder *find(const struct kz_shares *shares, const char *name)
{
    struct kz_share_holder *holder = LIST_FIRST(&shares->buckets[bucket_of(shares, name)]);

    while (holder != NULL && strcmp(holder->name, name) != 0)
        holder = LIST_NEXT(holder, in_bucket);
    return holder;
}

static struct kz_share_holder *find_or_add(struct kz_shares *shares, const char *name)
{
    struct kz_share_holder *holder = find(shares, name);

    if (holder != NULL) return holder;
    KZ_ASSERT(strlen(name) < KZ_HOLDER_NAME_SIZE);
    holder = kz_allocator_system.allocate(NULL, sizeof *holder);
    memcpy(holder->name, name, strlen(name) + 1);
    holder->bucket = bucket_of(shares, name);
    TAILQ_INIT(&holder->shares);
    LIST_INSERT_HEAD(&shares->buckets[holder->bucket], holder, in_bucket);
    TAILQ_INSERT_TAIL(&shares->holders, holder, link);
    return holder;
}

static void resize(struct kz_shares *shares, struct kz_resource_share *share, uint64_t amount)
{
    KZ_ASSERT(share->amount <= share->holder->amount && share->holder->amount <= shares->total);
    share->holder->amount = share->holder->amount - share->amount + amount;
    shares->total = shares->total - share->amount + amount;
    share->amount = amount;
}

static void release(struct kz_shares *shares, struct kz_resource_share *share)
{
    struct kz_share_holder *holder = share->holder;

    resize(shares, share, 0);
    TAILQ_REMOVE(&holder->shares, share, link);
    share->holder = NULL;
    if (holder->amount > 0) return;
    LIST_REMOVE(holder, in_bucket);
    TAILQ_REMOVE(&shares->holders, holder, link);
    free(holder);
}

void kz_shares_set(struct kz_shares *shares, struct kz_resource_share *share, const char *name,
                   uint64_t amount)
{
    if (share->holder != NULL && (amount == 0 || strcmp(share->holder->name, name) != 0))
        release(shares, share);
    if (amount == 0) return;
    if (share->holder == NULL) {
        share->holder = find_or_add(shares, name);
        TAILQ_INSERT_TAIL(&share->holder->shares, share, link);
    }
    resize(shares, share, amount);
}

uint64_t kz_shares_held(const struct kz_shares *shares, const char *name)
{
    const struct kz_share_holder *holder = find(shares, name);
    return holder == NULL ? 0 : holder->amount;
}

struct kz_resource_share *kz_shares_victim(const struct kz_shares *shares)
{
    const struct kz_share_holder *largest = TAILQ_FIRST(&shares->holders);

    KZ_ASSERT(largest != NULL);
    for (const struct kz_share_holder *next = largest; next != NULL; next = TAILQ_NEXT(next, link))
        if (next->amount > largest->amount) largest = next;
    return TAILQ_FIRST(&largest->shares);
}
