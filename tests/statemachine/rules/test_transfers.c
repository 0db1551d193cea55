/* SPDX-License-Identifier: Apache-2.0 */
/* The queries, the digest and the state image of version 5 of the rules. The rules themselves are
 * tested by the scenarios in scripts/ and by the random histories. */
#include "tests/statemachine/base/testing.h"

#include "statemachine/base/hex.h"
#include "tests/statemachine/rules/check.h"
#include "tests/statemachine/rules/clone.h"
#include "tests/statemachine/rules/town.h"

static void apply(struct town *town, struct kz_entry entry)
{
    assert_int_equal(town_apply(town, entry), KZ_RESULT_OK);
    assert_null(kz_check(town->machine));
}

static void apply_to(struct town *town, enum kz_entry_type type, uint64_t application)
{
    apply(town, (struct kz_entry){type, .application_only = {application}});
}

/* Returns a town at version 5, with `transfers` set and with the kindergartens 1 to 3. */
static struct town create_city(void)
{
    struct town town = town_create();
    struct kz_entry entry = town_entry(KZ_KINDERGARTEN);
    entry.kindergarten = (struct kz_kindergarten_fields){
        .kindergarten = 3, .territory = 1, .name = {"Garden", 6}, .open = true};
    apply(&town, entry);
    apply(&town, (struct kz_entry){KZ_VERSION_ENTRY, .version = {5}});
    apply(&town, (struct kz_entry){KZ_POLICY, .policy = {.territory = 1,
                                                         .evening = 18 * 60,
                                                         .morning = 7 * 60,
                                                         .first_priority = 1,
                                                         .general = 3,
                                                         .access_days = 3,
                                                         .referral_days = 5,
                                                         .by_wishes = KZ_SETTING_ON,
                                                         .transfers = KZ_SETTING_ON}});
    town_do_what_is_due(&town);
    return town;
}

static void wish(struct town *town, uint64_t application, uint32_t kindergarten)
{
    apply(town, (struct kz_entry){KZ_WISH, .wish = {application, {kindergarten}}});
}

/* Adds a child of BIRTH_YEAR that attends FROM and wishes TO, and returns its number. */
static uint64_t add_mover(struct town *town, uint16_t birth_year, uint32_t from, uint32_t to)
{
    uint64_t number = town_application(town, KZ_GENERAL);
    apply(town, (struct kz_entry){KZ_CORRECT, .correct = {number, birth_year, KZ_ORDINARY, false}});
    apply(town, (struct kz_entry){KZ_ATTEND, .attend = {number, from, {1}}});
    wish(town, number, to);
    return number;
}

static struct kz_transfer_fields begin_ring(struct town *town)
{
    struct kz_transfer_fields ring;
    ring.application = add_mover(town, 2021, 1, 2);
    ring.partner = add_mover(town, 2021, 2, 3);
    assert_false(kz_machine_is_calling(town->machine));
    ring.second_partner = add_mover(town, 2021, 3, 1);
    assert_true(kz_machine_is_calling(town->machine));
    assert_int_equal(town_do_what_is_due(town), 1);
    return ring;
}

static void write_details(struct town *town, uint32_t kindergarten, const char *content)
{
    struct kz_text text = {content, (uint16_t)strlen(content)};
    apply(town, (struct kz_entry){KZ_DETAILS, .details = {1, kindergarten, text}});
}

static void assert_details(const struct town *town, uint32_t kindergarten, const char *expected)
{
    struct kz_text content;
    assert_int_not_equal(kz_machine_details(town->machine, 1, kindergarten, &content), 0);
    assert_int_equal(content.size, strlen(expected));
    assert_memory_equal(content.bytes, expected, content.size);
}

static bool have_equal_digests(const struct town *a, const struct town *b)
{
    uint8_t digests[2][KZ_ID_SIZE];
    kz_machine_digest(a->machine, digests[0]);
    kz_machine_digest(b->machine, digests[1]);
    return memcmp(digests[0], digests[1], KZ_ID_SIZE) == 0;
}

/* ---- Queries ---- */

static void each_member_finds_its_transfer_until_it_ends(void **state)
{
    (void)state;
    struct town town = create_city();
    struct kz_transfer_fields ring = begin_ring(&town);
    struct kz_transfer_fields found;
    struct kz_application_view view;
    uint64_t index = kz_machine_applied(town.machine);

    assert_true(kz_machine_transfer(town.machine, ring.second_partner, &found));
    assert_memory_equal(&found, &ring, sizeof ring);
    apply(&town, (struct kz_entry){KZ_EXTEND, .extend = {ring.application, MONDAY + 9}});
    assert_true(kz_machine_application(town.machine, ring.partner, &view));
    assert_true(view.extended && view.transfer == index && view.last_day == MONDAY + 9);

    apply_to(&town, KZ_DECLINE, ring.partner);
    assert_false(kz_machine_transfer(town.machine, ring.second_partner, &found));
    assert_false(kz_machine_transfer(town.machine, 0, &found));
    assert_true(kz_machine_application(town.machine, ring.application, &view));
    assert_true(!view.extended && view.transfer == 0 && view.last_day == 0);
    town_destroy(&town);
}

static void children_are_listed_by_birth_year_and_in_pages(void **state)
{
    (void)state;
    struct town town = create_city();
    uint64_t young = add_mover(&town, 2022, 1, 2);
    uint64_t first = add_mover(&town, 2021, 1, 2);
    uint64_t second = add_mover(&town, 2021, 1, 2);
    const struct kz_machine *machine = town.machine;
    uint64_t found[3] = {0};

    wish(&town, first, 2);
    assert_int_equal(kz_machine_children(machine, 1, KZ_CHILDREN_ATTENDING, 0, found, 3), 3);
    assert_memory_equal(found, ((uint64_t[]){first, second, young}), sizeof found);
    assert_int_equal(kz_machine_children(machine, 2, KZ_CHILDREN_WISHING, 0, found, 3), 3);
    assert_memory_equal(found, ((uint64_t[]){second, first, young}), sizeof found);
    assert_int_equal(kz_machine_children(machine, 1, KZ_CHILDREN_ATTENDING, 1, found, 2), 3);
    assert_memory_equal(found, ((uint64_t[]){second, young}), 2 * sizeof *found);
    assert_int_equal(kz_machine_children(machine, 9, KZ_CHILDREN_ATTENDING, 0, NULL, 0), 0);

    add_mover(&town, 2021, 2, 1);
    assert_int_equal(town_do_what_is_due(&town), 1);
    assert_int_equal(kz_machine_children(machine, 2, KZ_CHILDREN_ARRIVING, 0, found, 3), 1);
    assert_int_equal(found[0], second);
    assert_int_equal(kz_machine_children(machine, 2, KZ_CHILDREN_WISHING, 0, NULL, 0), 2);
    assert_int_equal(kz_machine_children(machine, 1, KZ_CHILDREN_ATTENDING, 0, NULL, 0), 3);
    town_destroy(&town);
}

static void the_latest_details_replace_the_earlier_ones(void **state)
{
    (void)state;
    struct town town = create_city();
    struct kz_text content;

    write_details(&town, 0, "department");
    write_details(&town, 1, "a longer first text");
    write_details(&town, 1, "short");
    assert_int_equal(kz_machine_details(town.machine, 1, 1, &content),
                     kz_machine_applied(town.machine));
    assert_details(&town, 1, "short");
    assert_int_equal(kz_machine_details(town.machine, 1, 2, &content), 0);

    write_details(&town, 1, "");
    assert_int_equal(kz_machine_details(town.machine, 1, 1, &content), 0);
    assert_details(&town, 0, "department");
    town_destroy(&town);
}

static void a_local_day_off_applies_only_to_its_territory(void **state)
{
    (void)state;
    struct town town = create_city();

    apply(&town, (struct kz_entry){KZ_LOCAL_CALENDAR, .local_calendar = {1, MONDAY, false}});
    assert_false(kz_machine_is_working_day(town.machine, 1, MONDAY));
    assert_true(kz_machine_is_working_day(town.machine, 0, MONDAY));
    assert_true(kz_machine_is_working_day(town.machine, 1, MONDAY + 1));
    town_destroy(&town);
}

static void the_end_date_of_a_rest_is_not_a_last_day(void **state)
{
    (void)state;
    struct town town = create_city();
    uint64_t number = town_application(&town, KZ_GENERAL);
    struct kz_application_view view;

    apply(&town, (struct kz_entry){KZ_POSTPONE, .postpone = {number, MONDAY + 3}});
    assert_true(kz_machine_application(town.machine, number, &view));
    assert_true(view.until == MONDAY + 3 && view.last_day == 0);
    town_destroy(&town);
}

/* ---- The digest and the state image ---- */

/* Returns a city in the middle of a ring, with every other kind of state that version 5 adds. */
static struct town create_busy_city(struct kz_transfer_fields *out_ring)
{
    struct town town = create_city();
    uint64_t resting = town_application(&town, KZ_GENERAL);

    *out_ring = begin_ring(&town);
    apply_to(&town, KZ_ENROL, out_ring->partner);
    add_mover(&town, 2021, 1, 3);
    apply(&town, (struct kz_entry){KZ_POSTPONE, .postpone = {resting, MONDAY + 3}});
    apply(&town, (struct kz_entry){KZ_LOCAL_CALENDAR, .local_calendar = {1, MONDAY + 1, false}});
    write_details(&town, 2, "{}");
    return town;
}

/* Nodes of different releases compare digests, so this value must never change. */
static void the_digest_of_version_5_never_changes(void **state)
{
    (void)state;
    struct kz_transfer_fields ring;
    struct town town = create_busy_city(&ring);
    uint8_t digest[KZ_ID_SIZE];
    char text[2 * KZ_ID_SIZE + 1];

    kz_machine_digest(town.machine, digest);
    assert_string_equal(kz_hex_write(digest, sizeof digest, text),
                        "405cfd5e159b2350d8b16bb13c45aab0");
    town_destroy(&town);
}

static void the_digest_covers_the_state_of_version_5(void **state)
{
    (void)state;
    struct kz_transfer_fields ring;
    struct town town = create_busy_city(&ring);
    uint64_t resting = ring.application - 1;
    town_destroy(&town);

    /* The two entries of each row are accepted, and lead to states that differ in one respect. */
    const struct kz_entry rows[][2] = {
        {{KZ_ENROL, .application_only = {ring.application}},
         {KZ_ENROL, .application_only = {ring.second_partner}}},
        {{KZ_EXTEND, .extend = {ring.partner, MONDAY + 10}},
         {KZ_EXTEND, .extend = {ring.partner, MONDAY + 11}}},
        {{KZ_ATTEND, .attend = {resting, 1, {1}}}, {KZ_ATTEND, .attend = {resting, 2, {1}}}},
        {{KZ_POSTPONE, .postpone = {resting, MONDAY + 4}}, {KZ_BARRIER, .time = 0}},
        {{KZ_IDENTIFY, .identify = {resting, {0xee}, {1}}}, {KZ_BARRIER, .time = 0}},
        {{KZ_LOCAL_CALENDAR, .local_calendar = {1, MONDAY + 30, true}},
         {KZ_LOCAL_CALENDAR, .local_calendar = {1, MONDAY + 30, false}}},
        {{KZ_DETAILS, .details = {1, 2, {"a", 1}}}, {KZ_DETAILS, .details = {1, 2, {"b", 1}}}},
        {{KZ_DETAILS, .details = {1, 0, {"a", 1}}}, {KZ_DETAILS, .details = {1, 1, {"a", 1}}}},
    };
    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        struct town towns[2] = {create_busy_city(&ring), create_busy_city(&ring)};
        assert_true(have_equal_digests(&towns[0], &towns[1]));
        apply(&towns[0], rows[i][0]);
        apply(&towns[1], rows[i][1]);
        if (have_equal_digests(&towns[0], &towns[1])) fail_msg("row %zu: equal digests", i);
        town_destroy(&towns[0]);
        town_destroy(&towns[1]);
    }
}

static void an_image_saved_during_a_transfer_continues_like_the_original(void **state)
{
    (void)state;
    struct kz_transfer_fields ring;
    struct kz_clone clone = {0};
    struct town towns[2] = {create_busy_city(&ring)};

    kz_clone_save(&clone, towns[0].machine, TOWN_SEED);
    towns[1].time = towns[0].time;
    assert_int_equal(kz_clone_open(&clone, &towns[1].machine), KZ_OK);
    for (size_t i = 0; i < COUNT_OF(towns); i++) {
        struct kz_application_view view;
        assert_details(&towns[i], 2, "{}");
        apply_to(&towns[i], KZ_ENROL, ring.application);
        apply_to(&towns[i], KZ_ENROL, ring.second_partner);
        assert_true(kz_machine_application(towns[i].machine, ring.partner, &view));
        assert_int_equal(view.attends, 3);

        /* The mover that was saved in the graph is still found, and the rest still ends. */
        wish(&towns[i], ring.partner, 1);
        town_set_hour(&towns[i], 3, 9);
        assert_int_equal(town_do_what_is_due(&towns[i]), 2);
        assert_true(kz_machine_application(towns[i].machine, ring.application - 1, &view));
        assert_int_equal(view.state, KZ_WAITING);
    }
    assert_true(have_equal_digests(&towns[0], &towns[1]));
    town_destroy(&towns[0]);
    town_destroy(&towns[1]);
    kz_clone_finish(&clone);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_member_finds_its_transfer_until_it_ends),
        cmocka_unit_test(children_are_listed_by_birth_year_and_in_pages),
        cmocka_unit_test(the_latest_details_replace_the_earlier_ones),
        cmocka_unit_test(a_local_day_off_applies_only_to_its_territory),
        cmocka_unit_test(the_end_date_of_a_rest_is_not_a_last_day),
        cmocka_unit_test(the_digest_of_version_5_never_changes),
        cmocka_unit_test(the_digest_covers_the_state_of_version_5),
        cmocka_unit_test(an_image_saved_during_a_transfer_continues_like_the_original),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
