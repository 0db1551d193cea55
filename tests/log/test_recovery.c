/* SPDX-License-Identifier: Apache-2.0 */
/* A ledger is opened only if its WAL and its high-water mark show that no durable write is lost. */
#include "tests/log/fixture.h"

#include "log/files/wal_and_mark_io.h"
#include "log/log_internal.h"
#include "tests/statemachine/base/testing.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define RECORDS                                                                       \
    2 /* The number of records in the WAL. Entry 1 is in LMDB, and each has one more. \
       */

enum ending { CRASHED, CLOSED };

static struct kz_error error;
static int reads_left = -1; /* The read transaction that finds this at 0 cannot begin. */
static unsigned wal_sync_count;

typeof(kz_wal_file_sync) fake_sync __asm__("__wrap_kz_wal_file_sync");
typeof(kz_transaction_begin_read) real_begin_read __asm__("__real_kz_transaction_begin_read");
typeof(kz_transaction_begin_read) fake_begin_read __asm__("__wrap_kz_transaction_begin_read");

enum kz_status fake_begin_read(struct kz_store *store, struct kz_error *reason,
                               struct kz_transaction *out_transaction)
{
    if (reads_left >= 0 && reads_left-- == 0) return kz_error_set(reason, KZ_NO_MEMORY, "no slot");
    return real_begin_read(store, reason, out_transaction);
}

enum kz_status fake_sync(const struct kz_append_file *file, struct kz_error *reason)
{
    (void)file, (void)reason;
    wal_sync_count++;
    return KZ_OK;
}

static const char *path_of(const char *name)
{
    static char path[PATH_SIZE + 16];
    snprintf(path, sizeof path, "%s/%s", directory, name);
    return path;
}

/* Replaces the directory's ledger with one that has RECORD_COUNT records in its WAL. */
static struct kz_log *write_ledger(unsigned record_count)
{
    assert_int_equal(tear_down(NULL), 0);
    assert_int_equal(set_up(NULL), 0);
    struct kz_log *log = open_log(directory);
    assert_int_equal(kz_log_enable_wal(log, directory, &error), KZ_OK);
    for (unsigned i = 0; i <= record_count; i++)
        append(log, 1, 1);
    assert_int_equal(log->wal.count, record_count);
    return log;
}

/* Returns the number of the last commit. A poisoned log writes nothing more when it is closed. */
static uint64_t end(struct kz_log *log, enum ending ending)
{
    if (ending == CLOSED) assert_int_equal(kz_log_disable_wal(log, &error), KZ_OK);
    uint64_t transaction = log->transaction;
    log->poisoned = true;
    kz_log_close(log);
    return transaction;
}

static void expect_opening(enum kz_log_mode mode, enum kz_status status, const char *message)
{
    struct kz_log *log = NULL;
    if (status != KZ_OK) assert_int_equal(kz_log_open(directory, mode, 0, &log, NULL), status);
    assert_int_equal(kz_log_open(directory, mode, 0, &log, &error), status);
    if (status == KZ_OK)
        assert_entries(log, 1 + RECORDS);
    else if (strstr(error.text, message) == NULL)
        fail_msg("\"%s\" lacks \"%s\"", error.text, message);
    kz_log_close(log);
}

static void a_ledger_must_reach_its_high_water_mark(void **state)
{
    static const struct {
        enum ending ending;
        int commits_ahead; /* How far the mark is ahead of the ledger. */
        uint64_t records;
        enum kz_status reader, writer;
        const char *message;
    } cases[] = {
        {CRASHED, -1, RECORDS + 1, KZ_OK, KZ_OK, NULL},
        {CRASHED, 0, RECORDS - 1, KZ_OK, KZ_OK, NULL},
        {CRASHED, 0, RECORDS, KZ_OK, KZ_OK, NULL},
        {CRASHED, 0, RECORDS + 1, KZ_MISMATCH, KZ_MISMATCH, "after 2 records, but had 3"},
        {CRASHED, 1, 0, KZ_OK, KZ_MISMATCH, "is an older copy"},
        {CRASHED, 1, RECORDS + 1, KZ_OK, KZ_MISMATCH, "is an older copy"},
        {CLOSED, -1, RECORDS, KZ_OK, KZ_OK, NULL},
        {CLOSED, 0, 0, KZ_OK, KZ_OK, NULL},
        {CLOSED, 1, 0, KZ_OK, KZ_MISMATCH, "is an older copy"},
    };
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        struct kz_append_file file = {.descriptor = -1};
        uint64_t transaction = end(write_ledger(RECORDS), cases[i].ending);
        const struct kz_high_water_mark mark = {transaction + (uint64_t)cases[i].commits_ahead,
                                                cases[i].records};
        assert_int_equal(kz_high_water_mark_open(&file, directory, &error), KZ_OK);
        assert_int_equal(kz_high_water_mark_write(&file, mark, &error), KZ_OK);
        kz_append_file_close(&file);
        expect_opening(KZ_LOG_READ_ONLY, cases[i].reader, cases[i].message);
        expect_opening(KZ_LOG_EXISTING, cases[i].writer, cases[i].message);
    }
}

static void a_file_that_cannot_be_opened_is_not_taken_for_an_empty_one(void **state)
{
    static const struct {
        enum ending ending;
        const char *name;
        enum kz_status reader, writer;
    } cases[] = {
        {CRASHED, "journal", KZ_IO, KZ_IO},
        {CRASHED, "reached", KZ_IO, KZ_IO},
        {CLOSED, "journal", KZ_OK, KZ_OK},
        {CLOSED, "reached", KZ_OK, KZ_IO},
    };
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        end(write_ledger(RECORDS), cases[i].ending);
        assert_int_equal(unlink(path_of(cases[i].name)), 0);
        assert_int_equal(symlink(cases[i].name, path_of(cases[i].name)), 0); /* It is a loop. */
        expect_opening(KZ_LOG_READ_ONLY, cases[i].reader, "Do not delete it");
        expect_opening(KZ_LOG_EXISTING, cases[i].writer, "Do not delete it");
    }
}

static void only_a_writer_replaces_a_missing_mark(void **state)
{
    (void)state;
    end(write_ledger(RECORDS), CRASHED);
    assert_int_equal(unlink(path_of("reached")), 0);
    expect_opening(KZ_LOG_READ_ONLY, KZ_OK, NULL);
    assert_int_equal(access(path_of("reached"), F_OK), -1);
    expect_opening(KZ_LOG_EXISTING, KZ_OK, NULL);
    assert_int_equal(access(path_of("reached"), F_OK), 0);
}

static void a_valid_record_that_does_not_continue_the_ledger_is_corruption(void **state)
{
    static const uint8_t results[RECORDS + 3] = {0};
    static const struct {
        uint64_t index;
        uint32_t result_count;
    } cases[] = {{RECORDS + 1, 0}, {RECORDS + 3, 0}, {RECORDS + 2, RECORDS + 3}};
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        struct kz_log *log = write_ledger(RECORDS);
        struct kz_batch *batch = make_batch(cases[i].index, 1, 1);
        const struct kz_log_write write = {.batches = (const struct kz_batch *[]){batch},
                                           .batch_count = 1,
                                           .results = results,
                                           .result_count = cases[i].result_count};
        assert_int_equal(kz_wal_append(&log->wal, log->head.checksum, &write, &error), KZ_OK);
        kz_batch_release(batch);
        end(log, CRASHED);
        expect_opening(KZ_LOG_READ_ONLY, KZ_CORRUPT, "journal does not match the ledger");
        expect_opening(KZ_LOG_EXISTING, KZ_CORRUPT, "journal does not match the ledger");
    }
}

static void only_a_writer_syncs_the_wal_and_only_if_it_has_records(void **state)
{
    (void)state;
    for (unsigned records = 0; records < 2; records++) {
        end(write_ledger(records), CRASHED);
        for (int mode = KZ_LOG_READ_ONLY; mode >= KZ_LOG_EXISTING; mode--) {
            struct kz_log *log = NULL;
            wal_sync_count = 0;
            assert_int_equal(kz_log_open(directory, (enum kz_log_mode)mode, 0, &log, &error),
                             KZ_OK);
            assert_int_equal(wal_sync_count, mode == KZ_LOG_EXISTING && records > 0);
            kz_log_close(log);
        }
    }
}

static void a_read_that_cannot_begin_stops_the_opening(void **state)
{
    struct kz_log *log = NULL;
    (void)state;
    end(write_ledger(RECORDS), CRASHED);
    reads_left = 0;
    assert_int_equal(kz_log_open(directory, KZ_LOG_EXISTING, 0, &log, &error), KZ_NO_MEMORY);
    expect_opening(KZ_LOG_EXISTING, KZ_OK, NULL);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_ledger_must_reach_its_high_water_mark),
        TEST(a_file_that_cannot_be_opened_is_not_taken_for_an_empty_one),
        TEST(only_a_writer_replaces_a_missing_mark),
        TEST(a_valid_record_that_does_not_continue_the_ledger_is_corruption),
        TEST(only_a_writer_syncs_the_wal_and_only_if_it_has_records),
        TEST(a_read_that_cannot_begin_stops_the_opening),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
