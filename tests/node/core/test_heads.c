/* SPDX-License-Identifier: Apache-2.0 */
/* A head reads the private data only of its own children, and nothing that names others. */
#include "client/common/protocol/result_fields.h"
#include "tests/node/core/serving.h"

#define DAY_MS 4000 /* The length of a day on the demonstration clock. */

enum { OWN = 1, OTHER = 2, THIRD = 3 };
enum { CHIEF = 90, HEAD = 20, CLERK = 21 };

static uint64_t requests;
static uint64_t leaving, arriving, wishing, waiting, twin;

static uint64_t submit_ok(struct kz_entry entry)
{
    kz_sim_set_request(&entry, ++requests);
    const struct kz_answer answer = kz_sim_ask(&client, &entry);
    assert_int_equal(answer.result, KZ_RESULT_OK);
    return answer.index;
}

static uint64_t add_child(uint32_t attends, uint32_t wish)
{
    uint64_t number = submit_ok(kz_sim_application(0, requests));
    if (attends != 0) submit_ok((struct kz_entry){KZ_ATTEND, .attend = {number, attends, {1}}});
    submit_ok((struct kz_entry){KZ_WISH, .wish = {number, {wish}}});
    return number;
}

static void appoint(uint32_t number, enum kz_role role, uint32_t kindergarten)
{
    struct kz_entry entry = kz_sim_actor(0, number, role);
    entry.actor = number == CHIEF ? 0 : CHIEF;
    entry.actor_entry.territory = number == CHIEF ? 0 : 1;
    entry.actor_entry.kindergarten = kindergarten;
    submit_ok(entry);
}

static int begin(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){.nodes = 1, .demo_rate = 86400 * 1000 / DAY_MS});
    assert_true(kz_sim_converge(&sim, 5000));
    submit_ok(kz_sim_territory(0));
    submit_ok((struct kz_entry){
        KZ_POLICY, .policy = {1, 18 * 60, 7 * 60, 1, 3, 3, .referral_days = 10,
                              .by_wishes = KZ_SETTING_ON, .transfers = KZ_SETTING_ON}});
    for (uint32_t i = OWN; i <= THIRD; i++)
        submit_ok((struct kz_entry){KZ_KINDERGARTEN, .kindergarten = {i, 1, {"Balapan", 7}, true}});
    leaving = add_child(OWN, OTHER);
    arriving = add_child(OTHER, OWN);
    waiting = add_child(0, OWN);
    twin = add_child(0, OWN);
    wishing = add_child(THIRD, OWN);
    submit_ok((struct kz_entry){KZ_TWIN, .twin = {waiting, twin, {1}}});
    appoint(CHIEF, KZ_ADMINISTRATOR, 0);
    go_as(CHIEF, false, leader);
    appoint(HEAD, KZ_ROLE_KINDERGARTEN, OWN);
    appoint(CLERK, KZ_CLERK, 0);
    return 0;
}

static bool may_ask(uint32_t actor, struct kz_query query, struct kz_reader *out_content)
{
    struct kz_answer_header header;
    go_as(actor, false, leader);
    assert_true(
        kz_sim_await_answer(&client, kz_sim_query(&client, &query), 1000, &header, out_content));
    assert_int_equal(header.reason, header.found ? KZ_REASON_NONE : KZ_REASON_TERRITORY);
    return header.found;
}

/* Returns an application whose number is 0 if the query is refused. */
static struct kz_application_view read_as(uint32_t actor, uint64_t number)
{
    struct kz_application_view child = {.number = 0};
    struct kz_reader content;
    if (may_ask(actor, (struct kz_query){KZ_QUERY_APPLICATION, .number = number}, &content))
        kz_item_read(&content, KZ_ITEM_APPLICATION, &child);
    return child;
}

static bool may_list(uint32_t actor, uint32_t kindergarten, unsigned group)
{
    struct kz_reader content;
    const struct kz_query query = {KZ_QUERY_CHILDREN, .kindergarten = kindergarten,
                                   .group = (uint8_t)group, .first = 1, .count = 10};
    return may_ask(actor, query, &content);
}

static void a_head_lists_only_the_children_that_it_has_or_expects(void **state)
{
    (void)state;
    for (unsigned group = KZ_GROUP_ATTENDING; group <= KZ_GROUP_WISHING; group++) {
        assert_int_equal(may_list(HEAD, OWN, group), group != KZ_GROUP_WISHING);
        assert_false(may_list(HEAD, OTHER, group));
        assert_true(may_list(CLERK, OTHER, group));
    }
}

static void a_head_does_not_see_the_other_side_of_a_transfer(void **state)
{
    (void)state;
    const struct kz_application_view whole = read_as(CLERK, leaving);
    assert_true(whole.destination == OTHER && whole.wishes[0] == OTHER && whole.transfer != 0);

    const struct kz_application_view from = read_as(HEAD, leaving), to = read_as(HEAD, arriving);
    assert_true(from.attends == OWN && from.destination == 0);
    assert_true(to.attends == 0 && to.destination == OWN);
    assert_true(from.wishes[0] == 0 && from.transfer == 0);
    assert_int_equal(read_as(HEAD, wishing).number, 0);
}

static void a_waiting_child_becomes_the_heads_by_its_referral(void **state)
{
    (void)state;
    assert_int_equal(read_as(HEAD, waiting).number, 0);
    submit_ok((struct kz_entry){KZ_VACANCY, .actor = HEAD,
                                .places = {.kindergarten = OWN, .birth_year = 2021, .places = 5}});
    kz_sim_run(&sim, 3 * (uint64_t)DAY_MS);
    assert_int_equal(read_as(CLERK, waiting).twin, twin);

    const struct kz_application_view child = read_as(HEAD, waiting);
    assert_true(child.kindergarten == OWN && child.twin == 0);
}

#define STORY(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        STORY(a_head_lists_only_the_children_that_it_has_or_expects),
        STORY(a_head_does_not_see_the_other_side_of_a_transfer),
        STORY(a_waiting_child_becomes_the_heads_by_its_referral),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
