/* SPDX-License-Identifier: Apache-2.0 */
/* Detects a staff write that arrives after a later one of the same signer.
 *
 * A token's time is compared only with others of the same actor, because a signer's clock may be
 * wrong by minutes. The times are kept in memory, as a token expires within minutes too. */
#ifndef KZ_NOTIFIER_REQUESTS_SIGNING_ORDER_H
#define KZ_NOTIFIER_REQUESTS_SIGNING_ORDER_H

#include "statemachine/record/record.h"

#define KZ_SIGNED_WRITES_MAX 4096

struct kz_signed_write {
    uint64_t application;
    uint32_t actor;
    /* The request id of the command whose reason is written, or zeros for the contact. */
    uint8_t request[KZ_ID_SIZE];
    int64_t signed_s;
};

/* The latest write of each actor to each subject. A zeroed one is empty. When it is full, a new
 * subject replaces the one that was added first. */
struct kz_signing_order {
    struct kz_signed_write writes[KZ_SIGNED_WRITES_MAX];
    size_t next;
};

/* Records WRITE and returns true, unless its actor has signed a later write to the same subject.
 * The cost is linear in KZ_SIGNED_WRITES_MAX. */
bool kz_signing_order_advance(struct kz_signing_order *order, const struct kz_signed_write *write);

#endif
