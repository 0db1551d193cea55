/* SPDX-License-Identifier: Apache-2.0 */
/* The journal: what it says is there after a crash, whatever the crash interrupted. */
#include "tests/log/failing.h"
#include "tests/log/fixture.h"

#include "log/files/wal_and_mark_io.h"
#include "log/ledger/wal.h"
#include "log/log_internal.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define STEP     4096               /* where a record may begin */
#define MAP_SIZE ((size_t)16 << 20) /* of a small ledger */

static struct kz_log *open_with_journal(const char *path)
{
    struct kz_error error;
    struct kz_log *log = open_log(path);
    assert_int_equal(kz_log_enable_wal(log, path, &error), KZ_OK);
    return log;
}

/* Copies the directory as a crash leaves it, since the log is not closed. Returns: its path. */
static const char *crash(void)
{
    static char copy[PATH_SIZE + 8];
    char command[4 * PATH_SIZE];
    snprintf(copy, sizeof copy, "%s.copy", directory);
    snprintf(command, sizeof command, "rm -rf %s && cp -r %s %s", copy, directory, copy);
    assert_int_equal(system(command), 0);
    return copy;
}

static int tear_all_down(void **state)
{
    char command[2 * PATH_SIZE];
    snprintf(command, sizeof command, "rm -rf %s.copy", directory);
    return system(command) != 0 || tear_down(state) != 0;
}

/* Changes a byte of the journal in DIRECTORY_PATH. */
static void damage(const char *directory_path, off_t offset)
{
    uint8_t byte;
    char path[PATH_SIZE + 32];
    snprintf(path, sizeof path, "%s/journal", directory_path);
    int file = open(path, O_RDWR);
    assert_int_equal(pread(file, &byte, 1, offset), 1);
    byte ^= 4;
    assert_int_equal(pwrite(file, &byte, 1, offset), 1);
    assert_int_equal(close(file), 0);
}

static void expect_entries(const char *path, uint64_t last)
{
    struct kz_log *log = open_log(path);
    assert_int_equal(kz_log_last_index(log), last);
    assert_entries(log, last);
    kz_log_close(log);
}

static enum kz_status status_of(const char *path, struct kz_error *error)
{
    struct kz_log *log = NULL;
    enum kz_status status = kz_log_open(path, KZ_LOG_EXISTING, 0, &log, error);
    kz_log_close(log);
    return status;
}

static void small_writes_take_one_sync_and_can_be_read(void **state)
{
    (void)state;
    struct kz_log *log = open_with_journal(directory);
    append(log, 1, 1); /* LMDB's: its head has to tell of the journal */
    uint64_t before = kz_log_sync_count(log);
    uint64_t transaction = log->transaction;
    for (unsigned i = 0; i < 20; i++)
        append(log, 3, 1 + i / 10);
    assert_int_equal(kz_log_sync_count(log), before + 20);
    assert_int_equal(log->transaction, transaction);
    assert_int_equal(kz_log_last_index(log), 61);
    assert_int_equal(kz_log_last_term(log), 2);
    assert_entries(log, 61);
    kz_log_close(log);
    expect_entries(directory, 61);
}

static void a_crash_loses_nothing_also_for_who_may_only_read(void **state)
{
    (void)state;
    struct kz_error error;
    struct kz_log *log = open_with_journal(directory);
    for (unsigned i = 0; i < 20; i++)
        append(log, 3, 1);
    const char *copy = crash();
    struct kz_log *read = NULL;
    assert_int_equal(kz_log_open(copy, KZ_LOG_READ_ONLY, 0, &read, &error), KZ_OK);
    assert_entries(read, 60);
    kz_log_close(read);
    expect_entries(copy, 60);
    expect_entries(copy, 60); /* LMDB has it now */
    kz_log_close(log);
}

static void an_interrupted_record_is_the_end(void **state)
{
    (void)state;
    struct kz_log *log = open_with_journal(directory);
    append(log, 1, 1);
    append(log, 1, 1);
    append(log, 1, 1);
    /* The last record was never acknowledged. */
    const struct kz_high_water_mark reached = {log->transaction, 1};
    assert_int_equal(kz_high_water_mark_write(&log->mark_file, reached, NULL), KZ_OK);
    const char *copy = crash();
    damage(copy, STEP + 40);
    expect_entries(copy, 2);
    kz_log_close(log);
}

static void damage_to_what_was_durable_is_found(void **state)
{
    (void)state;
    struct kz_error error;
    struct kz_log *log = open_with_journal(directory);
    for (unsigned i = 0; i < 6; i++)
        append(log, 1, 1);
    for (off_t record = 0; record < 5; record++) {
        const char *copy = crash();
        damage(copy, record * STEP + 40);
        for (int mode = KZ_LOG_READ_ONLY; mode >= KZ_LOG_EXISTING; mode--) {
            struct kz_log *opened = NULL;
            enum kz_status status = kz_log_open(copy, (enum kz_log_mode)mode, 0, &opened, &error);
            assert_int_equal(status, record < 4 ? KZ_CORRUPT : KZ_MISMATCH);
        }
    }
    const char *copy = crash();
    char path[PATH_SIZE + 32];
    snprintf(path, sizeof path, "%s/journal", copy);
    assert_int_equal(unlink(path), 0);
    assert_int_equal(status_of(copy, &error), KZ_CORRUPT);
    assert_non_null(strstr(error.text, "copy the whole directory"));
    kz_log_close(log);
}

static void a_closed_ledger_needs_no_journal(void **state)
{
    (void)state;
    struct kz_log *log = open_with_journal(directory);
    append(log, 5, 1);
    append(log, 5, 1);
    assert_true(log->head.has_wal);
    kz_log_close(log);
    char path[PATH_SIZE + 32];
    snprintf(path, sizeof path, "%s/journal", directory);
    assert_int_equal(unlink(path), 0);
    log = open_log(directory);
    assert_false(log->head.has_wal);
    assert_entries(log, 10);
    kz_log_close(log);
}

/* Removes the file or folder NAME of the directory, as a user does. */
static void remove_part(const char *name)
{
    char command[2 * PATH_SIZE];
    snprintf(command, sizeof command, "rm -r %s/%s", directory, name);
    assert_int_equal(system(command), 0);
}

/* Both ledgers have the same first heads. */
static void a_new_ledger_has_nothing_of_the_one_before(void **state)
{
    (void)state;
    struct kz_log *log = open_with_journal(directory);
    for (unsigned i = 0; i < 6; i++)
        append(log, 1, 1);
    kz_log_close(log);
    remove_part("ledger");
    log = open_with_journal(directory);
    append(log, 1, 1);
    append(log, 1, 1);
    expect_entries(crash(), 2);
    kz_log_close(log);
}

/* So a node's older program tells of the newer one, and not of a disk that is to be replaced. */
static void an_entry_of_a_later_version_is_no_damage(void **state)
{
    (void)state;
    struct kz_error error;
    struct kz_log *log = open_with_journal(directory);
    append(log, 1, 1);
    struct kz_batch *batch = make_batch(2, 1, 1);
    const struct kz_batch *entries = batch;
    batch->bytes[KZ_ENTRY_PREFIX_SIZE] = 99; /* the record's version */
    const struct kz_log_write write = {.batches = &entries, .batch_count = 1};
    assert_int_equal(kz_log_append(log, &write, &error), KZ_OK);
    assert_int_equal(status_of(crash(), &error), KZ_NEWER);
    assert_non_null(strstr(error.text, "later version"));
    kz_batch_release(batch);
    kz_log_close(log);
}

/* ---- A failing disk ---- */

static enum { FAIL_SYNCS, FAIL_READS, FAIL_WRITES } failing; /* syncs fail in each mode */
static bool is_short; /* the call transfers half of its bytes instead of failing */

ssize_t pread(int file, void *out, size_t size, off_t offset)
{
    static ssize_t (*real)(int, void *, size_t, off_t);
    if (real == NULL) *(void **)&real = dlsym(RTLD_NEXT, "pread");
    if (failing != FAIL_READS || !call_fails()) return real(file, out, size, offset);
    return is_short ? real(file, out, size / 2, offset) : -1;
}

ssize_t pwrite(int file, const void *bytes, size_t size, off_t offset)
{
    static ssize_t (*real)(int, const void *, size_t, off_t);
    if (real == NULL) *(void **)&real = dlsym(RTLD_NEXT, "pwrite");
    if (failing != FAIL_WRITES || !call_fails()) return real(file, bytes, size, offset);
    return is_short ? real(file, bytes, size / 2, offset) : -1;
}

/* Leaves a crashed directory whose journal alone has entries 2 to 103, in a small record, a record
 * of several blocks, and another small one. The high-water mark is stale, as after a power cut.
 * The file is cut to 16 blocks, so that each read can be failed in turn. Returns: its path. */
static const char *crash_with_stale_mark(void)
{
    char path[PATH_SIZE + 32];
    struct kz_log *log = open_with_journal(directory);
    append(log, 1, 1);
    append(log, 1, 1);
    append(log, 100, 1);
    append(log, 1, 1);
    assert_int_equal(log->wal.count, 3);
    assert_true(log->wal.end > 3 * STEP);
    const struct kz_high_water_mark stale = {log->transaction, 0};
    assert_int_equal(kz_high_water_mark_write(&log->mark_file, stale, NULL), KZ_OK);
    const char *copy = crash();
    kz_log_close(log);
    snprintf(path, sizeof path, "%s/journal", copy);
    assert_int_equal(truncate(path, 16 * STEP), 0);
    return copy;
}

/* Opens PATH while the N-th read or sync fails. Returns: whether there was such a call. */
static bool open_with_fault(const char *path, enum kz_log_mode mode, int n,
                            enum kz_status *out_status, struct kz_error *error)
{
    struct kz_log *log = NULL;
    failing = FAIL_READS;
    calls_left = n;
    *out_status = kz_log_open(path, mode, 0, &log, error);
    bool has_failed = calls_left < 0;
    calls_left = -1;
    if (*out_status == KZ_OK) assert_entries(log, 103);
    kz_log_close(log);
    return has_failed;
}

static void a_failed_read_stops_the_opening_and_loses_nothing(void **state)
{
    (void)state;
    const char *copy = crash_with_stale_mark();
    call_errno = EIO;
    for (int mode = KZ_LOG_READ_ONLY; mode >= KZ_LOG_EXISTING; mode--) {
        struct kz_error error;
        enum kz_status status;
        int journal_reads = 0;
        int mark_reads = 0;
        int journal_syncs = 0;
        for (int n = 0; open_with_fault(copy, (enum kz_log_mode)mode, n, &status, &error); n++) {
            assert_int_equal(status, KZ_IO);
            bool is_read = strstr(error.text, "cannot read") != NULL;
            bool is_journal = strstr(error.text, "/journal: Input/output error") != NULL;
            journal_reads += is_read && is_journal;
            journal_syncs += !is_read && is_journal;
            mark_reads += strstr(error.text, "/reached: Input/output error") != NULL;
        }
        assert_int_equal(status, KZ_OK);
        assert_int_equal(mark_reads, 2); /* its content, and its end */
        assert_true(journal_reads >= 14);
        assert_int_equal(journal_syncs, mode == KZ_LOG_EXISTING);
    }
}

static void an_interrupted_or_short_read_of_the_journal_is_continued(void **state)
{
    (void)state;
    const char *copy = crash_with_stale_mark();
    struct kz_error error;
    enum kz_status status;
    int continued = 0;
    call_errno = EINTR;
    for (int round = 0; round < 2; round++) {
        is_short = round == 1;
        for (int n = 0; open_with_fault(copy, KZ_LOG_READ_ONLY, n, &status, &error); n++) {
            continued += status == KZ_OK;
            if (status == KZ_OK) continue;
            assert_null(strstr(error.text, "/journal")); /* LMDB's own reads are not continued */
        }
    }
    is_short = false;
    assert_true(continued >= 2 * 16);
}

/* A small append writes the record, syncs it, and writes the high-water mark. */
static void each_failed_write_or_sync_is_a_warning_and_loses_nothing(void **state)
{
    (void)state;
    static const char *const verbs[] = {"cannot write", "cannot sync", "cannot write"};
    static const char *const files[] = {"/journal: ", "/journal: ", "/reached: "};
    struct kz_log_warnings warnings;
    struct kz_log *log = open_with_journal(directory);
    append(log, 1, 1);
    failing = FAIL_WRITES;
    call_errno = EIO;
    for (int n = 0; n < 3; n++) {
        calls_left = n;
        append(log, 1, 1);
        kz_log_take_warnings(log, &warnings);
        assert_int_equal(warnings.count, 1);
        assert_non_null(strstr(warnings.last.text, verbs[n]));
        assert_non_null(strstr(warnings.last.text, files[n]));
        expect_entries(crash(), 2 + (uint64_t)n);
    }

    is_short = true;
    calls_left = 0;
    append(log, 60, 1);
    is_short = false;
    expect_entries(crash(), 64);
    append(log, 1000, 1); /* too large for a record, which is not a failure either */
    kz_log_take_warnings(log, &warnings);
    assert_int_equal(warnings.count, 0);
    kz_log_close(log);
}

static void a_failure_to_end_the_journal_is_reported_and_loses_nothing(void **state)
{
    (void)state;
    struct kz_error error;
    struct kz_log *log = open_with_journal(directory);
    append(log, 1, 1);
    append(log, 1, 1);
    failing = FAIL_SYNCS;
    call_errno = EIO;
    calls_left = 0;
    assert_int_equal(kz_log_disable_wal(log, &error), KZ_IO);
    kz_log_close(log);
    expect_entries(directory, 2);
}

/* ---- Any order ---- */

static uint64_t seed;

static uint32_t draw(uint32_t below)
{
    seed = seed * UINT64_C(6364136223846793005) + 1442695040888963407;
    return (uint32_t)(seed >> 33) % below;
}

/* What the ledger has to hold. */
static struct {
    uint64_t last;
    uint64_t applied;
    uint64_t term;
} model;

static void write_something(struct kz_log *log)
{
    struct kz_error error;
    uint8_t results[3000];
    uint64_t drop_from = 0;
    if (draw(12) == 0 && model.last > model.applied) {
        drop_from = model.applied + 1 + draw((uint32_t)(model.last - model.applied));
        model.last = drop_from - 1;
        model.term++;
    }
    uint32_t count = draw(30) == 0 ? 1000 : draw(8);
    struct kz_batch *batch = count == 0 ? NULL : make_batch(model.last + 1, count, model.term);
    const struct kz_batch *entries = batch;
    struct kz_log_write write = {
        .drop_from = drop_from, .batches = &entries, .batch_count = count > 0};
    model.last += count;
    uint64_t open = model.last - model.applied;
    write.result_count = draw((uint32_t)(open < 3000 ? open : 2999) + 1);
    write.result_first = model.applied + 1;
    write.results = results;
    for (uint32_t i = 0; i < write.result_count; i++)
        results[i] = (uint8_t)((model.applied + 1 + i) % 7);
    model.applied += write.result_count;
    assert_int_equal(kz_log_append(log, &write, &error), KZ_OK);
    kz_batch_release(batch);
}

static void compare(const char *path)
{
    struct kz_error error;
    struct kz_log *log = open_log(path);
    assert_int_equal(kz_log_last_index(log), model.last);
    assert_int_equal(kz_log_applied_index(log), model.applied);
    for (uint64_t index = 1; index <= model.applied; index++) {
        uint8_t result;
        assert_int_equal(kz_log_read_results(log, index, 1, &result, &error), KZ_OK);
        assert_int_equal(result, index % 7);
    }
    kz_log_close(log);
}

static void whatever_was_written_is_there_after_a_crash(void **state)
{
    (void)state;
    for (seed = 1; seed < 5; seed++) {
        uint64_t begun = seed;
        model.last = model.applied = 0;
        model.term = 1;
        struct kz_log *log = open_with_journal(directory);
        for (unsigned i = 0; i < 300; i++) {
            write_something(log);
            assert_int_equal(kz_log_last_index(log), model.last);
            if (draw(40) == 0) compare(crash());
            if (draw(60) == 0) assert_int_equal(kz_log_flush_wal(log, NULL), KZ_OK);
        }
        kz_log_close(log);
        compare(directory);
        assert_int_equal(tear_all_down(state), 0);
        assert_int_equal(set_up(state), 0);
        seed = begun;
    }
}

/* LMDB copies what it changes, so it needs more than the journal has. */
static void what_the_journal_has_finds_room_in_a_full_map(void **state)
{
    (void)state;
    struct kz_error error;
    struct kz_log *log;
    assert_int_equal(kz_log_open(directory, KZ_LOG_CREATE, MAP_SIZE, &log, &error), KZ_OK);
    kz_log_set_reserve(log, MAP_SIZE);
    assert_int_equal(kz_log_enable_wal(log, directory, &error), KZ_OK);
    while (kz_log_used_bytes(log) < MAP_SIZE - MAP_SIZE / 5) {
        append(log, 300, 1);
        assert_int_equal(kz_log_flush_wal(log, &error), KZ_OK);
    }
    while (kz_log_has_reserve(log))
        append(log, 300, 1);
    assert_int_equal(kz_log_flush_wal(log, &error), KZ_OK);
    append(log, 2000, 1); /* what was in flight */
    kz_log_close(log);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(small_writes_take_one_sync_and_can_be_read, set_up,
                                        tear_all_down),
        cmocka_unit_test_setup_teardown(a_crash_loses_nothing_also_for_who_may_only_read, set_up,
                                        tear_all_down),
        cmocka_unit_test_setup_teardown(an_interrupted_record_is_the_end, set_up, tear_all_down),
        cmocka_unit_test_setup_teardown(damage_to_what_was_durable_is_found, set_up, tear_all_down),
        cmocka_unit_test_setup_teardown(a_closed_ledger_needs_no_journal, set_up, tear_all_down),
        cmocka_unit_test_setup_teardown(a_new_ledger_has_nothing_of_the_one_before, set_up,
                                        tear_all_down),
        cmocka_unit_test_setup_teardown(an_entry_of_a_later_version_is_no_damage, set_up,
                                        tear_all_down),
        cmocka_unit_test_setup_teardown(what_the_journal_has_finds_room_in_a_full_map, set_up,
                                        tear_all_down),
        cmocka_unit_test_setup_teardown(a_failed_read_stops_the_opening_and_loses_nothing, set_up,
                                        tear_all_down),
        cmocka_unit_test_setup_teardown(an_interrupted_or_short_read_of_the_journal_is_continued,
                                        set_up, tear_all_down),
        cmocka_unit_test_setup_teardown(each_failed_write_or_sync_is_a_warning_and_loses_nothing,
                                        set_up, tear_all_down),
        cmocka_unit_test_setup_teardown(a_failure_to_end_the_journal_is_reported_and_loses_nothing,
                                        set_up, tear_all_down),
        cmocka_unit_test_setup_teardown(whatever_was_written_is_there_after_a_crash, set_up,
                                        tear_all_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
