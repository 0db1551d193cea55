/* SPDX-License-Identifier: Apache-2.0 */
/* SUBMIT: what is appended, what is answered without an entry, what a lost leader says. */
#include "node/core/limits.h"
#include "tests/node/core/serving.h"

static int begin(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){.seed = 3, .nodes = 3});
    struct kz_entry territory = kz_sim_territory(1);
    if (kz_sim_ask(&client, &territory).result != KZ_RESULT_OK) return -1;
    kz_sim_run(&sim, 1000); /* the leader appends what it has to: a version, a digest */
    return 0;
}

static uint64_t last_index(uint64_t id)
{
    return kz_sim_figures(&sim, id).last_index;
}

static uint64_t other_than(uint64_t id)
{
    return id == 1 ? 2 : 1;
}

/* ---- Repeats ---- */

static void a_repeat_is_answered_without_an_entry(void **state)
{
    (void)state;
    struct kz_entry entry = kz_sim_application(10, 1);
    struct kz_answer first = kz_sim_ask(&client, &entry);
    uint64_t last = last_index(leader);
    struct kz_answer second = kz_sim_ask(&client, &entry);
    assert_int_equal(second.code, KZ_ANSWER_REPEATED);
    assert_int_equal(second.result, KZ_RESULT_OK);
    assert_int_equal(second.index, first.index);
    assert_int_equal(last_index(leader), last);
}

static void another_command_under_the_same_id_is_a_conflict(void **state)
{
    (void)state;
    struct kz_entry entry = kz_sim_application(10, 1);
    kz_sim_ask(&client, &entry);
    uint64_t last = last_index(leader);
    entry = kz_sim_application(10, 2);
    struct kz_answer answer = kz_sim_ask(&client, &entry);
    assert_int_equal(answer.code, KZ_ANSWER_REFUSED);
    assert_int_equal(answer.result, KZ_RESULT_CONFLICT);
    assert_int_equal(last_index(leader), last);
}

static void a_repeat_in_flight_waits_for_the_first(void **state)
{
    (void)state;
    struct kz_entry entry = kz_sim_application(10, 1);
    struct kz_entry other = kz_sim_application(10, 2);
    uint64_t last = last_index(leader);
    uint64_t tags[3] = {kz_sim_submit(&client, &entry), kz_sim_submit(&client, &entry),
                        kz_sim_submit(&client, &other)};
    struct kz_answer answers[3];
    unsigned came = 0;
    for (int i = 0; i < 1000 && came < 3; i++) {
        struct kz_frame frame;
        struct kz_answer answer;
        uint16_t count;
        kz_sim_run(&sim, 1);
        while (kz_sim_take(&client, KZ_MESSAGE_RESULTS, &frame)) {
            assert_int_equal(kz_results_decode(&frame, &answer, 1, &count), KZ_OK);
            for (int t = 0; t < 3; t++)
                if (frame.tag == tags[t]) answers[t] = answer;
            came++;
        }
    }
    assert_int_equal(came, 3);
    assert_int_equal(answers[0].code, KZ_ANSWER_APPLIED);
    assert_int_equal(answers[1].code, KZ_ANSWER_REPEATED);
    assert_int_equal(answers[1].index, answers[0].index);
    assert_int_equal(answers[2].code, KZ_ANSWER_REFUSED);
    assert_int_equal(answers[2].result, KZ_RESULT_CONFLICT);
    assert_int_equal(last_index(leader), last + 1);
}

static void a_repeat_after_failover_gets_the_first_answer(void **state)
{
    (void)state;
    struct kz_entry entry = kz_sim_application(10, 1);
    struct kz_answer first = kz_sim_ask(&client, &entry);
    kz_sim_crash(&sim, leader);
    kz_sim_disconnect(&client);
    uint64_t next = kz_sim_elect(&sim, 5000);
    assert_int_not_equal(next, 0);
    kz_sim_connect(&sim, &client, next);
    struct kz_answer second = kz_sim_ask(&client, &entry);
    assert_int_equal(second.code, KZ_ANSWER_REPEATED);
    assert_int_equal(second.index, first.index);
}

static void what_the_rules_refused_is_repeated_as_refused(void **state)
{
    (void)state;
    struct kz_entry entry = kz_sim_application(10, 1);
    entry.application.territory = 9;
    struct kz_answer first = kz_sim_ask(&client, &entry);
    assert_int_equal(first.code, KZ_ANSWER_APPLIED);
    assert_int_equal(first.result, KZ_RESULT_UNKNOWN_TERRITORY);
    struct kz_answer second = kz_sim_ask(&client, &entry);
    assert_int_equal(second.code, KZ_ANSWER_REPEATED);
    assert_int_equal(second.result, KZ_RESULT_UNKNOWN_TERRITORY);
}

/* ---- Refused without an entry ---- */

static void types_of_clock_and_cluster_are_malformed(void **state)
{
    (void)state;
    struct kz_entry publish = {.type = KZ_PUBLISH};
    publish.clock = (struct kz_clock_fields){1, 20800};
    struct kz_entry barrier = {.type = KZ_BARRIER};
    uint64_t last = last_index(leader);
    assert_int_equal(kz_sim_ask(&client, &publish).code, KZ_ANSWER_MALFORMED);
    assert_int_equal(kz_sim_ask(&client, &barrier).reason, KZ_REASON_TYPE);
    assert_int_equal(last_index(leader), last);
}

static void a_follower_appends_nothing(void **state)
{
    (void)state;
    go_to(other_than(leader));
    struct kz_entry entry = kz_sim_application(10, 1);
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_NOT_LEADER);
}

static void what_a_role_may_not_write_is_refused_with_an_entry(void **state)
{
    (void)state;
    struct kz_entry administrator = kz_sim_actor(20, 1, KZ_ADMINISTRATOR);
    struct kz_entry clerk = kz_sim_actor(21, 2, KZ_CLERK);
    clerk.actor = 1;
    go_as(1, false, leader);
    assert_int_equal(kz_sim_ask(&client, &administrator).result, KZ_RESULT_OK);
    assert_int_equal(kz_sim_ask(&client, &clerk).result, KZ_RESULT_OK);
    struct kz_entry entry = kz_sim_territory(10);
    entry.actor = 2;
    struct kz_answer answer = kz_sim_ask(&client, &entry);
    assert_int_equal(answer.code, KZ_ANSWER_APPLIED);
    assert_int_equal(answer.result, KZ_RESULT_NOT_ALLOWED);
    assert_true(answer.index > 0);
}

/* ---- Too many refusals ---- */

static struct kz_entry refused_entry(void)
{
    struct kz_entry entry = kz_sim_application(0, 1);
    entry.application.territory = 9;
    return entry;
}

static void begin_with_a_quota(void)
{
    serve(&(struct kz_sim_options){.seed = 3, .nodes = 3, .refusals = 100});
    struct kz_entry territory = kz_sim_territory(1);
    assert_int_equal(kz_sim_ask(&client, &territory).result, KZ_RESULT_OK);
    uint64_t into_ms = (uint64_t)(kz_sim_wall(&sim, leader) % 60000);
    kz_sim_run(&sim, 60000 - into_ms); /* all of it happens in one minute */
}

static void a_spent_quota_is_spent_with_the_next_leader_until_the_minute_is_over(void **state)
{
    begin_with_a_quota();
    struct kz_entry entry = refused_entry();
    for (int i = 0; i < 100; i++)
        assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
    struct kz_answer answer = kz_sim_ask(&client, &entry);
    assert_int_equal(answer.code, KZ_ANSWER_BUSY);
    assert_int_equal(answer.reason, KZ_REASON_REFUSALS);

    kz_sim_disconnect(&client);
    kz_sim_crash(&sim, leader);
    leader = kz_sim_elect(&sim, 5000);
    assert_int_not_equal(leader, 0);
    kz_sim_connect(&sim, &client, leader);
    answer = kz_sim_ask(&client, &entry);
    assert_int_equal(answer.code, KZ_ANSWER_BUSY);
    assert_in_range(answer.retry_ms, 1, 60000);
    kz_sim_run(&sim, answer.retry_ms);
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
    end(state);
}

static void made_up_actors_share_one_quota(void **state)
{
    begin_with_a_quota();
    struct kz_entry entry = refused_entry();
    for (entry.actor = 1000; entry.actor < 1100; entry.actor++)
        assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
    assert_int_equal(kz_sim_ask(&client, &entry).reason, KZ_REASON_REFUSALS);
    end(state);
}

/* ---- Independent commands ---- */

static struct kz_answer try_alone(const struct kz_entry *entry)
{
    struct kz_answer answer;
    assert_true(kz_sim_await(&client, kz_sim_submit_independent(&client, entry), 5000, &answer));
    return answer;
}

static void an_independent_command_is_refused_without_an_entry_and_judged_anew(void **state)
{
    (void)state;
    struct kz_entry entry = kz_sim_application(10, 1);
    entry.application.territory = 2;
    uint64_t last = last_index(leader);
    for (int i = 0; i < 2; i++) {
        struct kz_answer answer = try_alone(&entry);
        assert_int_equal(answer.code, KZ_ANSWER_REFUSED);
        assert_int_equal(answer.result, KZ_RESULT_UNKNOWN_TERRITORY);
        assert_int_equal(answer.index, last);
        assert_int_equal(last_index(leader), last);
    }
    assert_int_equal(kz_sim_figures(&sim, leader).refused_without_entry, 2);

    struct kz_entry territory = kz_sim_territory(11);
    territory.territory.territory = 2;
    assert_int_equal(kz_sim_ask(&client, &territory).result, KZ_RESULT_OK);
    struct kz_answer answer = try_alone(&entry);
    assert_int_equal(answer.code, KZ_ANSWER_APPLIED);
    assert_int_equal(answer.result, KZ_RESULT_OK);
    assert_int_equal(try_alone(&entry).code, KZ_ANSWER_REPEATED);
}

/* A rush for the last place: what leaves no entry counts for no quota. */
static void independent_refusals_make_nobody_come_back(void **state)
{
    begin_with_a_quota();
    struct kz_entry entry = refused_entry();
    for (int i = 0; i < 300; i++)
        assert_int_equal(try_alone(&entry).code, KZ_ANSWER_REFUSED);
    entry = kz_sim_application(10, 1);
    assert_int_equal(try_alone(&entry).result, KZ_RESULT_OK);
    end(state);
}

/* The entry that makes it right is committed, and not stored by this leader yet. */
static void a_command_that_the_rules_accept_when_it_is_confirmed_is_appended(void **state)
{
    (void)state;
    sim.nodes[leader].disk.slow_ms = 200;
    struct kz_entry territory = kz_sim_territory(11);
    territory.territory.territory = 2;
    kz_sim_submit(&client, &territory);
    kz_sim_run(&sim, 50);
    assert_true(kz_sim_figures(&sim, leader).commit_index >
                kz_sim_figures(&sim, leader).applied_index);

    struct kz_entry entry = kz_sim_application(10, 1);
    entry.application.territory = 2;
    struct kz_answer answer;
    uint64_t tag = kz_sim_submit_independent(&client, &entry);
    assert_true(kz_sim_await(&client, tag, 5000, &answer));
    assert_int_equal(answer.code, KZ_ANSWER_APPLIED);
    assert_int_equal(answer.result, KZ_RESULT_OK);
}

static void a_lone_voter_refuses_at_once(void **state)
{
    serve(&(struct kz_sim_options){.seed = 3, .nodes = 1});
    struct kz_entry entry = refused_entry();
    struct kz_answer answer;
    assert_true(kz_sim_await(&client, kz_sim_submit_independent(&client, &entry), 10, &answer));
    assert_int_equal(answer.code, KZ_ANSWER_REFUSED);
    end(state);
}

static void over_the_bound_in_flight_is_busy(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){.seed = 3, .nodes = 3, .pending_max = 2});
    struct kz_entry territory = kz_sim_territory(1);
    assert_int_equal(kz_sim_ask(&client, &territory).result, KZ_RESULT_OK);
    struct kz_answer answer;
    struct kz_entry entry = kz_sim_application(10, 1);
    kz_sim_submit(&client, &entry);
    entry = kz_sim_application(11, 2);
    uint64_t second = kz_sim_submit(&client, &entry);
    entry = kz_sim_application(12, 3);
    uint64_t third = kz_sim_submit(&client, &entry);
    assert_true(kz_sim_await(&client, third, 1000, &answer));
    assert_int_equal(answer.code, KZ_ANSWER_BUSY);
    assert_int_equal(answer.reason, KZ_REASON_PENDING);
    assert_true(kz_sim_await(&client, second, 1000, &answer));
    assert_int_equal(answer.code, KZ_ANSWER_APPLIED);
}

static uint64_t counted; /* the node whose steps are counted */
static uint64_t applied_before;
static uint64_t applied_at_once;

static void count_applied(void *context, struct kz_sim_node *node)
{
    (void)context;
    if (node->id != counted || node->core == NULL) return;
    uint64_t applied = kz_sim_figures(&sim, counted).applied_index;
    if (applied - applied_before > applied_at_once) applied_at_once = applied - applied_before;
    applied_before = applied;
}

static void count_steps_of(uint64_t id)
{
    counted = id;
    applied_before = last_index(id);
    applied_at_once = 0;
    sim.options.after_step = count_applied;
}

/* Submits the applications FROM … FROM + COUNT − 1 at once. */
static void submit_together(uint64_t from, uint64_t count)
{
    for (uint64_t i = from; i < from + count; i++) {
        struct kz_entry entry = kz_sim_application(10 + i, 1 + i);
        kz_sim_submit(&client, &entry);
    }
    kz_sim_run(&sim, 200);
}

static void commands_that_are_committed_together_are_answered_in_several_steps(void **state)
{
    (void)state;
    const uint64_t count = 4 * KZ_STEP_APPLIED_MAX;
    uint64_t first = last_index(leader);
    count_steps_of(leader);
    submit_together(0, count);
    assert_true(applied_before >= first + count);
    assert_int_equal(applied_at_once, KZ_STEP_APPLIED_MAX);
}

static void a_follower_that_is_far_behind_applies_no_more_than_comes(void **state)
{
    (void)state;
    const uint64_t wave = 2048;
    count_steps_of(other_than(leader));
    sim.nodes[counted].paused_until_ms = UINT64_MAX;
    for (uint64_t from = 0; from < KZ_PENDING_MAX + 2 * wave; from += wave)
        submit_together(from, wave);
    sim.nodes[counted].paused_until_ms = 0;
    assert_true(kz_sim_converge(&sim, 5000));
    assert_in_range(applied_at_once, KZ_STEP_APPLIED_MAX + 1, 3 * wave);
}

static void a_malformed_submit_ends_the_connection(void **state)
{
    (void)state;
    uint8_t bytes[64] = {0};
    struct kz_writer writer = kz_writer_init(bytes, sizeof(bytes));
    kz_write_reserve(&writer, KZ_FRAME_HEADER_SIZE + 4);
    kz_frame_seal(bytes, KZ_MESSAGE_SUBMIT, 5, 4);
    kz_sim_send(&client, &writer);
    assert_true(kz_sim_await_close(&client, 100));
    struct kz_frame frame;
    assert_true(kz_sim_take(&client, KZ_MESSAGE_GOODBYE, &frame));
}

static void whoever_does_not_say_hello_is_dismissed(void **state)
{
    (void)state;
    kz_sim_run(&sim, 20);
    struct kz_sim_client rude;
    kz_sim_connect(&sim, &rude, leader);
    uint8_t bytes[64];
    struct kz_hello hello = {.cluster = {9}};
    struct kz_writer writer = kz_writer_init(bytes, sizeof(bytes));
    kz_hello_encode(&writer, 0, &hello);
    kz_sim_send(&rude, &writer); /* a second hello, too */
    assert_true(kz_sim_await_close(&rude, 100));
    kz_sim_disconnect(&rude);
}

/* ---- Losing leadership ---- */

static void a_leader_that_is_cut_off_says_unknown(void **state)
{
    (void)state;
    kz_sim_isolate(&sim, leader);
    struct kz_entry entry = kz_sim_application(10, 1);
    struct kz_answer answer;
    uint64_t tag = kz_sim_submit(&client, &entry);
    assert_true(kz_sim_await(&client, tag, 3000, &answer));
    assert_int_equal(answer.code, KZ_ANSWER_UNKNOWN);

    uint64_t next = kz_sim_elect(&sim, 5000);
    assert_int_not_equal(next, leader);
    kz_sim_heal(&sim);
    go_to(next);
    answer = kz_sim_ask(&client, &entry);
    assert_int_equal(answer.code, KZ_ANSWER_APPLIED);
    assert_int_equal(answer.result, KZ_RESULT_OK);
    assert_true(kz_sim_converge(&sim, 3000));
}

/* Another node may lead by now, and know the actor. */
static void a_leader_that_is_cut_off_refuses_nothing_for_good(void **state)
{
    (void)state;
    struct kz_entry administrator = kz_sim_actor(20, 1, KZ_ADMINISTRATOR);
    kz_sim_ask(&client, &administrator);
    go_as(2, true, leader);
    kz_sim_run(&sim, 10);
    kz_sim_isolate(&sim, leader);
    struct kz_entry marked = kz_sim_application(10, 1);
    struct kz_entry unmarked = kz_sim_application(11, 2);
    marked.actor = unmarked.actor = 2;
    struct kz_answer answer;
    uint64_t first = kz_sim_submit_independent(&client, &marked);
    uint64_t second = kz_sim_submit(&client, &unmarked);
    assert_true(kz_sim_await(&client, first, 5000, &answer));
    assert_true(answer.code == KZ_ANSWER_UNAVAILABLE || answer.code == KZ_ANSWER_NOT_LEADER);
    assert_true(kz_sim_await(&client, second, 5000, &answer));
    assert_true(answer.code == KZ_ANSWER_UNAVAILABLE || answer.code == KZ_ANSWER_NOT_LEADER);

    uint64_t next = kz_sim_elect(&sim, 5000);
    assert_int_not_equal(next, leader);
    go_as(1, false, next);
    struct kz_entry portal = kz_sim_actor(21, 2, KZ_PORTAL);
    portal.actor = 1;
    kz_sim_ask(&client, &portal);
    go_as(2, true, next);
    assert_int_equal(try_alone(&marked).result, KZ_RESULT_OK);
    assert_int_equal(kz_sim_ask(&client, &unmarked).result, KZ_RESULT_OK);
}

/* ---- Stopping ---- */

static void a_stopped_node_has_stored_its_results(void **state)
{
    (void)state;
    struct kz_entry entry = kz_sim_application(10, 1);
    struct kz_answer answer = kz_sim_ask(&client, &entry);
    kz_sim_stop(&sim, leader);
    kz_sim_run(&sim, 2000);
    assert_null(sim.nodes[leader].core);
    assert_true(sim.nodes[leader].stopped);
    assert_true(sim.nodes[leader].disk.applied >= answer.index);
}

static void a_stopping_leader_hands_over(void **state)
{
    (void)state;
    uint64_t old = leader;
    kz_sim_stop(&sim, old);
    uint64_t limit = sim.now_ms + 120; /* less than an election timeout */
    uint64_t next = 0;
    while (sim.now_ms < limit && (next == 0 || next == old)) {
        kz_sim_run(&sim, 1);
        next = kz_sim_leader(&sim);
    }
    assert_int_not_equal(next, 0);
    assert_int_not_equal(next, old);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_repeat_is_answered_without_an_entry, begin, end),
        cmocka_unit_test_setup_teardown(another_command_under_the_same_id_is_a_conflict, begin,
                                        end),
        cmocka_unit_test_setup_teardown(a_repeat_in_flight_waits_for_the_first, begin, end),
        cmocka_unit_test_setup_teardown(a_repeat_after_failover_gets_the_first_answer, begin, end),
        cmocka_unit_test_setup_teardown(what_the_rules_refused_is_repeated_as_refused, begin, end),
        cmocka_unit_test_setup_teardown(types_of_clock_and_cluster_are_malformed, begin, end),
        cmocka_unit_test_setup_teardown(a_follower_appends_nothing, begin, end),
        cmocka_unit_test_setup_teardown(what_a_role_may_not_write_is_refused_with_an_entry, begin,
                                        end),
        cmocka_unit_test(a_spent_quota_is_spent_with_the_next_leader_until_the_minute_is_over),
        cmocka_unit_test(made_up_actors_share_one_quota),
        cmocka_unit_test_setup_teardown(
            an_independent_command_is_refused_without_an_entry_and_judged_anew, begin, end),
        cmocka_unit_test_setup_teardown(
            a_command_that_the_rules_accept_when_it_is_confirmed_is_appended, begin, end),
        cmocka_unit_test(independent_refusals_make_nobody_come_back),
        cmocka_unit_test(a_lone_voter_refuses_at_once),
        cmocka_unit_test_teardown(over_the_bound_in_flight_is_busy, end),
        cmocka_unit_test_setup_teardown(
            commands_that_are_committed_together_are_answered_in_several_steps, begin, end),
        cmocka_unit_test_setup_teardown(a_follower_that_is_far_behind_applies_no_more_than_comes,
                                        begin, end),
        cmocka_unit_test_setup_teardown(a_malformed_submit_ends_the_connection, begin, end),
        cmocka_unit_test_setup_teardown(whoever_does_not_say_hello_is_dismissed, begin, end),
        cmocka_unit_test_setup_teardown(a_leader_that_is_cut_off_says_unknown, begin, end),
        cmocka_unit_test_setup_teardown(a_leader_that_is_cut_off_refuses_nothing_for_good, begin,
                                        end),
        cmocka_unit_test_setup_teardown(a_stopped_node_has_stored_its_results, begin, end),
        cmocka_unit_test_setup_teardown(a_stopping_leader_hands_over, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
