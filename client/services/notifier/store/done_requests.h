/* SPDX-License-Identifier: Apache-2.0 */
/* The recent requests, by which the notifier recognizes a retry or a delayed request.
 *
 * A row has only a time and a hash. The hash of a request covers its random id, which is not
 * stored, so it reveals nothing about the request. kz_request_keep_order() adds rows with the time
 * of an actor's latest signature, whose hashes cover no personal data.
 *
 * The functions fail as those of database.h do. */
#ifndef KZ_NOTIFIER_STORE_DONE_REQUESTS_H
#define KZ_NOTIFIER_STORE_DONE_REQUESTS_H

#include "client/services/notifier/store/database.h"
#include "log/merkle/sha256.h"

#define KZ_DONE_REQUEST_KEPT_MS INT64_C(86400000)

/* Sets OUT_AT to the cluster's time at which the request HASH took effect, or to 0. */
enum kz_status kz_done_requests_find(struct kz_database *database,
                                     const uint8_t hash[static KZ_SHA256_SIZE], int64_t *out_at,
                                     struct kz_error *error);

/* Records that the request HASH took effect at the time AT. The write is unsynced. */
enum kz_status kz_done_requests_add(struct kz_database *database,
                                    const uint8_t hash[static KZ_SHA256_SIZE], int64_t at,
                                    struct kz_error *error);

/* Deletes the requests that are too old at the time NOW. */
enum kz_status kz_done_requests_expire(struct kz_database *database, int64_t now,
                                       struct kz_error *error);

#endif
