/* SPDX-License-Identifier: Apache-2.0 */
/* One driver, spoken to by hand: what reaches libraft, and what comes out. */
#include "tests/node/core/raft/alone.h"
#include "tests/node/core/raft/records.h"
#include "tests/statemachine/base/testing.h"

#include "statemachine/base/bytes.h"

/* The flags of the vote result that was sent to PEER last. */
static uint8_t sent_flags(uint64_t peer)
{
    assert_int_equal(kz_alone.to[peer].bytes[5], KZ_RAFT_VOTE_RESULT);
    return kz_alone.to[peer].bytes[KZ_FRAME_HEADER_SIZE + 8];
}

/* ---- Writes ---- */

static void a_write_overtaken_by_a_truncation_counts_for_nothing(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 9, 2), KZ_OK);
    assert_int_equal(kz_alone_append(1, 2, 10, 2, 0, 10, 2), KZ_OK);
    assert_int_equal(kz_alone_append(2, 3, 5, 2, 0, 2, 3), KZ_OK);
    assert_int_equal(kz_alone.write_count, 3);
    assert_int_equal(kz_alone.drops[0], 0);
    assert_int_equal(kz_alone.drops[2], 6);
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 7);

    kz_alone_stored(0);
    assert_int_equal(kz_driver_stored_index(kz_alone.driver), 1);
    kz_alone_stored(1);
    assert_int_equal(kz_driver_stored_index(kz_alone.driver), 1);
    kz_alone_stored(2);
    assert_int_equal(kz_driver_stored_index(kz_alone.driver), 7);
    assert_int_equal(kz_alone_field(2, 2), 7);
}

static void what_is_here_already_is_not_written_again(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 9, 2), KZ_OK);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 9, 2), KZ_OK);
    assert_int_equal(kz_alone.write_count, 1);
    assert_int_equal(kz_alone_append(1, 2, 5, 2, 0, 9, 2), KZ_OK);
    assert_int_equal(kz_alone.write_count, 2);
    assert_int_equal(kz_alone.writes[1]->first_index, 11);
    assert_int_equal(kz_alone.writes[1]->count, 4);
    assert_int_equal(kz_alone.drops[1], 0);
}

static void a_membership_that_was_replaced_does_not_count(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    assert_int_equal(kz_alone_append_membership(1, 2, 1, 1, "vvvs"), KZ_OK);
    assert_int_equal(kz_driver_membership(kz_alone.driver)->count, 4);
    assert_int_equal(kz_alone_append(2, 3, 1, 1, 0, 1, 3), KZ_OK);
    assert_int_equal(kz_driver_membership(kz_alone.driver)->count, 3);
}

static void nothing_is_committed_before_it_is_durable_and_it_never_falls(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 8, 9, 2), KZ_OK);
    assert_int_equal(kz_driver_committed(kz_alone.driver), 1);
    kz_alone_stored(0);
    assert_int_equal(kz_driver_committed(kz_alone.driver), 8);
    /* A heartbeat from where the leader thinks the follower is: libraft's own index falls. */
    assert_int_equal(kz_alone_append(1, 2, 4, 2, 10, 0, 0), KZ_OK);
    assert_int_equal(kz_driver_committed(kz_alone.driver), 8);
}

static void the_vote_is_made_durable_before_the_answer_leaves(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    struct raft_message message = {.type = RAFT_REQUEST_VOTE};
    message.request_vote.term = 5;
    message.request_vote.last_log_index = 1;
    message.request_vote.last_log_term = 1;
    assert_int_equal(kz_alone_message(2, &message), KZ_OK);
    assert_int_equal(kz_alone.vote_at_send.term, 5);
    assert_int_equal(kz_alone.vote_at_send.voted_for, 2);
    assert_int_equal(kz_alone.to[2].bytes[5], KZ_RAFT_VOTE_RESULT);
    assert_int_equal(sent_flags(2), 1);
    assert_int_equal(kz_alone_message(1, &message), KZ_OK);
    assert_int_equal(sent_flags(1), 0);
}

/* ---- Entries that no leader may append ---- */

/* Entry 3, behind one of time 5000. */
static const struct kz_entry wrong_entries[] = {
    {.type = KZ_BARRIER, .time = 4999},
    {.type = KZ_BARRIER, .time = KZ_ALONE_TIME_MAX + 1},
    {.type = KZ_VERSION_ENTRY, .time = 5000, .version = {2}},
};

static void an_entry_that_no_leader_may_append_is_not_stored(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof wrong_entries / sizeof wrong_entries[0]; i++) {
        kz_alone_start("vvv", 1u << 20);
        assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 1, 2), KZ_OK);
        assert_int_equal(kz_alone_append_entry(1, 2, 2, 2, &wrong_entries[i]), KZ_MISMATCH);
        assert_int_equal(kz_driver_last_index(kz_alone.driver), 2);
        kz_alone_stop(NULL);
    }
    kz_alone_start("vvv", 1u << 20);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 1, 2), KZ_OK);
    const struct kz_entry right = {.type = KZ_BARRIER, .time = KZ_ALONE_TIME_MAX};
    assert_int_equal(kz_alone_append_entry(1, 2, 2, 2, &right), KZ_OK);
}

/* To refuse it would stop this node, and nobody else. */
static void what_a_majority_has_is_stored_whatever_it_is(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof wrong_entries / sizeof wrong_entries[0]; i++) {
        kz_alone_start("vvv", 1u << 20);
        assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 1, 2), KZ_OK);
        assert_int_equal(kz_alone_append_entry(1, 2, 2, 3, &wrong_entries[i]), KZ_OK);
        assert_int_equal(kz_driver_last_index(kz_alone.driver), 3);
        kz_alone_stop(NULL);
    }
    kz_alone_start("vvv", 1u << 20);
}

/* libraft ends a node that is told so, and one faulty member could end all. */
static void what_is_committed_is_not_contradicted(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 8, 9, 2), KZ_OK);
    kz_alone_stored(0);
    assert_int_equal(kz_driver_committed(kz_alone.driver), 8);
    assert_int_equal(kz_alone_append(2, 3, 4, 2, 0, 1, 3), KZ_MISMATCH);
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 10);
    kz_alone.now += 10 * 300;
    assert_int_equal(kz_alone_append(2, 4, 8, 3, 0, 0, 0), KZ_MISMATCH);
    assert_int_equal(kz_alone_append(1, 4, 8, 2, 0, 1, 4), KZ_OK); /* the first that is not */
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 9);
    assert_int_equal(kz_alone_append(1, 5, 8, 3, 0, 0, 0),
                     KZ_CORRUPT); /* the second that says so */
}

static void a_refused_leader_is_not_heard_for_some_elections(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 1, 2), KZ_OK);
    assert_int_equal(kz_alone_append_entry(1, 2, 2, 2, &wrong_entries[0]), KZ_MISMATCH);
    kz_alone.now += 10 * 300 - 1;
    assert_int_equal(kz_alone_append(1, 2, 2, 2, 0, 1, 2), KZ_OK);
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 2);
    assert_int_equal(kz_alone_append(2, 3, 2, 2, 0, 1, 3), KZ_OK);
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 3);
    kz_alone.now++;
    assert_int_equal(kz_alone_append(1, 4, 3, 3, 0, 1, 4), KZ_OK);
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 4);
}

/* ---- Elections that libraft would not hold ---- */

static struct raft_message vote_request(uint64_t term, bool pre_vote)
{
    struct raft_message message = {.type = RAFT_REQUEST_VOTE};
    message.request_vote.term = term;
    message.request_vote.last_log_index = 1;
    message.request_vote.last_log_term = 1;
    message.request_vote.pre_vote = pre_vote;
    return message;
}

static void a_standby_votes_once_it_has_heard_no_leader(void **state)
{
    (void)state;
    kz_alone_start("vvs", 1u << 20);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 1, 0, 0), KZ_OK);
    assert_int_equal(kz_driver_leader(kz_alone.driver), 1);
    struct raft_message message = vote_request(3, false);
    assert_int_equal(kz_alone_message(2, &message), KZ_OK);
    assert_int_equal(sent_flags(2), 0);

    kz_alone_tick();
    assert_int_equal(kz_driver_leader(kz_alone.driver), 0);
    assert_int_equal(kz_alone_message(2, &message), KZ_OK);
    assert_int_equal(sent_flags(2), 1);
    assert_int_equal(kz_alone.vote.voted_for, 2);
    assert_int_equal(kz_driver_role(kz_alone.driver), KZ_FOLLOWER);
}

static void a_refused_pre_vote_tells_the_higher_term(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    struct raft_message vote = vote_request(7, false);
    assert_int_equal(kz_alone_message(1, &vote), KZ_OK);
    struct raft_message message = vote_request(3, true);
    assert_int_equal(kz_alone_message(2, &message), KZ_OK);
    assert_int_equal(sent_flags(2), 2);
    assert_int_equal(kz_alone_field(2, 0), 7);
}

/* No election is possible behind the last term that a message can carry. */
static void a_term_far_ahead_is_not_taken(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    struct raft_message vote = vote_request(INT64_MAX, false);
    vote.request_vote.disrupt_leader = true;
    assert_int_equal(kz_alone_message(1, &vote), KZ_MALFORMED);
    assert_int_equal(kz_alone_append(1, INT64_MAX, 1, 1, 0, 1, 2), KZ_MALFORMED);
    assert_int_equal(kz_driver_term(kz_alone.driver), 1);
    vote.request_vote.term = 1 + KZ_TERMS_AHEAD_MAX;
    assert_int_equal(kz_alone_message(1, &vote), KZ_OK);
    assert_int_equal(kz_driver_term(kz_alone.driver), 1 + KZ_TERMS_AHEAD_MAX);
}

static void a_lone_voter_that_lost_the_lead_raises_the_term(void **state)
{
    (void)state;
    kz_alone_start("--v", 1u << 20);
    assert_int_equal(kz_driver_role(kz_alone.driver), KZ_LEADER);
    assert_int_equal(kz_driver_term(kz_alone.driver), 2);
    struct raft_message message = {.type = RAFT_REQUEST_VOTE};
    message.request_vote.term = 9;
    message.request_vote.disrupt_leader = true;
    assert_int_equal(kz_alone_message(1, &message), KZ_OK);
    assert_int_equal(kz_driver_role(kz_alone.driver), KZ_FOLLOWER);
    assert_int_equal(kz_driver_term(kz_alone.driver), 9);
    kz_alone_stored(0);

    kz_alone_tick();
    assert_int_equal(kz_driver_role(kz_alone.driver), KZ_LEADER);
    assert_int_equal(kz_driver_term(kz_alone.driver), 10);
    assert_int_equal(kz_alone.vote.term, 10);
    assert_int_equal(kz_alone.vote.voted_for, 3);
}

/* ---- Handing over ---- */

/* Leads, and begins to hand over to node 1, which lacks the last entry. Returns: that entry. */
static uint64_t begin_to_hand_over(void)
{
    kz_alone_start("vvv", 0);
    kz_alone_lead();
    kz_alone_submit(10);
    uint64_t last = kz_driver_last_index(kz_alone.driver);
    assert_true(kz_driver_transfer(kz_alone.driver, kz_alone.now, 1));
    kz_alone_answer(1, 0, last - 1);
    assert_int_not_equal(kz_alone.to[1].bytes[5], KZ_RAFT_TIMEOUT_NOW);
    return last;
}

static void a_successor_is_asked_once_it_has_all_entries(void **state)
{
    (void)state;
    uint64_t last = begin_to_hand_over();
    kz_alone_answer(1, 0, last);
    assert_int_equal(kz_alone.to[1].bytes[5], KZ_RAFT_TIMEOUT_NOW);
    assert_int_equal(kz_alone_field(1, 1), last);
}

static void a_successor_that_lags_too_long_is_not_asked(void **state)
{
    (void)state;
    uint64_t last = begin_to_hand_over();
    while (kz_driver_leader(kz_alone.driver) == 0) {
        kz_alone_answer(2, 0, last - 1);
        kz_alone_tick();
    }
    kz_alone_answer(1, 0, last);
    assert_int_not_equal(kz_alone.to[1].bytes[5], KZ_RAFT_TIMEOUT_NOW);
}

/* ---- Messages that libraft must not see ---- */

static void an_append_of_an_old_term_is_answered_without_a_hint_from_nowhere(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    assert_int_equal(kz_alone_append(1, 5, 1, 1, 0, 0, 0), KZ_OK);
    assert_int_equal(kz_alone_append(2, 4, 1, 1, 0, 3, 4), KZ_OK);
    assert_int_equal(kz_alone.write_count, 0);
    assert_int_equal(kz_alone_field(2, 0), 5);
    assert_int_equal(kz_alone_field(2, 1), 1);
    assert_int_equal(kz_alone_field(2, 2), 0);
}

static void a_second_leader_of_the_own_term_is_not_heard(void **state)
{
    (void)state;
    kz_alone_start("--v", 1u << 20);
    assert_int_equal(kz_alone_append(1, kz_driver_term(kz_alone.driver), 1, 1, 0, 0, 0),
                     KZ_MALFORMED);
    assert_int_equal(kz_driver_role(kz_alone.driver), KZ_LEADER);
}

static void a_vote_that_nobody_asked_for_is_not_heard(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    struct raft_message message = {.type = RAFT_REQUEST_VOTE_RESULT};
    message.request_vote_result.term = 1000;
    message.request_vote_result.vote_granted = true;
    assert_int_equal(kz_alone_message(1, &message), KZ_OK);
    assert_int_equal(kz_driver_term(kz_alone.driver), 1);
    assert_int_equal(kz_driver_role(kz_alone.driver), KZ_FOLLOWER);
}

static void frames_of_another_kind_are_refused(void **state)
{
    (void)state;
    kz_alone_start("vvv", 1u << 20);
    uint8_t frame[KZ_RAFT_APPEND_HEADER_SIZE] = {0};
    kz_frame_seal(frame, 0x60, 0, 0);
    assert_int_equal(kz_alone_receive(1, frame, KZ_FRAME_HEADER_SIZE), KZ_NEWER);
    kz_frame_seal(frame, KZ_RAFT_TIMEOUT_NOW, 0, 3);
    assert_int_equal(kz_alone_receive(1, frame, KZ_FRAME_HEADER_SIZE + 3), KZ_MALFORMED);
}

/* ---- Starts ---- */

static enum kz_status start_from(const struct kz_driver_start *log)
{
    kz_alone_create();
    struct kz_error error;
    return kz_driver_start(kz_alone.driver, 1, log, &error);
}

static void a_log_without_a_membership_is_refused(void **state)
{
    (void)state;
    const struct kz_term_run runs[] = {{1, 1}, {5, 2}};
    uint8_t record[KZ_RECORD_SIZE_MAX];
    size_t size = kz_test_membership("vvv", record, sizeof record);
    struct kz_driver_start log = {.vote = {2, 0},
                                  .applied = 9,
                                  .last_index = 9,
                                  .runs = runs,
                                  .run_count = 2,
                                  .membership = record,
                                  .membership_size = size - 1,
                                  .membership_index = 1};
    assert_int_equal(start_from(&log), KZ_CORRUPT);
    kz_alone_stop(NULL);
    log.membership_size = size;
    assert_int_equal(start_from(&log), KZ_OK);
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 9);
    assert_int_equal(kz_driver_committed(kz_alone.driver), 9);
}

static void a_pristine_node_waits_to_be_spoken_to(void **state)
{
    (void)state;
    const struct kz_driver_start nothing = {0};
    assert_int_equal(start_from(&nothing), KZ_OK);
    for (unsigned i = 0; i < 20; i++)
        kz_alone_tick();
    assert_int_equal(kz_driver_term(kz_alone.driver), 0);
    for (unsigned i = 0; i < KZ_ALONE_PEERS_MAX; i++)
        assert_int_equal(kz_alone.to[i].count, 0);
}

/* An import's first membership may have no members: no cluster, and no crash either. */
static void a_membership_without_members_is_an_empty_configuration(void **state)
{
    (void)state;
    kz_alone_start("", 0);
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 1);
    assert_int_equal(kz_driver_membership(kz_alone.driver)->count, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        KZ_ALONE_TEST(a_write_overtaken_by_a_truncation_counts_for_nothing),
        KZ_ALONE_TEST(what_is_here_already_is_not_written_again),
        KZ_ALONE_TEST(a_membership_that_was_replaced_does_not_count),
        KZ_ALONE_TEST(nothing_is_committed_before_it_is_durable_and_it_never_falls),
        KZ_ALONE_TEST(the_vote_is_made_durable_before_the_answer_leaves),
        KZ_ALONE_TEST(an_entry_that_no_leader_may_append_is_not_stored),
        KZ_ALONE_TEST(what_a_majority_has_is_stored_whatever_it_is),
        KZ_ALONE_TEST(what_is_committed_is_not_contradicted),
        KZ_ALONE_TEST(a_refused_leader_is_not_heard_for_some_elections),
        KZ_ALONE_TEST(a_standby_votes_once_it_has_heard_no_leader),
        KZ_ALONE_TEST(a_refused_pre_vote_tells_the_higher_term),
        KZ_ALONE_TEST(a_term_far_ahead_is_not_taken),
        KZ_ALONE_TEST(a_lone_voter_that_lost_the_lead_raises_the_term),
        KZ_ALONE_TEST(a_successor_is_asked_once_it_has_all_entries),
        KZ_ALONE_TEST(a_successor_that_lags_too_long_is_not_asked),
        KZ_ALONE_TEST(an_append_of_an_old_term_is_answered_without_a_hint_from_nowhere),
        KZ_ALONE_TEST(a_second_leader_of_the_own_term_is_not_heard),
        KZ_ALONE_TEST(a_vote_that_nobody_asked_for_is_not_heard),
        KZ_ALONE_TEST(frames_of_another_kind_are_refused),
        KZ_ALONE_TEST(a_log_without_a_membership_is_refused),
        KZ_ALONE_TEST(a_pristine_node_waits_to_be_spoken_to),
        KZ_ALONE_TEST(a_membership_without_members_is_an_empty_configuration),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
