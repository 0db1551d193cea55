/* SPDX-License-Identifier: Apache-2.0 */
/* The subscription store. It keeps all subscriptions in memory and in the SQLite database
 * DIR/addresses (database.h), which only its owner can read.
 *
 * Invariants:
 * 1. A write is durable when the call returns. An unsynced write survives a crash of the process,
 *    and is durable after the next successful kz_subscription_store_compact().
 * 2. Memory is authoritative. kz_subscription_store_compact() repeats every write that failed or
 *    that an I/O error may have undone.
 * 3. A subscription number is never used twice.
 */
#ifndef KZ_NOTIFIER_STORE_SUBSCRIPTION_STORE_H
#define KZ_NOTIFIER_STORE_SUBSCRIPTION_STORE_H

#include "client/services/notifier/content/subscription.h"
#include "client/services/notifier/store/database.h"
#include "statemachine/base/status.h"

/* The maximum number of subscriptions per application, including those that only wait for their
 * final notification. */
#define KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX 10

struct kz_subscription_store;

/* Locks DIRECTORY and opens the store in it. It creates a missing store and migrates version 1.
 * Errors: KZ_LOCKED (another process has it open), and those of kz_database_file_open(). */
enum kz_status kz_subscription_store_open(const char *directory,
                                          struct kz_subscription_store **out_store,
                                          struct kz_error *error);
/* Closes and frees STORE, which may be NULL. */
void kz_subscription_store_close(struct kz_subscription_store *store);

/* Returns the store's connection, which is valid until the store is closed. */
struct kz_database *kz_subscription_store_database(const struct kz_subscription_store *store);

/* Adds a subscription for APPLICATION in memory, with a new ID and all other fields zero. The
 * returned pointer is valid until the subscription is erased. Call kz_subscription_store_put() to
 * write it to the database. */
struct kz_subscription *kz_subscription_store_add(struct kz_subscription_store *store,
                                                  uint64_t application);

/* These two functions write the current state of SUBSCRIPTION. Only the durable one may be used to
 * change its address. Errors: those of database.h. */
enum kz_status kz_subscription_store_put(struct kz_subscription_store *store,
                                         const struct kz_subscription *subscription,
                                         struct kz_error *error);
enum kz_status kz_subscription_store_put_unsynced(struct kz_subscription_store *store,
                                                  const struct kz_subscription *subscription,
                                                  struct kz_error *error);

/* These two functions free SUBSCRIPTION, even if they fail, and delete it from the database.
 * Errors: those of database.h. */
enum kz_status kz_subscription_store_erase(struct kz_subscription_store *store,
                                           struct kz_subscription *subscription,
                                           struct kz_error *error);
enum kz_status kz_subscription_store_erase_unsynced(struct kz_subscription_store *store,
                                                    struct kz_subscription *subscription,
                                                    struct kz_error *error);

/* Returns the subscription with this NUMBER, or NULL if it was erased. */
struct kz_subscription *kz_subscription_store_find(const struct kz_subscription_store *store,
                                                   uint64_t number);

/* Writes the subscriptions of APPLICATION to OUT_SUBSCRIPTIONS, sorted by number. Returns their
 * count. */
unsigned kz_subscription_store_list(
    const struct kz_subscription_store *store, uint64_t application,
    struct kz_subscription *out_subscriptions[static KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX]);

uint32_t kz_subscription_store_count(const struct kz_subscription_store *store);

/* Returns the next subscription in an iteration over the store, or NULL at the end. *CURSOR must
 * start at 0. The caller may erase the most recently returned subscription during the iteration. */
struct kz_subscription *kz_subscription_store_next(const struct kz_subscription_store *store,
                                                   uint32_t *cursor);

/* Repeats failed writes, makes unsynced writes durable, and removes the traces of erased data. Call
 * it once a second. It writes nothing if nothing has changed. Errors: those of database.h. */
enum kz_status kz_subscription_store_compact(struct kz_subscription_store *store,
                                             struct kz_error *error);

/* Returns the number of damaged copies that the directory holds, plus the number of times that
 * damage was found since the store was opened. */
uint64_t kz_subscription_store_damage(const struct kz_subscription_store *store);

/* Reads the store in DIRECTORY, which a notifier may be using, without locking or changing it. A
 * missing file is an empty store. Errors: KZ_CORRUPT, KZ_NEWER, KZ_IO. */
enum kz_status kz_subscription_store_check(const char *directory, struct kz_error *error);

#endif
