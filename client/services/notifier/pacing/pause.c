/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when a service is paused, probed and resumed. */
#include "client/services/notifier/pacing/pause.h"

#include "statemachine/base/assert.h"

#include <stdio.h>

#define BACKOFF_FIRST_MS 1000
#define BACKOFF_MAX_MS   600000
/* The longest delay that a series of bad recipients can put before each other message. */
#define UNCLEAR_MAX_MS    60000
#define UNCLEAR_COUNT_MAX 3
#define PROBE_HUNG_MS     30000
/* An account's count of failed logins is reset only after a period without any. */
#define LOGIN_FIRST_MS 60000
#define LOGIN_LATER_MS 3600000

uint64_t kz_backoff_ms(unsigned earlier_count)
{
    uint64_t wait_ms = BACKOFF_FIRST_MS;

    for (unsigned i = 0; i < earlier_count && wait_ms < BACKOFF_MAX_MS; i++)
        wait_ms *= 2;
    return wait_ms < BACKOFF_MAX_MS ? wait_ms : BACKOFF_MAX_MS;
}

static void wait_until(struct kz_backoff *backoff, uint64_t until_ms)
{
    if (until_ms > backoff->until_ms) backoff->until_ms = until_ms;
}

static void back_off(struct kz_backoff *backoff, uint64_t max_ms, uint64_t now_ms)
{
    uint64_t wait_ms = kz_backoff_ms(backoff->failures++);

    wait_until(backoff, now_ms + (wait_ms < max_ms ? wait_ms : max_ms));
}

bool kz_pause_allows(const struct kz_pause *pause, bool is_retry, uint64_t now_ms)
{
    return now_ms >= pause->all.until_ms && now_ms >= pause->probe_until_ms &&
           (!is_retry || now_ms >= pause->retries.until_ms);
}

struct kz_attempt kz_pause_begin_attempt(struct kz_pause *pause, bool is_retry, uint64_t now_ms)
{
    KZ_ASSERT(kz_pause_allows(pause, is_retry, now_ms));
    if (pause->is_paused) pause->probe_until_ms = now_ms + PROBE_HUNG_MS;
    return (struct kz_attempt){.is_retry = is_retry, .is_probe = pause->is_paused};
}

static void note_failure(struct kz_pause *pause, struct kz_attempt attempt,
                         const struct kz_delivery *delivery, uint64_t now_ms)
{
    bool is_certain = delivery->fault != KZ_FAULT_UNCLEAR;

    if (!is_certain && !attempt.is_retry) pause->unclear_count++;
    if (!is_certain && !pause->is_paused && pause->unclear_count < UNCLEAR_COUNT_MAX) return;
    wait_until(&pause->all, now_ms + delivery->retry_after_s * UINT64_C(1000));
    /* The messages that were in flight when the pause began count as one failure. */
    if (pause->is_paused && !attempt.is_probe) return;
    pause->is_paused = true;
    pause->is_certain = is_certain;
    (void)snprintf(pause->reason, sizeof pause->reason, "%s",
                   delivery->reason == NULL ? "unknown" : delivery->reason);
    if (delivery->fault == KZ_FAULT_LOGIN) {
        wait_until(&pause->all,
                   now_ms + (pause->has_login_failed ? LOGIN_LATER_MS : LOGIN_FIRST_MS));
        pause->has_login_failed = true;
    }
    back_off(&pause->retries, BACKOFF_MAX_MS, now_ms);
    if (is_certain || !attempt.is_retry)
        back_off(&pause->all, is_certain ? BACKOFF_MAX_MS : UNCLEAR_MAX_MS, now_ms);
}

void kz_pause_end_attempt(struct kz_pause *pause, struct kz_attempt attempt,
                          const struct kz_delivery *delivery, uint64_t now_ms)
{
    bool is_accepted = delivery->result == KZ_DELIVERY_ACCEPTED;

    if (attempt.is_probe) pause->probe_until_ms = 0;
    if (is_accepted) pause->unclear_count = 0;
    if (delivery->result == KZ_DELIVERY_RETRY && delivery->fault != KZ_FAULT_RECIPIENT) {
        if (delivery->fault != KZ_FAULT_UNTRIED) note_failure(pause, attempt, delivery, now_ms);
    } else if (attempt.is_probe && (is_accepted || pause->is_certain)) {
        /* Another message may have received a Retry-After in the meantime. */
        *pause = (struct kz_pause){.all.until_ms = pause->all.until_ms};
    }
}

void kz_pause_skip_wait(struct kz_pause *pause)
{
    pause->all = pause->retries = (struct kz_backoff){0};
    pause->probe_until_ms = 0;
}
