/* SPDX-License-Identifier: Apache-2.0 */
/* The subscription store. It consists of an in-memory table with two hash indexes, and an
 * append-only file that is compacted by replacing it atomically. */
#include "client/gateway/notify/subscription_store.h"

#include "log/files/atomic_file.h"
#include "log/files/directory.h"
#include "log/files/file_io.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/xxh3_hash.h"
#include "statemachine/containers/hash_index.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define VERSION     1
#define HEADER_SIZE 16
/* The size of a record's header, which precedes the subscription. */
#define RECORD_HEADER_SIZE 12
#define SEGMENT_SHIFT      12
/* The minimum number of superseded records that justifies a compaction. */
#define REPLACED_MIN 4096

static const char MAGIC[8] = {'m', 'e', 's', 's', 'a', 'g', 'e', 's'};

struct kz_subscription_store {
    struct kz_table subscriptions;
    struct kz_index by_number;
    struct kz_index by_application;
    uint64_t last_number;
    int lock;
    /* The file descriptor, or -1 if the file must be rewritten before the next append. */
    int file;
    off_t size;       /* The size of the file up to the end of its last complete record. */
    uint32_t records; /* The number of records in the file. */
    /* True if the file must be rewritten, because a write failed or because the file still contains
     * an erased subscription. */
    bool is_stale;
    char path[KZ_PATH_SIZE];
};

static uint64_t hash_of(uint64_t number)
{
    return kz_hash64(&number, sizeof number, 0);
}

/* ---- The table in memory ---- */

static struct kz_subscription *at(const struct kz_subscription_store *store, uint32_t slot)
{
    return kz_table_at(&store->subscriptions, slot);
}

static uint32_t find_slot(const struct kz_subscription_store *store, uint64_t number)
{
    struct kz_index_search search = kz_index_begin_search(&store->by_number, hash_of(number));
    uint32_t slot = kz_index_next(&search);

    while (slot != KZ_NO_SLOT && at(store, slot)->number != number)
        slot = kz_index_next(&search);
    return slot;
}

struct kz_subscription *kz_subscription_store_find(const struct kz_subscription_store *store,
                                                   uint64_t number)
{
    uint32_t slot = find_slot(store, number);
    return slot == KZ_NO_SLOT ? NULL : at(store, slot);
}

unsigned kz_subscription_store_list(
    const struct kz_subscription_store *store, uint64_t application,
    struct kz_subscription *out_subscriptions[static KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX])
{
    struct kz_index_search search =
        kz_index_begin_search(&store->by_application, hash_of(application));
    unsigned count = 0;

    for (uint32_t slot; (slot = kz_index_next(&search)) != KZ_NO_SLOT;) {
        struct kz_subscription *subscription = at(store, slot);
        if (subscription->application != application ||
            count == KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX)
            continue;
        unsigned index = count++;
        for (; index > 0 && out_subscriptions[index - 1]->number > subscription->number; index--)
            out_subscriptions[index] = out_subscriptions[index - 1];
        out_subscriptions[index] = subscription;
    }
    return count;
}

struct kz_subscription *kz_subscription_store_next(const struct kz_subscription_store *store,
                                                   uint32_t *cursor)
{
    while (*cursor < store->subscriptions.used) {
        struct kz_subscription *subscription = at(store, (*cursor)++);
        if (subscription->application != 0) return subscription;
    }
    return NULL;
}

/* Inserts a subscription in which only NUMBER and APPLICATION are set. */
static struct kz_subscription *insert(struct kz_subscription_store *store, uint64_t number,
                                      uint64_t application)
{
    uint32_t slot = kz_table_add(&store->subscriptions);
    struct kz_subscription *subscription = at(store, slot);

    subscription->number = number;
    subscription->application = application;
    kz_index_add(&store->by_number, hash_of(number), slot);
    kz_index_add(&store->by_application, hash_of(application), slot);
    return subscription;
}

static void remove_from_memory(struct kz_subscription_store *store,
                               struct kz_subscription *subscription)
{
    uint32_t slot = find_slot(store, subscription->number);

    kz_index_remove(&store->by_number, hash_of(subscription->number), slot);
    kz_index_remove(&store->by_application, hash_of(subscription->application), slot);
    if (subscription->address != NULL)
        explicit_bzero(subscription->address, strlen(subscription->address));
    free(subscription->address);
    explicit_bzero(subscription, sizeof *subscription);
    kz_table_remove(&store->subscriptions, slot);
}

struct kz_subscription *kz_subscription_store_add(struct kz_subscription_store *store,
                                                  uint64_t application)
{
    return insert(store, ++store->last_number, application);
}

/* ---- Writing the file ---- */

/* Encodes SUBSCRIPTION as a record of the file. Returns the size of the record. */
static size_t encode(const struct kz_subscription *subscription,
                     uint8_t out[static RECORD_HEADER_SIZE + KZ_SUBSCRIPTION_BYTES_MAX])
{
    size_t size = kz_subscription_encode(subscription, out + RECORD_HEADER_SIZE);

    kz_put_u32(out, (uint32_t)size);
    kz_put_u64(out + 4, kz_checksum(out + RECORD_HEADER_SIZE, size));
    return RECORD_HEADER_SIZE + size;
}

/* Closes the file when it is no longer safe to append to it. The next write then rewrites the whole
 * file. */
static void abandon_file(struct kz_subscription_store *store)
{
    if (store->file >= 0) (void)close(store->file);
    store->file = -1;
    store->is_stale = true;
}

/* Returns true if the open file is known to still be the one at the store's path. */
static bool is_file_in_place(const struct kz_subscription_store *store)
{
    struct stat opened;
    struct stat named;

    return fstat(store->file, &opened) == 0 && stat(store->path, &named) == 0 &&
           opened.st_ino == named.st_ino;
}

/* Returns the contents of a file that holds all subscriptions. The caller wipes and frees them. */
static uint8_t *encode_all(const struct kz_subscription_store *store, size_t *out_size)
{
    uint8_t record[RECORD_HEADER_SIZE + KZ_SUBSCRIPTION_BYTES_MAX];
    const struct kz_subscription *subscription = NULL;
    size_t size = HEADER_SIZE;

    for (uint32_t cursor = 0; (subscription = kz_subscription_store_next(store, &cursor)) != NULL;)
        size += encode(subscription, record);
    uint8_t *bytes = kz_allocator_system.allocate(NULL, size + sizeof record);
    memcpy(bytes, MAGIC, sizeof MAGIC);
    kz_put_u32(bytes + sizeof MAGIC, VERSION);
    size = HEADER_SIZE;
    for (uint32_t cursor = 0; (subscription = kz_subscription_store_next(store, &cursor)) != NULL;)
        size += encode(subscription, bytes + size);
    *out_size = size;
    return bytes;
}

/* Replaces the file with one that has exactly one record for each subscription. */
static enum kz_status rewrite(struct kz_subscription_store *store, struct kz_error *error)
{
    size_t size = 0;
    uint8_t *bytes = encode_all(store, &size);
    const struct kz_atomic_file file = {
        .bytes = bytes, .size = size, .mode = 0600, .is_sole_writer = true};
    enum kz_status status = kz_atomic_file_write(store->path, &file, error);

    explicit_bzero(bytes, size);
    free(bytes);
    /* Close the old file if the new one has replaced it. That can be the case even after an error,
     * because the rename may have succeeded before the sync of the directory failed. */
    if (status == KZ_OK || !is_file_in_place(store)) abandon_file(store);
    if (status != KZ_OK) return status;
    store->file = open(store->path, O_WRONLY | O_CLOEXEC);
    if (store->file < 0) return kz_file_fail("open", store->path, error);
    store->size = (off_t)size;
    store->records = store->subscriptions.count;
    store->is_stale = false;
    return KZ_OK;
}

/* Appends a record for SUBSCRIPTION. After an error, a partially written record is truncated. */
static enum kz_status append(struct kz_subscription_store *store,
                             const struct kz_subscription *subscription, struct kz_error *error)
{
    uint8_t bytes[RECORD_HEADER_SIZE + KZ_SUBSCRIPTION_BYTES_MAX];
    size_t size = encode(subscription, bytes);
    enum kz_status status = store->file >= 0 ? KZ_OK : rewrite(store, error);

    if (status != KZ_OK) return status;
    status = kz_file_write_at(store->file, store->path, (size_t)store->size, bytes, size, error);
    if (status == KZ_OK) {
        store->size += (off_t)size;
        store->records++;
        return KZ_OK;
    }
    /* Remove the partially written record. A failure here is harmless: either the next append
     * overwrites the partial record, or it is discarded when the file is next loaded. */
    (void)!ftruncate(store->file, store->size);
    store->is_stale = true;
    return status;
}

enum kz_status kz_subscription_store_put_unsynced(struct kz_subscription_store *store,
                                                  const struct kz_subscription *subscription,
                                                  struct kz_error *error)
{
    return append(store, subscription, error);
}

enum kz_status kz_subscription_store_put(struct kz_subscription_store *store,
                                         const struct kz_subscription *subscription,
                                         struct kz_error *error)
{
    enum kz_status status = append(store, subscription, error);
    if (status != KZ_OK || fdatasync(store->file) == 0) return status;
    status = kz_file_fail("sync", store->path, error);
    /* After a failed sync, the record may never reach the disk. Loading stops at the first invalid
     * record, so any records appended after it would be lost too. */
    abandon_file(store);
    return status;
}

enum kz_status kz_subscription_store_erase(struct kz_subscription_store *store,
                                           struct kz_subscription *subscription,
                                           struct kz_error *error)
{
    const struct kz_subscription erased = {.number = subscription->number};

    remove_from_memory(store, subscription);
    store->is_stale = true;
    return kz_subscription_store_put(store, &erased, error);
}

enum kz_status kz_subscription_store_compact(struct kz_subscription_store *store,
                                             struct kz_error *error)
{
    bool is_long = store->records > 2 * store->subscriptions.count + REPLACED_MIN;
    return store->is_stale || is_long ? rewrite(store, error) : KZ_OK;
}

/* ---- Opening and reading the file ---- */

/* Loads the subscription that is encoded in the SIZE BYTES, replacing any earlier version of it.
 * Returns false if the encoding is invalid. */
static bool load_record(struct kz_subscription_store *store, const uint8_t *bytes, size_t size)
{
    struct kz_subscription subscription;

    if (!kz_subscription_decode(bytes, size, &subscription)) return false;
    struct kz_subscription *old = kz_subscription_store_find(store, subscription.number);
    if (subscription.number > store->last_number) store->last_number = subscription.number;
    if (old != NULL) remove_from_memory(store, old);
    if (subscription.channel == KZ_CHANNEL_NONE) {
        store->is_stale = true;
    } else {
        *insert(store, subscription.number, subscription.application) = subscription;
    }
    return true;
}

/* Loads the records that follow the header in the SIZE BYTES of the file. Returns the offset at
 * which the last valid record ends. */
static size_t load_records(struct kz_subscription_store *store, const uint8_t *bytes, size_t size)
{
    size_t end = HEADER_SIZE;

    while (size - end >= RECORD_HEADER_SIZE) {
        size_t next = kz_get_u32(bytes + end);
        const uint8_t *subscription = bytes + end + RECORD_HEADER_SIZE;
        if (next > size - end - RECORD_HEADER_SIZE ||
            kz_checksum(subscription, next) != kz_get_u64(bytes + end + 4) ||
            !load_record(store, subscription, next))
            break;
        end += RECORD_HEADER_SIZE + next;
        store->records++;
    }
    return end;
}

/* Loads all subscriptions from the open file. A short invalid tail after the last valid record is
 * ignored, because a crash during an append can leave a partial record or zeros there. Returns
 * KZ_CORRUPT if the invalid tail is longer than the largest possible record. */
static enum kz_status read_file(struct kz_subscription_store *store, struct kz_error *error)
{
    struct stat stat;

    if (fstat(store->file, &stat) != 0) return kz_file_fail("read", store->path, error);
    size_t size = (size_t)stat.st_size;
    uint8_t *bytes = kz_allocator_system.allocate(NULL, size + 1);
    size_t size_read = 0;
    enum kz_status status =
        kz_file_read_at(store->file, store->path, 0, size, bytes, &size_read, error);
    if (status == KZ_OK && size_read != size) {
        status = kz_error_set(error, KZ_IO, "%s changed while it was being read", store->path);
    } else if (status == KZ_OK && (size < HEADER_SIZE || memcmp(bytes, MAGIC, sizeof MAGIC) != 0)) {
        status = kz_error_set(error, KZ_CORRUPT, "%s is not a subscription store", store->path);
    } else if (status == KZ_OK && kz_get_u32(bytes + sizeof MAGIC) != VERSION) {
        status =
            kz_error_set(error, KZ_NEWER, "%s was written by a newer version; install that version",
                         store->path);
    }
    size_t end = status == KZ_OK ? load_records(store, bytes, size) : size;
    store->size = (off_t)end;
    if (size - end > RECORD_HEADER_SIZE + KZ_SUBSCRIPTION_BYTES_MAX)
        status = kz_error_set(error, KZ_CORRUPT,
                              "%s is damaged at byte %zu. Restore it from a backup, or keep only "
                              "the addresses before that byte with `truncate -s %zu %s`",
                              store->path, end, end, store->path);
    explicit_bzero(bytes, size);
    free(bytes);
    return status;
}

static struct kz_subscription_store *create_empty(void)
{
    struct kz_subscription_store *store = kz_allocator_system.allocate(NULL, sizeof *store);

    kz_table_init(&store->subscriptions, &kz_allocator_system, sizeof(struct kz_subscription),
                  SEGMENT_SHIFT);
    kz_index_init(&store->by_number, &kz_allocator_system);
    kz_index_init(&store->by_application, &kz_allocator_system);
    store->file = store->lock = -1;
    return store;
}

/* Opens the file in DIRECTORY and loads it, if it exists. */
static enum kz_status load(struct kz_subscription_store *store, const char *directory,
                           struct kz_error *error)
{
    enum kz_status status = kz_path_join(directory, "addresses", store->path, error);

    if (status != KZ_OK) return status;
    store->file = open(store->path, O_RDWR | O_CLOEXEC);
    if (store->file >= 0) return read_file(store, error);
    if (errno == EACCES)
        return kz_error_set(error, KZ_IO,
                            "cannot open %s: Permission denied; make the service's user its owner",
                            store->path);
    return errno == ENOENT ? KZ_OK : kz_file_fail("open", store->path, error);
}

enum kz_status kz_subscription_store_check(const char *directory, struct kz_error *error)
{
    struct kz_subscription_store *store = create_empty();
    enum kz_status status = load(store, directory, error);

    kz_subscription_store_close(store);
    return status;
}

enum kz_status kz_subscription_store_open(const char *directory,
                                          struct kz_subscription_store **out_store,
                                          struct kz_error *error)
{
    struct kz_subscription_store *store = create_empty();
    enum kz_status status = kz_directory_lock(directory, true, &store->lock, error);

    if (status == KZ_OK) status = load(store, directory, error);
    if (status == KZ_OK) status = rewrite(store, error);
    if (status == KZ_OK) {
        *out_store = store;
    } else {
        kz_subscription_store_close(store);
    }
    return status;
}

void kz_subscription_store_close(struct kz_subscription_store *store)
{
    uint32_t cursor = 0;

    if (store == NULL) return;
    for (struct kz_subscription *subscription;
         (subscription = kz_subscription_store_next(store, &cursor)) != NULL;)
        free(subscription->address);
    if (store->file >= 0) (void)close(store->file);
    if (store->lock >= 0) kz_directory_unlock(store->lock);
    kz_index_finish(&store->by_number);
    kz_index_finish(&store->by_application);
    kz_table_finish(&store->subscriptions);
    free(store);
}
