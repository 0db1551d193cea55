/* SPDX-License-Identifier: Apache-2.0 */
/* How far the other nodes are. */
#include "node/core/peers/round_trip.h"

#include "node/core/state.h"
#include "tests/simulation/sim.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

/* Asks each second from FROM_MS on; each of the COUNT answers takes TRIP_MS. */
static uint64_t measure(struct kz_round_trip *distance, uint64_t from_ms, unsigned count,
                        uint32_t trip_ms)
{
    for (unsigned i = 0; i < count; i++, from_ms += 1000) {
        kz_round_trip_asked(distance, from_ms, i == 0);
        kz_round_trip_answered(distance, from_ms, from_ms + trip_ms);
    }
    return from_ms;
}

static void nothing_is_known_before_the_first_answer(void **state)
{
    (void)state;
    struct kz_round_trip distance = {0};
    assert_int_equal(distance.median_ms, 0);
    assert_int_equal(distance.longest_ms, 0);
    measure(&distance, 0, 1, 0);
    assert_int_equal(distance.median_ms, 1);
    assert_int_equal(distance.longest_ms, 1);
}

static void one_late_answer_changes_nothing(void **state)
{
    (void)state;
    struct kz_round_trip distance = {0};
    uint64_t now_ms = measure(&distance, 0, 8, 20);
    /* The other node stands still for half a minute, and then answers all that it was asked. */
    for (uint64_t i = 0; i < 30; i++)
        kz_round_trip_asked(&distance, now_ms + i * 1000, false);
    assert_int_equal(distance.waited_ms, 0);
    for (uint64_t i = 0; i < 30; i++)
        kz_round_trip_answered(&distance, now_ms + i * 1000, now_ms + 30000);
    assert_int_equal(distance.median_ms, 20);
    assert_int_equal(distance.longest_ms, 20);
}

/* A full link: each answer takes 12 s, and comes a second after the last one. */
static void what_is_heard_over_a_full_link_is_old(void **state)
{
    (void)state;
    struct kz_round_trip distance = {0};
    assert_int_equal(kz_round_trip_staleness_ms(&distance, 5000), 0);
    for (uint64_t now_ms = 12000; now_ms < 60000; now_ms += 1000) {
        kz_round_trip_asked(&distance, now_ms - 12000, false);
        kz_round_trip_answered(&distance, now_ms - 12000, now_ms);
        assert_int_equal(kz_round_trip_staleness_ms(&distance, now_ms), 12000);
        assert_int_equal(kz_round_trip_staleness_ms(&distance, now_ms + 900), 12900);
    }
}

static void a_changed_distance_is_known_after_some_answers(void **state)
{
    (void)state;
    struct kz_round_trip distance = {0};
    uint64_t now_ms = measure(&distance, 0, 100, 20);
    now_ms = measure(&distance, now_ms, 2, 300);
    assert_int_equal(distance.median_ms, 20);
    assert_int_equal(distance.longest_ms, 300);
    now_ms = measure(&distance, now_ms, 3, 300);
    assert_int_equal(distance.median_ms, 300);
    now_ms = measure(&distance, now_ms, 5, 20);
    assert_int_equal(distance.median_ms, 20);
    assert_int_equal(distance.longest_ms, 300);
    measure(&distance, now_ms, 2, 20);
    assert_int_equal(distance.longest_ms, 20);
}

static void who_speaks_and_does_not_answer_is_far(void **state)
{
    (void)state;
    struct kz_round_trip distance = {0};
    uint64_t now_ms = measure(&distance, 0, 8, 20);
    kz_round_trip_asked(&distance, now_ms, false);
    kz_round_trip_on_message(&distance, now_ms + 700);
    kz_round_trip_asked(&distance, now_ms + 1000, false);
    kz_round_trip_on_message(&distance, now_ms + 2500);
    assert_int_equal(distance.waited_ms, 2500);
    kz_round_trip_asked(&distance, now_ms + 3000, true); /* on a new link */
    kz_round_trip_on_message(&distance, now_ms + 3010);
    assert_int_equal(distance.waited_ms, 10);
}

static void nodes_measure_each_other(void **state)
{
    (void)state;
    struct kz_sim sim;
    kz_sim_init(&sim,
                &(struct kz_sim_options){.seed = 5, .nodes = 3, .latency_ms = 40, .disk_ms = 3});
    kz_sim_start_all(&sim);
    kz_sim_run(&sim, 10000);
    for (uint64_t id = 1; id <= 3; id++) {
        for (uint64_t other = 1; other <= 4; other++) {
            uint32_t trip_ms = kz_round_trip_to(sim.nodes[id].core, other);
            if (other == id || other == 4)
                assert_int_equal(trip_ms, 0);
            else
                assert_in_range(trip_ms, 10, 80); /* two messages of 1 … 40 ms */
        }
    }
    kz_sim_finish(&sim);
}

/* Nodes 1 and 2 are near each other, node 3 is TRIP_MS away. A leader is lost: another one has to
 * come, and to stay. */
static void lose_leader(uint64_t seed, uint32_t trip_ms)
{
    struct kz_sim sim;
    kz_sim_init(&sim,
                &(struct kz_sim_options){
                    .seed = seed, .nodes = 3, .latency_ms = 5, .disk_ms = 8, .election_ms = 300});
    kz_sim_place(&sim, 3, trip_ms / 2, trip_ms / 2);
    kz_sim_start_all(&sim);
    kz_sim_run(&sim, 10000);
    uint64_t lost = kz_sim_elect(&sim, 10000);
    assert_int_not_equal(lost, 0);
    kz_sim_crash(&sim, lost);
    uint64_t next = kz_sim_elect(&sim, 10000);
    assert_int_not_equal(next, 0);
    uint64_t term = kz_sim_figures(&sim, next).term;
    kz_sim_run(&sim, 10000);
    assert_int_equal(kz_sim_leader(&sim), next);
    assert_int_equal(kz_sim_figures(&sim, next).term, term);
    kz_sim_finish(&sim);
}

static void a_far_voter_helps_to_replace_a_lost_leader(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 5; seed++) {
        lose_leader(seed, 300);
        lose_leader(seed, 600);
    }
}

static void only_far_nodes_wait_longer(void **state)
{
    (void)state;
    struct kz_sim sim;
    kz_sim_init(&sim, &(struct kz_sim_options){.seed = 2, .nodes = 5, .election_ms = 300});
    kz_sim_place(&sim, 5, 150, 150);
    kz_sim_start_all(&sim);
    kz_sim_run(&sim, 10000);
    assert_int_not_equal(kz_sim_leader(&sim), 5); /* which would be far from all */
    for (uint64_t id = 1; id <= 4; id++)
        assert_int_equal(kz_driver_election_ms(sim.nodes[id].core->driver), 300);
    assert_in_range(kz_driver_election_ms(sim.nodes[5].core->driver), 900, 1000);
    kz_sim_finish(&sim);
}

static void a_far_node_takes_over_when_asked(void **state)
{
    (void)state;
    struct kz_sim sim;
    kz_sim_init(&sim,
                &(struct kz_sim_options){
                    .seed = 3, .nodes = 3, .lead = {[1] = KZ_LEAD_PREFER}, .election_ms = 300});
    kz_sim_place(&sim, 3, 300, 300);
    kz_sim_start_all(&sim);
    kz_sim_run(&sim, 10000);
    assert_int_equal(kz_sim_leader(&sim), 1);

    struct kz_sim_client client;
    struct kz_changed changed;
    kz_sim_connect(&sim, &client, 1);
    const struct kz_change change = {.what = KZ_CHANGE_LEADER, .node = 3};
    assert_true(kz_sim_await_changed(&client, kz_sim_change(&client, &change), 5000, &changed));
    assert_int_equal(changed.code, KZ_ANSWER_APPLIED);
    assert_int_equal(kz_sim_leader(&sim), 3);
    kz_sim_disconnect(&client);
    kz_sim_finish(&sim);
}

/* Returns: how often the nodes' journals have EVENT when node 3 was TRIP_MS away for 20 s. */
static int told(const char *event, uint32_t trip_ms)
{
    struct kz_sim sim;
    FILE *journal = tmpfile();
    assert_non_null(journal);
    kz_sim_init(&sim, &(struct kz_sim_options){.seed = 3,
                                               .nodes = 3,
                                               .lead = {[1] = KZ_LEAD_PREFER},
                                               .election_ms = 300,
                                               .journal = journal});
    kz_sim_start_all(&sim);
    kz_sim_run(&sim, 3000);
    assert_int_equal(kz_sim_leader(&sim), 1);
    kz_sim_place(&sim, 3, trip_ms / 2, trip_ms / 2);
    kz_sim_run(&sim, 20000);
    kz_sim_finish(&sim);

    char line[1024];
    int times = 0;
    rewind(journal);
    while (fgets(line, sizeof(line), journal) != NULL)
        times += strstr(line, event) != NULL;
    assert_int_equal(fclose(journal), 0);
    return times;
}

static void the_leader_names_a_far_voter_once(void **state)
{
    (void)state;
    assert_int_equal(told("voter_far peer=3 round_trip_ms=", 300), 1);
    assert_int_equal(told("voter_far", 60), 0);
}

static void both_ends_name_a_full_link_once(void **state)
{
    (void)state;
    assert_int_equal(told("link_full peer=3", 5000), 2);
    assert_int_equal(told("link_full peer=1", 5000), 1);
    assert_int_equal(told("link_full", 1500), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(nothing_is_known_before_the_first_answer),
        cmocka_unit_test(one_late_answer_changes_nothing),
        cmocka_unit_test(what_is_heard_over_a_full_link_is_old),
        cmocka_unit_test(a_changed_distance_is_known_after_some_answers),
        cmocka_unit_test(who_speaks_and_does_not_answer_is_far),
        cmocka_unit_test(nodes_measure_each_other),
        cmocka_unit_test(a_far_voter_helps_to_replace_a_lost_leader),
        cmocka_unit_test(only_far_nodes_wait_longer),
        cmocka_unit_test(a_far_node_takes_over_when_asked),
        cmocka_unit_test(the_leader_names_a_far_voter_once),
        cmocka_unit_test(both_ends_name_a_full_link_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
