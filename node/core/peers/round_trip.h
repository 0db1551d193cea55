/* SPDX-License-Identifier: Apache-2.0 */
/* How far the other nodes are. Each second a node asks every peer for its clock. The time until the
 * answer comes is a round trip, as raft's messages have it: behind whatever waits on the link. One
 * question at a time counts.
 *
 * Invariants:
 * 1. One late answer among others changes nothing: one of the two nodes may have stood still.
 * 2. The usual round trip follows a change after five answers at most, the longest one follows a
 *    longer distance after two.
 * 3. A node that is silent seems no further away than before: it may be lost. */
#ifndef KZ_PEERS_ROUND_TRIP_H
#define KZ_PEERS_ROUND_TRIP_H

#include <stdbool.h>
#include <stdint.h>

#define KZ_ROUND_TRIP_SAMPLES 8 /* the last round trips, which count */

struct kz_core;
struct kz_peer;

struct kz_round_trip {
    uint32_t trips_ms[KZ_ROUND_TRIP_SAMPLES]; /* each at least 1; a ring */
    uint64_t count;                           /* of all round trips that were measured */
    uint64_t answered_ms; /* when the last question that was answered was sent */
    uint32_t usual_ms;    /* the median; 0: nothing was measured yet */
    uint32_t longest_ms;  /* all but an odd answer came within it */
    bool is_asked;        /* a question that counts waits for its answer */
    uint64_t asked_ms;    /* it was sent then */
    uint32_t waited_ms;   /* what it had waited when the peer was heard last; 0: there is none */
    uint32_t full_looks;  /* so often in turn messages waited on the link */
};

/* A question was sent. IS_FIRST: on a new link, since answers may be lost with the last one. */
void kz_round_trip_asked(struct kz_round_trip *distance, uint64_t now_ms, bool is_first);
/* The question that was sent at SENT_MS is answered. */
void kz_round_trip_answered(struct kz_round_trip *distance, uint64_t sent_ms, uint64_t now_ms);
/* The peer said something. On a link that keeps its order, what it says later takes longer. */
void kz_round_trip_on_message(struct kz_round_trip *distance, uint64_t now_ms);

/* Returns: how old the newest is that this node heard of the other one, at most: an answer comes
 * behind all that was sent before it. 0: nothing was measured yet. */
uint64_t kz_round_trip_lateness(const struct kz_round_trip *distance, uint64_t now_ms);

/* Returns: the usual round trip to node ID, in milliseconds, at least 1. 0: it is this node, or was
 * not measured yet. An answer that takes longer counts before it comes. Of a node that can not be
 * reached it is the last round trip that was known. */
uint32_t kz_round_trip_to(const struct kz_core *core, uint64_t id);

/* Names in the journal a link on which messages wait, and once in each leadership a far node
 * without which the others could elect nobody. Called once a second for each PEER. */
void kz_round_trip_evaluate(struct kz_core *core, struct kz_peer *peer);

/* Gives raft the round trips that its elections need time for. */
void kz_round_trip_update_raft(struct kz_core *core);

#endif
