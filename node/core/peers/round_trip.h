/* SPDX-License-Identifier: Apache-2.0 */
/* Measures the round-trip times to the other nodes. A node sends each peer a clock request once per
 * second, and times the response. Like Raft's messages, the request waits behind any data that is
 * queued on the link. Only one request per peer is timed at a time.
 *
 * Invariants:
 * 1. A single late response does not change the estimates. Its cause may be a short pause of one of
 *    the two nodes, and not a slow link.
 * 2. When the round-trip time changes, `median_ms` follows after at most five responses. When it
 *    increases, `longest_ms` follows after two responses.
 * 3. The estimate does not grow while a peer sends nothing at all. Such a peer may have failed, so
 *    the wait says nothing about the speed of the link.
 */
#ifndef KZ_PEERS_ROUND_TRIP_H
#define KZ_PEERS_ROUND_TRIP_H

#include <stdint.h>

#define KZ_ROUND_TRIP_SAMPLES 8 /* The number of recent round trips that the estimates use. */

struct kz_core;
struct kz_peer;

struct kz_round_trip {
    /* A ring buffer of the recent round-trip times. Each is at least 1. */
    uint32_t trips_ms[KZ_ROUND_TRIP_SAMPLES];
    uint64_t count;       /* The total number of round trips measured. */
    uint64_t answered_ms; /* The send time of the latest request that the peer has answered. */
    uint32_t median_ms;   /* The median of the samples, or 0 if there are none. */
    uint32_t longest_ms;  /* The longest sample, ignoring one outlier. */
    bool is_timing;       /* True while a request is being timed and has no response yet. */
    uint64_t asked_ms;    /* The time at which the timed request was sent. */
    /* A lower bound on the round-trip time of the request that is being timed, or 0 if there is no
     * such request. It is the time from sending the request to the latest message of any kind from
     * the peer. */
    uint32_t waited_ms;
    uint32_t congested_checks; /* The number of consecutive checks that found the link congested. */
    /* The number of working links that were replaced in the minute up to `breaks_until_ms`. */
    uint32_t break_count;
    uint64_t breaks_until_ms;
    uint64_t count_at_break; /* The value of `count` when the last one was replaced. */
};

/* Records that a request for the peer's clock was sent at NOW_MS. Only one request is timed at a
 * time, so the call has no effect while an earlier request is unanswered.
 *
 * The exception is the first request on a new link (IS_FIRST). It replaces the earlier request,
 * whose response may have been lost with the old link.
 */
void kz_round_trip_asked(struct kz_round_trip *round_trip, uint64_t now_ms, bool is_first);
/* Records the response to the clock request that was sent at SENT_MS. */
void kz_round_trip_answered(struct kz_round_trip *round_trip, uint64_t sent_ms, uint64_t now_ms);
/* Records that a message of any kind arrived from the peer. If the request that is being timed is
 * still unanswered, its wait so far becomes a lower bound on the round-trip time. The message
 * proves that the peer is alive, so the wait must be due to a slow link. */
void kz_round_trip_on_message(struct kz_round_trip *round_trip, uint64_t now_ms);

/* Returns how far this node's knowledge of the peer may be out of date, in milliseconds. Returns 0
 * if no round trip was measured yet.
 *
 * The result is the time since this node sent the latest request that the peer has answered.
 * Messages arrive in order, so everything that the peer sent before that request has arrived.
 */
uint64_t kz_round_trip_staleness_ms(const struct kz_round_trip *round_trip, uint64_t now_ms);

/* Returns the median round-trip time to node ID in milliseconds, which is at least 1. Returns 0 if
 * ID is this node or was not measured yet. An unreachable node keeps its last known value.
 *
 * The result can be higher than the median if the link has just become slower. That is the case
 * when the node still sends messages, but a request has already waited longer than the median. The
 * length of that wait is then returned.
 */
uint32_t kz_round_trip_to(const struct kz_core *core, uint64_t id);

/* Returns the round-trip time in milliseconds within which a quorum of the voters responds to this
 * node. It counts only connected voters. Returns 0 if this node alone is a quorum, or if too few
 * voters are connected. */
uint32_t kz_round_trip_to_quorum(struct kz_core *core);

/* Counts a new outgoing link to PEER, and logs a warning if these links keep breaking. */
void kz_round_trip_on_dialed(struct kz_core *core, struct kz_peer *peer);

/* Logs a warning if the link to PEER is congested. Once per leadership, it also logs a warning if
 * an election would need the vote of a distant node. This function is called once per second for
 * each peer. */
void kz_round_trip_evaluate(struct kz_core *core, struct kz_peer *peer);

/* Passes the current round-trip times to the Raft driver, which computes the election timeout from
 * them. */
void kz_round_trip_update_raft(struct kz_core *core);

#endif
