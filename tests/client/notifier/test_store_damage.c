/* SPDX-License-Identifier: Apache-2.0 */
/* A damaged store is served in part with a report, or refused. It never loses data silently.
 * KZ_EVERY_BYTE in the environment flips a bit in every byte, instead of in a sample. */
#include "tests/client/notifier/store_fixture.h"

#include "client/services/notifier/store/store_v1.h"
#include "log/files/directory.h"

#include <stdlib.h>

#define COUNT     40
#define PAGE_SIZE 4096

enum damage_outcome { HARMLESS, REPORTED, REFUSED };

/* The hash of each subscription of the intact store, by number. */
static uint64_t hashes[COUNT + 1];
static unsigned intact_count;

static void remember_intact(const struct kz_subscription_store *store)
{
    for (uint64_t number = 1; number <= COUNT; number++) {
        const struct kz_subscription *subscription = kz_subscription_store_find(store, number);
        hashes[number] = subscription == NULL ? 0 : store_hash_one(subscription);
    }
    intact_count = store_count(store);
}

static void assert_file_is(const char *path, const uint8_t *bytes, size_t size)
{
    size_t found_size = 0;
    uint8_t *found = store_read_file(path, &found_size);

    assert_true(found != NULL && found_size == size && memcmp(found, bytes, size) == 0);
    free(found);
}

/* Opens a store whose file has the SIZE BYTES. At most LOST_MAX subscriptions may be missing. */
static enum damage_outcome open_damaged(const uint8_t *bytes, size_t size, unsigned lost_max)
{
    struct kz_subscription_store *store = NULL;
    const struct kz_subscription *subscription = NULL;
    struct kz_error error = {.text = ""};

    assert_int_equal(kz_directory_make_empty(store_directory, NULL), KZ_OK);
    store_write_file(store_path, bytes, size);
    enum kz_status status = kz_subscription_store_open(store_directory, &store, &error);
    if (status != KZ_OK) {
        if (strstr(error.text, "from a backup") == NULL) fail_msg("no advice: %s", error.text);
        assert_int_equal(kz_subscription_store_check(store_directory, NULL), status);
        assert_file_is(store_path, bytes, size);
        return REFUSED;
    }
    for (uint32_t cursor = 0; (subscription = kz_subscription_store_next(store, &cursor)) != NULL;)
        assert_true(subscription->number <= COUNT &&
                    store_hash_one(subscription) == hashes[subscription->number]);
    bool is_reported = kz_subscription_store_damage(store) > 0;
    assert_in_range(store_count(store), intact_count - (is_reported ? lost_max : 0), intact_count);
    assert_int_equal(kz_subscription_store_put(store, store_add(store, 99, 0), NULL), KZ_OK);
    kz_subscription_store_close(store);
    return is_reported ? REPORTED : HARMLESS;
}

static void ignore_row(void *context, const struct kz_sql_value *columns)
{
    (void)context;
    (void)columns;
}

/* Returns a database with an interior page and several leaves. */
static uint8_t *make_database(size_t *out_size)
{
    struct kz_subscription_store *store = store_open(store_directory);

    for (uint64_t application = 1; application <= COUNT; application++) {
        struct kz_subscription *subscription = store_add(store, application, 20);
        assert_int_equal(kz_subscription_store_put(store, subscription, NULL), KZ_OK);
    }
    remember_intact(store);
    kz_subscription_store_close(store);
    return store_read_file(store_path, out_size);
}

static void no_flipped_bit_in_the_database_loses_data_silently(void **state)
{
    size_t size = 0;
    uint8_t *bytes = make_database(&size);
    bool flips_every_byte = getenv("KZ_EVERY_BYTE") != NULL;
    unsigned outcomes[REFUSED + 1] = {0};
    unsigned seed = 1;

    (void)state;
    for (size_t offset = 0; offset < size; offset++) {
        bool is_header = offset < 108 || offset % PAGE_SIZE < 14;
        if (!flips_every_byte && !is_header && rand_r(&seed) % (bytes[offset] ? 40 : 800) != 0)
            continue;
        uint8_t bit = (uint8_t)(1U << rand_r(&seed) % 8);
        bytes[offset] ^= bit;
        outcomes[open_damaged(bytes, size, 1)]++;
        bytes[offset] ^= bit;
    }
    print_message("harmless %u, reported %u, refused %u\n", outcomes[HARMLESS], outcomes[REPORTED],
                  outcomes[REFUSED]);
    assert_true(outcomes[REPORTED] > 0 && outcomes[REFUSED] > 0);
    free(bytes);
}

static void a_truncated_database_is_reported_and_a_tail_of_zeros_is_harmless(void **state)
{
    size_t size = 0;
    uint8_t *bytes = make_database(&size);
    uint8_t *longer = calloc(1, size + PAGE_SIZE);

    (void)state;
    for (size_t kept = 0; kept < size; kept += PAGE_SIZE / 4)
        assert_int_not_equal(open_damaged(bytes, kept, COUNT), HARMLESS);
    memcpy(longer, bytes, size);
    assert_int_equal(open_damaged(longer, size + PAGE_SIZE, 0), HARMLESS);
    free(longer);
    free(bytes);
}

static void a_damaged_row_is_counted_until_its_copy_is_removed(void **state)
{
    char copy[96];
    size_t size = 0;
    uint8_t *bytes = make_database(&size);

    (void)state;
    *(uint8_t *)memmem(bytes, size, "family-2-", 9) ^= 1;
    assert_int_equal(open_damaged(bytes, size, 1), REPORTED);
    (void)snprintf(copy, sizeof copy, "%s.damaged-1", store_path);
    assert_file_is(copy, bytes, size);
    struct kz_subscription_store *store = store_open(store_directory);
    assert_int_equal(kz_subscription_store_damage(store), 1);
    assert_int_equal(remove(copy), 0);
    assert_int_equal(kz_subscription_store_damage(store), 0);
    kz_subscription_store_close(store);
    free(bytes);
}

static void a_row_that_is_damaged_while_the_store_is_open_is_counted(void **state)
{
    size_t size = 0;

    (void)state;
    free(make_database(&size));
    struct kz_subscription_store *store = store_open(store_directory);
    struct kz_database *database = kz_subscription_store_database(store);
    assert_int_equal(kz_database_execute(database,
                                         "UPDATE subscriptions SET language = 0 WHERE number = 2",
                                         NULL, NULL, NULL),
                     KZ_OK);
    assert_int_equal(kz_database_select(database, "SELECT * FROM subscriptions", NULL, 0,
                                        ignore_row, NULL, NULL),
                     KZ_OK);
    assert_int_equal(kz_subscription_store_damage(store), 1);
    kz_subscription_store_close(store);
}

static void count_record(void *context, const struct kz_subscription *subscription)
{
    (void)subscription;
    ++*(unsigned *)context;
}

static void a_flipped_bit_in_version_1_costs_one_record_and_is_reported(void **state)
{
    uint8_t bytes[2048];
    size_t size = store_encode_v1(12, 12, bytes, sizeof bytes);

    (void)state;
    for (size_t bit = (size_t)8 * KZ_STORE_V1_HEADER_SIZE; bit < 8 * size; bit++) {
        unsigned records = 0;
        bytes[bit / 8] ^= (uint8_t)(1U << bit % 8);
        if (kz_store_v1_read(bytes, size, count_record, &records) != 1 || records != 12)
            fail_msg("bit %zu of byte %zu", bit % 8, bit / 8);
        bytes[bit / 8] ^= (uint8_t)(1U << bit % 8);
    }
}

static void a_torn_record_or_zeros_at_the_end_of_version_1_are_not_damage(void **state)
{
    uint8_t bytes[8192] = {0};
    size_t size = store_encode_v1(12, 0, bytes, sizeof bytes);
    unsigned records = 0;

    (void)state;
    for (size_t kept = KZ_STORE_V1_HEADER_SIZE; kept < size + 4096; kept++)
        assert_int_equal(kz_store_v1_read(bytes, kept, count_record, &records), 0);
    memset(bytes + 1024, 0, size - 1024);
    assert_int_equal(kz_store_v1_read(bytes, size, count_record, &records), 0);
}

static void a_damaged_version_1_file_is_migrated_and_kept(void **state)
{
    uint8_t bytes[8192] = {0};
    char copy[96];
    size_t size = store_encode_v1(12, 0, bytes, sizeof bytes);

    (void)state;
    store_write_file(store_path, bytes, size);
    struct kz_subscription_store *store = store_open(store_directory);
    remember_intact(store);
    kz_subscription_store_close(store);
    assert_int_equal(open_damaged(bytes, size + 4096, 0), HARMLESS);
    bytes[160] ^= 1;
    assert_int_equal(open_damaged(bytes, size, 1), REPORTED);
    (void)snprintf(copy, sizeof copy, "%s.damaged-1", store_path);
    assert_file_is(copy, bytes, size);
    bytes[2] ^= 1;
    assert_int_equal(open_damaged(bytes, size, 0), REFUSED);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, store_setup, store_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(no_flipped_bit_in_the_database_loses_data_silently),
        TEST(a_truncated_database_is_reported_and_a_tail_of_zeros_is_harmless),
        TEST(a_damaged_row_is_counted_until_its_copy_is_removed),
        TEST(a_row_that_is_damaged_while_the_store_is_open_is_counted),
        TEST(a_flipped_bit_in_version_1_costs_one_record_and_is_reported),
        TEST(a_torn_record_or_zeros_at_the_end_of_version_1_are_not_damage),
        TEST(a_damaged_version_1_file_is_migrated_and_kept),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
