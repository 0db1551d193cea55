/* SPDX-License-Identifier: Apache-2.0 */
/* The circuit breaker of one service. While it is paused, single messages probe the service at
 * growing intervals. It performs no I/O, and its times are on a monotonic clock.
 *
 * Invariants:
 * 1. A failure that may depend on the recipient begins a pause only if the first attempts of
 *    several messages fail in a row.
 * 2. Such a failure of a retry never delays a first attempt.
 */
#ifndef KZ_NOTIFIER_PACING_PAUSE_H
#define KZ_NOTIFIER_PACING_PAUSE_H

#include "client/services/notifier/channels/sender.h"

struct kz_backoff {
    unsigned failures;
    uint64_t until_ms;
};

/* A zeroed struct is not paused. */
struct kz_pause {
    bool is_paused;
    bool is_certain; /* The last failure did not depend on the recipient. */
    bool has_login_failed;
    unsigned unclear_count; /* The first attempts that have failed since the last success. */
    struct kz_backoff all;
    struct kz_backoff retries;
    uint64_t probe_until_ms; /* The time after which the probe in flight counts as hung. */
    char reason[320];
};

struct kz_attempt {
    bool is_retry;
    bool is_probe;
};

/* Returns the delay after a failure that followed EARLIER_COUNT others. */
uint64_t kz_backoff_ms(unsigned earlier_count);

bool kz_pause_allows(const struct kz_pause *pause, bool is_retry, uint64_t now_ms);
struct kz_attempt kz_pause_begin_attempt(struct kz_pause *pause, bool is_retry, uint64_t now_ms);
void kz_pause_end_attempt(struct kz_pause *pause, struct kz_attempt attempt,
                          const struct kz_delivery *delivery, uint64_t now_ms);

/* Lets the next probe begin at once. */
void kz_pause_skip_wait(struct kz_pause *pause);

#endif
