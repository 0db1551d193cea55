/* SPDX-License-Identifier: Apache-2.0 */
/* Tests what a follower writes, truncates, acknowledges and commits. */
#include "tests/node/core/raft/alone.h"
#include "tests/statemachine/base/testing.h"

#include <stdlib.h>

/* Starts a follower of node 1 in term 2. It is writing the entries 2 to 5 and 6 to 10. */
static void follow(void)
{
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 4, 2), KZ_OK);
    assert_int_equal(kz_alone_append(1, 2, 5, 2, 0, 5, 2), KZ_OK);
}

/* Checks the last response to PEER. */
static void check_response(uint64_t peer, uint64_t rejected, uint64_t last_index)
{
    const struct raft_append_entries_result *result =
        &kz_alone_sent(peer, RAFT_APPEND_ENTRIES_RESULT)->append_entries_result;
    assert_int_equal(result->term, kz_alone.vote.term);
    assert_int_equal(result->rejected, rejected);
    assert_int_equal(result->last_log_index, last_index);
}

/* ---- Acknowledgements ---- */

static void entries_are_acknowledged_only_when_they_are_durable(void **state)
{
    (void)state;
    follow();
    assert_int_equal(kz_alone.to[1].count, 0);
    assert_int_equal(kz_alone_append(1, 2, 10, 2, 0, 0, 0), KZ_OK);
    check_response(1, 0, 1);
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 9, 2), KZ_OK);
    check_response(1, 0, 1);
    kz_alone_stored(0);
    check_response(1, 0, 5);
    assert_int_equal(kz_driver_stored_index(kz_alone.driver), 5);
    kz_alone_stored(1);
    check_response(1, 0, 10);
}

static void a_write_that_ends_after_the_leader_was_forgotten_is_not_acknowledged(void **)
{
    follow();
    kz_driver_suspend(kz_alone.driver, true);
    kz_driver_suspend(kz_alone.driver, false);
    kz_alone_stored_all();
    assert_int_equal(kz_driver_stored_index(kz_alone.driver), 10);
    assert_int_equal(kz_alone.to[1].count, 0); /* The fixture refuses a frame to node 0. */
}

static void a_write_that_was_already_reported_changes_nothing(void **state)
{
    (void)state;
    follow();
    kz_alone_stored(1);
    kz_alone_stored(1);
    kz_alone_stored(0);
    assert_int_equal(kz_driver_stored_index(kz_alone.driver), 10);
    assert_int_equal(kz_alone.to[1].count, 1);
}

static void a_new_leader_is_told_only_of_entries_that_match_its_log(void **state)
{
    (void)state;
    follow();
    assert_int_equal(kz_alone_append(2, 3, 4, 2, 0, 0, 0), KZ_OK);
    kz_alone_stored_all();
    check_response(2, 0, 4);
    assert_int_equal(kz_alone.to[1].count, 0);
}

/* ---- Truncations ---- */

/* The replacement begins at each entry in turn, and ends before, at and after the old writes. */
static void a_write_whose_entries_were_replaced_is_not_acknowledged(void **state)
{
    (void)state;
    for (uint64_t first = 2; first <= 10; first++) {
        for (uint64_t last = first; last <= 11; last++) {
            follow();
            uint32_t count = (uint32_t)(last - first + 1);
            assert_int_equal(kz_alone_append(2, 3, first - 1, first > 2 ? 2 : 1, last, count, 3),
                             KZ_OK);
            assert_int_equal(kz_alone.drops[2], first);
            assert_int_equal(kz_driver_last_index(kz_alone.driver), last);

            uint64_t durable = first > 5 ? 5 : 1;
            for (unsigned write = 0; write < 2; write++) {
                kz_alone_stored(write);
                assert_int_equal(kz_driver_stored_index(kz_alone.driver), durable);
                assert_int_equal(kz_driver_committed(kz_alone.driver), durable);
                assert_int_equal(kz_alone.to[2].count, durable > 1);
            }
            kz_alone_stored(2);
            check_response(2, 0, last);
            assert_int_equal(kz_driver_committed(kz_alone.driver), last);
        }
    }
}

static void replaced_entries_no_longer_count_as_durable(void **state)
{
    (void)state;
    for (uint64_t first = 3; first <= 11; first++) {
        follow();
        kz_alone_stored_all();
        assert_int_equal(kz_alone_append(2, 3, first - 1, 2, first, 1, 3), KZ_OK);
        assert_int_equal(kz_alone.drops[2], first <= 10 ? first : 0);
        assert_int_equal(kz_driver_committed(kz_alone.driver), first - 1);
        assert_int_equal(kz_alone_append(2, 3, first, 3, first, 0, 0), KZ_OK);
        check_response(2, 0, first - 1);

        assert_int_equal(kz_driver_term_at(kz_alone.driver, first - 1), 2);
        assert_int_equal(kz_driver_term_at(kz_alone.driver, first), 3);
        assert_int_equal(kz_driver_term_at(kz_alone.driver, first + 1), 0);
        assert_int_equal(kz_batch_end(kz_driver_cached(kz_alone.driver, first - 1)), first);
        assert_ptr_equal(kz_driver_cached(kz_alone.driver, first), kz_alone.writes[2]);
        assert_null(kz_driver_cached(kz_alone.driver, first + 1));
    }
}

static void the_write_of_a_deposed_leader_does_not_count_for_its_replacement(void **state)
{
    (void)state;
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    kz_alone_lead();
    assert_int_equal(kz_alone_append(1, 3, 1, 1, 2, 1, 3), KZ_OK);
    unsigned frames = kz_alone.to[1].count;
    kz_alone_stored(0);
    assert_int_equal(kz_driver_committed(kz_alone.driver), 1);
    assert_int_equal(kz_alone.to[1].count, frames);
    kz_alone_stored(1);
    check_response(1, 0, 2);
    assert_false(kz_driver_established(kz_alone.driver));
}

static void a_truncation_begins_at_the_first_entry_that_differs(void **state)
{
    (void)state;
    follow();
    struct kz_batch *batch = kz_batch_create(3, 4, 1000);
    for (uint64_t index = 3; index <= 6; index++)
        kz_test_application(batch, index < 5 ? 2 : 3, KZ_TEST_TIME, index);
    assert_int_equal(kz_alone_append_batch(2, 3, 2, 0, batch), KZ_OK);
    assert_int_equal(kz_alone.drops[2], 5);
    assert_int_equal(kz_alone.writes[2]->first_index, 5);
    assert_int_equal(kz_alone.writes[2]->count, 2);
}

static void entries_that_arrive_again_are_neither_written_nor_truncated(void **state)
{
    (void)state;
    follow();
    assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 4, 2), KZ_OK);
    assert_int_equal(kz_alone.write_count, 2);
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 10);
    assert_int_equal(kz_alone_append(1, 2, 5, 2, 0, 9, 2), KZ_OK);
    assert_int_equal(kz_alone.write_count, 3);
    assert_int_equal(kz_alone.writes[2]->first_index, 11);
    assert_int_equal(kz_alone.writes[2]->count, 4);
    assert_int_equal(kz_alone.drops[2], 0);
}

static void a_membership_is_dropped_only_with_its_entry(void **state)
{
    (void)state;
    for (uint64_t first = 2; first <= 4; first++) {
        kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
        assert_int_equal(kz_alone_append(1, 2, 1, 1, 0, 1, 2), KZ_OK);
        assert_int_equal(kz_alone_append_membership(1, 2, 2, 2, "vvvs"), KZ_OK);
        assert_int_equal(kz_alone_append(1, 2, 3, 2, 0, 1, 2), KZ_OK);
        assert_int_equal(kz_alone_append(2, 3, first - 1, first > 2 ? 2 : 1, 0, 1, 3), KZ_OK);
        assert_int_equal(kz_driver_membership(kz_alone.driver)->count, first > 3 ? 4 : 3);
        assert_int_equal(kz_driver_membership_index(kz_alone.driver), first > 3 ? 3 : 1);
    }
}

static void a_membership_can_replace_another(void **state)
{
    (void)state;
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    assert_int_equal(kz_alone_append_membership(1, 2, 1, 1, "v-v"), KZ_OK);
    assert_int_equal(kz_alone_append_membership(2, 3, 1, 1, "-vv"), KZ_OK);
    assert_int_equal(kz_driver_membership(kz_alone.driver)->members[0].id, 2);
    kz_alone_stored_all();
    kz_alone_campaign();
    assert_int_equal(kz_alone.to[1].count, 0);
    assert_int_equal(kz_alone.to[2].message.type, RAFT_REQUEST_VOTE);
}

/* ---- Commits ---- */

static void an_entry_is_applied_only_when_it_is_committed_and_durable(void **state)
{
    (void)state;
    follow();
    assert_int_equal(kz_alone_append(1, 2, 10, 2, 8, 0, 0), KZ_OK);
    assert_int_equal(kz_driver_commit_index(kz_alone.driver), 8);
    assert_int_equal(kz_driver_committed(kz_alone.driver), 1);
    kz_alone_stored(0);
    assert_int_equal(kz_driver_committed(kz_alone.driver), 5);
    kz_alone_stored(1);
    assert_int_equal(kz_driver_committed(kz_alone.driver), 8);
}

static void a_commit_covers_only_entries_that_match_the_log_of_the_leader(void **state)
{
    (void)state;
    follow();
    kz_alone_stored_all();
    assert_int_equal(kz_alone_append(2, 3, 9, 3, 9, 0, 0), KZ_OK);
    assert_int_equal(kz_driver_commit_index(kz_alone.driver), 1);
    assert_int_equal(kz_alone_append(2, 3, 4, 2, 12, 0, 0), KZ_OK);
    assert_int_equal(kz_driver_commit_index(kz_alone.driver), 4);
    assert_int_equal(kz_driver_leader_commit(kz_alone.driver), 12);
}

/* A heartbeat that follows an earlier entry lowers libraft's own commit index. */
static void the_commit_index_never_decreases(void **state)
{
    (void)state;
    follow();
    kz_alone_stored_all();
    assert_int_equal(kz_alone_append(1, 2, 10, 2, 8, 0, 0), KZ_OK);
    for (uint64_t previous = 7; previous >= 4; previous--) {
        assert_int_equal(kz_alone_append(1, 2, previous, 2, 10, 0, 0), KZ_OK);
        assert_int_equal(kz_driver_commit_index(kz_alone.driver), 8);
        assert_int_equal(kz_driver_committed(kz_alone.driver), 8);
    }
    assert_int_equal(kz_alone_append(2, 3, 7, 2, 0, 1, 3), KZ_MISMATCH);
}

/* ---- Rejections ---- */

static void the_leader_of_an_old_term_is_rejected_and_changes_nothing(void **state)
{
    (void)state;
    follow();
    assert_int_equal(kz_alone_append(2, 4, 10, 2, 5, 0, 0), KZ_OK);
    for (uint64_t previous = 2; previous <= 10; previous += 8) {
        assert_int_equal(kz_alone_append(1, 3, previous, 2, 11, 1, 3), KZ_OK);
        check_response(1, previous, 0);
    }
    assert_int_equal(kz_alone.write_count, 2);
    assert_int_equal(kz_driver_leader(kz_alone.driver), 2);
    assert_int_equal(kz_driver_commit_index(kz_alone.driver), 5);
    assert_int_equal(kz_driver_leader_commit(kz_alone.driver), 5);
}

/* The follower has the entries 2 to 10 of term 2, and 11 to 13 of term 3. */
static void a_rejection_skips_the_conflicting_term_but_no_entry_that_matches(void **state)
{
    (void)state;
    static const struct {
        uint64_t commit;  /* The follower's commit index. */
        uint64_t matched; /* The last entry that the new leader has confirmed, or 0. */
        uint64_t rejected;
        uint64_t retry;
    } cases[] = {
        {0, 0, 14, 13}, {0, 0, 20, 13},  {0, 0, 13, 10}, {0, 0, 11, 10},
        {0, 0, 10, 1},  {4, 0, 10, 4},   {4, 0, 13, 10}, {4, 3, 10, 4},
        {4, 5, 10, 5},  {0, 12, 13, 12}, {0, 9, 7, 6},
    };
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        follow();
        assert_int_equal(kz_alone_append(2, 3, 10, 2, cases[i].commit, 3, 3), KZ_OK);
        uint64_t term = kz_driver_term_at(kz_alone.driver, cases[i].matched);
        assert_int_equal(kz_alone_append(1, 5, cases[i].matched, term, 0, 0, 0), KZ_OK);
        assert_int_equal(kz_alone_append(1, 5, cases[i].rejected, 4, 0, 1, 5), KZ_OK);
        check_response(1, cases[i].rejected, cases[i].retry);
        assert_int_equal(kz_alone.write_count, 3);
    }
}

/* ---- Memory ---- */

/* The number of libraft's allocations minus its deallocations, while the heap below is in use. */
static int64_t blocks;

static void *count_realloc(void *data, void *memory, size_t size)
{
    (void)data;
    blocks += memory == NULL;
    return realloc(memory, size + 1);
}

static void *count_malloc(void *data, size_t size)
{
    return count_realloc(data, NULL, size);
}

static void *count_calloc(void *data, size_t count, size_t size)
{
    return memset(count_malloc(data, count * size), 0, count * size);
}

static void count_free(void *data, void *memory)
{
    (void)data;
    blocks -= memory != NULL;
    free(memory);
}

/* The owner of an entry's memory depends on what libraft does with it (see driver_internal.h). */
static void a_round_of_following_and_leading_leaks_no_memory(void **state)
{
    (void)state;
    static struct raft_heap heap = {.malloc = count_malloc,
                                    .free = count_free,
                                    .calloc = count_calloc,
                                    .realloc = count_realloc};
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    raft_heap_set(&heap);
    for (uint64_t term = 2; term <= 6; term += 2) {
        int64_t before = blocks;
        for (unsigned copy = 0; copy < 2; copy++)
            assert_int_equal(kz_alone_append_membership(1, term, 1, 1, "vvvs"), KZ_OK);
        kz_alone_stored_all();
        kz_alone_lead();
        kz_alone_submit(1);
        assert_true(kz_driver_transfer(kz_alone.driver, kz_alone.now, 1));
        struct kz_batch *refused = kz_test_applications(5, 1, term + 1);
        assert_false(kz_driver_submit(kz_alone.driver, kz_alone.now, refused));
        kz_batch_release(refused);
        if (term > 2) assert_int_equal(blocks, before);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        KZ_ALONE_TEST(entries_are_acknowledged_only_when_they_are_durable),
        KZ_ALONE_TEST(a_write_that_ends_after_the_leader_was_forgotten_is_not_acknowledged),
        KZ_ALONE_TEST(a_write_that_was_already_reported_changes_nothing),
        KZ_ALONE_TEST(a_new_leader_is_told_only_of_entries_that_match_its_log),
        KZ_ALONE_TEST(a_write_whose_entries_were_replaced_is_not_acknowledged),
        KZ_ALONE_TEST(replaced_entries_no_longer_count_as_durable),
        KZ_ALONE_TEST(the_write_of_a_deposed_leader_does_not_count_for_its_replacement),
        KZ_ALONE_TEST(a_truncation_begins_at_the_first_entry_that_differs),
        KZ_ALONE_TEST(entries_that_arrive_again_are_neither_written_nor_truncated),
        KZ_ALONE_TEST(a_membership_is_dropped_only_with_its_entry),
        KZ_ALONE_TEST(a_membership_can_replace_another),
        KZ_ALONE_TEST(an_entry_is_applied_only_when_it_is_committed_and_durable),
        KZ_ALONE_TEST(a_commit_covers_only_entries_that_match_the_log_of_the_leader),
        KZ_ALONE_TEST(the_commit_index_never_decreases),
        KZ_ALONE_TEST(the_leader_of_an_old_term_is_rejected_and_changes_nothing),
        KZ_ALONE_TEST(a_rejection_skips_the_conflicting_term_but_no_entry_that_matches),
        KZ_ALONE_TEST(a_round_of_following_and_leading_leaks_no_memory),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
