/* SPDX-License-Identifier: Apache-2.0 */
/* The option `lead`: who leads, how soon, and what keeps a node from it. */
#include "node/core/state.h"
#include "tests/node/core/changing.h"

#include <string.h>

#define SOON_MS   5000
#define MINUTE_MS 60000
#define PAUSE_MS  600000 /* the longest between two hand-overs by the same leader */

static void serve(const struct kz_sim_options *options)
{
    found(options);
    assert_int_not_equal(kz_sim_elect(&sim, 5000), 0);
    fill(1);
}

/* Node 2 prefers to lead, and node 3 never leads. */
static int begin_with_wishes(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){
        .seed = 17, .nodes = 3, .lead = {[2] = KZ_LEAD_PREFER, [3] = KZ_LEAD_NEVER}});
    return 0;
}

static void leads_within(uint64_t node, uint64_t limit_ms)
{
    for (uint64_t end_ms = sim.now_ms + limit_ms; sim.now_ms < end_ms;) {
        if (kz_sim_elect(&sim, limit_ms) == node) return;
        kz_sim_run(&sim, 1);
    }
    fail_msg("node %d does not lead, but node %d", (int)node, (int)kz_sim_leader(&sim));
}

/* Runs for LIMIT_MS. Returns: how often another node began to lead. */
static unsigned moves_within(uint64_t limit_ms)
{
    unsigned moves = 0;
    uint64_t before = kz_sim_leader(&sim);
    for (uint64_t end_ms = sim.now_ms + limit_ms; sim.now_ms < end_ms;) {
        kz_sim_run(&sim, 1);
        uint64_t now = kz_sim_leader(&sim);
        if (now == 0) continue;
        moves += now != before;
        before = now;
    }
    return moves;
}

static void the_preferred_node_leads_whoever_was_elected(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 4; seed++) {
        serve(&(struct kz_sim_options){.seed = seed, .nodes = 3, .lead = {[2] = KZ_LEAD_PREFER}});
        leads_within(2, SOON_MS);
        assert_int_equal(moves_within(SOON_MS), 0);
        kz_sim_finish(&sim);
    }
}

static void it_leads_again_when_it_is_back(void **state)
{
    (void)state;
    for (unsigned round = 0; round < 3; round++) {
        leads_within(2, PAUSE_MS + SOON_MS);
        kz_sim_crash(&sim, 2);
        leads_within(1, SOON_MS);
        fill(20);
        kz_sim_start(&sim, 2);
        leads_within(2, PAUSE_MS + SOON_MS);
        fill(1);
    }
    nothing_is_lost(2);
}

static void who_never_leads_leads_when_no_other_can(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){
        .seed = 17, .nodes = 3, .lead = {[2] = KZ_LEAD_NEVER, [3] = KZ_LEAD_NEVER}});
    leads_within(1, SOON_MS);
    kz_sim_crash(&sim, 1);
    assert_int_not_equal(kz_sim_elect(&sim, 5000), 0);
    fill(5);
    assert_int_equal(moves_within(MINUTE_MS), 0);
    kz_sim_start(&sim, 1);
    leads_within(1, SOON_MS);
    kz_sim_finish(&sim);
}

static void a_node_that_is_behind_or_full_does_not_take_over(void **state)
{
    (void)state;
    leads_within(2, SOON_MS);
    kz_sim_crash(&sim, 2);
    leads_within(1, SOON_MS);
    sim.nodes[2].disk.full = true;
    kz_sim_start(&sim, 2);
    fill(3);
    assert_int_equal(moves_within(MINUTE_MS), 0);
    assert_int_equal(kz_sim_leader(&sim), 1);

    sim.nodes[2].disk.full = false;
    leads_within(2, SOON_MS);
}

/* Node 2 reaches node 1 alone, and is told of all that the others write. */
static void who_could_not_be_elected_is_not_asked_to_lead(void **state)
{
    (void)state;
    serve(&(struct kz_sim_options){
        .seed = 17,
        .nodes = 5,
        .lead = {[2] = KZ_LEAD_PREFER, [3] = KZ_LEAD_NEVER, KZ_LEAD_NEVER, KZ_LEAD_NEVER}});
    leads_within(2, SOON_MS);
    for (uint64_t other = 3; other <= 5; other++)
        kz_sim_cut(&sim, 2, other);
    kz_sim_run(&sim, SOON_MS);
    assert_int_equal(kz_sim_leader(&sim), 1);
    uint64_t term = kz_sim_figures(&sim, 1).term;
    kz_sim_run(&sim, 2 * MINUTE_MS);
    assert_int_equal(kz_sim_figures(&sim, 1).term, term);
    kz_sim_heal(&sim);
    kz_sim_finish(&sim);
}

static void who_fails_again_and_again_leads_less_and_less(void **state)
{
    (void)state;
    unsigned failures = 0;
    for (uint64_t end_ms = sim.now_ms + PAUSE_MS; sim.now_ms < end_ms;) {
        kz_sim_run(&sim, 10);
        if (kz_sim_leader(&sim) != 2) continue;
        kz_sim_crash(&sim, 2);
        kz_sim_start(&sim, 2);
        failures++;
    }
    assert_in_range(failures, 5, 20);
    leads_within(2, PAUSE_MS + SOON_MS);
}

/* An operator's word counts for an hour. */
static void a_leader_that_was_moved_by_hand_stays(void **state)
{
    (void)state;
    leads_within(2, SOON_MS);
    change(KZ_CHANGE_LEADER, 1);
    assert_int_equal(moves_within(SOON_MS), 0);
    kz_sim_crash(&sim, 2); /* who led before reminds the others of it no more */
    kz_sim_start(&sim, 2);
    leads_within(2, PAUSE_MS + SOON_MS);

    change(KZ_CHANGE_LEADER, 1);
    assert_int_equal(moves_within(2 * MINUTE_MS), 0);
    assert_int_equal(kz_sim_leader(&sim), 1);
    struct kz_core *before = sim.nodes[2].core;
    assert_in_range(before->leader_preference.moved_until - before->now_ms, 57 * MINUTE_MS,
                    59 * MINUTE_MS);
    before->leader_preference.moved_until = before->now_ms;
    leads_within(2, PAUSE_MS + SOON_MS);
}

static void who_never_leads_is_not_made_to(void **state)
{
    (void)state;
    leads_within(2, SOON_MS);
    struct kz_changed changed = insist(KZ_CHANGE_LEADER, 3);
    assert_int_equal(changed.code, KZ_ANSWER_REFUSED);
    assert_non_null(strstr(sentence, "it has lead = never in its kezekd.conf"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_preferred_node_leads_whoever_was_elected),
        cmocka_unit_test_setup_teardown(it_leads_again_when_it_is_back, begin_with_wishes, end),
        cmocka_unit_test(who_never_leads_leads_when_no_other_can),
        cmocka_unit_test_setup_teardown(a_node_that_is_behind_or_full_does_not_take_over,
                                        begin_with_wishes, end),
        cmocka_unit_test(who_could_not_be_elected_is_not_asked_to_lead),
        cmocka_unit_test_setup_teardown(who_fails_again_and_again_leads_less_and_less,
                                        begin_with_wishes, end),
        cmocka_unit_test_setup_teardown(a_leader_that_was_moved_by_hand_stays, begin_with_wishes,
                                        end),
        cmocka_unit_test_setup_teardown(who_never_leads_is_not_made_to, begin_with_wishes, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
