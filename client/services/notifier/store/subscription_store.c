/* SPDX-License-Identifier: Apache-2.0 */
/* The subscription store. It consists of an in-memory table with two hash indexes, whose changes
 * are written through to the database. */
#include "client/services/notifier/store/subscription_store.h"

#include "client/services/notifier/store/database_file.h"
#include "client/services/notifier/store/subscription_rows.h"
#include "log/files/directory.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"
#include "statemachine/containers/hash_index.h"

#include <stdio.h>
#include <stdlib.h>

#define SEGMENT_SHIFT 12

struct kz_subscription_store {
    struct kz_table subscriptions;
    struct kz_index by_number;
    struct kz_index by_application;
    uint64_t last_number;
    int lock;
    struct kz_database *database;
    /* The numbers of the subscriptions that were written or erased since the last successful
     * compaction. They are written again if a write has failed or the database had an I/O error. */
    uint64_t *recent;
    size_t recent_count;
    size_t recent_capacity;
    bool has_failed_write;
    uint64_t io_errors; /* The database's count at the last successful compaction. */
    char directory[KZ_PATH_SIZE];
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

uint32_t kz_subscription_store_count(const struct kz_subscription_store *store)
{
    return store->subscriptions.count;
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

/* ---- Writing ---- */

/* Makes the row of subscription NUMBER equal to its state in memory. */
static enum kz_status write_row(struct kz_subscription_store *store, uint64_t number,
                                struct kz_error *error)
{
    const struct kz_subscription *subscription = kz_subscription_store_find(store, number);

    if (subscription != NULL) return kz_subscription_rows_put(store->database, subscription, error);
    return kz_subscription_rows_delete(store->database, number, store->last_number, error);
}

static enum kz_status write_rows(struct kz_subscription_store *store, const uint64_t *numbers,
                                 size_t count, enum kz_commit_mode mode, struct kz_error *error)
{
    enum kz_status status = kz_database_begin(store->database, mode, error);

    for (size_t i = 0; i < count && status == KZ_OK; i++)
        status = write_row(store, numbers[i], error);
    return kz_database_end(store->database, status, error);
}

static enum kz_status save(struct kz_subscription_store *store, uint64_t number,
                           enum kz_commit_mode mode, struct kz_error *error)
{
    if (store->recent_count == store->recent_capacity) {
        store->recent_capacity = 2 * store->recent_capacity + 64;
        store->recent = reallocarray(store->recent, store->recent_capacity, sizeof *store->recent);
        KZ_ASSERT(store->recent != NULL);
    }
    store->recent[store->recent_count++] = number;
    enum kz_status status = write_rows(store, &number, 1, mode, error);
    if (status != KZ_OK) store->has_failed_write = true;
    return status;
}

enum kz_status kz_subscription_store_put(struct kz_subscription_store *store,
                                         const struct kz_subscription *subscription,
                                         struct kz_error *error)
{
    KZ_ASSERT(kz_subscription_store_find(store, subscription->number) == subscription);
    return save(store, subscription->number, KZ_COMMIT_DURABLE, error);
}

enum kz_status kz_subscription_store_put_unsynced(struct kz_subscription_store *store,
                                                  const struct kz_subscription *subscription,
                                                  struct kz_error *error)
{
    KZ_ASSERT(kz_subscription_store_find(store, subscription->number) == subscription);
    return save(store, subscription->number, KZ_COMMIT_UNSYNCED, error);
}

enum kz_status kz_subscription_store_erase(struct kz_subscription_store *store,
                                           struct kz_subscription *subscription,
                                           struct kz_error *error)
{
    uint64_t number = subscription->number;

    remove_from_memory(store, subscription);
    return save(store, number, KZ_COMMIT_DURABLE, error);
}

enum kz_status kz_subscription_store_erase_unsynced(struct kz_subscription_store *store,
                                                    struct kz_subscription *subscription,
                                                    struct kz_error *error)
{
    uint64_t number = subscription->number;

    remove_from_memory(store, subscription);
    return save(store, number, KZ_COMMIT_UNSYNCED, error);
}

enum kz_status kz_subscription_store_compact(struct kz_subscription_store *store,
                                             struct kz_error *error)
{
    enum kz_status status = KZ_OK;

    if (store->has_failed_write || store->io_errors != kz_database_io_errors(store->database)) {
        /* On a full disk, emptying the WAL first can free the space that the writes need. */
        (void)kz_database_maintain(store->database, NULL);
        status = write_rows(store, store->recent, store->recent_count, KZ_COMMIT_DURABLE, error);
    }
    if (status == KZ_OK) status = kz_database_maintain(store->database, error);
    if (status != KZ_OK) return status;
    store->recent_count = 0;
    store->has_failed_write = false;
    store->io_errors = kz_database_io_errors(store->database);
    return KZ_OK;
}

struct kz_database *kz_subscription_store_database(const struct kz_subscription_store *store)
{
    return store->database;
}

uint64_t kz_subscription_store_damage(const struct kz_subscription_store *store)
{
    return kz_database_file_damaged_copies(store->directory) +
           kz_database_corruptions(store->database);
}

/* ---- Opening and closing ---- */

static struct kz_subscription_store *create_empty(const char *directory)
{
    struct kz_subscription_store *store = kz_allocator_system.allocate(NULL, sizeof *store);

    kz_table_init(&store->subscriptions, &kz_allocator_system, sizeof(struct kz_subscription),
                  SEGMENT_SHIFT);
    kz_index_init(&store->by_number, &kz_allocator_system);
    kz_index_init(&store->by_application, &kz_allocator_system);
    store->lock = -1;
    (void)snprintf(store->directory, sizeof store->directory, "%s", directory);
    return store;
}

static void destroy(struct kz_subscription_store *store)
{
    uint32_t cursor = 0;

    for (struct kz_subscription *subscription;
         (subscription = kz_subscription_store_next(store, &cursor)) != NULL;)
        free(subscription->address);
    kz_database_disconnect(store->database);
    kz_directory_unlock(store->lock);
    kz_index_finish(&store->by_number);
    kz_index_finish(&store->by_application);
    kz_table_finish(&store->subscriptions);
    free(store->recent);
    free(store);
}

static void load_subscription(void *context, const struct kz_subscription *stored)
{
    struct kz_subscription_store *store = context;
    struct kz_subscription *subscription = insert(store, stored->number, stored->application);

    *subscription = *stored;
    subscription->address = strdup(stored->address);
    KZ_ASSERT(subscription->address != NULL);
    if (stored->number > store->last_number) store->last_number = stored->number;
}

static enum kz_status load(struct kz_subscription_store *store, struct kz_error *error)
{
    uint64_t last_number = 0;
    enum kz_status status =
        kz_subscription_rows_read(store->database, load_subscription, store, &last_number, error);

    if (last_number > store->last_number) store->last_number = last_number;
    return status;
}

enum kz_status kz_subscription_store_check(const char *directory, struct kz_error *error)
{
    struct kz_subscription_store *store = create_empty(directory);
    enum kz_status status =
        kz_database_file_read(directory, kz_subscription_rows_import, &store->database, error);

    if (status == KZ_OK) status = load(store, error);
    destroy(store);
    return status;
}

enum kz_status kz_subscription_store_open(const char *directory,
                                          struct kz_subscription_store **out_store,
                                          struct kz_error *error)
{
    struct kz_subscription_store *store = create_empty(directory);
    enum kz_status status = kz_directory_lock(directory, true, &store->lock, error);

    if (status == KZ_OK)
        status =
            kz_database_file_open(directory, kz_subscription_rows_import, &store->database, error);
    if (status == KZ_OK) status = load(store, error);
    if (status == KZ_OK) {
        *out_store = store;
    } else {
        destroy(store);
    }
    return status;
}

void kz_subscription_store_close(struct kz_subscription_store *store)
{
    if (store == NULL) return;
    (void)kz_subscription_store_compact(store, NULL);
    destroy(store);
}
