/* SPDX-License-Identifier: Apache-2.0 */
/* CHANGE and CHANGED, the messages about a cluster's members and its leader.
 * docs/reference/protocol.md has the tables.
 *
 * A change names the state that is wanted, so that a repeat of one that holds already is `done`. */
#ifndef KZ_PROTOCOL_MEMBERSHIP_MESSAGES_H
#define KZ_PROTOCOL_MEMBERSHIP_MESSAGES_H

#include "client/common/protocol/messages.h"

enum kz_change_what {
    KZ_CHANGE_ADD = 1,     /* `node` is a member, as a standby when it was none */
    KZ_CHANGE_PROMOTE = 2, /* `node`, which has the ledger, votes */
    KZ_CHANGE_REMOVE = 3,  /* `node` is no member */
    KZ_CHANGE_LEADER = 4,  /* `node` leads */
    KZ_CHANGE_CLOCK = 5,   /* the ledger takes the time that the nodes' clocks show; no `node` */
    /* From version 2 of the messages on. */
    KZ_CHANGE_UPDATE = 6, /* `node`, a member, is at these addresses */
    KZ_CHANGE_FIND = 7,   /* somebody is at the peer address of `node`, which may be added then */
    KZ_CHANGE_END,
};

struct kz_change {
    uint8_t what;
    uint64_t node;       /* from 1; 0 for CLOCK */
    struct kz_text peer; /* ADD, UPDATE, FIND: its addresses, neither empty; else both are */
    struct kz_text client;
    uint8_t key[KZ_PUBLIC_KEY_SIZE]; /* ADD, FIND; zero: that of the node which was heard from */
};

/* What became of a change. */
struct kz_changed {
    uint8_t code;   /* APPLIED: it holds; REFUSED, NOT_LEADER, BUSY, UNAVAILABLE, UNKNOWN */
    uint8_t result; /* enum kz_result: `not_allowed` when REFUSED because of the actor, else `ok` */
    uint8_t reason; /* enum kz_reason, when it does not hold */
    uint32_t retry_ms;
    uint64_t index;          /* APPLIED: the entry that it holds since, 0: none was needed */
    uint64_t leader;         /* as the node knows it, 0: none */
    struct kz_text sentence; /* what stands in the way, in words; may be empty */
};

/* As long as an address or a sentence may be, a CHANGE or CHANGED is a frame of this size. */
#define KZ_CHANGE_SENTENCE_SIZE_MAX 256
#define KZ_CHANGE_FRAME_SIZE_MAX    512

void kz_change_encode(struct kz_writer *writer, uint64_t tag, const struct kz_change *change);
enum kz_status kz_change_decode(const struct kz_frame *frame, struct kz_change *out_change);
void kz_changed_encode(struct kz_writer *writer, uint64_t tag, const struct kz_changed *changed);
enum kz_status kz_changed_decode(const struct kz_frame *frame, struct kz_changed *out_changed);

#endif
