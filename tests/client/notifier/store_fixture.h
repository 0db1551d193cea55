/* SPDX-License-Identifier: Apache-2.0 */
/* The temporary directory and the helpers that the tests of the subscription store share. */
#ifndef KZ_TESTS_STORE_FIXTURE_H
#define KZ_TESTS_STORE_FIXTURE_H

#include "tests/statemachine/base/testing.h"

#include "client/services/notifier/store/subscription_store.h"

/* The store's directory, which the setup creates, and its database. */
extern char store_directory[64];
extern char store_path[80];

int store_setup(void **state);
int store_teardown(void **state);
void store_remove_directory(const char *directory);

struct kz_subscription_store *store_open(const char *directory);

/* Adds a subscription in memory. Its fields all depend on APPLICATION, and its address is
 * "family-APPLICATION-" followed by PADDING letters. Every third is a push subscription. */
struct kz_subscription *store_add(struct kz_subscription_store *store, uint64_t application,
                                  size_t padding);

/* Returns a hash of the stored fields of SUBSCRIPTION, or of all subscriptions, without tokens. */
uint64_t store_hash_one(const struct kz_subscription *subscription);
uint64_t store_hash(const struct kz_subscription_store *store);
unsigned store_count(const struct kz_subscription_store *store);

/* Returns the content of PATH, which the caller frees, or NULL if the file does not exist. */
uint8_t *store_read_file(const char *path, size_t *out_size);
void store_write_file(const char *path, const void *bytes, size_t size);

/* Returns true if the database or its WAL contains TEXT. */
bool store_files_contain(const char *text);

/* Writes a version 1 file with the applications 1 to COUNT to OUT, followed by the erasure of the
 * subscription ERASED unless that is 0. Returns the size. The addresses are as for store_add(). */
size_t store_encode_v1(unsigned count, uint64_t erased, uint8_t *out, size_t capacity);

#endif
