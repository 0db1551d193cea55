/* SPDX-License-Identifier: Apache-2.0 */
/* Estimates round-trip times from recent samples, and logs warnings about congested or unstable
 * links and distant voters. */
#include "node/core/peers/round_trip.h"

#include "node/core/diagnostics.h"
#include "node/core/peers/disk_stall.h"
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
/* No geographic distance delays an answer for this long. */
#define UNANSWERED_MS 1000
/* A link is unstable if it breaks this often within this time. */
#define UNSTABLE_BREAKS 5
#define UNSTABLE_MS     60000

static void stop_waiting(struct kz_round_trip *round_trip)
{
    round_trip->is_timing = false;
    round_trip->waited_ms = 0;
}

void kz_round_trip_asked(struct kz_round_trip *round_trip, uint64_t now_ms, bool is_first)
{
    if (is_first) stop_waiting(round_trip);
    if (round_trip->is_timing) return;
    round_trip->is_timing = true;
    round_trip->asked_ms = now_ms;
}

static int compare_trips(const void *one, const void *other)
{
    const uint32_t *a = one;
    const uint32_t *b = other;
    return (*a > *b) - (*a < *b);
}

void kz_round_trip_answered(struct kz_round_trip *round_trip, uint64_t sent_ms, uint64_t now_ms)
{
    if (sent_ms > now_ms) return;
    if (sent_ms > round_trip->answered_ms) round_trip->answered_ms = sent_ms;
    if (!round_trip->is_timing || sent_ms != round_trip->asked_ms) return;

    uint64_t trip_ms = now_ms - sent_ms;
    if (trip_ms == 0) trip_ms = 1;
    if (trip_ms > UINT32_MAX) trip_ms = UINT32_MAX;
    round_trip->trips_ms[round_trip->count++ % KZ_ROUND_TRIP_SAMPLES] = (uint32_t)trip_ms;
    stop_waiting(round_trip);

    uint32_t sorted[KZ_ROUND_TRIP_SAMPLES];
    unsigned count = round_trip->count < KZ_ROUND_TRIP_SAMPLES ? (unsigned)round_trip->count
                                                               : KZ_ROUND_TRIP_SAMPLES;
    memcpy(sorted, round_trip->trips_ms, sizeof(sorted));
    qsort(sorted, count, sizeof(sorted[0]), compare_trips);
    round_trip->median_ms = sorted[count / 2];
    round_trip->longest_ms = sorted[count > 2 ? count - 2 : count - 1];
}

void kz_round_trip_on_message(struct kz_round_trip *round_trip, uint64_t now_ms)
{
    if (!round_trip->is_timing) return;
    uint64_t waited_ms = now_ms - round_trip->asked_ms;
    round_trip->waited_ms = waited_ms < UINT32_MAX ? (uint32_t)waited_ms : UINT32_MAX;
}

uint64_t kz_round_trip_staleness_ms(const struct kz_round_trip *round_trip, uint64_t now_ms)
{
    return round_trip->count > 0 ? now_ms - round_trip->answered_ms : 0;
}

uint32_t kz_round_trip_to(const struct kz_core *core, uint64_t id)
{
    for (uint32_t i = 0; i < core->peer_count; i++) {
        const struct kz_round_trip *round_trip = &core->peers[i].round_trip;
        if (core->peers[i].id != id) continue;
        return round_trip->waited_ms > round_trip->median_ms ? round_trip->waited_ms
                                                             : round_trip->median_ms;
    }
    return 0;
}

uint32_t kz_round_trip_to_quorum(struct kz_core *core)
{
    const struct kz_membership_fields *members = kz_driver_membership(core->driver);
    uint32_t trips_ms[KZ_MEMBERS_MAX];
    unsigned count = 0;
    for (unsigned i = 0; i < members->count; i++) {
        uint64_t id = members->members[i].id;
        if (members->members[i].role == KZ_VOTER && kz_peers_is_connected(core, id))
            trips_ms[count++] = kz_round_trip_to(core, id);
    }
    unsigned quorum = kz_member_voters(members) / 2 + 1;
    if (count < quorum) return 0;
    qsort(trips_ms, count, sizeof(trips_ms[0]), compare_trips);
    return trips_ms[quorum - 1];
}

/* Returns a pessimistic round-trip time to PEER in milliseconds: the longest recent sample
 * (ignoring one outlier), or the wait of the unanswered request if that is longer. Returns 0 if
 * PEER is NULL or nothing was measured. */
static uint32_t pessimistic_trip_ms(const struct kz_peer *peer)
{
    if (peer == NULL) return 0;
    const struct kz_round_trip *round_trip = &peer->round_trip;
    return round_trip->waited_ms > round_trip->longest_ms ? round_trip->waited_ms
                                                          : round_trip->longest_ms;
}

/* Returns the slowest voter that an election would have to wait for if one of the fastest voters
 * failed. For example, a quorum of five voters is three, so the result is the fourth fastest. Only
 * reachable voters are ranked. If there are too few, the result is the slowest of them. Returns
 * NULL if the result is this node. */
static const struct kz_peer *slowest_needed_voter(struct kz_core *core)
{
    const struct kz_membership_fields *members = kz_driver_membership(core->driver);
    const struct kz_peer *sorted[KZ_MEMBERS_MAX] = {NULL};
    unsigned reached = 0;
    for (unsigned i = 0; i < members->count; i++) {
        uint64_t id = members->members[i].id;
        if (members->members[i].role != KZ_VOTER || !kz_peers_is_connected(core, id)) continue;
        const struct kz_peer *peer = kz_peers_find(core, id);
        unsigned at = reached++;
        for (; at > 0 && pessimistic_trip_ms(sorted[at - 1]) > pessimistic_trip_ms(peer); at--)
            sorted[at] = sorted[at - 1];
        sorted[at] = peer;
    }
    unsigned wanted = kz_member_voters(members) / 2 + 2;
    if (wanted > reached) wanted = reached;
    /* A voter that sends messages but answers none must not delay the election of the others. */
    const struct kz_peer *spare =
        wanted > kz_member_voters(members) / 2 + 1 ? sorted[wanted - 1] : NULL;
    if (spare != NULL && spare->round_trip.waited_ms >= UNANSWERED_MS) wanted--;
    return wanted > 0 ? sorted[wanted - 1] : NULL;
}

void kz_round_trip_update_raft(struct kz_core *core)
{
    const struct kz_peer *leader = kz_peers_find(core, kz_driver_leader(core->driver));
    const struct kz_peer *successor = kz_peers_find(core, kz_driver_successor(core->driver));
    uint32_t majority_ms = pessimistic_trip_ms(slowest_needed_voter(core));
    if (pessimistic_trip_ms(successor) > majority_ms) majority_ms = pessimistic_trip_ms(successor);
    majority_ms += kz_disk_stall_quorum_ms(core); /* A voter stores its vote before it responds. */
    kz_driver_set_round_trips(core->driver, pessimistic_trip_ms(leader), majority_ms);
}

/* ---- Warnings ---- */

static void warn_if_congested(struct kz_core *core, struct kz_peer *peer)
{
    struct kz_round_trip *round_trip = &peer->round_trip;
    uint32_t now_ms = round_trip->waited_ms;
    if (round_trip->count > 0) {
        uint32_t last_ms = round_trip->trips_ms[(round_trip->count - 1) % KZ_ROUND_TRIP_SAMPLES];
        if (last_ms > now_ms) now_ms = last_ms;
    }
    if (now_ms < CONGESTED_MS / 2) round_trip->congested_checks = 0;
    if (now_ms < CONGESTED_MS || ++round_trip->congested_checks != CONGESTED_CHECKS) return;
    kz_core_log(core, KZ_LEVEL_WARNING,
                "link_full peer=%llu round_trip_ms=%u hint=\"the link between this node and "
                "node %llu is congested, so the follower receives entries late. Add bandwidth\"",
                (unsigned long long)peer->id, now_ms, (unsigned long long)peer->id);
}

/* Warns if an election would need the vote of a distant node. Only the leader logs this, so that
 * the warning appears in only one service log. */
static void warn_if_voter_far(struct kz_core *core)
{
    const struct kz_peer *last = slowest_needed_voter(core);
    uint32_t least_ms = core->options.election_timeout_ms;
    uint32_t needed_ms = last != NULL ? KZ_ELECTION_TRIPS * last->round_trip.median_ms : 0;
    if (core->role != KZ_LEADER) core->is_far_voter_logged = false;
    if (core->role != KZ_LEADER || core->is_far_voter_logged || needed_ms <= least_ms) return;
    core->is_far_voter_logged = true;
    kz_core_log(core, KZ_LEVEL_WARNING,
                "voter_far peer=%llu round_trip_ms=%u hint=\"if the leader is lost, the others "
                "need the vote of node %llu, and writes stop for about %u.%u s. With more "
                "voters near each other, this takes less than 1 s\"",
                (unsigned long long)last->id, last->round_trip.median_ms,
                (unsigned long long)last->id, (2 * least_ms + needed_ms) / 1000,
                (2 * least_ms + needed_ms) / 100 % 10);
}

void kz_round_trip_on_dialed(struct kz_core *core, struct kz_peer *peer)
{
    struct kz_round_trip *round_trip = &peer->round_trip;

    /* A link without a response does not count, because a refusal has its own event. */
    if (round_trip->count == round_trip->count_at_break) return;
    round_trip->count_at_break = round_trip->count;
    if (core->now_ms >= round_trip->breaks_until_ms) {
        round_trip->break_count = 0;
        round_trip->breaks_until_ms = core->now_ms + UNSTABLE_MS;
    }
    if (++round_trip->break_count != UNSTABLE_BREAKS) return;
    kz_core_log(core, KZ_LEVEL_WARNING,
                "link_unstable peer=%llu breaks=%u hint=\"the link to that node keeps "
                "breaking: " KZ_PROGRESS_HINT "\"",
                (unsigned long long)peer->id, round_trip->break_count);
}

void kz_round_trip_evaluate(struct kz_core *core, struct kz_peer *peer)
{
    warn_if_congested(core, peer);
    if (core->phase == KZ_RUNNING) warn_if_voter_far(core);
}
