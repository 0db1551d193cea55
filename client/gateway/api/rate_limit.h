/* SPDX-License-Identifier: Apache-2.0 */
/* How often somebody did something in a while: an address, a child, a code, a device. */
#ifndef KZ_API_RATE_LIMIT_H
#define KZ_API_RATE_LIMIT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum kz_limit {
    KZ_LIMIT_APPLICATIONS_OF_CHILD,
    KZ_LIMIT_APPLICATIONS_OF_ADDRESS,
    KZ_LIMIT_CLAIMS,     /* of an application */
    KZ_LIMIT_MISSES,     /* identity numbers that were another child's, by a code or a device */
    KZ_LIMIT_PSEUDONYMS, /* told to an administrator or a partner */
    KZ_LIMIT_QUESTIONS, /* whether an address is really somebody's: to it, and for an application */
    KZ_LIMIT_END,
};

struct kz_rate_limit;

struct kz_rate_limit *kz_rate_limit_create(void);
void kz_rate_limit_destroy(struct kz_rate_limit *limits);

/* Allows COUNT times instead of the usual number. */
void kz_rate_limit_allow(struct kz_rate_limit *limits, enum kz_limit limit, uint32_t count);

/* Returns: how many times are allowed. */
uint32_t kz_rate_limit_most(const struct kz_rate_limit *limits, enum kz_limit limit);

/* Counts one more time for the SIZE bytes at WHO. Only what was really answered is counted, so that
 * nobody is kept out because he had to send a request again. */
void kz_rate_limit_count(struct kz_rate_limit *limits, enum kz_limit limit, const void *who,
                         size_t size, uint64_t now_ms);

/* Counts TIMES more times at once, if so many are still allowed. Returns: 0, or how long WHO has to
 * wait until all are allowed again; nothing was counted then. */
uint32_t kz_rate_limit_take(struct kz_rate_limit *limits, enum kz_limit limit, const void *who,
                            size_t size, uint32_t times, uint64_t now_ms);

/* Takes back what was counted once. */
void kz_rate_limit_forgive(struct kz_rate_limit *limits, enum kz_limit limit, const void *who,
                           size_t size, uint64_t now_ms);

/* Returns: how long WHO has to wait until one more time is allowed; 0 when it is. */
uint32_t kz_rate_limit_wait_ms(const struct kz_rate_limit *limits, enum kz_limit limit,
                               const void *who, size_t size, uint64_t now_ms);

#endif
