/* SPDX-License-Identifier: Apache-2.0 */
/* The subscription store. It keeps all subscriptions in memory and in the file DIR/addresses, which
 * only its owner can read.
 *
 * The file consists of a header and appended records. A record supersedes all earlier records of
 * the same subscription. The sizes in bytes are in parentheses:
 *
 *   header: "messages" (8), version 1 (4), zero (4)
 *   record: size n (4), XXH3-64 of the next n bytes (8), a subscription (n; see subscription.h)
 *
 * Invariants:
 * 1. A record written by kz_subscription_store_put() is durable when the call returns. A record
 *    written by kz_subscription_store_put_unsynced() survives a crash of the process, but may be
 *    lost if the machine crashes.
 * 2. A torn record at the end of the file is dropped. The file is therefore read up to the first
 *    invalid record.
 * 3. After an erasure, the next kz_subscription_store_compact() rewrites the file, so that no trace
 *    of the erased address remains in it.
 */
#ifndef KZ_NOTIFY_SUBSCRIPTION_STORE_H
#define KZ_NOTIFY_SUBSCRIPTION_STORE_H

#include "client/gateway/notify/subscription.h"
#include "statemachine/base/status.h"

/* The maximum number of subscriptions per application. */
#define KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX 5

struct kz_subscription_store;

/* Opens the store in DIRECTORY, or creates an empty one.
 * Errors: KZ_LOCKED (another process has it open), KZ_CORRUPT (the header is invalid, or a damaged
 * record is followed by further records), KZ_NEWER (a newer version wrote the file), KZ_IO,
 * KZ_NO_SPACE. */
enum kz_status kz_subscription_store_open(const char *directory,
                                          struct kz_subscription_store **out_store,
                                          struct kz_error *error);
/* Closes and frees STORE, which may be NULL. */
void kz_subscription_store_close(struct kz_subscription_store *store);

/* Adds a subscription for APPLICATION in memory, with a new ID and all other fields zero. The
 * returned pointer is valid until the subscription is erased. Call kz_subscription_store_put() to
 * write it to the file. */
struct kz_subscription *kz_subscription_store_add(struct kz_subscription_store *store,
                                                  uint64_t application);

/* These two functions append the current state of SUBSCRIPTION to the store's file.
 * kz_subscription_store_put() then syncs the file to disk, and the other function does not.
 * Errors: KZ_IO, KZ_NO_SPACE. A failed write adds nothing to the file. */
enum kz_status kz_subscription_store_put(struct kz_subscription_store *store,
                                         const struct kz_subscription *subscription,
                                         struct kz_error *error);
enum kz_status kz_subscription_store_put_unsynced(struct kz_subscription_store *store,
                                                  const struct kz_subscription *subscription,
                                                  struct kz_error *error);

/* Frees SUBSCRIPTION, and appends a record to the file that marks it as erased.
 * Errors: KZ_IO, KZ_NO_SPACE. After an error, the subscription is gone from memory but may still be
 * in the file. It is then loaded again at the next start, unless kz_subscription_store_compact()
 * has rewritten the file first. */
enum kz_status kz_subscription_store_erase(struct kz_subscription_store *store,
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

/* Returns the next subscription in an iteration over the store, or NULL at the end. *CURSOR must
 * start at 0. The caller may erase the most recently returned subscription during the iteration. */
struct kz_subscription *kz_subscription_store_next(const struct kz_subscription_store *store,
                                                   uint32_t *cursor);

/* Rewrites the store's file from memory if any of the following is true:
 * - The file still contains an erased subscription.
 * - A failed write has left a record missing.
 * - Most of the records have been superseded.
 *
 * Errors: KZ_IO, KZ_NO_SPACE. After an error, later writes append to the old file. If the old file
 * is no longer usable, the next write retries the rewrite first.
 */
enum kz_status kz_subscription_store_compact(struct kz_subscription_store *store,
                                             struct kz_error *error);

/* Reads the store in DIRECTORY, which a notifier may be using, without locking or changing it. A
 * missing file is an empty store. Errors: KZ_CORRUPT, KZ_NEWER, KZ_IO. */
enum kz_status kz_subscription_store_check(const char *directory, struct kz_error *error);

#endif
