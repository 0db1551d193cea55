/* SPDX-License-Identifier: Apache-2.0 */
/* The share of the pseudonym server's supply that bulk requests, such as an import's, may use.
 *
 * A request that does not fit is refused, and its sender joins a first-in, first-out list. The
 * pseudonyms that it asked for are set aside as the supply refills, so that it is admitted when it
 * returns at the time that it was given, and concurrent imports take turns. It has to wait again
 * only if families have used those pseudonyms.
 *
 * Invariant: no admitted request takes the supply below KZ_PSEUDONYM_FAMILY_RESERVE. */
#ifndef KZ_PSEUDONYMS_BULK_SHARE_H
#define KZ_PSEUDONYMS_BULK_SHARE_H

#include "statemachine/record/record.h"

/* It exceeds the supplies at which child_lookup.c begins to ration families and partners. */
#define KZ_PSEUDONYM_FAMILY_RESERVE 35000
/* Further senders wait behind these, and nothing is set aside for them. */
#define KZ_BULK_WAITERS_MAX 256

/* A zeroed struct has no waiters. */
struct kz_bulk_share {
    struct kz_bulk_waiter {
        uint8_t sender[KZ_HASH_SIZE];
        uint16_t count;
        uint64_t expires_ms;
    } waiters[KZ_BULK_WAITERS_MAX];
    unsigned waiter_count;
};

struct kz_bulk_request {
    const uint8_t *sender; /* The hash of a key. */
    uint16_t count;
    uint32_t supply;
    uint32_t rate; /* The pseudonyms that the supply gains per second, at least 1. */
    uint64_t now_ms;
};

/* Returns 0 if REQUEST is admitted, and otherwise the milliseconds until it would be. */
uint32_t kz_bulk_share_take(struct kz_bulk_share *share, const struct kz_bulk_request *request);

#endif
