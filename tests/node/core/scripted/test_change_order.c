/* SPDX-License-Identifier: Apache-2.0 */
/* When a leader may append a membership, and when it may answer a change (G1, G2). */
#include "tests/node/core/scripted/script.h"

/* ---- One change at a time ---- */

static void a_change_is_acknowledged_when_its_entry_is_applied(void **state)
{
    (void)state;
    lead("Vvv");
    hold_peers(true);
    submit(territory(1));
    uint64_t tag = change(KZ_CHANGE_ADD, 4);
    uint64_t repeat = change(KZ_CHANGE_ADD, 4);
    acknowledge(2, FIRST_INDEX + 1);
    assert_waiting(tag);
    assert_waiting(repeat);
    acknowledge(2, FIRST_INDEX + 2);
    assert_reply(tag, KZ_ANSWER_APPLIED);
    assert_int_equal(script.replies[repeat].index, FIRST_INDEX + 2);
}

static void the_next_change_waits_until_the_last_is_committed_and_stored(void **state)
{
    (void)state;
    for (int is_own_disk_late = 0; is_own_disk_late <= 1; is_own_disk_late++) {
        lead("Vvv");
        script.holds_writes = is_own_disk_late;
        hold_peers(!is_own_disk_late);
        uint64_t first = change(KZ_CHANGE_ADD, 4);
        assert_waiting(first);
        assert_reason(change(KZ_CHANGE_ADD, 5), KZ_ANSWER_UNAVAILABLE, KZ_REASON_CHANGING);
        if (is_own_disk_late)
            store(1);
        else
            acknowledge(2, FIRST_INDEX + 1);
        assert_reply(first, KZ_ANSWER_APPLIED);
        assert_waiting(change(KZ_CHANGE_ADD, 5));
        assert_int_equal(metrics().standbys, 2);
    }
}

/* Raft thesis, section 4.1, with the correction for single-server changes. */
static void a_new_leader_changes_nothing_before_it_commits_an_entry_of_its_term(void **state)
{
    (void)state;
    start_with(&(struct script_options){.roles = "Vvv", .absent_id = 3, .keyless_id = 3});
    connect_peer(3); /* The leader will have to add its key. */
    hold_peers(true);
    elect();
    assert_reason(change(KZ_CHANGE_ADD, 4), KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);
    assert_int_equal(metrics().last_index, FIRST_INDEX);
}

static void a_leader_that_is_deposed_in_the_same_step_changes_nothing(void **state)
{
    (void)state;
    lead("Vvv");
    gather();
    take_over(2);
    uint64_t tag = change(KZ_CHANGE_ADD, 4);
    run();
    assert_reason(tag, KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);
    assert_reply(change(KZ_CHANGE_ADD, 4), KZ_ANSWER_NOT_LEADER);
}

static void a_deposed_leader_acknowledges_a_change_only_if_it_committed_it(void **state)
{
    (void)state;
    for (uint64_t stored = FIRST_INDEX; stored <= FIRST_INDEX + 1; stored++) {
        lead("Vvv");
        hold_peers(true);
        uint64_t tag = change(KZ_CHANGE_ADD, 4);
        gather();
        acknowledge(2, stored);
        request_vote(3, script.core->term + 1);
        run();
        assert_reply(tag, stored > FIRST_INDEX ? KZ_ANSWER_APPLIED : KZ_ANSWER_UNKNOWN);
    }
}

static void a_change_is_recorded_under_the_operator_who_made_it(void **state)
{
    (void)state;
    struct kz_entry entry = {.type = KZ_ACTOR,
                             .actor_entry = {.number = 1, .role = KZ_ADMINISTRATOR}};
    start("Vvv");
    take_over(2);
    memcpy(entry.actor_entry.key_hash, kz_links_find(&script.core->links, script.client)->key_hash,
           KZ_HASH_SIZE);
    replicate(entry, 1);
    entry.actor = 1;
    entry.actor_entry.number = 2;
    entry.actor_entry.role = KZ_OPERATOR;
    commit(replicate(entry, 1));
    elect();
    uint64_t tag = change(KZ_CHANGE_ADD, 4);
    assert_reply(tag, KZ_ANSWER_APPLIED);

    uint32_t size;
    const struct kz_batch *batch = kz_driver_cached(script.core->driver, script.replies[tag].index);
    const uint8_t *record = kz_batch_record(batch, 0, &size);
    assert_int_equal(kz_record_decode(record, size, &entry), KZ_OK);
    assert_int_equal(entry.actor, 2);
}

/* ---- Refusals ---- */

static void a_refusal_needs_a_majority_in_a_round_that_began_after_the_request(void **state)
{
    (void)state;
    lead("Vvvv");
    query();
    const struct kz_peer_pair earlier = script.peers[2].pairs[KZ_PEER_CONFIRM];
    uint64_t tag = change(KZ_CHANGE_PROMOTE, 9);
    send_pair(2, KZ_PEER_CONFIRMED, earlier.first, earlier.second);
    confirm(3);
    assert_waiting(tag);
    confirm(4);
    assert_reason(tag, KZ_ANSWER_REFUSED, KZ_REASON_NO_MEMBER);

    tag = change(KZ_CHANGE_PROMOTE, 9);
    request_vote(2, script.core->term + 1);
    assert_reply(tag, KZ_ANSWER_NOT_LEADER);
}

static void waiting_changes_have_a_limit(void **state)
{
    (void)state;
    lead("Vvv");
    for (int i = 0; i < KZ_CHANGES_MAX; i++)
        assert_waiting(change(KZ_CHANGE_PROMOTE, 9));
    assert_reason(change(KZ_CHANGE_PROMOTE, 9), KZ_ANSWER_BUSY, KZ_REASON_PENDING);
}

/* ---- Transfers of the leadership ---- */

static void a_transfer_succeeds_only_when_the_chosen_node_leads(void **state)
{
    (void)state;
    for (uint64_t winner = 2; winner <= 3; winner++) {
        lead("Vvv");
        uint64_t tag = change(KZ_CHANGE_LEADER, 2);
        uint64_t term = script.core->term + 1;
        request_vote(winner, term);
        assert_waiting(tag);
        take_over(winner);
        assert_reply(tag, winner == 2 ? KZ_ANSWER_APPLIED : KZ_ANSWER_NOT_LEADER);
    }
}

static void a_transfer_fails_at_its_deadline(void **state)
{
    (void)state;
    lead("Vvv");
    uint64_t tag = change(KZ_CHANGE_LEADER, 2);
    uint64_t timeout_ms = script.core->changes.waiting[0].deadline_ms - script.now_ms;
    assert_in_range(timeout_ms, 2 * ELECTION_MS, 2 * ELECTION_MS + KZ_ELECTION_TRIPS);
    pass(timeout_ms - 1);
    assert_waiting(tag);
    pass(1);
    assert_reason(tag, KZ_ANSWER_UNAVAILABLE, KZ_REASON_BEHIND);
}

static void only_one_transfer_runs_at_a_time(void **state)
{
    (void)state;
    lead("Vvv");
    gather();
    uint64_t first = change(KZ_CHANGE_LEADER, 2);
    uint64_t second = change(KZ_CHANGE_LEADER, 3);
    uint64_t addition = change(KZ_CHANGE_ADD, 4);
    run();
    assert_waiting(first);
    assert_reason(second, KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);
    assert_reason(addition, KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);
}

static void a_leader_hands_over_instead_of_removing_itself(void **state)
{
    (void)state;
    lead("Vv");
    assert_reason(change(KZ_CHANGE_REMOVE, 1), KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);
    assert_int_equal(metrics().voters, 2);
    assert_int_equal(script.peers[2].counts[KZ_RAFT_TIMEOUT_NOW], 1);

    lead("Vs");
    assert_reason(change(KZ_CHANGE_REMOVE, 1), KZ_ANSWER_REFUSED, KZ_REASON_MEMBERS);
}

/* ---- The chain of signers ---- */

/* Elects the node after a membership, and after a checkpoint that ends MISSING entries before it.
 */
static void lead_after_checkpoint(uint64_t missing)
{
    start("Vvvss");
    take_over(2);
    replicate(territory(1), 1);
    uint64_t index = replicate(membership_of("vvvs"), 1);
    const struct kz_checkpoint_fields checkpoint = {.at = index - missing,
                                                    .version = kz_rules_known()};
    commit(replicate((struct kz_entry){.type = KZ_CHECKPOINT, .checkpoint = checkpoint}, 1));
    elect();
}

static void the_voters_change_only_after_a_checkpoint_of_the_last_membership(void **state)
{
    (void)state;
    static const struct kz_change changes[] = {{.what = KZ_CHANGE_PROMOTE, .node = 4},
                                               {.what = KZ_CHANGE_REMOVE, .node = 3}};
    for (size_t i = 0; i < COUNT_OF(changes); i++) {
        lead_after_checkpoint(1);
        assert_reason(send_change(changes[i]), KZ_ANSWER_UNAVAILABLE, KZ_REASON_CHANGING);
        assert_reply(change(KZ_CHANGE_REMOVE, 4), KZ_ANSWER_APPLIED); /* A standby signs nothing. */
        lead_after_checkpoint(0);
        assert_reply(send_change(changes[i]), KZ_ANSWER_APPLIED);
    }
}

static void each_change_waits_a_full_timeout_for_a_missing_checkpoint(void **state)
{
    (void)state;
    lead_after_checkpoint(1);
    for (uint64_t id = 3; id >= 2; id--) {
        assert_reason(change(KZ_CHANGE_REMOVE, id), KZ_ANSWER_UNAVAILABLE, KZ_REASON_CHANGING);
        pass(KZ_CHECKPOINT_TIMEOUT_MS - 1);
        assert_reason(change(KZ_CHANGE_REMOVE, id), KZ_ANSWER_UNAVAILABLE, KZ_REASON_CHANGING);
        pass(1);
        assert_reply(change(KZ_CHANGE_REMOVE, id), KZ_ANSWER_APPLIED);
    }
}

/* ---- Changes that a leader makes by itself ---- */

static void a_missing_key_is_added_once_and_after_the_pending_change(void **state)
{
    (void)state;
    start_with(&(struct script_options){.roles = "Vvv", .absent_id = 3, .keyless_id = 3});
    elect();
    hold_peers(true);
    change(KZ_CHANGE_ADD, 4);
    script.holds_writes = true;
    connect_peer(3);
    assert_int_equal(metrics().last_index, FIRST_INDEX + 1);
    acknowledge(2, FIRST_INDEX + 1);
    assert_int_equal(metrics().last_index, FIRST_INDEX + 2);
    assert_memory_equal(kz_member_find(kz_core_members(script.core), 3)->key, script.peers[3].key,
                        KZ_PUBLIC_KEY_SIZE);
    store(1);
    acknowledge(2, FIRST_INDEX + 2);
    assert_int_equal(metrics().applied_index, FIRST_INDEX + 2);
    assert_int_equal(metrics().last_index, FIRST_INDEX + 2);
}

static void an_old_ledger_gets_one_version_entry_before_any_command(void **state)
{
    (void)state;
    start_with(&(struct script_options){
        .roles = "Vvvs", .absent_id = 4, .rules = KZ_RULES_WITH_CHECKPOINTS - 1});
    hold_peers(true);
    elect();
    acknowledge(2, FIRST_INDEX);
    pass(HEARTBEAT_MS);
    assert_int_equal(metrics().last_index, FIRST_INDEX + 1);
    assert_reply(submit(territory(1)), KZ_ANSWER_UNAVAILABLE);
    acknowledge(2, FIRST_INDEX + 1);
    assert_int_equal(metrics().rules, KZ_RULES_WITH_CHECKPOINTS);
    assert_int_equal(metrics().last_index, FIRST_INDEX + 1);
}

static void a_stopping_leader_does_not_upgrade_the_ledger(void **state)
{
    (void)state;
    start_with(&(struct script_options){
        .roles = "Vvs", .absent_id = 3, .rules = KZ_RULES_WITH_CHECKPOINTS - 1});
    script.peers[2].state.memory_full = true; /* It cannot take over. */
    send_hello(2);
    hold_peers(true);
    elect();
    gather();
    acknowledge(2, FIRST_INDEX);
    deliver((struct kz_event){.type = KZ_EVENT_STOP});
    run();
    assert_int_equal(metrics().last_index, FIRST_INDEX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCRIPTED(a_change_is_acknowledged_when_its_entry_is_applied),
        SCRIPTED(the_next_change_waits_until_the_last_is_committed_and_stored),
        SCRIPTED(a_new_leader_changes_nothing_before_it_commits_an_entry_of_its_term),
        SCRIPTED(a_leader_that_is_deposed_in_the_same_step_changes_nothing),
        SCRIPTED(a_deposed_leader_acknowledges_a_change_only_if_it_committed_it),
        SCRIPTED(a_change_is_recorded_under_the_operator_who_made_it),
        SCRIPTED(a_refusal_needs_a_majority_in_a_round_that_began_after_the_request),
        SCRIPTED(waiting_changes_have_a_limit),
        SCRIPTED(a_transfer_succeeds_only_when_the_chosen_node_leads),
        SCRIPTED(a_transfer_fails_at_its_deadline),
        SCRIPTED(only_one_transfer_runs_at_a_time),
        SCRIPTED(a_leader_hands_over_instead_of_removing_itself),
        SCRIPTED(the_voters_change_only_after_a_checkpoint_of_the_last_membership),
        SCRIPTED(each_change_waits_a_full_timeout_for_a_missing_checkpoint),
        SCRIPTED(a_missing_key_is_added_once_and_after_the_pending_change),
        SCRIPTED(an_old_ledger_gets_one_version_entry_before_any_command),
        SCRIPTED(a_stopping_leader_does_not_upgrade_the_ledger),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
