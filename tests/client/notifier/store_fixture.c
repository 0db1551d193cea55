/* SPDX-License-Identifier: Apache-2.0 */
/* The helpers of the subscription store's tests. */
#include "tests/client/notifier/store_fixture.h"

#include "log/files/directory.h"
#include "statemachine/base/xxh3_hash.h"
#include "tests/log/faulty_disk.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

char store_directory[64];
char store_path[80];

int store_setup(void **state)
{
    (void)state;
    (void)snprintf(store_directory, sizeof store_directory, "/tmp/kezek-store-XXXXXX");
    if (mkdtemp(store_directory) == NULL) return -1;
    (void)snprintf(store_path, sizeof store_path, "%s/addresses", store_directory);
    return 0;
}

void store_remove_directory(const char *directory)
{
    assert_int_equal(kz_directory_make_empty(directory, NULL), KZ_OK);
    assert_int_equal(rmdir(directory), 0);
}

int store_teardown(void **state)
{
    (void)state;
    faulty_disk_stop();
    store_remove_directory(store_directory);
    return 0;
}

struct kz_subscription_store *store_open(const char *directory)
{
    struct kz_subscription_store *store = NULL;
    struct kz_error error = {.text = ""};

    if (kz_subscription_store_open(directory, &store, &error) != KZ_OK) fail_msg("%s", error.text);
    return store;
}

struct kz_subscription *store_add(struct kz_subscription_store *store, uint64_t application,
                                  size_t padding)
{
    struct kz_subscription *subscription = kz_subscription_store_add(store, application);
    uint64_t number = subscription->number;
    char address[KZ_SUBSCRIPTION_TEXT_MAX + 1] = "";
    int size = snprintf(address, sizeof address, "family-%" PRIu64 "-", application);

    /* Filling the bytes also covers the fields that are added later. */
    memset(subscription, 0x81 + (int)(application % 100),
           offsetof(struct kz_subscription, address));
    memset(address + size, 'x', padding);
    subscription->number = number;
    subscription->application = application;
    subscription->channel = application % 3 == 0 ? KZ_CHANNEL_PUSH : KZ_CHANNEL_MAIL;
    subscription->language = 2;
    subscription->is_confirmed = true;
    subscription->outcome = KZ_OUTCOME_TRYING;
    subscription->notification = KZ_NOTIFICATION_END - 1;
    subscription->address = strdup(address);
    return subscription;
}

uint64_t store_hash_one(const struct kz_subscription *subscription)
{
    const struct kz_notified_state *notified = &subscription->notified;
    bool is_push = subscription->channel == KZ_CHANNEL_PUSH;
    const uint64_t fields[] = {
        subscription->number,
        subscription->application,
        kz_checksum(subscription->code_hash, KZ_ID_SIZE),
        subscription->channel,
        subscription->language,
        subscription->is_confirmed,
        subscription->outcome,
        subscription->notification,
        notified->index,
        (uint64_t)notified->time,
        notified->pending,
        notified->turn,
        (uint64_t)notified->deadline,
        (uint64_t)notified->last_day,
        notified->years,
        notified->list,
        notified->conditions,
        (uint64_t)subscription->sent_at,
        (uint64_t)subscription->requested_at,
        (uint64_t)subscription->ended_at,
        kz_checksum(subscription->push_key, is_push ? KZ_POINT_SIZE : 0),
        kz_checksum(subscription->push_secret, is_push ? KZ_PUSH_SECRET_SIZE : 0),
        kz_checksum(subscription->address, strlen(subscription->address)),
    };

    return kz_checksum(fields, sizeof fields);
}

uint64_t store_hash(const struct kz_subscription_store *store)
{
    const struct kz_subscription *subscription = NULL;
    uint64_t sum = 0;

    for (uint32_t cursor = 0; (subscription = kz_subscription_store_next(store, &cursor)) != NULL;)
        sum += store_hash_one(subscription);
    return sum;
}

unsigned store_count(const struct kz_subscription_store *store)
{
    unsigned count = 0;

    for (uint32_t cursor = 0; kz_subscription_store_next(store, &cursor) != NULL;)
        count++;
    return count;
}

uint8_t *store_read_file(const char *path, size_t *out_size)
{
    struct stat stat;
    FILE *file = fopen(path, "re");

    *out_size = 0;
    if (file == NULL) return NULL;
    assert_int_equal(fstat(fileno(file), &stat), 0);
    uint8_t *bytes = malloc((size_t)stat.st_size + 1);
    *out_size = fread(bytes, 1, (size_t)stat.st_size, file);
    (void)fclose(file);
    return bytes;
}

void store_write_file(const char *path, const void *bytes, size_t size)
{
    (void)unlink(path);
    FILE *file = fopen(path, "we");
    assert_non_null(file);
    assert_int_equal(fwrite(bytes, 1, size, file), size);
    assert_int_equal(fclose(file), 0);
}

bool store_files_contain(const char *text)
{
    static const char *const suffixes[] = {"", "-wal"};
    bool is_found = false;

    for (size_t i = 0; i < COUNT_OF(suffixes); i++) {
        char path[96];
        size_t size = 0;
        (void)snprintf(path, sizeof path, "%s%s", store_path, suffixes[i]);
        uint8_t *bytes = store_read_file(path, &size);
        is_found |= bytes != NULL && memmem(bytes, size, text, strlen(text)) != NULL;
        free(bytes);
    }
    return is_found;
}

static void write_v1_record(struct kz_writer *file, uint64_t number, bool is_erasure)
{
    static const uint8_t zeros[KZ_POINT_SIZE + KZ_PUSH_SECRET_SIZE];
    uint8_t bytes[256];
    char address[32];
    struct kz_writer record = kz_writer_init(bytes, sizeof bytes);
    int size = snprintf(address, sizeof address, "family-%" PRIu64 "-", number);
    bool is_push = number % 3 == 0;

    kz_write_u64(&record, number);
    if (is_erasure) {
        kz_write_u8(&record, KZ_CHANNEL_NONE);
    } else {
        kz_write_u8(&record, is_push ? KZ_CHANNEL_PUSH : KZ_CHANNEL_MAIL);
        kz_write_bytes(&record, "\1\3\1\1\0\0", 7);
        kz_write_u64(&record, number);
        kz_write_bytes(&record, "hash of the code", KZ_ID_SIZE);
        kz_write_bytes(&record, is_push ? (const char *)zeros : "token of a link.", KZ_ID_SIZE);
        kz_write_u64(&record, 258);
        kz_write_u32(&record, 20780);
        kz_write_u64(&record, 1796101200000);
        kz_write_u16(&record, (uint16_t)size);
        kz_write_bytes(&record, address, (size_t)size);
        if (is_push) kz_write_bytes(&record, zeros, sizeof zeros);
    }
    kz_write_u32(file, (uint32_t)kz_writer_size(&record));
    kz_write_u64(file, kz_checksum(bytes, kz_writer_size(&record)));
    kz_write_bytes(file, bytes, kz_writer_size(&record));
}

size_t store_encode_v1(unsigned count, uint64_t erased, uint8_t *out, size_t capacity)
{
    struct kz_writer file = kz_writer_init(out, capacity);

    kz_write_bytes(&file, "messages", 8);
    kz_write_u64(&file, 1);
    for (unsigned number = 1; number <= count; number++)
        write_v1_record(&file, number, false);
    if (erased != 0) write_v1_record(&file, erased, true);
    assert_false(file.failed);
    return kz_writer_size(&file);
}
