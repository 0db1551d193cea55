/* SPDX-License-Identifier: Apache-2.0 */
/* Linearizable reads on a follower, and its part in confirming a leader (G2). */
#include "tests/node/core/scripted/script.h"

#define READ_TIMEOUT_MS (4 * ELECTION_MS + 500)
#define APPLIED         (FIRST_INDEX - 1)

static void follow(const char *roles)
{
    start(roles);
    take_over(2);
}

static unsigned requests_sent_to(uint64_t id)
{
    return script.peers[id].counts[KZ_PEER_READ_INDEX];
}

static uint64_t last_nonce(void)
{
    return script.peers[script.leader].pairs[KZ_PEER_READ_INDEX].first;
}

static void answer(uint64_t id, uint64_t nonce, uint64_t index)
{
    send_pair(id, KZ_PEER_READ_INDEX_ANSWER, nonce, index);
}

/* ---- The read index ---- */

static void a_read_is_answered_when_the_read_index_is_applied(void **state)
{
    (void)state;
    static const char *const clusters[] = {"Vvv", "Sv"};
    for (size_t i = 0; i < COUNT_OF(clusters); i++) {
        follow(clusters[i]);
        uint64_t tag = query();
        assert_waiting(tag);
        uint64_t last = replicate(application(0), 3);
        answer(2, last_nonce(), last - 1);
        commit(last - 2);
        assert_waiting(tag);
        commit(last - 1);
        assert_reply(tag, KZ_ANSWER_APPLIED);
        assert_int_equal(script.replies[tag].index, last - 1);
    }
}

/* The leader may have acknowledged a command between the two reads. */
static void the_index_for_an_earlier_read_does_not_serve_a_later_one(void **state)
{
    (void)state;
    follow("Vvv");
    uint64_t earlier = query();
    uint64_t earlier_nonce = last_nonce();
    uint64_t later = query();
    answer(2, earlier_nonce, APPLIED);
    assert_reply(earlier, KZ_ANSWER_APPLIED);
    assert_waiting(later);
    answer(2, last_nonce(), APPLIED + 1);
    assert_waiting(later);
    commit(replicate(territory(1), 1));
    assert_reply(later, KZ_ANSWER_APPLIED);
}

static void the_index_for_a_later_read_serves_the_earlier_ones_that_have_none(void **state)
{
    (void)state;
    follow("Vvv");
    uint64_t last = replicate(application(0), 2);
    uint64_t first = query();
    answer(2, last_nonce(), last - 1);
    const uint64_t tags[] = {query(), query()};
    answer(2, last_nonce(), last);
    commit(last - 1);
    assert_reply(first, KZ_ANSWER_APPLIED);
    assert_waiting(tags[0]);
    commit(last);
    assert_reply(tags[0], KZ_ANSWER_APPLIED);
    assert_reply(tags[1], KZ_ANSWER_APPLIED);
}

static void an_answer_to_a_request_that_was_not_sent_is_ignored(void **state)
{
    (void)state;
    follow("Vvv");
    uint64_t tag = query();
    answer(2, last_nonce() + 1, APPLIED);
    answer(2, last_nonce() - 1, APPLIED);
    assert_waiting(tag);
}

static void an_answer_to_the_process_before_a_restart_is_ignored(void **state)
{
    (void)state;
    static const uint64_t seeds[] = {5, 6, 4};
    uint64_t old_nonce = 0;
    for (size_t i = 0; i < COUNT_OF(seeds); i++) {
        start_with(&(struct script_options){.roles = "Vvv", .seed = seeds[i]});
        take_over(2);
        uint64_t tag = query();
        answer(2, old_nonce, APPLIED);
        assert_waiting(tag);
        old_nonce = last_nonce();
    }
}

static void a_request_is_repeated_at_each_heartbeat_until_it_is_answered(void **state)
{
    (void)state;
    follow("Vvv");
    pass(HEARTBEAT_MS);
    assert_int_equal(requests_sent_to(2), 0);
    query();
    uint64_t nonce = last_nonce();
    for (unsigned count = 1; count <= 2; count++) {
        pass(HEARTBEAT_MS - 1);
        assert_int_equal(requests_sent_to(2), count);
        pass(1);
        assert_int_equal(requests_sent_to(2), count + 1);
    }
    answer(2, nonce, APPLIED + 1);
    pass(2 * HEARTBEAT_MS);
    assert_int_equal(requests_sent_to(2), 3);
    assert_int_equal(requests_sent_to(3), 0);
}

static void a_read_fails_if_its_index_is_not_applied_by_its_deadline(void **state)
{
    (void)state;
    follow("Vvv");
    uint64_t tag = query();
    answer(2, last_nonce(), APPLIED + 1);
    pass(1);
    uint64_t younger = query();
    pass(READ_TIMEOUT_MS - 2);
    assert_waiting(tag);
    pass(1);
    assert_reason(tag, KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);
    assert_waiting(younger);
}

/* ---- Changes of the leader ---- */

static void a_read_that_arrives_without_a_leader_takes_no_earlier_answer(void **state)
{
    (void)state;
    follow("Vvv");
    query();
    uint64_t old_nonce = last_nonce();
    answer(2, old_nonce, APPLIED);
    script.leader = 0;
    pass(2 * ELECTION_MS);
    uint64_t tag = query();
    answer(2, old_nonce, APPLIED);
    answer(2, old_nonce + 1, APPLIED);
    assert_waiting(tag);
    assert_int_equal(requests_sent_to(2), 1);

    take_over(3);
    answer(2, old_nonce, APPLIED);
    assert_waiting(tag);
    answer(3, last_nonce(), APPLIED);
    assert_reply(tag, KZ_ANSWER_APPLIED);
}

static void a_new_leader_is_asked_only_for_the_reads_without_an_index(void **state)
{
    (void)state;
    for (uint64_t next = 2; next <= 3; next++) { /* The same node may win the next term. */
        follow("Vvv");
        const uint64_t indexed[] = {query(), query()};
        answer(2, last_nonce(), APPLIED + 1);
        uint64_t tag = query();
        unsigned sent = requests_sent_to(next);
        take_over(next);
        assert_int_equal(requests_sent_to(next), sent + 1);

        commit(replicate(territory(1), 1));
        assert_reply(indexed[0], KZ_ANSWER_APPLIED);
        assert_reply(indexed[1], KZ_ANSWER_APPLIED);
        assert_waiting(tag);
        answer(next, last_nonce(), APPLIED + 1);
        assert_reply(tag, KZ_ANSWER_APPLIED);
    }
}

static void a_read_goes_to_a_leader_that_appears_in_the_same_term(void **state)
{
    (void)state;
    start("Vvv");
    request_vote(2, 2);
    uint64_t tag = query();
    script.leader = 2;
    script.term = 2;
    commit(0);
    answer(2, last_nonce(), APPLIED);
    assert_reply(tag, KZ_ANSWER_APPLIED);
}

static void a_follower_that_becomes_the_leader_confirms_the_reads_without_an_index(void **state)
{
    (void)state;
    follow("Vvv");
    uint64_t indexed = query();
    answer(2, last_nonce(), replicate(territory(1), 1));
    uint64_t tag = query();
    uint64_t nonce = last_nonce();
    elect();
    assert_reply(indexed, KZ_ANSWER_APPLIED);
    answer(2, nonce, APPLIED);
    assert_waiting(tag);
    confirm(3);
    assert_reply(tag, KZ_ANSWER_APPLIED);
}

static void a_deposed_leader_asks_for_no_index_that_it_does_not_need(void **state)
{
    (void)state;
    lead("Vvv");
    gather();
    change(KZ_CHANGE_PROMOTE, 9); /* Its refusal asks for a round. */
    send_pair(3, KZ_PEER_READ_INDEX, 77, 0);
    take_over(2);
    run();
    assert_int_equal(requests_sent_to(2), 0);
}

/* ---- Messages for a leader ---- */

static void a_follower_gives_out_no_read_index(void **state)
{
    (void)state;
    follow("Vvv");
    send_pair(3, KZ_PEER_READ_INDEX, 77, 0);
    pass(HEARTBEAT_MS);
    assert_int_equal(metrics().confirm_rounds, 0);
    assert_int_equal(script.peers[3].counts[KZ_PEER_READ_INDEX_ANSWER], 0);
}

static void assert_confirmation(uint64_t term, uint64_t round)
{
    assert_int_equal(script.peers[2].pairs[KZ_PEER_CONFIRMED].first, term);
    assert_int_equal(script.peers[2].pairs[KZ_PEER_CONFIRMED].second, round);
}

static void a_confirmation_names_the_term_of_the_follower_at_that_moment(void **state)
{
    (void)state;
    follow("Vvv");
    uint64_t term = script.term;
    send_pair(2, KZ_PEER_CONFIRM, term, 77);
    assert_confirmation(term, 77);
    send_pair(2, KZ_PEER_CONFIRM, term + 5, 78);
    assert_confirmation(term, 78);

    gather();
    request_vote(3, term + 1);
    send_pair(2, KZ_PEER_CONFIRM, term, 79);
    run();
    assert_confirmation(term + 1, 79);
}

static void a_starting_node_confirms_nothing_and_serves_only_local_reads(void **state)
{
    (void)state;
    start_with(&(struct script_options){.roles = "Vvv", .holds_loads = true});
    send_pair(2, KZ_PEER_CONFIRM, 1, 77);
    assert_int_equal(script.peers[2].counts[KZ_PEER_CONFIRMED], 0);
    assert_reason(send_query((struct kz_query){.what = KZ_QUERY_STATUS}), KZ_ANSWER_UNAVAILABLE,
                  KZ_REASON_STARTING);
    assert_reply(send_query((struct kz_query){.what = KZ_QUERY_STATUS, .local = true}),
                 KZ_ANSWER_APPLIED);

    complete_load();
    send_pair(2, KZ_PEER_CONFIRM, 1, 78);
    assert_confirmation(1, 78);
}

/* ---- The end of the ledger, for a watcher that has more entries than this node ---- */

static void the_end_is_reported_only_after_a_linearizable_read(void **state)
{
    (void)state;
    follow("Vvv");
    uint64_t tag = watch(100);
    pass(READ_TIMEOUT_MS - 1);
    assert_int_equal(metrics().pending_reads, 1);
    pass(1); /* The first read fails. */
    pass(1); /* The next one begins. */
    assert_waiting(tag);
    answer(2, last_nonce(), APPLIED + 1);
    assert_waiting(tag);
    commit(replicate(territory(1), 1));
    assert_int_equal(script.replies[tag].index, APPLIED + 2);
}

static void the_read_for_a_replaced_watch_does_not_serve_the_new_one(void **state)
{
    (void)state;
    follow("Vvv");
    watch(100);
    uint64_t old_nonce = last_nonce();
    uint64_t tag = watch(200);
    answer(2, old_nonce, APPLIED);
    assert_waiting(tag);
    answer(2, last_nonce(), APPLIED);
    assert_int_equal(script.replies[tag].index, APPLIED + 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        SCRIPTED(a_read_is_answered_when_the_read_index_is_applied),
        SCRIPTED(the_index_for_an_earlier_read_does_not_serve_a_later_one),
        SCRIPTED(the_index_for_a_later_read_serves_the_earlier_ones_that_have_none),
        SCRIPTED(an_answer_to_a_request_that_was_not_sent_is_ignored),
        SCRIPTED(an_answer_to_the_process_before_a_restart_is_ignored),
        SCRIPTED(a_request_is_repeated_at_each_heartbeat_until_it_is_answered),
        SCRIPTED(a_read_fails_if_its_index_is_not_applied_by_its_deadline),
        SCRIPTED(a_read_that_arrives_without_a_leader_takes_no_earlier_answer),
        SCRIPTED(a_new_leader_is_asked_only_for_the_reads_without_an_index),
        SCRIPTED(a_read_goes_to_a_leader_that_appears_in_the_same_term),
        SCRIPTED(a_follower_that_becomes_the_leader_confirms_the_reads_without_an_index),
        SCRIPTED(a_deposed_leader_asks_for_no_index_that_it_does_not_need),
        SCRIPTED(a_follower_gives_out_no_read_index),
        SCRIPTED(a_confirmation_names_the_term_of_the_follower_at_that_moment),
        SCRIPTED(a_starting_node_confirms_nothing_and_serves_only_local_reads),
        SCRIPTED(the_end_is_reported_only_after_a_linearizable_read),
        SCRIPTED(the_read_for_a_replaced_watch_does_not_serve_the_new_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
