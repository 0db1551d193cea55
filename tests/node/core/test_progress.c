/* SPDX-License-Identifier: Apache-2.0 */
/* Members that lack entries and do not advance, and leaders whose disks are slower than others. */
#include "node/core/limits.h"
#include "node/core/state.h"
#include "tests/node/core/serving.h"

#include <stdlib.h>
#include <string.h>

#define MINUTE_MS 60000
#define SOON_MS   5000

static uint64_t requests;
static char *journal;
static size_t journal_size;

static void submit(unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        requests++;
        struct kz_entry entry = kz_sim_application(requests, requests);
        kz_sim_submit(&client, &entry);
    }
}

static struct kz_changed ask_for(struct kz_change change)
{
    struct kz_changed changed;
    assert_true(kz_sim_await_changed(&client, kz_sim_change(&client, &change), SOON_MS, &changed));
    return changed;
}

static void assert_refused(struct kz_change change, const char *why)
{
    struct kz_changed changed = ask_for(change);
    assert_int_not_equal(changed.code, KZ_ANSWER_APPLIED);
    if (memmem(changed.message.bytes, changed.message.size, why, strlen(why)) == NULL)
        fail_msg("\"%.*s\" instead of \"%s\"", changed.message.size, changed.message.bytes, why);
}

/* Node 1 is the preferred leader of three voters, and node 4 is a standby. */
static int begin(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){.seed = 5,
                                   .nodes = 4,
                                   .founders = 3,
                                   .election_ms = 300,
                                   .lead[1] = KZ_LEAD_PREFER,
                                   .journal = open_memstream(&journal, &journal_size)});
    kz_sim_run(&sim, SOON_MS);
    go_to(1);
    struct kz_entry territory = kz_sim_territory(++requests);
    assert_int_equal(kz_sim_ask(&client, &territory).code, KZ_ANSWER_APPLIED);
    struct kz_change add = {
        .what = KZ_CHANGE_ADD, .node = 4, .peer = {"p4:1", 4}, .client = {"c4:1", 4}};
    memcpy(add.key, sim.nodes[4].key, KZ_PUBLIC_KEY_SIZE);
    kz_sim_start(&sim, 4);
    assert_int_equal(ask_for(add).code, KZ_ANSWER_APPLIED);
    kz_sim_run(&sim, 2 * KZ_CHECKPOINT_DELAY_MS);
    return 0;
}

static int finish(void **state)
{
    FILE *file = sim.options.journal;
    end(state);
    (void)fclose(file);
    free(journal);
    return 0;
}

static bool is_logged(const char *text)
{
    (void)fflush(sim.options.journal);
    return strstr(journal, text) != NULL;
}

/* Runs for DURATION_MS, during which node ID must always report IS_READY and TEXT. */
static void assert_health(uint64_t id, uint64_t duration_ms, bool is_ready, const char *text)
{
    for (uint64_t ms = 0; ms < duration_ms; ms += 5) {
        struct kz_health health;
        kz_core_health(sim.nodes[id].core, &health);
        if (health.ready != is_ready || strstr(health.text, text) == NULL)
            fail_msg("node %d reports \"%s\" instead of \"%s\"", (int)id, health.text, text);
        kz_sim_run(&sim, 5);
    }
}

static void lose_large_packets_of(uint64_t id)
{
    sim.packet_size_max[id] = 1400;
    submit(50);
    kz_sim_run(&sim, 100);
}

static void assert_reported_until_repaired(uint64_t id, const char *own_log)
{
    lose_large_packets_of(id);
    kz_sim_run(&sim, KZ_STUCK_MS + SOON_MS);
    assert_health(id, SOON_MS, false, "has made no progress for");
    assert_health(1, 100, true, "ready");
    assert_true(is_logged(own_log));
    assert_true(is_logged("node 1: no_progress"));
    assert_true(is_logged("node 1: link_unstable"));

    kz_sim_crash(&sim, id);
    kz_sim_start(&sim, id);
    assert_health(id, KZ_STUCK_MS + SOON_MS, false, "");
    sim.packet_size_max[id] = 0;
    kz_sim_run(&sim, SOON_MS);
    assert_health(id, 100, true, "ready");
    assert_true(is_logged("node 1: progress_resumed"));
}

static void a_voter_that_receives_no_entries_is_not_ready(void **state)
{
    (void)state;
    assert_reported_until_repaired(2, "node 2: no_progress node=2");
}

static void a_standby_that_receives_no_entries_is_not_ready(void **state)
{
    (void)state;
    assert_reported_until_repaired(4, "node 4: no_progress node=4");
}

/* The links work here, but the leader cannot read the entries that the member has missed. */
static void a_member_that_the_leader_cannot_supply_is_not_ready(void **state)
{
    (void)state;
    kz_sim_crash(&sim, 4);
    submit(1);
    kz_sim_run(&sim, 2 * KZ_CHECKPOINT_DELAY_MS);
    for (uint64_t id = 1; id <= 3; id++)
        kz_sim_crash(&sim, id);
    kz_sim_start_all(&sim);
    kz_sim_run(&sim, SOON_MS);
    sim.nodes[1].disk.unreadable = true;
    kz_sim_start(&sim, 4);
    assert_health(4, KZ_STUCK_MS + SOON_MS, false, "");
    assert_health(4, 100, false, "has made no progress for");
    assert_true(sim.nodes[4].core->notified_behind);
}

static void no_node_is_ready_if_the_quorum_needs_a_stuck_voter(void **state)
{
    (void)state;
    kz_sim_crash(&sim, 3);
    lose_large_packets_of(2);
    kz_sim_run(&sim, KZ_STUCK_MS + SOON_MS);
    assert_health(1, SOON_MS, false, "");
    assert_health(2, SOON_MS, false, "");
}

/* A request may meet a link that is up or one that is down, so the requests are repeated. */
static void no_change_relies_on_a_stuck_member(void **state)
{
    (void)state;
    const struct kz_change changes[] = {
        {.what = KZ_CHANGE_REMOVE, .node = 3},
        {.what = KZ_CHANGE_REMOVE, .node = 1},
        {.what = KZ_CHANGE_UPDATE, .node = 3, .peer = {"x:1", 3}, .client = {"y:1", 3}},
        {.what = KZ_CHANGE_LEADER, .node = 2},
        {.what = KZ_CHANGE_PROMOTE, .node = 4},
    };
    sim.packet_size_max[4] = 1400;
    lose_large_packets_of(2);
    kz_sim_run(&sim, 2 * KZ_CHECKPOINT_DELAY_MS);
    uint64_t term = kz_sim_figures(&sim, 1).term;
    for (size_t i = 0; i < 50; i++) {
        assert_int_not_equal(ask_for(changes[i % 5]).code, KZ_ANSWER_APPLIED);
        kz_sim_run(&sim, 70);
    }
    assert_int_equal(kz_sim_figures(&sim, 1).term, term);
    assert_refused(changes[0], "node 2 has ");
    assert_refused(changes[3], "must catch up first");
    assert_refused(changes[4], "node 4 has ");
    assert_int_equal(ask_for((struct kz_change){.what = KZ_CHANGE_REMOVE, .node = 2}).code,
                     KZ_ANSWER_APPLIED);
}

/* Stops node ID in a quiet cluster. It keeps its links, and has every entry. */
static void hang(uint64_t id)
{
    sim.nodes[id].paused_until_ms = UINT64_MAX;
    kz_sim_run(&sim, SOON_MS);
}

static void no_change_relies_on_a_hung_member_of_a_quiet_cluster(void **state)
{
    (void)state;
    hang(2);
    hang(4);
    assert_refused((struct kz_change){.what = KZ_CHANGE_REMOVE, .node = 3},
                   "node 2 has stopped answering: restart that node first");
    assert_refused(
        (struct kz_change){
            .what = KZ_CHANGE_UPDATE, .node = 3, .peer = {"x:1", 3}, .client = {"y:1", 3}},
        "without node 3 nothing could be written");
    assert_refused((struct kz_change){.what = KZ_CHANGE_LEADER, .node = 2}, "stopped answering");
    assert_refused((struct kz_change){.what = KZ_CHANGE_PROMOTE, .node = 4}, "stopped answering");
    sim.nodes[4].paused_until_ms = 0;
    kz_sim_run(&sim, 100);
    assert_int_equal(ask_for((struct kz_change){.what = KZ_CHANGE_REMOVE, .node = 2}).code,
                     KZ_ANSWER_APPLIED);
    kz_sim_run(&sim, 2 * KZ_CHECKPOINT_DELAY_MS);
    assert_int_equal(ask_for((struct kz_change){.what = KZ_CHANGE_PROMOTE, .node = 4}).code,
                     KZ_ANSWER_APPLIED);
}

static void a_node_without_a_leader_names_the_hung_voters(void **state)
{
    (void)state;
    hang(2);
    hang(3);
    assert_health(1, 100, false, "nodes 2 and 3 do not answer");
}

static void a_leader_with_a_wrong_clock_does_not_hand_over_to_a_hung_voter(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){.seed = 5, .nodes = 5});
    kz_sim_run(&sim, SOON_MS);
    uint64_t first = kz_sim_leader(&sim);
    hang(first == 1 ? 2 : 1);
    sim.nodes[first].clock_off_ms = -MINUTE_MS;
    kz_sim_run(&sim, SOON_MS);
    go_to(kz_sim_leader(&sim));
    struct kz_entry territory = kz_sim_territory(++requests);
    assert_int_equal(kz_sim_ask(&client, &territory).code, KZ_ANSWER_APPLIED);
}

static void a_distant_member_of_a_busy_cluster_stays_ready(void **state)
{
    (void)state;
    kz_sim_place(&sim, 4, 300, 300);
    kz_sim_run(&sim, 2 * SOON_MS);
    for (unsigned ms = 0; ms < KZ_STUCK_MS + SOON_MS; ms += 100) {
        submit(1);
        assert_health(4, 100, true, "ready");
    }
    assert_false(is_logged("no_progress") || is_logged("link_unstable"));
}

static void steps_of_a_clock_are_not_reported_as_a_broken_link(void **state)
{
    (void)state;
    for (int i = 0; i < 10; i++) {
        sim.nodes[2].clock_off_ms = i % 2 == 0 ? 2 * KZ_CLOCK_JUMP_MS : 0;
        kz_sim_run(&sim, 200);
    }
    assert_true(is_logged("node 2: clock_jumped"));
    assert_false(is_logged("link_unstable"));
}

static void assert_leader_stays(uint64_t id, uint64_t duration_ms)
{
    assert_int_equal(kz_sim_leader(&sim), id);
    uint64_t term = kz_sim_figures(&sim, id).term;
    kz_sim_run(&sim, duration_ms);
    assert_int_equal(kz_sim_figures(&sim, id).term, term);
}

static void a_slow_preferred_leader_hands_over_until_its_disk_is_fast(void **state)
{
    const unsigned delays_ms[] = {150, 500, 1500};
    for (size_t i = 0; i < 3; i++) {
        begin(state);
        sim.nodes[1].disk.slow_ms = delays_ms[i];
        kz_sim_run(&sim, 2 * KZ_DISK_SLOW_LASTING_MS);
        uint64_t successor = kz_sim_leader(&sim);
        assert_in_range(successor, 2, 3);
        assert_true(is_logged("node 1: disk_slow"));
        assert_true(sim.nodes[1].core->notified_behind);
        assert_health(1, 100, true, "ready");
        go_to(successor);
        assert_refused((struct kz_change){.what = KZ_CHANGE_LEADER, .node = 1}, "its disk is slow");
        assert_leader_stays(successor, MINUTE_MS);

        kz_sim_crash(&sim, 1);
        kz_sim_start(&sim, 1);
        assert_leader_stays(successor, 2 * KZ_DISK_SLOW_LASTING_MS);
        sim.nodes[1].disk.slow_ms = 0;
        kz_sim_run(&sim, MINUTE_MS);
        assert_int_equal(kz_sim_leader(&sim), 1);
        finish(state);
    }
}

static void a_slow_leader_hands_over_although_an_operator_chose_it(void **state)
{
    (void)state;
    assert_int_equal(ask_for((struct kz_change){.what = KZ_CHANGE_LEADER, .node = 2}).code,
                     KZ_ANSWER_APPLIED);
    sim.nodes[2].disk.slow_ms = 500;
    kz_sim_run(&sim, MINUTE_MS);
    assert_int_equal(kz_sim_leader(&sim), 1);
}

static void the_leader_stays_if_a_quorum_is_slow_too(void **state)
{
    (void)state;
    sim.nodes[1].disk.slow_ms = 1000;
    sim.nodes[2].disk.slow_ms = 300;
    assert_leader_stays(1, MINUTE_MS);
    assert_false(is_logged("node 1: disk_slow"));
}

static void a_slow_leader_does_not_count_a_hung_voter_as_faster(void **state)
{
    (void)state;
    hang(2);
    sim.nodes[1].disk.slow_ms = 500;
    assert_leader_stays(1, MINUTE_MS);
    assert_false(is_logged("node 1: disk_slow"));
}

static void short_delays_of_a_disk_do_not_move_the_leader(void **state)
{
    (void)state;
    for (unsigned round = 0; round < 10; round++) {
        sim.nodes[1].disk.slow_ms = 800;
        assert_leader_stays(1, SOON_MS);
        sim.nodes[1].disk.slow_ms = 0;
        assert_leader_stays(1, 2 * SOON_MS);
    }
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, begin, finish)

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(a_voter_that_receives_no_entries_is_not_ready),
        CASE(a_standby_that_receives_no_entries_is_not_ready),
        CASE(a_member_that_the_leader_cannot_supply_is_not_ready),
        CASE(no_node_is_ready_if_the_quorum_needs_a_stuck_voter),
        CASE(no_change_relies_on_a_stuck_member),
        CASE(no_change_relies_on_a_hung_member_of_a_quiet_cluster),
        CASE(a_node_without_a_leader_names_the_hung_voters),
        cmocka_unit_test_teardown(a_leader_with_a_wrong_clock_does_not_hand_over_to_a_hung_voter,
                                  end),
        CASE(a_distant_member_of_a_busy_cluster_stays_ready),
        CASE(steps_of_a_clock_are_not_reported_as_a_broken_link),
        cmocka_unit_test(a_slow_preferred_leader_hands_over_until_its_disk_is_fast),
        CASE(a_slow_leader_hands_over_although_an_operator_chose_it),
        CASE(the_leader_stays_if_a_quorum_is_slow_too),
        CASE(a_slow_leader_does_not_count_a_hung_voter_as_faster),
        CASE(short_delays_of_a_disk_do_not_move_the_leader),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
