/* SPDX-License-Identifier: Apache-2.0 */
/* Measures the round-trip times to the other nodes. A node sends each peer a clock request once per
 * second, and times the response. Like Raft's messages, the request waits behind any data that is
 * queued on the link. Only one request per peer is timed at a time.
 *
 * Invariants:
 * 1. A single late response does not change the estimates. Its cause may be a short pause of one of
 *    the two nodes, and not a slow link.
 * 2. When the round-trip time changes, `usual_ms` follows after at most five responses. When it
 *    increases, `longest_ms` follows after two responses.
 * 3. The estimate does not grow while a peer sends nothing at all. Such a peer may have failed, so
 *    the wait says nothing about the speed of the link.
 */
#ifndef KZ_PEERS_ROUND_TRIP_H
#define KZ_PEERS_ROUND_TRIP_H

#include <stdbool.h>
#include <stdint.h>

#define KZ_ROUND_TRIP_SAMPLES 8 /* The number of recent round trips that the estimates use. */

struct kz_core;
struct kz_peer;

struct kz_round_trip {
    /* A ring buffer of the recent round-trip times. Each is at least 1. */
    uint32_t trips_ms[KZ_ROUND_TRIP_SAMPLES];
    uint64_t count;       /* The total number of round trips measured. */
    uint64_t answered_ms; /* The time at which the last answered request was sent. */
    uint32_t usual_ms;    /* The median of the samples, or 0 if there are none. */
    uint32_t longest_ms;  /* The longest sample, ignoring one outlier. */
    bool is_asked;        /* True while a timed request waits for its response. */
    uint64_t asked_ms;    /* The time at which the timed request was sent. */
    /* How long the timed request had waited when the last message from the peer arrived, or 0 if no
     * request is waiting. This is a lower bound on the current round-trip time. */
    uint32_t waited_ms;
    uint32_t congested_checks; /* The number of consecutive checks that found the link congested. */
};

/* Records that a clock request was sent, and times it unless an earlier one is still being timed.
 * IS_FIRST is true for the first request on a new link. The earlier request is then abandoned,
 * because its response may have been lost with the previous link. */
void kz_round_trip_asked(struct kz_round_trip *distance, uint64_t now_ms, bool is_first);
/* Records the response to the clock request that was sent at SENT_MS. */
void kz_round_trip_answered(struct kz_round_trip *distance, uint64_t sent_ms, uint64_t now_ms);
/* Records that a message from the peer arrived. This shows that the peer is alive. If a clock
 * request is still unanswered, the cause is therefore a slow link, and the round-trip time is at
 * least as long as the request has waited. */
void kz_round_trip_on_message(struct kz_round_trip *distance, uint64_t now_ms);

/* Returns an upper bound on the age of this node's information about the peer, in milliseconds. The
 * bound is the time since this node sent the last clock request that was answered. Messages arrive
 * in order, so everything that the peer had sent by then has arrived. Returns 0 if nothing was
 * measured yet. */
uint64_t kz_round_trip_lateness(const struct kz_round_trip *distance, uint64_t now_ms);

/* Returns the typical round-trip time to node ID in milliseconds, which is at least 1. Returns 0 if
 * ID is this node or was not measured yet. For an unreachable node, it returns the last known
 * value.
 *
 * There is one exception. If node ID is still sending messages, but a clock request has waited
 * longer than the typical time, the link has become slower. The result is then the time that the
 * request has waited.
 */
uint32_t kz_round_trip_to(const struct kz_core *core, uint64_t id);

/* Logs a warning if the link to PEER is congested. Once per leadership, it also logs a warning if
 * an election would need the vote of a distant node. This function is called once per second for
 * each peer. */
void kz_round_trip_evaluate(struct kz_core *core, struct kz_peer *peer);

/* Passes the current round-trip times to the Raft driver, which computes the election timeout from
 * them. */
void kz_round_trip_update_raft(struct kz_core *core);

#endif
