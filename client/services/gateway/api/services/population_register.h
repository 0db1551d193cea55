/* SPDX-License-Identifier: Apache-2.0 */
/* Checks children in a population register, by running the department's program.
 * docs/operating/population-register.md specifies that program.
 *
 * Invariants:
 * 1. A check ends within the timeout, which includes the wait for one of the program's slots.
 * 2. A run counts against the limits of its child, parent and sender before it starts, so parallel
 *    requests cannot exceed them. Only a refusal stays counted: an outage locks nobody out, and a
 *    confirmed family leaves no counter that would link the parent to the child.
 * 3. A check that has reached a limit is KZ_POPULATION_LIMITED, whether or not the register is up.
 */
#ifndef KZ_API_POPULATION_REGISTER_H
#define KZ_API_POPULATION_REGISTER_H

#include "client/services/gateway/options.h"
#include "client/services/shared/requests/rate_limit.h"

#include <uv.h>

/* The `evidence` of an `application` entry whose child the register has confirmed. Its 16 bytes are
 * stored in ledgers, so they never change. */
#define KZ_POPULATION_MARKER "population check"

enum kz_population_result {
    KZ_POPULATION_CONFIRMED,
    KZ_POPULATION_REFUSED,
    KZ_POPULATION_LIMITED,    /* A rate limit was reached, and the program did not run. */
    KZ_POPULATION_FAILED,     /* The program gave no answer in time. */
    KZ_POPULATION_OVERLOADED, /* No slot became free in time. */
    KZ_POPULATION_RESULT_END,
};

/* The data of one check. What its members point to must stay valid until the check ends. */
struct kz_population_question {
    const char *iin;
    const char *parent_iin; /* It is ignored, and may be NULL, unless the register needs it. */
    uint16_t birth_year;
    const void *sender; /* A client's address, or the hash of a partner's key. */
    size_t sender_size;
};

struct kz_population_metrics {
    bool is_up; /* False if the last run of the program gave no answer. */
    uint64_t results[KZ_POPULATION_RESULT_END];
};

typedef void (*kz_population_callback)(void *data, enum kz_population_result result);

struct kz_population;

/* Returns NULL if OPTIONS name no program. LIMITS must outlive the returned object. */
struct kz_population *kz_population_create(uv_loop_t *loop, struct kz_rate_limit *limits,
                                           const struct kz_gateway_options *options);

/* kz_population_stop() makes all checks end within seconds. kz_population_destroy() frees
 * POPULATION after the event loop has ended. Both accept NULL. */
void kz_population_stop(struct kz_population *population);
void kz_population_destroy(struct kz_population *population);

/* Asks the register, and calls CALLBACK exactly once, either immediately or later. */
void kz_population_check(struct kz_population *population,
                         const struct kz_population_question *question,
                         kz_population_callback callback, void *data);

bool kz_population_needs_parent(const struct kz_population *population);
const struct kz_population_metrics *kz_population_metrics(const struct kz_population *population);

#endif
