/* SPDX-License-Identifier: Apache-2.0 */
/* The account of a resource that all clients share, such as memory. A holder, usually a client
 * address, has any number of shares of it.
 *
 * A fixed limit per address cannot both stop one visitor and admit the thousands of families behind
 * a mobile operator. An address may therefore use whatever is free. When the resource runs out, the
 * holder that has most of it gives way.
 */
#ifndef KZ_HTTP_SHARES_H
#define KZ_HTTP_SHARES_H

#include <stdint.h>
#include <sys/queue.h>

#define KZ_SHARES_BUCKETS   16384
#define KZ_HOLDER_NAME_SIZE 56

struct kz_share_holder;

/* One use of the resource. Initialize it with zeros, and set `owner`. */
struct kz_resource_share {
    void *owner;
    struct kz_share_holder *holder; /* It is NULL while `amount` is 0. */
    uint64_t amount;
    TAILQ_ENTRY(kz_resource_share) link;
};

/* A holder exists while it has a share. */
struct kz_share_holder {
    char name[KZ_HOLDER_NAME_SIZE];
    uint32_t bucket;
    uint8_t weight; /* Only a fair queue uses it. */
    uint64_t amount;
    TAILQ_HEAD(kz_share_list, kz_resource_share) shares; /* The oldest is first. */
    LIST_ENTRY(kz_share_holder) in_bucket;
    TAILQ_ENTRY(kz_share_holder) link;
};

struct kz_shares {
    uint64_t seed; /* It is random, so that a client cannot choose its bucket. */
    uint64_t total;
    TAILQ_HEAD(kz_holder_list, kz_share_holder) holders;
    LIST_HEAD(kz_holder_bucket, kz_share_holder) buckets[KZ_SHARES_BUCKETS];
};

/* Initializes SHARES, which needs no cleanup once all its shares are released. */
void kz_shares_init(struct kz_shares *shares);

/* Makes SHARE an AMOUNT of the holder NAME. An AMOUNT of 0 releases it. A share keeps its age while
 * its holder stays the same. */
void kz_shares_set(struct kz_shares *shares, struct kz_resource_share *share, const char *name,
                   uint64_t amount);

/* Returns the amount that NAME holds. */
uint64_t kz_shares_held(const struct kz_shares *shares, const char *name);

/* Returns the oldest share of the largest holder. SHARES must not be empty. The cost is linear in
 * the number of holders. */
struct kz_resource_share *kz_shares_victim(const struct kz_shares *shares);

#endif
