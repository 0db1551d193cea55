/* SPDX-License-Identifier: Apache-2.0 */
/* Interprets a witness's responses, and schedules retries and renewals. */
#include "client/services/gateway/witness/witness.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#define PAUSE_MIN_MS 5000
#define PAUSE_MAX_MS 40000 /* With the request timeout, retries stay less than a minute apart. */
#define RENEWAL_MS   3600000
#define SILENCE_S    86400
/* A mistaken header must not end the submissions for good. */
#define RETRY_AFTER_MAX_S 86400
/* The largest accepted difference between a witness's clock and the gateway's. */
#define CLOCK_TOLERANCE_S 3600

const char *const kz_witness_state_names[KZ_WITNESS_STATE_END] = {
    [KZ_WITNESS_WAITING] = "waiting",
    [KZ_WITNESS_COSIGNED] = "cosigned",
    [KZ_WITNESS_UNREACHABLE] = "unreachable",
    [KZ_WITNESS_UNKNOWN_LOG] = "unknown_log",
    [KZ_WITNESS_UNKNOWN_KEY] = "unknown_key",
    [KZ_WITNESS_INVALID] = "invalid",
    [KZ_WITNESS_AHEAD] = "ahead",
    [KZ_WITNESS_FORK] = "fork",
};

uint64_t kz_witnesses_joint_round_ms(const struct kz_witness *witnesses, unsigned count)
{
    uint64_t joint_ms = 0;

    for (const struct kz_witness *witness = witnesses; witness < witnesses + count; witness++)
        if (witness->state == KZ_WITNESS_COSIGNED && witness->interval_end_ms > joint_ms)
            joint_ms = witness->interval_end_ms;
    return joint_ms;
}

bool kz_witness_is_due(const struct kz_witness *witness, bool has_cosigned, uint64_t now_ms,
                       uint64_t joint_ms)
{
    bool would_miss = now_ms < joint_ms && now_ms + witness->interval_ms > joint_ms;

    if (now_ms < witness->interval_end_ms) return false;
    if (would_miss && witness->interval_end_ms != 0) return false;
    return now_ms >= witness->due_ms || (witness->pause_ms == 0 && !has_cosigned);
}

void kz_witness_begin_interval(struct kz_witness *witness, uint64_t now_ms)
{
    witness->interval_end_ms = now_ms + witness->interval_ms;
}

uint64_t kz_witness_old_size(const struct kz_witness *witness, uint64_t size)
{
    /* A larger old size would only get status 400. For 0, the witness reports its current size. */
    return witness->reported_size <= size ? witness->reported_size : 0;
}

int64_t kz_witness_silent_s(const struct kz_witness *witness, int64_t now_s)
{
    /* A time from a clock that was ahead must not hide the silence until it is reached. */
    return llabs(now_s - witness->silent_since_s);
}

bool kz_witness_is_silent(const struct kz_witness *witness, int64_t now_s)
{
    return kz_witness_silent_s(witness, now_s) >= SILENCE_S;
}

/* ---- Responses ---- */

static enum kz_witness_outcome fail(struct kz_witness *witness, enum kz_witness_state state,
                                    const char *format, ...) __attribute__((format(printf, 3, 4)));

static enum kz_witness_outcome fail(struct kz_witness *witness, enum kz_witness_state state,
                                    const char *format, ...)
{
    va_list arguments;

    if (witness->state == KZ_WITNESS_FORK) return KZ_WITNESS_OUTCOME_FAILED;
    witness->state = state;
    va_start(arguments, format);
    (void)vsnprintf(witness->problem, sizeof witness->problem, format, arguments);
    va_end(arguments);
    return KZ_WITNESS_OUTCOME_FAILED;
}

void kz_witness_set_fork(struct kz_witness *witness)
{
    (void)fail(witness, KZ_WITNESS_FORK,
               "the witness has seen a history that this ledger does not continue; entries were "
               "lost or changed");
}

/* Delays the retry of a failed WITNESS by the PAUSE_S that it asked for. */
static void delay_retry(struct kz_witness *witness, int64_t pause_s, struct kz_witness_time now)
{
    if (pause_s > RETRY_AFTER_MAX_S) pause_s = RETRY_AFTER_MAX_S;
    uint64_t due_ms = now.monotonic_ms + 1000 * (uint64_t)pause_s;

    if (due_ms > witness->due_ms) witness->due_ms = due_ms;
    witness->retry_time_s = now.wall_s + pause_s;
    if (witness->state == KZ_WITNESS_UNREACHABLE || witness->state == KZ_WITNESS_WAITING)
        (void)fail(witness, KZ_WITNESS_UNREACHABLE,
                   "the witness asked for a pause of %" PRId64 " seconds; if this recurs, give it "
                   "a longer interval",
                   pause_s);
}

void kz_witness_resume(struct kz_witness *witness, struct kz_witness_time now)
{
    int64_t elapsed_s = now.wall_s - witness->silent_since_s;
    uint64_t elapsed_ms = elapsed_s > 0 ? 1000 * (uint64_t)elapsed_s : 0;

    if (witness->retry_time_s > now.wall_s) {
        witness->pause_ms = PAUSE_MIN_MS;
        delay_retry(witness, witness->retry_time_s - now.wall_s, now);
    } else if (witness->state == KZ_WITNESS_WAITING && witness->cosigned_size > 0 &&
               elapsed_ms < witness->interval_ms) {
        witness->state = KZ_WITNESS_COSIGNED;
        witness->interval_end_ms = now.monotonic_ms + witness->interval_ms - elapsed_ms;
    }
}

static enum kz_witness_outcome take_cosignature(struct kz_witness *witness,
                                                const struct kz_witness_response *response,
                                                int64_t now_s, struct kz_cosignature *out)
{
    struct kz_cosignature cosignature;

    if (!kz_cosignature_read_response(response->body, response->body_size, response->checkpoint,
                                      &witness->key, &cosignature))
        return fail(witness, KZ_WITNESS_INVALID,
                    "the response has no valid cosignature by the configured key; compare the "
                    "verifier key and the URL with the witness's operator");
    witness->reported_size = response->checkpoint->size;
    if (cosignature.time_s < now_s - CLOCK_TOLERANCE_S ||
        cosignature.time_s > now_s + CLOCK_TOLERANCE_S)
        return fail(witness, KZ_WITNESS_INVALID,
                    "the clocks of the witness and the gateway differ by more than an hour");
    witness->state = KZ_WITNESS_COSIGNED;
    witness->problem[0] = '\0';
    witness->cosigned_size = response->checkpoint->size;
    witness->cosigned_time_s = cosignature.time_s;
    witness->silent_since_s = now_s;
    *out = cosignature;
    return KZ_WITNESS_OUTCOME_COSIGNED;
}

/* Handles status 409, whose body is the size of the witness's tree. */
static enum kz_witness_outcome take_conflict(struct kz_witness *witness,
                                             const struct kz_witness_response *response)
{
    struct kz_proof_reader reader = {response->body, response->body + response->body_size, false};
    uint64_t size = response->checkpoint->size;
    uint64_t reported = kz_proof_reader_number(&reader);

    kz_proof_reader_skip(&reader, "\n");
    bool is_size = !reader.failed && reader.next == reader.end;
    if (is_size && reported == size && response->old_size == size) {
        /* The witness has a tree of the same size, so it must have another root. */
        kz_witness_set_fork(witness);
        return KZ_WITNESS_OUTCOME_FAILED;
    }
    if (!is_size || reported == response->old_size)
        return fail(witness, KZ_WITNESS_INVALID, "status 409 came without another tree size");
    witness->reported_size = reported;
    if (reported <= size && response->may_repeat) return KZ_WITNESS_OUTCOME_REPEAT;
    return fail(witness, KZ_WITNESS_AHEAD,
                "the witness has received another checkpoint, of %" PRIu64 " entries", reported);
}

static enum kz_witness_outcome take_refusal(struct kz_witness *witness,
                                            const struct kz_witness_response *response)
{
    switch (response->status) {
    case 0: return fail(witness, KZ_WITNESS_UNREACHABLE, "no response: %s", response->failure);
    case 403:
        return fail(witness, KZ_WITNESS_UNKNOWN_KEY,
                    "the witness does not accept the log key (status 403); its operator must add "
                    "the log's verifier key");
    case 404:
        return fail(witness, KZ_WITNESS_UNKNOWN_LOG,
                    "the witness does not know the origin (status 404); its operator must add the "
                    "log, or the URL is wrong");
    case 407:
        return fail(witness, KZ_WITNESS_UNREACHABLE,
                    "the outbound proxy does not accept the login (status 407)");
    case 422: kz_witness_set_fork(witness); return KZ_WITNESS_OUTCOME_FAILED;
    default: break;
    }
    if (response->status >= 500 || response->status == 429 || response->status == 408)
        return fail(witness, KZ_WITNESS_UNREACHABLE, "the witness is unavailable (status %u)",
                    response->status);
    return fail(witness, KZ_WITNESS_INVALID,
                "the witness rejected the request (status %u); check its URL", response->status);
}

enum kz_witness_outcome kz_witness_take_response(struct kz_witness *witness,
                                                 const struct kz_witness_response *response,
                                                 struct kz_witness_time now,
                                                 struct kz_cosignature *out_cosignature)
{
    enum kz_witness_outcome outcome;

    if (response->status == 200)
        outcome = take_cosignature(witness, response, now.wall_s, out_cosignature);
    else if (response->status == 409)
        outcome = take_conflict(witness, response);
    else
        outcome = take_refusal(witness, response);

    witness->retry_time_s = 0;
    if (outcome == KZ_WITNESS_OUTCOME_COSIGNED) {
        witness->pause_ms = 0;
        witness->due_ms = now.monotonic_ms + RENEWAL_MS;
    } else if (outcome == KZ_WITNESS_OUTCOME_FAILED) {
        /* A witness that is merely ahead works, so the pause does not grow. */
        bool is_first = witness->pause_ms == 0 || witness->state == KZ_WITNESS_AHEAD;
        witness->pause_ms = is_first ? PAUSE_MIN_MS : 2 * witness->pause_ms;
        if (witness->pause_ms > PAUSE_MAX_MS) witness->pause_ms = PAUSE_MAX_MS;
        witness->due_ms = now.monotonic_ms + witness->pause_ms;
        if (response->retry_after_s > 0) delay_retry(witness, response->retry_after_s, now);
    }
    return outcome;
}
