/* SPDX-License-Identifier: Apache-2.0 */
/* The subscription store on a healthy disk: round trips, erasure, migration and the push key. */
#include "tests/client/notifier/store_fixture.h"

#include "client/services/notifier/push_key_check.h"
#include "tests/log/faulty_disk.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static struct kz_subscription *put(struct kz_subscription_store *store, uint64_t application,
                                   size_t padding)
{
    struct kz_subscription *subscription = store_add(store, application, padding);

    assert_int_equal(kz_subscription_store_put(store, subscription, NULL), KZ_OK);
    return subscription;
}

static struct kz_subscription_store *reopen(struct kz_subscription_store *store)
{
    kz_subscription_store_close(store);
    return store_open(store_directory);
}

static void every_stored_field_survives_a_restart(void **state)
{
    struct kz_subscription_store *store = store_open(store_directory);
    struct kz_subscription_store *second = NULL;
    struct kz_subscription *listed[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    uint8_t token[KZ_ID_SIZE];
    struct stat facts;

    (void)state;
    memcpy(token, put(store, 3, KZ_SUBSCRIPTION_TEXT_MAX - 9)->token, sizeof token);
    for (unsigned i = 0; i < KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX; i++)
        (void)put(store, 4, i);
    uint64_t hash = store_hash(store);
    assert_int_equal(kz_subscription_store_open(store_directory, &second, NULL), KZ_LOCKED);
    store = reopen(store);
    assert_int_equal(store_hash(store), hash);
    assert_memory_equal(kz_subscription_store_find(store, 1)->token, token, sizeof token);
    assert_int_equal(kz_subscription_store_list(store, 4, listed), COUNT_OF(listed));
    assert_int_equal(stat(store_path, &facts), 0);
    assert_int_equal(facts.st_mode & 0777, 0600);
    kz_subscription_store_close(store);
}

static void the_number_of_an_erased_subscription_is_not_used_again(void **state)
{
    struct kz_subscription_store *store = store_open(store_directory);

    (void)state;
    assert_int_equal(kz_subscription_store_erase(store, put(store, 1, 0), NULL), KZ_OK);
    store = reopen(reopen(store));
    assert_int_equal(put(store, 1, 0)->number, 2);
    kz_subscription_store_close(store);
}

static void unsynced_writes_and_idle_seconds_need_almost_no_sync(void **state)
{
    struct kz_subscription_store *store = store_open(store_directory);
    uint64_t before = faulty_disk_syncs();

    (void)state;
    for (uint64_t application = 1; application <= 200; application++) {
        struct kz_subscription *subscription = store_add(store, application, 0);
        assert_int_equal(kz_subscription_store_put_unsynced(store, subscription, NULL), KZ_OK);
        assert_int_equal(kz_subscription_store_erase_unsynced(store, subscription, NULL), KZ_OK);
    }
    assert_in_range(faulty_disk_syncs() - before, 0, 2);
    assert_int_equal(kz_subscription_store_compact(store, NULL), KZ_OK);
    before = faulty_disk_syncs();
    assert_int_equal(kz_subscription_store_compact(store, NULL), KZ_OK);
    assert_int_equal(faulty_disk_syncs(), before);
    kz_subscription_store_close(store);
}

static void assert_no_trace(uint64_t application)
{
    char text[32];

    (void)snprintf(text, sizeof text, "family-%u-", (unsigned)application);
    if (store_files_contain(text)) fail_msg("%s is still in the files", text);
}

/* Rows of different sizes make SQLite move rows between pages, which leaves copies behind. */
static void erased_addresses_leave_no_trace_although_rows_have_moved(void **state)
{
    enum { COUNT = 600 };
    struct kz_subscription_store *store = store_open(store_directory);
    unsigned seed = 5; /* With this seed, secure_delete alone leaves a copy in SQLite 3.40. */

    (void)state;
    for (uint64_t application = 1; application <= COUNT; application++)
        (void)put(store, application, (size_t)rand_r(&seed) % 300);
    for (unsigned round = 0; round < 6; round++) {
        for (unsigned i = 0; i < COUNT / 2; i++) {
            struct kz_subscription *subscription =
                kz_subscription_store_find(store, 1 + (uint64_t)rand_r(&seed) % COUNT);
            if (subscription == NULL) continue;
            assert_int_equal(kz_subscription_store_erase_unsynced(store, subscription, NULL),
                             KZ_OK);
        }
        assert_int_equal(kz_subscription_store_compact(store, NULL), KZ_OK);
        for (uint64_t number = 1; number <= COUNT; number++)
            if (kz_subscription_store_find(store, number) == NULL) assert_no_trace(number);
    }
    kz_subscription_store_close(store);
}

static void a_replaced_address_leaves_no_trace(void **state)
{
    struct kz_subscription_store *store = store_open(store_directory);
    struct kz_subscription *subscription = put(store, 3, 100);

    (void)state;
    assert_true(store_files_contain("family-3-"));
    (void)snprintf(subscription->address, 100, "renewed");
    assert_int_equal(kz_subscription_store_put(store, subscription, NULL), KZ_OK);
    assert_int_equal(kz_subscription_store_compact(store, NULL), KZ_OK);
    assert_no_trace(3);
    kz_subscription_store_close(store);
}

static void version_1_is_migrated_without_its_erased_addresses(void **state)
{
    static const uint8_t zeros[KZ_ID_SIZE];
    uint8_t bytes[2048];
    size_t size = store_encode_v1(7, 7, bytes, sizeof bytes);

    (void)state;
    store_write_file(store_path, bytes, size);
    assert_int_equal(kz_subscription_store_check(store_directory, NULL), KZ_OK);
    assert_true(store_files_contain("family-7-"));
    struct kz_subscription_store *store = store_open(store_directory);
    assert_no_trace(7);
    assert_int_equal(store_count(store), 6);
    const struct kz_subscription *mail = kz_subscription_store_find(store, 1);
    assert_true(mail->is_confirmed && mail->language == 1 && mail->notified.years == 1);
    assert_true(mail->notified.turn == 258 && mail->notified.last_day == 20780);
    assert_true(mail->sent_at == 1796101200000 && mail->notified.index == 0);
    assert_memory_equal(mail->token, "token of a link.", KZ_ID_SIZE);
    memcpy(bytes, kz_subscription_store_find(store, 3)->token, KZ_ID_SIZE);
    assert_memory_not_equal(bytes, zeros, KZ_ID_SIZE);
    assert_memory_not_equal(bytes, kz_subscription_store_find(store, 6)->token, KZ_ID_SIZE);
    store = reopen(store);
    assert_memory_equal(bytes, kz_subscription_store_find(store, 3)->token, KZ_ID_SIZE);
    assert_int_equal(put(store, 8, 0)->number, 8);
    assert_int_equal(kz_subscription_store_damage(store), 0);
    kz_subscription_store_close(store);
}

static void writes_fail_once_the_file_has_been_removed(void **state)
{
    struct kz_subscription_store *store = store_open(store_directory);
    struct kz_subscription *subscription = put(store, 1, 0);
    struct kz_error error = {.text = ""};

    (void)state;
    assert_int_equal(unlink(store_path), 0);
    assert_int_equal(kz_subscription_store_put(store, subscription, NULL), KZ_IO);
    assert_int_equal(kz_subscription_store_compact(store, &error), KZ_IO);
    assert_non_null(strstr(error.text, "was removed or replaced"));
    kz_subscription_store_close(store);
}

static void another_push_key_is_reported_while_subscriptions_need_the_first(void **state)
{
    static const uint8_t first[KZ_POINT_SIZE] = {1};
    static const uint8_t second[KZ_POINT_SIZE] = {2};
    struct kz_subscription_store *store = store_open(store_directory);

    (void)state;
    assert_int_equal(kz_push_key_check(store, first, true), 0);
    (void)put(store, 1, 0);
    struct kz_subscription *old = put(store, 3, 0);
    assert_int_equal(kz_push_key_check(store, second, true), 1);
    assert_int_equal(kz_push_key_check(store, first, false), 0);
    assert_int_equal(kz_push_key_check(store, second, false), 1);
    (void)put(store, 6, 0);
    assert_int_equal(kz_push_key_check(store, second, false), 1);
    assert_int_equal(kz_subscription_store_erase(store, old, NULL), KZ_OK);
    assert_int_equal(kz_push_key_check(store, second, false), 0);
    assert_int_equal(kz_push_key_check(store, first, false), 1);
    kz_subscription_store_close(store);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, store_setup, store_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(every_stored_field_survives_a_restart),
        TEST(the_number_of_an_erased_subscription_is_not_used_again),
        TEST(unsynced_writes_and_idle_seconds_need_almost_no_sync),
        TEST(erased_addresses_leave_no_trace_although_rows_have_moved),
        TEST(a_replaced_address_leaves_no_trace),
        TEST(version_1_is_migrated_without_its_erased_addresses),
        TEST(writes_fail_once_the_file_has_been_removed),
        TEST(another_push_key_is_reported_while_subscriptions_need_the_first),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
