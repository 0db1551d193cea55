/* SPDX-License-Identifier: Apache-2.0 */
/* What the machine answers, and what the clock makes due. */
#include "tests/statemachine/rules/clone.h"
#include "tests/statemachine/rules/town.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static struct kz_application_view view_of(const struct town *town, uint64_t number)
{
    struct kz_application_view view;
    assert_true(kz_machine_application(town->machine, number, &view));
    return view;
}

static void an_application_is_seen_through_its_states(void **state)
{
    (void)state;
    struct town town = town_create();
    uint64_t number = town_application(&town, KZ_GENERAL);
    struct kz_application_view view = view_of(&town, number);
    assert_int_equal(view.state, KZ_WAITING);
    assert_int_equal(view.position, 1);
    assert_int_equal(view.applied_at, town.time);

    town_vacancy(&town, 2, 1);
    town_set_hour(&town, 0, 18);
    town_do_what_is_due(&town);
    uint64_t publish = kz_machine_applied(town.machine);
    town_set_hour(&town, 1, 7);
    assert_int_equal(town_do_what_is_due(&town), 2); /* the morning and the grant */
    view = view_of(&town, number);
    assert_int_equal(view.state, KZ_CALLED);
    assert_int_equal(view.position, 0);
    assert_int_equal(view.bulletin, publish);
    assert_int_equal(view.last_day, MONDAY + 3);

    assert_int_equal(town_claim(&town, number, 2), KZ_RESULT_OK);
    view = view_of(&town, number);
    assert_int_equal(view.state, KZ_REFERRED);
    assert_int_equal(view.referral, kz_machine_applied(town.machine));
    assert_int_equal(view.kindergarten, 2);
    assert_true(view.by_grant);
    assert_int_equal(view.bulletin, 0);
    assert_int_equal(view.last_day, MONDAY + 8);
    assert_false(kz_machine_application(town.machine, number + 1, &view));
    assert_false(kz_machine_application(town.machine, UINT64_MAX, &view));
    town_destroy(&town);
}

static void applications_are_walked_in_order_of_number(void **state)
{
    (void)state;
    struct town town = town_create();
    assert_int_equal(kz_machine_next_application(town.machine, 0), 0);
    uint64_t numbers[200];
    for (int i = 0; i < 200; i++) {
        numbers[i] = town_application(&town, KZ_GENERAL);
        for (int j = 0; j < i % 5 * 20; j++)
            assert_int_equal(town_apply(&town, town_entry(KZ_BARRIER)), KZ_RESULT_OK);
    }
    uint64_t at = 0;
    for (int i = 0; i < 200; i++) {
        at = kz_machine_next_application(town.machine, at);
        assert_int_equal(at, numbers[i]);
    }
    assert_int_equal(kz_machine_next_application(town.machine, at), 0);
    assert_int_equal(kz_machine_next_application(town.machine, UINT64_MAX), 0);
    town_destroy(&town);
}

static void a_walk_through_one_territory_passes_the_others(void **state)
{
    (void)state;
    struct town town = town_create();
    struct kz_entry entry = town_entry(KZ_TERRITORY);
    entry.territory = (struct kz_territory_fields){7, {"Village", 7}, 0};
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    uint64_t first = town_application(&town, KZ_GENERAL);
    entry = town_entry(KZ_APPLICATION);
    entry.application = (struct kz_application_fields){
        .territory = 7, .birth_year = 2021, .category = KZ_GENERAL, .child = {1}};
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    uint64_t last = town_application(&town, KZ_GENERAL);

    assert_int_equal(kz_machine_next_application_in(town.machine, 1, 0), first);
    assert_int_equal(kz_machine_next_application_in(town.machine, 1, first), last);
    assert_int_equal(kz_machine_next_application_in(town.machine, 1, last), 0);
    assert_int_equal(kz_machine_next_application_in(town.machine, 7, 0), first + 1);
    assert_int_equal(kz_machine_next_application_in(town.machine, 7, first + 1), 0);
    assert_int_equal(kz_machine_next_application_in(town.machine, 2, 0), 0);
    assert_int_equal(kz_machine_next_application_in(town.machine, 1, UINT64_MAX), 0);
    town_destroy(&town);
}

static void add_village(struct town *town, uint32_t territory)
{
    struct kz_entry entry = town_entry(KZ_TERRITORY);
    entry.territory = (struct kz_territory_fields){territory, {"Village", 7}, 0};
    assert_int_equal(town_apply(town, entry), KZ_RESULT_OK);
}

static void add_kindergarten(struct town *town, uint32_t territory, uint32_t number)
{
    struct kz_entry entry = town_entry(KZ_KINDERGARTEN);
    entry.kindergarten = (struct kz_kindergarten_fields){
        .kindergarten = number, .territory = territory, .name = {"Garden", 6}};
    assert_int_equal(town_apply(town, entry), KZ_RESULT_OK);
}

static uint64_t add_application(struct town *town, uint32_t territory, uint16_t birth_year)
{
    uint64_t index = kz_machine_applied(town->machine) + 1;
    struct kz_entry entry = town_entry(KZ_APPLICATION);
    entry.application = (struct kz_application_fields){
        .territory = territory, .birth_year = birth_year, .category = KZ_GENERAL};
    memcpy(entry.application.child, &index, sizeof index);
    assert_int_equal(town_apply(town, entry), KZ_RESULT_OK);
    return index;
}

/* Compares the iterators over TERRITORY with a filter over the whole cluster. */
static void expect_filtered_lists(const struct kz_machine *machine, uint32_t territory)
{
    struct kz_kindergarten_fields kindergarten, next_kindergarten;
    struct kz_queue_view queue, next_queue;
    struct kz_application_view view;
    uint32_t cursor = 0;
    uint64_t expected = 0;

    for (uint32_t i = 1; kz_machine_kindergarten_at(machine, i, &kindergarten); i++) {
        if (kindergarten.territory != territory) continue;
        assert_true(kz_machine_next_kindergarten(machine, territory, &cursor, &next_kindergarten));
        assert_int_equal(next_kindergarten.kindergarten, kindergarten.kindergarten);
    }
    assert_false(kz_machine_next_kindergarten(machine, territory, &cursor, &next_kindergarten));
    cursor = 0;
    for (uint32_t i = 1; kz_machine_queue_at(machine, i, &queue); i++) {
        if (queue.id.territory != territory) continue;
        assert_true(kz_machine_next_queue(machine, territory, &cursor, &next_queue));
        assert_int_equal(next_queue.id.territory, territory);
        assert_int_equal(next_queue.id.birth_year, queue.id.birth_year);
    }
    assert_false(kz_machine_next_queue(machine, territory, &cursor, &next_queue));
    for (uint64_t after = kz_machine_applied(machine); after > 0; after--) {
        assert_int_equal(kz_machine_next_application_in(machine, territory, after), expected);
        if (kz_machine_application(machine, after, &view) && view.queue.territory == territory)
            expected = after;
    }
}

static void the_lists_of_a_territory_follow_new_entries_and_survive_an_image(void **state)
{
    (void)state;
    struct town town = town_create();
    struct kz_clone clone = {0};
    struct kz_machine *opened = NULL;

    for (uint32_t round = 0; round < 40; round++) {
        if (round < 4) add_village(&town, 5 - round);
        uint32_t territory = round < 4 ? 1 : 1 + round * round % 5;
        add_kindergarten(&town, territory, 100 - round);
        add_application(&town, territory, (uint16_t)(2024 - round % 4));
        expect_filtered_lists(town.machine, round % 7);
    }
    kz_clone_save(&clone, town.machine, TOWN_SEED);
    assert_int_equal(kz_clone_open(&clone, &opened), KZ_OK);
    for (uint32_t territory = 0; territory < 7; territory++)
        expect_filtered_lists(opened, territory);
    kz_machine_destroy(opened);
    kz_clone_finish(&clone);
    town_destroy(&town);
}

static void a_search_examines_only_the_applications_of_its_territory(void **state)
{
    (void)state;
    struct town town = town_create();
    struct kz_application_search search = {
        .territory = 7, .born_from = 2021, .born_to = 2021, .examined_max = 2};
    uint64_t numbers[3];
    uint64_t found[3];
    uint64_t next = 0;

    add_village(&town, 7);
    for (int i = 0; i < 3; i++) {
        numbers[i] = add_application(&town, 7, i == 1 ? 2022 : 2021);
        for (int other = 0; other < 5; other++)
            town_application(&town, KZ_GENERAL);
    }
    assert_int_equal(kz_machine_search_applications(town.machine, &search, found, 3, &next), 1);
    assert_int_equal(found[0], numbers[0]);
    assert_int_equal(next, numbers[1]);
    search.after = next;
    assert_int_equal(kz_machine_search_applications(town.machine, &search, found, 3, &next), 1);
    assert_int_equal(found[0], numbers[2]);
    assert_int_equal(next, 0);
    town_destroy(&town);
}

static void a_queue_is_read_from_any_position(void **state)
{
    (void)state;
    struct town town = town_create();
    struct kz_queue_id id = {1, 2021, KZ_ORDINARY};
    struct kz_queue_view view;
    uint64_t all[1000];
    uint64_t some[1000];
    assert_false(kz_machine_queue(town.machine, id, &view));
    assert_int_equal(kz_machine_queue_order(town.machine, id, 1, all, 1000), 0);

    for (int i = 0; i < 700; i++)
        (void)town_application(&town, (uint8_t)(i % 7 == 0   ? KZ_OUT_OF_TURN
                                                : i % 3 == 0 ? KZ_FIRST_PRIORITY
                                                             : KZ_GENERAL));
    assert_true(kz_machine_queue(town.machine, id, &view));
    assert_int_equal(view.out_of_turn + view.first_priority + view.general, 700);
    assert_int_equal(kz_machine_queue_order(town.machine, id, 1, all, 1000), 700);
    assert_int_equal(kz_machine_queue_order(town.machine, id, 0, some, 1000), 0);
    for (uint32_t first = 1; first <= 701; first++) {
        uint32_t count = kz_machine_queue_order(town.machine, id, first, some, 1000);
        assert_int_equal(count, 701 - first);
        assert_memory_equal(some, all + first - 1, count * sizeof *all);
        if (first <= 700) assert_int_equal(view_of(&town, all[first - 1]).position, first);
    }
    town_destroy(&town);
}

static void free_places_are_listed_open_then_by_bulletin_then_reported(void **state)
{
    (void)state;
    struct town town = town_create();
    town_vacancy(&town, 1, 2);
    town_set_hour(&town, 0, 18);
    town_do_what_is_due(&town);
    town_set_hour(&town, 1, 7);
    town_do_what_is_due(&town); /* nobody waits: two are open */
    (void)town_application(&town, KZ_GENERAL);
    uint64_t publishes[2];
    for (int day = 1; day <= 2; day++) {
        town_set_hour(&town, day, 8);
        town_do_what_is_due(&town);
        town_vacancy(&town, 1, 3);
        town_vacancy(&town, 2, 4);
        town_set_hour(&town, day, 18);
        town_do_what_is_due(&town);
        publishes[day - 1] = kz_machine_applied(town.machine);
    }
    town_vacancy(&town, 1, 5);

    const struct kz_places_view expected[] = {
        {1, 2021, KZ_ORDINARY, 0, false, 2},
        {1, 2021, KZ_ORDINARY, publishes[0], false, 3},
        {1, 2021, KZ_ORDINARY, publishes[1], false, 3},
        {1, 2021, KZ_ORDINARY, 0, true, 5},
        {2, 2021, KZ_ORDINARY, publishes[0], false, 4},
        {2, 2021, KZ_ORDINARY, publishes[1], false, 4},
    };
    struct kz_places_view view;
    uint64_t cursor = 0;
    for (size_t i = 0; i < sizeof expected / sizeof *expected; i++) {
        assert_true(kz_machine_next_places(town.machine, 1, &cursor, &view));
        assert_int_equal(view.kindergarten, expected[i].kindergarten);
        assert_int_equal(view.bulletin, expected[i].bulletin);
        assert_int_equal(view.reported, expected[i].reported);
        assert_int_equal(view.free_places, expected[i].free_places);
    }
    assert_false(kz_machine_next_places(town.machine, 1, &cursor, &view));

    struct kz_bulletin_view bulletin;
    cursor = 0;
    for (int i = 0; i < 2; i++) {
        assert_true(kz_machine_next_bulletin(town.machine, 1, &cursor, &bulletin));
        assert_int_equal(bulletin.index, publishes[i]);
        assert_int_equal(bulletin.in_priority, i == 0);
        assert_int_equal(bulletin.free_places, 7);
        assert_int_equal(bulletin.grants, i == 0 ? 1 : 0);
    }
    assert_false(kz_machine_next_bulletin(town.machine, 1, &cursor, &bulletin));
    assert_false(kz_machine_next_bulletin(town.machine, 2, &cursor, &bulletin));
    town_destroy(&town);
}

static void territories_are_found_by_number(void **state)
{
    (void)state;
    struct town town = town_create();
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    assert_true(kz_machine_territory(town.machine, 1, &territory, &policy));
    assert_memory_equal(territory.name.bytes, "Town", 4);
    assert_int_equal(policy.evening, 18 * 60);
    assert_int_equal(policy.unused_limit, 3);
    assert_false(kz_machine_territory(town.machine, 2, &territory, &policy));
    town_destroy(&town);
}

/* Writes actor NUMBER, with a key hash that begins with eight bytes FIRST and ends with LAST. */
static void write_actor(struct town *town, uint32_t number, uint8_t first, uint8_t last)
{
    struct kz_entry entry = town_entry(KZ_ACTOR);
    entry.actor = 7;
    entry.actor_entry = (struct kz_actor_fields){.number = number, .role = KZ_ADMINISTRATOR};
    memset(entry.actor_entry.key_hash, first, 8);
    entry.actor_entry.key_hash[31] = last;
    assert_int_equal(town_apply(town, entry), KZ_RESULT_OK);
}

/* Asserts which actors have that key: the digits of NUMBERS. */
static void assert_actors_of_key(const struct town *town, uint8_t first, uint8_t last,
                                 const char *numbers)
{
    uint8_t key_hash[KZ_HASH_SIZE] = {0};
    struct kz_actor_fields actor = {0};
    memset(key_hash, first, 8);
    key_hash[31] = last;

    for (; *numbers != '\0'; numbers++) {
        assert_true(kz_machine_next_actor_of_key(town->machine, key_hash, actor.number, &actor));
        assert_int_equal(actor.number, *numbers - '0');
        assert_int_equal(actor.role, KZ_ADMINISTRATOR);
        assert_int_equal(actor.key_hash[31], last);
    }
    assert_false(kz_machine_next_actor_of_key(town->machine, key_hash, actor.number, &actor));
}

static void actors_are_found_by_their_key(void **state)
{
    (void)state;
    struct town town = town_create();
    assert_false(kz_machine_has_actors(town.machine));
    assert_actors_of_key(&town, 0, 0, "");

    write_actor(&town, 7, 0xff, 1);
    write_actor(&town, 9, 0xff, 1);
    write_actor(&town, 3, 0xff, 2); /* differs in its last byte alone */
    write_actor(&town, 2, 0xff, 1);
    write_actor(&town, 8, 0, 0);
    assert_true(kz_machine_has_actors(town.machine));
    assert_actors_of_key(&town, 0xff, 1, "279");
    assert_actors_of_key(&town, 0xff, 2, "3");
    assert_actors_of_key(&town, 0, 0, "8");

    write_actor(&town, 2, 5, 5);
    assert_actors_of_key(&town, 0xff, 1, "79");
    assert_actors_of_key(&town, 5, 5, "2");
    town_destroy(&town);
}

static void directories_are_walked_in_the_order_of_coming(void **state)
{
    (void)state;
    struct town town = town_create();
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    struct kz_kindergarten_fields kindergarten;
    struct kz_actor_fields actor;
    struct kz_entry entry = town_entry(KZ_ACTOR);
    assert_false(kz_machine_actor_at(town.machine, 1, &actor));
    for (uint32_t number = 9; number >= 8; number--) {
        entry.actor_entry = (struct kz_actor_fields){number, KZ_ADMINISTRATOR, 0, 0, {5}};
        assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
        entry.actor = 9;
    }
    assert_true(kz_machine_actor_at(town.machine, 1, &actor));
    assert_int_equal(actor.number, 9);
    assert_true(kz_machine_actor_at(town.machine, 2, &actor));
    assert_int_equal(actor.number, 8);
    assert_int_equal(actor.key_hash[0], 5);
    assert_false(kz_machine_actor_at(town.machine, 3, &actor));
    assert_false(kz_machine_actor_at(town.machine, 0, &actor));

    assert_true(kz_machine_territory_at(town.machine, 1, &territory, &policy));
    assert_int_equal(territory.territory, 1);
    assert_int_equal(policy.evening, 18 * 60);
    assert_false(kz_machine_territory_at(town.machine, 2, &territory, &policy));
    assert_true(kz_machine_kindergarten_at(town.machine, 2, &kindergarten));
    assert_int_equal(kindergarten.kindergarten, 2);
    assert_int_equal(kindergarten.territory, 1);
    assert_true(kindergarten.open);
    assert_memory_equal(kindergarten.name.bytes, "Garden", 6);
    assert_false(kz_machine_kindergarten_at(town.machine, 3, &kindergarten));
    town_destroy(&town);
}

static void the_clock_looks_at_the_right_hours(void **state)
{
    (void)state;
    struct town town = town_create();
    struct kz_entry due[4];
    /* Monday 09:00: the morning is overdue, so now. */
    assert_int_equal(kz_machine_next_due(town.machine, town.time), town.time);
    assert_int_equal(kz_machine_due(town.machine, town.time, due, 4), 1);
    assert_int_equal(due[0].type, KZ_MORNING);
    assert_int_equal(due[0].clock.date, MONDAY);
    town_do_what_is_due(&town);
    assert_int_equal(kz_machine_next_due(town.machine, town.time), MONDAY * DAY + 18 * HOUR);
    assert_int_equal(kz_machine_due(town.machine, MONDAY * DAY + 18 * HOUR - 1, due, 4), 0);

    /* After a day without a leader the morning goes first; a time before the last is the last. */
    town_set_hour(&town, 1, 20);
    assert_int_equal(kz_machine_due(town.machine, town.time, due, 4), 2);
    assert_int_equal(due[0].type, KZ_MORNING);
    assert_int_equal(due[1].type, KZ_PUBLISH);
    assert_int_equal(kz_machine_due(town.machine, town.time, due, 1), 1);
    town_do_what_is_due(&town);
    assert_int_equal(kz_machine_due(town.machine, 0, due, 4), 0);
    assert_int_equal(kz_machine_next_due(town.machine, 0), (MONDAY + 2) * DAY + 7 * HOUR);
    town_destroy(&town);
}

static void the_next_due_time_follows_changed_territories_and_an_earlier_clock(void **state)
{
    (void)state;
    struct town town = town_create();
    struct kz_territory_fields territory;
    struct kz_entry entry = town_entry(KZ_POLICY);
    int64_t tuesday = (MONDAY + 1) * DAY;

    town_do_what_is_due(&town);
    assert_int_equal(kz_machine_next_due(town.machine, tuesday + HOUR), tuesday + 7 * HOUR);
    assert_int_equal(kz_machine_next_due(town.machine, town.time), MONDAY * DAY + 18 * HOUR);
    assert_true(kz_machine_territory(town.machine, 1, &territory, &entry.policy));
    entry.policy.evening = 12 * 60;
    entry.policy.by_wishes = entry.policy.halted = entry.policy.transfers = KZ_SETTING_OMITTED;
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    assert_int_equal(kz_machine_next_due(town.machine, town.time), MONDAY * DAY + 12 * HOUR);
    add_village(&town, 7);
    assert_int_equal(town_do_what_is_due(&town), 1);
    town_destroy(&town);
}

static void without_territories_the_clock_never_looks(void **state)
{
    (void)state;
    struct kz_machine *machine = kz_machine_create(&kz_allocator_system, 1);
    struct kz_entry due[1];
    assert_int_equal(kz_machine_next_due(machine, 5), INT64_MAX);
    assert_int_equal(kz_machine_due(machine, 5, due, 1), 0);
    kz_machine_destroy(machine);
}

/* Thousands at once: foreseen in one call, over two bulletins, with the cycle; each is `ok`. */
static void all_calls_of_a_morning_are_foreseen_at_once(void **state)
{
    (void)state;
    struct town town = town_create();
    for (int i = 0; i < 3000; i++)
        (void)town_application(&town, i % 9 == 0 ? KZ_FIRST_PRIORITY : KZ_GENERAL);
    for (int i = 0; i < 2; i++) {
        town_vacancy(&town, 1, 700);
        town_set_hour(&town, i, 18);
        struct kz_entry publish = town_entry(KZ_PUBLISH);
        publish.clock = (struct kz_clock_fields){1, MONDAY + i};
        assert_int_equal(town_apply(&town, publish), KZ_RESULT_OK);
    }
    town_set_hour(&town, 2, 7);
    struct kz_entry *due = calloc(1500, sizeof *due);
    assert_int_equal(kz_machine_due(town.machine, town.time, due, 1500), 1);
    assert_int_equal(town_apply(&town, due[0]), KZ_RESULT_OK);
    assert_int_equal(kz_machine_due(town.machine, town.time, due, 1500), 1400);
    for (int i = 0; i < 1400; i++)
        assert_int_equal(town_apply(&town, due[i]), KZ_RESULT_OK);
    assert_int_not_equal(due[699].grant.bulletin, due[700].grant.bulletin);
    assert_int_equal(kz_machine_due(town.machine, town.time, due, 1500), 0);
    free(due);
    town_destroy(&town);
}

static void the_entries_of_a_city_count_as_several(void **state)
{
    (void)state;
    struct town town = town_create();
    struct kz_entry village = town_entry(KZ_TERRITORY);
    struct kz_entry due[8];

    village.territory = (struct kz_territory_fields){2, {"Village", 7}, 0};
    assert_int_equal(town_apply(&town, village), KZ_RESULT_OK);
    for (uint32_t number = 1; number <= 1024; number++) {
        struct kz_entry entry = town_entry(KZ_KINDERGARTEN);
        entry.kindergarten = (struct kz_kindergarten_fields){
            .kindergarten = number, .territory = 1, .name = {"Garden", 6}, .open = true};
        assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
        town_vacancy(&town, number, 1);
    }
    for (int i = 0; i < 10; i++)
        (void)town_application(&town, KZ_GENERAL);
    town_set_hour(&town, 0, 18);
    (void)town_do_what_is_due(&town);
    town_set_hour(&town, 1, 7);
    for (uint32_t territory = 1; territory <= 2; territory++) {
        assert_int_equal(kz_machine_due(town.machine, town.time, due, 8), 1);
        assert_int_equal(due[0].clock.territory, territory);
        assert_int_equal(town_apply(&town, due[0]), KZ_RESULT_OK);
    }
    assert_int_equal(kz_machine_due(town.machine, town.time, due, 8), 4);
    assert_int_equal(kz_machine_due(town.machine, town.time, due, 1), 1);
    assert_int_equal(town_do_what_is_due(&town), 10);
    town_destroy(&town);
}

/* Makes a town that gives its places by wishes. */
static struct town town_by_wishes(void)
{
    struct town town = town_create();
    struct kz_entry version = {.type = KZ_VERSION_ENTRY, .version = {4}};
    struct kz_entry policy = {.type = KZ_POLICY};
    struct kz_territory_fields territory;
    assert_int_equal(town_apply(&town, version), KZ_RESULT_OK);
    assert_true(kz_machine_territory(town.machine, 1, &territory, &policy.policy));
    policy.policy.by_wishes = KZ_SETTING_ON;
    assert_int_equal(town_apply(&town, policy), KZ_RESULT_OK);
    return town;
}

/* Each call changes what the next one can choose, and one question foresees them all. */
static void calls_by_wishes_are_played_ahead(void **state)
{
    (void)state;
    static const uint32_t wishes[][2] = {{1}, {1, 2}, {1}, {0}};
    static const unsigned called[] = {0, 1, 3}; /* the third one wants what is taken */
    struct town town = town_by_wishes();
    uint64_t numbers[4];
    struct kz_entry due[8];
    for (unsigned i = 0; i < 4; i++) {
        numbers[i] = town_application(&town, KZ_GENERAL);
        struct kz_entry wish = {.type = KZ_WISH, .wish = {numbers[i], {0}}};
        memcpy(wish.wish.kindergartens, wishes[i], sizeof wishes[i]);
        assert_int_equal(town_apply(&town, wish), KZ_RESULT_OK);
    }
    town_vacancy(&town, 1, 1);
    town_vacancy(&town, 2, 2);
    town_set_hour(&town, 0, 18);
    town_do_what_is_due(&town);
    town_set_hour(&town, 1, 7);
    assert_int_equal(kz_machine_due(town.machine, town.time, due, 8), 1);
    assert_int_equal(town_apply(&town, due[0]), KZ_RESULT_OK);

    assert_true(kz_machine_is_calling(town.machine));
    assert_int_equal(kz_machine_due(town.machine, town.time, due, 8), 3);
    for (unsigned i = 0; i < 3; i++) {
        assert_int_equal(due[i].grant.application, numbers[called[i]]);
        assert_int_equal(town_apply(&town, due[i]), KZ_RESULT_OK);
    }
    assert_false(kz_machine_is_calling(town.machine));
    assert_int_equal(view_of(&town, numbers[1]).kindergarten, 2);
    assert_int_equal(view_of(&town, numbers[1]).wishes[1], 2);
    assert_int_equal(view_of(&town, numbers[2]).position, 1);
    assert_int_equal(view_of(&town, numbers[3]).state, KZ_CALLED);
    town_destroy(&town);
}

static void a_child_is_found_with_its_ended_applications(void **state)
{
    (void)state;
    struct town town = town_create();
    uint64_t first = town_application(&town, KZ_GENERAL);
    struct kz_entry withdraw = {.type = KZ_WITHDRAW, .application_only = {first}};
    struct kz_entry again = {.type = KZ_APPLICATION,
                             .application = {.territory = 1, .birth_year = 2021}};
    const uint8_t *child = again.application.child;

    memcpy(again.application.child, &first, sizeof first);
    assert_int_equal(town_apply(&town, withdraw), KZ_RESULT_OK);
    (void)town_application(&town, KZ_GENERAL);
    assert_false(kz_machine_may_have_changed_places(town.machine));
    assert_int_equal(town_apply(&town, again), KZ_RESULT_OK);
    uint64_t second = kz_machine_applied(town.machine);

    assert_int_equal(kz_machine_next_application_of(town.machine, child, 0), first);
    assert_int_equal(kz_machine_next_application_of(town.machine, child, first), second);
    assert_int_equal(kz_machine_next_application_of(town.machine, child, second), 0);
    town_destroy(&town);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_application_is_seen_through_its_states),
        cmocka_unit_test(applications_are_walked_in_order_of_number),
        cmocka_unit_test(a_walk_through_one_territory_passes_the_others),
        cmocka_unit_test(the_lists_of_a_territory_follow_new_entries_and_survive_an_image),
        cmocka_unit_test(a_search_examines_only_the_applications_of_its_territory),
        cmocka_unit_test(a_child_is_found_with_its_ended_applications),
        cmocka_unit_test(a_queue_is_read_from_any_position),
        cmocka_unit_test(free_places_are_listed_open_then_by_bulletin_then_reported),
        cmocka_unit_test(territories_are_found_by_number),
        cmocka_unit_test(actors_are_found_by_their_key),
        cmocka_unit_test(directories_are_walked_in_the_order_of_coming),
        cmocka_unit_test(the_clock_looks_at_the_right_hours),
        cmocka_unit_test(the_next_due_time_follows_changed_territories_and_an_earlier_clock),
        cmocka_unit_test(without_territories_the_clock_never_looks),
        cmocka_unit_test(all_calls_of_a_morning_are_foreseen_at_once),
        cmocka_unit_test(the_entries_of_a_city_count_as_several),
        cmocka_unit_test(calls_by_wishes_are_played_ahead),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
