/* SPDX-License-Identifier: Apache-2.0 */
/* Queries. A local one is answered from the applied state, any other once a majority confirmed the
 * leader. One step looks up at most some KZ_STEP_LOOKUPS_MAX things; the next one goes on. */
#ifndef KZ_CLIENTS_READ_REQUESTS_H
#define KZ_CLIENTS_READ_REQUESTS_H

#include "client/common/protocol/frame.h"
#include "node/core/peers/peers.h"

struct kz_read {
    struct kz_read *next;
    kz_link link;
    uint64_t tag;
    uint64_t round; /* that it was asked for in */
    uint64_t index; /* to be applied before it is answered; 0: not known yet (on a follower) */
    uint64_t deadline_ms;
    uint32_t lookups; /* that its answer takes */
    size_t size;      /* 0: no question, but a watcher that waits for the end (kz_reads_ask_end) */
    uint8_t body[];
};

/* A follower's question for the read index. */
struct kz_read_index {
    uint64_t peer;
    uint64_t nonce;
    uint64_t round; /* 0: not asked for yet */
    uint64_t index;
};

#define KZ_READ_INDEXES_MAX (4 * KZ_MEMBERS_MAX)

struct kz_read_queue {
    struct kz_read *first;
    struct kz_read **end;
};

struct kz_reads {
    struct kz_read_queue local;
    struct kz_read_queue waiting; /* linearizable ones */
    struct kz_read *unasked;      /* the first of these that no round was sent for; NULL: none */
    uint32_t count;               /* of both queues */
    size_t bytes;
    uint64_t round;     /* the last confirmation round (leader) or question (follower) sent */
    uint64_t confirmed; /* rounds up to it are confirmed (leader) */
    uint64_t ordered;   /* the last round that somebody else waits for (leader) */
    uint64_t sent_ms;
    uint64_t term; /* in which the rounds are; another term or leader starts anew */
    uint64_t leader;
    struct kz_read_index remote[KZ_READ_INDEXES_MAX];
    uint32_t remote_count;
};

void kz_reads_init(struct kz_core *core);
void kz_reads_finish(struct kz_core *core);
void kz_reads_take(struct kz_core *core, struct kz_link_state *link, const struct kz_frame *frame);
/* Finds out whether the entry that LINK's watcher has can still come. It can not once all entries
 * are here that were ever shown to anybody: then `watch.is_sure` is set. */
void kz_reads_ask_end(struct kz_core *core, struct kz_link_state *link);
/* A follower asks for the read index. */
void kz_reads_on_ask(struct kz_core *core, struct kz_peer *peer, uint64_t nonce);
/* The leader told it. */
void kz_reads_on_index(struct kz_core *core, struct kz_peer_pair pair);
void kz_reads_on_confirmed(struct kz_core *core, struct kz_peer *peer, struct kz_peer_pair pair);
/* Orders that a majority be asked, after now, whether this node still leads. Returns: the number of
 * that round. */
uint64_t kz_reads_order_round(struct kz_core *core);
/* Returns: the last round that a majority of the voters confirmed, this node's own word counted. */
uint64_t kz_reads_confirmed_round(struct kz_core *core);
/* Sends the rounds that are due, and answers the reads that may be. */
void kz_reads_run(struct kz_core *core);

#endif
