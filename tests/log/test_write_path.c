/* SPDX-License-Identifier: Apache-2.0 */
/* Which writes go to the WAL and which to LMDB, and which failures poison the log. */
#include "tests/log/durable_operation.h"

#include "log/log_internal.h"
#include "log/store/lmdb_errors.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#define LAST_INDEX 100

static struct kz_log *ledger;
static const uint8_t results[KZ_WAL_CACHE_ITEMS_MAX];

static struct {
    enum disk_call call; /* The next `count` calls of this kind fail with `code`. */
    unsigned count;
    int code;
    const char *removed_in_sync;
    unsigned failing_step; /* Unless this is 0, that step of a transaction runs out of memory. */
} fault;

static int before_call(enum disk_call call)
{
    if (call == DISK_SYNC && fault.removed_in_sync != NULL) (void)unlink(fault.removed_in_sync);
    if (call != fault.call || fault.count == 0) return 0;
    fault.count--;
    return fault.code;
}

static void fail_calls(enum disk_call call, unsigned count, int code)
{
    faulty_disk_start(".", before_call);
    fault.call = call;
    fault.count = count;
    fault.code = code;
}

typeof(kz_entries_append) real_append __asm__("__real_kz_entries_append");
typeof(kz_entries_append) fake_append __asm__("__wrap_kz_entries_append");
typeof(kz_summary_row_write) real_write __asm__("__real_kz_summary_row_write");
typeof(kz_summary_row_write) fake_write __asm__("__wrap_kz_summary_row_write");

static bool step_fails(void)
{
    return fault.failing_step > 0 && --fault.failing_step == 0;
}

enum kz_status fake_append(struct kz_transaction *transaction, struct kz_summary_row *head,
                           const struct kz_batch *batch)
{
    return step_fails() ? KZ_NO_MEMORY : real_append(transaction, head, batch);
}

enum kz_status fake_write(struct kz_transaction *transaction, struct kz_summary_row *head)
{
    return step_fails() ? KZ_NO_MEMORY : real_write(transaction, head);
}

/* Opens a ledger whose entries are all in LMDB, and whose WAL is ready. */
static int open_ledger(void **state)
{
    struct kz_error error;

    memset(&fault, 0, sizeof fault);
    assert_int_equal(enter_directory(state), 0);
    ledger = open_log(".");
    assert_int_equal(kz_log_enable_wal(ledger, ".", &error), KZ_OK);
    append(ledger, LAST_INDEX, 2);
    assert_int_equal(ledger->wal.count, 0);
    return 0;
}

static int close_ledger(void **state)
{
    faulty_disk_stop();
    kz_log_close(ledger);
    return leave_directory(state);
}

static void start_again(void)
{
    assert_int_equal(close_ledger(NULL), 0);
    assert_int_equal(open_ledger(NULL), 0);
}

enum destination { NOWHERE, TO_WAL, TO_LMDB };

/* Stores COUNT results, after dropping the entries from DROP_FROM on unless that is 0. */
static enum destination store_results(uint64_t drop_from, uint32_t count)
{
    const struct kz_log_write write = {.drop_from = drop_from,
                                       .result_first = kz_log_applied_index(ledger) + 1,
                                       .results = results,
                                       .result_count = count};
    uint64_t transaction = ledger->transaction;
    uint32_t record_count = ledger->wal.count;

    assert_int_equal(kz_log_append(ledger, &write, NULL), KZ_OK);
    if (ledger->transaction != transaction) return TO_LMDB;
    return ledger->wal.count == record_count ? NOWHERE : TO_WAL;
}

static uint64_t take_warning_count(void)
{
    struct kz_log_warnings warnings = {.last = {.text = "untouched"}};

    kz_log_take_warnings(ledger, &warnings);
    assert_int_equal(strcmp(warnings.last.text, "untouched") == 0, warnings.count == 0);
    return warnings.count;
}

/* ---- The choice between the WAL and LMDB ---- */

static void only_a_write_that_drops_nothing_goes_to_the_wal(void **state)
{
    (void)state;
    append(ledger, 2, 2);
    assert_int_equal(store_results(LAST_INDEX + 4, 0), TO_WAL);
    assert_int_equal(store_results(LAST_INDEX + 3, 0), TO_WAL);
    assert_entries(ledger, LAST_INDEX + 2);
    assert_int_equal(store_results(LAST_INDEX + 2, 0), TO_LMDB);
    assert_entries(ledger, LAST_INDEX + 1);
    assert_int_equal(store_results(1, 0), TO_LMDB);
    assert_entries(ledger, 0);
}

static void a_drop_after_the_last_entry_changes_nothing_in_lmdb(void **state)
{
    (void)state;
    assert_int_equal(kz_log_disable_wal(ledger, NULL), KZ_OK);
    for (uint64_t drop_from = LAST_INDEX + 1; drop_from <= LAST_INDEX + 2; drop_from++) {
        assert_int_equal(store_results(drop_from, 0), TO_LMDB);
        assert_entries(ledger, LAST_INDEX);
    }
}

static void an_empty_write_commits_only_what_the_wal_holds(void **state)
{
    (void)state;
    assert_int_equal(store_results(0, 0), NOWHERE);
    assert_int_equal(store_results(0, 1), TO_WAL);
    assert_int_equal(store_results(0, 0), TO_LMDB);
    assert_int_equal(store_results(0, 0), NOWHERE);
    assert_int_equal(kz_log_applied_index(ledger), 1);
}

/* An entry counts with 64 bytes in addition to its size, and a result with one. */
static void the_wal_holds_at_most_a_quarter_of_the_reserve(void **state)
{
    struct kz_batch *batch = make_batch(LAST_INDEX + 1, 2, 2);
    uint64_t entries_size = batch->size + 128;

    (void)state;
    kz_batch_release(batch);
    kz_log_set_reserve(ledger, 4 * (entries_size + 10));
    assert_int_equal(store_results(0, 10), TO_WAL);
    append(ledger, 2, 2);
    assert_int_equal(ledger->wal.count, 2);
    assert_int_equal(store_results(0, 1), TO_LMDB);

    kz_log_set_reserve(ledger, 4 * entries_size - 1);
    append(ledger, 2, 2);
    assert_int_equal(ledger->wal.count, 0);
}

static void a_full_disk_keeps_writes_from_the_wal_until_lmdb_has_space(void **state)
{
    (void)state;
    fail_calls(DISK_SYNC, 1, ENOSPC);
    assert_int_equal(try_write(ledger, LAST_INDEX, 1, 3, NULL), KZ_NO_SPACE);
    assert_int_equal(store_results(0, 1), TO_LMDB);
    assert_int_equal(store_results(0, 1), TO_WAL);
}

static void a_wal_that_is_being_disabled_takes_no_more_writes(void **state)
{
    (void)state;
    fail_calls(DISK_SYNC, 1, ENOSPC);
    assert_int_equal(kz_log_disable_wal(ledger, NULL), KZ_NO_SPACE);
    assert_int_equal(store_results(0, 1), TO_LMDB);
}

/* Returns true if the WAL's cache takes the batches FIRST and SECOND, and RESULT_COUNT results. It
 * releases the batches. */
static bool can_cache(struct kz_batch *first, struct kz_batch *second, uint32_t result_count)
{
    const struct kz_batch *batches[] = {first, second};
    const struct kz_log_write write = {
        .batches = batches, .batch_count = 2, .result_count = result_count};
    bool fits = kz_log_can_cache(ledger, &write);

    kz_batch_release(first);
    kz_batch_release(second);
    return fits;
}

/* Returns COUNT entries of TERM whose records have SIZE arbitrary bytes. */
static struct kz_batch *blank(uint64_t first, uint32_t count, uint64_t term, uint32_t size)
{
    struct kz_batch *batch =
        kz_batch_create(first, count + 1, (count + 1) * ((size_t)KZ_ENTRY_PREFIX_SIZE + size));

    for (uint32_t i = 0; i < count; i++)
        assert_non_null(kz_batch_add(batch, term, size));
    return batch;
}

/* A restart applies the same check to the records that it finds. */
static void the_cache_takes_only_what_continues_the_ledger(void **state)
{
    static const struct {
        uint64_t first, term, next, next_term;
        uint32_t result_count;
        bool fits;
    } cases[] = {
        {101, 2, 103, 2, 0, true},    {101, 3, 103, 4, 0, true},  {100, 2, 103, 2, 0, false},
        {102, 2, 103, 2, 0, false},   {101, 2, 102, 2, 0, false}, {101, 2, 104, 2, 0, false},
        {101, 1, 103, 2, 0, false},   {101, 4, 103, 3, 0, false}, {101, 2, 103, 2, 102, true},
        {101, 2, 103, 2, 103, false},
    };

    (void)state;
    assert_int_equal(store_results(0, 1), TO_WAL);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
        assert_int_equal(can_cache(blank(cases[i].first, 2, cases[i].term, 1),
                                   blank(cases[i].next, 1, cases[i].next_term, 1),
                                   cases[i].result_count),
                         cases[i].fits);
    assert_true(can_cache(blank(7, 0, 1, 1), blank(101, 1, 2, 1), 0));

    struct kz_batch *rising = blank(101, 1, 2, 1);
    assert_non_null(kz_batch_add(rising, 4, 1));
    assert_false(can_cache(rising, blank(103, 1, 3, 1), 0));
}

static void the_cache_has_limits(void **state)
{
    const uint32_t items = KZ_WAL_CACHE_ITEMS_MAX;
    const uint32_t size = (uint32_t)ledger->wal_cache.entries->capacity - 2 * KZ_ENTRY_PREFIX_SIZE;

    (void)state;
    assert_true(can_cache(blank(101, items - 1, 2, 1), blank(100 + items, 1, 2, 1), items));
    assert_false(can_cache(blank(101, items - 1, 2, 1), blank(100 + items, 1, 2, 1), items + 1));
    assert_false(can_cache(blank(101, items, 2, 1), blank(101 + items, 1, 2, 1), 0));
    assert_true(can_cache(blank(101, 1, 2, size - 1), blank(102, 1, 2, 1), 0));
    assert_false(can_cache(blank(101, 1, 2, size), blank(102, 1, 2, 1), 0));
}

static void a_write_that_overflows_the_cache_goes_to_lmdb(void **state)
{
    (void)state;
    ledger->wal_cache.entries->capacity = 1;
    append(ledger, 1, 2);
    assert_int_equal(ledger->wal.count, 0);
}

/* ---- Failures ---- */

static void only_a_commit_with_an_unknown_outcome_poisons_the_log(void **state)
{
    static const struct {
        int code;
        enum kz_status status, next_status;
    } cases[] = {
        {ENOSPC, KZ_NO_SPACE, KZ_OK}, {ENOMEM, KZ_NO_MEMORY, KZ_OK}, {EIO, KZ_IO, KZ_POISONED}};
    struct kz_log_change change;

    (void)state;
    assert_int_equal(kz_log_begin_change(ledger, 0, NULL, &change), KZ_OK);
    assert_int_equal(kz_log_end_change(&change, KZ_CORRUPT), KZ_CORRUPT);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        fail_calls(DISK_SYNC, 1, cases[i].code);
        assert_int_equal(kz_log_begin_change(ledger, 0, NULL, &change), KZ_OK);
        assert_int_equal(kz_log_end_change(&change, KZ_OK), cases[i].status);
        assert_int_equal(kz_log_probe(ledger, NULL), cases[i].next_status);
        assert_int_equal(try_write(ledger, 0, 1, 2, NULL), cases[i].next_status);
    }
    assert_int_equal(kz_log_last_index(ledger), LAST_INDEX + 2);
}

/* The steps store the WAL's entries, each of the two batches, and the summary row. */
static void a_transaction_whose_step_fails_stores_nothing(void **state)
{
    struct kz_batch *first = make_batch(LAST_INDEX, 1, 3);
    struct kz_batch *second = make_batch(LAST_INDEX + 1, 2, 3);
    const struct kz_batch *batches[] = {first, second};
    const struct kz_log_write write = {
        .drop_from = LAST_INDEX, .batches = batches, .batch_count = 2};

    (void)state;
    append(ledger, 1, 2);
    for (unsigned step = 1; step <= 4; step++) {
        fault.failing_step = step;
        assert_int_equal(kz_log_append(ledger, &write, NULL), KZ_NO_MEMORY);
        assert_entries(ledger, LAST_INDEX + 1);
    }
    assert_int_equal(kz_log_append(ledger, &write, NULL), KZ_OK);
    assert_entries(ledger, LAST_INDEX + 2);
    kz_batch_release(first);
    kz_batch_release(second);
}

static void a_flush_of_an_empty_wal_does_nothing(void **state)
{
    (void)state;
    ledger->poisoned = true;
    assert_int_equal(kz_log_flush_wal(ledger, NULL), KZ_OK);
}

static void a_write_fails_if_its_file_is_removed_during_the_sync(void **state)
{
    static const char *const names[] = {"journal", "ledger/data.mdb"};
    static const uint64_t drops[] = {0, LAST_INDEX};
    struct kz_high_water_mark mark;
    struct kz_error error;

    (void)state;
    for (size_t i = 0; i < 4; i++, start_again()) {
        append(ledger, 1, 2);
        uint64_t transaction = ledger->transaction;
        faulty_disk_start(".", before_call);
        fault.removed_in_sync = names[i / 2];
        assert_int_equal(try_write(ledger, drops[i % 2], 1, 2, NULL), KZ_IO);
        assert_int_equal(try_write(ledger, 0, 1, 2, &error), KZ_POISONED);
        assert_non_null(strstr(error.text, "was removed"));

        assert_int_equal(kz_log_leave_mark(ledger, ".", NULL), KZ_OK);
        assert_int_equal(kz_high_water_mark_read(".", &mark, NULL), KZ_OK);
        assert_int_equal(mark.transaction, transaction);
        assert_int_equal(mark.records, 1);
    }
}

static void no_transaction_begins_on_a_removed_file(void **state)
{
    static const char *const names[] = {"ledger/lock.mdb", "ledger/data.mdb"};
    struct kz_log_change change;

    (void)state;
    for (size_t i = 0; i < 2; i++, start_again()) {
        assert_int_equal(unlink(names[i]), 0);
        assert_int_equal(kz_log_begin_change(ledger, 0, NULL, &change), KZ_IO);
    }
}

static void a_probe_fails_only_if_a_commit_fails_too(void **state)
{
    static const struct {
        enum disk_call call;
        unsigned count;
        int code;
        enum kz_status status;
        uint64_t warning_count;
    } cases[] = {
        {DISK_WRITE, 1, ENOSPC, KZ_OK, 0},
        {DISK_WRITE, 1, EIO, KZ_OK, 1},
        {DISK_SYNC, 2, ENOMEM, KZ_OK, 1},
        {DISK_SYNC, 2, EIO, KZ_IO, 1},
    };

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        fail_calls(cases[i].call, cases[i].count, cases[i].code);
        assert_int_equal(kz_log_probe(ledger, NULL), cases[i].status);
        assert_int_equal(take_warning_count(), cases[i].warning_count);
        assert_int_equal(ledger->poisoned, cases[i].status != KZ_OK);
    }
}

/* The probe's commit cannot begin, because LMDB's file looks corrupted. */
static void a_probe_that_cannot_begin_its_commit_poisons_the_log(void **state)
{
    (void)state;
    kz_log_store(ledger)->used_before = UINT64_MAX;
    fail_calls(DISK_SYNC, 1, EIO);
    assert_int_equal(kz_log_probe(ledger, NULL), KZ_CORRUPT);
    assert_true(ledger->poisoned);
}

static void a_write_that_cannot_begin_poisons_the_log(void **state)
{
    (void)state;
    kz_log_store(ledger)->used_before = UINT64_MAX;
    assert_int_equal(try_write(ledger, LAST_INDEX, 1, 2, NULL), KZ_CORRUPT);
    assert_int_equal(try_write(ledger, 0, 1, 2, NULL), KZ_POISONED);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, open_ledger, close_ledger)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(only_a_write_that_drops_nothing_goes_to_the_wal),
        TEST(a_drop_after_the_last_entry_changes_nothing_in_lmdb),
        TEST(an_empty_write_commits_only_what_the_wal_holds),
        TEST(the_wal_holds_at_most_a_quarter_of_the_reserve),
        TEST(a_full_disk_keeps_writes_from_the_wal_until_lmdb_has_space),
        TEST(a_wal_that_is_being_disabled_takes_no_more_writes),
        TEST(the_cache_takes_only_what_continues_the_ledger),
        TEST(the_cache_has_limits),
        TEST(a_write_that_overflows_the_cache_goes_to_lmdb),
        TEST(only_a_commit_with_an_unknown_outcome_poisons_the_log),
        TEST(a_transaction_whose_step_fails_stores_nothing),
        TEST(a_flush_of_an_empty_wal_does_nothing),
        TEST(a_write_fails_if_its_file_is_removed_during_the_sync),
        TEST(no_transaction_begins_on_a_removed_file),
        TEST(a_probe_fails_only_if_a_commit_fails_too),
        TEST(a_probe_that_cannot_begin_its_commit_poisons_the_log),
        TEST(a_write_that_cannot_begin_poisons_the_log),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
