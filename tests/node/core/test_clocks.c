/* SPDX-License-Identifier: Apache-2.0 */
/* The clock's guard in whole nodes: a minority's clock moves nothing, a majority's no more than a
 * day; and the clock's own entries. */
#include "node/core/state.h"
#include "tests/node/core/serving.h"

#include <string.h>

#define HOUR_MS   INT64_C(3600000)
#define UNHELD_MS (HOUR_MS / 6) /* A step that needs no confirmation (see test_clock_steps.c). */

static int begin(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){.seed = 11, .nodes = 3, .clock_confirm_ms = 2000});
    struct kz_entry entry = kz_sim_territory(1);
    kz_sim_ask(&client, &entry);
    return 0;
}

static int64_t ledger_time(void)
{
    return kz_sim_figures(&sim, kz_sim_leader(&sim)).ledger_time;
}

/* Compares what a node says of clocks with what the test did to them, half a minute ago or less. */
static void shows(int64_t said_ms, int64_t done_ms)
{
    assert_true(said_ms > done_ms - 30000 && said_ms < done_ms + 30000);
}

static void a_leader_whose_clock_jumps_stamps_nothing_and_hands_over(void **state)
{
    (void)state;
    sim.nodes[leader].clock_off_ms = UNHELD_MS;
    kz_sim_run(&sim, 20);
    struct kz_entry entry = kz_sim_application(10, 1);
    struct kz_answer answer = kz_sim_ask(&client, &entry);
    assert_int_equal(answer.code, KZ_ANSWER_UNAVAILABLE);
    assert_int_equal(answer.reason, KZ_REASON_CLOCK);

    kz_sim_run(&sim, 3000);
    uint64_t next = kz_sim_leader(&sim);
    assert_int_not_equal(next, leader);
    assert_int_equal(kz_sim_figures(&sim, next).clock_trouble, KZ_REASON_NONE);
    go_to(next);
    answer = kz_sim_ask(&client, &entry);
    assert_int_equal(answer.code, KZ_ANSWER_APPLIED);
    assert_true(answer.time < KZ_SIM_WALL_MS + UNHELD_MS);
}

static void a_jump_while_the_ledger_is_read_is_noticed(void **state)
{
    (void)state;
    uint64_t slow = leader == 1 ? 2 : 1;
    const struct kz_change change = {.what = KZ_CHANGE_LEADER, .node = slow};
    struct kz_changed changed;
    kz_sim_run(&sim, 500);
    kz_sim_crash(&sim, slow);
    sim.nodes[slow].disk.slow_ms = 1500;
    kz_sim_start(&sim, slow);
    kz_sim_run(&sim, 1400); /* it has measured the others' clocks */
    sim.nodes[slow].clock_off_ms = UNHELD_MS;
    for (int i = 0; i < 1000 && kz_sim_figures(&sim, slow).leader == 0; i++)
        kz_sim_run(&sim, 1);
    sim.nodes[slow].disk.slow_ms = 0;
    assert_true(kz_sim_await_changed(&client, kz_sim_change(&client, &change), 2000, &changed));
    assert_int_equal(changed.code, KZ_ANSWER_APPLIED);

    go_to(slow);
    for (uint64_t i = 0; i < 20; i++) {
        struct kz_entry entry = kz_sim_application(10 + i, 1 + i);
        assert_int_not_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
    }
}

static void a_follower_whose_clock_is_wrong_moves_nothing(void **state)
{
    (void)state;
    uint64_t wrong = leader == 1 ? 2 : 1;
    sim.nodes[wrong].clock_off_ms = -500 * HOUR_MS;
    kz_sim_run(&sim, 3000);
    struct kz_entry entry = kz_sim_application(10, 1);
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
    assert_true(ledger_time() >= KZ_SIM_WALL_MS);

    kz_sim_run(&sim, 12000);
    for (uint64_t id = 1; id <= 3; id++) {
        assert_int_equal(sim.nodes[id].core->clock_off.is_logged, id == wrong);
        shows(kz_sim_figures(&sim, id).clock_off_ms, id == wrong ? -500 * HOUR_MS : 0);
        shows(kz_sim_figures(&sim, id).ledger_ahead_ms, 0);
    }
    sim.nodes[wrong].clock_off_ms = 0;
    kz_sim_run(&sim, 3000);
    shows(kz_sim_figures(&sim, wrong).clock_off_ms, 0);
}

/* A majority is a day behind: it stamps, and the right clock looks wrong. */
static void a_majority_that_is_behind_is_told_by_all(void **state)
{
    (void)state;
    for (uint64_t id = 1; id <= 3; id++)
        if (id != leader) sim.nodes[id].clock_off_ms = -24 * HOUR_MS;
    kz_sim_run(&sim, 20000);
    for (uint64_t id = 1; id <= 3; id++) {
        shows(kz_sim_figures(&sim, id).clock_off_ms, id == leader ? 24 * HOUR_MS : 0);
        shows(kz_sim_figures(&sim, id).ledger_ahead_ms, 24 * HOUR_MS);
        assert_true(sim.nodes[id].core->ledger_ahead.is_logged);
    }
}

static void run_with_clocks_off(int64_t off_ms, bool restarts)
{
    for (uint64_t id = 1; id <= 3; id++) {
        if (restarts) kz_sim_crash(&sim, id);
        sim.nodes[id].clock_off_ms = off_ms;
    }
    if (restarts) kz_sim_start_all(&sim);
    kz_sim_run(&sim, 15000);
    go_to(kz_sim_elect(&sim, 5000));
}

/* However the clocks went ahead, and however they were set right. */
static void a_ledger_that_is_ahead_of_the_clocks_is_told_until_they_reach_it(void **state)
{
    for (unsigned way = 0; way < 4; way++) {
        end(state);
        begin(state);
        run_with_clocks_off(12 * HOUR_MS, (way & 1) != 0);
        struct kz_entry entry = kz_sim_application(10, 1);
        assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
        shows(kz_sim_figures(&sim, 1).ledger_ahead_ms, 0);

        run_with_clocks_off(0, (way & 2) != 0);
        entry = kz_sim_application(11, 2);
        assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
        for (uint64_t id = 1; id <= 3; id++) {
            shows(kz_sim_figures(&sim, id).ledger_ahead_ms, 12 * HOUR_MS);
            assert_non_null(strstr(sim.nodes[id].last_error, "ledger_ahead by_s=43"));
        }
        run_with_clocks_off(13 * HOUR_MS, false); /* twelve hours later */
        shows(kz_sim_figures(&sim, 1).ledger_ahead_ms, 0);
    }
}

static void two_wrong_clocks_of_three_stop_the_right_one(void **state)
{
    (void)state;
    for (uint64_t id = 1; id <= 3; id++)
        if (id != leader) sim.nodes[id].clock_off_ms = (int64_t)id * HOUR_MS;
    kz_sim_run(&sim, 4000);
    struct kz_entry entry = kz_sim_application(10, 1);
    go_to(kz_sim_leader(&sim));
    struct kz_answer answer = kz_sim_ask(&client, &entry);
    assert_int_equal(answer.code, KZ_ANSWER_UNAVAILABLE);
    assert_int_equal(answer.reason, KZ_REASON_CLOCK);
}

/* The leader's memory fails: it takes a time of next year for that of its last entry. */
static void a_leader_that_sends_an_entry_of_next_year_is_refused_and_replaced(void **state)
{
    (void)state;
    kz_sim_run(&sim, 500);
    sim.nodes[leader].core->stamped = KZ_SIM_WALL_MS + 365 * 24 * HOUR_MS;
    struct kz_entry entry = kz_sim_application(10, 1);
    kz_sim_submit(&client, &entry);

    uint64_t next = leader;
    for (int ms = 0; ms < 3000 && next == leader; ms++) {
        kz_sim_run(&sim, 1);
        next = kz_sim_leader(&sim);
    }
    assert_int_not_equal(next, leader);
    assert_non_null(strstr(sim.nodes[leader].last_error, "24 hours ahead of"));
    assert_true(kz_sim_converge(&sim, 5000));
    assert_true(ledger_time() < KZ_SIM_WALL_MS + HOUR_MS);
    go_to(kz_sim_elect(&sim, 2000));
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
}

static void a_small_correction_of_a_clock_passes(void **state)
{
    (void)state;
    sim.nodes[leader].clock_off_ms = 2000; /* more than a second: measured again, then trusted */
    kz_sim_run(&sim, 500);
    struct kz_entry entry = kz_sim_application(10, 1);
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
    assert_int_equal(kz_sim_leader(&sim), leader);
}

static void a_clock_that_goes_back_does_not_take_the_ledger_along(void **state)
{
    (void)state;
    int64_t before = ledger_time();
    for (uint64_t id = 1; id <= 3; id++)
        sim.nodes[id].clock_off_ms = -2 * HOUR_MS;
    kz_sim_run(&sim, 3000);
    leader = kz_sim_elect(&sim, 3000);
    go_to(leader);
    struct kz_entry entry = kz_sim_application(10, 1);
    struct kz_answer answer = kz_sim_ask(&client, &entry);
    assert_int_equal(answer.code, KZ_ANSWER_APPLIED);
    assert_true(answer.time >= before && answer.time < before + 60000);
}

static void restart_after_a_weekend(void)
{
    kz_sim_run(&sim, 500);
    for (uint64_t id = 1; id <= 3; id++) {
        kz_sim_crash(&sim, id);
        sim.nodes[id].clock_off_ms = 72 * HOUR_MS;
    }
    kz_sim_start_all(&sim);
    kz_sim_run(&sim, 3000);
    leader = kz_sim_leader(&sim);
    assert_int_not_equal(leader, 0);
    go_to(leader);
}

static struct kz_changed change(const struct kz_change *wanted)
{
    struct kz_changed changed;
    assert_true(kz_sim_await_changed(&client, kz_sim_change(&client, wanted), 2000, &changed));
    return changed;
}

static void after_a_weekend_all_nodes_say_what_to_type(void **state)
{
    (void)state;
    restart_after_a_weekend();
    struct kz_entry entry = kz_sim_application(10, 1);
    struct kz_answer answer = kz_sim_ask(&client, &entry);
    assert_int_equal(answer.code, KZ_ANSWER_UNAVAILABLE);
    assert_int_equal(answer.reason, KZ_REASON_CLOCK_STEP);
    for (uint64_t id = 1; id <= 3; id++) {
        assert_int_equal(kz_sim_figures(&sim, id).clock_trouble, KZ_REASON_CLOCK_STEP);
        assert_non_null(strstr(sim.nodes[id].last_error, "kezek clock accept"));
    }
}

static void accepting_the_clock_once_is_enough_for_every_later_leader(void **state)
{
    (void)state;
    restart_after_a_weekend();
    struct kz_changed changed = change(&(struct kz_change){.what = KZ_CHANGE_CLOCK});
    assert_int_equal(changed.code, KZ_ANSWER_APPLIED);
    assert_true(changed.index > 0);

    uint64_t next = leader == 1 ? 2 : 1;
    changed = change(&(struct kz_change){.what = KZ_CHANGE_LEADER, .node = next});
    assert_int_equal(changed.code, KZ_ANSWER_APPLIED);
    assert_int_equal(kz_sim_elect(&sim, 2000), next);
    go_to(next);
    struct kz_entry entry = kz_sim_application(10, 1);
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
    changed = change(&(struct kz_change){.what = KZ_CHANGE_CLOCK});
    assert_int_equal(changed.code, KZ_ANSWER_APPLIED);
    assert_int_equal(changed.index, 0); /* nothing was left to accept */
}

/* The first entry after a weekend reaches a follower just when its clock is set right. */
static void a_clock_that_is_set_right_refuses_no_leader(void **state)
{
    for (unsigned delay_ms = 0; delay_ms < 10; delay_ms++) {
        end(state);
        begin(state);
        restart_after_a_weekend();
        uint64_t follower = leader == 1 ? 2 : 1;
        sim.nodes[follower].clock_off_ms += 240 * HOUR_MS;
        kz_sim_run(&sim, 3000);
        kz_sim_change(&client, &(struct kz_change){.what = KZ_CHANGE_CLOCK});
        kz_sim_run(&sim, delay_ms);
        sim.nodes[follower].clock_off_ms -= 240 * HOUR_MS;
        kz_sim_run(&sim, 500);
        assert_null(strstr(sim.nodes[leader].last_error, "24 hours ahead of"));
    }
}

static void members_and_leader_change_without_a_clock(void **state)
{
    (void)state;
    restart_after_a_weekend();
    int64_t before = ledger_time();
    const struct kz_change removal = {.what = KZ_CHANGE_REMOVE, .node = leader == 1 ? 2 : 1};
    assert_int_equal(change(&removal).code, KZ_ANSWER_APPLIED);
    assert_int_equal(ledger_time(), before);
}

static void synchronized_clocks_of_a_majority_need_no_person(void **state)
{
    (void)state;
    restart_after_a_weekend();
    struct kz_entry entry = kz_sim_application(10, 1);
    kz_sim_synchronize(&sim, 1);
    kz_sim_run(&sim, 3000);
    assert_int_equal(kz_sim_ask(&client, &entry).reason, KZ_REASON_CLOCK_STEP);
    kz_sim_synchronize(&sim, 2);
    kz_sim_run(&sim, 3000);
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
}

static void a_demonstration_runs_through_its_days(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){.seed = 11, .nodes = 3, .demo_rate = 2000});
    struct kz_entry entry = kz_sim_territory(1);
    kz_sim_ask(&client, &entry);
    kz_sim_run(&sim, 3 * 24 * 3600 * 1000 / 2000); /* three days of its own */

    unsigned publishes = 0;
    unsigned mornings = 0;
    const struct kz_sim_disk *disk = &sim.nodes[leader].disk;
    for (uint64_t i = 0; i < disk->applied; i++) {
        enum kz_entry_type type = kz_record_type(disk->entries[i].record);
        if (disk->results[i] != KZ_RESULT_OK) continue;
        publishes += type == KZ_PUBLISH;
        mornings += type == KZ_MORNING;
    }
    assert_true(publishes >= 3 && publishes <= 4);
    assert_true(mornings >= 3 && mornings <= 4);
}

/* The disks need hours of the clock's time for a write, and an election needs days. */
static void a_fast_clock_makes_no_morning_or_evening_late(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){
        .seed = 11, .nodes = 3, .disk_ms = 60, .demo_rate = 100000, .waits_for_schedule = true});
    for (uint32_t number = 1; number <= 20; number++) { /* Commands follow each new territory. */
        struct kz_entry entry = kz_sim_territory(number);
        entry.territory.territory = number;
        kz_sim_submit(&client, &entry);
        for (uint64_t i = 100 * number; i < 100 * number + 20; i++) {
            entry = kz_sim_application(i, i);
            kz_sim_submit(&client, &entry);
            kz_sim_run(&sim, 10);
        }
    }
    const struct kz_entry places[] = {
        {KZ_KINDERGARTEN, .kindergarten = {1, 1, {"Sun", 3}, true}},
        {KZ_VACANCY, .places = {.kindergarten = 1, .birth_year = 2021, .places = 1}},
    };
    kz_sim_submit(&client, &places[0]);
    assert_int_equal(kz_sim_ask(&client, &places[1]).result, KZ_RESULT_OK);
    kz_sim_crash(&sim, leader);
    kz_sim_run(&sim, 6000);

    const struct kz_sim_disk *disk = &sim.nodes[kz_sim_leader(&sim)].disk;
    int64_t created[21] = {};
    int32_t mornings[21] = {};
    unsigned grants = 0;
    struct kz_entry entry = {};
    for (uint64_t i = 0; i < disk->applied; i++) {
        assert_int_equal(kz_record_decode(disk->entries[i].record, disk->entries[i].size, &entry),
                         KZ_OK);
        if (entry.type == KZ_TERRITORY) created[entry.territory.territory] = entry.time;
        grants +=
            entry.type == KZ_GRANT && (entry.time + 5 * HOUR_MS) % (24 * HOUR_MS) == 7 * HOUR_MS;
        if (entry.type != KZ_MORNING && entry.type != KZ_PUBLISH) continue;
        int64_t hour = entry.type == KZ_MORNING ? 7 : 18;
        int64_t due = (entry.clock.date * INT64_C(24) + hour - 5) * HOUR_MS;
        uint32_t number = entry.clock.territory;
        assert_int_equal(entry.time, due > created[number] ? due : created[number]);
        if (entry.type != KZ_MORNING) continue;
        if (mornings[number] != 0) assert_int_equal(entry.clock.date, mornings[number] + 1);
        mornings[number] = entry.clock.date;
    }
    assert_int_equal(grants, 1);
    assert_true(entry.time > kz_sim_wall(&sim, 0) - 24 * HOUR_MS);
}

static bool ends_with_the_clocks(const struct kz_sim_disk *disk)
{
    return kz_type_is_clock(kz_record_type(disk->entries[disk->last - 1].record));
}

/* A leader that is cut off appends many entries, and behind them what the clock makes due; the
 * others go on without them, and it leads again. */
static void the_clocks_entries_lost_with_a_leadership_delay_no_later_ones(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){.seed = 11, .nodes = 3, .demo_rate = 4 * 86400});
    struct kz_entry entry = kz_sim_territory(1);
    kz_sim_ask(&client, &entry);
    kz_sim_run(&sim, 200); /* a day of its own is 250 ms */
    const struct kz_sim_disk *disk = &sim.nodes[leader].disk;
    uint64_t kept = disk->last;
    kz_sim_isolate(&sim, leader);
    for (uint64_t i = 0; i < 100; i++) {
        entry = kz_sim_application(10 + i, 1 + i);
        kz_sim_submit(&client, &entry);
    }
    for (int ms = 0; ms < 1000 && (disk->last < kept + 100 || !ends_with_the_clocks(disk)); ms++)
        kz_sim_run(&sim, 1);
    uint64_t lost = disk->last;
    assert_true(lost > kept + 100 && ends_with_the_clocks(disk));
    kz_sim_run(&sim, 1000);
    kz_sim_heal(&sim);
    kz_sim_run(&sim, 500);

    const struct kz_change back = {.what = KZ_CHANGE_LEADER, .node = leader};
    struct kz_changed changed;
    go_to(kz_sim_leader(&sim));
    assert_true(kz_sim_await_changed(&client, kz_sim_change(&client, &back), 2000, &changed));
    assert_int_equal(changed.code, KZ_ANSWER_APPLIED);
    uint64_t first = disk->last;
    unsigned due = 0;
    kz_sim_run(&sim, 1000); /* four days of its own */
    for (uint64_t i = first; i < disk->last; i++)
        due += kz_type_is_clock(kz_record_type(disk->entries[i].record));
    assert_int_equal(kz_sim_leader(&sim), leader);
    assert_true(disk->last < lost && due >= 7);
}

static void what_the_clock_makes_due_is_appended_once(void **state)
{
    (void)state;
    kz_sim_run(&sim, 5000);
    unsigned refused = 0;
    const struct kz_sim_disk *disk = &sim.nodes[leader].disk;
    for (uint64_t i = 0; i < disk->applied; i++)
        refused += kz_type_is_clock(kz_record_type(disk->entries[i].record)) &&
                   disk->results[i] != KZ_RESULT_OK;
    assert_int_equal(refused, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_leader_whose_clock_jumps_stamps_nothing_and_hands_over,
                                        begin, end),
        cmocka_unit_test_setup_teardown(a_jump_while_the_ledger_is_read_is_noticed, begin, end),
        cmocka_unit_test_setup_teardown(a_follower_whose_clock_is_wrong_moves_nothing, begin, end),
        cmocka_unit_test_setup_teardown(a_majority_that_is_behind_is_told_by_all, begin, end),
        cmocka_unit_test_setup_teardown(
            a_ledger_that_is_ahead_of_the_clocks_is_told_until_they_reach_it, begin, end),
        cmocka_unit_test_setup_teardown(two_wrong_clocks_of_three_stop_the_right_one, begin, end),
        cmocka_unit_test_setup_teardown(
            a_leader_that_sends_an_entry_of_next_year_is_refused_and_replaced, begin, end),
        cmocka_unit_test_setup_teardown(a_clock_that_is_set_right_refuses_no_leader, begin, end),
        cmocka_unit_test_setup_teardown(a_small_correction_of_a_clock_passes, begin, end),
        cmocka_unit_test_setup_teardown(a_clock_that_goes_back_does_not_take_the_ledger_along,
                                        begin, end),
        cmocka_unit_test_setup_teardown(after_a_weekend_all_nodes_say_what_to_type, begin, end),
        cmocka_unit_test_setup_teardown(accepting_the_clock_once_is_enough_for_every_later_leader,
                                        begin, end),
        cmocka_unit_test_setup_teardown(members_and_leader_change_without_a_clock, begin, end),
        cmocka_unit_test_setup_teardown(synchronized_clocks_of_a_majority_need_no_person, begin,
                                        end),
        cmocka_unit_test_teardown(a_demonstration_runs_through_its_days, end),
        cmocka_unit_test_teardown(a_fast_clock_makes_no_morning_or_evening_late, end),
        cmocka_unit_test_teardown(the_clocks_entries_lost_with_a_leadership_delay_no_later_ones,
                                  end),
        cmocka_unit_test_setup_teardown(what_the_clock_makes_due_is_appended_once, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
