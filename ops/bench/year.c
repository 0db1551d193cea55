/* SPDX-License-Identifier: Apache-2.0 */
/* The benchmark `year`, which shows how wishes affect families. It simulates one year of a
 * territory's queue twice, with the setting `by_wishes` off and on (docs/reference/rules.md, R25).
 * The output calls these runs "leaflet" and "wishes". The real state machine makes all decisions,
 * and must accept every entry.
 *
 * Both runs have the same children, the same free places and the same wishes in the ledger, so only
 * the policy differs. To keep it that way, races for open places use a separate random number
 * generator.
 */
#include "ops/bench/bench.h"
#include "ops/bench/generators.h"
#include "ops/bench/report.h"
#include "statemachine/base/assert.h"
#include "statemachine/rules/machine.h"

#include <stdlib.h>
#include <string.h>

#define TERRITORY     1
#define KINDERGARTENS 20
#define BIRTH_YEAR    2023
#define WAITING       1000 /* The initial number of children. One more applies each day. */
#define DAYS          365
#define FIRST         50 /* The number of families at the front whose waiting time is measured. */
#define HOUR_MS       INT64_C(3600000)
#define DAY_MS        (24 * HOUR_MS)
#define MONDAY        INT64_C(20458) /* Monday, 2026-01-05, in days since the Unix epoch. */

/* A scenario for the behaviour of families. The families that are neither silent nor absent submit
 * their wishes. */
struct scenario {
    const char *families;
    /* The percentage of families that submit no wishes, but claim the places that they want. */
    uint32_t silent;
    uint32_t absent; /* The percentage of families that submit no wishes and never respond. */
};

static const struct scenario scenarios[] = {
    {"all tell wishes", 0, 0},
    {"half say nothing", 50, 0},
    {"a quarter never answers", 0, 25},
};

#define SCENARIO_COUNT (sizeof scenarios / sizeof scenarios[0])

struct family {
    uint64_t number;
    /* The kindergartens that the family wants, in order of preference. Unused elements are 0. */
    uint32_t wishes[KZ_WISHES_MAX];
    uint8_t category;
    bool submits_wishes;
    bool responds;
    bool was_called;
    bool has_place;
};

/* The results of one scenario and policy, summed over all simulated territories. */
struct year {
    /* The total days that the first families waited. A family that gets no place counts as DAYS. */
    uint64_t waited;
    uint64_t empty; /* The number of free places at noon, summed over all days. */
    /* The number of places that went to a later child, although an earlier child of the same
     * category had wished for that kindergarten. */
    uint64_t envious;
    uint64_t places; /* The number of places that were assigned. */
};

struct simulation {
    uint32_t wish_count; /* The number of wishes that each family has. */
    struct kz_machine *machine;
    const struct scenario *scenario;
    struct year *year;
    uint64_t random;
    uint64_t race_random;
    int64_t day; /* The current day of the simulation, starting at 0. */
    int64_t time;
    /* The number of valid elements in `families`, which is in order of application. */
    uint32_t count;
    struct family families[WAITING + DAYS];
    uint64_t first[FIRST];
};

/* Applies ENTRY at the simulation's current time and returns its index. The result must be `ok`. */
static uint64_t append(struct simulation *simulation, struct kz_entry entry)
{
    struct kz_outcome outcome;
    uint64_t index = kz_machine_applied(simulation->machine) + 1;

    entry.time = simulation->time;
    enum kz_status status = kz_machine_apply(simulation->machine, index, &entry, &outcome);
    KZ_ASSERT(status == KZ_OK && outcome.result == KZ_RESULT_OK);
    return index;
}

/* ---- Applications and wishes ---- */

static bool wishes(const struct family *family, uint32_t kindergarten)
{
    for (unsigned i = 0; i < KZ_WISHES_MAX; i++)
        if (family->wishes[i] == kindergarten) return true;
    return false;
}

/* Chooses distinct wishes for FAMILY. All kindergartens are equally likely. */
static void choose_wishes(struct simulation *simulation, struct family *family)
{
    for (uint32_t i = 0; i < simulation->wish_count;) {
        uint32_t kindergarten = 1 + random_below(&simulation->random, KINDERGARTENS);
        if (!wishes(family, kindergarten)) family->wishes[i++] = kindergarten;
    }
}

static void add_application(struct simulation *simulation)
{
    struct family *family = &simulation->families[simulation->count++];
    struct kz_entry entry;

    generate_application(&simulation->random, TERRITORY, &entry);
    entry.application.birth_year = BIRTH_YEAR;
    entry.application.kind = KZ_ORDINARY;
    family->category = entry.application.category;
    family->number = append(simulation, entry);
    choose_wishes(simulation, family);
    uint32_t percent = random_below(&simulation->random, 100);
    family->responds = percent >= simulation->scenario->absent;
    family->submits_wishes = percent >= simulation->scenario->absent + simulation->scenario->silent;
    if (!family->submits_wishes) return;
    entry = (struct kz_entry){.type = KZ_WISH, .wish.application = family->number};
    memcpy(entry.wish.kindergartens, family->wishes, sizeof family->wishes);
    (void)append(simulation, entry);
}

/* ---- Assigning places ---- */

/* Returns true if a child of the same category applied before FAMILY, still has no place, and has a
 * submitted wish for KINDERGARTEN. */
static bool makes_envious(const struct simulation *simulation, const struct family *family,
                          uint32_t kindergarten)
{
    for (const struct family *other = simulation->families; other < family; other++) {
        bool waits =
            other->submits_wishes && !other->has_place && other->category == family->category;
        if (waits && wishes(other, kindergarten)) return true;
    }
    return false;
}

static void take(struct simulation *simulation, struct family *family, uint32_t kindergarten)
{
    simulation->year->places++;
    simulation->year->envious += makes_envious(simulation, family, kindergarten);
    family->has_place = true;
    for (unsigned i = 0; i < FIRST; i++)
        if (simulation->first[i] == family->number)
            simulation->year->waited -= (uint64_t)(DAYS - simulation->day);
    (void)append(simulation, (struct kz_entry){.type = KZ_ENROL,
                                               .application_only.application = family->number});
}

static void claim(struct simulation *simulation, struct family *family, uint32_t kindergarten)
{
    (void)append(simulation,
                 (struct kz_entry){.type = KZ_CLAIM, .claim = {family->number, kindergarten}});
    take(simulation, family, kindergarten);
}

/* Simulates a called family. If it responds at all, it claims its most preferred kindergarten that
 * has a place in BULLETIN. If there is none, the family lets its turn pass. */
static void answer_call(struct simulation *simulation, struct family *family, uint64_t bulletin)
{
    bool is_free[KINDERGARTENS + 1] = {false};
    struct kz_places_view view;
    uint64_t cursor = 0;

    family->was_called = true;
    while (kz_machine_next_places(simulation->machine, TERRITORY, &cursor, &view))
        if (view.bulletin == bulletin && !view.reported) is_free[view.kindergarten] = true;
    for (unsigned i = 0; family->responds && i < KZ_WISHES_MAX; i++) {
        if (!is_free[family->wishes[i]]) continue;
        claim(simulation, family, family->wishes[i]);
        return;
    }
}

static void on_grant(struct simulation *simulation, const struct kz_grant_fields *grant)
{
    struct kz_application_view view;
    struct family *family = simulation->families;

    while (family->number != grant->application)
        family++;
    (void)kz_machine_application(simulation->machine, family->number, &view);
    if (view.state == KZ_REFERRED)
        take(simulation, family, view.kindergarten);
    else
        answer_call(simulation, family, grant->bulletin);
}

/* Returns the family that wins the race for an open place in KINDERGARTEN, or NULL if no family
 * wants it. All responding families that want the place are equally likely to win. */
static struct family *race(struct simulation *simulation, uint32_t kindergarten)
{
    struct family *fastest = NULL;
    uint32_t competitors = 0;

    for (struct family *family = simulation->families;
         family < simulation->families + simulation->count; family++) {
        if (!family->responds || family->has_place || !wishes(family, kindergarten)) continue;
        if (random_below(&simulation->race_random, ++competitors) == 0) fastest = family;
    }
    return fastest;
}

/* Lets one family claim a place that is open to all. Returns false if no family wants one. */
static bool claim_open_place(struct simulation *simulation)
{
    struct kz_places_view view;
    uint64_t cursor = 0;

    while (kz_machine_next_places(simulation->machine, TERRITORY, &cursor, &view)) {
        if (view.bulletin != 0 || view.reported) continue;
        struct family *family = race(simulation, view.kindergarten);
        if (family == NULL) continue;
        claim(simulation, family, view.kindergarten);
        return true;
    }
    return false;
}

/* ---- Simulating a year ---- */

/* Moves the clock to HOUR of the current day. Then applies the due clock entries and the families'
 * claims until there are no more. */
static void advance_clock(struct simulation *simulation, int64_t hour)
{
    struct kz_entry due;

    simulation->time = (MONDAY + simulation->day) * DAY_MS + hour * HOUR_MS;
    do {
        while (kz_machine_due(simulation->machine, simulation->time, &due, 1) == 1) {
            (void)append(simulation, due);
            if (due.type == KZ_GRANT) on_grant(simulation, &due.grant);
        }
    } while (claim_open_place(simulation));
}

static uint32_t count_places(const struct simulation *simulation)
{
    struct kz_places_view view;
    uint64_t cursor = 0;
    uint32_t count = 0;

    while (kz_machine_next_places(simulation->machine, TERRITORY, &cursor, &view))
        count += view.free_places;
    return count;
}

/* Submits `ready` for each responding family that is resting because it let too many turns pass
 * (R18a). */
static void submit_ready(struct simulation *simulation)
{
    for (uint32_t i = 0; i < simulation->count; i++) {
        const struct family *family = &simulation->families[i];
        struct kz_application_view view;
        if (!family->was_called || !family->responds || family->has_place) continue;
        (void)kz_machine_application(simulation->machine, family->number, &view);
        if (view.state != KZ_RESTING) continue;
        (void)append(simulation, (struct kz_entry){.type = KZ_READY,
                                                   .application_only.application = family->number});
    }
}

static void set_up_territory(struct simulation *simulation, bool by_wishes)
{
    char name[BENCH_NAME_SIZE];
    struct kz_entry entry = {.type = KZ_VERSION_ENTRY, .version.rules = kz_rules_known()};

    (void)append(simulation, entry);
    generate_territory(&simulation->random, TERRITORY, name, &entry);
    entry.territory.utc_offset_minutes = 0;
    (void)append(simulation, entry);
    struct kz_territory_fields fields;
    entry = (struct kz_entry){.type = KZ_POLICY};
    (void)kz_machine_territory(simulation->machine, TERRITORY, &fields, &entry.policy);
    entry.policy.by_wishes = by_wishes ? KZ_SETTING_ON : KZ_SETTING_OFF;
    (void)append(simulation, entry);
    for (uint32_t number = 1; number <= KINDERGARTENS; number++) {
        generate_kindergarten(&simulation->random, number, name, &entry);
        entry.kindergarten.territory = TERRITORY;
        (void)append(simulation, entry);
    }
}

/* Selects the families whose waiting time is measured. They are the first FIRST in calling order,
 * not counting those that never respond. */
static void choose_first(struct simulation *simulation)
{
    struct kz_queue_id queue = {TERRITORY, BIRTH_YEAR, KZ_ORDINARY};
    uint64_t numbers[WAITING];
    uint32_t count = kz_machine_queue_order(simulation->machine, queue, 1, numbers, WAITING);

    for (uint32_t i = 0, chosen = 0; i < count && chosen < FIRST; i++) {
        const struct family *family = simulation->families;
        while (family->number != numbers[i])
            family++;
        if (family->responds) simulation->first[chosen++] = family->number;
    }
    simulation->year->waited += (uint64_t)FIRST * DAYS;
}

static void run_year(struct simulation *simulation)
{
    for (simulation->day = 0; simulation->day < DAYS; simulation->day++) {
        struct kz_entry vacancy;
        uint32_t kindergarten = 1 + random_below(&simulation->random, KINDERGARTENS);

        advance_clock(simulation, 7);
        simulation->year->empty += count_places(simulation);
        submit_ready(simulation);
        generate_vacancy(&simulation->random, kindergarten, BIRTH_YEAR, 1, &vacancy);
        (void)append(simulation, vacancy);
        add_application(simulation);
        advance_clock(simulation, 18);
    }
}

static bool simulate(const struct bench_options *options, uint64_t seed,
                     const struct scenario *scenario, bool by_wishes, struct year *year)
{
    struct simulation *simulation = calloc(1, sizeof *simulation);
    if (simulation == NULL) return false;

    simulation->machine = kz_machine_create(&kz_allocator_system, seed);
    simulation->wish_count = (uint32_t)options->wishes;
    simulation->scenario = scenario;
    simulation->year = year;
    simulation->random = seed;
    simulation->race_random = ~seed;
    simulation->time = MONDAY * DAY_MS;
    set_up_territory(simulation, by_wishes);
    while (simulation->count < WAITING)
        add_application(simulation);
    choose_first(simulation);
    run_year(simulation);
    kz_machine_destroy(simulation->machine);
    free(simulation);
    return true;
}

/* ---- The table of results ---- */

static void print_row(json_t *rows, const struct scenario *scenario, const char *policy,
                      const struct year *year, uint64_t towns)
{
    double waited = (double)year->waited / (double)(towns * FIRST);
    double empty = (double)year->empty / (double)(towns * DAYS);
    double envy = 100 * (double)year->envious / (double)year->places;
    json_t *row = json_pack("{s:s, s:s}", "families", scenario->families, "way", policy);

    (void)printf("%-24s %-8s %9.0f %9.1f %6.0f %%\n", scenario->families, policy, waited, empty,
                 envy);
    report_number(row, "first_wait_days", waited);
    report_number(row, "places_empty", empty);
    report_number(row, "envy_percent", envy);
    report_count(row, "envious", year->envious);
    report_count(row, "places", year->places);
    (void)json_array_append_new(rows, row);
}

int bench_year(const struct bench_options *options)
{
    json_t *rows = json_array();

    (void)printf("%-24s %-8s %9s %9s %8s\n", "families", "way", "wait days", "empty", "envy");
    for (unsigned i = 0; i < 2 * SCENARIO_COUNT; i++) {
        const struct scenario *scenario = &scenarios[i / 2];
        bool by_wishes = i % 2 == 1;
        struct year year = {0};
        for (uint64_t run = 0; run < options->towns; run++)
            if (!simulate(options, options->seed + run, scenario, by_wishes, &year))
                return bench_fail("out of memory");
        print_row(rows, scenario, by_wishes ? "wishes" : "leaflet", &year, options->towns);
    }
    json_t *report = report_create("year");
    (void)json_object_set_new(report, "rows", rows);
    return report_print(report);
}
