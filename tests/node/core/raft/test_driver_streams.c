/* SPDX-License-Identifier: Apache-2.0 */
/* Tests which cached entries and which commit index a leader sends to each follower.
 * test_driver_feed.c covers the entries that it loads from the disk. */
#include "tests/node/core/raft/alone.h"
#include "tests/statemachine/base/testing.h"

#define INFLIGHT_ENTRIES_MAX 65536

/* Starts a leader whose barrier, entry 2, all members have stored and know to be committed. */
static void establish(const char *roles)
{
    kz_alone_start(roles, KZ_ALONE_CACHE_BYTES);
    if (kz_driver_role(kz_alone.driver) != KZ_LEADER) kz_alone_lead();
    kz_alone_stored_all();
    for (uint64_t id = 1; id <= strlen(roles); id++)
        if (id != KZ_ALONE_ID && roles[id - 1] != 'p') kz_alone_answer(id, 0, 2);
    kz_alone_pass(1);
}

/* Checks that the last frame to PEER is its frame number COUNT, and that it is an AppendEntries
 * with the entries from PREVIOUS + 1 to LAST. */
static void check_frame(uint64_t peer, unsigned count, uint64_t previous, uint64_t last)
{
    const struct raft_append_entries *append =
        &kz_alone_sent(peer, RAFT_APPEND_ENTRIES)->append_entries;
    assert_int_equal(kz_alone.to[peer].count, count);
    assert_int_equal(append->term, kz_driver_term(kz_alone.driver));
    assert_int_equal(append->prev_log_index, previous);
    assert_int_equal(append->prev_log_term, kz_driver_term_at(kz_alone.driver, previous));
    assert_int_equal(append->n_entries, last - previous);
    assert_int_equal(append->leader_commit, kz_driver_commit_index(kz_alone.driver));
}

/* ---- The commit index ---- */

static void a_commit_is_announced_unless_entries_have_carried_it(void **state)
{
    (void)state;
    establish("vvvs");
    for (uint64_t last = 3; last <= 4; last++) {
        unsigned frames = kz_alone.to[4].count;
        kz_alone_submit(1);
        kz_alone_stored_all();
        check_frame(4, frames + 1, last - 1, last);
        kz_alone_answer(1, 0, last);
        kz_driver_tick(kz_alone.driver, kz_alone.now);
        assert_int_equal(kz_alone.to[4].count, frames + 1);
        assert_int_equal(kz_driver_deadline(kz_alone.driver), kz_alone.now + 1);
        if (last == 4) kz_alone_submit(1);
        kz_alone_pass(1);
        check_frame(4, frames + 2, last, last == 4 ? 5 : 3);
    }
    kz_alone_answer(2, 0, 4);
    assert_true(kz_driver_deadline(kz_alone.driver) > kz_alone.now + 1);
}

static void a_commit_is_not_announced_to_a_spare_or_a_removed_or_silent_member(void **state)
{
    (void)state;
    establish("vvvpss");
    for (unsigned ms = 0; ms < KZ_ALONE_ELECTION_MS; ms += KZ_ALONE_HEARTBEAT_MS) {
        kz_alone_pass(KZ_ALONE_HEARTBEAT_MS);
        kz_alone_answer(1, 0, 2);
        kz_alone_answer(2, 0, 2);
        kz_alone_vote(4, 2, false, false); /* A spare gets no AppendEntries to respond to. */
        kz_alone_answer(5, 0, 2);
    }
    assert_true(kz_alone_change("vvvp-s"));
    kz_alone_stored_all();
    kz_alone_answer(1, 0, 3);
    const struct kz_alone before = kz_alone;
    kz_alone_pass(1);
    assert_int_equal(kz_alone.to[2].count, before.to[2].count + 1);
    for (uint64_t id = 4; id <= 6; id++)
        assert_int_equal(kz_alone.to[id].count, before.to[id].count);
}

static void a_deposed_leader_announces_no_commit(void **state)
{
    (void)state;
    establish("vvv");
    kz_alone_submit(2);
    kz_alone_stored_all();
    kz_alone_answer(1, 0, 3);
    assert_int_equal(kz_alone_append(1, 3, 4, 2, 4, 0, 0), KZ_OK);
    unsigned frames = kz_alone.to[2].count;
    kz_alone_pass(KZ_ALONE_HEARTBEAT_MS);
    assert_int_equal(kz_alone.to[2].count, frames);
}

/* ---- Restarts of a stream ---- */

static void entries_are_sent_again_only_after_a_current_rejection(void **state)
{
    (void)state;
    static const struct {
        uint64_t peer;
        uint64_t term;
        uint64_t rejected;
        bool is_current;
    } cases[] = {{1, 2, 3, true},  {1, 2, 2, false}, {1, 2, 1, false},
                 {1, 2, 0, false}, {1, 1, 3, false}, {9, 2, 3, false}};
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        establish("vvv");
        kz_alone_submit(3);
        kz_alone_answer(1, 5, 2);
        uint64_t sent = kz_alone.to[1].entry_count;
        const struct raft_message response = {
            .type = RAFT_APPEND_ENTRIES_RESULT,
            .append_entries_result = {.term = cases[i].term, .rejected = cases[i].rejected}};
        assert_int_equal(kz_alone_message(cases[i].peer, &response), KZ_OK);
        kz_alone_pass(2 * KZ_ALONE_HEARTBEAT_MS);
        assert_int_equal(kz_alone.to[1].entry_count - sent, cases[i].is_current ? 3 : 0);
        assert_int_equal(kz_driver_match(kz_alone.driver, 1), 2);
    }
}

static void a_rejection_of_a_later_term_deposes_the_leader(void **state)
{
    (void)state;
    establish("vvv");
    const struct raft_message response = {.type = RAFT_APPEND_ENTRIES_RESULT,
                                          .append_entries_result = {.term = 3, .rejected = 2}};
    assert_int_equal(kz_alone_message(1, &response), KZ_OK);
    assert_int_equal(kz_alone.vote.term, 3);
    assert_false(kz_driver_established(kz_alone.driver));
    assert_int_equal(kz_driver_match(kz_alone.driver, 2), 0);
}

static void a_new_term_starts_a_new_stream(void **state)
{
    (void)state;
    establish("vvv");
    kz_alone_submit(5);
    assert_int_equal(kz_alone_append(2, 3, 2, 2, 0, 2, 3), KZ_OK);
    kz_alone_stored_all();
    unsigned frames = kz_alone.to[1].count;
    kz_alone_lead();
    check_frame(1, frames + 3, 4, 5); /* The first two frames request votes. */
}

static void a_stream_restarts_only_if_the_follower_needs_entries_outside_it(void **state)
{
    (void)state;
    for (uint64_t match = 1; match <= 6; match++) {
        kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
        assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 2, 2), KZ_OK);
        kz_alone_stored_all();
        kz_alone_lead(); /* It sends its barrier, entry 4, and waits for a response. */
        kz_alone_submit(3);
        unsigned frames = kz_alone.to[2].count;
        kz_alone_answer(2, 0, match);
        check_frame(2, frames + 1, match > 4 ? match : 4, 7);

        /* Without further responses, libraft returns to the entry after the acknowledged one. */
        uint64_t sent = kz_alone.to[2].entry_count;
        for (unsigned beat = 0; beat < 4; beat++) {
            kz_alone_answer(1, 0, 0);
            kz_alone_pass(KZ_ALONE_HEARTBEAT_MS);
        }
        assert_int_equal(kz_alone.to[2].entry_count - sent, match < 3 ? 7 - match : 0);
    }
}

/* ---- Frames ---- */

/* libraft would record a membership under the index of the frame's first entry. */
static void a_membership_begins_a_frame(void **state)
{
    (void)state;
    for (unsigned restarts = 0; restarts < 2; restarts++) {
        kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
        assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 2, 2), KZ_OK);
        assert_int_equal(kz_alone_append_membership(1, 2, 3, 2, "vvvs"), KZ_OK);
        assert_int_equal(kz_alone_append(1, 2, 4, 2, 0, 2, 2), KZ_OK);
        kz_alone_stored_all();
        if (restarts > 0) kz_alone_restart(0); /* The entries then form a single batch. */
        kz_alone_lead();
        const struct kz_alone_frame before = kz_alone.to[2];
        kz_alone_answer(2, 6, 0);
        check_frame(2, before.count + 2, 3, 7);
        assert_int_equal(kz_alone.to[2].entry_count - before.entry_count, 7);
    }
}

static void a_frame_is_filled_to_its_last_byte_from_several_batches(void **state)
{
    (void)state;
    const size_t application_size = KZ_ENTRY_PREFIX_SIZE + KZ_APPLICATION_SIZE;
    const size_t barrier_size = KZ_ENTRY_PREFIX_SIZE + KZ_RECORD_HEADER_SIZE;
    uint32_t barriers = 0;
    while ((KZ_RAFT_ENTRIES_SIZE_MAX - barriers * barrier_size) % application_size != 0)
        barriers++;
    uint32_t applications =
        (uint32_t)((KZ_RAFT_ENTRIES_SIZE_MAX - barriers * barrier_size) / application_size);

    establish("v-v");
    struct kz_batch *batch = kz_batch_create(3, barriers, barriers * barrier_size);
    for (uint32_t i = 0; i < barriers; i++)
        kz_test_entry(batch, 2, &(struct kz_entry){.type = KZ_BARRIER, .time = KZ_TEST_TIME});
    assert_true(kz_driver_submit(kz_alone.driver, kz_alone.now, batch));
    kz_batch_release(batch);
    kz_alone_submit(applications + 1);

    uint64_t last = kz_driver_last_index(kz_alone.driver);
    unsigned frames = kz_alone.to[1].count;
    kz_alone_answer(1, last, 2);
    check_frame(1, frames + 2, last - 1, last);
}

/* ---- Slow followers ---- */

static void a_quiet_follower_also_gets_a_heartbeat_and_a_silent_one_no_entries(void **state)
{
    (void)state;
    static const struct {
        uint64_t quiet_ms;
        unsigned frames;
        unsigned entries;
    } cases[] = {{KZ_ALONE_HEARTBEAT_MS, 1, 1},
                 {KZ_ALONE_HEARTBEAT_MS + 1, 2, 1},
                 {KZ_ALONE_ELECTION_MS - 1, 2, 1},
                 {KZ_ALONE_ELECTION_MS, 1, 0}};
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        establish("vvv");
        kz_alone.now += 10;
        kz_alone_answer(2, 0, 2);
        kz_alone.now += cases[i].quiet_ms;
        const struct kz_alone_frame before = kz_alone.to[2];
        kz_alone_submit(1);
        assert_int_equal(kz_alone.to[2].count - before.count, cases[i].frames);
        assert_int_equal(kz_alone.to[2].entry_count - before.entry_count, cases[i].entries);
        kz_alone_submit(1); /* The heartbeat is not repeated. */
        assert_int_equal(kz_alone.to[2].count - before.count, cases[i].frames + 1);
    }
}

static void a_standby_has_caught_up_when_it_has_the_membership_and_nearly_all_entries(void **state)
{
    (void)state;
    establish("--v");
    assert_true(kz_alone_change("s-v"));
    kz_alone_answer(1, 0, 2);
    assert_false(kz_driver_has_caught_up(kz_alone.driver, 1));
    kz_alone_answer(1, 0, 3);
    assert_true(kz_driver_has_caught_up(kz_alone.driver, 1));
    assert_false(kz_driver_has_caught_up(kz_alone.driver, 2));

    uint64_t sent = kz_alone.to[1].entry_count;
    kz_alone_submit(INFLIGHT_ENTRIES_MAX + 1);
    assert_int_equal(kz_alone.to[1].entry_count - sent, INFLIGHT_ENTRIES_MAX);
    assert_false(kz_driver_has_caught_up(kz_alone.driver, 1));
    kz_alone_answer(1, 0, 4);
    assert_true(kz_driver_has_caught_up(kz_alone.driver, 1));
}

/* ---- Members ---- */

static void a_new_member_gets_the_stream_of_a_removed_one(void **state)
{
    (void)state;
    char roles[KZ_TEST_ID_MAX + 1] = "ssvsssssssssssss";
    establish(roles);
    for (uint64_t id = KZ_MEMBERS_MAX + 1; id <= KZ_MEMBERS_MAX + 3; id++) {
        roles[id - 2] = '-';
        assert_true(kz_alone_change(roles));
        kz_alone_stored_all();
        kz_alone_answer(id, 0, 0); /* A stranger's message is not remembered. */
        roles[id - 1] = 's';
        assert_true(kz_alone_change(roles));
        uint64_t last = kz_driver_last_index(kz_alone.driver);
        check_frame(id, 1, last, last);
        check_frame(1, kz_alone.to[1].count, last - 1, last);
        kz_alone_stored_all();
        kz_alone_answer(id, last, 0);
        assert_int_equal(kz_alone.to[id].entry_count, last);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        KZ_ALONE_TEST(a_commit_is_announced_unless_entries_have_carried_it),
        KZ_ALONE_TEST(a_commit_is_not_announced_to_a_spare_or_a_removed_or_silent_member),
        KZ_ALONE_TEST(a_deposed_leader_announces_no_commit),
        KZ_ALONE_TEST(entries_are_sent_again_only_after_a_current_rejection),
        KZ_ALONE_TEST(a_rejection_of_a_later_term_deposes_the_leader),
        KZ_ALONE_TEST(a_new_term_starts_a_new_stream),
        KZ_ALONE_TEST(a_stream_restarts_only_if_the_follower_needs_entries_outside_it),
        KZ_ALONE_TEST(a_membership_begins_a_frame),
        KZ_ALONE_TEST(a_frame_is_filled_to_its_last_byte_from_several_batches),
        KZ_ALONE_TEST(a_quiet_follower_also_gets_a_heartbeat_and_a_silent_one_no_entries),
        KZ_ALONE_TEST(a_standby_has_caught_up_when_it_has_the_membership_and_nearly_all_entries),
        KZ_ALONE_TEST(a_new_member_gets_the_stream_of_a_removed_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
