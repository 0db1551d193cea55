/* SPDX-License-Identifier: Apache-2.0 */
/* All addresses, in memory and in the file DIR/addresses, which only its owner may read.
 *
 * The file is a header and records. Each record replaces earlier ones of the same address:
 *
 *   header: "messages" (8), version 1 (4), zero (4)
 *   record: size n of the address (4), XXH3-64 of its bytes (8), the address (n; subscription.h)
 *
 * Invariants:
 * 1. What kz_subscription_store_put() wrote is on the disk when it returns. What
 * kz_subscription_store_note() wrote may be lost with the machine, not with the process.
 * 2. A record that was cut off at the end is dropped. So the file is read up to the first record
 *    that is not right.
 * 3. Who erases has the file written anew soon (kz_subscription_store_tidy), so nothing of the
 * address stays. */
#ifndef KZ_NOTIFY_SUBSCRIPTION_STORE_H
#define KZ_NOTIFY_SUBSCRIPTION_STORE_H

#include "client/gateway/notify/subscription.h"
#include "statemachine/base/status.h"

#define KZ_ADDRESSES_MAX 5 /* of an application */

struct kz_subscription_store;

/* Opens the book of DIRECTORY, or begins one. Errors: KZ_LOCKED (another process has it),
 * KZ_CORRUPT (a record is damaged, and others stand behind it), KZ_NEWER, KZ_IO, KZ_NO_SPACE. */
enum kz_status kz_subscription_store_open(const char *directory,
                                          struct kz_subscription_store **out_book,
                                          struct kz_error *error);
void kz_subscription_store_close(struct kz_subscription_store *book); /* NULL is fine */

/* Adds an address, with a number and all else zero. It stays where it is until it is erased, and is
 * stored by kz_subscription_store_put(). */
struct kz_subscription *kz_subscription_store_add(struct kz_subscription_store *book,
                                                  uint64_t application);

/* Store ADDRESS as it is now. Errors: KZ_IO, KZ_NO_SPACE; then nothing was added to the file. */
enum kz_status kz_subscription_store_put(struct kz_subscription_store *book,
                                         const struct kz_subscription *address,
                                         struct kz_error *error);
enum kz_status kz_subscription_store_note(struct kz_subscription_store *book,
                                          const struct kz_subscription *address,
                                          struct kz_error *error);

/* Forgets ADDRESS, which is not valid after that, and stores that. Errors: as above; without room
 * it comes back at the next start, unless kz_subscription_store_tidy() can write before. */
enum kz_status kz_subscription_store_erase(struct kz_subscription_store *book,
                                           struct kz_subscription *address, struct kz_error *error);

/* Returns: the address NUMBER; NULL: it was erased. */
struct kz_subscription *kz_subscription_store_find(const struct kz_subscription_store *book,
                                                   uint64_t number);

/* Writes the addresses of APPLICATION, in the order of their numbers. Returns: how many. */
unsigned kz_subscription_store_list(const struct kz_subscription_store *book, uint64_t application,
                                    struct kz_subscription *out_addresses[static KZ_ADDRESSES_MAX]);

/* Walks all addresses. CURSOR begins with 0; the one that was returned last may be erased
 * meanwhile. Returns: NULL at the end. */
struct kz_subscription *kz_subscription_store_next(const struct kz_subscription_store *book,
                                                   uint32_t *cursor);

/* Writes the file anew if it has what was erased, if it lacks what could not be written, or if most
 * of it was replaced. Errors: KZ_IO, KZ_NO_SPACE; the old file stays in use unless it was
 * already replaced. In that case, and after a failed sync, the next write rewrites the file first.
 */
enum kz_status kz_subscription_store_tidy(struct kz_subscription_store *book,
                                          struct kz_error *error);

#endif
