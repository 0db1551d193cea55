/* SPDX-License-Identifier: Apache-2.0 */
/* The benchmarks' city: its creation, its clock, and a morning on which its places are assigned. */
#include "ops/bench/city.h"

#include "ops/bench/clock.h"
#include "ops/bench/generators.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>

#define CHILDREN  97188
#define PLACES    24297
#define HOUR_MS   INT64_C(3600000)
#define MONDAY_MS (HOUR_MS * 24 * CITY_MONDAY)

uint64_t city_append(struct city *city, struct kz_entry *entry)
{
    struct kz_outcome outcome;
    uint64_t index = kz_machine_applied(city->machine) + 1;

    entry->time = city->time;
    enum kz_status status = kz_machine_apply(city->machine, index, entry, &outcome);
    KZ_ASSERT(status == KZ_OK && outcome.result == KZ_RESULT_OK);
    return index;
}

struct kz_entry city_policy(const struct city *city)
{
    struct kz_territory_fields fields;
    struct kz_entry entry = {.type = KZ_POLICY};
    (void)kz_machine_territory(city->machine, CITY_TERRITORY, &fields, &entry.policy);
    return entry;
}

struct city *city_create(const struct bench_options *options)
{
    struct city *city = kz_alloc_resize(NULL, sizeof *city);
    city->arena = kz_arena_create();
    city->machine = kz_machine_create(&city->arena->allocator, options->seed);
    city->random = options->seed;
    city->kindergartens = (uint32_t)options->kindergartens;
    city->time = MONDAY_MS;

    char name[BENCH_NAME_SIZE];
    struct kz_entry entry = {.type = KZ_VERSION_ENTRY, .version.rules = kz_rules_known()};
    (void)city_append(city, &entry);
    generate_territory(&city->random, CITY_TERRITORY, name, &entry);
    entry.territory.utc_offset_minutes = 0;
    (void)city_append(city, &entry);
    entry = city_policy(city);
    entry.policy.by_wishes = KZ_SETTING_ON;
    (void)city_append(city, &entry);
    for (uint32_t number = 1; number <= city->kindergartens; number++) {
        generate_kindergarten(&city->random, number, name, &entry);
        entry.kindergarten.territory = CITY_TERRITORY;
        (void)city_append(city, &entry);
    }
    return city;
}

void city_destroy(struct city *city)
{
    kz_machine_destroy(city->machine);
    kz_arena_destroy(city->arena);
    free(city);
}

struct city_costs city_apply_due(struct city *city)
{
    struct city_costs costs = {0};
    for (uint32_t count = 1; count > 0;) {
        uint64_t begun_ns = clock_thread_ns();
        count = kz_machine_due(city->machine, city->time, city->due, CITY_DUE_MAX);
        uint64_t found_ns = clock_thread_ns();
        for (uint32_t i = 0; i < count; i++) {
            (void)city_append(city, &city->due[i]);
            costs.calls += city->due[i].type == KZ_GRANT;
            costs.transfers += city->due[i].type == KZ_TRANSFER;
        }
        uint64_t ended_ns = clock_thread_ns();
        costs.finding_ns += found_ns - begun_ns;
        costs.applying_ns += ended_ns - found_ns;
        if (ended_ns - begun_ns > costs.longest_step_ns)
            costs.longest_step_ns = ended_ns - begun_ns;
    }
    return costs;
}

struct city_costs city_advance(struct city *city, int64_t hour)
{
    city->time = MONDAY_MS + hour * HOUR_MS;
    return city_apply_due(city);
}

/* Divides the places evenly among kindergartens and birth years. */
static void report_places(struct city *city)
{
    struct kz_entry entry;
    uint32_t shares = city->kindergartens * BENCH_YEARS;

    for (uint32_t i = 0; i < shares; i++) {
        generate_vacancy(&city->random, 1 + i / BENCH_YEARS, BENCH_FIRST_YEAR + i % BENCH_YEARS,
                         (int32_t)(PLACES / shares + (i < PLACES % shares)), &entry);
        (void)city_append(city, &entry);
    }
}

/* Adds one application and its wishes. The numbers of the wished kindergartens are evenly spaced,
 * which ensures that they are distinct. */
static void add_application(struct city *city)
{
    struct kz_entry entry;
    uint32_t first = random_below(&city->random, city->kindergartens);
    uint32_t distance = 1 + random_below(&city->random, city->kindergartens / KZ_WISHES_MAX);

    generate_application(&city->random, CITY_TERRITORY, &entry);
    entry.application.kind = KZ_ORDINARY;
    struct kz_entry wish = {.type = KZ_WISH, .wish.application = city_append(city, &entry)};
    for (uint32_t i = 0; i < KZ_WISHES_MAX; i++)
        wish.wish.kindergartens[i] = 1 + (first + i * distance) % city->kindergartens;
    (void)city_append(city, &wish);
}

struct city_costs city_assign_places(struct city *city)
{
    report_places(city);
    for (uint32_t i = 0; i < CHILDREN; i++)
        add_application(city);
    (void)city_advance(city, 18);
    return city_advance(city, 24 + 7);
}
