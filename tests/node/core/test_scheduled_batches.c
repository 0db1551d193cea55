/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the sizes of the batches of scheduled entries, and the pauses between them. */
#include "node/core/limits.h"
#include "node/core/state.h"
#include "tests/node/core/serving.h"

#define TERRITORY_COUNT 5000 /* Each has a `publish` entry due at the same hour. */
#define DAY_MS          4000 /* The length of a day on the demonstration clock. */
#define REQUEST_BASE    100

static void add_territories(void)
{
    for (uint32_t number = 1; number <= TERRITORY_COUNT; number++) {
        struct kz_entry entry = kz_sim_territory(REQUEST_BASE + number);
        entry.territory.territory = number;
        uint64_t tag = kz_sim_submit(&client, &entry);
        struct kz_answer answer;
        if (number % 100 == 0) assert_true(kz_sim_await(&client, tag, 1000, &answer));
    }
}

/* Starts three nodes, and adds FIRST_MS and SECOND_MS to the round trips to the two followers. */
static void serve_at(uint32_t first_ms, uint32_t second_ms)
{
    serve(&(struct kz_sim_options){.seed = 3, .nodes = 3, .demo_rate = 86400 * 1000 / DAY_MS});
    kz_sim_place(&sim, leader % 3 + 1, 0, first_ms);
    kz_sim_place(&sim, (leader + 1) % 3 + 1, 0, second_ms);
    kz_sim_run(&sim, 10000); /* The nodes measure one round trip per second. */
    assert_int_equal(kz_sim_leader(&sim), leader);
    add_territories();
}

static unsigned paused_ms; /* The time that the leader paused during largest_batch(). */

/* Runs for a day, and returns the largest number of scheduled entries that were in flight. */
static uint64_t largest_batch(void)
{
    uint64_t largest = 0;
    paused_ms = 0;
    for (unsigned ms = 0; ms < DAY_MS; ms++) {
        kz_sim_run(&sim, 1);
        const struct kz_core *core = sim.nodes[leader].core;
        paused_ms += core->scheduled.may_be_due && core->scheduled.last_index <= core->applied;
        if (core->scheduled.last_index > core->applied + largest)
            largest = core->scheduled.last_index - core->applied;
    }
    return largest;
}

static void a_near_quorum_gets_the_smallest_batches(void **state)
{
    (void)state;
    serve_at(0, 80);
    assert_in_range(largest_batch(), KZ_SCHEDULED_BATCH_MIN / 2, KZ_SCHEDULED_BATCH_MIN - 1);
}

static void batches_grow_with_the_distance_to_the_quorum(void **state)
{
    (void)state;
    serve_at(20, 80);
    assert_in_range(largest_batch(), 20 * KZ_SCHEDULED_PER_MS, 25 * KZ_SCHEDULED_PER_MS);
}

static void a_lost_near_follower_leaves_the_largest_batches(void **state)
{
    (void)state;
    serve_at(0, 80);
    kz_sim_crash(&sim, leader % 3 + 1);
    assert_int_equal(largest_batch(), KZ_SCHEDULED_BATCH_MAX);
    assert_int_equal(paused_ms, 0);
}

/* Runs until the leader has applied its next batch, and returns the pause that follows it. */
static uint64_t pause_after_batch(void)
{
    const struct kz_core *core = sim.nodes[leader].core;
    while (core->scheduled.last_index <= core->applied)
        kz_sim_run(&sim, 1);
    uint64_t last = core->scheduled.last_index;
    while (core->applied < last)
        kz_sim_run(&sim, 1);
    uint64_t applied_ms = sim.now_ms;
    while (core->scheduled.last_index == last && core->scheduled.may_be_due)
        kz_sim_run(&sim, 1);
    return sim.now_ms - applied_ms;
}

static void only_the_first_seconds_of_each_series_are_paced(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){.seed = 3, .nodes = 1, .demo_rate = 86400 * 1000 / DAY_MS});
    struct kz_core *core = sim.nodes[leader].core;
    const struct kz_entry town = kz_sim_territory(1);
    assert_int_equal(kz_sim_ask(&client, &town).code, KZ_ANSWER_APPLIED);
    assert_int_equal(pause_after_batch(), 0);

    add_territories();
    while (!kz_scheduled_entries_is_idle(core))
        kz_sim_run(&sim, 1);
    sim.nodes[leader].disk.slow_ms = 2 * KZ_SCHEDULED_PAUSE_MS_MAX;
    assert_int_equal(pause_after_batch(), KZ_SCHEDULED_PAUSE_MS_MAX);
    assert_int_equal(core->scheduled.last_index - core->applied, KZ_SCHEDULED_BATCH_MIN / 2);
    core->scheduled.paced_until_ms -= KZ_SCHEDULED_PACED_MS; /* As if that time had passed. */
    assert_int_equal(pause_after_batch(), 0);
    assert_int_equal(core->scheduled.last_index - core->applied, KZ_SCHEDULED_BATCH_MIN);

    sim.nodes[leader].disk.slow_ms = 0;
    while (!kz_scheduled_entries_is_idle(core))
        kz_sim_run(&sim, 1);
    assert_in_range(pause_after_batch(), 1, KZ_SCHEDULED_PAUSE_MS_MAX - 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(a_near_quorum_gets_the_smallest_batches, end),
        cmocka_unit_test_teardown(batches_grow_with_the_distance_to_the_quorum, end),
        cmocka_unit_test_teardown(a_lost_near_follower_leaves_the_largest_batches, end),
        cmocka_unit_test_teardown(only_the_first_seconds_of_each_series_are_paced, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
