/* SPDX-License-Identifier: Apache-2.0 */
/* What wishes bring to families: a year of a town's queue, by the leaflet and by wishes
 * (docs/reference/rules.md, R25). The real state machine decides, and it refuses no entry.
 *
 * Both ways see the same town: the same children, the same free places, the same wishes in the
 * ledger. Only the policy differs. What is drawn in races comes from numbers of its own. */
#include "ops/bench/bench.h"
#include "ops/bench/draw.h"
#include "ops/bench/report.h"
#include "statemachine/base/assert.h"
#include "statemachine/rules/machine.h"

#include <stdlib.h>
#include <string.h>

#define TERRITORY     1
#define KINDERGARTENS 20
#define BIRTH_YEAR    2023
#define WAITING       1000 /* at the beginning; then a child a day joins */
#define DAYS          365
#define FIRST         50 /* whose wait is measured */
#define HOUR_MS       INT64_C(3600000)
#define DAY_MS        (24 * HOUR_MS)
#define MONDAY        INT64_C(20458) /* 2026-01-05 */

/* What families do, in percent of them. */
struct habit {
    const char *families;
    uint32_t silent; /* tell no wishes, but claim what they want */
    uint32_t absent; /* tell no wishes, and never do anything */
};

static const struct habit habits[] = {
    {"all tell wishes", 0, 0},
    {"half say nothing", 50, 0},
    {"a quarter never answers", 0, 25},
};

#define HABIT_COUNT (sizeof habits / sizeof habits[0])

struct family {
    uint64_t number;
    uint32_t wishes[KZ_WISHES_MAX]; /* the best first, 0: none */
    uint8_t category;
    bool tells;
    bool answers;
    bool was_called;
    bool has_place;
};

/* Sums over the towns. */
struct year {
    uint64_t waited;  /* days of the first families; all of them for one that got no place */
    uint64_t empty;   /* places at noon, over all days */
    uint64_t envious; /* places that somebody before the one who got it had wished */
    uint64_t places;  /* that were given */
};

struct town {
    uint32_t wish_count; /* of each family */
    struct kz_machine *machine;
    const struct habit *habit;
    struct year *year;
    uint64_t random;
    uint64_t luck;
    int64_t day; /* from 0 */
    int64_t time;
    uint32_t count; /* of families, in the order in which they applied */
    struct family families[WAITING + DAYS];
    uint64_t first[FIRST];
};

/* Returns: the index of ENTRY. */
static uint64_t append(struct town *town, struct kz_entry entry)
{
    struct kz_outcome outcome;
    uint64_t index = kz_machine_applied(town->machine) + 1;

    entry.time = town->time;
    enum kz_status status = kz_machine_apply(town->machine, index, &entry, &outcome);
    KZ_ASSERT(status == KZ_OK && outcome.result == KZ_RESULT_OK);
    return index;
}

/* ---- What families want ---- */

static bool wishes(const struct family *family, uint32_t kindergarten)
{
    for (unsigned i = 0; i < KZ_WISHES_MAX; i++)
        if (family->wishes[i] == kindergarten) return true;
    return false;
}

/* Each kindergarten is as likely as the others. */
static void draw_wishes(struct town *town, struct family *family)
{
    for (uint32_t i = 0; i < town->wish_count;) {
        uint32_t kindergarten = 1 + draw_below(&town->random, KINDERGARTENS);
        if (!wishes(family, kindergarten)) family->wishes[i++] = kindergarten;
    }
}

static void apply(struct town *town)
{
    struct family *family = &town->families[town->count++];
    struct kz_entry entry;

    draw_application(&town->random, TERRITORY, &entry);
    entry.application.birth_year = BIRTH_YEAR;
    entry.application.kind = KZ_ORDINARY;
    family->category = entry.application.category;
    family->number = append(town, entry);
    draw_wishes(town, family);
    uint32_t percent = draw_below(&town->random, 100);
    family->answers = percent >= town->habit->absent;
    family->tells = percent >= town->habit->absent + town->habit->silent;
    if (!family->tells) return;
    entry = (struct kz_entry){.type = KZ_WISH, .wish.application = family->number};
    memcpy(entry.wish.kindergartens, family->wishes, sizeof family->wishes);
    (void)append(town, entry);
}

/* ---- How they get places ---- */

/* Returns: whether an earlier child of FAMILY's category waits, whose family had told that it wants
 * this very kindergarten. */
static bool makes_envious(const struct town *town, const struct family *family,
                          uint32_t kindergarten)
{
    for (const struct family *other = town->families; other < family; other++) {
        bool waits = other->tells && !other->has_place && other->category == family->category;
        if (waits && wishes(other, kindergarten)) return true;
    }
    return false;
}

static void take(struct town *town, struct family *family, uint32_t kindergarten)
{
    town->year->places++;
    town->year->envious += makes_envious(town, family, kindergarten);
    family->has_place = true;
    for (unsigned i = 0; i < FIRST; i++)
        if (town->first[i] == family->number) town->year->waited -= (uint64_t)(DAYS - town->day);
    (void)append(
        town, (struct kz_entry){.type = KZ_ENROL, .application_only.application = family->number});
}

static void claim(struct town *town, struct family *family, uint32_t kindergarten)
{
    (void)append(town,
                 (struct kz_entry){.type = KZ_CLAIM, .claim = {family->number, kindergarten}});
    take(town, family, kindergarten);
}

/* Whoever is called claims the best of its wishes that the bulletin has, or lets its turn pass. */
static void answer_call(struct town *town, struct family *family, uint64_t bulletin)
{
    bool is_free[KINDERGARTENS + 1] = {false};
    struct kz_places_view view;
    uint64_t cursor = 0;

    family->was_called = true;
    while (kz_machine_next_places(town->machine, TERRITORY, &cursor, &view))
        if (view.bulletin == bulletin && !view.reported) is_free[view.kindergarten] = true;
    for (unsigned i = 0; family->answers && i < KZ_WISHES_MAX; i++) {
        if (!is_free[family->wishes[i]]) continue;
        claim(town, family, family->wishes[i]);
        return;
    }
}

static void on_grant(struct town *town, const struct kz_grant_fields *grant)
{
    struct kz_application_view view;
    struct family *family = town->families;

    while (family->number != grant->application)
        family++;
    (void)kz_machine_application(town->machine, family->number, &view);
    if (view.state == KZ_REFERRED)
        take(town, family, view.kindergarten);
    else
        answer_call(town, family, grant->bulletin);
}

/* Returns: the fastest of those who want a place that is open to all; NULL when nobody does. */
static struct family *race(struct town *town, uint32_t kindergarten)
{
    struct family *fastest = NULL;
    uint32_t runners = 0;

    for (struct family *family = town->families; family < town->families + town->count; family++) {
        if (!family->answers || family->has_place || !wishes(family, kindergarten)) continue;
        if (draw_below(&town->luck, ++runners) == 0) fastest = family;
    }
    return fastest;
}

/* Returns: whether a family took a place that is open to all. */
static bool claim_open_place(struct town *town)
{
    struct kz_places_view view;
    uint64_t cursor = 0;

    while (kz_machine_next_places(town->machine, TERRITORY, &cursor, &view)) {
        if (view.bulletin != 0 || view.reported) continue;
        struct family *family = race(town, view.kindergarten);
        if (family == NULL) continue;
        claim(town, family, view.kindergarten);
        return true;
    }
    return false;
}

/* ---- A year ---- */

/* Lets the clock and the families act until nothing is left to do. */
static void settle(struct town *town, int64_t hour)
{
    struct kz_entry due;

    town->time = (MONDAY + town->day) * DAY_MS + hour * HOUR_MS;
    do {
        while (kz_machine_due(town->machine, town->time, &due, 1) == 1) {
            (void)append(town, due);
            if (due.type == KZ_GRANT) on_grant(town, &due.grant);
        }
    } while (claim_open_place(town));
}

static uint32_t count_places(const struct town *town)
{
    struct kz_places_view view;
    uint64_t cursor = 0;
    uint32_t count = 0;

    while (kz_machine_next_places(town->machine, TERRITORY, &cursor, &view))
        count += view.free_places;
    return count;
}

/* Families whose turn passed too often say that they still wait (R18a). */
static void say_ready(struct town *town)
{
    for (uint32_t i = 0; i < town->count; i++) {
        const struct family *family = &town->families[i];
        struct kz_application_view view;
        if (!family->was_called || !family->answers || family->has_place) continue;
        (void)kz_machine_application(town->machine, family->number, &view);
        if (view.state != KZ_RESTING) continue;
        (void)append(town, (struct kz_entry){.type = KZ_READY,
                                             .application_only.application = family->number});
    }
}

static void found(struct town *town, bool by_wishes)
{
    char name[BENCH_NAME_SIZE];
    struct kz_entry entry = {.type = KZ_VERSION_ENTRY, .version.rules = kz_rules_known()};

    (void)append(town, entry);
    draw_territory(&town->random, TERRITORY, name, &entry);
    entry.territory.utc_offset_minutes = 0;
    (void)append(town, entry);
    struct kz_territory_fields fields;
    entry = (struct kz_entry){.type = KZ_POLICY};
    (void)kz_machine_territory(town->machine, TERRITORY, &fields, &entry.policy);
    entry.policy.by_wishes = by_wishes ? KZ_SETTING_ON : KZ_SETTING_OFF;
    (void)append(town, entry);
    for (uint32_t number = 1; number <= KINDERGARTENS; number++) {
        draw_kindergarten(&town->random, number, name, &entry);
        entry.kindergarten.territory = TERRITORY;
        (void)append(town, entry);
    }
}

/* The first who are there at all, in the order of calling. */
static void choose_first(struct town *town)
{
    struct kz_queue_id queue = {TERRITORY, BIRTH_YEAR, KZ_ORDINARY};
    uint64_t numbers[WAITING];
    uint32_t count = kz_machine_queue_order(town->machine, queue, 1, numbers, WAITING);

    for (uint32_t i = 0, chosen = 0; i < count && chosen < FIRST; i++) {
        const struct family *family = town->families;
        while (family->number != numbers[i])
            family++;
        if (family->answers) town->first[chosen++] = family->number;
    }
    town->year->waited += (uint64_t)FIRST * DAYS;
}

static void live(struct town *town)
{
    for (town->day = 0; town->day < DAYS; town->day++) {
        struct kz_entry vacancy;
        uint32_t kindergarten = 1 + draw_below(&town->random, KINDERGARTENS);

        settle(town, 7);
        town->year->empty += count_places(town);
        say_ready(town);
        draw_vacancy(&town->random, kindergarten, BIRTH_YEAR, 1, &vacancy);
        (void)append(town, vacancy);
        apply(town);
        settle(town, 18);
    }
}

static bool simulate(const struct bench_options *options, uint64_t seed, const struct habit *habit,
                     bool by_wishes, struct year *year)
{
    struct town *town = calloc(1, sizeof *town);
    if (town == NULL) return false;

    town->machine = kz_machine_create(&kz_allocator_system, seed);
    town->wish_count = (uint32_t)options->wishes;
    town->habit = habit;
    town->year = year;
    town->random = seed;
    town->luck = ~seed;
    town->time = MONDAY * DAY_MS;
    found(town, by_wishes);
    while (town->count < WAITING)
        apply(town);
    choose_first(town);
    live(town);
    kz_machine_destroy(town->machine);
    free(town);
    return true;
}

/* ---- The table ---- */

static void print_row(json_t *rows, const struct habit *habit, const char *way,
                      const struct year *year, uint64_t towns)
{
    double waited = (double)year->waited / (double)(towns * FIRST);
    double empty = (double)year->empty / (double)(towns * DAYS);
    double envy = 100 * (double)year->envious / (double)year->places;
    json_t *row = json_pack("{s:s, s:s}", "families", habit->families, "way", way);

    (void)printf("%-24s %-8s %9.0f %9.1f %6.0f %%\n", habit->families, way, waited, empty, envy);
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
    for (unsigned i = 0; i < 2 * HABIT_COUNT; i++) {
        const struct habit *habit = &habits[i / 2];
        bool by_wishes = i % 2 == 1;
        struct year year = {0};
        for (uint64_t town = 0; town < options->towns; town++)
            if (!simulate(options, options->seed + town, habit, by_wishes, &year))
                return bench_fail("out of memory");
        print_row(rows, habit, by_wishes ? "wishes" : "leaflet", &year, options->towns);
    }
    json_t *report = report_create("year");
    (void)json_object_set_new(report, "rows", rows);
    return report_print(report);
}
