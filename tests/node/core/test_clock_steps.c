/* SPDX-License-Identifier: Apache-2.0 */
/* Forward steps of the clocks, and unsynchronized clocks after a boot, in whole nodes. */
#include "node/core/state.h"
#include "tests/node/core/serving.h"

#include <string.h>

#define MINUTE_MS  INT64_C(60000)
#define HOUR_MS    (60 * MINUTE_MS)
#define DAY_MS     (24 * HOUR_MS)
#define CONFIRM_MS 20000 /* Tests with one node use the default of five minutes instead. */

static uint64_t last_number = 10;

static void begin_with(unsigned nodes)
{
    serve(&(struct kz_sim_options){
        .seed = 11, .nodes = nodes, .clock_confirm_ms = nodes == 1 ? 0 : CONFIRM_MS});
    for (uint64_t id = 1; id <= nodes; id++)
        kz_sim_synchronize(&sim, id);
    struct kz_entry entry = kz_sim_territory(1);
    kz_sim_ask(&client, &entry);
    kz_sim_run(&sim, 1000);
}

static int begin_one(void **state)
{
    (void)state;
    begin_with(1);
    return 0;
}

static int begin_three(void **state)
{
    (void)state;
    begin_with(3);
    return 0;
}

static void set_clocks(int64_t off_ms)
{
    for (uint64_t id = 1; id <= sim.options.nodes; id++)
        sim.nodes[id].clock_off_ms = off_ms;
    kz_sim_run(&sim, 100);
}

static struct kz_answer apply(void)
{
    leader = kz_sim_leader(&sim);
    assert_int_not_equal(leader, 0);
    go_to(leader);
    last_number++;
    struct kz_entry entry = kz_sim_application(last_number, last_number);
    return kz_sim_ask(&client, &entry);
}

/* Asserts that an application succeeds at once, and is dated OFF_MS after the true time. */
#define assert_dated(off_ms)                                                 \
    do {                                                                     \
        const struct kz_answer dated = apply();                              \
        assert_int_equal(dated.code, KZ_ANSWER_APPLIED);                     \
        assert_in_range(dated.time, kz_sim_wall(&sim, 0) + (off_ms) - 10000, \
                        kz_sim_wall(&sim, 0) + (off_ms) + 1000);             \
    } while (0)

static struct kz_changed change(enum kz_change_what what, uint64_t node)
{
    const struct kz_change wanted = {.what = what, .node = node};
    struct kz_changed changed;
    (void)kz_sim_elect(&sim, 5000); /* It does not count a leader that waits after a boot. */
    go_to(kz_sim_leader(&sim));
    assert_true(kz_sim_await_changed(&client, kz_sim_change(&client, &wanted), 2000, &changed));
    return changed;
}

static void restart(uint64_t id)
{
    if (sim.nodes[id].core != NULL) kz_sim_crash(&sim, id);
    kz_sim_start(&sim, id);
    kz_sim_run(&sim, 2000);
}

static void a_step_that_returns_leaves_no_trace_across_elections(void **state)
{
    static const int64_t steps_ms[] = {16 * MINUTE_MS, 5 * HOUR_MS, 55 * DAY_MS};
    (void)state;
    for (unsigned i = 0; i < 3; i++) {
        set_clocks(steps_ms[i]);
        assert_dated(0);
        uint64_t former = leader;
        kz_sim_crash(&sim, former);
        kz_sim_run(&sim, 2000);
        assert_dated(0);
        const struct kz_core_metrics metrics = kz_sim_figures(&sim, leader);
        assert_in_range(metrics.clock_held_ms, steps_ms[i] - 1000, steps_ms[i] + 1000);
        assert_false(metrics.is_due);
        set_clocks(0);
        restart(former);
        assert_dated(0);
        assert_int_equal(kz_sim_figures(&sim, leader).clock_held_ms, 0);
    }
}

/* This is also what a resumed machine sees. */
static void a_step_takes_effect_after_five_minutes(void **state)
{
    (void)state;
    set_clocks(5 * HOUR_MS);
    kz_sim_run(&sim, 5 * MINUTE_MS - 2000);
    assert_dated(0);
    kz_sim_run(&sim, 2000);
    assert_dated(5 * HOUR_MS);
}

static void a_second_step_needs_its_own_confirmation(void **state)
{
    (void)state;
    set_clocks(HOUR_MS);
    kz_sim_run(&sim, CONFIRM_MS - 2000);
    set_clocks(55 * DAY_MS);
    kz_sim_run(&sim, CONFIRM_MS - 2000);
    assert_dated(0);
    kz_sim_run(&sim, 4000);
    assert_dated(55 * DAY_MS);
}

static void a_confirmed_step_of_days_still_needs_synchronized_clocks(void **state)
{
    (void)state;
    for (uint64_t id = 1; id <= 3; id++)
        sim.nodes[id].core->clock.own.synchronized = false;
    set_clocks(55 * DAY_MS);
    kz_sim_run(&sim, CONFIRM_MS - 1000);
    assert_dated(0);
    kz_sim_run(&sim, 3000);
    assert_int_equal(apply().reason, KZ_REASON_CLOCK_STEP);
    set_clocks(0);
    assert_dated(0);
}

static void small_steps_do_not_add_up(void **state)
{
    (void)state;
    for (int64_t count = 1; count <= 30; count++) {
        set_clocks(count * 10 * MINUTE_MS);
        assert_dated(10 * MINUTE_MS);
    }
}

static void the_return_from_a_backward_step_needs_no_confirmation(void **state)
{
    (void)state;
    kz_sim_run(&sim, MINUTE_MS); /* The last entry's time is no substitute for the true time. */
    set_clocks(-4000 * DAY_MS);
    set_clocks(0);
    assert_dated(0);
    set_clocks(-4000 * DAY_MS);
    set_clocks(55 * DAY_MS);
    assert_dated(0);
}

static void nodes_that_step_one_by_one_keep_their_leader_and_pace(void **state)
{
    (void)state;
    uint64_t first = leader;
    for (unsigned i = 0; i < 6; i++) {
        sim.nodes[1 + (first - 1 + i) % 3].clock_off_ms = i < 3 ? 55 * DAY_MS : 0;
        for (unsigned j = 0; j < 5; j++) {
            kz_sim_run(&sim, 500);
            assert_dated(0);
        }
    }
    assert_int_equal(leader, first);
}

static void a_step_takes_effect_when_a_majority_has_confirmed_it(void **state)
{
    (void)state;
    for (unsigned i = 0; i < 3; i++) {
        sim.nodes[1 + (leader - 1 + i) % 3].clock_off_ms = 5 * HOUR_MS;
        kz_sim_run(&sim, 5000);
    }
    kz_sim_run(&sim, CONFIRM_MS - 12000);
    assert_dated(0);
    kz_sim_run(&sim, 4000);
    assert_dated(5 * HOUR_MS);
}

static void a_step_of_the_leader_alone_never_takes_effect(void **state)
{
    (void)state;
    uint64_t first = leader;
    sim.nodes[first].clock_off_ms = 5 * HOUR_MS;
    kz_sim_run(&sim, 2000);
    assert_int_equal(change(KZ_CHANGE_CLOCK, 0).reason, KZ_REASON_CLOCK);
    assert_dated(0);
    kz_sim_run(&sim, CONFIRM_MS + 2000);
    assert_dated(0);
    assert_int_not_equal(leader, first);
}

/* The node's clock steps to the time that the others have had all along. */
static void one_resumed_node_of_three_does_not_lag(void **state)
{
    (void)state;
    uint64_t resumed = leader;
    for (uint64_t id = 1; id <= 3; id++)
        if (id != resumed) sim.nodes[id].clock_off_ms = 5 * HOUR_MS;
    kz_sim_isolate(&sim, resumed);
    kz_sim_run(&sim, CONFIRM_MS + 2000);
    sim.nodes[resumed].clock_off_ms = 5 * HOUR_MS;
    kz_sim_heal(&sim);
    kz_sim_run(&sim, 3000);
    assert_int_equal(change(KZ_CHANGE_LEADER, resumed).code, KZ_ANSWER_APPLIED);
    kz_sim_run(&sim, 100);
    assert_dated(5 * HOUR_MS);
}

static void accepting_a_step_once_is_enough_for_every_node(void **state)
{
    (void)state;
    set_clocks(55 * DAY_MS);
    kz_sim_run(&sim, 2000);
    assert_true(change(KZ_CHANGE_CLOCK, 0).index > 0);
    kz_sim_run(&sim, 500);
    for (uint64_t id = 1; id <= 3; id++)
        assert_int_equal(sim.nodes[id].core->clock.own.held_ms, 0);
    kz_sim_crash(&sim, leader);
    kz_sim_run(&sim, 12000);
    assert_dated(55 * DAY_MS);
}

static void a_restart_does_not_confirm_a_step(void **state)
{
    (void)state;
    set_clocks(55 * DAY_MS);
    for (uint64_t id = 1; id <= sim.options.nodes; id++)
        restart(id);
    assert_dated(0);
    set_clocks(0);
    assert_dated(0);
}

static void a_node_that_missed_the_step_leads_at_the_former_pace(void **state)
{
    (void)state;
    uint64_t late = 1 + leader % 3;
    kz_sim_crash(&sim, late);
    set_clocks(55 * DAY_MS);
    restart(late);
    assert_int_equal(change(KZ_CHANGE_LEADER, late).code, KZ_ANSWER_APPLIED);
    kz_sim_crash(&sim, 1 + late % 3);
    kz_sim_run(&sim, 5000);
    assert_dated(0);
    assert_int_equal(leader, late);
}

static void a_restart_with_a_later_clock_needs_no_confirmation(void **state)
{
    (void)state;
    kz_sim_crash(&sim, 1);
    set_clocks(5 * HOUR_MS);
    restart(1);
    assert_dated(5 * HOUR_MS);
}

/* Boots all machines, one every few seconds, with unsynchronized clocks. */
static void boot(int64_t off_ms)
{
    assert_dated(0);
    for (uint64_t id = 1; id <= sim.options.nodes; id++) {
        kz_sim_crash(&sim, id);
        sim.nodes[id].synchronized = false;
    }
    set_clocks(off_ms);
    for (uint64_t id = 1; id <= sim.options.nodes; id++)
        restart(id);
}

/* Asserts that the leader refuses an application, and that no node reports a failure. */
static void assert_waits(void)
{
    int64_t last = kz_sim_figures(&sim, 1).ledger_time;
    assert_int_equal(apply().reason, KZ_REASON_CLOCK_STEP);
    for (uint64_t id = 1; id <= sim.options.nodes; id++) {
        const struct kz_core_metrics metrics = kz_sim_figures(&sim, id);
        assert_true(metrics.waits_after_boot && metrics.serves && !metrics.is_due);
        assert_int_equal(metrics.ledger_time, last);
        assert_null(strstr(sim.nodes[id].last_error, "clock_"));
    }
}

/* The time server answers, and sets the clocks a moment later. */
static void synchronize_at(int64_t off_ms)
{
    for (uint64_t id = 1; id <= sim.options.nodes; id++)
        kz_sim_synchronize(&sim, id);
    kz_sim_run(&sim, 500);
    set_clocks(off_ms);
    kz_sim_run(&sim, 3000);
}

/* The clocks are right, ahead, behind, and back in 1970. */
static void after_a_boot_writes_wait_for_synchronization(void **state)
{
    const int64_t offs_ms[] = {8 * HOUR_MS, 21 * HOUR_MS, -HOUR_MS, -KZ_SIM_WALL_MS};
    for (unsigned i = 0; i < 8; i++) {
        begin_with(i < 4 ? 1 : 3);
        boot(offs_ms[i % 4]);
        assert_waits();
        synchronize_at(8 * HOUR_MS);
        assert_dated(8 * HOUR_MS);
        end(state);
    }
}

static void clocks_that_differ_after_a_boot_are_no_failure(void **state)
{
    (void)state;
    boot(8 * HOUR_MS);
    for (uint64_t id = 1; id <= 3; id++)
        sim.nodes[id].clock_off_ms += (int64_t)id * MINUTE_MS;
    kz_sim_run(&sim, 3000);
    assert_waits();
}

static void without_a_time_server_the_wait_ends_after_three_minutes(void **state)
{
    (void)state;
    boot(8 * HOUR_MS);
    kz_sim_run(&sim, 3 * MINUTE_MS - 4000);
    assert_waits();
    kz_sim_run(&sim, 4000);
    assert_dated(8 * HOUR_MS);

    kz_sim_crash(&sim, 1); /* The next restart does not wait. */
    set_clocks(16 * HOUR_MS);
    restart(1);
    assert_dated(16 * HOUR_MS);
}

static void a_boot_after_days_is_reported_and_follows_the_time_server(void **state)
{
    (void)state;
    boot(3 * DAY_MS);
    assert_int_equal(apply().reason, KZ_REASON_CLOCK_STEP);
    assert_false(kz_sim_figures(&sim, 1).waits_after_boot);
    assert_non_null(strstr(sim.nodes[1].last_error, "clock_step"));
    kz_sim_synchronize(&sim, 1);
    kz_sim_run(&sim, 100);
    assert_int_equal(apply().reason, KZ_REASON_CLOCK_STEP);
    assert_true(kz_sim_figures(&sim, 1).waits_after_boot); /* No operator is needed any more. */
    synchronize_at(5 * DAY_MS);
    assert_dated(5 * DAY_MS);
}

/* A later correction belongs to the boot, so it is not held back like a step. */
static void a_boot_soon_after_an_entry_refuses_nothing_until_the_clock_moves(void **state)
{
    (void)state;
    boot(14 * MINUTE_MS);
    assert_dated(14 * MINUTE_MS);
    set_clocks(5 * HOUR_MS);
    kz_sim_run(&sim, 2000);
    assert_waits();
    synchronize_at(5 * HOUR_MS);
    assert_dated(5 * HOUR_MS);
}

static void accepting_the_clocks_ends_the_wait(void **state)
{
    for (unsigned i = 0; i < 4; i++) {
        begin_with(i < 2 ? 1 : 3);
        boot(i % 2 == 0 ? 8 * HOUR_MS : -HOUR_MS);
        assert_true(change(KZ_CHANGE_CLOCK, 0).index > 0);
        if (i % 2 == 0) assert_dated(8 * HOUR_MS);
        assert_int_equal(apply().code, KZ_ANSWER_APPLIED);
        end(state);
    }
}

/* The last entry is hours old, so only the other nodes can confirm a node's clock. */
static void a_rolling_reboot_of_a_quiet_cluster_stops_no_writes(void **state)
{
    (void)state;
    set_clocks(5 * HOUR_MS);
    kz_sim_run(&sim, CONFIRM_MS + 2000);
    for (uint64_t i = 0; i < 3; i++) {
        assert_true(kz_sim_figures(&sim, leader).ledger_time < kz_sim_wall(&sim, 0) + HOUR_MS);
        uint64_t id = 1 + (leader + i) % 3; /* The leader is the last one. */
        sim.nodes[id].synchronized = false;
        restart(id);
    }
    assert_dated(5 * HOUR_MS);
}

static void a_booting_leader_hands_over_to_nodes_that_know_the_time(void **state)
{
    (void)state;
    uint64_t wrong = 1 + leader % 3;
    kz_sim_crash(&sim, wrong);
    sim.nodes[wrong].synchronized = false;
    sim.nodes[wrong].clock_off_ms = 5 * HOUR_MS;
    restart(wrong);
    assert_int_equal(change(KZ_CHANGE_LEADER, wrong).code, KZ_ANSWER_APPLIED);
    kz_sim_run(&sim, 3000);
    assert_dated(0);
}

static void a_power_cut_during_a_held_step_backdates_nothing(void **state)
{
    (void)state;
    set_clocks(5 * HOUR_MS);
    kz_sim_crash(&sim, 1);
    sim.nodes[1].synchronized = false;
    sim.nodes[1].clock_record.held_origin_ms -= DAY_MS; /* The machine had run for a day. */
    restart(1);
    assert_waits();
    synchronize_at(5 * HOUR_MS);
    assert_dated(5 * HOUR_MS);
}

/* Returns the index of the leader's first entry of TYPE after the index FROM, or 0. */
static uint64_t find_entry(enum kz_entry_type type, uint64_t from)
{
    const struct kz_sim_disk *disk = &sim.nodes[leader].disk;
    for (uint64_t i = from; i < disk->last; i++)
        if (kz_record_type(disk->entries[i].record) == type) return i + 1;
    return 0;
}

/* Sets the clocks to 5 seconds before the next entry of TYPE, and returns their offset. */
static int64_t approach(enum kz_entry_type type)
{
    const struct kz_machine *machine = sim.nodes[leader].core->machine;
    struct kz_hours hours = kz_machine_next_hours(machine, 1, kz_machine_time(machine));
    int64_t off_ms =
        (type == KZ_MORNING ? hours.morning : hours.evening) - 7000 - kz_sim_wall(&sim, 0);
    set_clocks(off_ms);
    kz_sim_run(&sim, 2000);
    assert_true(change(KZ_CHANGE_CLOCK, 0).index > 0);
    kz_sim_run(&sim, 200);
    return off_ms;
}

/* The step is true, or it is undone. In both cases, the entry precedes the next command. */
static void no_morning_or_evening_is_written_while_a_step_is_held(void **state)
{
    for (unsigned i = 0; i < 8; i++) {
        enum kz_entry_type type = i % 2 == 0 ? KZ_MORNING : KZ_PUBLISH;
        int64_t step_ms = i % 4 < 2 ? 3 * HOUR_MS : 0;
        begin_with(i < 4 ? 1 : 3);
        int64_t off_ms = approach(type);
        uint64_t before = sim.nodes[leader].disk.last;
        set_clocks(off_ms + 3 * HOUR_MS);
        kz_sim_run(&sim, 10000);
        assert_dated(off_ms);
        assert_int_equal(find_entry(type, before), 0);
        assert_true(sim.nodes[leader].wake_ms > sim.now_ms);

        if (step_ms > 0)
            assert_true(change(KZ_CHANGE_CLOCK, 0).index > 0);
        else
            set_clocks(off_ms);
        struct kz_answer next = apply();
        assert_in_range(find_entry(type, before), 1, next.index - 1);
        assert_true(next.time > kz_sim_wall(&sim, 0) + off_ms + step_ms - 10000);
        end(state);
    }
}

static void a_morning_waits_for_a_step_that_the_leader_has_yet_to_make(void **state)
{
    (void)state;
    int64_t off_ms = approach(KZ_MORNING);
    uint64_t before = sim.nodes[leader].disk.last;
    sim.nodes[1 + leader % 3].clock_off_ms += 3 * HOUR_MS;
    sim.nodes[1 + (leader + 1) % 3].clock_off_ms += 3 * HOUR_MS;
    kz_sim_run(&sim, 10000);
    assert_dated(off_ms);
    assert_int_equal(find_entry(KZ_MORNING, before), 0);

    sim.nodes[1 + leader % 3].clock_off_ms = off_ms; /* One wrong clock delays nothing. */
    kz_sim_run(&sim, 3000);
    assert_int_not_equal(find_entry(KZ_MORNING, before), 0);
}

/* The clock is synchronized before the node starts, and the recorded origin is still plausible. */
static void a_boot_during_a_held_step_backdates_no_morning(void **state)
{
    (void)state;
    int64_t off_ms = approach(KZ_MORNING);
    uint64_t before = sim.nodes[1].disk.last;
    set_clocks(off_ms + 3 * HOUR_MS);
    kz_sim_crash(&sim, 1);
    sim.nodes[1].clock_record.held_origin_ms += MINUTE_MS;
    restart(1);
    assert_int_equal(find_entry(KZ_MORNING, before), 0);
    kz_sim_run(&sim, 5 * MINUTE_MS);
    assert_int_not_equal(find_entry(KZ_MORNING, before), 0);
}

#define ONE(test)   cmocka_unit_test_setup_teardown(test, begin_one, end)
#define THREE(test) cmocka_unit_test_setup_teardown(test, begin_three, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(a_step_that_returns_leaves_no_trace_across_elections),
        ONE(a_step_takes_effect_after_five_minutes),
        THREE(a_second_step_needs_its_own_confirmation),
        THREE(a_confirmed_step_of_days_still_needs_synchronized_clocks),
        THREE(small_steps_do_not_add_up),
        ONE(the_return_from_a_backward_step_needs_no_confirmation),
        THREE(nodes_that_step_one_by_one_keep_their_leader_and_pace),
        THREE(a_step_takes_effect_when_a_majority_has_confirmed_it),
        THREE(a_step_of_the_leader_alone_never_takes_effect),
        THREE(one_resumed_node_of_three_does_not_lag),
        THREE(accepting_a_step_once_is_enough_for_every_node),
        ONE(a_restart_does_not_confirm_a_step),
        THREE(a_restart_does_not_confirm_a_step),
        THREE(a_node_that_missed_the_step_leads_at_the_former_pace),
        ONE(a_restart_with_a_later_clock_needs_no_confirmation),
        cmocka_unit_test(after_a_boot_writes_wait_for_synchronization),
        THREE(clocks_that_differ_after_a_boot_are_no_failure),
        ONE(without_a_time_server_the_wait_ends_after_three_minutes),
        ONE(a_boot_after_days_is_reported_and_follows_the_time_server),
        ONE(a_boot_soon_after_an_entry_refuses_nothing_until_the_clock_moves),
        THREE(a_boot_soon_after_an_entry_refuses_nothing_until_the_clock_moves),
        cmocka_unit_test(accepting_the_clocks_ends_the_wait),
        THREE(a_rolling_reboot_of_a_quiet_cluster_stops_no_writes),
        THREE(a_booting_leader_hands_over_to_nodes_that_know_the_time),
        ONE(a_power_cut_during_a_held_step_backdates_nothing),
        cmocka_unit_test(no_morning_or_evening_is_written_while_a_step_is_held),
        THREE(a_morning_waits_for_a_step_that_the_leader_has_yet_to_make),
        ONE(a_boot_during_a_held_step_backdates_no_morning),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
