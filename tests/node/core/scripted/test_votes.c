/* SPDX-License-Identifier: Apache-2.0 */
/* What a node holds back until its term, vote and identity are durable, and what it finishes when
 * it halts or stops (G1). */
#include "node/core/step/events.h"
#include "tests/node/core/scripted/script.h"

/* ---- The term and the vote ---- */

static void assert_written_vote(uint64_t term, uint64_t voted_for)
{
    assert_int_equal(script.written_vote.term, term);
    assert_int_equal(script.written_vote.voted_for, voted_for);
}

static void a_vote_is_sent_only_when_it_is_durable(void **state)
{
    (void)state;
    start("Vvv");
    script.holds_vote = true;
    request_vote(2, 2);
    assert_written_vote(2, 2);
    pass(HEARTBEAT_MS);
    assert_int_equal(script.peers[2].counts[KZ_RAFT_VOTE_RESULT], 0);
    assert_reply(send_query((struct kz_query){.what = KZ_QUERY_STATUS, .local = true}),
                 KZ_ANSWER_APPLIED);
    store_vote();
    assert_true(script.peers[2].vote.vote_granted);
}

static void a_candidate_asks_for_votes_only_when_its_own_is_durable(void **state)
{
    (void)state;
    start("Vvv");
    pass(2 * ELECTION_MS);
    script.holds_vote = true;
    unsigned pre_votes = script.peers[3].counts[KZ_RAFT_REQUEST_VOTE];
    grant_vote(2, 2, true);
    assert_written_vote(2, 1);
    assert_int_equal(script.peers[3].counts[KZ_RAFT_REQUEST_VOTE], pre_votes);
    store_vote();
    assert_int_equal(script.peers[3].counts[KZ_RAFT_REQUEST_VOTE], pre_votes + 1);
}

static void a_vote_that_changes_during_its_write_waits_for_a_second_write(void **state)
{
    (void)state;
    start("Vvv");
    script.holds_vote = true;
    request_vote(2, 2);
    request_vote(3, 3);
    assert_written_vote(2, 2);
    store_vote();
    assert_written_vote(3, 3);
    assert_int_equal(script.peers[3].counts[KZ_RAFT_VOTE_RESULT], 0);
    unsigned writes = script.vote_write_count;
    store_vote();
    assert_true(script.peers[3].vote.vote_granted);
    assert_int_equal(script.vote_write_count, writes);
}

static void nothing_is_sent_to_a_new_peer_before_its_identity_is_durable(void **state)
{
    (void)state;
    start_with(&(struct script_options){.roles = "Vvv", .absent_id = 3});
    script.holds_vote = true;
    unsigned writes = script.vote_write_count;
    connect_peer(3);
    assert_int_equal(script.vote_write_count, writes + 1);
    assert_int_equal(script.peers[3].counts[KZ_PEER_HELLO], 0);
    store_vote();
    assert_int_equal(script.peers[3].counts[KZ_PEER_HELLO], 1);
}

static void entries_of_a_new_term_are_written_only_when_that_term_is_durable(void **state)
{
    (void)state;
    start("Vvv");
    script.holds_vote = true;
    script.holds_writes = true;
    take_over(2);
    replicate(application(0), 1);
    uint64_t last = replicate(application(0), 1);
    send_pair(2, KZ_PEER_CONFIRM, script.term, 77);
    assert_int_equal(script.write_count, 0);
    assert_int_equal(script.peers[2].counts[KZ_PEER_CONFIRMED], 0);
    store_vote();
    assert_int_equal(script.write_count, 2);
    store(2);
    assert_int_equal(script.peers[2].acknowledged, last);
}

static void a_link_that_is_closed_takes_its_held_vote_with_it(void **state)
{
    (void)state;
    start("Vvv");
    script.holds_vote = true;
    request_vote(2, 2);
    request_vote(3, 3);
    deliver((struct kz_event){
        .type = KZ_EVENT_BAD_FRAME, .link = script.peers[2].dialed, .status = KZ_MALFORMED});
    assert_int_equal(script.update.close_count, 1);
    store_vote();
    store_vote();
    assert_int_equal(script.peers[2].counts[KZ_RAFT_VOTE_RESULT], 0);
    assert_int_equal(script.peers[3].counts[KZ_RAFT_VOTE_RESULT], 1);
}

static void no_election_begins_while_a_vote_is_being_written(void **state)
{
    (void)state;
    start("Vvv");
    script.holds_vote = true;
    request_vote(2, 2);
    pass(3 * ELECTION_MS);
    store_vote();
    pass(ELECTION_MS - 1);
    assert_int_equal(script.core->role, KZ_FOLLOWER);
    pass(ELECTION_MS + 1);
    assert_int_equal(script.core->role, KZ_CANDIDATE);
}

/* ---- Halting and stopping ---- */

static void halt(void)
{
    static const struct kz_error error = {.status = KZ_IO, .text = "the disk failed"};
    deliver((struct kz_event){.type = KZ_EVENT_DISK_FAILED, .error = &error});
}

static void a_step_that_halts_sends_and_writes_nothing(void **state)
{
    (void)state;
    for (int changes_vote = 0; changes_vote <= 1; changes_vote++) {
        start("Vvv");
        take_over(2);
        gather();
        replicate(application(0), 1);
        send_pair(2, KZ_PEER_CONFIRM, script.term, 77);
        connect_client(true);
        if (changes_vote) request_vote(3, script.term + 1);
        halt();
        send_pair(3, KZ_PEER_CLOCK_ANSWER, 0, 0);
        step();
        assert_true(script.update.halted);
        assert_int_equal(script.update.outgoing_count, 0);
        assert_int_equal(script.update.write_count, 0);
        assert_null(script.update.vote);
    }
}

static void a_node_that_halts_stores_its_identity_without_waiting_for_its_vote(void **state)
{
    (void)state;
    start_with(&(struct script_options){.roles = "Vvv", .absent_id = 3});
    script.holds_vote = true;
    request_vote(2, 2);
    connect_peer(3);
    assert_null(script.update.identity);
    halt();
    assert_non_null(script.update.identity);
}

static void stop(void)
{
    deliver((struct kz_event){.type = KZ_EVENT_STOP});
}

static void a_stopping_node_waits_for_its_commands_and_their_results(void **state)
{
    (void)state;
    lead("V");
    script.holds_writes = true;
    uint64_t tag = submit(territory(1));
    stop();
    assert_reason(submit(territory(2)), KZ_ANSWER_UNAVAILABLE, KZ_REASON_STOPPING);
    store(1);
    assert_reply(tag, KZ_ANSWER_APPLIED);
    assert_false(script.update.stopped);
    assert_int_equal(script.writes[0].result_first, FIRST_INDEX + 1);
    store(1);
    assert_true(script.update.stopped);
}

static void a_stopping_node_waits_for_its_vote_until_the_deadline(void **state)
{
    (void)state;
    for (int finishes = 0; finishes <= 1; finishes++) {
        start("Vvv");
        script.holds_vote = true;
        request_vote(2, 2);
        stop();
        pass(KZ_STOP_MS - 1);
        stop(); /* A second signal does not move the deadline. */
        assert_false(script.update.stopped);
        if (finishes)
            store_vote();
        else
            pass(1);
        assert_true(script.update.stopped);
    }
}

static void a_stopping_leader_waits_for_the_quorum_of_a_command(void **state)
{
    (void)state;
    lead("Vv");
    script.peers[2].state.memory_full = true; /* It cannot take over. */
    send_hello(2);
    hold_peers(true);
    uint64_t tag = submit(territory(1));
    stop();
    assert_false(script.update.stopped);
    acknowledge(2, FIRST_INDEX + 1);
    assert_reply(tag, KZ_ANSWER_APPLIED);
    assert_true(script.update.stopped);
}

static void a_stopping_leader_waits_two_election_timeouts_for_its_successor(void **state)
{
    (void)state;
    for (int takes_over = 0; takes_over <= 1; takes_over++) {
        lead("Vv");
        stop();
        assert_int_equal(script.peers[2].counts[KZ_RAFT_TIMEOUT_NOW], 1);
        pass(2 * ELECTION_MS - 1);
        assert_false(script.update.stopped);
        if (takes_over)
            take_over(2);
        else
            pass(1);
        assert_true(script.update.stopped);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCRIPTED(a_vote_is_sent_only_when_it_is_durable),
        SCRIPTED(a_candidate_asks_for_votes_only_when_its_own_is_durable),
        SCRIPTED(a_vote_that_changes_during_its_write_waits_for_a_second_write),
        SCRIPTED(nothing_is_sent_to_a_new_peer_before_its_identity_is_durable),
        SCRIPTED(entries_of_a_new_term_are_written_only_when_that_term_is_durable),
        SCRIPTED(a_link_that_is_closed_takes_its_held_vote_with_it),
        SCRIPTED(no_election_begins_while_a_vote_is_being_written),
        SCRIPTED(a_step_that_halts_sends_and_writes_nothing),
        SCRIPTED(a_node_that_halts_stores_its_identity_without_waiting_for_its_vote),
        SCRIPTED(a_stopping_node_waits_for_its_commands_and_their_results),
        SCRIPTED(a_stopping_node_waits_for_its_vote_until_the_deadline),
        SCRIPTED(a_stopping_leader_waits_for_the_quorum_of_a_command),
        SCRIPTED(a_stopping_leader_waits_two_election_timeouts_for_its_successor),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
