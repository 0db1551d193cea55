/* SPDX-License-Identifier: Apache-2.0 */
/* Estimates round-trip times from recent samples, and logs warnings about congested links and
 * distant voters. */
#include "node/core/peers/round_trip.h"

#include "node/core/diagnostics.h"
#include "node/core/peers/peers.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"

#include <stdlib.h>
#include <string.h>

/* Distance alone cannot cause a round trip this long, so it indicates a congested link. */
#define CONGESTED_MS 2000
/* The number of consecutive checks that must find congestion. One is not enough, because the peer
 * may have paused. */
#define CONGESTED_CHECKS 2

static void stop_waiting(struct kz_round_trip *distance)
{
    distance->is_asked = false;
    distance->waited_ms = 0;
}

void kz_round_trip_asked(struct kz_round_trip *distance, uint64_t now_ms, bool is_first)
{
    if (is_first) stop_waiting(distance);
    if (distance->is_asked) return;
    distance->is_asked = true;
    distance->asked_ms = now_ms;
}

static int compare_trips(const void *one, const void *other)
{
    const uint32_t *a = one;
    const uint32_t *b = other;
    return (*a > *b) - (*a < *b);
}

void kz_round_trip_answered(struct kz_round_trip *distance, uint64_t sent_ms, uint64_t now_ms)
{
    if (sent_ms > now_ms) return;
    if (sent_ms > distance->answered_ms) distance->answered_ms = sent_ms;
    if (!distance->is_asked || sent_ms != distance->asked_ms) return;

    uint64_t trip_ms = now_ms - sent_ms;
    if (trip_ms == 0) trip_ms = 1;
    if (trip_ms > UINT32_MAX) trip_ms = UINT32_MAX;
    distance->trips_ms[distance->count++ % KZ_ROUND_TRIP_SAMPLES] = (uint32_t)trip_ms;
    stop_waiting(distance);

    uint32_t sorted[KZ_ROUND_TRIP_SAMPLES];
    unsigned count =
        distance->count < KZ_ROUND_TRIP_SAMPLES ? (unsigned)distance->count : KZ_ROUND_TRIP_SAMPLES;
    memcpy(sorted, distance->trips_ms, sizeof(sorted));
    qsort(sorted, count, sizeof(sorted[0]), compare_trips);
    distance->usual_ms = sorted[count / 2];
    distance->longest_ms = sorted[count > 2 ? count - 2 : count - 1];
}

void kz_round_trip_on_message(struct kz_round_trip *distance, uint64_t now_ms)
{
    if (!distance->is_asked) return;
    uint64_t waited_ms = now_ms - distance->asked_ms;
    distance->waited_ms = waited_ms < UINT32_MAX ? (uint32_t)waited_ms : UINT32_MAX;
}

uint64_t kz_round_trip_lateness(const struct kz_round_trip *distance, uint64_t now_ms)
{
    return distance->count > 0 ? now_ms - distance->answered_ms : 0;
}

uint32_t kz_round_trip_to(const struct kz_core *core, uint64_t id)
{
    for (uint32_t i = 0; i < core->peer_count; i++) {
        const struct kz_round_trip *distance = &core->peers[i].distance;
        if (core->peers[i].id != id) continue;
        return distance->waited_ms > distance->usual_ms ? distance->waited_ms : distance->usual_ms;
    }
    return 0;
}

/* Returns the time within which PEER normally responds, or 0 if it is unknown or PEER is NULL. */
static uint32_t longest_to(const struct kz_peer *peer)
{
    if (peer == NULL) return 0;
    const struct kz_round_trip *distance = &peer->distance;
    return distance->waited_ms > distance->longest_ms ? distance->waited_ms : distance->longest_ms;
}

/* Returns the slowest voter that a quorum would need if one fast voter failed. The reachable voters
 * are sorted by round-trip time, fastest first. If a quorum is Q voters, the result is voter number
 * Q + 1 in that order, or the last one if there are fewer. Returns NULL if the result is this
 * node. */
static const struct kz_peer *last_of_majority(struct kz_core *core)
{
    const struct kz_membership_fields *members = kz_driver_membership(core->driver);
    const struct kz_peer *sorted[KZ_MEMBERS_MAX];
    unsigned reached = 0;
    for (unsigned i = 0; i < members->count; i++) {
        uint64_t id = members->members[i].id;
        if (members->members[i].role != KZ_VOTER || !kz_peers_is_connected(core, id)) continue;
        const struct kz_peer *peer = kz_peers_find(core, id);
        unsigned at = reached++;
        for (; at > 0 && longest_to(sorted[at - 1]) > longest_to(peer); at--)
            sorted[at] = sorted[at - 1];
        sorted[at] = peer;
    }
    unsigned wanted = kz_member_voters(members) / 2 + 2;
    if (wanted > reached) wanted = reached;
    return wanted > 0 ? sorted[wanted - 1] : NULL;
}

void kz_round_trip_update_raft(struct kz_core *core)
{
    const struct kz_peer *leader = kz_peers_find(core, kz_driver_leader(core->driver));
    const struct kz_peer *successor = kz_peers_find(core, kz_driver_successor(core->driver));
    uint32_t majority_ms = longest_to(last_of_majority(core));
    if (longest_to(successor) > majority_ms) majority_ms = longest_to(successor);
    kz_driver_set_round_trips(core->driver, longest_to(leader), majority_ms);
}

/* ---- Warnings ---- */

static void warn_if_congested(struct kz_core *core, struct kz_peer *peer)
{
    struct kz_round_trip *distance = &peer->distance;
    uint32_t now_ms = distance->waited_ms;
    if (distance->count > 0) {
        uint32_t last_ms = distance->trips_ms[(distance->count - 1) % KZ_ROUND_TRIP_SAMPLES];
        if (last_ms > now_ms) now_ms = last_ms;
    }
    if (now_ms < CONGESTED_MS / 2) distance->congested_checks = 0;
    if (now_ms < CONGESTED_MS || ++distance->congested_checks != CONGESTED_CHECKS) return;
    kz_core_log(core, KZ_LEVEL_WARNING,
                "link_full peer=%llu round_trip_ms=%u hint=\"the link between this node and "
                "node %llu is congested, so the follower receives entries late. Add bandwidth\"",
                (unsigned long long)peer->id, now_ms, (unsigned long long)peer->id);
}

/* Warns if an election would need the vote of a distant node. Only the leader logs this, so that
 * the warning appears in only one service log. */
static void warn_if_voter_far(struct kz_core *core)
{
    const struct kz_peer *last = last_of_majority(core);
    uint32_t least_ms = core->options.election_timeout_ms;
    uint32_t needed_ms = last != NULL ? KZ_ELECTION_TRIPS * last->distance.usual_ms : 0;
    if (core->role != KZ_LEADER) core->is_far_voter_logged = false;
    if (core->role != KZ_LEADER || core->is_far_voter_logged || needed_ms <= least_ms) return;
    core->is_far_voter_logged = true;
    kz_core_log(core, KZ_LEVEL_WARNING,
                "voter_far peer=%llu round_trip_ms=%u hint=\"if the leader is lost, the others "
                "need the vote of node %llu, and writes stop for about %u.%u s. With more "
                "voters near each other, this takes less than 1 s\"",
                (unsigned long long)last->id, last->distance.usual_ms, (unsigned long long)last->id,
                (2 * least_ms + needed_ms) / 1000, (2 * least_ms + needed_ms) / 100 % 10);
}

void kz_round_trip_evaluate(struct kz_core *core, struct kz_peer *peer)
{
    warn_if_congested(core, peer);
    if (core->phase == KZ_RUNNING) warn_if_voter_far(core);
}
