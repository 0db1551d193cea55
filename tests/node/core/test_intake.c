/* SPDX-License-Identifier: Apache-2.0 */
/* The leader refuses a partner's application that the territory's details exclude. */
#include "tests/node/core/serving.h"

#include <string.h>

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

/* Returns the answer to an application that arrives while details with CONTENT are in flight. */
static struct kz_answer apply_behind(const char *content)
{
    const struct kz_entry application = next_application();
    uint64_t last_index = kz_sim_figures(&sim, leader).last_index;

    for (uint64_t node = 1; node <= 3; node++)
        sim.nodes[node].disk.slow_ms = 100;
    uint64_t tag = submit_as_chief(details_with(content));
    while (kz_sim_figures(&sim, leader).last_index == last_index)
        kz_sim_run(&sim, 1);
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

#define STORY(name) cmocka_unit_test_setup_teardown(name, begin, finish)

int main(void)
{
    const struct CMUnitTest tests[] = {
        STORY(an_application_does_not_slip_behind_a_closure_in_flight),
        STORY(an_application_behind_an_opening_in_flight_is_accepted),
        STORY(a_closure_changes_no_retry_and_uses_up_no_request_id),
        STORY(details_that_are_not_valid_close_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
