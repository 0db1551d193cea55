/* SPDX-License-Identifier: Apache-2.0 */
/* Damaged entries that no other node may have. If one is damaged on every node, all halt and name
 * it. A node that alone had it, uncommitted, has to be replaced. */
#include "tests/node/core/rotting.h"

#include <string.h>

/* ---- The end of the ledger ---- */

static void submit(unsigned count)
{
    for (uint64_t i = 0; i < count; i++) {
        struct kz_entry entry = kz_sim_application(900 + i, 900 + i);
        kz_sim_submit(&client, &entry);
    }
}

/* Stores COUNT entries on the leader alone, which goes down then. Returns: the first one's index.
 */
static uint64_t store_on_the_leader_alone(unsigned count)
{
    kz_sim_isolate(&sim, leader);
    uint64_t first = sim.nodes[leader].disk.last + 1;
    submit(count);
    kz_sim_run(&sim, 100);
    assert_int_equal(sim.nodes[leader].disk.last, first + count - 1);
    kz_sim_disconnect(&client);
    kz_sim_crash(&sim, leader);
    kz_sim_heal(&sim);
    return first;
}

/* It names the entry and the command. */
static void assert_to_be_replaced(uint64_t id, uint64_t index)
{
    char name[48];
    (void)snprintf(name, sizeof name, "entry %llu is damaged", (unsigned long long)index);
    assert_true(sim.nodes[id].halted);
    assert_non_null(strstr(sim.nodes[id].halt.text, name));
    assert_non_null(strstr(sim.nodes[id].halt.text, "the other nodes do not have it"));
    assert_non_null(strstr(sim.nodes[id].halt.text, "then run: kezek member "));
}

static void who_alone_had_a_damaged_entry_is_replaced(void **state)
{
    (void)state;
    begin(3, 31, 0);
    uint64_t first = store_on_the_leader_alone(10);
    kz_sim_rot(&sim, leader, first - 3, KZ_DAMAGE_ENTRY); /* committed: that one is repaired */
    kz_sim_rot(&sim, leader, first + 6, KZ_DAMAGE_ENTRY);
    kz_sim_start(&sim, leader);
    kz_sim_run(&sim, 3000);
    assert_to_be_replaced(leader, first + 6);
    assert_int_equal(kz_sim_figures(&sim, leader % 3 + 1).damaged, 0);
    assert_true(kz_sim_elect(&sim, 5000) != 0);
}

static void of_two_nodes_who_alone_had_it_is_replaced(void **state)
{
    (void)state;
    begin(2, 36, 0);
    uint64_t first = store_on_the_leader_alone(3);
    kz_sim_rot(&sim, leader, first, KZ_DAMAGE_ENTRY);
    kz_sim_start(&sim, leader);
    kz_sim_run(&sim, 3000);
    assert_to_be_replaced(leader, first);
}

/* A node that runs needs no copy of what the leader overwrites. */
static void a_damaged_entry_is_overwritten_like_any_other(void **state)
{
    (void)state;
    begin(3, 33, 300);
    kz_sim_isolate(&sim, leader);
    uint64_t first = sim.nodes[leader].disk.last + 1;
    submit(4);
    kz_sim_run(&sim, 100);
    kz_sim_disconnect(&client);
    kz_sim_rot(&sim, leader, first + 1, KZ_DAMAGE_ENTRY);
    assert_true(kz_sim_is_rotten(&sim, leader));
    kz_sim_run(&sim, 1000); /* the others have a leader */
    kz_sim_heal(&sim);
    assert_true(kz_sim_converge(&sim, 5000));
    assert_false(kz_sim_is_rotten(&sim, leader));
    assert_same_disks();
}

/* It is committed by the two that go down. The third one lacks it, and can not be elected. */
static void an_entry_that_one_lacks_and_one_may_have_is_waited_for(void **state)
{
    (void)state;
    begin(3, 34, 0);
    uint64_t behind = leader % 3 + 1;
    uint64_t other = behind % 3 + 1;
    kz_sim_crash(&sim, behind);
    submit(5);
    kz_sim_run(&sim, 50);
    uint64_t last = sim.nodes[leader].disk.last;
    assert_int_equal(sim.nodes[other].disk.last, last);
    kz_sim_disconnect(&client);
    kz_sim_crash(&sim, leader);
    kz_sim_crash(&sim, other);
    assert_true(sim.nodes[leader].disk.applied < last); /* it knows less than was told */
    kz_sim_rot(&sim, leader, last, KZ_DAMAGE_ENTRY);
    kz_sim_start(&sim, leader);
    kz_sim_start(&sim, behind);
    kz_sim_run(&sim, 20000);
    assert_int_equal(sim.nodes[leader].disk.last, last);
    assert_int_equal(kz_sim_figures(&sim, leader).damaged_index, last);
    kz_sim_start(&sim, other);
    assert_true(kz_sim_converge(&sim, 8000));
    assert_same_disks();
}

/* It may be committed: nobody is told to delete the last copies. */
static void lost_where_it_was_both_halt_and_name_it(void **state)
{
    (void)state;
    begin(3, 35, 0);
    uint64_t behind = leader % 3 + 1;
    uint64_t other = behind % 3 + 1;
    kz_sim_crash(&sim, behind);
    submit(5);
    kz_sim_run(&sim, 50);
    uint64_t last = sim.nodes[other].disk.last;
    kz_sim_disconnect(&client);
    kz_sim_crash(&sim, leader);
    kz_sim_crash(&sim, other);
    kz_sim_rot(&sim, leader, last, KZ_DAMAGE_ENTRY);
    kz_sim_rot(&sim, other, last, KZ_DAMAGE_ENTRY);
    kz_sim_start_all(&sim);
    kz_sim_run(&sim, 5000);
    assert_false(sim.nodes[behind].halted);
    assert_true(sim.nodes[leader].halted && sim.nodes[other].halted);
    assert_non_null(strstr(sim.nodes[leader].halt.text, "keep all directories"));
    assert_non_null(strstr(sim.nodes[other].halt.text, "keep all directories"));
}

/* ---- Damaged everywhere ---- */

static void assert_all_halted(uint64_t index)
{
    char name[32];
    snprintf(name, sizeof name, "entry %llu is damaged", (unsigned long long)index);
    for (uint64_t id = 1; id <= sim.options.nodes; id++) {
        assert_true(sim.nodes[id].halted);
        assert_non_null(strstr(sim.nodes[id].halt.text, name));
        assert_non_null(strstr(sim.nodes[id].halt.text, "on every node"));
    }
}

static void damaged_everywhere_at_the_start_all_halt_and_name_it(void **state)
{
    (void)state;
    begin(3, 16, 0);
    crash_all();
    kz_sim_rot(&sim, 1, MIDDLE, KZ_DAMAGE_ENTRY);
    kz_sim_rot(&sim, 2, MIDDLE, KZ_DAMAGE_ENTRY);
    kz_sim_rot(&sim, 3, MIDDLE, KZ_DAMAGE_ENTRY);
    kz_sim_start_all(&sim);
    kz_sim_run(&sim, 5000);
    assert_all_halted(MIDDLE);
}

/* The two that waited know at once that nobody has the entry, when the third asks for it; it has to
 * hear so from them, on connections that they dial. */
static void the_last_of_the_damaged_to_come_halts_too(void **state)
{
    (void)state;
    uint32_t dial[3];
    begin(3, 16, 0);
    crash_all();
    for (uint64_t id = 1; id <= 3; id++)
        kz_sim_rot(&sim, id, MIDDLE, KZ_DAMAGE_ENTRY);
    kz_sim_start(&sim, 1);
    kz_sim_start(&sim, 2);
    kz_sim_run(&sim, 3000);
    for (uint64_t id = 1; id <= 2; id++) {
        dial[id] = sim.nodes[id].dial_count;
        sim.nodes[id].dial_count = 0;
    }
    kz_sim_start(&sim, 3);
    kz_sim_run(&sim, 500);
    for (uint64_t id = 1; id <= 2; id++)
        sim.nodes[id].dial_count = dial[id];
    kz_sim_run(&sim, 5000);
    assert_all_halted(MIDDLE);
}

static void damaged_everywhere_while_serving_all_halt_and_name_it(void **state)
{
    (void)state;
    begin(3, 17, 300);
    crash_all();
    kz_sim_start_all(&sim);
    assert_true(kz_sim_elect(&sim, 5000) != 0);
    for (uint64_t id = 1; id <= 3; id++)
        kz_sim_rot(&sim, id, MIDDLE, KZ_DAMAGE_ENTRY);
    kz_sim_run(&sim, 5000);
    assert_all_halted(MIDDLE);
}

static void a_lone_node_halts_and_names_it(void **state)
{
    (void)state;
    begin(1, 18, 0);
    crash_all();
    kz_sim_rot(&sim, 1, MIDDLE, KZ_DAMAGE_ENTRY);
    kz_sim_start(&sim, 1);
    kz_sim_run(&sim, 2000);
    assert_all_halted(MIDDLE);
}

/* Its entries are whole, so it says how to make the results again. */
static void a_lone_node_without_results_tells_the_way_out(void **state)
{
    (void)state;
    begin(1, 18, 0);
    fill_a_block();
    crash_all();
    kz_sim_rot(&sim, 1, 1, KZ_DAMAGE_RESULTS);
    kz_sim_start(&sim, 1);
    kz_sim_run(&sim, 2000);
    assert_true(sim.nodes[1].halted);
    assert_non_null(strstr(sim.nodes[1].halt.text, "to recompute them"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(who_alone_had_a_damaged_entry_is_replaced, end),
        cmocka_unit_test_teardown(of_two_nodes_who_alone_had_it_is_replaced, end),
        cmocka_unit_test_teardown(a_damaged_entry_is_overwritten_like_any_other, end),
        cmocka_unit_test_teardown(an_entry_that_one_lacks_and_one_may_have_is_waited_for, end),
        cmocka_unit_test_teardown(lost_where_it_was_both_halt_and_name_it, end),
        cmocka_unit_test_teardown(damaged_everywhere_at_the_start_all_halt_and_name_it, end),
        cmocka_unit_test_teardown(the_last_of_the_damaged_to_come_halts_too, end),
        cmocka_unit_test_teardown(damaged_everywhere_while_serving_all_halt_and_name_it, end),
        cmocka_unit_test_teardown(a_lone_node_halts_and_names_it, end),
        cmocka_unit_test_teardown(a_lone_node_without_results_tells_the_way_out, end),
    };
    return cmocka_run_group_tests_name("lost", tests, NULL, NULL);
}
