/* SPDX-License-Identifier: Apache-2.0 */
/* The CHANGE and CHANGED messages, which change a cluster's membership, leader and clock.
 * docs/reference/protocol.md specifies their layout.
 *
 * A change names the desired state and is therefore idempotent. If that state already holds, the
 * change succeeds.
 */
#ifndef KZ_PROTOCOL_MEMBERSHIP_MESSAGES_H
#define KZ_PROTOCOL_MEMBERSHIP_MESSAGES_H

#include "client/common/protocol/messages.h"

enum kz_change_what {
    KZ_CHANGE_ADD = 1,     /* Adds `node` as a standby, unless it is already a member. */
    KZ_CHANGE_PROMOTE = 2, /* Makes `node` a voter, once it has the ledger. */
    KZ_CHANGE_REMOVE = 3,  /* Removes `node` from the cluster. */
    KZ_CHANGE_LEADER = 4,  /* Makes `node` the leader. */
    KZ_CHANGE_CLOCK = 5,   /* Accepts the time on the nodes' clocks. `node` is 0. */
    /* The following changes require message version 2. */
    KZ_CHANGE_UPDATE = 6, /* Changes the addresses of the member `node`. */
    /* Checks that a node responds at the peer address, so that `node` can be added. */
    KZ_CHANGE_FIND = 7,
    KZ_CHANGE_END,
};

struct kz_change {
    uint8_t what;
    uint64_t node; /* The id of the node, from 1, or 0 for CLOCK. */
    /* The node's two addresses. Both are required for ADD, UPDATE and FIND, and empty otherwise. */
    struct kz_text peer;
    struct kz_text client;
    /* The node's key, for ADD and FIND. All zeros means the key that the node has presented to the
     * cluster. */
    uint8_t key[KZ_PUBLIC_KEY_SIZE];
};

/* The outcome of a change. */
struct kz_changed {
    /* An enum kz_answer_code other than REPEATED and MALFORMED. APPLIED means that the desired
     * state holds. */
    uint8_t code;
    /* An enum kz_result, which is `not_allowed` if the actor is not authorized, and otherwise
     * `ok`. */
    uint8_t result;
    uint8_t reason; /* An enum kz_reason that says why the change was not made. */
    uint32_t retry_ms;
    /* For APPLIED, the index of the entry that made the change, or 0 if no entry was needed. */
    uint64_t index;
    uint64_t leader;        /* The leader according to the responding node, or 0 if unknown. */
    struct kz_text message; /* A message that says what prevents the change. It may be empty. */
};

/* The maximum size of the message in CHANGED, and of a whole CHANGE or CHANGED frame. */
#define KZ_CHANGE_MESSAGE_SIZE_MAX 256
#define KZ_CHANGE_FRAME_SIZE_MAX   512

void kz_change_encode(struct kz_writer *writer, uint64_t tag, const struct kz_change *change);
enum kz_status kz_change_decode(const struct kz_frame *frame, struct kz_change *out_change);
void kz_changed_encode(struct kz_writer *writer, uint64_t tag, const struct kz_changed *changed);
enum kz_status kz_changed_decode(const struct kz_frame *frame, struct kz_changed *out_changed);

#endif
