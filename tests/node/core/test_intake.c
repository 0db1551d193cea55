/* SPDX-License-Identifier: Apache-2.0 */
/* The leader refuses a partner's application that the territory's details exclude. */
#include "node/core/clients/intake.h"
#include "tests/node/core/serving.h"
#include "tests/statemachine/rules/town.h"

#include <string.h>

#define SLOW_DISK_MS 100

enum { CHIEF = 90, PARTNER = 20 };

static const char closed[] = "{\"closed\": {}}";

static struct kz_sim_client chief;
static uint64_t requests;

static uint64_t submit_as_chief(struct kz_entry entry)
{
    entry.actor = requests == 0 ? 0 : CHIEF;
    kz_sim_set_request(&entry, ++requests);
    return kz_sim_submit(&chief, &entry);
}

static struct kz_answer await(struct kz_sim_client *sender, uint64_t tag)
{
    struct kz_answer answer;
    assert_true(kz_sim_await(sender, tag, 5000, &answer));
    return answer;
}

static void write_as_chief(struct kz_entry entry)
{
    assert_int_equal(await(&chief, submit_as_chief(entry)).result, KZ_RESULT_OK);
}

static struct kz_entry details_with(const char *content)
{
    return (struct kz_entry){.type = KZ_DETAILS,
                             .details = {1, 0, {content, (uint16_t)strlen(content)}}};
}

static struct kz_entry next_application(void)
{
    requests++;
    struct kz_entry entry = kz_sim_application(requests, requests);
    entry.actor = PARTNER;
    return entry;
}

static int begin(void **state)
{
    (void)state;
    requests = 0;
    serve(&(struct kz_sim_options){.seed = 4, .nodes = 3});
    assert_true(kz_sim_converge(&sim, 5000));
    kz_sim_connect_as(&sim, &chief, leader, CHIEF, false);
    chief.portal = UINT32_MAX;
    write_as_chief(kz_sim_actor(0, CHIEF, KZ_ADMINISTRATOR));
    write_as_chief(kz_sim_territory(0));
    write_as_chief(kz_sim_actor(0, PARTNER, KZ_PORTAL));
    go_as(PARTNER, true, leader);
    return 0;
}

static int finish(void **state)
{
    kz_sim_disconnect(&chief);
    return end(state);
}

/* Returns the tag of details with CONTENT, which stay in flight for a while. */
static uint64_t start_details(const char *content)
{
    uint64_t last_index = kz_sim_figures(&sim, leader).last_index;

    for (uint64_t node = 1; node <= 3; node++)
        sim.nodes[node].disk.slow_ms = SLOW_DISK_MS;
    uint64_t tag = submit_as_chief(details_with(content));
    while (kz_sim_figures(&sim, leader).last_index == last_index)
        kz_sim_run(&sim, 1);
    return tag;
}

/* Returns the answer to an application that arrives while details with CONTENT are in flight. */
static struct kz_answer apply_behind(const char *content)
{
    const struct kz_entry application = next_application();
    uint64_t tag = start_details(content);
    const struct kz_answer answer = kz_sim_ask(&client, &application);
    assert_int_equal(await(&chief, tag).result, KZ_RESULT_OK);
    return answer;
}

static void an_application_does_not_slip_behind_a_closure_in_flight(void **state)
{
    (void)state;
    const struct kz_answer answer = apply_behind(closed);
    assert_int_equal(answer.code, KZ_ANSWER_REFUSED);
    assert_int_equal(answer.result, KZ_RESULT_WRONG_STATE);
}

static void an_application_behind_an_opening_in_flight_is_accepted(void **state)
{
    (void)state;
    write_as_chief(details_with(closed));
    assert_int_equal(apply_behind("{}").result, KZ_RESULT_OK);
}

static void a_closure_neither_refuses_nor_delays_an_application_of_staff(void **state)
{
    (void)state;
    uint64_t closure = start_details(closed);
    uint64_t last_index = kz_sim_figures(&sim, leader).last_index;
    uint64_t application = submit_as_chief(next_application());

    kz_sim_run(&sim, SLOW_DISK_MS / 2);
    assert_int_equal(kz_sim_figures(&sim, leader).last_index, last_index + 1);
    assert_int_equal(await(&chief, closure).result, KZ_RESULT_OK);
    assert_int_equal(await(&chief, application).result, KZ_RESULT_OK);
    write_as_chief(next_application());
}

static void a_closure_changes_no_retry_and_uses_up_no_request_id(void **state)
{
    const struct kz_entry early = next_application(), late = next_application();
    (void)state;

    assert_int_equal(kz_sim_ask(&client, &early).code, KZ_ANSWER_APPLIED);
    write_as_chief(details_with(closed));
    assert_int_equal(kz_sim_ask(&client, &early).code, KZ_ANSWER_REPEATED);
    assert_int_equal(kz_sim_ask(&client, &late).code, KZ_ANSWER_REFUSED);
    write_as_chief(details_with(""));
    assert_int_equal(kz_sim_ask(&client, &late).result, KZ_RESULT_OK);
}

static void details_that_are_not_valid_close_nothing(void **state)
{
    static const char *const contents[] = {"closed", "{\"closed\": true}", "{\"birth_years\": 1}"};
    (void)state;

    for (size_t i = 0; i < sizeof contents / sizeof contents[0]; i++) {
        const struct kz_entry application = next_application();
        write_as_chief(details_with(contents[i]));
        assert_int_equal(kz_sim_ask(&client, &application).result, KZ_RESULT_OK);
    }
}

static void an_intake_excludes_only_other_years_of_its_own_territory(void **state)
{
    const struct kz_intake intake = {1, 2020, 2022};
    (void)state;

    for (uint16_t year = 2019; year <= 2023; year++) {
        for (uint32_t territory = 0; territory <= 2; territory++) {
            const struct kz_application_fields child = {.territory = territory, .birth_year = year};
            assert_int_equal(kz_intake_excludes(intake, &child),
                             territory == 1 && (year == 2019 || year == 2023));
            assert_false(kz_intake_excludes((struct kz_intake){0}, &child));
        }
    }
}

static void the_details_of_a_kindergarten_set_no_intake(void **state)
{
    struct town town = town_create();
    struct kz_entry entry = details_with(closed);
    (void)state;

    assert_int_equal(kz_intake_set_by(town.machine, &entry).territory, 1);
    entry.details.kindergarten = 1;
    assert_int_equal(kz_intake_set_by(town.machine, &entry).territory, 0);
    town_destroy(&town);
}

static void a_cached_intake_follows_the_date_and_the_newest_details(void **state)
{
    static struct kz_intake_cache cache;
    const struct kz_entry version = {KZ_VERSION_ENTRY, .version = {kz_rules_known()}};
    struct town town = town_create();
    struct kz_entry application = kz_sim_application(0, 1);
    (void)state;

    assert_int_equal(town_apply(&town, version), KZ_RESULT_OK);
    assert_int_equal(town_apply(&town, details_with("{}")), KZ_RESULT_OK);
    application.time = town.time;
    assert_int_equal(kz_intake_for(&cache, town.machine, &application).from, 2016);
    application.time += 365 * DAY;
    assert_int_equal(kz_intake_for(&cache, town.machine, &application).from, 2017);

    /* The last of these entries has the first one's slot. */
    for (size_t i = 0; i < sizeof cache.slots / sizeof cache.slots[0]; i++)
        assert_int_equal(town_apply(&town, details_with(closed)), KZ_RESULT_OK);
    assert_int_equal(kz_intake_for(&cache, town.machine, &application).to, 0);
    town_destroy(&town);
}

#define STORY(name) cmocka_unit_test_setup_teardown(name, begin, finish)

int main(void)
{
    const struct CMUnitTest tests[] = {
        STORY(an_application_does_not_slip_behind_a_closure_in_flight),
        STORY(an_application_behind_an_opening_in_flight_is_accepted),
        STORY(a_closure_neither_refuses_nor_delays_an_application_of_staff),
        STORY(a_closure_changes_no_retry_and_uses_up_no_request_id),
        STORY(details_that_are_not_valid_close_nothing),
        cmocka_unit_test(an_intake_excludes_only_other_years_of_its_own_territory),
        cmocka_unit_test(the_details_of_a_kindergarten_set_no_intake),
        cmocka_unit_test(a_cached_intake_follows_the_date_and_the_newest_details),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
