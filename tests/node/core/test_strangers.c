/* SPDX-License-Identifier: Apache-2.0 */
/* Clients whose keys no actor has can not take the room of those who are known. */
#include "node/core/limits.h"
#include "tests/node/core/serving.h"

#define COUNT(table) (sizeof(table) / sizeof((table)[0]))

#define STRANGER 99 /* no actor has this number, or its key */
#define SAFE     90 /* an administrator whose key lies in a safe */

static void add_actor(uint32_t number, enum kz_role role)
{
    struct kz_entry entry = kz_sim_actor(number, number, role);
    entry.actor = number == SAFE ? 0 : SAFE;
    assert_int_equal(kz_sim_ask(&client, &entry).result, KZ_RESULT_OK);
}

/* Makes a cluster whose client is its first administrator. */
static void begin(uint32_t pending_max)
{
    serve(&(struct kz_sim_options){.seed = 4, .nodes = 3, .pending_max = pending_max});
    go_as(SAFE, false, leader);
    add_actor(SAFE, KZ_ADMINISTRATOR);
}

/* A leader that is cut off answers nobody. Strangers fill a quarter of what may wait. */
static void strangers_keep_nobody_out(void **state)
{
    (void)state;
    struct kz_answer answer;
    struct kz_sim_client stranger;
    struct kz_entry entry = kz_sim_application(1000, 1000);
    begin(32);
    kz_sim_connect_as(&sim, &stranger, leader, STRANGER, true);
    kz_sim_run(&sim, 10);
    kz_sim_isolate(&sim, leader);
    uint64_t tag = 0;
    for (unsigned i = 0; i < 9; i++)
        tag = kz_sim_submit(&stranger, &entry);
    assert_true(kz_sim_await(&stranger, tag, 50, &answer));
    assert_int_equal(answer.code, KZ_ANSWER_BUSY);
    entry.actor = SAFE;
    assert_false(kz_sim_await(&client, kz_sim_submit(&client, &entry), 50, &answer));
    kz_sim_disconnect(&stranger);
}

/* The same for the bytes of questions, which are up to 32 KB each. */
static void strangers_questions_keep_nobody_out(void **state)
{
    (void)state;
    static uint8_t numbers[8 * KZ_NUMBERS_MAX], frame[sizeof(numbers) + 64];
    static struct kz_sim_client strangers[KZ_PENDING_READS_SIZE / sizeof(numbers) / 2];
    struct kz_answer_header header;
    struct kz_reader content;
    const struct kz_query large = {
        .what = KZ_QUERY_POSITIONS, .count = KZ_NUMBERS_MAX, .numbers = numbers};
    const struct kz_query small = {.what = KZ_QUERY_APPLICATION, .number = 1};
    begin(0);
    for (size_t i = 0; i < COUNT(strangers); i++)
        kz_sim_connect_as(&sim, &strangers[i], leader, STRANGER, true);
    kz_sim_run(&sim, 10);
    kz_sim_isolate(&sim, leader);
    for (size_t i = 0; i < 2 * COUNT(strangers); i++) {
        struct kz_writer writer = kz_writer_init(frame, sizeof(frame));
        kz_query_encode(&writer, 1 + i, &large);
        kz_sim_send(&strangers[i / 2], &writer);
    }
    kz_sim_run(&sim, 10);
    uint64_t tag = kz_sim_query(&client, &small);
    assert_false(kz_sim_await_answer(&client, tag, 50, &header, &content));
    for (size_t i = 0; i < COUNT(strangers); i++)
        kz_sim_disconnect(&strangers[i]);
}

/* Nor do the changes that they ask for. */
static void strangers_changes_keep_no_operator_out(void **state)
{
    (void)state;
    struct kz_sim_client stranger;
    struct kz_changed changed;
    const struct kz_change change = {.what = KZ_CHANGE_REMOVE, .node = 9}; /* it holds already */
    begin(0);
    add_actor(KZ_OPERATOR, KZ_OPERATOR);
    go_as(KZ_OPERATOR, true, leader);
    kz_sim_connect_as(&sim, &stranger, leader, STRANGER, true);
    kz_sim_run(&sim, 10);
    kz_sim_isolate(&sim, leader);
    for (unsigned i = 0; i < 2 * KZ_CHANGES_MAX; i++) {
        kz_sim_change(&stranger, &change);
        kz_sim_run(&sim, 1);
    }
    uint64_t tag = kz_sim_change(&client, &change);
    assert_true(kz_sim_await_changed(&client, tag, 50, &changed));
    assert_int_equal(changed.code, KZ_ANSWER_APPLIED);
    kz_sim_disconnect(&stranger);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(strangers_keep_nobody_out, end),
        cmocka_unit_test_teardown(strangers_questions_keep_nobody_out, end),
        cmocka_unit_test_teardown(strangers_changes_keep_no_operator_out, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
