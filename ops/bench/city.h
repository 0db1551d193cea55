/* SPDX-License-Identifier: Apache-2.0 */
/* A city of one territory in a state machine without a cluster, for the benchmarks that time the
 * leader's scheduled entries. All times are CPU times of the calling thread. */
#ifndef KZ_BENCH_CITY_H
#define KZ_BENCH_CITY_H

#include "ops/bench/options.h"
#include "statemachine/base/arena.h"
#include "statemachine/rules/machine.h"

#define CITY_TERRITORY 1
#define CITY_DUE_MAX   4096  /* The number of due entries that a leader requests at a time. */
#define CITY_MONDAY    20458 /* The date on which the city begins: Monday, 2026-01-05. */

/* The cost of applying the entries that were due at one moment. */
struct city_costs {
    uint64_t calls;     /* The number of `grant` entries. */
    uint64_t transfers; /* The number of `transfer` entries. */
    uint64_t finding_ns;
    uint64_t applying_ns;
    /* The longest time to find and apply one batch, which a leader does in one step. */
    uint64_t longest_step_ns;
};

struct city {
    struct kz_arena *arena;
    struct kz_machine *machine;
    uint64_t random;
    uint32_t kindergartens;
    int64_t time;
    struct kz_entry due[CITY_DUE_MAX];
};

/* Creates a city that assigns places by wishes, with its kindergartens and without children. */
struct city *city_create(const struct bench_options *options);
void city_destroy(struct city *city);

/* Applies ENTRY at the city's current time and returns its index. The result must be `ok`. */
uint64_t city_append(struct city *city, struct kz_entry *entry);

/* Returns a `policy` entry with the city's current settings. */
struct kz_entry city_policy(const struct city *city);

/* Applies all clock entries that are due at the city's current time. */
struct city_costs city_apply_due(struct city *city);

/* Sets the time to HOUR, which is counted from the start of CITY_MONDAY, and applies all clock
 * entries that are then due. */
struct city_costs city_advance(struct city *city, int64_t hour);

/* Adds 97,188 waiting children with five wishes each, and assigns 24,297 places to them on Tuesday
 * morning. Returns the cost of that morning. */
struct city_costs city_assign_places(struct city *city);

#endif
