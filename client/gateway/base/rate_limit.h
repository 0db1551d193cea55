/* SPDX-License-Identifier: Apache-2.0 */
/* Rate limits with fixed time windows. Each limit is counted separately for each subject, such as a
 * client address, a child, an application or a staff device. */
#ifndef KZ_API_RATE_LIMIT_H
#define KZ_API_RATE_LIMIT_H

#include <stdbool.h>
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
    /* Failed lookups of a child's identity number. They are counted for each application and for
     * each staff key, to prevent guessing. */
    KZ_LIMIT_MISSES,
    KZ_LIMIT_PSEUDONYMS, /* Pseudonyms computed for an administrator or a partner. */
    /* Messages that ask a family to confirm an address, per address and per application. */
    KZ_LIMIT_CONFIRMATIONS,
    KZ_LIMIT_UNKNOWN_LINKS, /* Links that belong to no invitation, per address. */
    KZ_LIMIT_END,
};

struct kz_rate_limit;

struct kz_rate_limit *kz_rate_limit_create(void);
void kz_rate_limit_destroy(struct kz_rate_limit *limits);

/* Replaces the default maximum of LIMIT with COUNT per window. */
void kz_rate_limit_set_max(struct kz_rate_limit *limits, enum kz_limit limit, uint32_t count);

/* Returns the maximum number of uses per window. */
uint32_t kz_rate_limit_max(const struct kz_rate_limit *limits, enum kz_limit limit);

/* Counts one use against LIMIT for SUBJECT, which is SIZE bytes that identify, for example, a
 * client. Call this only for a request that was actually processed. If unprocessed attempts were
 * counted too, a client could lock itself out by retrying. */
void kz_rate_limit_count(struct kz_rate_limit *limits, enum kz_limit limit, const void *subject,
                         size_t size, uint64_t now_ms);

/* Tries to count TIMES uses against LIMIT for SUBJECT. If all of them fit within the limit, counts
 * them and returns 0. If they do not, counts none of them, and returns the milliseconds until the
 * subject's count is reset. */
uint32_t kz_rate_limit_take(struct kz_rate_limit *limits, enum kz_limit limit, const void *subject,
                            size_t size, uint32_t times, uint64_t now_ms);

/* Refunds one use that was counted for SUBJECT. */
void kz_rate_limit_refund(struct kz_rate_limit *limits, enum kz_limit limit, const void *subject,
                          size_t size, uint64_t now_ms);

/* Returns the milliseconds that SUBJECT must wait before its next use, or 0 if it need not wait. */
uint32_t kz_rate_limit_wait_ms(const struct kz_rate_limit *limits, enum kz_limit limit,
                               const void *subject, size_t size, uint64_t now_ms);

#endif
