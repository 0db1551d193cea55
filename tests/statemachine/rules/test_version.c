/* SPDX-License-Identifier: Apache-2.0 */
/* Rules that change: which version holds from which entry on, and who goes on. This program's
 * kz_rules_known() stands in the place of the product's. */
#include "statemachine/base/hex.h"
#include "statemachine/rules/state_check.h"
#include "tests/statemachine/rules/clone.h"
#include "tests/statemachine/rules/town.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

static uint32_t known;

uint32_t kz_rules_known(void)
{
    return known;
}

static struct kz_entry version_entry(uint32_t rules)
{
    struct kz_entry entry = town_entry(KZ_VERSION_ENTRY);
    entry.version.rules = rules;
    return entry;
}

static enum kz_status begin_rules(struct town *town, uint32_t rules)
{
    struct kz_entry entry = version_entry(rules);
    entry.time = town->time;
    return kz_machine_apply(town->machine, kz_machine_applied(town->machine) + 1, &entry,
                            &town->outcome);
}

static void rules_that_are_not_known_are_not_begun(void **state)
{
    (void)state;
    known = 1;
    struct town town = town_create();
    uint8_t before[KZ_ID_SIZE];
    uint8_t after[KZ_ID_SIZE];
    kz_machine_digest(town.machine, before);
    uint64_t applied = kz_machine_applied(town.machine);

    assert_int_equal(begin_rules(&town, 2), KZ_NEWER);
    assert_int_equal(kz_machine_applied(town.machine), applied);
    assert_int_equal(kz_machine_rules(town.machine), 1);
    kz_machine_digest(town.machine, after);
    assert_memory_equal(before, after, KZ_ID_SIZE);

    assert_int_equal(begin_rules(&town, 1), KZ_OK);
    assert_int_equal(kz_machine_rules(town.machine), 1);
    town_destroy(&town);
}

static void the_highest_version_begun_holds(void **state)
{
    (void)state;
    known = 3;
    struct town town = town_create();
    const struct {
        uint32_t begun, holds;
    } steps[] = {{0, 1}, {1, 1}, {2, 2}, {1, 2}, {3, 3}, {2, 3}};
    for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++) {
        assert_int_equal(begin_rules(&town, steps[i].begun), KZ_OK);
        assert_int_equal(town.outcome.result, KZ_RESULT_OK);
        assert_int_equal(kz_machine_rules(town.machine), steps[i].holds);
    }
    assert_int_equal(begin_rules(&town, 4), KZ_NEWER);
    town_destroy(&town);
}

/* Two ledgers of equal length and time differ in nothing but the version that holds. */
static void the_digest_tells_the_version_from_the_second_on(void **state)
{
    (void)state;
    known = 2;
    uint8_t digests[3][KZ_ID_SIZE];
    for (uint32_t rules = 0; rules <= 2; rules++) {
        struct town town = town_create();
        assert_int_equal(begin_rules(&town, rules), KZ_OK);
        kz_machine_digest(town.machine, digests[rules]);
        town_destroy(&town);
    }
    assert_memory_equal(digests[0], digests[1], KZ_ID_SIZE);
    assert_memory_not_equal(digests[1], digests[2], KZ_ID_SIZE);
}

/* Makes an application whose secret's hash begins with FIRST. */
static uint64_t apply_with(struct town *town, uint8_t first)
{
    struct kz_entry entry = town_entry(KZ_APPLICATION);
    entry.application.territory = 1;
    entry.application.birth_year = 2021;
    entry.application.secret_hash[0] = first;
    assert_int_equal(town_apply(town, entry), KZ_RESULT_OK);
    return kz_machine_applied(town->machine);
}

/* Two ledgers whose one application differs in its secret are equal until version 2 begins; an
 * application that came before counts too. */
static void secrets_are_told_and_count_in_the_digest_from_version_2_on(void **state)
{
    (void)state;
    known = 2;
    uint8_t digests[2][2][KZ_ID_SIZE];
    uint8_t secret[KZ_ID_SIZE];
    for (uint8_t first = 0; first < 2; first++) {
        struct town town = town_create();
        uint64_t number = apply_with(&town, first);
        kz_machine_digest(town.machine, digests[0][first]);
        assert_int_equal(begin_rules(&town, 2), KZ_OK);
        kz_machine_digest(town.machine, digests[1][first]);
        assert_true(kz_machine_secret(town.machine, number, secret));
        assert_int_equal(secret[0], first);
        assert_false(kz_machine_secret(town.machine, number + 1, secret));
        town_destroy(&town);
    }
    assert_memory_equal(digests[0][0], digests[0][1], KZ_ID_SIZE);
    assert_memory_not_equal(digests[1][0], digests[1][1], KZ_ID_SIZE);
}

static void assert_digest(const struct town *town, const char *expected)
{
    uint8_t digest[KZ_ID_SIZE];
    char text[2 * KZ_ID_SIZE + 1];
    kz_machine_digest(town->machine, digest);
    assert_string_equal(kz_hex_write(digest, KZ_ID_SIZE, text), expected);
}

/* Ledgers hold digests that programs of any version worked out. So a version's digest of a state
 * with something of each kind stays what it was when that version came. */
static void the_digests_of_a_version_never_change(void **state)
{
    (void)state;
    known = 2;
    struct town town = town_create();
    struct kz_entry entry = town_entry(KZ_CALENDAR);
    entry.calendar.date = MONDAY + 1;
    entry.request[0] = 5;
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    uint64_t first = town_application(&town, KZ_GENERAL);
    (void)town_application(&town, KZ_OUT_OF_TURN);
    town_vacancy(&town, 1, 2);
    town_set_hour(&town, 0, 18);
    (void)town_do_what_is_due(&town);
    town_set_hour(&town, 1, 7);
    (void)town_do_what_is_due(&town);
    assert_int_equal(town_claim(&town, first, 1), KZ_RESULT_OK);
    town_vacancy(&town, 2, 3);
    entry = town_entry(KZ_ACTOR);
    entry.actor_entry = (struct kz_actor_fields){4, KZ_ADMINISTRATOR, 0, 0, {6}};
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);

    assert_digest(&town, "4dc3b8dc2f047401c42d426eb06f59f7");
    assert_int_equal(begin_rules(&town, 2), KZ_OK);
    assert_digest(&town, "07c010d8ddbb1a7f3995e437d222ce25");
    town_destroy(&town);
}

static void run_clock(struct town *town, int days, int hour)
{
    town_set_hour(town, days, hour);
    (void)town_do_what_is_due(town);
}

/* Covers a remembered lapse, an undone one, the setting, and a morning that counted as lost. */
static void the_digest_of_version_6_never_changes_and_survives_an_image(void **state)
{
    (void)state;
    known = KZ_RULES_WITH_RENEWAL;
    struct town town = town_create();
    assert_int_equal(begin_rules(&town, known), KZ_OK);
    uint64_t first = town_application(&town, KZ_GENERAL);
    uint64_t second = town_application(&town, KZ_FIRST_PRIORITY);
    town_vacancy(&town, 2, 2);
    run_clock(&town, 0, 18);
    run_clock(&town, 1, 7);
    assert_int_equal(town_claim(&town, first, 2), KZ_RESULT_OK);
    assert_int_equal(town_claim(&town, second, 2), KZ_RESULT_OK);
    run_clock(&town, 10, 7);

    struct kz_entry renew = town_entry(KZ_RENEW);
    renew.renew = (struct kz_renew_fields){first, {1}};
    assert_int_equal(town_apply(&town, renew), KZ_RESULT_OK);
    struct kz_territory_fields territory;
    struct kz_entry policy = town_entry(KZ_POLICY);
    assert_true(kz_machine_territory(town.machine, 1, &territory, &policy.policy));
    policy.policy.protect_deadlines = KZ_SETTING_ON;
    assert_int_equal(town_apply(&town, policy), KZ_RESULT_OK);
    run_clock(&town, 11, 13);
    assert_digest(&town, "5c255f5e8af93e1968875325ea2fada0");

    struct kz_clone clone = {0};
    struct town opened = town;
    kz_clone_save(&clone, town.machine, TOWN_SEED);
    assert_int_equal(kz_clone_open(&clone, &opened.machine), KZ_OK);
    assert_digest(&opened, "5c255f5e8af93e1968875325ea2fada0");
    assert_true(kz_machine_was_renewed(opened.machine, first));
    renew.renew.application = second;
    assert_int_equal(town_apply(&opened, renew), KZ_RESULT_OK);
    town_destroy(&opened);
    kz_clone_finish(&clone);
    town_destroy(&town);
}

static void assert_digest_and_image(const struct town *town, const char *expected)
{
    struct kz_clone clone = {0};
    struct town opened = *town;

    assert_digest(town, expected);
    kz_clone_save(&clone, town->machine, TOWN_SEED);
    assert_int_equal(kz_clone_open(&clone, &opened.machine), KZ_OK);
    assert_true(kz_machine_is_intact(opened.machine));
    assert_digest(&opened, expected);
    town_destroy(&opened);
    kz_clone_finish(&clone);
}

/* Covers the setting that the upgrade sets, a late `publish`, and one that is brought on. */
static void the_digest_of_version_9_never_changes_and_survives_an_image(void **state)
{
    (void)state;
    known = KZ_RULES_WITH_PROTECTION;
    struct town town = town_create();
    assert_int_equal(begin_rules(&town, known), KZ_OK);
    run_clock(&town, 0, 23);
    assert_digest_and_image(&town, "3f75e867e72d067d7ca950e0867e69a3");

    struct kz_territory_fields territory;
    struct kz_entry policy = town_entry(KZ_POLICY);
    assert_true(kz_machine_territory(town.machine, 1, &territory, &policy.policy));
    policy.policy.evening = 16 * 60;
    run_clock(&town, 1, 17);
    assert_int_equal(town_apply(&town, policy), KZ_RESULT_OK);
    assert_digest_and_image(&town, "8705318dfe6f63a083d8ecbf73d81f31");
    town_destroy(&town);
}

static void a_new_secret_takes_the_old_ones_place(void **state)
{
    (void)state;
    known = 2;
    struct town town = town_create();
    uint8_t secret[KZ_ID_SIZE];
    struct kz_entry entry = town_entry(KZ_SECRET);
    entry.secret.application = apply_with(&town, 1);
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_INVALID);
    assert_int_equal(begin_rules(&town, 2), KZ_OK);

    entry.secret.secret_hash[0] = 9;
    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    assert_true(kz_machine_secret(town.machine, entry.secret.application, secret));
    assert_int_equal(secret[0], 9);
    town_destroy(&town);
}

static void an_image_keeps_the_version(void **state)
{
    (void)state;
    known = 2;
    struct town town = town_create();
    struct kz_clone clone = {0};
    struct kz_machine *opened = NULL;
    uint8_t saved[KZ_ID_SIZE];
    uint8_t again[KZ_ID_SIZE];
    assert_int_equal(begin_rules(&town, 2), KZ_OK);
    kz_clone_save(&clone, town.machine, TOWN_SEED);

    assert_int_equal(kz_clone_open(&clone, &opened), KZ_OK);
    assert_int_equal(kz_machine_rules(opened), 2);
    kz_machine_digest(town.machine, saved);
    kz_machine_digest(opened, again);
    assert_memory_equal(saved, again, KZ_ID_SIZE);
    kz_machine_destroy(opened);

    known = 1;
    assert_int_equal(kz_clone_open(&clone, &opened), KZ_NEWER);
    kz_clone_finish(&clone);
    town_destroy(&town);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rules_that_are_not_known_are_not_begun),
        cmocka_unit_test(the_highest_version_begun_holds),
        cmocka_unit_test(the_digest_tells_the_version_from_the_second_on),
        cmocka_unit_test(secrets_are_told_and_count_in_the_digest_from_version_2_on),
        cmocka_unit_test(the_digests_of_a_version_never_change),
        cmocka_unit_test(the_digest_of_version_6_never_changes_and_survives_an_image),
        cmocka_unit_test(the_digest_of_version_9_never_changes_and_survives_an_image),
        cmocka_unit_test(a_new_secret_takes_the_old_ones_place),
        cmocka_unit_test(an_image_keeps_the_version),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
