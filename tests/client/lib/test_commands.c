/* SPDX-License-Identifier: Apache-2.0 */
/* What becomes of commands: batches, answers, the same command again. */
#include "tests/client/lib/submitting.h"

/* ---- Outcomes ---- */

static void each_answer_has_its_outcome(void **state)
{
    static const struct {
        struct kz_answer answer;
        enum kezek_code code;
        const char *result;
        bool repeated;
        uint64_t index;
        int64_t time;
        const char *text;
    } cases[] = {
        {{.code = KZ_ANSWER_APPLIED, .index = 5, .time = 77}, KEZEK_OK, "ok", false, 5, 77, ""},
        {{.code = KZ_ANSWER_APPLIED, .result = KZ_RESULT_NO_PLACE, .index = 5, .time = 77},
         KEZEK_REFUSED,
         "no_place",
         false,
         5,
         77,
         ""},
        {{.code = KZ_ANSWER_REPEATED, .index = 3}, KEZEK_OK, "ok", true, 3, 0, ""},
        {{.code = KZ_ANSWER_REPEATED, .result = KZ_RESULT_DUPLICATE, .index = 3},
         KEZEK_REFUSED,
         "duplicate",
         true,
         3,
         0,
         ""},
        {{.code = KZ_ANSWER_REFUSED, .result = KZ_RESULT_CONFLICT},
         KEZEK_REFUSED,
         "conflict",
         false,
         0,
         0,
         ""},
        {{.code = KZ_ANSWER_MALFORMED, .reason = KZ_REASON_TYPE},
         KEZEK_USAGE,
         NULL,
         false,
         0,
         0,
         "clock"},
    };

    (void)state;
    for (unsigned i = 0; i < COUNT_OF(cases); i++) {
        uint64_t tag = begin_with(1);
        scripted_answer(&script, tag, 1, cases[i].answer);
        const struct kezek_outcome *outcome = scripted_outcome(&script, 0, 1, cases[i].code);
        if (cases[i].result == NULL) {
            assert_null(outcome->result);
        } else {
            assert_string_equal(outcome->result, cases[i].result);
        }
        assert_int_equal(outcome->repeated, cases[i].repeated);
        assert_int_equal(outcome->index, cases[i].index);
        assert_int_equal(outcome->time, cases[i].time);
        assert_non_null(strstr(outcome->text, cases[i].text));
        assert_int_equal(outcome->retry_ms, 0);
        assert_int_equal(kezek_client_waiting(script.client), 0);
        scripted_finish(&script);
        assert_int_equal(script.log.count, 1);
    }
}

static void keep(void *data, const struct kezek_outcome *outcome)
{
    *(struct kezek_outcome *)data = *outcome;
}

static void a_request_id_of_ones_own_is_sent_and_told(void **state)
{
    const uint8_t request[16] = "0123456789abcde";
    struct kezek_command command = {sizeof command, .type = "ready", .actor = 42,
                                    .application = 12};
    struct kezek_outcome outcome = {.code = KEZEK_CLOSED};
    struct kz_command_reader commands;
    struct kz_command sent;
    struct kz_entry entry;
    (void)state;
    scripted_init(&script, A);
    scripted_begin(&script, A);
    memcpy(command.request, request, sizeof request);
    assert_int_equal(kezek_client_submit(script.client, &command, keep, &outcome, NULL), KEZEK_OK);

    struct kz_frame frame = scripted_expect(&script, KZ_MESSAGE_SUBMIT);
    assert_int_equal(kz_submit_decode(&frame, &commands), KZ_OK);
    assert_true(kz_command_next(&commands, &sent));
    assert_false(sent.independent);
    assert_int_equal(kz_record_decode(sent.record, sent.size, &entry), KZ_OK);
    assert_memory_equal(entry.request, request, 16);
    assert_int_equal(entry.actor, 42);

    scripted_answer(&script, frame.tag, 1, applied);
    assert_int_equal(outcome.code, KEZEK_OK);
    assert_memory_equal(outcome.request, request, 16);
    scripted_finish(&script);
}

/* ---- Batches ---- */

static void commands_asked_together_travel_together_and_in_order(void **state)
{
    uint64_t tag = begin_with(300);
    (void)state;
    scripted_expect_silence(&script);
    scripted_answer(&script, tag, 300, applied);
    for (unsigned i = 0; i < 300; i++)
        assert_int_equal(scripted_outcome(&script, i, i + 1, KEZEK_OK)->index, 7 + i);
    scripted_finish(&script);
}

static void a_frame_takes_512_commands(void **state)
{
    (void)state;
    scripted_init(&script, A);
    scripted_begin(&script, A);
    for (unsigned id = 1; id <= 513; id++)
        scripted_submit(&script, id);
    scripted_answer(&script, scripted_expect_submit(&script, 1, 512), 512, applied);
    (void)scripted_expect_submit(&script, 513, 1);
    scripted_expect_silence(&script);
    scripted_finish(&script);
    assert_int_equal(script.log.count, 513);
}

static void a_frame_takes_64_kib(void **state)
{
    char name[KZ_TEXT_SIZE_MAX];
    const struct kz_entry entry = {
        .type = KZ_TERRITORY, .request = {1}, .territory = {.name = {name, sizeof name}}};
    struct kezek_outcome unused;
    struct kz_command_reader commands;
    uint8_t record[KZ_RECORD_SIZE_MAX];
    memset(name, 'x', sizeof name);
    size_t size = kz_record_encode(&entry, record, sizeof record);
    unsigned fit = (unsigned)((KZ_CLIENT_FRAME_SIZE_MAX - KZ_FRAME_HEADER_SIZE - 4) / (4 + size));
    (void)state;
    scripted_init(&script, A);
    scripted_begin(&script, A);
    for (unsigned i = 0; i < fit + 1; i++) {
        assert_int_equal(
            kezek_client_submit_record(script.client, record, size, keep, &unused, NULL), KEZEK_OK);
    }
    struct kz_frame frame = scripted_expect(&script, KZ_MESSAGE_SUBMIT);
    assert_int_equal(kz_submit_decode(&frame, &commands), KZ_OK);
    assert_int_equal(commands.count, fit);
    scripted_answer(&script, frame.tag, fit, applied);
    frame = scripted_expect(&script, KZ_MESSAGE_SUBMIT);
    assert_int_equal(kz_submit_decode(&frame, &commands), KZ_OK);
    assert_int_equal(commands.count, 1);
    scripted_finish(&script);
}

static void a_command_has_its_whole_time_though_others_wait_already(void **state)
{
    (void)state;
    scripted_init(&script, A);
    scripted_submit(&script, 1);
    scripted_pass(&script, TIMEOUT - 1);
    scripted_submit(&script, 2);
    scripted_pass(&script, 1);
    (void)scripted_outcome(&script, 0, 1, KEZEK_UNAVAILABLE);
    assert_int_equal(script.log.count, 1);
    scripted_pass(&script, TIMEOUT - 2);
    assert_int_equal(script.log.count, 1);
    scripted_pass(&script, 1);
    (void)scripted_outcome(&script, 1, 2, KEZEK_UNAVAILABLE);
    scripted_finish(&script);
}

static void records_of_a_wrong_size_are_the_callers_mistake(void **state)
{
    const uint8_t record[KZ_RECORD_SIZE_MAX + 1] = {1};
    (void)state;
    scripted_init(&script, A);
    assert_int_equal(kezek_client_submit_record(script.client, record, KZ_RECORD_HEADER_SIZE - 1,
                                                scripted_keep_outcome, NULL, NULL),
                     KEZEK_USAGE);
    assert_int_equal(kezek_client_submit_record(script.client, record, KZ_RECORD_SIZE_MAX + 1,
                                                scripted_keep_outcome, NULL, NULL),
                     KEZEK_USAGE);
    assert_int_equal(
        kezek_client_submit_record(script.client, record, KZ_RECORD_SIZE_MAX, NULL, NULL, NULL),
        KEZEK_USAGE);
    assert_int_equal(kezek_client_waiting(script.client), 0);
    scripted_finish(&script);
}

/* It may be sent again, and would be acted on again. */
static void a_record_without_a_request_id_is_the_callers_mistake(void **state)
{
    const struct kz_entry entry = {.type = KZ_READY, .application_only = {7}};
    struct kezek_error error;
    uint8_t record[64];
    size_t size = kz_record_encode(&entry, record, sizeof record);
    (void)state;
    scripted_init(&script, A);
    assert_int_equal(kezek_client_submit_record(script.client, record, size, scripted_keep_outcome,
                                                NULL, &error),
                     KEZEK_USAGE);
    assert_non_null(strstr(error.text, "request id"));
    assert_int_equal(kezek_client_waiting(script.client), 0);
    scripted_finish(&script);
}

/* ---- The same command again ---- */

/* A `ready` that the test keeps. */
static struct kezek_command make_command(void)
{
    return (struct kezek_command){sizeof(struct kezek_command), .type = "ready", .application = 12};
}

/* Submits, and says whether an earlier submit may have appended it, as a program does. */
static void submit_again(struct kezek_command *command, struct kezek_outcome *out_outcome)
{
    command->submitted = command->submitted &&
                         (out_outcome->code == KEZEK_UNKNOWN || out_outcome->code == KEZEK_CLOSED);
    assert_int_equal(kezek_client_submit(script.client, command, keep, out_outcome, NULL),
                     KEZEK_OK);
    kezek_client_on_tick(script.client, script.now_ms);
}

/* Takes a SUBMIT of one command. Returns: its tag. */
static uint64_t expect_one(struct kz_command *out_command)
{
    struct kz_frame frame = scripted_expect(&script, KZ_MESSAGE_SUBMIT);
    struct kz_command_reader commands;
    assert_int_equal(kz_submit_decode(&frame, &commands), KZ_OK);
    assert_int_equal(commands.count, 1);
    assert_true(kz_command_next(&commands, out_command));
    return frame.tag;
}

/* Another id would have it appended twice. */
static void the_same_command_after_unknown_has_the_same_request_id(void **state)
{
    struct kezek_command command = make_command();
    struct kezek_outcome outcome;
    struct kz_command sent;
    uint8_t first[KZ_ID_SIZE];
    (void)state;
    scripted_init(&script, A);
    scripted_begin(&script, A);
    submit_again(&command, &outcome);
    (void)expect_one(&sent);
    memcpy(first, sent.record + 12, KZ_ID_SIZE);
    scripted_lose(&script);
    scripted_pass(&script, TIMEOUT);
    assert_int_equal(outcome.code, KEZEK_UNKNOWN);

    submit_again(&command, &outcome);
    scripted_begin(&script, A);
    (void)expect_one(&sent);
    assert_memory_equal(first, sent.record + 12, KZ_ID_SIZE);
    scripted_finish(&script);
}

/* "Unavailable" would promise that nothing was appended. */
static void a_command_stays_unknown_until_an_answer_settles_it(void **state)
{
    struct kezek_command command = make_command();
    struct kezek_outcome outcome;
    struct kz_command sent;
    (void)state;
    scripted_init(&script, A);
    submit_again(&command, &outcome);
    scripted_pass(&script, TIMEOUT);
    assert_int_equal(outcome.code, KEZEK_UNAVAILABLE); /* it was never sent */

    scripted_begin(&script, A);
    submit_again(&command, &outcome);
    (void)expect_one(&sent);
    scripted_lose(&script);
    scripted_pass(&script, TIMEOUT);
    assert_int_equal(outcome.code, KEZEK_UNKNOWN);
    submit_again(&command, &outcome);
    scripted_pass(&script, TIMEOUT);
    assert_int_equal(outcome.code, KEZEK_UNKNOWN);

    scripted_begin(&script, A);
    submit_again(&command, &outcome);
    scripted_answer(&script, expect_one(&sent), 1, busy(TIMEOUT));
    assert_int_equal(outcome.code, KEZEK_UNKNOWN);
    submit_again(&command, &outcome);
    scripted_answer(&script, expect_one(&sent), 1, applied);
    assert_int_equal(outcome.code, KEZEK_OK);
    scripted_finish(&script);
}

static void a_command_closed_with_its_client_is_unknown_to_the_next(void **state)
{
    struct kezek_command command = make_command();
    struct kezek_outcome outcome;
    struct kz_command sent;
    (void)state;
    scripted_init(&script, A);
    scripted_begin(&script, A);
    submit_again(&command, &outcome);
    (void)expect_one(&sent);
    scripted_finish(&script);
    assert_int_equal(outcome.code, KEZEK_CLOSED);
    scripted_init(&script, A);
    submit_again(&command, &outcome);
    scripted_pass(&script, TIMEOUT);
    assert_int_equal(outcome.code, KEZEK_UNKNOWN);
    scripted_finish(&script);
}

/* ---- Independent commands ---- */

static void a_refusal_without_an_entry_tells_what_it_looked_at(void **state)
{
    const struct kz_answer refused = {
        .code = KZ_ANSWER_REFUSED, .result = KZ_RESULT_NO_PLACE, .index = 55};
    struct kezek_command command = make_command();
    struct kezek_outcome outcome;
    struct kz_command sent;
    (void)state;
    command.independent = true;
    scripted_init(&script, A);
    scripted_begin(&script, A);
    for (unsigned i = 0; i < 2; i++) { /* it is not remembered, so the second is judged anew */
        submit_again(&command, &outcome);
        uint64_t tag = expect_one(&sent);
        assert_true(sent.independent);
        scripted_answer(&script, tag, 1, refused);
        assert_int_equal(outcome.code, KEZEK_REFUSED);
        assert_string_equal(outcome.result, "no_place");
        assert_int_equal(outcome.index, 0);
        assert_int_equal(outcome.as_of, 55);
    }
    scripted_finish(&script);
}

/* An earlier sending may still arrive and be accepted. Only an entry settles both. */
static void what_was_perhaps_appended_is_independent_no_more(void **state)
{
    struct kezek_command command = make_command();
    struct kezek_outcome outcome;
    struct kz_command sent;
    (void)state;
    command.independent = true;
    scripted_init(&script, A);
    scripted_begin(&script, A);
    submit_again(&command, &outcome);
    (void)expect_one(&sent);
    scripted_lose(&script);
    scripted_pass(&script, 500);
    scripted_begin(&script, A);
    (void)expect_one(&sent);
    assert_false(sent.independent);
    scripted_lose(&script);
    scripted_pass(&script, TIMEOUT);
    assert_int_equal(outcome.code, KEZEK_UNKNOWN);

    scripted_begin(&script, A);
    submit_again(&command, &outcome);
    (void)expect_one(&sent);
    assert_false(sent.independent);
    scripted_finish(&script);
}

/* ---- Wrong answers ---- */

static void a_wrong_number_of_answers_ends_the_connection(void **state)
{
    uint64_t tag = begin_with(2);
    (void)state;
    scripted_answer(&script, tag, 1, applied);
    scripted_expect_close(&script);
    assert_int_equal(script.log.count, 0);
    scripted_begin(&script, B);
    (void)scripted_expect_submit(&script, 1, 2);
    scripted_finish(&script);
}

static void malformed_results_end_the_connection(void **state)
{
    uint8_t frame[KZ_FRAME_HEADER_SIZE + 4] = {0};
    struct kz_writer writer = {frame, frame + sizeof frame, frame + sizeof frame, false};
    uint64_t tag = begin_with(1);
    (void)state;
    frame[KZ_FRAME_HEADER_SIZE] = 1; /* one answer, and then none */
    kz_frame_seal(frame, KZ_MESSAGE_RESULTS, tag, 4);
    scripted_say(&script, &writer);
    scripted_expect_close(&script);
    assert_int_equal(script.log.count, 0);
    scripted_finish(&script);
}

/* ---- Callbacks ---- */

static void ask_again(void *data, const struct kezek_outcome *outcome)
{
    unsigned *left = data;
    struct kezek_error error;
    const struct kz_entry entry = {.type = KZ_READY, .request = {1}, .application_only = {*left}};
    uint8_t record[64];

    assert_int_equal(outcome->code, KEZEK_OK);
    if (--*left == 0) return;
    size_t size = kz_record_encode(&entry, record, sizeof record);
    assert_int_equal(
        kezek_client_submit_record(script.client, record, size, ask_again, data, &error), KEZEK_OK);
}

static void a_callback_may_ask_anew(void **state)
{
    unsigned left = 5;
    const struct kezek_outcome begun = {.code = KEZEK_OK};
    (void)state;
    scripted_init(&script, A);
    scripted_begin(&script, A);
    left++;
    ask_again(&left, &begun);
    while (left > 0) {
        struct kz_frame frame = scripted_expect(&script, KZ_MESSAGE_SUBMIT);
        scripted_answer(&script, frame.tag, 1, applied);
    }
    assert_int_equal(kezek_client_waiting(script.client), 0);
    scripted_finish(&script);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_answer_has_its_outcome),
        cmocka_unit_test(a_request_id_of_ones_own_is_sent_and_told),
        cmocka_unit_test(commands_asked_together_travel_together_and_in_order),
        cmocka_unit_test(a_frame_takes_512_commands),
        cmocka_unit_test(a_frame_takes_64_kib),
        cmocka_unit_test(a_command_has_its_whole_time_though_others_wait_already),
        cmocka_unit_test(records_of_a_wrong_size_are_the_callers_mistake),
        cmocka_unit_test(a_record_without_a_request_id_is_the_callers_mistake),
        cmocka_unit_test(the_same_command_after_unknown_has_the_same_request_id),
        cmocka_unit_test(a_command_stays_unknown_until_an_answer_settles_it),
        cmocka_unit_test(a_command_closed_with_its_client_is_unknown_to_the_next),
        cmocka_unit_test(a_refusal_without_an_entry_tells_what_it_looked_at),
        cmocka_unit_test(what_was_perhaps_appended_is_independent_no_more),
        cmocka_unit_test(a_wrong_number_of_answers_ends_the_connection),
        cmocka_unit_test(malformed_results_end_the_connection),
        cmocka_unit_test(a_callback_may_ask_anew),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
