/* SPDX-License-Identifier: Apache-2.0 */
/* Tests which entries and messages of a faulty peer the driver refuses. */
#include "tests/node/core/raft/alone.h"
#include "tests/statemachine/base/testing.h"

#define REFUSED_MS (10 * KZ_ALONE_ELECTION_MS)
#define NEXT_DAY   (KZ_TEST_TIME + KZ_TIME_GAP_MS_MAX)

/* Starts a follower of node 1 in term 2, whose last entry is 2. */
static void follow(void)
{
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 1, 2), KZ_OK);
    kz_alone_stored_all();
}

/* Returns a batch of COUNT barriers of term 2, with the timestamps TIMES. */
static struct kz_batch *barriers(uint64_t first, const int64_t *times, uint32_t count)
{
    struct kz_batch *batch = kz_batch_create(first, count, 1000);
    for (uint32_t i = 0; i < count; i++)
        kz_test_entry(batch, 2, &(struct kz_entry){.type = KZ_BARRIER, .time = times[i]});
    return batch;
}

/* ---- Entries that no leader may append ---- */

static const struct kz_entry backdated = {.type = KZ_BARRIER, .time = KZ_TEST_TIME - 1};

/* A committed entry is always stored, because a refusal would stop only this node. */
static void an_invalid_entry_is_refused_unless_it_is_committed(void **state)
{
    (void)state;
    static const struct {
        int64_t time;
        int64_t time_max;
        uint32_t rules; /* The version that the entry activates, or 0 for a barrier. */
        bool is_valid;
    } cases[] = {
        {KZ_TEST_TIME - 1, INT64_MAX, 0, false},
        {KZ_TEST_TIME, 0, 0, true},
        {NEXT_DAY, 0, 0, true},
        {NEXT_DAY + 1, NEXT_DAY, 0, false},
        {NEXT_DAY + 1, NEXT_DAY + 1, 0, true},
        {KZ_TEST_TIME, 0, 2, true},
        {KZ_TEST_TIME, 0, 3, true},
        {KZ_TEST_TIME, 0, 4, false},
    };
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        const struct kz_entry entry = {.type = cases[i].rules > 0 ? KZ_VERSION_ENTRY : KZ_BARRIER,
                                       .time = cases[i].time,
                                       .version = {cases[i].rules}};
        for (uint64_t commit = 2; commit <= 3; commit++) {
            follow();
            kz_alone.limits = (struct kz_entry_limits){cases[i].time_max, 3};
            bool is_stored = cases[i].is_valid || commit == 3;
            assert_int_equal(kz_alone_append_entry(1, 2, 2, commit, &entry),
                             is_stored ? KZ_OK : KZ_MISMATCH);
            assert_int_equal(kz_driver_last_index(kz_alone.driver), is_stored ? 3 : 2);
            assert_int_equal(kz_driver_leader_commit(kz_alone.driver), is_stored ? commit : 0);
        }
    }
}

static void only_a_version_entry_is_compared_with_the_supported_rules(void **state)
{
    (void)state;
    follow();
    kz_alone.limits.rules_max = 0;
    struct kz_batch *batch = kz_batch_create(3, 1, 1000);
    kz_test_application(batch, 2, KZ_TEST_TIME, UINT64_MAX);
    assert_int_equal(kz_alone_append_batch(1, 2, 2, 0, batch), KZ_OK);
    assert_int_equal(kz_alone_append_membership(1, 2, 3, 2, "vvvs"), KZ_OK);
}

static void each_timestamp_is_compared_with_the_one_directly_before_it(void **state)
{
    (void)state;
    static const struct {
        int64_t times[3];
        uint64_t commit;
        enum kz_status status;
    } cases[] = {
        {{6000, 6000, 6001}, 0, KZ_OK},
        {{6000, 5999, 6001}, 3, KZ_MISMATCH},
        {{6000, 6002, 6001}, 4, KZ_MISMATCH},
        {{6000, 5999, 5999}, 4, KZ_OK},
    };
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        follow();
        assert_int_equal(
            kz_alone_append_batch(1, 2, 2, cases[i].commit, barriers(3, cases[i].times, 3)),
            cases[i].status);
    }

    /* A replacement may be older than the entry that it replaces, but not than its predecessor. */
    for (int64_t time = 5999; time <= 6000; time++) {
        follow();
        assert_int_equal(kz_alone_append_batch(1, 2, 2, 0, barriers(3, (int64_t[]){6000, 7000}, 2)),
                         KZ_OK);
        assert_int_equal(kz_driver_last_time(kz_alone.driver), 7000);
        struct kz_batch *batch = kz_batch_create(4, 1, 1000);
        kz_test_application(batch, 3, time, 0);
        assert_int_equal(kz_alone_append_batch(2, 3, 2, 0, batch),
                         time < 6000 ? KZ_MISMATCH : KZ_OK);
    }
}

static void an_invalid_entry_that_is_committed_here_may_arrive_again(void **state)
{
    (void)state;
    follow();
    assert_int_equal(kz_alone_append_entry(1, 2, 2, 3, &backdated), KZ_OK);
    assert_int_equal(kz_alone_append_entry(1, 2, 2, 0, &backdated), KZ_OK);
}

static void entries_that_do_not_continue_the_log_are_rejected_without_validation(void **state)
{
    (void)state;
    for (uint64_t previous = 2; previous <= 3; previous++) {
        follow();
        assert_int_equal(kz_alone_append_entry(2, 3, previous, 0, &backdated), KZ_OK);
        assert_int_equal(
            kz_alone_sent(2, RAFT_APPEND_ENTRIES_RESULT)->append_entries_result.rejected, previous);
    }
}

/* ---- Conflicts with committed entries ---- */

/* Starts a follower with the entries 2 to 10 of term 2, and the commit index 6. The entries are not
 * durable yet, which must not make them replaceable. */
static void follow_and_commit(void)
{
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 6, 9, 2), KZ_OK);
}

/* Each message covers the entries from PREVIOUS to LAST, which have term 3 from DIFFERENT on. */
static void a_committed_entry_is_never_replaced(void **state)
{
    (void)state;
    for (uint64_t previous = 4; previous <= 7; previous++) {
        for (uint64_t last = previous; last <= 8; last++) {
            for (uint64_t different = previous; different <= last + 1; different++) {
                follow_and_commit();
                struct kz_batch *batch = kz_batch_create(previous + 1, 4, 1000);
                for (uint64_t index = previous + 1; index <= last; index++)
                    kz_test_application(batch, index < different ? 2 : 3, KZ_TEST_TIME, index);
                bool conflicts = different <= last && different <= 6;
                bool replaces = different <= last && different > previous && !conflicts;
                assert_int_equal(
                    kz_alone_append_batch(2, 3, previous < different ? 2 : 3, 0, batch),
                    conflicts ? KZ_MISMATCH : KZ_OK);
                assert_int_equal(kz_driver_last_index(kz_alone.driver), replaces ? last : 10);
                assert_int_equal(kz_driver_term(kz_alone.driver), conflicts ? 2 : 3);
            }
        }
    }
}

static void a_node_halts_only_when_two_peers_contradict_a_committed_entry(void **state)
{
    (void)state;
    follow_and_commit();
    assert_int_equal(kz_alone_append(2, 3, 6, 1, 0, 0, 0), KZ_MISMATCH);
    kz_alone.now += REFUSED_MS;
    assert_int_equal(kz_alone_append(2, 4, 6, 3, 0, 0, 0), KZ_MISMATCH);
    assert_int_equal(kz_alone_append(1, 1, 6, 1, 0, 0, 0), KZ_OK); /* Its term is over. */
    assert_int_equal(kz_alone_append(1, 5, 6, 3, 0, 0, 0), KZ_CORRUPT);
}

/* ---- Refused leaders ---- */

static void a_refused_leader_is_ignored_for_ten_election_timeouts(void **state)
{
    (void)state;
    follow();
    assert_int_equal(kz_alone_append_entry(1, 2, 2, 2, &backdated), KZ_MISMATCH);
    kz_alone.now += REFUSED_MS - 1;
    unsigned frames = kz_alone.to[1].count;
    const struct raft_message request = {
        .type = RAFT_REQUEST_VOTE,
        .request_vote = {
            .term = 3, .last_log_index = 2, .last_log_term = 2, .disrupt_leader = true}};
    assert_int_equal(kz_alone_message(1, &request), KZ_OK);
    assert_int_equal(kz_alone_append(1, 2, 2, 2, 0, 1, 2), KZ_OK);
    kz_alone_timeout_now(1);
    assert_int_equal(kz_alone.to[1].count, frames);
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 2);

    assert_int_equal(kz_alone_append(2, 3, 2, 2, 0, 1, 3), KZ_OK);
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 3);
    kz_alone.now++;
    assert_int_equal(kz_alone_append(1, 4, 3, 3, 0, 1, 4), KZ_OK);
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 4);
}

static void a_refused_leader_still_counts_in_quorums(void **state)
{
    (void)state;
    kz_alone_start("v-v", KZ_ALONE_CACHE_BYTES);
    assert_int_equal(kz_alone_append(1, 2, 1, 2, 0, 0, 0), KZ_MISMATCH);
    kz_alone_lead();
    kz_alone_stored_all();
    kz_alone_answer(1, 0, 2);
    assert_true(kz_driver_established(kz_alone.driver));
}

/* ---- Messages that libraft must not see ---- */

/* No election would be possible after the highest term that a message can carry. */
static void a_term_far_ahead_is_refused(void **state)
{
    (void)state;
    follow();
    const uint64_t term_max = 2 + KZ_TERMS_AHEAD_MAX;
    struct raft_message request = {.type = RAFT_REQUEST_VOTE,
                                   .request_vote = {.term = term_max + 1, .disrupt_leader = true}};
    assert_int_equal(kz_alone_message(2, &request), KZ_MALFORMED);
    assert_int_equal(kz_alone_append(2, INT64_MAX, 2, 2, 0, 1, 2), KZ_MALFORMED);
    assert_int_equal(kz_driver_term(kz_alone.driver), 2);
    request.request_vote.term = term_max;
    assert_int_equal(kz_alone_message(2, &request), KZ_OK);
    assert_int_equal(kz_driver_term(kz_alone.driver), term_max);
}

static void a_leader_yields_only_to_the_leader_of_a_later_term(void **state)
{
    (void)state;
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    kz_alone_lead();
    assert_int_equal(kz_alone_append(1, 1, 1, 1, 0, 0, 0), KZ_OK);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 0, 0), KZ_MALFORMED);
    assert_int_equal(kz_driver_role(kz_alone.driver), KZ_LEADER);
    assert_int_equal(kz_alone_append(1, 3, 1, 1, 0, 0, 0), KZ_OK);
    assert_int_equal(kz_driver_leader(kz_alone.driver), 1);
}

static void frames_of_another_kind_are_refused(void **state)
{
    (void)state;
    follow();
    uint8_t frame[KZ_RAFT_APPEND_HEADER_SIZE] = {0};
    kz_frame_seal(frame, 0x60, 0, 0);
    assert_int_equal(kz_alone_receive(1, frame, KZ_FRAME_HEADER_SIZE), KZ_NEWER);
    kz_frame_seal(frame, KZ_RAFT_TIMEOUT_NOW, 0, 3);
    assert_int_equal(kz_alone_receive(1, frame, KZ_FRAME_HEADER_SIZE + 3), KZ_MALFORMED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        KZ_ALONE_TEST(an_invalid_entry_is_refused_unless_it_is_committed),
        KZ_ALONE_TEST(only_a_version_entry_is_compared_with_the_supported_rules),
        KZ_ALONE_TEST(each_timestamp_is_compared_with_the_one_directly_before_it),
        KZ_ALONE_TEST(an_invalid_entry_that_is_committed_here_may_arrive_again),
        KZ_ALONE_TEST(entries_that_do_not_continue_the_log_are_rejected_without_validation),
        KZ_ALONE_TEST(a_committed_entry_is_never_replaced),
        KZ_ALONE_TEST(a_node_halts_only_when_two_peers_contradict_a_committed_entry),
        KZ_ALONE_TEST(a_refused_leader_is_ignored_for_ten_election_timeouts),
        KZ_ALONE_TEST(a_refused_leader_still_counts_in_quorums),
        KZ_ALONE_TEST(a_term_far_ahead_is_refused),
        KZ_ALONE_TEST(a_leader_yields_only_to_the_leader_of_a_later_term),
        KZ_ALONE_TEST(frames_of_another_kind_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
