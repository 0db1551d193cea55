/* SPDX-License-Identifier: Apache-2.0 */
/* Where somebody wants to be told about one application, and what he was told there.
 *
 * As bytes, little-endian:
 *
 *   OFFSET SIZE FIELD
 *        0    8 its number
 *        8    1 way: enum kz_way; 0: this address was erased, and nothing follows
 *        9    1 language: 0 Kazakh, 1 Russian, 2 English
 *       10    1 1: its owner confirmed it; 2: was told after a year; the sum of both
 *       11    1 the last news that were told: enum kz_notification
 *       12    1 what came of it: enum kz_message_outcome
 *       13    3 zero
 *       16    8 application
 *       24   16 the first bytes of the hash of the application's code
 *       40   16 what the owner shows to confirm it
 *       56    8 the turn that he knows of: its bulletin or referral; 0: none
 *       64    4 the last day that he was reminded of, a date
 *       68    8 when he was told, milliseconds since 1970 UTC
 *       76    2 size of the text
 *       78      the text: an e-mail address, a phone number, a push service's endpoint
 *               push alone: 65 bytes, the browser's public key, and 16, its secret (RFC 8291) */
#ifndef KZ_NOTIFY_SUBSCRIPTION_H
#define KZ_NOTIFY_SUBSCRIPTION_H

#include "client/common/crypto/web_push.h"
#include "client/gateway/notify/pending_notification.h"
#include "statemachine/base/bytes.h"
#include "statemachine/record/record.h"

#define KZ_SUBSCRIPTION_TEXT_MAX 2048
#define KZ_SUBSCRIPTION_BYTES_MAX \
    (78 + KZ_SUBSCRIPTION_TEXT_MAX + KZ_POINT_SIZE + KZ_PUSH_SECRET_SIZE)
#define KZ_POINT_SIZE       65
#define KZ_PUSH_SECRET_SIZE 16

enum kz_way { KZ_WAY_NONE, KZ_WAY_PROGRAM, KZ_WAY_MAIL, KZ_WAY_PUSH, KZ_WAY_END };

enum kz_message_outcome {
    KZ_OUTCOME_NONE,
    KZ_OUTCOME_TOLD,
    KZ_OUTCOME_TRYING, /* the other side does not answer; it is tried again */
    KZ_OUTCOME_FAILED, /* for a day, or the other side knows no such address */
    KZ_OUTCOME_END,
};

struct kz_subscription {
    uint64_t number;
    uint64_t application;
    uint8_t code[KZ_ID_SIZE]; /* the first bytes of its hash: with another code it is erased */
    uint8_t token[KZ_ID_SIZE];
    uint8_t way;
    uint8_t language;
    bool is_confirmed;
    uint8_t outcome;
    uint8_t news;
    struct kz_notified_state known;
    int64_t told_at;
    uint8_t push_key[KZ_POINT_SIZE];
    uint8_t push_secret[KZ_PUSH_SECRET_SIZE];
    char *text; /* malloc'ed */
    /* Not stored: */
    int64_t changed_at; /* the last entry that changed its application; 0: long ago */
    bool is_queued;     /* to be told something, or to be looked at */
};

/* Returns: whether TEXT may be an address of WAY. A mail address is user@host.name in printable
 * ASCII without spaces, quotes, brackets, commas, colons and semicolons, at most 254 characters; of
 * a program, 3 to 64 letters, digits, and "+@_.-". An endpoint is looked at by kz_push_allows(). */
bool kz_subscription_is_right(enum kz_way way, const char *text);

/* Writes ADDRESS to OUT. Returns: its size. */
size_t kz_subscription_encode(const struct kz_subscription *address,
                              uint8_t out[static KZ_SUBSCRIPTION_BYTES_MAX]);

/* Reads what kz_subscription_encode() wrote. Of an erased one, only `number` and `way` are set.
 * Returns: false when the bytes are anything else. */
bool kz_subscription_decode(const uint8_t *bytes, size_t size, struct kz_subscription *out_address);

#endif
