/* SPDX-License-Identifier: Apache-2.0 */
/* Tests whose votes and acknowledgements a driver counts, and how many it needs. */
#include "tests/node/core/raft/alone.h"
#include "tests/statemachine/base/testing.h"

/* Memberships in which node 3 is a voter, with the size of their quorum. */
static const struct cluster {
    const char *roles;
    unsigned quorum;
} clusters[] = {
    {"--v", 1},   {"ssv", 1},  {"v-v", 2},   {"vsvss", 2},   {"svvp", 2},  {"vvv", 2},
    {"vvvss", 2}, {"vvvv", 3}, {"svvvv", 3}, {"vvvvsss", 3}, {"vvvvv", 3}, {"svvvvvs", 3},
};

enum response { PRE_VOTE, VOTE, ACKNOWLEDGEMENT };

/* Delivers PEER's positive response. NUMBER is the term of a vote, or the acknowledged index. */
static void respond(uint64_t peer, enum response response, uint64_t number)
{
    if (response == ACKNOWLEDGEMENT)
        kz_alone_answer(peer, 0, number);
    else
        kz_alone_vote(peer, number, response == PRE_VOTE, true);
}

/* Delivers the responses of a stranger, of all peers that are not voters, and of the first COUNT
 * other voters. Each response arrives twice. */
static void respond_with(const char *roles, unsigned count, enum response response, uint64_t number)
{
    for (unsigned copy = 0; copy < 2; copy++) {
        respond(KZ_TEST_ID_MAX, response, number);
        unsigned voters = 0;
        for (uint64_t id = 1; id <= strlen(roles); id++) {
            if (id == KZ_ALONE_ID || (roles[id - 1] == 'v' && voters++ >= count)) continue;
            respond(id, response, number);
        }
    }
}

/* Checks that the driver, a follower, wins each stage of an election with exactly QUORUM votes,
 * including its own. */
static void check_election(const char *roles, unsigned quorum)
{
    uint64_t term = kz_driver_term(kz_alone.driver) + 1;
    kz_alone_campaign();
    respond_with(roles, quorum - 2, PRE_VOTE, term);
    assert_int_equal(kz_alone.vote.term, term - 1);
    respond_with(roles, quorum - 1, PRE_VOTE, term);
    assert_int_equal(kz_alone.vote.term, term);
    assert_int_equal(kz_alone.vote.voted_for, KZ_ALONE_ID);

    respond_with(roles, quorum - 2, VOTE, term);
    assert_int_equal(kz_driver_role(kz_alone.driver), KZ_CANDIDATE);
    respond_with(roles, quorum - 1, VOTE, term);
    assert_int_equal(kz_driver_role(kz_alone.driver), KZ_LEADER);
}

/* Checks that the driver, a leader, commits its last entry once exactly QUORUM voters, including
 * itself, have stored it. */
static void check_commit(const char *roles, unsigned quorum)
{
    uint64_t last = kz_driver_last_index(kz_alone.driver);
    if (quorum > 1) {
        kz_alone_stored_all();
        respond_with(roles, quorum - 2, ACKNOWLEDGEMENT, last);
    }
    respond_with(roles, quorum - 1, ACKNOWLEDGEMENT, last - 1);
    assert_true(kz_driver_commit_index(kz_alone.driver) < last);
    kz_alone_stored_all();
    respond_with(roles, quorum - 1, ACKNOWLEDGEMENT, last);
    assert_int_equal(kz_driver_commit_index(kz_alone.driver), last);
    assert_int_equal(kz_driver_committed(kz_alone.driver), last);
}

/* Starts a leader of term 2 that has committed its barrier, entry 2. */
static void establish(const struct cluster *cluster)
{
    kz_alone_start(cluster->roles, KZ_ALONE_CACHE_BYTES);
    if (cluster->quorum > 1) kz_alone_lead();
    assert_false(kz_driver_established(kz_alone.driver));
    check_commit(cluster->roles, cluster->quorum);
    assert_true(kz_driver_established(kz_alone.driver));
}

/* ---- A fixed membership ---- */

static void an_election_needs_a_majority_of_the_voters(void **state)
{
    (void)state;
    for (size_t i = 0; i < COUNT_OF(clusters); i++) {
        kz_alone_start(clusters[i].roles, KZ_ALONE_CACHE_BYTES);
        if (clusters[i].quorum > 1) check_election(clusters[i].roles, clusters[i].quorum);
        assert_int_equal(kz_driver_leader(kz_alone.driver), KZ_ALONE_ID);
        assert_int_equal(kz_alone.vote.term, 2);
    }
}

static void only_a_voter_starts_an_election(void **state)
{
    (void)state;
    static const char *const memberships[] = {"v-s", "vvs", "vvp", "v--", "vv-", "--s"};
    for (size_t i = 0; i < COUNT_OF(memberships); i++) {
        kz_alone_start(memberships[i], KZ_ALONE_CACHE_BYTES);
        kz_alone_pass(10 * KZ_ALONE_ELECTION_MS);
        assert_int_equal(kz_driver_role(kz_alone.driver), KZ_FOLLOWER);
        assert_int_equal(kz_driver_term(kz_alone.driver), 1);
        assert_int_equal(kz_alone.to[1].count, 0);
    }
}

static void a_commit_needs_a_majority_of_the_voters(void **state)
{
    (void)state;
    for (size_t i = 0; i < COUNT_OF(clusters); i++) {
        establish(&clusters[i]);
        kz_alone_submit(2);
        check_commit(clusters[i].roles, clusters[i].quorum);
    }
}

static void a_leader_counts_itself_only_after_its_own_write(void **state)
{
    (void)state;
    for (size_t i = 0; i < COUNT_OF(clusters); i++) {
        establish(&clusters[i]);
        kz_alone_submit(1);
        kz_alone_submit(1);
        respond_with(clusters[i].roles, clusters[i].quorum - 1, ACKNOWLEDGEMENT, 4);
        assert_int_equal(kz_driver_commit_index(kz_alone.driver), 2);
        kz_alone_stored(1);
        assert_int_equal(kz_driver_commit_index(kz_alone.driver), 3);
        kz_alone_stored(2);
        assert_int_equal(kz_driver_commit_index(kz_alone.driver), 4);
    }
}

/* Reads need the commit index, while the state machine may only apply durable entries. */
static void followers_can_commit_an_entry_before_the_leader_has_stored_it(void **state)
{
    (void)state;
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    kz_alone_lead();
    respond_with("vvv", 2, ACKNOWLEDGEMENT, 2);
    assert_int_equal(kz_driver_commit_index(kz_alone.driver), 2);
    assert_int_equal(kz_driver_committed(kz_alone.driver), 1);
    kz_alone_stored_all();
    assert_int_equal(kz_driver_committed(kz_alone.driver), 2);
}

static void a_leader_steps_down_unless_a_majority_of_the_voters_responds(void **state)
{
    (void)state;
    for (size_t i = 0; i < COUNT_OF(clusters); i++) {
        establish(&clusters[i]);
        for (unsigned missing = 0; missing < 2 && missing < clusters[i].quorum; missing++) {
            for (unsigned beat = 0; beat < 20; beat++) {
                kz_alone_pass(KZ_ALONE_HEARTBEAT_MS);
                respond_with(clusters[i].roles, clusters[i].quorum - 1 - missing, ACKNOWLEDGEMENT,
                             2);
            }
            assert_int_equal(kz_driver_role(kz_alone.driver) == KZ_LEADER, missing == 0);
            assert_int_equal(kz_driver_established(kz_alone.driver), missing == 0);
            assert_int_equal(kz_driver_term(kz_alone.driver), 2);
        }
    }
}

/* ---- Terms ---- */

/* Raft thesis, section 3.6.2. */
static void entries_of_earlier_terms_are_committed_only_with_the_barrier(void **state)
{
    (void)state;
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 1, 3, 2), KZ_OK);
    kz_alone_stored_all();
    kz_alone_lead();
    kz_alone_stored_all();
    respond_with("vvv", 2, ACKNOWLEDGEMENT, 4);
    assert_int_equal(kz_driver_commit_index(kz_alone.driver), 1);
    assert_false(kz_driver_established(kz_alone.driver));
    kz_alone_answer(1, 0, 5);
    assert_int_equal(kz_driver_commit_index(kz_alone.driver), 5);
    assert_true(kz_driver_established(kz_alone.driver));
}

static void a_leader_that_is_elected_again_needs_a_new_barrier_and_new_responses(void **state)
{
    (void)state;
    establish(&(struct cluster){"vvv", 2});
    kz_alone_pass(2 * KZ_ALONE_ELECTION_MS);
    kz_alone_lead();
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 3);
    assert_int_equal(kz_driver_term_at(kz_alone.driver, 3), 3);
    assert_int_equal(kz_driver_match(kz_alone.driver, 1), 0);
    kz_alone_stored_all();

    const struct raft_message late = {.type = RAFT_APPEND_ENTRIES_RESULT,
                                      .append_entries_result = {.term = 2, .last_log_index = 3}};
    assert_int_equal(kz_alone_message(1, &late), KZ_OK);
    assert_false(kz_driver_established(kz_alone.driver));
    kz_alone_answer(1, 0, 3);
    assert_true(kz_driver_established(kz_alone.driver));
}

static void a_rejection_is_not_an_acknowledgement(void **state)
{
    (void)state;
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    kz_alone_lead();
    kz_alone_submit(5);
    kz_alone_stored_all();
    kz_alone_answer(1, 7, 6);
    assert_int_equal(kz_driver_match(kz_alone.driver, 1), 0);
    assert_int_equal(kz_driver_commit_index(kz_alone.driver), 1);
}

/* ---- Changes of the membership ---- */

/* Changes that alter the quorum, or the voters that form it. */
static const struct cluster changes[][2] = {
    {{"s-v", 1}, {"v-v", 2}},   {{"v-v", 2}, {"--v", 1}},     {{"vsv", 2}, {"vvv", 2}},
    {{"vvv", 2}, {"-vv", 2}},   {{"vvv", 2}, {"vvvs", 2}},    {{"vvvs", 2}, {"vvvv", 3}},
    {{"vvvv", 3}, {"-vvv", 2}}, {{"vvvvs", 3}, {"vvvvv", 3}}, {{"vvvvv", 3}, {"v-vvv", 3}},
};

/* Raft thesis, section 4.1. */
static void a_membership_is_committed_by_its_own_quorum(void **state)
{
    (void)state;
    for (size_t i = 0; i < COUNT_OF(changes); i++) {
        establish(&changes[i][0]);
        assert_true(kz_alone_change(changes[i][1].roles));
        assert_int_equal(kz_driver_membership_index(kz_alone.driver), 3);
        check_commit(changes[i][1].roles, changes[i][1].quorum);
    }
}

static void a_membership_change_is_refused_until_the_previous_one_is_committed(void **state)
{
    (void)state;
    establish(&(struct cluster){"vvv", 2});
    kz_alone_submit(1);
    assert_true(kz_alone_change("vvvs"));
    kz_alone_stored_all();
    kz_alone_answer(1, 0, 3);
    assert_false(kz_alone_change("vvvss"));
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 4);
    assert_int_equal(kz_driver_membership(kz_alone.driver)->count, 4);
    kz_alone_answer(1, 0, 4);
    assert_true(kz_alone_change("vvvss"));
}

static void an_election_uses_the_last_membership_even_if_it_is_not_committed(void **state)
{
    (void)state;
    /* Each change is tried without a restart, and after one with 0 and 1 applied entries. */
    for (size_t i = 0; i < 3 * COUNT_OF(changes); i++) {
        const struct cluster *change = changes[i / 3];
        if (change[0].quorum == 1 || change[1].quorum == 1) continue;
        kz_alone_start(change[0].roles, KZ_ALONE_CACHE_BYTES);
        assert_int_equal(kz_alone_append_membership(1, 2, 1, 1, change[1].roles), KZ_OK);
        kz_alone_stored_all();
        if (i % 3 > 0) kz_alone_restart(i % 3 - 1);
        check_election(change[1].roles, change[1].quorum);
    }
}

static void the_previous_quorum_returns_when_a_membership_is_replaced(void **state)
{
    (void)state;
    for (size_t i = 0; i < 3 * COUNT_OF(changes); i++) {
        const struct cluster *change = changes[i / 3];
        if (change[0].quorum == 1 || change[1].quorum == 1) continue;
        kz_alone_start(change[0].roles, KZ_ALONE_CACHE_BYTES);
        assert_int_equal(kz_alone_append_membership(1, 2, 1, 1, change[1].roles), KZ_OK);
        if (i % 3 > 0) kz_alone_restart(i % 3 - 1);
        assert_int_equal(kz_alone_append(2, 3, 1, 1, 0, 1, 3), KZ_OK);
        kz_alone_stored_all();
        assert_int_equal(kz_driver_membership_index(kz_alone.driver), 1);
        check_election(change[0].roles, change[0].quorum);
        check_commit(change[0].roles, change[0].quorum);
    }
}

/* Node 4 is promoted in entry 2. The follower learns that this entry is committed only from the
 * message that promotes node 5, and the next leader replaces that second promotion. */
static void a_committed_membership_stays_when_the_next_one_is_replaced(void **state)
{
    (void)state;
    for (unsigned restart = 0; restart < 4; restart++) {
        kz_alone_start("vvvss", KZ_ALONE_CACHE_BYTES);
        assert_int_equal(kz_alone_append_membership(1, 2, 1, 1, "vvvvs"), KZ_OK);
        assert_int_equal(kz_alone_append_batch(1, 2, 2, 2, kz_test_change(3, 2, "vvvvv")), KZ_OK);
        if (restart > 0) kz_alone_restart(restart - 1);
        assert_int_equal(kz_alone_append(2, 3, 2, 2, 2, 1, 3), KZ_OK);
        kz_alone_stored_all();
        assert_int_equal(kz_driver_membership_index(kz_alone.driver), 2);
        check_election("vvvvs", 3);
        check_commit("vvvvs", 3);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        KZ_ALONE_TEST(an_election_needs_a_majority_of_the_voters),
        KZ_ALONE_TEST(only_a_voter_starts_an_election),
        KZ_ALONE_TEST(a_commit_needs_a_majority_of_the_voters),
        KZ_ALONE_TEST(a_leader_counts_itself_only_after_its_own_write),
        KZ_ALONE_TEST(followers_can_commit_an_entry_before_the_leader_has_stored_it),
        KZ_ALONE_TEST(a_leader_steps_down_unless_a_majority_of_the_voters_responds),
        KZ_ALONE_TEST(entries_of_earlier_terms_are_committed_only_with_the_barrier),
        KZ_ALONE_TEST(a_leader_that_is_elected_again_needs_a_new_barrier_and_new_responses),
        KZ_ALONE_TEST(a_rejection_is_not_an_acknowledgement),
        KZ_ALONE_TEST(a_membership_is_committed_by_its_own_quorum),
        KZ_ALONE_TEST(a_membership_change_is_refused_until_the_previous_one_is_committed),
        KZ_ALONE_TEST(an_election_uses_the_last_membership_even_if_it_is_not_committed),
        KZ_ALONE_TEST(the_previous_quorum_returns_when_a_membership_is_replaced),
        KZ_ALONE_TEST(a_committed_membership_stays_when_the_next_one_is_replaced),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
