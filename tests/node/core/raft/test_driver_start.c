/* SPDX-License-Identifier: Apache-2.0 */
/* Tests what a driver knows after it has started from a log. */
#include "tests/node/core/raft/alone.h"
#include "tests/statemachine/base/testing.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* The term of each entry of the log, by index. Entry 5 is a membership, and entry I has the
 * timestamp KZ_TEST_TIME + I from entry 6 on. */
static const uint64_t terms[] = {0, 1, 2, 2, 4, 5, 5, 5, 7};
#define LAST (COUNT_OF(terms) - 1)

static void restart_with_log(uint64_t applied)
{
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    for (uint64_t index = 2; index <= LAST; index++) {
        struct kz_batch *batch =
            index == 5 ? kz_test_change(5, terms[5], "vvvs") : kz_batch_create(index, 1, 1000);
        int64_t time = KZ_TEST_TIME + (index > 5 ? (int64_t)index : 0);
        if (index != 5) kz_test_application(batch, terms[index], time, index);
        assert_int_equal(kz_alone_append_batch(1, 7, terms[index - 1], 0, batch), KZ_OK);
    }
    kz_alone_restart(applied);
}

static enum kz_status start_from(const struct kz_driver_start *log)
{
    kz_alone_create();
    struct kz_error error;
    return kz_driver_start(kz_alone.driver, kz_alone.now, log, &error);
}

static void a_restart_keeps_the_log_and_commits_only_the_applied_entries(void **state)
{
    (void)state;
    for (uint64_t applied = 0; applied <= LAST; applied++) {
        restart_with_log(applied);
        const struct kz_driver *driver = kz_alone.driver;
        assert_int_equal(kz_driver_role(driver), KZ_FOLLOWER);
        assert_int_equal(kz_driver_term(driver), 7);
        assert_int_equal(kz_driver_last_index(driver), LAST);
        assert_int_equal(kz_driver_stored_index(driver), LAST);
        assert_int_equal(kz_driver_last_time(driver), KZ_TEST_TIME + LAST);
        assert_int_equal(kz_driver_membership_index(driver), 5);
        assert_int_equal(kz_driver_membership(driver)->count, 4);
        /* All nodes are created with the first entry, so it is always committed. */
        assert_int_equal(kz_driver_commit_index(driver), applied > 0 ? applied : 1);
        for (uint64_t index = 0; index <= LAST; index++) {
            assert_int_equal(kz_driver_term_at(driver, index), terms[index]);
            assert_int_equal(kz_driver_cached(driver, index) != NULL, index > applied);
        }
        assert_int_equal(kz_driver_term_at(driver, LAST + 1), 0);
    }
}

static void after_a_restart_only_entries_that_were_not_applied_can_be_replaced(void **state)
{
    (void)state;
    for (uint64_t applied = 1; applied <= LAST; applied++) {
        restart_with_log(applied);
        assert_int_equal(kz_alone_append(1, 8, applied - 1, terms[applied - 1], 0, 1, 8),
                         KZ_MISMATCH);
        struct kz_batch *batch = kz_batch_create(applied + 1, 1, 1000);
        kz_test_application(batch, 9, KZ_TEST_TIME + LAST, 0);
        assert_int_equal(kz_alone_append_batch(2, 9, terms[applied], 0, batch), KZ_OK);
        assert_int_equal(kz_driver_last_index(kz_alone.driver), applied + 1);
        assert_int_equal(kz_driver_term_at(kz_alone.driver, applied), terms[applied]);
        assert_int_equal(kz_driver_membership_index(kz_alone.driver), applied >= 5 ? 5 : 1);
    }
}

static void a_restarted_node_campaigns_with_its_last_entry_and_leads_with_a_barrier(void **state)
{
    (void)state;
    for (uint64_t applied = 0; applied <= LAST; applied++) {
        restart_with_log(applied);
        kz_alone_campaign();
        const struct raft_request_vote *sent = &kz_alone_sent(1, RAFT_REQUEST_VOTE)->request_vote;
        assert_int_equal(sent->last_log_index, LAST);
        assert_int_equal(sent->last_log_term, terms[LAST]);

        kz_alone_lead();
        assert_int_equal(kz_driver_last_index(kz_alone.driver), LAST + 1);
        assert_int_equal(kz_driver_term_at(kz_alone.driver, LAST + 1), 8);
        assert_int_equal(kz_driver_last_time(kz_alone.driver), KZ_TEST_TIME + LAST);
        kz_alone_stored_all();
        kz_alone_answer(1, 0, LAST);
        assert_false(kz_driver_established(kz_alone.driver));
        kz_alone_answer(1, 0, LAST + 1);
        assert_true(kz_alone_change("vvv"));
    }
}

static void the_history_of_terms_grows_after_a_restart(void **state)
{
    (void)state;
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    kz_alone_restart(1);
    for (uint64_t term = 2; term <= 20; term++) {
        assert_int_equal(kz_alone_append(1, term, term - 1, term - 1, 0, 1, term), KZ_OK);
        for (uint64_t index = 0; index <= term + 1; index++)
            assert_int_equal(kz_driver_term_at(kz_alone.driver, index), index <= term ? index : 0);
    }
}

static void a_malformed_membership_fails_the_start(void **state)
{
    (void)state;
    const struct kz_term_run run = {1, 1};
    uint8_t record[KZ_RECORD_SIZE_MAX];
    size_t size = kz_test_membership("vvv", record, sizeof record);
    for (size_t missing = 0; missing <= 1; missing++) {
        struct kz_driver_start log = {.vote = {1, 0},
                                      .applied = 1,
                                      .last_index = 1,
                                      .runs = &run,
                                      .run_count = 1,
                                      .membership = record,
                                      .membership_size = size - missing,
                                      .membership_index = 1};
        assert_int_equal(start_from(&log), missing > 0 ? KZ_CORRUPT : KZ_OK);

        struct kz_batch *tail = kz_batch_create(2, 1, 1000);
        kz_batch_put(tail, 1, record, (uint32_t)(size - missing));
        log.membership_size = size;
        log.last_index = 2;
        log.tail = &tail;
        log.tail_count = 1;
        assert_int_equal(start_from(&log), missing > 0 ? KZ_CORRUPT : KZ_OK);
        kz_batch_release(tail);
    }
}

static void a_node_without_entries_waits_for_a_leader(void **state)
{
    (void)state;
    assert_int_equal(start_from(&(struct kz_driver_start){0}), KZ_OK);
    kz_alone_pass(20 * KZ_ALONE_ELECTION_MS);
    assert_int_equal(kz_driver_term(kz_alone.driver), 0);
    assert_int_equal(kz_driver_membership_index(kz_alone.driver), 0);
    assert_int_equal(kz_driver_commit_index(kz_alone.driver), 0);
    for (unsigned i = 0; i < KZ_ALONE_PEERS_MAX; i++)
        assert_int_equal(kz_alone.to[i].count, 0);

    assert_int_equal(kz_alone_append_membership(1, 2, 0, 0, "vv"), KZ_OK);
    assert_int_equal(kz_driver_membership_index(kz_alone.driver), 1);
}

/* The first membership of an imported ledger may have no members. */
static void a_membership_without_members_is_an_empty_configuration(void **state)
{
    (void)state;
    kz_alone_start("", 0);
    assert_int_equal(kz_driver_last_index(kz_alone.driver), 1);
    assert_int_equal(kz_driver_membership(kz_alone.driver)->count, 0);
}

static void libraft_prints_nothing_even_if_its_tracing_is_requested(void **state)
{
    (void)state;
    FILE *capture = tmpfile();
    assert_non_null(capture);
    int original = dup(STDERR_FILENO);
    assert_true(original >= 0);
    assert_int_equal(setenv("LIBRAFT_TRACE", "1", true), 0);

    assert_int_equal(dup2(fileno(capture), STDERR_FILENO), STDERR_FILENO);
    kz_alone_start("vvv", KZ_ALONE_CACHE_BYTES);
    assert_int_equal(dup2(original, STDERR_FILENO), STDERR_FILENO);

    off_t printed_size = lseek(fileno(capture), 0, SEEK_END);
    assert_int_equal(unsetenv("LIBRAFT_TRACE"), 0);
    assert_int_equal(close(original), 0);
    assert_int_equal(fclose(capture), 0);
    assert_int_equal(printed_size, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        KZ_ALONE_TEST(a_restart_keeps_the_log_and_commits_only_the_applied_entries),
        KZ_ALONE_TEST(after_a_restart_only_entries_that_were_not_applied_can_be_replaced),
        KZ_ALONE_TEST(a_restarted_node_campaigns_with_its_last_entry_and_leads_with_a_barrier),
        KZ_ALONE_TEST(the_history_of_terms_grows_after_a_restart),
        KZ_ALONE_TEST(a_malformed_membership_fails_the_start),
        KZ_ALONE_TEST(a_node_without_entries_waits_for_a_leader),
        KZ_ALONE_TEST(a_membership_without_members_is_an_empty_configuration),
        KZ_ALONE_TEST(libraft_prints_nothing_even_if_its_tracing_is_requested),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
