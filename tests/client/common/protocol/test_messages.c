/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/client/common/protocol/fixture.h"

#include <string.h>

/* ---- Each decoder, told whether it took the frame ---- */

static bool takes_hello(const struct kz_frame *frame)
{
    struct kz_hello hello;
    return kz_hello_decode(frame, &hello) == KZ_OK;
}

static bool takes_welcome(const struct kz_frame *frame)
{
    struct kz_welcome welcome;
    return kz_welcome_decode(frame, &welcome) == KZ_OK;
}

static bool takes_goodbye(const struct kz_frame *frame)
{
    struct kz_text sentence;
    return kz_goodbye_decode(frame, &sentence) == KZ_OK;
}

static bool takes_submit(const struct kz_frame *frame)
{
    struct kz_command_reader reader;
    return kz_submit_decode(frame, &reader) == KZ_OK;
}

static bool takes_results(const struct kz_frame *frame)
{
    struct kz_answer answers[4];
    uint16_t count;
    return kz_results_decode(frame, answers, 4, &count) == KZ_OK;
}

static bool takes_watch(const struct kz_frame *frame)
{
    uint64_t first;
    const uint8_t *last;
    return kz_watch_decode(frame, &first, &last) == KZ_OK;
}

static bool takes_entries(const struct kz_frame *frame)
{
    struct kz_entries_reader reader;
    return kz_entries_decode(frame, &reader) == KZ_OK;
}

/* ---- HELLO, WELCOME, GOODBYE ---- */

static void hello_comes_back(void **state)
{
    (void)state;
    struct kz_hello hello = {.cluster = {1, 2, 3}, .version = KZ_PROTOCOL_VERSION}, again;
    struct kz_writer writer = fresh();
    kz_hello_encode(&writer, TAG, &hello);
    is_one_greeting(&writer, takes_hello);

    struct kz_frame frame = parsed(&writer);
    assert_int_equal(kz_hello_decode(&frame, &again), KZ_OK);
    assert_memory_equal(&again, &hello, sizeof(hello));
}

static void welcome_comes_back(void **state)
{
    (void)state;
    struct kz_welcome again;
    const struct kz_welcome welcome = {
        .cluster = {9, 8},
        .node = 3,
        .leader = 2,
        .leader_client = {"127.0.0.1:7001", 14},
        .actor = 12,
        .actors = 4,
        .role = KZ_CLERK,
        .is_local = true,
        .is_behind = true,
        .leader_key = {4, 5},
    };
    struct kz_writer writer = fresh();
    kz_welcome_encode(&writer, TAG, &welcome);
    is_one_greeting(&writer, takes_welcome);

    struct kz_frame frame = parsed(&writer);
    assert_int_equal(kz_welcome_decode(&frame, &again), KZ_OK);
    assert_memory_equal(again.cluster, welcome.cluster, KZ_ID_SIZE);
    assert_int_equal(again.node, 3);
    assert_int_equal(again.leader, 2);
    assert_int_equal(again.leader_client.size, 14);
    assert_memory_equal(again.leader_client.bytes, "127.0.0.1:7001", 14);
    assert_int_equal(again.version, KZ_PROTOCOL_VERSION);
    assert_int_equal(again.actor, 12);
    assert_int_equal(again.actors, 4);
    assert_int_equal(again.role, KZ_CLERK);
    assert_false(again.has_actors);
    assert_true(again.is_local);
    assert_true(again.is_behind);
    assert_memory_equal(again.leader_key, welcome.leader_key, KZ_PUBLIC_KEY_SIZE);
}

static void goodbye_comes_back_cut_to_its_bound(void **state)
{
    (void)state;
    char long_sentence[2000];
    struct kz_text again;
    struct kz_writer writer = fresh();
    memset(long_sentence, 'x', sizeof(long_sentence));
    long_sentence[sizeof(long_sentence) - 1] = 0;

    kz_goodbye_encode(&writer, 0, "the frame is malformed");
    is_exactly_one_message(&writer, takes_goodbye);
    struct kz_frame frame = parsed(&writer);
    assert_int_equal(kz_goodbye_decode(&frame, &again), KZ_OK);
    assert_memory_equal(again.bytes, "the frame is malformed", again.size);

    writer = fresh();
    kz_goodbye_encode(&writer, 0, long_sentence);
    frame = parsed(&writer);
    assert_int_equal(kz_goodbye_decode(&frame, &again), KZ_OK);
    assert_int_equal(again.size, 512);
}

static void a_sentence_with_control_characters_is_malformed(void **state)
{
    (void)state;
    struct kz_writer writer = fresh();
    kz_goodbye_encode(&writer, 0, "\x1b[2J");
    struct kz_frame frame = parsed(&writer);
    assert_false(takes_goodbye(&frame));
}

/* ---- SUBMIT, RESULTS ---- */

static bool add(struct kz_message_writer *submit, const void *record, size_t size, bool independent)
{
    const struct kz_command command = {
        .record = record, .size = (uint16_t)size, .independent = independent};
    return kz_submit_add(submit, &command);
}

static void commands_come_back_in_order(void **state)
{
    (void)state;
    struct kz_writer writer = fresh();
    struct kz_message_writer submit;
    kz_submit_begin(&submit, &writer);
    assert_true(add(&submit, "first", 5, false));
    assert_true(add(&submit, "", 0, true));
    assert_true(add(&submit, "third!", 6, false));
    kz_message_finish(&submit, TAG);
    is_exactly_one_message(&writer, takes_submit);

    static const char *const records[] = {"first", "", "third!"};
    struct kz_frame frame = parsed(&writer);
    struct kz_command_reader reader;
    assert_int_equal(kz_submit_decode(&frame, &reader), KZ_OK);
    struct kz_command command;
    for (size_t i = 0; i < 3; i++) {
        assert_true(kz_command_next(&reader, &command));
        assert_int_equal(command.size, strlen(records[i]));
        assert_memory_equal(command.record, records[i], command.size);
        assert_int_equal(command.independent, i == 1);
    }
    assert_false(kz_command_next(&reader, &command));
}

static void a_family_s_code_comes_back_behind_its_command(void **state)
{
    (void)state;
    static const uint8_t code[KZ_CODE_SIZE] = {1, 2, 3, 16};
    static const uint8_t flags[] = {2, 0, 3};
    struct kz_writer writer = fresh();
    struct kz_message_writer submit;
    kz_submit_begin(&submit, &writer);
    for (size_t i = 0; i < 3; i++) {
        const struct kz_command command = {.record = (const uint8_t *)"abc",
                                           .size = 3,
                                           .independent = i == 2,
                                           .code = i == 1 ? NULL : code};
        assert_true(kz_submit_add(&submit, &command));
    }
    kz_message_finish(&submit, TAG);
    is_exactly_one_message(&writer, takes_submit);

    struct kz_frame frame = parsed(&writer);
    struct kz_command_reader reader;
    struct kz_command command;
    assert_int_equal(kz_submit_decode(&frame, &reader), KZ_OK);
    const uint8_t *flag = frame.body + 4 + 2;
    for (size_t i = 0; i < 3; i++) {
        assert_true(kz_command_next(&reader, &command));
        assert_int_equal(*flag, flags[i]);
        assert_int_equal(command.independent, i == 2);
        assert_int_equal(command.code == NULL, i == 1);
        if (command.code != NULL) assert_memory_equal(command.code, code, KZ_CODE_SIZE);
        flag += 4 + 3 + (command.code == NULL ? 0 : KZ_CODE_SIZE);
    }
}

/* The bytes of docs/reference/protocol.md, so that both sides cannot change them unnoticed. */
static void a_submit_has_the_bytes_of_the_protocol(void **state)
{
    (void)state;
    static const uint8_t body[] = {2, 0, 0, 0, 3, 0, 1, 0, 'a', 'b', 'c', 1, 0, 0, 0, 'd'};
    struct kz_writer writer = fresh();
    struct kz_message_writer submit;
    kz_submit_begin(&submit, &writer);
    assert_true(add(&submit, "abc", 3, true));
    assert_true(add(&submit, "d", 1, false));
    kz_message_finish(&submit, TAG);
    struct kz_frame frame = parsed(&writer);
    assert_int_equal(frame.body_size, sizeof(body));
    assert_memory_equal(frame.body, body, sizeof(body));
}

static void an_unknown_flag_of_a_command_is_malformed(void **state)
{
    (void)state;
    for (unsigned flags = 0; flags < 1U << 16; flags++) {
        size_t code_size = (flags & 2) != 0 ? KZ_CODE_SIZE : 0;
        uint8_t body[9 + KZ_CODE_SIZE] = {1,  0, 0, 0, 1, 0, (uint8_t)flags, (uint8_t)(flags >> 8),
                                          'a'};
        struct kz_frame frame = {KZ_MESSAGE_SUBMIT, TAG, body, 9 + code_size};
        assert_int_equal(takes_submit(&frame),
                         flags <= 15); /* It has no predecessor or revision. */
    }
}

static void order_ties_and_revisions_come_back(void **state)
{
    (void)state;
    const struct kz_command commands[] = {
        {.record = (const uint8_t *)"a", .size = 1, .revision = 0x01020304},
        {.record = (const uint8_t *)"b", .size = 1, .is_tied = true, .is_ordered = true},
    };
    struct kz_writer writer = fresh();
    struct kz_message_writer submit;
    kz_submit_begin(&submit, &writer);
    kz_submit_follow(&submit, UINT64_MAX - 1);
    for (size_t i = 0; i < 2; i++)
        assert_true(kz_submit_add(&submit, &commands[i]));
    kz_message_finish(&submit, TAG);
    is_exactly_one_message(&writer, takes_submit);

    struct kz_frame frame = parsed(&writer);
    struct kz_command_reader reader;
    struct kz_command command;
    assert_int_equal(kz_submit_decode(&frame, &reader), KZ_OK);
    assert_int_equal(reader.follows, UINT64_MAX - 1);
    assert_true(reader.has_ordered);
    for (size_t i = 0; i < 2; i++) {
        assert_true(kz_command_next(&reader, &command));
        assert_int_equal(command.is_ordered, commands[i].is_ordered);
        assert_int_equal(command.is_tied, commands[i].is_tied);
        assert_int_equal(command.revision, commands[i].revision);
    }
}

static void a_submit_that_follows_the_tag_zero_is_malformed(void **state)
{
    (void)state;
    for (uint8_t flag = 0; flag < 3; flag++) {
        for (uint8_t tag = 0; tag < 2; tag++) {
            const uint8_t body[] = {1, 0, flag, 0, tag, 0, 0, 0, 0, 0, 0, 0, 1, 0, 8, 0, 'a'};
            struct kz_frame frame = {KZ_MESSAGE_SUBMIT, TAG, body, sizeof body};
            assert_int_equal(takes_submit(&frame), flag == 1 && tag == 1);
        }
    }
}

static void a_revision_of_zero_is_malformed(void **state)
{
    (void)state;
    for (uint8_t revision = 0; revision < 2; revision++) {
        const uint8_t body[] = {1, 0, 0, 0, 1, 0, 32, 0, 'a', revision, 0, 0, 0};
        struct kz_frame frame = {KZ_MESSAGE_SUBMIT, TAG, body, sizeof body};
        assert_int_equal(takes_submit(&frame), revision != 0);
    }
}

/* Bit i of `tied` says whether command i is tied. */
static void a_tied_command_is_malformed_at_the_start_and_after_a_tied_one(void **state)
{
    (void)state;
    for (unsigned tied = 0; tied < 16; tied++) {
        struct kz_writer writer = fresh();
        struct kz_message_writer submit;
        kz_submit_begin(&submit, &writer);
        for (unsigned i = 0; i < 4; i++) {
            const struct kz_command command = {
                .record = (const uint8_t *)"a", .size = 1, .is_tied = (tied >> i & 1) != 0};
            assert_true(kz_submit_add(&submit, &command));
        }
        kz_message_finish(&submit, TAG);
        struct kz_frame frame = parsed(&writer);
        assert_int_equal(takes_submit(&frame), (tied & 1) == 0 && (tied & tied >> 1) == 0);
    }
}

static void a_submit_takes_no_more_than_its_bounds(void **state)
{
    (void)state;
    static uint8_t record[KZ_RECORD_SIZE_MAX + 1];
    struct kz_writer writer = fresh();
    struct kz_message_writer submit;
    kz_submit_begin(&submit, &writer);
    for (unsigned i = 0; i < KZ_COMMANDS_MAX; i++)
        assert_true(add(&submit, record, 32, false));
    assert_false(add(&submit, record, 32, false));
    kz_message_finish(&submit, TAG);
    struct kz_frame frame = parsed(&writer);
    assert_true(takes_submit(&frame));

    writer = fresh();
    kz_submit_begin(&submit, &writer);
    assert_false(add(&submit, record, KZ_RECORD_SIZE_MAX + 1, false));
    while (add(&submit, record, KZ_RECORD_SIZE_MAX, false)) {
    }
    kz_message_finish(&submit, TAG);
    assert_true(kz_writer_size(&writer) <= KZ_CLIENT_FRAME_SIZE_MAX);
    assert_int_equal(submit.count, 15);
    frame = parsed(&writer);
    assert_true(takes_submit(&frame));
}

static void a_full_writer_refuses_a_command_and_stays_good(void **state)
{
    (void)state;
    uint8_t small[KZ_FRAME_HEADER_SIZE + 4 + 4 + 32 + 10], record[32] = {0};
    struct kz_writer writer = kz_writer_init(small, sizeof(small));
    struct kz_message_writer submit;
    kz_submit_begin(&submit, &writer);
    assert_true(add(&submit, record, 32, false));
    assert_false(add(&submit, record, 32, false));
    kz_message_finish(&submit, TAG);
    struct kz_frame frame = parsed(&writer);
    assert_true(takes_submit(&frame));
}

static void a_submit_without_commands_is_malformed(void **state)
{
    (void)state;
    struct kz_writer writer = fresh();
    struct kz_message_writer submit;
    kz_submit_begin(&submit, &writer);
    kz_message_finish(&submit, TAG);
    struct kz_frame frame = parsed(&writer);
    assert_false(takes_submit(&frame));
}

static void answers_come_back(void **state)
{
    (void)state;
    struct kz_answer again[4];
    uint16_t count;
    const struct kz_answer answers[] = {
        {KZ_ANSWER_APPLIED,
         KZ_RESULT_NO_PLACE,
         0,
         0,
         1ull << 40,
         1796101200000,
         {KZ_BECAUSE_UNPUBLISHED, {1080, 420}}},
        {KZ_ANSWER_BUSY, 0, KZ_REASON_REFUSALS, .retry_ms = 250},
        {KZ_ANSWER_REFUSED, .cause = {KZ_BECAUSE_END, {1, UINT32_MAX}}}, /* From a newer node. */
    };
    struct kz_writer writer = fresh();
    kz_results_encode(&writer, TAG, answers, 3);
    is_exactly_one_message(&writer, takes_results);

    struct kz_frame frame = parsed(&writer);
    assert_int_equal(kz_results_decode(&frame, again, 2, &count), KZ_MALFORMED);
    assert_int_equal(kz_results_decode(&frame, again, 3, &count), KZ_OK);
    assert_int_equal(count, 3);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(again[i].code, answers[i].code);
        assert_int_equal(again[i].result, answers[i].result);
        assert_int_equal(again[i].reason, answers[i].reason);
        assert_int_equal(again[i].retry_ms, answers[i].retry_ms);
        assert_true(again[i].index == answers[i].index);
        assert_true(again[i].time == answers[i].time);
        assert_int_equal(again[i].cause.because, answers[i].cause.because);
        assert_memory_equal(again[i].cause.values, answers[i].cause.values,
                            sizeof again[i].cause.values);
    }
}

static void answers_with_unknown_numbers_are_malformed(void **state)
{
    (void)state;
    const struct kz_answer bad[] = {
        {.code = KZ_ANSWER_CODE_END}, {.result = KZ_RESULT_END}, {.reason = KZ_REASON_END}};
    for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
        struct kz_writer writer = fresh();
        kz_results_encode(&writer, TAG, &bad[i], 1);
        struct kz_frame frame = parsed(&writer);
        assert_false(takes_results(&frame));
    }
}

/* ---- WATCH, ENTRIES ---- */

static void watch_comes_back_and_starts_at_one(void **state)
{
    (void)state;
    struct kz_writer writer = fresh();
    uint64_t first = 0;
    const uint8_t *last = (const uint8_t *)"";
    kz_watch_encode(&writer, TAG, 12, NULL);
    is_exactly_one_message(&writer, takes_watch);
    struct kz_frame frame = parsed(&writer);
    assert_int_equal(kz_watch_decode(&frame, &first, &last), KZ_OK);
    assert_int_equal(first, 12);
    assert_null(last);

    writer = fresh();
    kz_watch_encode(&writer, TAG, 0, NULL);
    frame = parsed(&writer);
    assert_false(takes_watch(&frame));
}

static void watch_says_which_entry_is_before_the_first(void **state)
{
    (void)state;
    const uint8_t hash[KZ_HASH_SIZE] = {1, 2, 3};
    struct kz_writer writer = fresh();
    uint64_t first = 0;
    const uint8_t *last = NULL;
    kz_watch_encode(&writer, TAG, 2, hash);
    struct kz_frame frame = parsed(&writer);
    assert_int_equal(frame.body_size, 40);
    assert_int_equal(kz_watch_decode(&frame, &first, &last), KZ_OK);
    assert_int_equal(first, 2);
    assert_memory_equal(last, hash, sizeof hash);
    frame.body_size--;
    assert_false(takes_watch(&frame));

    writer = fresh();
    kz_watch_encode(&writer, TAG, 1, hash); /* there is no entry before it */
    frame = parsed(&writer);
    assert_false(takes_watch(&frame));
}

static void entries_come_back_in_order(void **state)
{
    (void)state;
    struct kz_writer writer = fresh();
    struct kz_message_writer entries;
    kz_entries_begin(&entries, &writer, 41);
    assert_true(kz_entries_add(&entries, 3, KZ_RESULT_OK, (const uint8_t *)"one", 3));
    assert_true(kz_entries_add(&entries, 4, KZ_RESULT_DUPLICATE, (const uint8_t *)"second", 6));
    kz_message_finish(&entries, TAG);
    is_exactly_one_message(&writer, takes_entries);

    struct kz_frame frame = parsed(&writer);
    struct kz_entries_reader reader;
    uint64_t term;
    uint8_t result;
    uint16_t size;
    assert_int_equal(kz_entries_decode(&frame, &reader), KZ_OK);
    assert_int_equal(reader.first_index, 41);
    assert_int_equal(reader.count, 2);
    assert_memory_equal(kz_entries_next(&reader, &term, &result, &size), "one", 3);
    assert_int_equal(term, 3);
    const uint8_t *second = kz_entries_next(&reader, &term, &result, &size);
    assert_memory_equal(second, "second", 6);
    assert_int_equal(size, 6);
    assert_int_equal(term, 4);
    assert_int_equal(result, KZ_RESULT_DUPLICATE);
    assert_null(kz_entries_next(&reader, &term, &result, &size));
}

static void no_entries_is_a_message_too(void **state)
{
    (void)state;
    struct kz_writer writer = fresh();
    struct kz_message_writer entries;
    kz_entries_begin(&entries, &writer, 7);
    kz_message_finish(&entries, TAG);
    is_exactly_one_message(&writer, takes_entries);
}

static void entries_stay_within_the_frame_bound(void **state)
{
    (void)state;
    static uint8_t record[KZ_RECORD_SIZE_MAX];
    struct kz_writer writer = fresh();
    struct kz_message_writer entries;
    kz_entries_begin(&entries, &writer, 1);
    while (kz_entries_add(&entries, 1, KZ_RESULT_OK, record, sizeof(record))) {
    }
    kz_message_finish(&entries, TAG);
    assert_true(kz_writer_size(&writer) <= KZ_NODE_FRAME_SIZE_MAX);
    assert_true(kz_writer_size(&writer) > KZ_NODE_FRAME_SIZE_MAX - 5000);
    struct kz_frame frame = parsed(&writer);
    assert_true(takes_entries(&frame));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(hello_comes_back),
        cmocka_unit_test(welcome_comes_back),
        cmocka_unit_test(goodbye_comes_back_cut_to_its_bound),
        cmocka_unit_test(a_sentence_with_control_characters_is_malformed),
        cmocka_unit_test(commands_come_back_in_order),
        cmocka_unit_test(a_family_s_code_comes_back_behind_its_command),
        cmocka_unit_test(a_submit_has_the_bytes_of_the_protocol),
        cmocka_unit_test(an_unknown_flag_of_a_command_is_malformed),
        cmocka_unit_test(order_ties_and_revisions_come_back),
        cmocka_unit_test(a_submit_that_follows_the_tag_zero_is_malformed),
        cmocka_unit_test(a_revision_of_zero_is_malformed),
        cmocka_unit_test(a_tied_command_is_malformed_at_the_start_and_after_a_tied_one),
        cmocka_unit_test(a_submit_takes_no_more_than_its_bounds),
        cmocka_unit_test(a_full_writer_refuses_a_command_and_stays_good),
        cmocka_unit_test(a_submit_without_commands_is_malformed),
        cmocka_unit_test(answers_come_back),
        cmocka_unit_test(answers_with_unknown_numbers_are_malformed),
        cmocka_unit_test(watch_comes_back_and_starts_at_one),
        cmocka_unit_test(watch_says_which_entry_is_before_the_first),
        cmocka_unit_test(entries_come_back_in_order),
        cmocka_unit_test(no_entries_is_a_message_too),
        cmocka_unit_test(entries_stay_within_the_frame_bound),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
