/* SPDX-License-Identifier: Apache-2.0 */
/* The estimate of the cluster's time, with a node that missed a forward step of the clocks. */
#include "client/services/shared/cluster_clock.h"
#include "tests/statemachine/base/testing.h"

#define NOW_MS   INT64_C(1800000000000)
#define HOUR_MS  INT64_C(3600000)
#define AHEAD_MS (NOW_MS + 55 * 24 * HOUR_MS)

static uv_loop_t loop;
static kezek_answer_callback pending;

/* These two functions replace the library's. */
enum kezek_code kezek_client_ask(struct kezek_client *client, const struct kezek_question *question,
                                 kezek_answer_callback callback, void *data,
                                 struct kezek_error *error)
{
    (void)client, (void)question, (void)data, (void)error;
    pending = callback;
    return KEZEK_OK;
}

void kezek_client_cancel(struct kezek_client *client, const void *data)
{
    (void)client, (void)data;
}

/* Answers the next query as a node that knows the clock of a standby, and of a voter if PEER_MS is
 * not 0. */
static void respond(struct kz_cluster_clock *clock, int64_t own_ms, int64_t peer_ms)
{
    const struct kezek_member all[] = {{.id = 1, .role = "voter", .clock_ms = own_ms},
                                       {.id = 2, .role = "voter", .clock_ms = peer_ms},
                                       {.id = 3, .role = "voter"},
                                       {.id = 4, .role = "standby", .clock_ms = own_ms}};
    const struct kezek_members members = {.node = 1, .count = 4, .members = all};

    (void)uv_run(&loop, UV_RUN_DEFAULT);
    pending(clock, &(struct kezek_answer){.code = KEZEK_OK, .members = &members});
}

static void a_step_counts_only_from_a_node_that_knows_the_clocks_of_a_quorum(void **state)
{
    (void)state;
    assert_int_equal(uv_loop_init(&loop), 0);
    struct kz_cluster_clock *clock = kz_cluster_clock_open(&loop, NULL);

    respond(clock, AHEAD_MS, 0);
    assert_true(kz_cluster_clock_is_known(clock));
    assert_int_equal(kz_cluster_clock_reached(clock, 7), 7);
    respond(clock, NOW_MS, NOW_MS);
    respond(clock, AHEAD_MS, 0);
    assert_in_range(kz_cluster_clock_now(clock, 7), NOW_MS, NOW_MS + HOUR_MS);
    assert_in_range(kz_cluster_clock_reached(clock, 7), NOW_MS, NOW_MS + HOUR_MS);
    respond(clock, AHEAD_MS, AHEAD_MS);
    assert_in_range(kz_cluster_clock_reached(clock, 7), AHEAD_MS, AHEAD_MS + HOUR_MS);

    kz_cluster_clock_close(clock);
    (void)uv_run(&loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&loop), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_step_counts_only_from_a_node_that_knows_the_clocks_of_a_quorum),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
