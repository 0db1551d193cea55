/* SPDX-License-Identifier: Apache-2.0 */
/* The work of finding favours grows like the ledger. The linker lets the test count the calls that
 * read a record or compare a fact. */
#include "client/replay/favour/facts.h"
#include "client/replay/favour/favours.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define HOUR_MS    INT64_C(3600000)
#define DAY_MS     (24 * HOUR_MS)
#define EMPTY_DAYS 7  /* The places become open before anybody applies. */
#define DAYS       40 /* The first changes become old. */
#define PLACES     20 /* In each kindergarten that has any. */
#define BIRTH_YEAR 2022

static uint64_t work;

#define COUNT_CALLS(type, name, parameters, arguments)    \
    typeof(name) real_##name __asm__("__real_" #name);    \
    typeof(name) counted_##name __asm__("__wrap_" #name); \
    type counted_##name parameters                        \
    {                                                     \
        work++;                                           \
        return real_##name arguments;                     \
    }

COUNT_CALLS(uint32_t, kz_application_map_get, (const struct kz_application_map *map, uint32_t key),
            (map, key))
COUNT_CALLS(bool, kz_facts_equal,
            (const struct kz_facts *a, const struct kz_facts *b, enum kz_fact fact), (a, b, fact))
COUNT_CALLS(uint32_t, kz_facts_wish_rank, (const struct kz_facts *facts, uint32_t kindergarten),
            (facts, kindergarten))
COUNT_CALLS(bool, kz_machine_next_places_for,
            (const struct kz_machine *machine, struct kz_queue_id id, uint64_t *cursor,
             struct kz_places_view *out_view),
            (machine, id, cursor, out_view))

struct town {
    struct kz_machine *machine;
    struct kz_favours *favours;
    int64_t time;
    uint32_t child_count;
    uint32_t open_count; /* The kindergartens with places. As many full ones follow them. */
    bool by_wishes;
    bool has_movers;
};

static uint64_t apply(struct town *town, struct kz_entry entry)
{
    struct kz_outcome outcome;
    uint64_t index = kz_machine_applied(town->machine) + 1;
    entry.time = town->time;
    kz_favours_prepare(town->favours, town->machine, &entry);
    assert_int_equal(kz_machine_apply(town->machine, index, &entry, &outcome), KZ_OK);
    assert_int_equal(outcome.result, KZ_RESULT_OK);
    (void)kz_favours_take(town->favours, town->machine, &entry, KZ_RESULT_OK);
    return index;
}

#define APPLY(town, entry_type, ...) apply(town, (struct kz_entry){.type = entry_type, __VA_ARGS__})

static void run_clock(struct town *town)
{
    struct kz_entry due;
    while (kz_machine_due(town->machine, town->time, &due, 1) > 0)
        (void)apply(town, due);
}

static void set_up(struct town *town)
{
    const struct kz_text name = {"A", 1};
    APPLY(town, KZ_VERSION_ENTRY, .version = {8});
    APPLY(town, KZ_TERRITORY, .territory = {.territory = 1, .name = name});
    APPLY(town, KZ_POLICY,
          .policy = {.territory = 1,
                     .evening = 18 * 60,
                     .morning = 7 * 60,
                     .first_priority = 1,
                     .general = 3,
                     .access_days = 1,
                     .referral_days = 5,
                     .unused_limit = 3,
                     .by_wishes = town->by_wishes ? KZ_SETTING_ON : KZ_SETTING_OFF,
                     .transfers = town->has_movers ? KZ_SETTING_ON : KZ_SETTING_OFF});
    for (uint32_t k = 1; k <= 2 * town->open_count; k++) {
        APPLY(town, KZ_KINDERGARTEN, .kindergarten = {k, 1, name, true});
        if (k <= town->open_count)
            APPLY(town, KZ_VACANCY, .places = {k, BIRTH_YEAR, KZ_ORDINARY, PLACES});
    }
}

static uint64_t join(struct town *town, uint32_t wish)
{
    struct kz_application_fields fields = {
        .territory = 1, .birth_year = BIRTH_YEAR, .category = KZ_GENERAL, .secret_hash = {1}};
    town->child_count++;
    memcpy(fields.child, &town->child_count, sizeof town->child_count);
    uint64_t number = APPLY(town, KZ_APPLICATION, .application = fields);
    if (town->by_wishes) APPLY(town, KZ_WISH, .wish = {number, {wish}});
    APPLY(town, KZ_RECLASSIFY,
          .reclassify = {.application = number, .category = KZ_FIRST_PRIORITY, .evidence = {1}});
    return number;
}

/* Adds twins that wait for a full kindergarten, a child that staff move out of the queue before it
 * gets a place in KINDERGARTEN, and one that does get a place there. All have a privilege. */
static void add_families(struct town *town, uint32_t kindergarten)
{
    uint64_t twin = join(town, town->open_count + kindergarten);
    uint64_t number = join(town, town->open_count + kindergarten);
    APPLY(town, KZ_TWIN, .twin = {number, twin, {1}});

    number = join(town, kindergarten);
    APPLY(town, KZ_REDATE, .redate = {number, town->time - DAY_MS, {1}});
    APPLY(town, KZ_CORRECT, .correct = {.application = number, .birth_year = BIRTH_YEAR - 1});

    number = join(town, kindergarten);
    if (!town->by_wishes) APPLY(town, KZ_CLAIM, .claim = {number, kindergarten});
    run_clock(town);
    APPLY(town, KZ_ENROL, .application_only = {number});
    if (!town->has_movers) return;
    APPLY(town, KZ_WISH, .wish = {number, {kindergarten % town->open_count + 1}});
    run_clock(town);
    APPLY(town, KZ_ENROL, .application_only = {number});
}

/* Returns the work for a town in which FAMILIES groups of families apply on each day. */
static uint64_t work_for(struct town town, uint32_t families)
{
    town.machine = kz_machine_create(&kz_allocator_system, 1);
    town.favours = kz_favours_create(&(struct kz_favour_options){.days = KZ_FAVOUR_DAYS_DEFAULT});
    town.time = 20458 * DAY_MS + 7 * HOUR_MS;
    town.open_count = 6 * DAYS * families / PLACES;
    work = 0;
    set_up(&town);
    for (uint32_t day = 0; day < EMPTY_DAYS + DAYS; day++) {
        town.time += 11 * HOUR_MS;
        run_clock(&town);
        town.time += 13 * HOUR_MS;
        run_clock(&town);
        for (uint32_t i = 0; day >= EMPTY_DAYS && i < families; i++)
            add_families(&town, (day * families + i) % town.open_count + 1);
    }
    (void)kz_favours_conclude(town.favours);
    kz_favours_destroy(town.favours);
    kz_machine_destroy(town.machine);
    return work;
}

static void assert_linear(struct town town)
{
    uint64_t small = work_for(town, 1);
    assert_in_range(work_for(town, 10), small, 11 * small);
}

static void work_of_grants_of_open_places_is_linear(void **)
{
    assert_linear((struct town){.by_wishes = true});
}

static void work_of_claims_is_linear(void **)
{
    assert_linear((struct town){.by_wishes = false});
}

static void work_of_transfers_is_linear(void **)
{
    assert_linear((struct town){.by_wishes = true, .has_movers = true});
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(work_of_grants_of_open_places_is_linear),
        cmocka_unit_test(work_of_claims_is_linear),
        cmocka_unit_test(work_of_transfers_is_linear),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
