/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether entries may be appended (the "write gate"), and computes the node's readiness. A
 * node is ready if the cluster could write an entry now and this node would store it.
 * kz_core_health() reports only the first problem that it finds, and checks causes before their
 * consequences. */
#include "node/core/clients/write_readiness.h"

#include "client/common/protocol/oldest_release.h"
#include "node/core/diagnostics.h"
#include "node/core/ledger/storage_requests.h"
#include "node/core/limits.h"
#include "node/core/peers/clock_skew.h"
#include "node/core/peers/disk_stall.h"
#include "node/core/peers/membership_view.h"
#include "node/core/peers/peers.h"
#include "node/core/peers/round_trip.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/utf8.h"
#include "statemachine/record/date.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* ---- The write gate ---- */

static struct kz_write_gate closed(enum kz_reason reason)
{
    return (struct kz_write_gate){KZ_ANSWER_UNAVAILABLE, reason, 0};
}

static void warn_if_ledger_large(struct kz_core *core, uint64_t last_index)
{
    if (core->is_ledger_size_logged || last_index <= core->options.entries_max / 2) return;
    core->is_ledger_size_logged = true;
    kz_core_log(core, KZ_LEVEL_WARNING,
                "ledger_large last_index=%llu max=%llu hint=\"at the maximum, the ledger "
                "accepts no more entries\"",
                (unsigned long long)last_index, (unsigned long long)core->options.entries_max);
}

/* Checks the conditions that block all writes and that every node can see: a full disk, a full
 * ledger, and a leader whose clock is not trusted. */
static struct kz_write_gate gate_of_cluster(struct kz_core *core)
{
    uint64_t full = kz_storage_full_node(core);
    if (full != 0) return (struct kz_write_gate){KZ_ANSWER_UNAVAILABLE, KZ_REASON_DISK_FULL, full};
    if (kz_driver_last_index(core->driver) >= core->options.entries_max)
        return closed(KZ_REASON_LEDGER_FULL);
    if (core->clock_trouble != KZ_REASON_NONE) return closed(core->clock_trouble);
    return (struct kz_write_gate){.code = KZ_ANSWER_APPLIED};
}

struct kz_write_gate kz_write_gate_of(struct kz_core *core)
{
    if (core->stopping) return closed(KZ_REASON_STOPPING);
    if (core->phase != KZ_RUNNING) return closed(KZ_REASON_STARTING);
    if (core->leader == 0 || core->own.disk_stalled) return closed(KZ_REASON_NO_LEADER);
    if (core->role != KZ_LEADER) return (struct kz_write_gate){.code = KZ_ANSWER_NOT_LEADER};
    if (!kz_driver_established(core->driver) || core->applied_term != core->term)
        return closed(KZ_REASON_NO_LEADER); /* No entry of this term is applied yet. */
    /* The ledger's rules may predate checkpoints. The leader then first upgrades them with a
     * `version` entry (see membership_changes.h), and accepts no commands until that is applied. */
    if (kz_machine_rules(core->machine) < KZ_RULES_WITH_CHECKPOINTS)
        return closed(KZ_REASON_NO_LEADER);

    warn_if_ledger_large(core, kz_driver_last_index(core->driver));
    return gate_of_cluster(core);
}

/* ---- Readiness ---- */

/* Appends formatted text to the status line in HEALTH. */
__attribute__((format(printf, 2, 3))) static void append_text(struct kz_health *health,
                                                              const char *format, ...)
{
    size_t used = strlen(health->text);
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(health->text + used, sizeof(health->text) - used, format, arguments);
    va_end(arguments);
    kz_utf8_repair(health->text);
}

static void describe_startup(const struct kz_core *core, struct kz_health *out)
{
    if (core->options.ledger.last_index > 0) {
        append_text(out, "starting: applied entry %llu of %llu", (unsigned long long)core->applied,
                    (unsigned long long)core->options.ledger.applied);
    } else if (core->options.join) {
        append_text(out, "joining: node %llu waits to be added to the cluster (kezek member add)",
                    (unsigned long long)core->options.id);
    } else {
        append_text(
            out, "new: waiting until all nodes in --cluster are running and can reach each other");
    }
}

static void append_nodes(struct kz_health *out, const uint64_t *nodes, unsigned count)
{
    append_text(out, "node%s", count == 1 ? "" : "s");
    for (unsigned i = 0; i < count; i++) {
        const char *before = i == 0 ? "" : i + 1 == count ? " and" : ",";
        append_text(out, "%s %llu", before, (unsigned long long)nodes[i]);
    }
}

/* Names the peers that this node refuses because they are too old, in the order of their ids. */
static void append_old_peers(const struct kz_core *core, struct kz_health *out)
{
    uint64_t old[KZ_PEERS_MAX];
    unsigned count = 0;
    for (uint32_t i = 0; i < core->peer_count; i++) {
        if (!kz_peers_is_too_old(core, &core->peers[i])) continue;
        unsigned slot = count++;
        for (; slot > 0 && old[slot - 1] > core->peers[i].id; slot--)
            old[slot] = old[slot - 1];
        old[slot] = core->peers[i].id;
    }
    if (count == 0) return;
    append_text(out, "; ");
    append_nodes(out, old, count);
    append_text(out, " %s " KZ_TOO_OLD_TEXT "; " KZ_FULL_STOP_HINT, count == 1 ? "is" : "are");
}

static void append_leaderless_since(const struct kz_core *core, struct kz_health *out)
{
    uint64_t passed_ms = core->led_ms == 0 ? 0 : core->now_ms - core->led_ms;
    char date[KZ_DATE_TEXT_SIZE];
    char hour[KZ_HOUR_TEXT_SIZE];
    int32_t minutes;
    kz_date_format(kz_date_at(core->wall_ms - (int64_t)passed_ms, 0, &minutes), date);
    kz_hour_format(minutes, hour);
    append_text(out, "no leader since %s %s UTC: ", date, hour);
}

/* Explains why there is no leader. If the ledger lists a wrong address for this node, it reports
 * that. Otherwise, if too few voters can take part in an election, it names the others.
 * This node cannot know whether unreachable voters are down or only cut off. */
static void describe_leaderless(struct kz_core *core, struct kz_health *out)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    unsigned voters = kz_member_voters(members);
    uint64_t silent[KZ_MEMBERS_MAX] = {0};
    uint64_t stalled[KZ_MEMBERS_MAX];
    unsigned count = 0;
    unsigned stalled_count = 0;
    unsigned old_count = 0;
    char elsewhere[KZ_ELSEWHERE_SIZE];
    kz_members_address_mismatch(core, elsewhere);
    append_leaderless_since(core, out);
    if (elsewhere[0] != '\0') {
        append_text(out, "%s", elsewhere);
        return;
    }
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        if (member->role != KZ_VOTER) continue;
        if (kz_peers_is_too_old(core, kz_peers_find(core, member->id)))
            old_count++;
        else if (!kz_peers_is_alive(core, member->id))
            silent[count++] = member->id;
        else if (kz_peers_state(core, member->id)->disk_stalled)
            stalled[stalled_count++] = member->id;
    }
    if (voters - count - stalled_count - old_count > voters / 2) {
        append_text(out, "an election is in progress");
        return;
    }
    if (count + stalled_count == 0) { /* append_old_peers() gives the details. */
        append_text(out, "too few voting nodes can work with this one");
        return;
    }
    if (stalled_count > 0) {
        append_text(out, "the disk does not respond on ");
        append_nodes(out, stalled, stalled_count);
        if (count == 0) return;
        append_text(out, "; ");
    }
    append_nodes(out, silent, count);
    append_text(out, " %s not answer", count == 1 ? "does" : "do");
    if (count > voters / 2) {
        append_text(out,
                    ". If they are running, node %llu is cut off and they continue without it; if "
                    "not, start them",
                    (unsigned long long)core->options.id);
    } else {
        append_text(
            out,
            "; more than half of the voting nodes must be running and able to reach each other");
    }
}

/* Returns the delay of the leader's messages to this node in milliseconds, or 0 if the delay is
 * acceptable. */
static uint64_t lateness_ms(struct kz_core *core)
{
    const struct kz_peer *leader = kz_peers_find(core, core->leader);
    uint64_t late_ms =
        leader == NULL ? 0 : kz_round_trip_staleness_ms(&leader->round_trip, core->now_ms);
    return late_ms > KZ_CLOCK_FRESH_MS ? late_ms : 0;
}

/* Returns true if this node has too many committed entries left to apply. Clients move to another
 * node when they are notified of the lag. After that notification, the threshold is halved. This
 * keeps a lag near the threshold from making clients switch back and forth between nodes. */
static bool is_lagging(const struct kz_core *core)
{
    /* Under normal load, a node can lag by as many entries as may be in flight. */
    uint64_t threshold = core->options.pending_max;
    if (core->notified_behind) threshold /= 2;
    return kz_driver_leader_commit(core->driver) > core->applied + threshold;
}

bool kz_readiness_is_behind(struct kz_core *core)
{
    if (core->own.disk_stalled) return true;
    return core->role != KZ_LEADER && core->leader != 0 &&
           (is_lagging(core) || lateness_ms(core) > 0 || core->progress.is_stuck ||
            core->own.disk_slow);
}

static void describe_lag(const struct kz_core *core, struct kz_health *out)
{
    append_text(out, "behind: node %llu has applied entry %llu of %llu; the leader is node %llu",
                (unsigned long long)core->options.id, (unsigned long long)core->applied,
                (unsigned long long)core->progress.goal, (unsigned long long)core->leader);
}

static void append_if_stuck(const struct kz_core *core, struct kz_health *out)
{
    uint64_t waited_ms = core->now_ms - core->progress.waiting_since_ms;
    if (!core->progress.is_stuck || waited_ms < KZ_STUCK_MS) return;
    append_text(out, "; node %llu has made no progress for %llu s: " KZ_PROGRESS_HINT,
                (unsigned long long)core->options.id, (unsigned long long)waited_ms / 1000);
}

/* Returns true if this node cannot keep up with its leader, and then writes the reason to OUT. */
static bool is_left_behind(struct kz_core *core, struct kz_health *out)
{
    if (core->role == KZ_LEADER) return false;
    uint64_t leader_commit = kz_driver_leader_commit(core->driver);
    out->behind = leader_commit > core->applied ? leader_commit - core->applied : 0;
    if (core->own.disk_exhausted) {
        append_text(out,
                    "stands: node %llu's disk is full, so it cannot store the leader's entries; it "
                    "will catch up when an operator frees disk space",
                    (unsigned long long)core->options.id);
        return true;
    }
    uint64_t late_ms = lateness_ms(core);
    if (late_ms > 0) {
        append_text(out,
                    "behind: node %llu receives messages from the leader, node %llu, %llu s late: "
                    "the link between them is congested or was interrupted",
                    (unsigned long long)core->options.id, (unsigned long long)core->leader,
                    (unsigned long long)late_ms / 1000);
        return true;
    }
    if (!is_lagging(core) && kz_core_members(core)->count > 0) return false;
    describe_lag(core, out);
    return true;
}

/* Returns true if the cluster accepts no applications now, and then writes the reason to OUT. */
static bool is_closed(struct kz_core *core, struct kz_health *out)
{
    char why[KZ_REASON_SIZE_MAX];
    const struct kz_write_gate gate = gate_of_cluster(core);
    if (gate.reason != KZ_REASON_NONE) {
        kz_reason_write((uint8_t)gate.reason, gate.node, why);
        append_text(out, "no writes: %s", why);
        return true;
    }
    const struct kz_peer_state *leader = kz_peers_state(core, core->leader);
    if (core->role == KZ_LEADER ? kz_storage_lacks_memory(core)
                                : leader != NULL && leader->memory_full) {
        append_text(out, "no applications: %s", kz_reason_text(KZ_REASON_MEMORY_FULL));
        return true;
    }
    if (core->role != KZ_LEADER || kz_driver_established(core->driver)) return false;
    append_text(out, "no writes: node %llu was elected and is waiting for a quorum to respond",
                (unsigned long long)core->options.id);
    return true;
}

void kz_core_health(struct kz_core *core, struct kz_health *out_health)
{
    struct kz_health health = {.ready = false};
    uint64_t damaged = core->repairing.repair.fault.index;
    if (core->halted) {
        append_text(&health, "halted: %s", core->halt.text);
    } else if (core->own.disk_stalled) {
        char why[KZ_HEALTH_SIZE_MAX];
        kz_disk_stall_describe(core, why);
        append_text(&health, "stalled: %s", why);
    } else if (core->stopping) {
        append_text(&health,
                    "stopping: transferring the leadership and finishing pending requests");
    } else if (core->phase != KZ_RUNNING ||
               (core->leader == 0 && kz_core_members(core)->count == 0)) {
        describe_startup(core, &health);
    } else if (core->leader == 0) {
        describe_leaderless(core, &health);
    } else if (!is_left_behind(core, &health) && !is_closed(core, &health)) {
        health.ready = core->progress.has_caught_up;
        if (health.ready) {
            append_text(&health, "ready: node %llu is at entry %llu, the leader is node %llu",
                        (unsigned long long)core->options.id, (unsigned long long)core->applied,
                        (unsigned long long)core->leader);
        } else {
            describe_lag(core, &health);
        }
    }
    append_old_peers(core, &health);
    if (!core->own.disk_stalled && !core->own.disk_full) append_if_stuck(core, &health);
    if (damaged > 0) {
        append_text(&health,
                    "; entry %llu cannot be read from this node's disk and is being fetched from "
                    "the other nodes",
                    (unsigned long long)damaged);
    }
    *out_health = health;
}
