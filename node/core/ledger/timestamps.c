/* SPDX-License-Identifier: Apache-2.0 */
/* The timestamps of entries, which never decrease. A leader appends entries with a new timestamp
 * only while both of these conditions hold:
 * 1. The clocks of a majority of the voters agree with the leader's clock (clock_skew.h).
 * 2. The leader's clock is at most 24 hours after the last entry, or the kernels of a majority
 *    report that their clocks are synchronized.
 *
 * If only the second condition fails, an operator checks the clocks and runs `kezek clock accept`,
 * which appends an entry with the new time. Every node evaluates the leader's clock, so that each
 * can explain why nothing is being written.
 *
 * While nodes hold back a step of their clocks (confirmed_clock.h), the timestamp is the latest
 * time that a majority has confirmed. So it does not matter which node leads, nor whether that node
 * saw the step. The entry of `kezek clock accept` confirms the step on every node.
 *
 * After a boot, there may be no confirmed time at all. The last entry's time is then known to be
 * wrong, so the leader writes nothing until the wait ends. That is no failure, and needs no
 * operator.
 *
 * With a fast demonstration clock, the timestamp stops at each `morning` and `publish` until that
 * entry and its grants are applied. It then catches up with the clock.
 *
 * If the clocks ran ahead and were then corrected, the last entry has a timestamp in the future.
 * Until the clocks reach that time, new entries repeat the timestamp, and no scheduled entry
 * becomes due. To warn of this, each node compares both the last entry's timestamp and its own
 * clock with the clocks of a majority.
 */
#include "node/core/ledger/timestamps.h"

#include "node/core/diagnostics.h"
#include "node/core/ledger/leader_preference.h"
#include "node/core/peers/clock_skew.h"
#include "node/core/peers/membership_view.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"

/* The time for which a leader's clock may be untrusted before it transfers its leadership. */
#define UNTRUSTED_MS 1000
#define PERSIST_MS   5000 /* The time for which a clock problem must persist before it is logged. */

int64_t kz_timestamps_last(const struct kz_core *core)
{
    int64_t applied = kz_machine_time(core->machine);
    return core->stamped > applied ? core->stamped : applied;
}

/* Returns true if a leader with the clock of READING must wait after a boot. A new ledger never
 * does, and after more than 24 hours, the second condition applies instead. */
static bool lacks_time(const struct kz_core *core, const struct kz_clock_reading *reading)
{
    int64_t last = kz_timestamps_last(core);
    return reading->is_booting && last > 0 &&
           core->wall_ms + reading->ahead_ms - last <= KZ_TIME_GAP_MS_MAX &&
           !kz_clock_has_confirmed_majority(&core->clock, core->now_ms, kz_core_members(core));
}

/* Returns how much of the wall clock of READING a leader with that clock would hold back. */
static int64_t held_of(const struct kz_core *core, const struct kz_clock_reading *reading)
{
    int64_t held = kz_clock_unconfirmed(&core->clock, core->now_ms, kz_core_members(core), reading);
    int64_t gap = core->wall_ms + reading->ahead_ms - kz_timestamps_last(core);
    if (held > gap || lacks_time(core, reading)) held = gap;
    return held > KZ_CLOCK_AGREE_MS ? held : 0;
}

int64_t kz_timestamps_held(const struct kz_core *core)
{
    return held_of(core, &core->clock.own);
}

bool kz_timestamps_is_step_held(const struct kz_core *core)
{
    /* The others may hold a step that this node's clock has yet to make. */
    return kz_timestamps_held(core) > 0 ||
           !kz_clock_agrees(&core->clock, core->now_ms, kz_core_members(core), core->options.id,
                            KZ_AGREE_WALL);
}

/* Returns the latest time that passes no scheduled entry. */
static int64_t schedule_limit(const struct kz_core *core)
{
    struct kz_entry due;
    int64_t applied = kz_machine_time(core->machine);
    if (core->scheduled.hours_index > core->applied) return applied;
    if (kz_machine_due(core->machine, applied, &due, 1) > 0) return applied;
    return kz_machine_next_due(core->machine, applied);
}

int64_t kz_timestamps_time(const struct kz_core *core)
{
    int64_t last = kz_timestamps_last(core);
    int64_t time = core->wall_ms - kz_timestamps_held(core);
    int64_t limit = core->options.waits_for_schedule ? schedule_limit(core) : INT64_MAX;
    if (time > limit) time = limit;
    return time > last ? time : last;
}

static enum kz_reason check_leader_clock(const struct kz_core *core, bool *out_waits_after_boot)
{
    const struct kz_clock *clock = &core->clock;
    const struct kz_membership_fields *members = kz_core_members(core);
    uint64_t leader = core->role == KZ_LEADER ? core->options.id : core->leader;
    const struct kz_clock_reading *reading = kz_clock_read(clock, core->now_ms, leader);
    *out_waits_after_boot = reading != NULL && lacks_time(core, reading);
    if (leader == 0) return KZ_REASON_NONE;
    if (reading == NULL) return KZ_REASON_CLOCK;
    if (*out_waits_after_boot) return KZ_REASON_CLOCK_STEP;
    if (!kz_clock_agrees(clock, core->now_ms, members, leader, KZ_AGREE_TIME))
        return KZ_REASON_CLOCK;

    int64_t last = kz_timestamps_last(core);
    int64_t held = held_of(core, reading);
    /* The clock may have been wrong before the step, and a new ledger has no entry that limits how
     * far back that time lies. So the first timestamp waits until the step is confirmed. */
    if (last == 0 && held > 0) return KZ_REASON_CLOCK_STEP;
    /* A booting node agrees with the wall clock, but says nothing about what is held back. */
    *out_waits_after_boot =
        held > 0 && !kz_clock_agrees(clock, core->now_ms, members, leader, KZ_AGREE_BOOTED);
    if (*out_waits_after_boot) return KZ_REASON_CLOCK_STEP;
    int64_t time = core->wall_ms + reading->ahead_ms - held;
    if (last == 0 || core->options.demo_clock || time - last <= KZ_TIME_GAP_MS_MAX)
        return KZ_REASON_NONE;
    /* The kernel may report synchronization a moment before the clock is set. */
    *out_waits_after_boot = reading->is_booting && reading->synchronized;
    if (reading->is_booting) return KZ_REASON_CLOCK_STEP;
    return kz_clock_agrees(clock, core->now_ms, members, leader, KZ_AGREE_SYNCHRONIZED)
               ? KZ_REASON_NONE
               : KZ_REASON_CLOCK_STEP;
}

int64_t kz_timestamps_limit(const struct kz_core *core)
{
    if (core->options.demo_clock) return INT64_MAX;
    /* A booting clock may be years behind, and be set before it is read again. */
    int64_t time =
        kz_clock_majority(&core->clock, core->now_ms, core->wall_ms, kz_core_members(core), true);
    return time < INT64_MAX - KZ_TIME_GAP_MS_MAX ? time + KZ_TIME_GAP_MS_MAX : INT64_MAX;
}

void kz_timestamps_check_jump(struct kz_core *core)
{
    /* A jump discards the peers' readings first, or they would seem to confirm the new time. */
    int64_t jumped = kz_clock_check(&core->clock, core->now_ms, core->wall_ms);
    kz_confirmed_clock_run(core, kz_timestamps_last(core));
    if (jumped == 0) return;
    kz_core_log(core, KZ_LEVEL_WARNING, "clock_jumped by_ms=%lld", (long long)jumped);
    for (uint32_t i = 0; i < core->peer_count; i++)
        core->peers[i].clock_asked_ms = 0;
}

/* ---- Comparing the ledger and this node's clock with a majority's clocks ---- */

/* Returns how far TIME is ahead of the median of the voters' clocks, in milliseconds. Returns 0 if
 * it is within the allowed clock skew, or if too few clocks are known. */
static int64_t offset_from_majority(const struct kz_core *core, int64_t time)
{
    int64_t clocks =
        kz_clock_majority(&core->clock, core->now_ms, core->wall_ms, kz_core_members(core), false);
    int64_t tolerance = (int64_t)KZ_CLOCK_AGREE_MS * core->clock.rate;
    if (clocks == INT64_MAX) return 0;
    return time - clocks > tolerance || clocks - time > tolerance ? time - clocks : 0;
}

int64_t kz_timestamps_ahead(const struct kz_core *core)
{
    int64_t ahead = offset_from_majority(core, kz_timestamps_last(core));
    return ahead > 0 ? ahead : 0;
}

int64_t kz_timestamps_clock_offset(const struct kz_core *core)
{
    return offset_from_majority(core, core->wall_ms);
}

/* Returns true when HOLDS has been true for PERSIST_MS without interruption. It does so only once,
 * until HOLDS has been false again, so that the caller logs the problem only once. */
static bool has_persisted(const struct kz_core *core, struct kz_persistent_condition *condition,
                          bool holds)
{
    if (!holds) *condition = (struct kz_persistent_condition){0};
    if (!holds || condition->is_logged) return false;
    if (condition->since_ms == 0) condition->since_ms = core->now_ms;
    condition->is_logged = core->now_ms - condition->since_ms >= PERSIST_MS;
    return condition->is_logged;
}

static void log_clock_offsets(struct kz_core *core)
{
    int64_t ahead = kz_timestamps_ahead(core);
    int64_t off = kz_timestamps_clock_offset(core);
    if (has_persisted(core, &core->ledger_ahead, ahead != 0)) {
        kz_core_log(core, KZ_LEVEL_ERROR,
                    "ledger_ahead by_s=%lld hint=\"the clocks were ahead, or are behind now. "
                    "Until they reach the last entry's time, new entries repeat that time and "
                    "no publication or morning becomes due: run `kezek clock show`\"",
                    (long long)ahead / 1000);
    }
    if (has_persisted(core, &core->clock_off, off != 0)) {
        kz_core_log(core, KZ_LEVEL_WARNING,
                    "clock_off ahead_s=%lld hint=\"this node's clock differs from the majority: "
                    "run `kezek clock show`, and correct the clocks that are wrong\"",
                    (long long)off / 1000);
    }
}

/* ---- The check in each step ---- */

static bool needs_operator(const struct kz_core *core)
{
    return core->clock_trouble == KZ_REASON_CLOCK_STEP && !core->waits_after_boot;
}

void kz_timestamps_check(struct kz_core *core)
{
    bool needed_operator = needs_operator(core);
    core->clock_trouble = check_leader_clock(core, &core->waits_after_boot);
    log_clock_offsets(core);
    if (needs_operator(core) && !needed_operator) {
        kz_core_log(core, KZ_LEVEL_ERROR, "clock_step last=%lld now=%lld hint=\"%s\"",
                    (long long)kz_timestamps_last(core), (long long)core->wall_ms,
                    kz_reason_text(KZ_REASON_CLOCK_STEP));
    }
    if (core->role != KZ_LEADER || core->clock_trouble != KZ_REASON_CLOCK) {
        core->untrusted_since_ms = 0;
        return;
    }
    if (core->untrusted_since_ms == 0) core->untrusted_since_ms = core->now_ms;
    if (core->now_ms - core->untrusted_since_ms < UNTRUSTED_MS) return;
    if (kz_leader_preference_yield(core))
        kz_core_log(core, KZ_LEVEL_ERROR, "clock_untrusted handing_over=yes hint=\"%s\"",
                    kz_reason_text(KZ_REASON_CLOCK));
}
