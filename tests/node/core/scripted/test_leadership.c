/* SPDX-License-Identifier: Apache-2.0 */
/* What a node forgets, and what it remembers, when the term or the leader changes. */
#include "tests/node/core/scripted/script.h"

#include "node/core/ledger/leader_preference.h"
#include "node/core/ledger/scheduled_entries.h"
#include "node/core/ledger/timestamps.h"
#include "node/core/step/peer_admission.h"

/* Node 2 replaces the leader's uncommitted entries with one entry. The node is then elected again.
 */
static void lose_entries_and_lead_again(void)
{
    take_over(2);
    commit(replicate(application(0), 1));
    elect();
}

static void a_new_leader_continues_from_the_time_of_its_last_entry(void **state)
{
    (void)state;
    start("Vvv");
    take_over(2);
    int64_t time = wall_ms();
    replicate(application(0), 1);
    hold_peers(true);
    elect();
    assert_int_equal(metrics().applied_index, FIRST_INDEX - 1);
    assert_int_equal(kz_timestamps_last(script.core), time);
}

static void a_new_leader_proposes_again_the_version_that_it_lost(void **state)
{
    (void)state;
    start_with(
        &(struct script_options){.roles = "Vvvs", .absent_id = 4, .rules = kz_rules_known() - 1});
    elect();
    pass(3 * HEARTBEAT_MS);
    hold_peers(true);
    for (uint8_t request = 1; request <= 5; request++)
        submit(application(request));
    uint64_t last_command = metrics().last_index;
    connect_peer(4);
    assert_int_equal(metrics().last_index, last_command + 1);

    lose_entries_and_lead_again();
    assert_int_equal(metrics().rules, kz_rules_known() - 1);
    hold_peers(false);
    pass(3 * HEARTBEAT_MS);
    assert_int_equal(metrics().rules, kz_rules_known());
}

static void a_new_leader_checks_again_which_entries_are_due(void **state)
{
    (void)state;
    lead("Vvv");
    assert_true(kz_scheduled_entries_is_idle(script.core));
    hold_peers(true);
    lose_entries_and_lead_again();
    assert_false(kz_scheduled_entries_is_idle(script.core));
    hold_peers(false);
    pass(3 * HEARTBEAT_MS);
    assert_true(kz_scheduled_entries_is_idle(script.core));
}

static void assert_welcomed(unsigned count, uint64_t leader)
{
    assert_int_equal(script.welcome_count, count);
    assert_int_equal(script.welcome_leader, leader);
    script.welcome_count = 0;
}

static void clients_are_notified_of_each_change_of_the_leader(void **state)
{
    (void)state;
    start("Vvv");
    assert_welcomed(1, 0);
    take_over(2);
    assert_welcomed(1, 2);
    take_over(2);
    assert_welcomed(0, 2);
    take_over(3);
    assert_welcomed(1, 3);
    elect();
    assert_welcomed(2, 1);
    request_vote(2, script.core->term + 1);
    assert_welcomed(1, 0);
    assert_int_equal(metrics().elections, 1);
}

static void the_choice_of_an_operator_ends_when_another_node_leads(void **state)
{
    (void)state;
    lead("Vvv");
    change(KZ_CHANGE_LEADER, 2);
    request_vote(2, script.core->term + 1);
    take_over(2);
    assert_true(kz_leader_preference_keeps_leader(script.core));
    take_over(3);
    take_over(2);
    assert_false(kz_leader_preference_keeps_leader(script.core));
}

static void assert_durable(uint64_t id, uint64_t term, uint64_t index)
{
    const struct kz_durable durable =
        kz_peer_admission_reported_durable(script.core, kz_peers_find(script.core, id));
    assert_int_equal(durable.term, term);
    assert_int_equal(durable.index, index);
}

/* A hello reports no entry of an earlier term, so such an entry cannot reveal a rollback. */
static void a_deposed_leader_remembers_the_acknowledged_entries_of_its_own_term(void **state)
{
    (void)state;
    start("Vvvs");
    hold_peers(true);
    elect();
    acknowledge(2, FIRST_INDEX - 1);
    acknowledge(3, FIRST_INDEX);
    acknowledge(4, FIRST_INDEX);
    for (unsigned is_deposed = 0; is_deposed < 2; is_deposed++) {
        if (is_deposed) take_over(2);
        assert_durable(2, 1, 0);
        assert_durable(3, 2, FIRST_INDEX);
        assert_durable(4, 2, FIRST_INDEX);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCRIPTED(a_new_leader_continues_from_the_time_of_its_last_entry),
        SCRIPTED(a_new_leader_proposes_again_the_version_that_it_lost),
        SCRIPTED(a_new_leader_checks_again_which_entries_are_due),
        SCRIPTED(clients_are_notified_of_each_change_of_the_leader),
        SCRIPTED(the_choice_of_an_operator_ends_when_another_node_leads),
        SCRIPTED(a_deposed_leader_remembers_the_acknowledged_entries_of_its_own_term),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
