/* SPDX-License-Identifier: Apache-2.0 */
/* Which node the client speaks with, and when it leaves it. */
#include "tests/client/lib/scripted.h"

#define A "a:1"
#define B "b:2"
#define C "c:3"

static struct scripted script;

static void says_hello_and_asks_nothing_before_the_welcome(void **state)
{
    (void)state;
    scripted_init(&script, A);
    scripted_submit(&script, 1);
    scripted_connect(&script, A);
    scripted_expect_silence(&script);
    scripted_welcome(&script, 1, 1, A);
    (void)scripted_expect_submit(&script, 1, 1);
    scripted_finish(&script);
}

static void follows_to_the_leader_at_once(void **state)
{
    (void)state;
    scripted_init(&script, A);
    scripted_submit(&script, 1);
    scripted_connect(&script, A);
    scripted_welcome(&script, 1, 2, B);
    scripted_expect_silence(&script);
    scripted_expect_close(&script);
    scripted_connect(&script, B);
    scripted_welcome(&script, 2, 2, B);
    (void)scripted_expect_submit(&script, 1, 1);
    scripted_finish(&script);
}

static void follows_a_leader_that_changes_later(void **state)
{
    (void)state;
    scripted_init(&script, A);
    scripted_begin(&script, A);
    scripted_welcome(&script, 1, 0, NULL);
    scripted_submit(&script, 1);
    scripted_expect_silence(&script);
    scripted_welcome(&script, 1, 3, C);
    scripted_expect_close(&script);
    scripted_connect(&script, C);
    scripted_welcome(&script, 3, 3, C);
    (void)scripted_expect_submit(&script, 1, 1);
    scripted_finish(&script);
}

static void two_nodes_that_name_each_other_make_no_busy_loop(void **state)
{
    unsigned connections = 0;
    (void)state;
    scripted_init(&script, A "," B);
    scripted_submit(&script, 1);
    uint64_t end = script.now_ms + 1000;
    while (script.now_ms < end) {
        char address[KEZEK_ADDRESS_SIZE];
        enum kezek_want want = kezek_client_want(script.client, address);
        if (want == KEZEK_WANT_NOTHING) {
            scripted_pass(&script, kezek_client_deadline(script.client) - script.now_ms);
            continue;
        }
        assert_int_equal(want, KEZEK_WANT_CONNECT);
        connections++;
        scripted_accept(&script);
        bool first = strcmp(address, A) == 0;
        scripted_welcome(&script, first ? 1 : 2, first ? 2 : 1, first ? B : A);
        scripted_expect_close(&script);
    }
    assert_in_range(connections, 10, 25);
    scripted_finish(&script);
}

static void tries_every_endpoint_before_it_waits(void **state)
{
    (void)state;
    scripted_init(&script, A "," B "," C);
    scripted_refuse(&script, A);
    scripted_refuse(&script, B);
    scripted_refuse(&script, C);
    scripted_expect_nothing(&script);
    scripted_pass(&script, 40);
    scripted_refuse(&script, A);
    scripted_finish(&script);
}

static void waits_half_a_second_at_most(void **state)
{
    (void)state;
    scripted_init(&script, A);
    for (unsigned i = 0; i < 100; i++) {
        scripted_refuse(&script, A);
        assert_true(kezek_client_deadline(script.client) <= script.now_ms + 500);
        scripted_pass(&script, 500);
    }
    scripted_finish(&script);
}

static void leaves_a_node_that_does_not_greet(void **state)
{
    (void)state;
    scripted_init(&script, A "," B);
    scripted_connect(&script, A);
    scripted_pass(&script, 1999);
    scripted_expect_nothing(&script);
    scripted_pass(&script, 1);
    scripted_expect_close(&script);
    scripted_connect(&script, B);
    scripted_finish(&script);
}

static void a_long_way_gets_more_time_with_each_connection(void **state)
{
    static const uint64_t patience_ms[] = {2000, 4000, 8000, 10000, 10000};
    (void)state;
    scripted_init(&script, A);
    for (unsigned i = 0; i < COUNT_OF(patience_ms); i++) {
        scripted_connect(&script, A);
        scripted_pass(&script, patience_ms[i] - 1);
        scripted_expect_nothing(&script);
        scripted_pass(&script, 1);
        scripted_expect_close(&script);
        scripted_pass(&script, 500);
    }
    scripted_finish(&script);
}

static void a_short_timeout_leaves_time_for_the_second_endpoint(void **state)
{
    const struct kezek_options options = {sizeof options, .endpoints = A "," B, .timeout_ms = 1000};
    (void)state;
    scripted_init_options(&script, &options);
    scripted_submit(&script, 1);
    scripted_connect(&script, A);
    scripted_pass(&script, 500);
    scripted_expect_close(&script);
    scripted_begin(&script, B);
    (void)scripted_expect_submit(&script, 1, 1);
    scripted_finish(&script);
}

static void leaves_a_node_that_owes_an_answer_and_is_silent(void **state)
{
    (void)state;
    scripted_init(&script, A "," B);
    scripted_begin(&script, A);
    scripted_pass(&script, 60000);
    scripted_expect_nothing(&script); /* idle: nothing is owed */
    scripted_submit(&script, 1);
    (void)scripted_expect_submit(&script, 1, 1);
    assert_int_equal(kezek_client_deadline(script.client), script.now_ms + 1500);
    scripted_pass(&script, 1500);
    (void)scripted_expect(&script, KZ_MESSAGE_QUERY); /* whether it lives */
    scripted_pass(&script, 1499);
    scripted_expect_nothing(&script);
    scripted_pass(&script, 1);
    scripted_expect_close(&script);
    scripted_begin(&script, B);
    (void)scripted_expect_submit(&script, 1, 1);
    scripted_finish(&script);
}

/* Else its commands would come to it twice, when it has too much to do already. */
static void a_busy_node_that_lives_is_not_left(void **state)
{
    (void)state;
    scripted_init(&script, A "," B);
    scripted_begin(&script, A);
    scripted_submit(&script, 1);
    uint64_t submit = scripted_expect_submit(&script, 1, 1);
    for (int i = 0; i < 4; i++) {
        scripted_pass(&script, 1500);
        struct kz_frame ping = scripted_expect(&script, KZ_MESSAGE_QUERY);
        uint8_t bytes[256];
        struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
        struct kz_message_writer answer;
        kz_answer_begin(&answer, &writer, &(struct kz_answer_header){.what = KZ_QUERY_STATUS});
        kz_message_finish(&answer, ping.tag);
        scripted_say(&script, &writer);
    }
    scripted_answer(&script, submit, 1, (struct kz_answer){.code = KZ_ANSWER_APPLIED, .index = 7});
    (void)scripted_outcome(&script, 0, 1, KEZEK_OK);
    scripted_finish(&script);
}

static void any_byte_shows_that_a_node_is_alive(void **state)
{
    (void)state;
    scripted_init(&script, A);
    scripted_begin(&script, A);
    scripted_submit(&script, 1);
    scripted_submit(&script, 2);
    (void)scripted_expect_submit(&script, 1, 2);
    scripted_pass(&script, 2000);
    scripted_welcome(&script, 1, 1, A);
    scripted_pass(&script, 2999);
    scripted_expect_nothing(&script);
    scripted_pass(&script, 1);
    scripted_expect_close(&script);
    scripted_finish(&script);
}

static void leaves_a_node_that_knows_no_leader_for_a_second(void **state)
{
    (void)state;
    scripted_init(&script, A "," B);
    scripted_connect(&script, A);
    scripted_welcome(&script, 1, 0, NULL);
    scripted_pass(&script, 500);
    scripted_welcome(&script, 1, 0, NULL); /* no excuse */
    scripted_pass(&script, 499);
    scripted_expect_nothing(&script);
    scripted_pass(&script, 1);
    scripted_expect_close(&script);
    scripted_connect(&script, B);
    scripted_finish(&script);
}

static void far_nodes_have_more_time_to_elect(void **state)
{
    char address[KEZEK_ADDRESS_SIZE];
    (void)state;
    scripted_init(&script, A "," B);
    scripted_connect(&script, A);
    scripted_welcome(&script, 1, 2, B);
    scripted_expect_close(&script);
    assert_int_equal(kezek_client_want(script.client, address), KEZEK_WANT_CONNECT);
    scripted_pass(&script, 300);
    scripted_accept(&script);
    scripted_welcome(&script, 2, 2, B);
    scripted_lose(&script);
    scripted_connect(&script, A);
    scripted_welcome(&script, 1, 0, NULL);
    scripted_pass(&script, 2799);
    scripted_expect_nothing(&script);
    scripted_pass(&script, 1);
    scripted_expect_close(&script);
    scripted_finish(&script);
}

static void stays_with_the_only_node_though_it_knows_no_leader(void **state)
{
    (void)state;
    scripted_init(&script, A);
    scripted_connect(&script, A);
    scripted_welcome(&script, 1, 0, NULL);
    scripted_pass(&script, 60000);
    scripted_expect_nothing(&script);
    scripted_finish(&script);
}

static void any_node_is_enough_when_asked_for(void **state)
{
    const struct kezek_options options = {sizeof options, .endpoints = A "," B, .any_node = true};
    (void)state;
    scripted_init_options(&script, &options);
    scripted_connect(&script, A);
    scripted_welcome(&script, 1, 2, B);
    scripted_expect_nothing(&script);
    scripted_submit(&script, 1);
    (void)scripted_expect_submit(&script, 1, 1);
    scripted_finish(&script);
}

static void says_what_the_last_node_said(void **state)
{
    uint8_t bytes[256];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    (void)state;
    scripted_init(&script, A);
    scripted_submit(&script, 1);
    scripted_connect(&script, A);
    kz_goodbye_encode(&writer, 0, "too many connections from your address");
    scripted_say(&script, &writer);
    scripted_expect_close(&script);
    scripted_pass(&script, 10000);
    const struct kezek_outcome *outcome = scripted_outcome(&script, 0, 1, KEZEK_UNAVAILABLE);
    assert_non_null(strstr(outcome->text, "too many connections from your address"));
    assert_non_null(strstr(outcome->text, A));
    scripted_finish(&script);
}

static void leaves_a_node_of_another_cluster(void **state)
{
    struct kezek_options options = {sizeof options, .endpoints = A "," B};
    (void)state;
    memset(options.cluster, 8, sizeof options.cluster);
    scripted_init_options(&script, &options);
    scripted_connect(&script, A);
    scripted_welcome(&script, 1, 1, A);
    scripted_expect_close(&script);
    scripted_finish(&script);

    memset(options.cluster, 7, sizeof options.cluster);
    scripted_init_options(&script, &options);
    scripted_begin(&script, A);
    scripted_expect_nothing(&script);
    scripted_finish(&script);
}

static void leaves_a_node_that_names_no_address(void **state)
{
    static const char *const addresses[] = {"", "b", ":2", "b:", "b:0", "b:65536", "b:2x"};

    (void)state;
    for (unsigned i = 0; i < COUNT_OF(addresses); i++) {
        scripted_init(&script, A "," C);
        scripted_connect(&script, A);
        scripted_welcome(&script, 1, 2, addresses[i]);
        scripted_expect_close(&script);
        scripted_connect(&script, C);
        scripted_finish(&script);
    }
}

static void leaves_a_node_that_sends_no_frames(void **state)
{
    static const struct {
        const char *bytes;
        size_t size;
        const char *sentence;
    } cases[] = {
        {"HTTP/1.1 400 Bad Request", 24, "too large"},
        {"\x05\x00\x00\x00", 4, "invalid frame"},
        {"\x18\x00\x00\x00\x02", 5, "different protocol version"},
        {"\x18\x00\x00\x00\x01\x02\x00\x00 tag    checksum", 24, "invalid frame"},
    };

    (void)state;
    for (unsigned i = 0; i < COUNT_OF(cases); i++) {
        scripted_init(&script, A);
        scripted_submit(&script, 1);
        scripted_connect(&script, A);
        scripted_say_bytes(&script, cases[i].bytes, cases[i].size);
        scripted_expect_close(&script);
        scripted_pass(&script, 10000);
        assert_non_null(strstr(script.log.outcomes[0].outcome.text, cases[i].sentence));
        scripted_finish(&script);
    }
}

static void a_wrong_port_is_no_matter_of_trying_again(void **state)
{
    (void)state;
    scripted_init(&script, A "," B);
    scripted_submit(&script, 1);
    scripted_meet_stranger(&script, A, "SSH-2.0-OpenSSH_9.2\r\n");
    scripted_expect_close(&script);
    scripted_meet_stranger(&script, B, "HTTP/1.1 400 Bad Request\r\n");
    scripted_expect_close(&script);
    scripted_pass(&script, 10000);
    const struct kezek_outcome *outcome = scripted_outcome(&script, 0, 1, KEZEK_PROTOCOL);
    assert_int_equal(outcome->retry_ms, 0);
    scripted_finish(&script);

    scripted_init(&script, A "," B); /* the other address may be a node's */
    scripted_submit(&script, 1);
    scripted_meet_stranger(&script, A, "SSH-2.0-OpenSSH_9.2\r\n");
    scripted_expect_close(&script);
    scripted_refuse(&script, B);
    scripted_pass(&script, 10000);
    (void)scripted_outcome(&script, 0, 1, KEZEK_UNAVAILABLE);
    scripted_finish(&script);
}

static void leaves_a_node_that_sends_what_only_clients_send(void **state)
{
    uint8_t bytes[256];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    const struct kz_hello hello = {.cluster = {0}};
    (void)state;
    scripted_init(&script, A);
    scripted_begin(&script, A);
    kz_hello_encode(&writer, 1, &hello);
    scripted_say(&script, &writer);
    scripted_expect_close(&script);
    scripted_finish(&script);
}

static void takes_a_welcome_byte_by_byte(void **state)
{
    uint8_t bytes[256];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    const struct kz_welcome welcome = {
        .cluster = {7}, .node = 1, .leader = 1, .leader_client = {A, 3}};
    (void)state;
    scripted_init(&script, A);
    scripted_submit(&script, 1);
    scripted_connect(&script, A);
    kz_welcome_encode(&writer, 0, &welcome);
    for (size_t i = 0; i < kz_writer_size(&writer); i++) {
        scripted_expect_silence(&script);
        scripted_say_bytes(&script, bytes + i, 1);
    }
    (void)scripted_expect_submit(&script, 1, 1);
    scripted_finish(&script);
}

static void endpoints_are_checked(void **state)
{
    static const struct {
        const char *endpoints;
        bool good;
    } cases[] = {
        {"a:1", true},
        {"a:1,b:65535,[::1]:7000", true},
        {"a:1,", true},
        {"1:1,2:2,3:3,4:4,5:5,6:6,7:7,8:8,9:9,10:1,11:1,12:1,13:1,14:1,15:1,16:1", true},
        {"1:1,2:2,3:3,4:4,5:5,6:6,7:7,8:8,9:9,10:1,11:1,12:1,13:1,14:1,15:1,16:1,17:1", false},
        {"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa:1", true},
        {"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa:1", false},
        {NULL, false},
        {"", false},
        {",", false},
        {"a", false},
        {"a:", false},
        {":1", false},
        {"a:0", false},
        {"a:65536", false},
        {"a:123456", false},
        {"a:1x", false},
        {"a:1,,b:2", false},
    };

    (void)state;
    for (unsigned i = 0; i < COUNT_OF(cases); i++) {
        const struct kezek_options options = {sizeof options, .endpoints = cases[i].endpoints,
                                              .key_file = ""};
        struct kezek_error error = {.code = KEZEK_OK};
        struct kezek_client *client = kezek_client_create(&options, &error);
        if ((client != NULL) != cases[i].good) fail_msg("endpoints \"%s\"", cases[i].endpoints);
        assert_int_equal(error.code, cases[i].good ? KEZEK_OK : KEZEK_USAGE);
        kezek_client_destroy(client);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(says_hello_and_asks_nothing_before_the_welcome),
        cmocka_unit_test(follows_to_the_leader_at_once),
        cmocka_unit_test(follows_a_leader_that_changes_later),
        cmocka_unit_test(two_nodes_that_name_each_other_make_no_busy_loop),
        cmocka_unit_test(tries_every_endpoint_before_it_waits),
        cmocka_unit_test(waits_half_a_second_at_most),
        cmocka_unit_test(leaves_a_node_that_does_not_greet),
        cmocka_unit_test(a_long_way_gets_more_time_with_each_connection),
        cmocka_unit_test(a_short_timeout_leaves_time_for_the_second_endpoint),
        cmocka_unit_test(leaves_a_node_that_owes_an_answer_and_is_silent),
        cmocka_unit_test(a_busy_node_that_lives_is_not_left),
        cmocka_unit_test(any_byte_shows_that_a_node_is_alive),
        cmocka_unit_test(leaves_a_node_that_knows_no_leader_for_a_second),
        cmocka_unit_test(far_nodes_have_more_time_to_elect),
        cmocka_unit_test(stays_with_the_only_node_though_it_knows_no_leader),
        cmocka_unit_test(any_node_is_enough_when_asked_for),
        cmocka_unit_test(says_what_the_last_node_said),
        cmocka_unit_test(leaves_a_node_of_another_cluster),
        cmocka_unit_test(leaves_a_node_that_names_no_address),
        cmocka_unit_test(leaves_a_node_that_sends_no_frames),
        cmocka_unit_test(a_wrong_port_is_no_matter_of_trying_again),
        cmocka_unit_test(leaves_a_node_that_sends_what_only_clients_send),
        cmocka_unit_test(takes_a_welcome_byte_by_byte),
        cmocka_unit_test(endpoints_are_checked),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
