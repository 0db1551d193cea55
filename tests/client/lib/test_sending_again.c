/* SPDX-License-Identifier: Apache-2.0 */
/* Commands that are sent again, and what is said when their time is over. */
#include "client/lib/relay.h"
#include "tests/client/lib/submitting.h"

/* ---- Again ---- */

static void a_lost_connection_sends_the_same_records_again(void **state)
{
    uint8_t first[KZ_CLIENT_FRAME_SIZE_MAX];
    (void)begin_with(3);
    (void)state;
    memcpy(first, script.frame, sizeof first);
    scripted_lose(&script);
    scripted_begin(&script, B);
    uint64_t tag = scripted_expect_submit(&script, 1, 3);
    assert_int_equal(kz_get_u32(first), kz_get_u32(script.frame));
    assert_memory_equal(first + KZ_FRAME_HEADER_SIZE, script.frame + KZ_FRAME_HEADER_SIZE,
                        kz_get_u32(first) - KZ_FRAME_HEADER_SIZE);
    scripted_answer(&script, tag, 3, applied);
    assert_int_equal(script.log.count, 3);
    scripted_finish(&script);
}

static void a_denied_retry_says_that_the_first_attempt_may_have_been_executed(void **state)
{
    const struct kz_answer denied = {
        .code = KZ_ANSWER_REFUSED, .result = KZ_RESULT_NOT_ALLOWED, .reason = KZ_REASON_CODE};
    (void)begin_with(1);
    (void)state;
    scripted_lose(&script);
    scripted_begin(&script, B);
    scripted_answer(&script, scripted_expect_submit(&script, 1, 1), 1, denied);
    assert_non_null(
        strstr(scripted_outcome(&script, 0, 1, KEZEK_UNKNOWN)->text, "earlier attempt"));
    scripted_finish(&script);
}

static void what_a_node_is_too_busy_for_is_sent_when_it_says(void **state)
{
    uint64_t tag = begin_with(2);
    (void)state;
    scripted_answer(&script, tag, 2, busy(700));
    scripted_pass(&script, 699);
    scripted_expect_silence(&script);
    assert_int_equal(kezek_client_deadline(script.client), script.now_ms + 1);
    scripted_pass(&script, 1);
    tag = scripted_expect_submit(&script, 1, 2);
    scripted_answer(&script, tag, 2, applied);
    (void)scripted_outcome(&script, 1, 2, KEZEK_OK);
    scripted_finish(&script);
}

static void too_busy_for_longer_than_its_time_is_an_answer(void **state)
{
    uint64_t tag = begin_with(1);
    (void)state;
    scripted_answer(&script, tag, 1, busy(TIMEOUT));
    const struct kezek_outcome *outcome = scripted_outcome(&script, 0, 1, KEZEK_BUSY);
    assert_true(outcome->retry_ms > 0);
    assert_int_equal(outcome->retry_ms, TIMEOUT);
    assert_non_null(strstr(outcome->text, "refused in this minute"));
    scripted_finish(&script);
}

static void too_busy_after_an_unanswered_sending_is_unknown(void **state)
{
    (void)begin_with(1);
    (void)state;
    scripted_lose(&script);
    scripted_begin(&script, B);
    uint64_t tag = scripted_expect_submit(&script, 1, 1);
    scripted_answer(&script, tag, 1, busy(TIMEOUT));
    (void)scripted_outcome(&script, 0, 1, KEZEK_UNKNOWN);
    scripted_finish(&script);
}

static void only_what_the_node_did_not_settle_is_sent_again(void **state)
{
    static uint8_t bytes[1024];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    uint64_t tag = begin_with(3);
    const struct kz_answer answers[3] = {applied, busy(10), applied};
    (void)state;
    kz_results_encode(&writer, tag, answers, 3);
    scripted_say(&script, &writer);
    (void)scripted_outcome(&script, 0, 1, KEZEK_OK);
    (void)scripted_outcome(&script, 1, 3, KEZEK_OK);
    scripted_pass(&script, 10);
    (void)scripted_expect_submit(&script, 2, 1);
    scripted_finish(&script);
}

static void nothing_overtakes_what_no_node_takes(void **state)
{
    static const struct kz_answer *const answers[] = {&unavailable, &not_leader, &unknown};

    (void)state;
    for (unsigned i = 0; i < COUNT_OF(answers); i++) {
        uint64_t tag = begin_with(2);
        scripted_answer(&script, tag, 2, *answers[i]);
        scripted_submit(&script, 3);
        scripted_expect_silence(&script);
        scripted_pass(&script, 50);
        (void)scripted_expect_submit(&script, 1, 3);
        scripted_finish(&script);
    }
}

static void what_is_sent_again_keeps_its_place(void **state)
{
    scripted_answer(&script, begin_with(1), 1, applied);
    (void)state;
    scripted_submit(&script, 1);
    scripted_submit(&script, 2);
    uint64_t first = scripted_expect_submit(&script, 1, 2);
    scripted_submit(&script, 3);
    uint64_t second = scripted_expect_submit(&script, 3, 1);
    scripted_submit(&script, 4);
    uint64_t third = scripted_expect_submit(&script, 4, 1);
    scripted_answer(&script, third, 1, not_leader);
    scripted_answer(&script, first, 2, not_leader);
    scripted_answer(&script, second, 1, not_leader);
    scripted_pass(&script, 50);
    (void)scripted_expect_submit(&script, 1, 4);
    scripted_finish(&script);
}

static void a_node_gets_one_submit_until_it_has_taken_one(void **state)
{
    uint64_t tag = begin_with(1);
    (void)state;
    scripted_submit(&script, 2);
    scripted_expect_silence(&script);
    scripted_answer(&script, tag, 1, applied);
    tag = scripted_expect_submit(&script, 2, 1);
    scripted_submit(&script, 3);
    (void)scripted_expect_submit(&script, 3, 1);
    scripted_answer(&script, tag, 1, unavailable);
    scripted_submit(&script, 4);
    scripted_pass(&script, 50);
    scripted_expect_silence(&script); /* 3 is under way */
    scripted_lose(&script);
    scripted_begin(&script, B);
    (void)scripted_expect_submit(&script, 2, 3);
    scripted_submit(&script, 5);
    scripted_expect_silence(&script);
    scripted_finish(&script);
}

static void ignore_outcome(void *data, const struct kezek_outcome *outcome)
{
    (void)data;
    (void)outcome;
}

static void only_an_independent_command_overtakes_the_busy(void **state)
{
    uint64_t tag = begin_with(1);
    (void)state;
    scripted_answer(&script, tag, 1, busy(500));
    scripted_submit(&script, 2);
    scripted_expect_silence(&script);
    struct kezek_command other = {sizeof other, .type = "withdraw", .application = 3,
                                  .independent = true};
    assert_int_equal(kezek_client_submit(script.client, &other, ignore_outcome, NULL, NULL),
                     KEZEK_OK);
    scripted_pass(&script, 0);
    (void)scripted_expect_submit(&script, 3, 1);
    scripted_pass(&script, 500);
    (void)scripted_expect_submit(&script, 1, 2);
    scripted_finish(&script);
}

static void a_busy_command_is_resent_once_its_successors_are_answered(void **state)
{
    (void)state;
    scripted_answer(&script, begin_with(1), 1, (struct kz_answer){.index = 9});
    scripted_submit(&script, 2);
    uint64_t second = scripted_expect_submit(&script, 2, 1);
    scripted_submit(&script, 3);
    uint64_t third = scripted_expect_submit(&script, 3, 1);
    scripted_answer(&script, second, 1, busy(50));
    scripted_pass(&script, 100);
    scripted_expect_silence(&script);
    scripted_answer(&script, third, 1, busy(50));
    (void)scripted_expect_submit(&script, 2, 1);
    scripted_pass(&script, 50);
    (void)scripted_expect_submit(&script, 3, 1);
    scripted_finish(&script);
}

static void a_relay_lets_other_senders_overtake_the_busy(void **state)
{
    uint64_t tag = begin_with(1);
    (void)state;
    kz_relay_enable(script.client);
    scripted_answer(&script, tag, 1, busy(500));
    scripted_submit(&script, 2);
    (void)scripted_expect_submit(&script, 2, 1);
    scripted_finish(&script);
}

static void a_new_leader_is_not_made_to_wait_for(void **state)
{
    uint64_t tag = begin_with(1);
    (void)state;
    scripted_answer(&script, tag, 1, not_leader);
    scripted_welcome(&script, 1, 2, B);
    scripted_expect_close(&script);
    scripted_connect(&script, B);
    scripted_welcome(&script, 2, 2, B);
    (void)scripted_expect_submit(&script, 1, 1);
    scripted_finish(&script);
}

/* ---- The end of its time ---- */

static void never_sent_was_not_appended(void **state)
{
    (void)state;
    scripted_init(&script, A);
    scripted_submit(&script, 1);
    scripted_pass(&script, TIMEOUT - 1);
    assert_int_equal(script.log.count, 0);
    scripted_pass(&script, 1);
    assert_true(scripted_outcome(&script, 0, 1, KEZEK_UNAVAILABLE)->retry_ms > 0);
    scripted_finish(&script);
}

/* Those that are asked later may travel with it, and do not make its time longer. */
static void what_is_sent_again_keeps_its_end(void **state)
{
    uint64_t tag = begin_with(1);
    (void)state;
    scripted_pass(&script, 2000);
    scripted_answer(&script, tag, 1, not_leader);
    scripted_lose(&script);
    scripted_submit(&script, 2);
    scripted_pass(&script, TIMEOUT - 2000);
    (void)scripted_outcome(&script, 0, 1, KEZEK_UNAVAILABLE);
    assert_int_equal(script.log.count, 1);
    scripted_pass(&script, 2000);
    (void)scripted_outcome(&script, 1, 2, KEZEK_UNAVAILABLE);
    scripted_finish(&script);
}

static void sent_and_unanswered_is_unknown(void **state)
{
    (void)begin_with(1);
    (void)state;
    scripted_pass(&script, TIMEOUT);
    (void)scripted_outcome(&script, 0, 1, KEZEK_UNKNOWN);
    scripted_finish(&script);
}

static void lost_with_its_connection_is_unknown(void **state)
{
    (void)begin_with(1);
    (void)state;
    scripted_lose(&script);
    scripted_pass(&script, TIMEOUT);
    (void)scripted_outcome(&script, 0, 1, KEZEK_UNKNOWN);
    scripted_finish(&script);
}

static void every_answer_before_the_end_says_what_the_end_is(void **state)
{
    static const struct {
        const struct kz_answer *answer;
        enum kezek_code code;
        const char *text;
    } cases[] = {
        {&not_leader, KEZEK_UNAVAILABLE, "no answer in 10000 ms"},
        {&unavailable, KEZEK_UNAVAILABLE, "clocks disagree"},
        {&unknown, KEZEK_UNKNOWN, "no answer in 10000 ms"},
    };

    (void)state;
    for (unsigned i = 0; i < COUNT_OF(cases); i++) {
        uint64_t tag = begin_with(1);
        scripted_answer(&script, tag, 1, *cases[i].answer);
        scripted_pass(&script, TIMEOUT);
        const struct kezek_outcome *outcome = scripted_outcome(&script, 0, 1, cases[i].code);
        assert_non_null(strstr(outcome->text, cases[i].text));
        scripted_finish(&script);
        assert_int_equal(script.log.count, 1);
    }
}

static void full_memory_ends_an_application_at_once(void **state)
{
    static const struct kz_answer full = {
        .code = KZ_ANSWER_UNAVAILABLE, .reason = KZ_REASON_MEMORY_FULL, .retry_ms = 10000};
    uint64_t tag = begin_with(1);
    (void)state;
    scripted_answer(&script, tag, 1, full);
    const struct kezek_outcome *outcome = scripted_outcome(&script, 0, 1, KEZEK_UNAVAILABLE);
    assert_non_null(strstr(outcome->text, "no memory left"));
    scripted_finish(&script);
}

/* A leader that is cut off does not know what became of it. */
static void full_memory_after_an_unanswered_sending_is_unknown(void **state)
{
    static const struct kz_answer full = {.code = KZ_ANSWER_UNAVAILABLE,
                                          .reason = KZ_REASON_MEMORY_FULL};
    (void)begin_with(1);
    (void)state;
    scripted_lose(&script);
    scripted_begin(&script, B);
    uint64_t tag = scripted_expect_submit(&script, 1, 1);
    scripted_answer(&script, tag, 1, full);
    (void)scripted_outcome(&script, 0, 1, KEZEK_UNKNOWN);
    scripted_finish(&script);
}

static void an_answer_after_the_end_is_passed_over(void **state)
{
    uint64_t tag = begin_with(1);
    (void)state;
    scripted_pass(&script, 2999);
    scripted_welcome(&script, 1, 1, A);
    for (unsigned i = 0; i < 8; i++) {
        scripted_pass(&script, 1000);
        scripted_welcome(&script, 1, 1, A);
    }
    (void)scripted_outcome(&script, 0, 1, KEZEK_UNKNOWN);
    scripted_answer(&script, tag, 1, applied);
    scripted_expect_nothing(&script);
    assert_int_equal(script.log.count, 1);
    scripted_finish(&script);
}

static void destroying_answers_all_that_wait(void **state)
{
    (void)begin_with(2);
    (void)state;
    scripted_submit(&script, 3);
    scripted_finish(&script);
    assert_int_equal(script.log.count, 3);
    for (unsigned i = 0; i < 3; i++)
        (void)scripted_outcome(&script, i, i + 1, KEZEK_CLOSED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_lost_connection_sends_the_same_records_again),
        cmocka_unit_test(a_denied_retry_says_that_the_first_attempt_may_have_been_executed),
        cmocka_unit_test(what_a_node_is_too_busy_for_is_sent_when_it_says),
        cmocka_unit_test(too_busy_for_longer_than_its_time_is_an_answer),
        cmocka_unit_test(too_busy_after_an_unanswered_sending_is_unknown),
        cmocka_unit_test(only_what_the_node_did_not_settle_is_sent_again),
        cmocka_unit_test(nothing_overtakes_what_no_node_takes),
        cmocka_unit_test(what_is_sent_again_keeps_its_place),
        cmocka_unit_test(a_node_gets_one_submit_until_it_has_taken_one),
        cmocka_unit_test(only_an_independent_command_overtakes_the_busy),
        cmocka_unit_test(a_busy_command_is_resent_once_its_successors_are_answered),
        cmocka_unit_test(a_relay_lets_other_senders_overtake_the_busy),
        cmocka_unit_test(a_new_leader_is_not_made_to_wait_for),
        cmocka_unit_test(never_sent_was_not_appended),
        cmocka_unit_test(what_is_sent_again_keeps_its_end),
        cmocka_unit_test(sent_and_unanswered_is_unknown),
        cmocka_unit_test(lost_with_its_connection_is_unknown),
        cmocka_unit_test(every_answer_before_the_end_says_what_the_end_is),
        cmocka_unit_test(full_memory_ends_an_application_at_once),
        cmocka_unit_test(full_memory_after_an_unanswered_sending_is_unknown),
        cmocka_unit_test(an_answer_after_the_end_is_passed_over),
        cmocka_unit_test(destroying_answers_all_that_wait),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
