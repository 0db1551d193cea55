/* SPDX-License-Identifier: Apache-2.0 */
/* A node is ready while an entry could be written now, and this node would store it. What is first
 * in kz_core_health() explains what follows, so the first reason is told. */
#include "node/core/clients/health.h"

#include "node/core/ledger/storage_requests.h"
#include "node/core/log_events.h"
#include "node/core/peers/clock_skew.h"
#include "node/core/peers/members.h"
#include "node/core/peers/peers.h"
#include "node/core/peers/round_trip.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/record/date.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* ---- The gate ---- */

static struct kz_gate closed(enum kz_reason reason)
{
    return (struct kz_gate){KZ_ANSWER_UNAVAILABLE, reason, 0};
}

static void notice_ledger_size(struct kz_core *core, uint64_t last_index)
{
    if (core->ledger_noticed || last_index <= core->options.entries_max / 2) return;
    core->ledger_noticed = true;
    kz_core_notice(
        core, KZ_LEVEL_WARNING,
        "ledger_large last_index=%llu max=%llu hint=\"at the largest nothing is taken any more\"",
        (unsigned long long)last_index, (unsigned long long)core->options.entries_max);
}

/* Returns: what any node knows to stand in the way of the present leader. */
static struct kz_gate gate_of_cluster(struct kz_core *core)
{
    uint64_t full = kz_storage_full_node(core);
    if (full != 0) return (struct kz_gate){KZ_ANSWER_UNAVAILABLE, KZ_REASON_DISK_FULL, full};
    if (kz_driver_last_index(core->driver) >= core->options.entries_max)
        return closed(KZ_REASON_LEDGER_FULL);
    if (core->clock_trouble != KZ_REASON_NONE) return closed(core->clock_trouble);
    return (struct kz_gate){.code = KZ_ANSWER_APPLIED};
}

struct kz_gate kz_gate_of(struct kz_core *core)
{
    if (core->stopping) return closed(KZ_REASON_STOPPING);
    if (core->phase != KZ_RUNNING) return closed(KZ_REASON_STARTING);
    if (core->leader == 0) return closed(KZ_REASON_NO_LEADER);
    if (core->role != KZ_LEADER) return (struct kz_gate){.code = KZ_ANSWER_NOT_LEADER};
    if (!kz_driver_established(core->driver) || core->applied_term != core->term)
        return closed(KZ_REASON_NO_LEADER); /* a majority has not followed it yet */
    if (kz_machine_rules(core->machine) < KZ_RULES_WITH_CHECKPOINTS)
        return closed(KZ_REASON_NO_LEADER); /* it begins with them (membership_changes.h) */

    notice_ledger_size(core, kz_driver_last_index(core->driver));
    return gate_of_cluster(core);
}

/* ---- Readiness ---- */

/* Adds to the sentence. */
__attribute__((format(printf, 2, 3))) static void say(struct kz_health *health, const char *format,
                                                      ...)
{
    size_t used = strlen(health->text);
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(health->text + used, sizeof(health->text) - used, format, arguments);
    va_end(arguments);
}

static void tell_start(const struct kz_core *core, struct kz_health *out)
{
    if (core->options.ledger.last_index > 0) {
        say(out, "starting: entry %llu of %llu is applied", (unsigned long long)core->applied,
            (unsigned long long)core->options.ledger.applied);
    } else if (core->options.join) {
        say(out, "joining: node %llu waits to be added to the cluster (kezek member add)",
            (unsigned long long)core->options.id);
    } else {
        say(out, "new: waits until every node of --cluster runs, and reaches the others");
    }
}

static void name_all(struct kz_health *out, const uint64_t *nodes, unsigned count)
{
    say(out, "node%s", count == 1 ? "" : "s");
    for (unsigned i = 0; i < count; i++) {
        const char *before = i == 0 ? "" : i + 1 == count ? " and" : ",";
        say(out, "%s %llu", before, (unsigned long long)nodes[i]);
    }
}

static void say_since(const struct kz_core *core, struct kz_health *out)
{
    uint64_t passed_ms = core->led_ms == 0 ? 0 : core->now_ms - core->led_ms;
    char date[KZ_DATE_TEXT_SIZE];
    char hour[KZ_HOUR_TEXT_SIZE];
    int32_t minutes;
    kz_date_format(kz_date_at(core->wall_ms - (int64_t)passed_ms, 0, &minutes), date);
    kz_hour_format(minutes, hour);
    say(out, "no leader since %s %s UTC: ", date, hour);
}

/* Says that the ledger knows this node at another address, or names the voters that do not answer,
 * if they are too many for an election. A node can not know whether they run. */
static void tell_leaderless(struct kz_core *core, struct kz_health *out)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    unsigned voters = kz_member_voters(members);
    uint64_t silent[KZ_MEMBERS_MAX];
    unsigned count = 0;
    char elsewhere[KZ_ELSEWHERE_SIZE];
    kz_members_elsewhere(core, elsewhere);
    say_since(core, out);
    if (elsewhere[0] != '\0') {
        say(out, "%s", elsewhere);
        return;
    }
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        if (member->role == KZ_VOTER && !kz_peers_is_connected(core, member->id))
            silent[count++] = member->id;
    }
    if (voters - count > voters / 2) {
        say(out, "an election is going on");
        return;
    }
    name_all(out, silent, count);
    say(out, " %s not answer", count == 1 ? "does" : "do");
    if (count > voters / 2) {
        say(out,
            ". If they run, node %llu is cut off, and they go on without it; if not, start them",
            (unsigned long long)core->options.id);
    } else {
        say(out, "; more than half of the voting nodes have to run and reach each other");
    }
}

/* Returns: how late this node hears its leader, 0 if that is soon enough. */
static uint64_t lateness_ms(struct kz_core *core)
{
    const struct kz_peer *leader = kz_peers_find(core, core->leader);
    uint64_t late_ms = leader == NULL ? 0 : kz_round_trip_lateness(&leader->distance, core->now_ms);
    return late_ms > KZ_CLOCK_FRESH_MS ? late_ms : 0;
}

/* Half of what was too much must be here before it is no more, so that clients do not come and go.
 */
static bool lacks_much(const struct kz_core *core)
{
    uint64_t bound = core->options.pending_max; /* what it lacks can not all be in flight */
    if (core->behind_told) bound /= 2;
    return kz_driver_told_commit(core->driver) > core->applied + bound;
}

bool kz_health_is_behind(struct kz_core *core)
{
    return core->role != KZ_LEADER && core->leader != 0 &&
           (lacks_much(core) || lateness_ms(core) > 0);
}

/* Returns: whether this node can not follow its leader; then OUT says why. */
static bool is_left_behind(struct kz_core *core, struct kz_health *out)
{
    if (core->role == KZ_LEADER) return false;
    uint64_t told = kz_driver_told_commit(core->driver);
    out->behind = told > core->applied ? told - core->applied : 0;
    if (core->own.disk_stands) {
        say(out,
            "stands: node %llu's disk is full, and has no room even for what the leader sends; it "
            "follows when an operator makes room",
            (unsigned long long)core->options.id);
        return true;
    }
    if (!kz_health_is_behind(core) && kz_core_members(core)->count > 0) return false;
    uint64_t late_ms = lateness_ms(core);
    if (late_ms > 0) {
        say(out,
            "behind: node %llu hears node %llu, which leads, %llu s late: the link between them is "
            "full, or was cut",
            (unsigned long long)core->options.id, (unsigned long long)core->leader,
            (unsigned long long)late_ms / 1000);
        return true;
    }
    say(out, "behind: node %llu has applied entry %llu of %llu; the leader is node %llu",
        (unsigned long long)core->options.id, (unsigned long long)core->applied,
        (unsigned long long)told, (unsigned long long)core->leader);
    return true;
}

/* Returns: whether the cluster takes no entry now; then OUT says why. */
static bool is_closed(struct kz_core *core, struct kz_health *out)
{
    char why[KZ_REASON_SIZE_MAX];
    const struct kz_gate gate = gate_of_cluster(core);
    if (gate.reason != KZ_REASON_NONE) {
        kz_reason_write((uint8_t)gate.reason, gate.node, why);
        say(out, "no writes: %s", why);
        return true;
    }
    if (core->role != KZ_LEADER || kz_driver_established(core->driver)) return false;
    say(out, "no writes: node %llu was elected, and waits for the answers of a majority",
        (unsigned long long)core->options.id);
    return true;
}

void kz_core_health(struct kz_core *core, struct kz_health *out_health)
{
    struct kz_health health = {.ready = false};
    uint64_t damaged = core->repairing.repair.fault.index;
    if (core->halted) {
        say(&health, "halted: %s", core->halt.text);
    } else if (core->stopping) {
        say(&health, "stopping: leadership is handed over and what is in flight is finished");
    } else if (core->phase != KZ_RUNNING ||
               (core->leader == 0 && kz_core_members(core)->count == 0)) {
        tell_start(core, &health);
    } else if (core->leader == 0) {
        tell_leaderless(core, &health);
    } else if (!is_left_behind(core, &health) && !is_closed(core, &health)) {
        health.ready = true;
        say(&health, "ready: node %llu is at entry %llu, the leader is node %llu",
            (unsigned long long)core->options.id, (unsigned long long)core->applied,
            (unsigned long long)core->leader);
    }
    if (damaged > 0) {
        say(&health,
            "; entry %llu can not be read on this node's disk, and is asked for from the others",
            (unsigned long long)damaged);
    }
    *out_health = health;
}
