/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the guarantee about public demand as properties of random histories. */
#include "tests/statemachine/base/testing.h"

#include "client/replay/history/wish_and_place_rows.h"
#include "client/services/gateway/views/queues/demand_counts.h"
#include "tests/statemachine/rules/town.h"

#include <stdlib.h>
#include <string.h>

#define KINDERGARTENS 6
#define FAMILIES_MAX  80
#define ROWS_MAX      4096

/* A territory with one queue, whose change index is kept in memory. */
struct village {
    struct town town;
    struct kz_change_index changes;
    struct kz_steps rows;
    struct kz_queue_id queue;
    uint64_t numbers[FAMILIES_MAX];
    uint32_t family_count;
    uint64_t random;
};

static uint32_t draw(struct village *village, uint32_t end)
{
    village->random = village->random * 6364136223846793005U + 1442695040888963407U;
    return (uint32_t)(village->random >> 33) % end;
}

static void record(struct village *village, struct kz_entry entry)
{
    struct kz_error error;
    uint32_t step_count = 0;

    entry.time = village->town.time;
    assert_true(kz_index_rows_read(&village->rows, village->town.machine, &entry, &step_count));
    assert_true(village->changes.count + village->rows.count <= ROWS_MAX);
    assert_int_equal(
        kz_change_index_add(&village->changes, village->rows.items, village->rows.count, &error),
        KZ_OK);
}

static void open_village(struct village *village, uint64_t seed, uint32_t family_count)
{
    struct kz_entry entry = town_entry(KZ_VERSION_ENTRY);
    struct kz_application_view application;

    *village =
        (struct village){.town = town_create(), .random = seed, .family_count = family_count};
    village->changes.rows = calloc(ROWS_MAX, sizeof(struct kz_step));
    village->changes.capacity = ROWS_MAX;
    entry.version.rules = KZ_RULES_WITH_WISHES;
    assert_int_equal(town_apply(&village->town, entry), KZ_RESULT_OK);
    for (uint32_t number = 3; number <= KINDERGARTENS; number++) {
        entry = town_entry(KZ_KINDERGARTEN);
        entry.kindergarten = (struct kz_kindergarten_fields){
            .kindergarten = number, .territory = 1, .name = {"a", 1}, .open = true};
        assert_int_equal(town_apply(&village->town, entry), KZ_RESULT_OK);
    }
    for (uint32_t i = 0; i < family_count; i++) {
        village->numbers[i] = town_application(&village->town, KZ_GENERAL);
        record(village, town_entry(KZ_APPLICATION));
    }
    assert_true(kz_machine_application(village->town.machine, village->numbers[0], &application));
    village->queue = application.queue;
}

static void close_village(struct village *village)
{
    town_destroy(&village->town);
    kz_steps_finish(&village->rows);
    kz_change_rows_finish(&village->changes.lists);
    free(village->changes.rows);
}

/* Sends a list with one KINDERGARTEN, or an empty list for 0, under a random request id. */
static void wish(struct village *village, uint32_t family, uint32_t kindergarten)
{
    struct kz_entry entry = town_entry(KZ_WISH);

    entry.wish = (struct kz_wish_fields){village->numbers[family], {kindergarten}};
    for (size_t i = 0; i < sizeof entry.request; i++)
        entry.request[i] = (uint8_t)draw(village, 256);
    assert_int_equal(town_apply(&village->town, entry), KZ_RESULT_OK);
    record(village, entry);
}

/* Everything that the public sees of the demand on one day. */
struct sight {
    int32_t date;
    struct kz_demand_range ranges[KINDERGARTENS + 1];
};

static struct sight look(const struct village *village, int day)
{
    struct kz_demand_counts counts;
    struct sight sight = {.date = 0};

    kz_demand_counts_init(&counts, &village->changes, village->queue, MONDAY + day);
    sight.date = counts.date;
    for (uint32_t number = 1; number <= KINDERGARTENS && counts.date != 0; number++)
        sight.ranges[number] = kz_demand_counts_range(&counts, number);
    kz_demand_counts_finish(&counts);
    return sight;
}

static void assert_vague(const struct sight *sight, uint32_t family_count)
{
    assert_true(family_count >= 20);
    for (uint32_t number = 1; number <= KINDERGARTENS; number++) {
        assert_true(sight->ranges[number].from <= family_count / 2);
        assert_true(sight->ranges[number].to == 0 ||
                    sight->ranges[number].to >= sight->ranges[number].from + 9);
    }
}

/* Plays 60 days on which few or many families act, and looks after each of their entries. Returns
 * the number of renewals. */
static uint32_t observe(struct village *village)
{
    uint32_t lists[FAMILIES_MAX] = {0};
    bool has_acted[FAMILIES_MAX] = {false};
    struct sight last = {.date = 0};
    int32_t last_shown = 0;
    uint32_t renewal_count = 0;

    for (int day = 0; day < 60; day++) {
        struct sight sight = look(village, day);
        uint32_t acted_count = 0;
        uint32_t family_count = 0;
        for (uint32_t i = 0; i < village->family_count; i++) {
            acted_count += has_acted[i];
            family_count += lists[i] != 0;
        }
        if (memcmp(&sight, &last, sizeof sight) != 0) {
            assert_true(acted_count >= 10);
            memset(has_acted, 0, sizeof has_acted);
            if (sight.date != 0) {
                assert_int_equal(sight.date, MONDAY + day - 1);
                assert_true(sight.date >= last_shown + 7);
                assert_vague(&sight, family_count);
                last_shown = sight.date;
                renewal_count++;
            }
        }
        last = sight;
        town_set_hour(&village->town, day, 12);
        for (uint32_t left = draw(village, 8) == 0 ? 25 : draw(village, 2); left > 0; left--) {
            uint32_t family = draw(village, village->family_count);
            lists[family] = draw(village, 2) == 0 ? 1 : draw(village, KINDERGARTENS + 1);
            has_acted[family] = true;
            wish(village, family, lists[family]);
            sight = look(village, day);
            assert_memory_equal(&sight, &last, sizeof sight);
        }
    }
    return renewal_count;
}

static void ranges_are_vague_and_change_only_for_ten_families_and_once_a_week(void **state)
{
    struct village village;
    uint32_t renewal_count = 0;

    (void)state;
    for (uint32_t family_count = 1; family_count <= FAMILIES_MAX; family_count += 3) {
        open_village(&village, family_count, family_count);
        renewal_count += observe(&village);
        close_village(&village);
    }
    assert_true(renewal_count > 40);
}

/* The observer owns 19 of the 20 applications, and keeps kindergarten 1 just below a new range.
 * Returns in how many of TRIALS it sees the higher range when the one real family wishes WISHED. */
static uint32_t count_higher(uint32_t wished, uint32_t trials)
{
    struct village village;
    uint32_t count = 0;

    open_village(&village, wished, 20);
    for (uint32_t family = 0; family < 20; family++)
        wish(&village, family, family == 0 ? wished : family <= 9 ? 1 : 2);
    struct kz_demand_counts counts;
    kz_demand_counts_init(&counts, &village.changes, village.queue, MONDAY + 1);
    for (uint32_t i = 0; i < trials; i++) {
        counts.secret += 1;
        count += kz_demand_counts_range(&counts, 1).from > 0;
    }
    kz_demand_counts_finish(&counts);
    close_village(&village);
    return count;
}

static void an_observer_with_all_other_applications_learns_at_most_four_to_three(void **state)
{
    (void)state;
    /* The exact probabilities are 4/7 and 3/7. */
    assert_in_range(count_higher(1, 7000), 3850, 4150);
    assert_in_range(count_higher(3, 7000), 2850, 3150);
}

static void the_noise_depends_on_request_ids_that_the_public_cannot_see(void **state)
{
    struct village village;
    uint32_t count = 0;

    (void)state;
    for (uint64_t seed = 1; seed <= 40; seed++) {
        open_village(&village, seed, 20);
        for (uint32_t family = 0; family < 20; family++)
            wish(&village, family, family < 10 ? 1 : 2);
        count += look(&village, 1).ranges[1].from > 0;
        close_village(&village);
    }
    assert_in_range(count, 10, 35);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(ranges_are_vague_and_change_only_for_ten_families_and_once_a_week),
        cmocka_unit_test(an_observer_with_all_other_applications_learns_at_most_four_to_three),
        cmocka_unit_test(the_noise_depends_on_request_ids_that_the_public_cannot_see),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
