/* SPDX-License-Identifier: Apache-2.0 */
/* An inconsistency in a log's memory aborts the process. One on the disk is an error. */
#include "tests/log/fixture.h"

#include "log/log_internal.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/xxh3_hash.h"

#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

/* Appends to a log in a child process, after planting BUG. Returns the wait status. */
static int append_with_bug(int bug)
{
    int result = 0;
    pid_t child = fork();
    if (child == 0) {
        struct kz_error error;
        struct kz_log *log = open_log(directory);
        (void)setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
        (void)kz_log_enable_wal(log, directory, &error);
        append(log, 3, 1);
        if (bug == 1) log->head.last_index--;
        if (bug == 2) log->head.last_term++;
        if (bug == 3) log->head.applied_index++;
        if (bug == 4) log->term_index.membership_count--;
        append(log, 1, 1);
        _exit(0);
    }
    assert_int_equal(waitpid(child, &result, 0), child);
    return result;
}

static void a_wal_that_disagrees_with_lmdb_aborts_the_append(void **state)
{
    (void)state;
    assert_int_equal(append_with_bug(0), 0);
    for (int bug = 1; bug <= 4; bug++)
        assert_int_equal(WTERMSIG(append_with_bug(bug)), SIGABRT);
}

/* A lost write can leave such a row, because it has a valid checksum. */
static void expect_refusal_of_row(enum kz_store_table_id table, uint64_t key)
{
    struct kz_error error;
    struct kz_log_change change;
    uint8_t *row = NULL;
    size_t size = table == KZ_STORE_TABLE_RUNS ? 8 : 0;
    struct kz_log *log = open_log(directory);
    append(log, 3, 1);
    assert_int_equal(kz_log_begin_change(log, 0, &error, &change), KZ_OK);
    assert_int_equal(kz_store_table_replace(&change.transaction, table, key, size + 8, &row),
                     KZ_OK);
    kz_put_u64(row, 2);
    kz_put_u64(row + size, kz_hash64(row, size, key));
    change.head.run_count += table == KZ_STORE_TABLE_RUNS;
    change.head.membership_count += table == KZ_STORE_TABLE_MEMBERSHIPS;
    assert_int_equal(kz_log_end_change(&change, KZ_OK), KZ_OK);
    kz_log_close(log);
    assert_int_equal(kz_log_open(directory, KZ_LOG_EXISTING, 0, &log, &error), KZ_CORRUPT);
}

static void a_term_after_the_last_entry_is_corruption(void **state)
{
    (void)state;
    expect_refusal_of_row(KZ_STORE_TABLE_RUNS, 4);
}

static void a_membership_after_the_last_entry_is_corruption(void **state)
{
    (void)state;
    expect_refusal_of_row(KZ_STORE_TABLE_MEMBERSHIPS, 4);
}

static void a_membership_before_the_first_entry_is_corruption(void **state)
{
    (void)state;
    expect_refusal_of_row(KZ_STORE_TABLE_MEMBERSHIPS, 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_wal_that_disagrees_with_lmdb_aborts_the_append),
        TEST(a_term_after_the_last_entry_is_corruption),
        TEST(a_membership_after_the_last_entry_is_corruption),
        TEST(a_membership_before_the_first_entry_is_corruption),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
