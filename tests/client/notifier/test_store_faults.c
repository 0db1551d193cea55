/* SPDX-License-Identifier: Apache-2.0 */
/* Runs a migration and a series of writes with a crash or a failure at every write and sync. */
#include "tests/client/notifier/store_fixture.h"

#include "log/files/directory.h"
#include "tests/log/faulty_disk.h"

#include <errno.h>
#include <stdlib.h>

#define MIGRATED 30

/* The steps after the migration. 'a' adds, 'c' changes and 'e' erases a subscription without a
 * sync, and the capitals do so durably. 'S' stores the last change again, and '.' compacts. */
static const char STEPS[] = "AcS.caeCacE.ec";

static uint64_t hashes[sizeof STEPS]; /* The store's hash after each number of steps. */
static size_t steps_done;
static size_t steps_durable;

static void write_version_1(void)
{
    uint8_t bytes[8192];

    assert_int_equal(kz_directory_make_empty(store_directory, NULL), KZ_OK);
    store_write_file(store_path, bytes, store_encode_v1(MIGRATED, 0, bytes, sizeof bytes));
}

static enum kz_status run_step(struct kz_subscription_store *store, size_t index)
{
    char step = STEPS[index];
    struct kz_subscription *subscription =
        kz_subscription_store_find(store, 2 * (step == 'S' ? index - 1 : index) + 1);

    if (step == '.') return kz_subscription_store_compact(store, NULL);
    if (step == 'E') return kz_subscription_store_erase(store, subscription, NULL);
    if (step == 'e') return kz_subscription_store_erase_unsynced(store, subscription, NULL);
    if (step == 'A' || step == 'a') subscription = store_add(store, 100 + index, 1500);
    if (step == 'C' || step == 'c') subscription->notified.turn++;
    return step >= 'a' ? kz_subscription_store_put_unsynced(store, subscription, NULL)
                       : kz_subscription_store_put(store, subscription, NULL);
}

/* ---- Crashes ---- */

/* The copies of the directory, with the range of steps whose result each may contain. */
static struct {
    size_t first;
    size_t last;
} crashes[2048];
static unsigned crash_count;

static const char *crash_directory(unsigned index)
{
    static char path[96];

    (void)snprintf(path, sizeof path, "%s.crash-%u", store_directory, index);
    return path;
}

static int crash_in_every_way(enum disk_call call)
{
    (void)call;
    for (enum crash_kind kind = CRASH_KILL; kind <= CRASH_LOSES_SOME; kind++) {
        assert_true(crash_count < COUNT_OF(crashes));
        faulty_disk_crash(crash_directory(crash_count), kind, crash_count);
        crashes[crash_count].first = kind == CRASH_KILL ? steps_done : steps_durable;
        crashes[crash_count++].last = steps_done + (STEPS[steps_done] != '\0');
    }
    return 0;
}

/* Opens and removes the directory of a crash, and returns the hash of its store. */
static uint64_t recover(const char *directory)
{
    struct kz_subscription_store *store = store_open(directory);
    uint64_t hash = store_hash(store);

    assert_int_equal(kz_subscription_store_damage(store), 0);
    kz_subscription_store_close(store);
    store_remove_directory(directory);
    return hash;
}

static void a_kill_loses_no_write_and_a_power_cut_no_durable_write(void **state)
{
    (void)state;
    write_version_1();
    faulty_disk_start(store_directory, crash_in_every_way);
    struct kz_subscription_store *store = store_open(store_directory);
    hashes[0] = store_hash(store);
    while (STEPS[steps_done] != '\0') {
        assert_int_equal(run_step(store, steps_done), KZ_OK);
        if (STEPS[steps_done++] < 'a') steps_durable = steps_done;
        hashes[steps_done] = store_hash(store);
        (void)crash_in_every_way(DISK_SYNC);
    }
    kz_subscription_store_close(store);
    faulty_disk_stop();

    print_message("%u crashes\n", crash_count);
    assert_true(crash_count > 100);
    for (unsigned i = 0; i < crash_count; i++) {
        uint64_t hash = recover(crash_directory(i));
        size_t step = crashes[i].first;
        while (step <= crashes[i].last && hashes[step] != hash)
            step++;
        if (step > crashes[i].last) fail_msg("crash %u lost step %zu", i, crashes[i].first);
    }
}

static void a_crash_while_a_released_store_gets_its_additions_loses_nothing(void **state)
{
    (void)state;
    write_version_1();
    struct kz_subscription_store *store = store_open(store_directory);
    uint64_t hash = store_hash(store);
    assert_int_equal(kz_database_execute(kz_subscription_store_database(store),
                                         "DROP TABLE decisions", NULL, NULL, NULL),
                     KZ_OK);
    kz_subscription_store_close(store);
    assert_int_equal(kz_subscription_store_check(store_directory, NULL), KZ_OK);

    crash_count = 0;
    faulty_disk_start(store_directory, crash_in_every_way);
    store = store_open(store_directory);
    assert_int_equal(kz_database_execute(kz_subscription_store_database(store),
                                         "SELECT * FROM decisions", NULL, NULL, NULL),
                     KZ_OK);
    kz_subscription_store_close(store);
    faulty_disk_stop();
    assert_true(crash_count > 10);
    for (unsigned i = 0; i < crash_count; i++)
        assert_int_equal(recover(crash_directory(i)), hash);
}

/* ---- Failures ---- */

static struct {
    unsigned calls;
    unsigned first; /* The calls from `first` to `last` fail with `code`. */
    unsigned last;
    int code;
} failure;

static int fail_some_calls(enum disk_call call)
{
    unsigned number = failure.calls++;

    (void)call;
    return number >= failure.first && number <= failure.last ? failure.code : 0;
}

/* Runs all steps although some fail, repairs the disk, and expects one compaction to heal the
 * store. Returns false if the steps made too few calls to reach the failure. */
static bool run_with_failure(unsigned first, unsigned count, int code)
{
    struct kz_subscription_store *store = NULL;

    failure.calls = 0;
    failure.first = first;
    failure.last = first + count - 1;
    failure.code = code;
    write_version_1();
    faulty_disk_start(store_directory, fail_some_calls);
    if (kz_subscription_store_open(store_directory, &store, NULL) != KZ_OK) {
        failure.code = 0;
        store = store_open(store_directory);
    }
    assert_int_equal(store_count(store), MIGRATED);
    for (size_t i = 0; STEPS[i] != '\0'; i++)
        (void)run_step(store, i);
    bool has_failed = failure.calls > first;
    failure.code = 0;
    assert_int_equal(kz_subscription_store_compact(store, NULL), KZ_OK);
    faulty_disk_crash(crash_directory(0), CRASH_LOSES_UNSYNCED, 0);
    uint64_t hash = store_hash(store);
    kz_subscription_store_close(store);
    faulty_disk_stop();
    if (recover(crash_directory(0)) != hash) fail_msg("call %u lost a write", first);
    return has_failed;
}

static void one_io_error_at_any_call_loses_nothing(void **state)
{
    (void)state;
    for (unsigned call = 0; run_with_failure(call, 1, EIO);)
        call++;
}

static void a_disk_that_fills_at_any_call_loses_nothing(void **state)
{
    (void)state;
    for (unsigned call = 0; run_with_failure(call, 100000, ENOSPC);)
        call++;
}

static void a_full_disk_is_reported_until_there_is_space(void **state)
{
    struct kz_subscription_store *store = store_open(store_directory);
    struct kz_subscription *subscription = store_add(store, 1, 0);

    (void)state;
    failure.calls = failure.first = 0;
    failure.last = 100000;
    failure.code = ENOSPC;
    faulty_disk_start(store_directory, fail_some_calls);
    assert_int_equal(kz_subscription_store_put_unsynced(store, subscription, NULL), KZ_NO_SPACE);
    assert_int_equal(kz_subscription_store_compact(store, NULL), KZ_NO_SPACE);
    assert_int_equal(kz_subscription_store_compact(store, NULL), KZ_NO_SPACE);
    failure.code = 0;
    assert_int_equal(kz_subscription_store_compact(store, NULL), KZ_OK);
    assert_true(store_files_contain("family-1-"));
    kz_subscription_store_close(store);
    faulty_disk_stop();
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, store_setup, store_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_kill_loses_no_write_and_a_power_cut_no_durable_write),
        TEST(one_io_error_at_any_call_loses_nothing),
        TEST(a_disk_that_fills_at_any_call_loses_nothing),
        TEST(a_full_disk_is_reported_until_there_is_space),
        cmocka_unit_test_setup_teardown(
            a_crash_while_a_released_store_gets_its_additions_loses_nothing, store_setup,
            store_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
