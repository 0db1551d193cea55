/* SPDX-License-Identifier: Apache-2.0 */
/* Disks that stop responding, disks that are merely slow, and links that work in one direction. */
#include "node/core/limits.h"
#include "node/core/state.h"
#include "tests/node/core/serving.h"

#include <string.h>

#define FAILOVER_MS 5000
#define RECOVERY_MS 3000

static uint64_t requests;

static int begin(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){.seed = 5,
                                   .nodes = 3,
                                   .election_ms = 300,
                                   .scrub_pass_ms = 200,
                                   .lead[1] = KZ_LEAD_PREFER});
    struct kz_entry territory = kz_sim_territory(++requests);
    kz_sim_run(&sim, 3000);
    go_to(1);
    return kz_sim_ask(&client, &territory).code == KZ_ANSWER_APPLIED ? 0 : -1;
}

static void stall(uint64_t id, enum kz_disk_operation operation)
{
    sim.nodes[id].disk.stalled_until_ms[operation] = UINT64_MAX;
}

static void resume(uint64_t id)
{
    memset(sim.nodes[id].disk.stalled_until_ms, 0, sizeof sim.nodes[id].disk.stalled_until_ms);
}

static void assert_health(uint64_t id, bool is_ready, const char *text)
{
    struct kz_health health;
    kz_core_health(sim.nodes[id].core, &health);
    if (health.ready != is_ready || strstr(health.text, text) == NULL)
        fail_msg("node %d reports \"%s\" instead of \"%s\"", (int)id, health.text, text);
}

static uint64_t submit(void)
{
    requests++;
    struct kz_entry entry = kz_sim_application(requests, requests);
    return kz_sim_submit(&client, &entry);
}

static void assert_answer(enum kz_answer_code code, uint64_t limit_ms)
{
    struct kz_answer answer;
    assert_true(kz_sim_await(&client, submit(), limit_ms, &answer));
    assert_int_equal(answer.code, code);
}

static void assert_replaced(uint64_t old)
{
    kz_sim_run(&sim, FAILOVER_MS - 100);
    assert_int_not_equal(kz_sim_leader(&sim), 0);
    assert_int_not_equal(kz_sim_leader(&sim), old);
    go_to(kz_sim_leader(&sim));
    assert_answer(KZ_ANSWER_APPLIED, 100);
}

/* Node 1 is the preferred leader, so only its disk keeps it from leading. */
static void assert_node_1_waits_for_its_disk(const char *operation)
{
    assert_replaced(1);
    uint64_t term = kz_sim_figures(&sim, 2).term;
    kz_sim_run(&sim, 20000);
    assert_int_equal(kz_sim_figures(&sim, 2).term, term);
    assert_health(1, false, operation);
    assert_health(2, true, "ready");
    assert_true(kz_sim_figures(&sim, 1).disk_stalled);
    assert_non_null(strstr(sim.nodes[1].last_error, "disk_stalled"));
    resume(1);
    kz_sim_run(&sim, RECOVERY_MS);
    assert_health(1, true, "the leader is node 1");
}

static void an_idle_leader_with_a_stalled_write_is_replaced(void **state)
{
    (void)state;
    kz_sim_run(&sim, 2 * KZ_CHECKPOINT_DELAY_MS);
    stall(1, KZ_DISK_WRITE);
    assert_node_1_waits_for_its_disk("a write to the ledger has not finished");
}

static void a_leader_with_a_stalled_read_is_replaced(void **state)
{
    (void)state;
    stall(1, KZ_DISK_READ);
    assert_node_1_waits_for_its_disk("a read of the ledger has not finished");
}

static void a_node_with_a_stalled_vote_does_not_lead(void **state)
{
    (void)state;
    stall(1, KZ_DISK_VOTE);
    kz_sim_isolate(&sim, 1);
    kz_sim_run(&sim, 1500);
    kz_sim_heal(&sim);
    assert_node_1_waits_for_its_disk("the write of its vote has not finished");
}

static void a_vote_that_is_not_durable_elects_nobody(void **state)
{
    (void)state;
    stall(2, KZ_DISK_VOTE);
    kz_sim_crash(&sim, 1);
    for (int i = 0; i < 100; i++) {
        kz_sim_run(&sim, 50);
        assert_int_equal(kz_sim_leader(&sim), 0);
    }
    resume(2);
    assert_int_not_equal(kz_sim_elect(&sim, 20000), 0);
}

static void a_stalled_leader_releases_its_waiting_clients(void **state)
{
    (void)state;
    stall(1, KZ_DISK_WRITE);
    assert_answer(KZ_ANSWER_UNKNOWN, RECOVERY_MS);
    assert_answer(KZ_ANSWER_UNAVAILABLE, 100);
}

static void a_second_stall_is_noticed_as_quickly_as_the_first(void **state)
{
    (void)state;
    stall(2, KZ_DISK_WRITE);
    kz_sim_run(&sim, 20000);
    resume(2);
    stall(1, KZ_DISK_WRITE);
    assert_replaced(1);
}

static void a_stalled_node_stays_unready_when_another_is_lost(void **state)
{
    (void)state;
    stall(2, KZ_DISK_WRITE);
    kz_sim_run(&sim, FAILOVER_MS);
    kz_sim_crash(&sim, 3);
    kz_sim_run(&sim, 2000);
    assert_health(2, false, "stalled: ");
    assert_health(1, false, "the disk does not respond on node 2; node 3 does not answer");
}

static void no_node_is_ready_when_all_disks_stall(void **state)
{
    (void)state;
    for (uint64_t id = 1; id <= 3; id++)
        stall(id, KZ_DISK_WRITE);
    kz_sim_run(&sim, KZ_DISK_STALL_MS_MAX + 2 * KZ_DISK_PROBE_MS);
    for (uint64_t id = 1; id <= 3; id++)
        assert_health(id, false, "stalled: ");
}

static void the_only_node_refuses_commands_until_its_disk_responds(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){.seed = 5, .nodes = 1});
    stall(1, KZ_DISK_WRITE);
    kz_sim_run(&sim, KZ_DISK_STALL_MS_MAX + 2 * KZ_DISK_PROBE_MS);
    assert_health(1, false, "stalled: ");
    assert_answer(KZ_ANSWER_UNAVAILABLE, 100);
    resume(1);
    kz_sim_run(&sim, RECOVERY_MS);
    assert_answer(KZ_ANSWER_APPLIED, 100);
}

static void changes_that_would_rely_on_a_stalled_node_are_refused(void **state)
{
    (void)state;
    const struct kz_change changes[] = {{.what = KZ_CHANGE_REMOVE, .node = 3},
                                        {.what = KZ_CHANGE_LEADER, .node = 2}};
    stall(2, KZ_DISK_WRITE);
    kz_sim_run(&sim, FAILOVER_MS);
    for (size_t i = 0; i < 2; i++) {
        static const char why[] = "node 2's disk does not respond";
        struct kz_changed changed;
        assert_true(
            kz_sim_await_changed(&client, kz_sim_change(&client, &changes[i]), 1000, &changed));
        assert_non_null(memmem(changed.message.bytes, changed.message.size, why, strlen(why)));
    }
}

/* The vote requests of a chosen successor depose even a leader that works. */
static void a_successor_that_hears_nothing_disrupts_only_one_term(void **state)
{
    (void)state;
    kz_sim_change(&client, &(struct kz_change){.what = KZ_CHANGE_LEADER, .node = 2});
    for (int ms = 0; ms < 1000 && kz_sim_figures(&sim, 2).role != KZ_CANDIDATE; ms++)
        kz_sim_run(&sim, 1);
    assert_int_equal(kz_sim_figures(&sim, 2).role, KZ_CANDIDATE);
    kz_sim_block(&sim, 1, 2, 60000);
    kz_sim_block(&sim, 3, 2, 60000);
    assert_replaced(2);
    uint64_t term = kz_sim_figures(&sim, 1).term;
    kz_sim_run(&sim, 20000);
    assert_int_equal(kz_sim_figures(&sim, 1).term, term);
    assert_in_range(kz_sim_figures(&sim, 2).term, 1, term);
}

static void a_leader_that_hears_nothing_is_replaced(void **state)
{
    for (uint64_t phase_ms = 0; phase_ms < KZ_CLOCK_PERIOD_MS; phase_ms += 100) {
        assert_int_equal(begin(state), 0);
        kz_sim_run(&sim, phase_ms);
        sim.held[2][1] = sim.held[3][1] = true;
        assert_replaced(1);
        end(state);
    }
}

static void slow_down_all(unsigned delay_ms)
{
    for (uint64_t id = 1; id <= 3; id++)
        sim.nodes[id].disk.slow_ms = delay_ms;
}

static void slow_disks_on_all_nodes_cause_no_election(void **state)
{
    for (unsigned delay_ms = 700; delay_ms < 10000; delay_ms *= 3) {
        assert_int_equal(begin(state), 0);
        uint64_t term = kz_sim_figures(&sim, 1).term;
        slow_down_all(delay_ms);
        for (int i = 0; i < 200; i++) { /* The entries leave no pause for a heartbeat. */
            submit();
            kz_sim_run(&sim, 10);
        }
        assert_answer(KZ_ANSWER_APPLIED, 2 * delay_ms);
        assert_answer(KZ_ANSWER_APPLIED, 2 * delay_ms);
        assert_int_equal(kz_sim_figures(&sim, 1).term, term);
        end(state);
    }
}

static void nodes_with_slow_disks_elect_a_leader(void **state)
{
    for (unsigned delay_ms = 1000; delay_ms <= 6000; delay_ms += 1000) {
        assert_int_equal(begin(state), 0);
        slow_down_all(delay_ms);
        kz_sim_run(&sim, 15000);
        assert_int_equal(kz_sim_leader(&sim), 1);
        uint64_t term = kz_sim_figures(&sim, 1).term;
        kz_sim_isolate(&sim, 1);
        kz_sim_run(&sim, 10000 + 10 * delay_ms);
        assert_in_range(kz_sim_leader(&sim), 2, 3);
        assert_in_range(kz_sim_figures(&sim, 2).term, term + 1, term + 3);
        end(state);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(an_idle_leader_with_a_stalled_write_is_replaced, begin,
                                        end),
        cmocka_unit_test_setup_teardown(a_leader_with_a_stalled_read_is_replaced, begin, end),
        cmocka_unit_test_setup_teardown(a_node_with_a_stalled_vote_does_not_lead, begin, end),
        cmocka_unit_test_setup_teardown(a_vote_that_is_not_durable_elects_nobody, begin, end),
        cmocka_unit_test_setup_teardown(a_stalled_leader_releases_its_waiting_clients, begin, end),
        cmocka_unit_test_setup_teardown(a_second_stall_is_noticed_as_quickly_as_the_first, begin,
                                        end),
        cmocka_unit_test_setup_teardown(a_stalled_node_stays_unready_when_another_is_lost, begin,
                                        end),
        cmocka_unit_test_setup_teardown(no_node_is_ready_when_all_disks_stall, begin, end),
        cmocka_unit_test_teardown(the_only_node_refuses_commands_until_its_disk_responds, end),
        cmocka_unit_test_setup_teardown(changes_that_would_rely_on_a_stalled_node_are_refused,
                                        begin, end),
        cmocka_unit_test_setup_teardown(a_successor_that_hears_nothing_disrupts_only_one_term,
                                        begin, end),
        cmocka_unit_test(a_leader_that_hears_nothing_is_replaced),
        cmocka_unit_test(slow_disks_on_all_nodes_cause_no_election),
        cmocka_unit_test(nodes_with_slow_disks_elect_a_leader),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
