/* SPDX-License-Identifier: Apache-2.0 */
/* The conversion between subscriptions and rows of the database. Writes need a transaction, and the
 * errors are those of database.h. */
#ifndef KZ_NOTIFIER_STORE_SUBSCRIPTION_ROWS_H
#define KZ_NOTIFIER_STORE_SUBSCRIPTION_ROWS_H

#include "client/services/notifier/content/subscription.h"
#include "client/services/notifier/store/database.h"

/* Receives one SUBSCRIPTION, which is valid during the call, as is its address. */
typedef void kz_subscription_row_fn(void *context, const struct kz_subscription *subscription);

/* Calls ON_SUBSCRIPTION for every stored subscription. OUT_LAST_NUMBER receives the highest number
 * that an erased subscription can have had. A row that has a valid checksum but values that this
 * version does not know fails with KZ_NEWER. */
enum kz_status kz_subscription_rows_read(struct kz_database *database,
                                         kz_subscription_row_fn *on_subscription, void *context,
                                         uint64_t *out_last_number, struct kz_error *error);

enum kz_status kz_subscription_rows_put(struct kz_database *database,
                                        const struct kz_subscription *subscription,
                                        struct kz_error *error);

/* Deletes the subscription NUMBER if it exists, and records LAST_NUMBER, the highest number so far,
 * so that no number is used again. */
enum kz_status kz_subscription_rows_delete(struct kz_database *database, uint64_t number,
                                           uint64_t last_number, struct kz_error *error);

/* Fills an empty DATABASE from a version 1 file. It is a kz_database_import_fn. */
enum kz_status kz_subscription_rows_import(struct kz_database *database, const uint8_t *bytes,
                                           size_t size, uint32_t *out_damaged,
                                           struct kz_error *error);

#endif
