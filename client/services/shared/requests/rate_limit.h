/* SPDX-License-Identifier: Apache-2.0 */
/* Rate limits with fixed time windows. Each limit is counted separately for each subject, such as a
 * client address, a child, an application or a staff device. */
#ifndef KZ_REQUESTS_RATE_LIMIT_H
#define KZ_REQUESTS_RATE_LIMIT_H

#include <stddef.h>
#include <stdint.h>

enum kz_limit {
    KZ_LIMIT_APPLICATIONS_OF_CHILD,
    KZ_LIMIT_APPLICATIONS_OF_ADDRESS,
    /* Refusals by the population register, per child, per parent, and per address or partner. */
    KZ_LIMIT_REFUSALS_OF_CHILD,
    KZ_LIMIT_REFUSALS_OF_PARENT,
    KZ_LIMIT_REFUSALS_OF_SENDER,
    KZ_LIMIT_CLAIMS, /* Refused attempts to claim a kindergarten place, per application. */
    /* Failed lookups of a child's identity number. They are counted for each caller, to prevent
       guessing. */
    KZ_LIMIT_MISSES,
    KZ_LIMIT_PSEUDONYMS, /* Pseudonyms computed for an administrator or a partner. */
    /* Messages that ask a family to confirm an address, per address and per application. */
    KZ_LIMIT_CONFIRMATIONS,
    KZ_LIMIT_UNKNOWN_LINKS,      /* Links that belong to no invitation, per address. */
    KZ_LIMIT_CHANGES,            /* Commands other than claims, per family. */
    KZ_LIMIT_CHANGES_OF_NETWORK, /* The same for all families of one network. */
    KZ_LIMIT_CONTACT_CHANGES,    /* Changes of addresses and contacts, per family or token. */
    KZ_LIMIT_REFUSED_COMMANDS,   /* Signed commands that the cluster refused, per staff key. */
    KZ_LIMIT_REFUSED_ENTRIES,    /* Refused entries of all families together. */
    KZ_LIMIT_PRIORITY_CLAIMS,    /* Claims that bypass the queue of requests, per application. */
    KZ_LIMIT_PRIORITY_CLAIMS_OF_NETWORK,
    /* These two count the different families that have presented their code from a network. */
    KZ_LIMIT_VISITS_OF_FAMILY,
    KZ_LIMIT_FAMILIES_OF_NETWORK,
    KZ_LIMIT_LOOKUPS,           /* Pseudonyms for single identity numbers, per key or address. */
    KZ_LIMIT_SCARCE_PSEUDONYMS, /* Pseudonyms while few are left, per partner or network. */
    /* Requests of one network that wait: retries for the cluster, and others for the mirror or the
       notifier. Each is refunded when it ends. */
    KZ_LIMIT_RETRY_WAITS,
    KZ_LIMIT_MIRROR_WAITS,
    KZ_LIMIT_NOTIFIER_WAITS,
    KZ_LIMIT_FEED_WAITS, /* Per key. It is refunded when the request ends. */
    KZ_LIMIT_END,
};

struct kz_rate_limit;

struct kz_rate_limit *kz_rate_limit_create(void);
void kz_rate_limit_destroy(struct kz_rate_limit *limits);

/* Replaces the default maximum of LIMIT with COUNT per window. */
void kz_rate_limit_set_max(struct kz_rate_limit *limits, enum kz_limit limit, uint32_t count);

/* Returns the maximum number of uses per window. */
uint32_t kz_rate_limit_max(const struct kz_rate_limit *limits, enum kz_limit limit);

/* Tries to count TIMES uses against LIMIT for SUBJECT. If all of them fit within the limit, counts
 * them and returns 0. If they do not, counts none of them, and returns the milliseconds until the
 * subject's count is reset. */
uint32_t kz_rate_limit_take(struct kz_rate_limit *limits, enum kz_limit limit, const void *subject,
                            size_t size, uint32_t times, uint64_t now_ms);

/* Returns the uses that are counted for SUBJECT. To enforce a limit, use kz_rate_limit_take(). */
uint32_t kz_rate_limit_used(const struct kz_rate_limit *limits, enum kz_limit limit,
                            const void *subject, size_t size, uint64_t now_ms);

/* Refunds one use that was counted for SUBJECT at TAKEN_MS, unless a new window has begun since. */
void kz_rate_limit_refund(struct kz_rate_limit *limits, enum kz_limit limit, const void *subject,
                          size_t size, uint64_t taken_ms);

#endif
