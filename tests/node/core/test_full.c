/* SPDX-License-Identifier: Apache-2.0 */
/* Full disks, full memory, a full ledger: what is refused then, and who leads. */
#include "tests/node/core/serving.h"

static int begin(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){.seed = 3, .nodes = 3});
    struct kz_entry territory = kz_sim_territory(1);
    if (kz_sim_ask(&client, &territory).result != KZ_RESULT_OK) return -1;
    kz_sim_run(&sim, 1000); /* the leader appends what it has to: a version, a digest */
    return 0;
}

static uint64_t other_than(uint64_t id)
{
    return id == 1 ? 2 : 1;
}

/* ---- Disk full ---- */

static void reads_are_answered(void)
{
    struct kz_query query = {.what = KZ_QUERY_APPLICATION, .number = 1};
    struct kz_answer_header header;
    struct kz_reader content;
    uint64_t tag = kz_sim_query(&client, &query);
    assert_true(kz_sim_await_answer(&client, tag, 3000, &header, &content));
    assert_int_equal(header.code, KZ_ANSWER_APPLIED);
}

static void ask_the_leader(void)
{
    leader = kz_sim_elect(&sim, 10000);
    assert_int_not_equal(leader, 0);
    go_to(leader);
}

static void a_write_that_found_no_room_waits_for_it(void **state)
{
    (void)state;
    struct kz_entry entry = kz_sim_application(10, 1);
    for (uint64_t id = 1; id <= 3; id++)
        sim.nodes[id].disk.full = true;
    kz_sim_submit(&client, &entry);
    kz_sim_run(&sim, 500);
    assert_true(kz_sim_figures(&sim, leader).disk_full);
    assert_false(kz_sim_leader(&sim) == 0);

    for (uint64_t id = 1; id <= 3; id++)
        sim.nodes[id].disk.full = false;
    kz_sim_run(&sim, 1000);
    ask_the_leader();
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_REPEATED);
}

static void a_leader_whose_disk_is_full_gives_way_to_one_that_has_room(void **state)
{
    (void)state;
    uint64_t full = leader;
    struct kz_entry entry = kz_sim_application(10, 1);
    sim.nodes[full].disk.low = true;
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
    kz_sim_run(&sim, 2000);
    ask_the_leader();
    assert_int_not_equal(leader, full);
    entry = kz_sim_application(11, 2);
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
    assert_true(kz_sim_converge(&sim, 3000));
}

static void a_leader_with_room_refuses_while_a_majority_has_none(void **state)
{
    (void)state;
    struct kz_entry entry = kz_sim_application(10, 1);
    uint64_t other = other_than(leader);
    uint64_t third = 6 - leader - other;
    sim.nodes[other].disk.low = true;
    sim.nodes[third].disk.low = true;
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
    kz_sim_run(&sim, 500);
    entry = kz_sim_application(11, 2);
    struct kz_answer answer = kz_sim_ask(&client, &entry);
    assert_int_equal(answer.code, KZ_ANSWER_UNAVAILABLE);
    assert_int_equal(answer.reason, KZ_REASON_DISK_FULL);
    assert_false(kz_sim_figures(&sim, leader).disk_full);

    sim.nodes[third].disk.low = false;
    kz_sim_run(&sim, 2000);
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
}

/* All disks are full: what is in flight is kept, elections and reads go on, new commands are
 * refused until one looks for room and finds it. */
static void full_disks_refuse_writes_alone(void **state)
{
    (void)state;
    struct kz_entry entry = kz_sim_application(10, 1);
    for (uint64_t id = 1; id <= 3; id++)
        sim.nodes[id].disk.low = true;
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
    for (int round = 0; round < 3; round++) {
        kz_sim_run(&sim, 5000); /* leaders give way until all are full */
        ask_the_leader();
        reads_are_answered();
        entry = kz_sim_application(11, 2);
        struct kz_answer answer = kz_sim_ask(&client, &entry);
        assert_int_equal(answer.code, KZ_ANSWER_UNAVAILABLE);
        assert_int_equal(answer.reason, KZ_REASON_DISK_FULL);
        assert_true(answer.retry_ms > 0);
        kz_sim_crash(&sim, leader);
        kz_sim_run(&sim, 5000);
        kz_sim_start(&sim, leader);
    }
    for (uint64_t id = 1; id <= 3; id++)
        sim.nodes[id].disk.low = false;
    kz_sim_run(&sim, 5000);
    ask_the_leader();
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_APPLIED);
    entry = kz_sim_application(10, 1);
    assert_int_equal(kz_sim_ask(&client, &entry).code, KZ_ANSWER_REPEATED);
    assert_true(kz_sim_converge(&sim, 3000));
}

/* Of five nodes, one follower's disk is full, and the leader loses two others. A needless election
 * would stop reads, because the next leader could not commit its first entry. */
static void a_blocked_leader_hands_over_only_if_another_reaches_a_quorum(void **state)
{
    enum { OTHERS_DEAD, SUCCESSOR_CUT_OFF_TOO, OTHERS_ALIVE };
    for (int kind = OTHERS_DEAD; kind <= OTHERS_ALIVE; kind++) {
        bool are_others_alive = kind == OTHERS_ALIVE;
        serve(&(struct kz_sim_options){.seed = 3, .nodes = 5});
        uint64_t blocked = leader;
        struct kz_entry entry = kz_sim_territory(1);
        sim.nodes[blocked % 5 + 1].disk.full = true;
        assert_int_equal(kz_sim_ask(&client, &entry).result, KZ_RESULT_OK);
        kz_sim_run(&sim, 3000);
        for (uint64_t i = 1; i <= 2; i++) {
            if (are_others_alive)
                kz_sim_cut(&sim, blocked, (blocked + i) % 5 + 1);
            else
                kz_sim_crash(&sim, (blocked + i) % 5 + 1);
        }
        if (kind == SUCCESSOR_CUT_OFF_TOO) kz_sim_cut(&sim, blocked % 5 + 1, (blocked + 3) % 5 + 1);
        kz_sim_run(&sim, 10000);
        ask_the_leader();
        assert_int_equal(leader != blocked, are_others_alive);
        reads_are_answered();
        entry = kz_sim_application(10, 1);
        assert_int_equal(kz_sim_ask(&client, &entry).code,
                         are_others_alive ? KZ_ANSWER_APPLIED : KZ_ANSWER_UNAVAILABLE);
        end(state);
    }
}

/* ---- Full memory ---- */

static struct kz_answer apply_and_see(uint64_t request)
{
    struct kz_entry entry = kz_sim_application(request, request);
    return kz_sim_ask(&client, &entry);
}

/* Starts three nodes whose states may take so many BYTES, by id, and asks the leader. */
static void serve_with_memory(uint64_t first, uint64_t second, uint64_t third)
{
    serve(&(struct kz_sim_options){
        .seed = 3, .nodes = 3, .state_bytes_max = {0, first, second, third}});
    kz_sim_run(&sim, 2000);
    ask_the_leader();
    struct kz_entry territory = kz_sim_territory(1);
    assert_int_equal(kz_sim_ask(&client, &territory).code, KZ_ANSWER_APPLIED);
    kz_sim_run(&sim, 2000);
    ask_the_leader();
}

static void full_memory_refuses_new_applications_alone(void **state)
{
    (void)state;
    serve_with_memory(0, 0, 0);
    struct kz_answer first = apply_and_see(10);
    assert_int_equal(first.code, KZ_ANSWER_APPLIED);
    uint64_t some = kz_sim_figures(&sim, leader).machine.bytes + 100000;
    for (uint64_t id = 1; id <= 3; id++) {
        kz_sim_crash(&sim, id);
        sim.options.state_bytes_max[id] = some;
    }
    kz_sim_start_all(&sim);
    ask_the_leader();

    struct kz_answer answer = {.code = KZ_ANSWER_APPLIED};
    uint64_t request = 11;
    for (; answer.code == KZ_ANSWER_APPLIED && request < 100000; request++)
        answer = apply_and_see(request);
    kz_sim_run(&sim, 5000); /* each leader gives way once, and then leads */
    ask_the_leader();
    answer = apply_and_see(request);
    assert_int_equal(answer.code, KZ_ANSWER_UNAVAILABLE);
    assert_int_equal(answer.reason, KZ_REASON_MEMORY_FULL);
    assert_true(kz_sim_figures(&sim, leader).memory_full);
    struct kz_health health;
    kz_core_health(sim.nodes[leader].core, &health);
    assert_false(health.ready);
    assert_memory_equal(health.text, "no applications: ", 17);
    assert_int_equal(apply_and_see(request).reason, KZ_REASON_MEMORY_FULL);

    assert_int_equal(apply_and_see(10).code, KZ_ANSWER_REPEATED);
    struct kz_entry entry = {.type = KZ_WITHDRAW, .application_only = {.application = first.index}};
    kz_sim_set_request(&entry, 200000);
    answer = kz_sim_ask(&client, &entry);
    assert_int_equal(answer.code, KZ_ANSWER_APPLIED);
    assert_int_equal(answer.result, KZ_RESULT_OK);
    reads_are_answered();
    end(state);
}

/* Each command's id is remembered, which takes memory. */
static void in_the_end_full_memory_refuses_everything(void **state)
{
    serve_with_memory(0, 0, 0);
    uint64_t almost = kz_sim_figures(&sim, leader).machine.bytes * 2 / 3 + 20000;
    for (uint64_t id = 1; id <= 3; id++) {
        kz_sim_crash(&sim, id);
        sim.options.state_bytes_max[id] = almost;
    }
    kz_sim_start_all(&sim);
    ask_the_leader();
    struct kz_entry entry = {.type = KZ_WITHDRAW, .application_only = {.application = 1}};
    struct kz_answer answer = {.code = KZ_ANSWER_APPLIED};
    for (uint64_t request = 1000; answer.code == KZ_ANSWER_APPLIED && request < 6000; request++) {
        kz_sim_set_request(&entry, request);
        answer = kz_sim_ask(&client, &entry);
    }
    assert_int_equal(answer.code, KZ_ANSWER_UNAVAILABLE);
    assert_int_equal(answer.reason, KZ_REASON_MEMORY_FULL);
    assert_true(kz_sim_figures(&sim, leader).machine.bytes < 2 * almost);
    reads_are_answered();
    end(state);
}

static void move_leadership_to(uint64_t node)
{
    struct kz_changed changed;
    const struct kz_change move = {.what = KZ_CHANGE_LEADER, .node = node};
    uint64_t tag = kz_sim_change(&client, &move);
    assert_true(kz_sim_await_changed(&client, tag, 5000, &changed));
}

static void a_node_with_little_memory_neither_leads_nor_stops_the_others(void **state)
{
    (void)state;
    serve_with_memory(1, 0, 0);
    for (uint64_t request = 10; request < 13; request++) { /* whenever it comes to lead */
        assert_int_not_equal(leader, 1);
        assert_true(kz_sim_figures(&sim, 1).memory_full);
        assert_int_equal(apply_and_see(request).code, KZ_ANSWER_APPLIED);
        move_leadership_to(1);
        kz_sim_run(&sim, 10000);
        ask_the_leader();
    }

    end(state);
    serve_with_memory(1, 1, 0); /* one alone is no majority */
    move_leadership_to(3);
    ask_the_leader();
    assert_int_equal(leader, 3);
    assert_false(kz_sim_figures(&sim, 3).memory_full);
    assert_int_equal(apply_and_see(10).reason, KZ_REASON_MEMORY_FULL);
    end(state);
}

/* ---- The ledger's end ---- */

static void a_ledger_near_its_end_warns_at_half_of_it_and_then_takes_nothing_more(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){.seed = 3, .nodes = 3, .entries_max = 60});
    struct kz_entry territory = kz_sim_territory(1);
    struct kz_answer answer = kz_sim_ask(&client, &territory);
    uint64_t request = 100;
    for (; answer.code == KZ_ANSWER_APPLIED && request < 300; request++) {
        struct kz_core_metrics figures = kz_sim_figures(&sim, leader);
        assert_int_equal(figures.ledger_large, figures.last_index > 30);
        struct kz_entry entry = kz_sim_application(request, request);
        answer = kz_sim_ask(&client, &entry);
    }
    assert_int_equal(answer.code, KZ_ANSWER_UNAVAILABLE);
    assert_int_equal(answer.reason, KZ_REASON_LEDGER_FULL);
    assert_int_equal(kz_sim_figures(&sim, leader).last_index, 60);
    reads_are_answered();
    end(state);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_write_that_found_no_room_waits_for_it, begin, end),
        cmocka_unit_test_setup_teardown(a_leader_whose_disk_is_full_gives_way_to_one_that_has_room,
                                        begin, end),
        cmocka_unit_test_setup_teardown(a_leader_with_room_refuses_while_a_majority_has_none, begin,
                                        end),
        cmocka_unit_test_setup_teardown(full_disks_refuse_writes_alone, begin, end),
        cmocka_unit_test(a_blocked_leader_hands_over_only_if_another_reaches_a_quorum),
        cmocka_unit_test(full_memory_refuses_new_applications_alone),
        cmocka_unit_test(in_the_end_full_memory_refuses_everything),
        cmocka_unit_test(a_node_with_little_memory_neither_leads_nor_stops_the_others),
        cmocka_unit_test(a_ledger_near_its_end_warns_at_half_of_it_and_then_takes_nothing_more),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
