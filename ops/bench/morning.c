/* SPDX-License-Identifier: Apache-2.0 */
/* The benchmark `morning`, which measures how long the state machine takes to assign a city's
 * places by wishes. Every family wishes for five kindergartens, and all places are assigned at
 * 07:00. Two times are reported: finding the calls, which only the leader does, and applying them,
 * which every node does. */
#include "ops/bench/bench.h"
#include "ops/bench/clock.h"
#include "ops/bench/generators.h"
#include "ops/bench/report.h"
#include "statemachine/base/arena.h"
#include "statemachine/base/assert.h"
#include "statemachine/rules/machine.h"

#include <stdlib.h>

#define TERRITORY 1
#define CHILDREN  97188
#define PLACES    24297
#define DUE_MAX   4096 /* The number of due entries that a leader requests at a time. */
#define HOUR_MS   INT64_C(3600000)
#define MONDAY_MS (20458 * 24 * HOUR_MS) /* Monday, 2026-01-05, 00:00 UTC. */

struct city {
    struct kz_machine *machine;
    uint64_t random;
    uint32_t kindergartens;
    int64_t time;
    uint64_t calls;
    uint64_t finding_ns; /* The CPU time spent finding the due entries. */
    uint64_t applying_ns;
    struct kz_entry due[DUE_MAX];
};

/* Applies ENTRY at the city's current time and returns its index. The result must be `ok`. */
static uint64_t append(struct city *city, struct kz_entry *entry)
{
    struct kz_outcome outcome;
    uint64_t index = kz_machine_applied(city->machine) + 1;

    entry->time = city->time;
    enum kz_status status = kz_machine_apply(city->machine, index, entry, &outcome);
    KZ_ASSERT(status == KZ_OK && outcome.result == KZ_RESULT_OK);
    return index;
}

/* Creates the kindergartens, and divides the places evenly among kindergartens and birth years. */
static void report_places(struct city *city)
{
    char name[BENCH_NAME_SIZE];
    struct kz_entry entry;
    uint32_t shares = city->kindergartens * BENCH_YEARS;

    for (uint32_t number = 1; number <= city->kindergartens; number++) {
        generate_kindergarten(&city->random, number, name, &entry);
        entry.kindergarten.territory = TERRITORY;
        (void)append(city, &entry);
    }
    for (uint32_t i = 0; i < shares; i++) {
        generate_vacancy(&city->random, 1 + i / BENCH_YEARS, BENCH_FIRST_YEAR + i % BENCH_YEARS,
                         (int32_t)(PLACES / shares + (i < PLACES % shares)), &entry);
        (void)append(city, &entry);
    }
}

/* Adds one application and its wishes. The numbers of the wished kindergartens are evenly spaced,
 * which ensures that they are distinct. */
static void add_application(struct city *city)
{
    struct kz_entry entry;
    uint32_t first = random_below(&city->random, city->kindergartens);
    uint32_t distance = 1 + random_below(&city->random, city->kindergartens / KZ_WISHES_MAX);

    generate_application(&city->random, TERRITORY, &entry);
    entry.application.kind = KZ_ORDINARY;
    struct kz_entry wish = {.type = KZ_WISH, .wish.application = append(city, &entry)};
    for (uint32_t i = 0; i < KZ_WISHES_MAX; i++)
        wish.wish.kindergartens[i] = 1 + (first + i * distance) % city->kindergartens;
    (void)append(city, &wish);
}

static void set_up_city(struct city *city)
{
    char name[BENCH_NAME_SIZE];
    struct kz_territory_fields fields;
    struct kz_entry entry = {.type = KZ_VERSION_ENTRY, .version.rules = kz_rules_known()};

    city->time = MONDAY_MS;
    (void)append(city, &entry);
    generate_territory(&city->random, TERRITORY, name, &entry);
    entry.territory.utc_offset_minutes = 0;
    (void)append(city, &entry);
    entry = (struct kz_entry){.type = KZ_POLICY};
    (void)kz_machine_territory(city->machine, TERRITORY, &fields, &entry.policy);
    entry.policy.by_wishes = KZ_SETTING_ON;
    (void)append(city, &entry);
    report_places(city);
    for (uint32_t i = 0; i < CHILDREN; i++)
        add_application(city);
}

/* Applies all clock entries that are due at HOUR, which is counted from MONDAY_MS. Afterwards, the
 * counters in CITY cover only these entries. */
static void apply_due_entries(struct city *city, int64_t hour)
{
    city->time = MONDAY_MS + hour * HOUR_MS;
    city->calls = city->finding_ns = city->applying_ns = 0;
    for (uint32_t count = 1; count > 0;) {
        uint64_t begun_ns = clock_thread_ns();
        count = kz_machine_due(city->machine, city->time, city->due, DUE_MAX);
        uint64_t found_ns = clock_thread_ns();
        for (uint32_t i = 0; i < count; i++) {
            (void)append(city, &city->due[i]);
            city->calls += city->due[i].type == KZ_GRANT;
        }
        city->finding_ns += found_ns - begun_ns;
        city->applying_ns += clock_thread_ns() - found_ns;
    }
}

int bench_morning(const struct bench_options *options)
{
    struct city *city = calloc(1, sizeof *city);
    if (city == NULL) return bench_fail("out of memory");

    struct kz_arena *arena = kz_arena_create();
    city->machine = kz_machine_create(&arena->allocator, options->seed);
    city->random = options->seed;
    city->kindergartens = (uint32_t)options->kindergartens;
    set_up_city(city);
    apply_due_entries(city, 18);
    apply_due_entries(city, 24 + 7);

    json_t *report = report_create("morning");
    report_count(report, "calls", city->calls);
    report_number(report, "finding_seconds", (double)city->finding_ns / 1e9);
    report_number(report, "applying_seconds", (double)city->applying_ns / 1e9);
    kz_machine_destroy(city->machine);
    kz_arena_destroy(arena);
    free(city);
    return report_print(report);
}
