/* SPDX-License-Identifier: Apache-2.0 */
/* The reader of version 1 of the subscription store, which is migrated to a database at startup.
 *
 * The file consists of a header and appended records. A record supersedes all earlier records of
 * the same subscription. Integers are little-endian, and the sizes in bytes are in parentheses:
 *
 *   header: "messages" (8), version 1 (4), zero (4)
 *   record: size n (4), XXH3-64 of the next n bytes (8), a subscription (n)
 *
 * A subscription:
 *
 *   OFFSET SIZE FIELD
 *        0    8 subscription number
 *        8    1 channel (enum kz_channel); 0 marks an erased subscription, and no fields follow
 *        9    1 language: 0 is Kazakh, 1 is Russian, 2 is English
 *       10    1 flags: 1 if confirmed, plus 2 if the reminder after a year was sent
 *       11    1 last notification (enum kz_notification)
 *       12    1 outcome of the last notification (enum kz_message_outcome)
 *       13    3 zero
 *       16    8 application number
 *       24   16 first bytes of the hash of the family code
 *       40   16 confirmation token
 *       56    8 bulletin or referral of the last reported turn, or 0
 *       64    4 date of the deadline for which a reminder was last sent
 *       68    8 time of the last notification, in milliseconds since 1970 UTC
 *       76    2 size of the address
 *       78      address: an e-mail address, a phone number or a push endpoint
 *               Web Push only: the browser's public key (65) and secret (16), see RFC 8291
 */
#ifndef KZ_NOTIFIER_STORE_STORE_V1_H
#define KZ_NOTIFIER_STORE_STORE_V1_H

#include "client/services/notifier/content/subscription.h"

#define KZ_STORE_V1_HEADER_SIZE 16

/* Receives one record. SUBSCRIPTION and its address are valid during the call. For an erasure, only
 * `number` is set. */
typedef void kz_store_v1_record_fn(void *context, const struct kz_subscription *subscription);

/* Returns true if the SIZE BYTES begin with the header of version 1. */
bool kz_store_v1_has_header(const uint8_t *bytes, size_t size);

/* Calls ON_RECORD for every valid record in the SIZE BYTES of a file that has the header, including
 * those after a damaged record. Returns the number of damaged parts. The zeros or the torn record
 * that a crash can leave at the end of the file are not damage. */
uint32_t kz_store_v1_read(const uint8_t *bytes, size_t size, kz_store_v1_record_fn *on_record,
                          void *context);

#endif
