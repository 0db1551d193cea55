/* SPDX-License-Identifier: Apache-2.0 */
/* Cancels watches, pages through a queue and reads refusals on the real node at the given endpoint.
 * The node must have no entries of clients yet. */
#include "tests/statemachine/base/testing.h"

#include <kezek/kezek_client.h>

#define CHILD_COUNT 25

static struct kezek_connection *connection;

static const struct kezek_outcome *apply(uint32_t territory, uint16_t birth_year, uint8_t child)
{
    struct kezek_command command = {
        sizeof command,     .type = "application", .territory = territory, .birth_year = birth_year,
        .kind = "ordinary", .category = "general", .child = {child}};
    return kezek_submit(connection, &command);
}

/* A slow node may lose the connection, but the entries of a cancelled watch must not. */
static void check_state(void *data, const struct kezek_state *state)
{
    (void)data;
    assert_null(strstr(state->text, "entries"));
    assert_null(strstr(state->text, "WATCH"));
}

static void follow(void *data, const struct kezek_entry *entries, uint32_t count)
{
    uint64_t *next_index = data;

    assert_non_null(entries);
    for (uint32_t i = 0; i < count; i++)
        assert_int_equal(entries[i].index, (*next_index)++);
}

static void watches_come_and_go_on_one_connection(void **state)
{
    struct kezek_command town = {sizeof town, .type = "territory", .territory = 1, .name = "Town",
                                 .utc_offset_minutes = 300};
    struct kezek_client *client = kezek_connection_client(connection);
    (void)state;

    uint64_t last_index = kezek_submit(connection, &town)->index;
    for (uint8_t child = 1; child <= CHILD_COUNT; child++) {
        uint64_t next_index = 1;
        assert_int_equal(kezek_client_watch(client, 1, follow, &next_index, NULL), KEZEK_OK);
        do
            kezek_connection_turn(connection, 10);
        while (child % 2 == 0 && next_index <= last_index);
        kezek_client_cancel(client, &next_index);
        uint64_t stopped_at = next_index;
        last_index = apply(1, 2021, child)->index;
        assert_int_not_equal(last_index, 0);
        assert_int_equal(next_index, stopped_at);
    }
}

static void a_queue_is_read_in_pages(void **state)
{
    struct kezek_question question = {sizeof question,    .what = KEZEK_ASK_QUEUE, .territory = 1,
                                      .birth_year = 2021, .kind = "ordinary",      .count = 5};
    unsigned total = 0;
    (void)state;

    for (question.first = 1; question.first != 0;) {
        const struct kezek_answer *answer = kezek_ask(connection, &question);
        assert_int_equal(answer->code, KEZEK_OK);
        assert_int_equal(answer->queue->count, 5);
        total += answer->queue->count;
        question.first = answer->next;
    }
    assert_int_equal(total, CHILD_COUNT);
}

static void refusals_are_explained(void **state)
{
    (void)state;
    assert_string_equal(apply(2, 2021, 1)->text, "there is no such territory");
    assert_non_null(strstr(apply(1, 2021, 1)->text, "has a live application"));
}

int main(int count, char **arguments)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(watches_come_and_go_on_one_connection),
        cmocka_unit_test(a_queue_is_read_in_pages),
        cmocka_unit_test(refusals_are_explained),
    };
    const struct kezek_options options = {
        sizeof options, .endpoints = count == 2 ? arguments[1] : "", .key_file = "",
        .timeout_ms = 60000, .on_state = check_state};

    connection = kezek_connect(&options, NULL);
    int failed_count = cmocka_run_group_tests(tests, NULL, NULL);
    kezek_disconnect(connection);
    return failed_count;
}
