/* SPDX-License-Identifier: Apache-2.0 */
/* The queues of queries that wait to be answered. A local query is answered from the applied state.
 * Any other query is linearizable, and must wait for a "confirmation round". In such a round, a
 * quorum confirms that the leader is still the leader (Raft thesis, section 6.4).
 *
 * One step of the core performs at most about KZ_STEP_LOOKUPS_MAX lookups in the state machine. The
 * remaining queries wait for the next step.
 */
#ifndef KZ_CLIENTS_READ_REQUESTS_H
#define KZ_CLIENTS_READ_REQUESTS_H

#include "client/common/protocol/frame.h"
#include "node/core/peers/peers.h"

struct kz_read {
    struct kz_read *next;
    kz_link link;
    uint64_t tag;
    /* The sequence number of the exchange that this read waits for: on a leader, a round of
     * leadership confirmations; on a follower, a request to the leader for the read index. */
    uint64_t round;
    /* The index that must be applied before the read is answered, or 0 if it is not known yet. */
    uint64_t index;
    uint64_t deadline_ms;
    uint32_t lookups; /* The cost of the answer, as the number of lookups in the state machine. */
    /* The size of the query in `body`. It is 0 if this read has no query, because
     * kz_reads_check_ledger_end() queued it only to wait for the leader's commit index. */
    size_t size;
    uint8_t body[] __attribute__((counted_by(size)));
};

/* A follower's request for the read index, as the leader stores it. The read index is the commit
 * index that a linearizable read must reflect. */
struct kz_read_index {
    uint64_t peer;
    uint64_t nonce;
    /* The round of leadership confirmations that must complete before the leader responds, or 0 if
     * none was started yet. */
    uint64_t round;
    uint64_t index;
};

#define KZ_READ_INDEXES_MAX (4 * KZ_MEMBERS_MAX)

struct kz_read_queue {
    struct kz_read *first;
    struct kz_read **end;
};

struct kz_reads {
    struct kz_read_queue local;
    struct kz_read_queue waiting; /* The linearizable reads. */
    /* The first read in `waiting` that is not yet assigned to a round of messages, or NULL. A
     * leader uses the round to confirm its leadership, and a follower to ask for the read index. */
    struct kz_read *first_unassigned;
    uint32_t count; /* The number of reads in both queues. */
    size_t bytes;
    /* The sequence number of this node's latest request: on a leader, a round of leadership
     * confirmations; on a follower, a request for the read index. */
    uint64_t round;
    /* On a leader, the last round in which a quorum confirmed its leadership. */
    uint64_t confirmed;
    /* On a leader, the last round that was requested with kz_reads_request_round(). */
    uint64_t requested_round;
    uint64_t sent_ms;
    /* The Raft term in which the pending confirmations were requested. A new term or a new leader
     * invalidates them. */
    uint64_t term;
    uint64_t leader;
    struct kz_read_index remote[KZ_READ_INDEXES_MAX];
    uint32_t remote_count;
};

void kz_reads_init(struct kz_core *core);
void kz_reads_finish(struct kz_core *core);
void kz_reads_on_query(struct kz_core *core, struct kz_link_state *link,
                       const struct kz_frame *frame);
/* Finds out whether this node is lagging, when the watching client on LINK claims to have an entry
 * that this node lacks. The function queues a linearizable read without a query. When that read
 * completes, this node has applied every entry that any client could have seen, and the watch is
 * marked accordingly. If the entry is still missing then, the cluster does not have it. */
void kz_reads_check_ledger_end(struct kz_core *core, struct kz_link_state *link);
/* Handles a follower's request for the read index. */
void kz_reads_on_index_request(struct kz_core *core, struct kz_peer *peer, uint64_t nonce);
/* Handles the leader's response to a read index request. */
void kz_reads_on_index(struct kz_core *core, struct kz_peer_pair pair);
void kz_reads_on_confirmed(struct kz_core *core, struct kz_peer *peer, struct kz_peer_pair pair);
/* Requests a new round in which a quorum confirms that this node is still the leader. Returns the
 * number of that round. */
uint64_t kz_reads_request_round(struct kz_core *core);
/* Returns the last round in which a quorum confirmed this node's leadership. This node counts
 * towards the quorum. */
uint64_t kz_reads_confirmed_round(struct kz_core *core);
/* Sends the leadership confirmations or read index requests that are due, and answers the reads
 * that are ready. */
void kz_reads_run(struct kz_core *core);

#endif
