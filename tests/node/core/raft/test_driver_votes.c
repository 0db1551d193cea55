/* SPDX-License-Identifier: Apache-2.0 */
/* Tests when a driver grants its vote, raises its term and transfers its leadership. */
#include "tests/node/core/raft/alone.h"
#include "tests/statemachine/base/testing.h"

/* Returns the request of a candidate whose only entry is the first one. */
static struct raft_request_vote request(uint64_t term, bool pre_vote)
{
    return (struct raft_request_vote){
        .term = term, .last_log_index = 1, .last_log_term = 1, .pre_vote = pre_vote};
}

static void check_state(enum kz_driver_role role, uint64_t term, uint64_t voted_for)
{
    assert_int_equal(kz_driver_role(kz_alone.driver), role);
    assert_int_equal(kz_driver_term(kz_alone.driver), term);
    assert_int_equal(kz_alone.vote.term, term);
    assert_int_equal(kz_alone.vote.voted_for, voted_for);
}

/* Starts a follower of node 1 in term 2. */
static void follow(const char *roles)
{
    kz_alone_start(roles, KZ_ALONE_CACHE_BYTES);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 1, 0, 0), KZ_OK);
    check_state(KZ_FOLLOWER, 2, 0);
}

/* ---- Granting votes ---- */

static void a_node_votes_once_in_each_term_even_across_a_restart(void **state)
{
    (void)state;
    for (unsigned restart = 0; restart < 3; restart++) {
        kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
        assert_true(kz_alone_request_vote(2, request(5, false)));
        assert_int_equal(kz_alone.vote_at_send.term, 5);
        assert_int_equal(kz_alone.vote_at_send.voted_for, 2);
        if (restart > 0) kz_alone_restart(restart - 1);
        assert_false(kz_alone_request_vote(1, request(5, false)));
        assert_false(kz_alone_request_vote(2, request(4, false)));
        assert_true(kz_alone_request_vote(2, request(5, false)));
        assert_true(kz_alone_request_vote(1, request(6, false)));
        check_state(KZ_FOLLOWER, 6, 1);
    }
}

static void a_vote_is_persisted_even_if_the_term_stays_the_same(void **state)
{
    (void)state;
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    assert_false(kz_alone_request_vote(1, (struct raft_request_vote){.term = 5}));
    check_state(KZ_FOLLOWER, 5, 0);
    assert_true(kz_alone_request_vote(2, request(5, false)));
    check_state(KZ_FOLLOWER, 5, 2);
}

/* The node has the entries 2 to 4 of term 3 (Raft thesis, section 3.6.1). */
static void a_vote_needs_a_log_that_is_at_least_as_recent(void **state)
{
    (void)state;
    static const struct {
        uint64_t last_index;
        uint64_t last_term;
        bool is_granted;
    } logs[] = {{3, 3, false}, {4, 3, true}, {5, 3, true}, {9, 2, false}, {2, 4, true}};
    for (uint64_t applied = 0; applied <= 4; applied++) {
        kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
        assert_int_equal(kz_alone_append(1, 3, 1, 1, 0, 3, 3), KZ_OK);
        kz_alone_restart(applied);
        for (size_t i = 0; i < 2 * COUNT_OF(logs); i++) {
            const struct raft_request_vote candidate = {.term = 5 + i,
                                                        .last_log_index = logs[i / 2].last_index,
                                                        .last_log_term = logs[i / 2].last_term,
                                                        .pre_vote = i % 2 == 0};
            assert_int_equal(kz_alone_request_vote(2, candidate), logs[i / 2].is_granted);
        }
    }
}

static void a_pre_vote_changes_nothing_and_its_refusal_reports_the_higher_term(void **state)
{
    (void)state;
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    assert_true(kz_alone_request_vote(1, request(7, false)));
    for (uint64_t term = 6; term <= 8; term++) {
        const struct raft_request_vote empty_log = {.term = term, .pre_vote = true};
        assert_false(kz_alone_request_vote(2, empty_log));
        assert_int_equal(kz_alone.to[2].message.request_vote_result.term, term > 7 ? term : 7);
    }
    assert_true(kz_alone_request_vote(2, request(8, true)));
    assert_int_equal(kz_alone.to[2].message.request_vote_result.term, 8);
    check_state(KZ_FOLLOWER, 7, 1);
}

/* A standby may have been promoted without knowing it (Raft thesis, section 4.1). */
static void a_standby_votes_once_its_leader_is_silent_but_stays_a_standby(void **state)
{
    (void)state;
    static const char *const memberships[] = {"vvs", "vvsv", "vsss"};
    for (size_t i = 0; i < COUNT_OF(memberships); i++) {
        follow(memberships[i]);
        kz_driver_tick(kz_alone.driver, kz_alone.now = kz_driver_deadline(kz_alone.driver) - 1);
        assert_false(kz_alone_request_vote(2, request(3, false)));
        kz_alone_tick();
        assert_int_equal(kz_driver_leader(kz_alone.driver), 0);
        assert_true(kz_alone_request_vote(2, request(3, false)));
        kz_alone_tick();
        check_state(KZ_FOLLOWER, 3, 2);
    }
}

static void a_vote_request_changes_the_role_of_no_member(void **state)
{
    (void)state;
    kz_alone_start("svvs", KZ_ALONE_CACHE_BYTES);
    assert_true(kz_alone_request_vote(2, request(2, false)));
    kz_alone_campaign();
    assert_int_equal(kz_alone.to[2].message.type, RAFT_REQUEST_VOTE);
    assert_int_equal(kz_alone.to[1].count + kz_alone.to[4].count, 0);
}

static void a_spare_and_a_node_that_is_not_a_member_do_not_vote(void **state)
{
    (void)state;
    static const char *const memberships[] = {"vvp", "vv-s", ""};
    for (size_t i = 0; i < COUNT_OF(memberships); i++) {
        kz_alone_start(memberships[i], KZ_ALONE_CACHE_BYTES);
        assert_false(kz_alone_request_vote(2, request(2, false)));
    }
}

/* A distant follower has a long election timeout, which must not delay the others' election. */
static void a_follower_refuses_votes_while_it_may_have_a_leader(void **state)
{
    (void)state;
    for (uint32_t trip_ms = 100; trip_ms <= 101; trip_ms++) {
        follow("vvv");
        kz_driver_set_round_trips(kz_alone.driver, trip_ms, 0);
        kz_alone.now += KZ_ALONE_ELECTION_MS - 1;
        assert_false(kz_alone_request_vote(2, request(3, false)));
        check_state(KZ_FOLLOWER, 2, 0);
        kz_alone.now++;
        assert_int_equal(kz_alone_request_vote(2, request(3, false)),
                         KZ_ELECTION_TRIPS * trip_ms > KZ_ALONE_ELECTION_MS);
    }
}

/* The round trip to a leader that has failed seems to grow without end. */
static void the_election_timeout_grows_only_while_the_leader_is_not_silent(void **state)
{
    (void)state;
    follow("vvv");
    kz_driver_tick(kz_alone.driver, kz_alone.now += 2 * KZ_ALONE_HEARTBEAT_MS);
    kz_driver_set_round_trips(kz_alone.driver, 200, 0);
    assert_int_equal(kz_driver_election_ms(kz_alone.driver), KZ_ELECTION_TRIPS * 200);
    kz_driver_tick(kz_alone.driver, ++kz_alone.now);
    kz_driver_set_round_trips(kz_alone.driver, 300, 0);
    assert_int_equal(kz_driver_election_ms(kz_alone.driver), KZ_ELECTION_TRIPS * 200);
    kz_driver_set_round_trips(kz_alone.driver, 0, 0);
    assert_int_equal(kz_driver_election_ms(kz_alone.driver), KZ_ALONE_ELECTION_MS);
}

static void a_leader_refuses_votes_and_keeps_its_term(void **state)
{
    (void)state;
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    kz_alone_lead();
    kz_driver_set_round_trips(kz_alone.driver, 0, 1000);
    kz_alone.now += KZ_ALONE_ELECTION_MS;
    const struct raft_request_vote rival = {.term = 3, .last_log_index = 2, .last_log_term = 2};
    assert_false(kz_alone_request_vote(2, rival));
    check_state(KZ_LEADER, 2, KZ_ALONE_ID);
    kz_alone_answer(1, 0, 2);
    assert_int_equal(kz_driver_match(kz_alone.driver, 1), 2);
}

/* ---- Candidates ---- */

static void a_candidate_counts_only_granted_votes_of_its_current_stage(void **state)
{
    (void)state;
    static const struct {
        uint64_t term; /* The fields of the response. */
        bool pre_vote;
        bool is_granted;
        bool has_won_pre_vote; /* If so, the candidate's term is 3. Otherwise it is 2. */
        enum kz_driver_role role;
        uint64_t new_term;
    } cases[] = {
        {1, true, true, false, KZ_CANDIDATE, 2},  {3, true, true, false, KZ_CANDIDATE, 3},
        {4, true, true, false, KZ_CANDIDATE, 2},  {3, true, false, false, KZ_CANDIDATE, 2},
        {4, true, false, false, KZ_FOLLOWER, 4},  {2, false, true, false, KZ_CANDIDATE, 2},
        {2, false, true, true, KZ_CANDIDATE, 3},  {3, false, true, true, KZ_LEADER, 3},
        {3, false, false, true, KZ_CANDIDATE, 3}, {3, true, true, true, KZ_CANDIDATE, 3},
        {4, false, false, true, KZ_FOLLOWER, 4},  {5, false, true, true, KZ_FOLLOWER, 5},
    };
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        follow("vvv");
        kz_alone_campaign();
        if (cases[i].has_won_pre_vote) kz_alone_vote(1, 3, true, true);
        kz_alone_vote(2, cases[i].term, cases[i].pre_vote, cases[i].is_granted);
        check_state(cases[i].role, cases[i].new_term, cases[i].new_term == 3 ? KZ_ALONE_ID : 0);
    }
}

static void a_candidate_keeps_its_votes_despite_a_rival_and_a_brief_suspension(void **state)
{
    (void)state;
    follow("vvvv");
    kz_alone_timeout_now(1);
    kz_alone_vote(1, 3, false, true);
    kz_driver_set_round_trips(kz_alone.driver, 0, 1000);
    kz_alone.now += KZ_ALONE_ELECTION_MS;
    assert_false(kz_alone_request_vote(4, request(3, false)));
    kz_driver_suspend(kz_alone.driver, true);
    kz_driver_suspend(kz_alone.driver, false);
    kz_alone_vote(2, 3, false, true);
    check_state(KZ_LEADER, 3, KZ_ALONE_ID);
}

static void a_vote_is_ignored_by_a_node_that_is_not_a_candidate(void **state)
{
    (void)state;
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    kz_alone_vote(1, 1000, false, true);
    check_state(KZ_FOLLOWER, 1, 0);
    kz_alone_lead();
    kz_alone_vote(1, 1000, false, true);
    check_state(KZ_LEADER, 2, KZ_ALONE_ID);
}

static void a_failed_election_is_repeated_as_a_pre_vote_without_the_earlier_votes(void **state)
{
    (void)state;
    follow("vvvv");
    kz_alone_timeout_now(1);
    const struct raft_request_vote *sent = &kz_alone_sent(2, RAFT_REQUEST_VOTE)->request_vote;
    assert_true(sent->disrupt_leader && !sent->pre_vote);
    kz_alone_vote(1, 3, false, true);

    kz_alone_tick();
    assert_true(!sent->disrupt_leader && sent->pre_vote);
    kz_alone_vote(2, 4, true, true);
    check_state(KZ_CANDIDATE, 3, KZ_ALONE_ID);
}

/* ---- A lone voter ---- */

static void a_lone_voter_begins_a_new_term_each_time_that_it_elects_itself(void **state)
{
    (void)state;
    kz_alone_start("s-v", KZ_ALONE_CACHE_BYTES);
    kz_alone_pass(3 * KZ_ALONE_ELECTION_MS);
    check_state(KZ_LEADER, 2, KZ_ALONE_ID);
    assert_false(
        kz_alone_request_vote(1, (struct raft_request_vote){.term = 9, .disrupt_leader = true}));
    kz_alone_tick(); /* It waits for the write of its barrier. */
    check_state(KZ_FOLLOWER, 9, 0);

    kz_alone_stored_all();
    kz_alone_tick();
    check_state(KZ_LEADER, 10, KZ_ALONE_ID);
    assert_false(kz_driver_established(kz_alone.driver));
    kz_alone_restart(1);
    check_state(KZ_LEADER, 11, KZ_ALONE_ID);
    assert_int_equal(kz_driver_term_at(kz_alone.driver, 4), 11);
    assert_false(kz_driver_established(kz_alone.driver));
}

/* libraft would make it the leader of the sender's own term. */
static void a_lone_voter_ignores_timeout_now(void **state)
{
    (void)state;
    kz_alone_start("s-v", KZ_ALONE_CACHE_BYTES);
    kz_alone_stored_all();
    assert_int_equal(kz_alone_append(1, 3, 2, 2, 0, 0, 0), KZ_OK);
    kz_alone_timeout_now(1);
    check_state(KZ_FOLLOWER, 3, 0);
}

/* ---- Transfers of the leadership ---- */

static void only_a_leader_accepts_entries_and_transfers(void **state)
{
    (void)state;
    follow("vvvs");
    struct kz_batch *stale = kz_test_applications(1, 1, 1);
    assert_false(kz_driver_submit(kz_alone.driver, kz_alone.now, stale));
    kz_batch_release(stale);
    assert_false(kz_driver_transfer(kz_alone.driver, kz_alone.now, 1));

    kz_alone_lead();
    static const uint64_t unfit[] = {0, KZ_ALONE_ID, 4, 5};
    for (size_t i = 0; i < COUNT_OF(unfit); i++)
        assert_false(kz_driver_transfer(kz_alone.driver, kz_alone.now, unfit[i]));
    assert_int_equal(kz_driver_successor(kz_alone.driver), 0);
    assert_true(kz_driver_transfer(kz_alone.driver, kz_alone.now, 1));
}

/* Begins a transfer to node 1, which has all entries but the last one, 12. */
static void begin_transfer(void)
{
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    kz_alone_lead();
    kz_alone_submit(10);
    assert_true(kz_driver_transfer(kz_alone.driver, kz_alone.now, 1));
    kz_alone_answer(1, 0, 11);
    kz_alone_answer(2, 0, 12);
    assert_int_equal(kz_driver_successor(kz_alone.driver), 1);
    assert_int_not_equal(kz_alone.to[1].message.type, RAFT_TIMEOUT_NOW);
}

static void a_successor_gets_one_timeout_now_when_it_has_all_entries(void **state)
{
    (void)state;
    begin_transfer();
    kz_alone_answer(1, 0, 12);
    assert_int_equal(kz_alone_sent(1, RAFT_TIMEOUT_NOW)->timeout_now.last_log_index, 12);
    unsigned frames = kz_alone.to[1].count;
    kz_alone_stored_all();
    assert_int_equal(kz_alone.to[1].count, frames);
}

static void a_successor_gets_no_timeout_now_after_the_transfer_has_ended(void **state)
{
    (void)state;
    begin_transfer();
    while (kz_driver_successor(kz_alone.driver) != 0) {
        kz_alone_answer(2, 0, 12);
        kz_alone_tick();
    }
    assert_int_not_equal(kz_alone.to[1].message.type, RAFT_TIMEOUT_NOW);
    kz_alone_answer(1, 0, 12);
    assert_int_not_equal(kz_alone.to[1].message.type, RAFT_TIMEOUT_NOW);
    kz_alone_submit(1); /* The next transfer must wait for this entry too. */
    assert_true(kz_driver_transfer(kz_alone.driver, kz_alone.now, 1));
    assert_int_not_equal(kz_alone.to[1].message.type, RAFT_TIMEOUT_NOW);

    begin_transfer();
    assert_int_equal(kz_alone_append(2, 3, 12, 2, 0, 0, 0), KZ_OK);
    assert_int_not_equal(kz_alone.to[1].message.type, RAFT_TIMEOUT_NOW);
}

/* ---- Suspension ---- */

static void a_suspended_follower_forgets_its_leader_and_ignores_messages(void **state)
{
    (void)state;
    follow("vvv");
    kz_driver_suspend(kz_alone.driver, false);
    assert_int_equal(kz_driver_leader(kz_alone.driver), 1);
    kz_driver_suspend(kz_alone.driver, true);
    assert_int_equal(kz_driver_leader(kz_alone.driver), 0);
    assert_int_equal(kz_alone_append(1, 3, 1, 1, 0, 1, 3), KZ_OK);
    check_state(KZ_FOLLOWER, 2, 0);
    kz_driver_suspend(kz_alone.driver, false);
    assert_int_equal(kz_alone_append(1, 3, 1, 1, 0, 1, 3), KZ_OK);
    check_state(KZ_FOLLOWER, 3, 0);
}

static void a_suspended_leader_sends_nothing_and_steps_down(void **state)
{
    (void)state;
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    kz_alone_lead();
    kz_alone_stored_all();
    kz_driver_suspend(kz_alone.driver, true);
    unsigned frames = kz_alone.to[1].count;
    for (unsigned ms = 0; ms < KZ_ALONE_ELECTION_MS; ms += KZ_ALONE_HEARTBEAT_MS) {
        assert_int_equal(kz_driver_role(kz_alone.driver), KZ_LEADER);
        kz_alone_answer(1, 0, 2);
        kz_driver_postpone_election(kz_alone.driver, kz_alone.now);
        kz_alone_pass(KZ_ALONE_HEARTBEAT_MS);
    }
    check_state(KZ_FOLLOWER, 2, KZ_ALONE_ID);
    assert_int_equal(kz_alone.to[1].count, frames);
    assert_int_equal(kz_driver_commit_index(kz_alone.driver), 1);
}

static void a_postponed_election_does_not_start(void **state)
{
    (void)state;
    follow("vvv");
    for (unsigned elections = 0; elections < 2; elections++) {
        for (unsigned i = 0; i < 3; i++) {
            kz_alone_pass(KZ_ALONE_ELECTION_MS - 1);
            kz_driver_postpone_election(kz_alone.driver, kz_alone.now);
        }
        assert_int_equal(kz_alone.to[2].count, elections);
        kz_alone_campaign();
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        KZ_ALONE_TEST(a_node_votes_once_in_each_term_even_across_a_restart),
        KZ_ALONE_TEST(a_vote_is_persisted_even_if_the_term_stays_the_same),
        KZ_ALONE_TEST(a_vote_needs_a_log_that_is_at_least_as_recent),
        KZ_ALONE_TEST(a_pre_vote_changes_nothing_and_its_refusal_reports_the_higher_term),
        KZ_ALONE_TEST(a_standby_votes_once_its_leader_is_silent_but_stays_a_standby),
        KZ_ALONE_TEST(a_vote_request_changes_the_role_of_no_member),
        KZ_ALONE_TEST(a_spare_and_a_node_that_is_not_a_member_do_not_vote),
        KZ_ALONE_TEST(a_follower_refuses_votes_while_it_may_have_a_leader),
        KZ_ALONE_TEST(the_election_timeout_grows_only_while_the_leader_is_not_silent),
        KZ_ALONE_TEST(a_leader_refuses_votes_and_keeps_its_term),
        KZ_ALONE_TEST(a_candidate_counts_only_granted_votes_of_its_current_stage),
        KZ_ALONE_TEST(a_candidate_keeps_its_votes_despite_a_rival_and_a_brief_suspension),
        KZ_ALONE_TEST(a_vote_is_ignored_by_a_node_that_is_not_a_candidate),
        KZ_ALONE_TEST(a_failed_election_is_repeated_as_a_pre_vote_without_the_earlier_votes),
        KZ_ALONE_TEST(a_lone_voter_begins_a_new_term_each_time_that_it_elects_itself),
        KZ_ALONE_TEST(a_lone_voter_ignores_timeout_now),
        KZ_ALONE_TEST(only_a_leader_accepts_entries_and_transfers),
        KZ_ALONE_TEST(a_successor_gets_one_timeout_now_when_it_has_all_entries),
        KZ_ALONE_TEST(a_successor_gets_no_timeout_now_after_the_transfer_has_ended),
        KZ_ALONE_TEST(a_suspended_follower_forgets_its_leader_and_ignores_messages),
        KZ_ALONE_TEST(a_suspended_leader_sends_nothing_and_steps_down),
        KZ_ALONE_TEST(a_postponed_election_does_not_start),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
