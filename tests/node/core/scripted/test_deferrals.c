/* SPDX-License-Identifier: Apache-2.0 */
/* Commands that a leader answers without an entry. Such an answer is a read of the state, so it
 * must be linearizable too (G2, G4). */
#include "tests/node/core/scripted/script.h"

static void a_refusal_needs_a_majority_in_a_round_that_began_after_the_command(void **state)
{
    (void)state;
    static const char *const clusters[] = {"Vv", "Vvvs", "Vvvv", "Vvvvv"};
    for (size_t i = 0; i < COUNT_OF(clusters); i++) {
        uint64_t last_needed = 1 + strspn(clusters[i], "Vv") / 2;
        lead(clusters[i]);
        query();
        const struct kz_peer_pair earlier = script.peers[2].pairs[KZ_PEER_CONFIRM];
        uint64_t tag = submit_independent(application(1));
        for (uint64_t id = 2; id <= strlen(clusters[i]); id++)
            send_pair(id, KZ_PEER_CONFIRMED, earlier.first, earlier.second);
        for (uint64_t id = 2; id <= last_needed; id++) {
            assert_waiting(tag);
            confirm(id);
        }
        assert_reply(tag, KZ_ANSWER_REFUSED);
        assert_int_equal(script.replies[tag].index, FIRST_INDEX);
    }
}

static void each_refusal_waits_for_its_own_round(void **state)
{
    (void)state;
    lead("Vvv");
    uint64_t first = submit_independent(application(1));
    const struct kz_peer_pair round = script.peers[2].pairs[KZ_PEER_CONFIRM];
    uint64_t second = submit_independent(application(2));
    send_pair(2, KZ_PEER_CONFIRMED, round.first, round.second);
    assert_reply(first, KZ_ANSWER_REFUSED);
    assert_waiting(second);
}

/* A lone voter confirms the round after the step has checked its commands. */
static void only_a_round_that_a_command_waits_for_costs_another_step(void **state)
{
    (void)state;
    lead("V");
    unsigned steps = script.step_count;
    assert_reply(submit_independent(application(1)), KZ_ANSWER_REFUSED);
    assert_int_equal(script.step_count, steps + 2);
    assert_reply(query(), KZ_ANSWER_APPLIED);
    assert_int_equal(script.step_count, steps + 3);
}

static void a_refusal_waits_for_a_committed_entry_that_the_leader_has_not_stored(void **state)
{
    (void)state;
    lead("Vvv");
    script.holds_writes = true;
    submit(territory(1));
    uint64_t tag = submit_independent(application(2));
    confirm(2);
    assert_waiting(tag);
    script.holds_writes = false;
    store(1);
    assert_reply(tag, KZ_ANSWER_APPLIED);
    assert_int_equal(script.replies[tag].result, KZ_RESULT_OK);
}

static void a_refusal_does_not_wait_for_an_uncommitted_entry(void **state)
{
    (void)state;
    lead("Vvv");
    hold_peers(true);
    submit(territory(1));
    uint64_t tag = submit_independent(application(2));
    confirm(2);
    assert_reply(tag, KZ_ANSWER_REFUSED);
}

static struct kz_entry administrator(void)
{
    return (struct kz_entry){
        .type = KZ_ACTOR, .actor_entry = {.number = 1, .role = KZ_ADMINISTRATOR, .key_hash = {1}}};
}

static void a_refusal_and_a_change_wait_for_an_actor_entry_in_flight(void **state)
{
    (void)state;
    lead("Vvv");
    hold_peers(true);
    submit(administrator());
    uint64_t tag = submit_independent(application(2));
    confirm(2);
    assert_waiting(tag);
    assert_reason(change(KZ_CHANGE_ADD, 4), KZ_ANSWER_BUSY, KZ_REASON_PENDING);
    acknowledge(2, FIRST_INDEX + 1);
    assert_reason(tag, KZ_ANSWER_REFUSED, KZ_REASON_NO_ACTOR);
}

static void only_the_commands_of_an_actor_that_is_being_changed_wait_for_that(void **state)
{
    (void)state;
    struct kz_entry entry = territory(0);
    lead("Vvv");
    hold_peers(true);
    submit(administrator());
    entry.actor = 1;
    uint64_t tag = submit(entry);
    assert_int_equal(metrics().last_index, FIRST_INDEX + 1);
    entry.actor = 2;
    submit(entry);
    assert_int_equal(metrics().last_index, FIRST_INDEX + 2);
    confirm(2);
    acknowledge(2, FIRST_INDEX + 1);
    assert_reason(tag, KZ_ANSWER_REFUSED, KZ_REASON_NO_ACTOR);
}

static void a_repeat_is_answered_only_when_the_original_is_applied(void **state)
{
    (void)state;
    lead("Vvv");
    hold_peers(true);
    submit(territory(1));
    uint64_t tag = submit(territory(1));
    confirm(2);
    assert_waiting(tag);
    assert_int_equal(script.peers[2].counts[KZ_PEER_CONFIRM], 1);
    acknowledge(2, FIRST_INDEX + 1);
    assert_reply(tag, KZ_ANSWER_REPEATED);
    assert_int_equal(script.replies[tag].index, FIRST_INDEX + 1);
    assert_int_equal(metrics().last_index, FIRST_INDEX + 1);
}

/* The original of a repeat may still be committed, so only its outcome is unknown. */
static void a_deposed_leader_refuses_none_of_its_deferred_commands(void **state)
{
    (void)state;
    lead("Vvv");
    hold_peers(true);
    uint64_t refused = submit_independent(application(2));
    submit(territory(1));
    uint64_t repeat = submit(territory(1));
    take_over(2);
    assert_reply(refused, KZ_ANSWER_NOT_LEADER);
    assert_reply(repeat, KZ_ANSWER_UNKNOWN);
}

static void deferred_commands_fail_when_the_leader_stops_accepting_writes(void **state)
{
    (void)state;
    lead("Vvv");
    uint64_t tag = submit_independent(application(1));
    change(KZ_CHANGE_LEADER, 2);
    assert_reason(tag, KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);
}

static void the_deferred_command_of_a_client_that_has_left_is_dropped(void **state)
{
    (void)state;
    lead("Vvv");
    submit_independent(application(1));
    deliver((struct kz_event){.type = KZ_EVENT_CLOSED, .link = script.client});
    connect_client(true);
    submit(territory(2));
    confirm(2);
    assert_int_equal(metrics().pending_commands, 0);
    assert_int_equal(metrics().last_index, FIRST_INDEX + 1);
}

/* An entry of the old leader may have the same request id. */
static void a_new_leader_decides_nothing_before_it_applies_an_entry_of_its_term(void **state)
{
    (void)state;
    start("Vvv");
    take_over(2);
    uint64_t inherited = replicate(territory(1), 1);
    script.holds_writes = true;
    elect();
    assert_int_equal(metrics().commit_index, inherited + 1);
    assert_reason(submit(territory(1)), KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);
    store(1);
    uint64_t tag = submit(territory(1));
    assert_reply(tag, KZ_ANSWER_REPEATED);
    assert_int_equal(script.replies[tag].index, inherited);
}

/* The leader hands over in the step in which its memory becomes full. */
static void a_batch_that_raft_refuses_fails_only_its_own_commands(void **state)
{
    (void)state;
    lead("Vvv");
    hold_peers(true);
    uint64_t earlier = submit(territory(1));
    script.core->options.state_bytes_max = kz_machine_bytes(script.core->machine);
    gather();
    const uint64_t tags[] = {submit(territory(2)), submit(territory(3))};
    run();
    assert_reason(tags[0], KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);
    assert_reason(tags[1], KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);
    acknowledge(2, FIRST_INDEX + 1);
    assert_reply(earlier, KZ_ANSWER_APPLIED);
}

static void a_command_needs_the_version_of_the_rules_that_introduced_it(void **state)
{
    (void)state;
    const struct kz_entry entry = {.type = KZ_RENEW, .application_only.application = 1};
    uint32_t needed = kz_record_rules(&entry);
    for (uint32_t rules = needed - 1; rules <= needed; rules++) {
        start_with(&(struct script_options){.roles = "Vvs", .absent_id = 3, .rules = rules});
        elect();
        assert_int_equal(script.replies[submit(entry)].reason,
                         rules < needed ? KZ_REASON_RULES : KZ_REASON_NONE);
    }
}

static void a_command_that_is_no_record_is_malformed(void **state)
{
    (void)state;
    uint8_t bytes[128];
    const uint8_t record[KZ_RECORD_HEADER_SIZE] = {0};
    struct kz_writer writer = kz_writer_init(bytes, sizeof(bytes));
    struct kz_message_writer message;
    kz_submit_begin(&message, &writer);
    kz_submit_add(&message, &(struct kz_command){.record = record, .size = sizeof(record)});
    kz_message_finish(&message, 0);
    lead("V");
    assert_reason(send_request(&writer), KZ_ANSWER_MALFORMED, KZ_REASON_RECORD);
}

static void only_entries_that_the_rules_refuse_use_up_the_quota(void **state)
{
    (void)state;
    start("Vvv");
    kz_quota_init(&script.core->quota, 1);
    take_over(2);
    commit(replicate(territory(1), 2)); /* One is accepted, and the other repeats it. */
    elect();
    struct kz_entry refused = application(0);
    refused.application.territory = 9;
    assert_reply(submit(refused), KZ_ANSWER_APPLIED);
    assert_reason(submit(refused), KZ_ANSWER_BUSY, KZ_REASON_REFUSALS);
}

static void deferred_commands_count_towards_the_limit_in_flight(void **state)
{
    (void)state;
    start_with(&(struct script_options){.roles = "Vvv", .pending_max = 2});
    elect();
    hold_peers(true);
    assert_waiting(submit(application(1)));
    assert_waiting(submit_independent(application(2)));
    assert_reason(submit(application(3)), KZ_ANSWER_BUSY, KZ_REASON_PENDING);
}

static void a_connection_has_a_limit_of_pending_commands(void **state)
{
    (void)state;
    lead("Vvv");
    struct kz_link_state *link = kz_links_find(&script.core->links, script.client);
    link->pending = KZ_PENDING_PER_LINK_MAX - 1;
    assert_reply(submit(application(1)), KZ_ANSWER_APPLIED);
    hold_peers(true);
    assert_waiting(submit(application(2)));
    assert_reason(submit(application(3)), KZ_ANSWER_BUSY, KZ_REASON_PENDING);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCRIPTED(a_refusal_needs_a_majority_in_a_round_that_began_after_the_command),
        SCRIPTED(each_refusal_waits_for_its_own_round),
        SCRIPTED(only_a_round_that_a_command_waits_for_costs_another_step),
        SCRIPTED(a_refusal_waits_for_a_committed_entry_that_the_leader_has_not_stored),
        SCRIPTED(a_refusal_does_not_wait_for_an_uncommitted_entry),
        SCRIPTED(a_refusal_and_a_change_wait_for_an_actor_entry_in_flight),
        SCRIPTED(only_the_commands_of_an_actor_that_is_being_changed_wait_for_that),
        SCRIPTED(a_repeat_is_answered_only_when_the_original_is_applied),
        SCRIPTED(a_deposed_leader_refuses_none_of_its_deferred_commands),
        SCRIPTED(deferred_commands_fail_when_the_leader_stops_accepting_writes),
        SCRIPTED(the_deferred_command_of_a_client_that_has_left_is_dropped),
        SCRIPTED(a_new_leader_decides_nothing_before_it_applies_an_entry_of_its_term),
        SCRIPTED(a_batch_that_raft_refuses_fails_only_its_own_commands),
        SCRIPTED(a_command_needs_the_version_of_the_rules_that_introduced_it),
        SCRIPTED(a_command_that_is_no_record_is_malformed),
        SCRIPTED(only_entries_that_the_rules_refuse_use_up_the_quota),
        SCRIPTED(deferred_commands_count_towards_the_limit_in_flight),
        SCRIPTED(a_connection_has_a_limit_of_pending_commands),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
