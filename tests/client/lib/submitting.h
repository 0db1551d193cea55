/* SPDX-License-Identifier: Apache-2.0 */
/* What the tests of commands share: the answers of a node, and a client with commands under way. */
#ifndef KZ_TEST_SUBMITTING_H
#define KZ_TEST_SUBMITTING_H

#include "tests/client/lib/scripted.h"

#define A       "a:1"
#define B       "b:2"
#define TIMEOUT 10000

static struct scripted script;

static const struct kz_answer unavailable = {.code = KZ_ANSWER_UNAVAILABLE,
                                             .reason = KZ_REASON_CLOCK};
static const struct kz_answer not_leader = {.code = KZ_ANSWER_NOT_LEADER};
static const struct kz_answer unknown = {.code = KZ_ANSWER_UNKNOWN};
static const struct kz_answer applied = {.code = KZ_ANSWER_APPLIED, .index = 7, .time = 99};

static inline struct kz_answer busy(uint32_t retry_ms)
{
    return (struct kz_answer){
        .code = KZ_ANSWER_BUSY, .reason = KZ_REASON_REFUSALS, .retry_ms = retry_ms};
}

/* Begins with COUNT commands, from id 1, sent in one SUBMIT. Returns: its tag. */
static inline uint64_t begin_with(unsigned count)
{
    scripted_init(&script, A "," B);
    scripted_begin(&script, A);
    for (unsigned id = 1; id <= count; id++)
        scripted_submit(&script, id);
    return scripted_expect_submit(&script, 1, count);
}

#endif
