/* SPDX-License-Identifier: Apache-2.0 */
/* Creates a core and runs its steps. Each step does the following, in this order:
 *
 * 1. Process the events (received frames and completed disk operations), and advance Raft's timers.
 * 2. Compare the state hashes that the voters have reported.
 * 3. Apply committed entries, and respond to their clients.
 * 4. Propose the clock entries that are due and the clients' commands, in one batch.
 * 5. Confirm and answer reads, and send entries to watchers.
 * 6. Send hello messages to peers, and store results.
 *
 * All messages and writes are returned in the update at the end of the step.
 */
#include "node/core/core.h"
#include "node/core/clients/answers.h"
#include "node/core/clients/inflight.h"
#include "node/core/clients/membership_changes.h"
#include "node/core/clients/proposals.h"
#include "node/core/clients/read_requests.h"
#include "node/core/clients/session_handshake.h"
#include "node/core/clients/watchers.h"
#include "node/core/diagnostics.h"
#include "node/core/ledger/bootstrap_and_join.h"
#include "node/core/ledger/checkpoints.h"
#include "node/core/ledger/digest_and_version_agreement.h"
#include "node/core/ledger/leader_preference.h"
#include "node/core/ledger/startup_replay.h"
#include "node/core/ledger/state_image.h"
#include "node/core/ledger/storage_requests.h"
#include "node/core/ledger/timestamps.h"
#include "node/core/limits.h"
#include "node/core/peers/clock_skew.h"
#include "node/core/peers/connection_table.h"
#include "node/core/peers/membership_view.h"
#include "node/core/peers/progress.h"
#include "node/core/peers/round_trip.h"
#include "node/core/raft/driver.h"
#include "node/core/repair/repair.h"
#include "node/core/repair/scrub.h"
#include "node/core/state.h"
#include "node/core/step/committed_entries.h"
#include "node/core/step/events.h"
#include "node/core/step/invariants.h"
#include "node/core/step/peer_admission.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"

#define LEADERLESS_MS 5000

/* ---- Creation and destruction ---- */

static void take_options(struct kz_core *core, const struct kz_core_options *options)
{
    core->options = *options;
    core->identity = options->identity;
    core->vote = options->vote;
    core->used_bytes = options->ledger.used_bytes;
    if (options->pending_max == 0) core->options.pending_max = KZ_PENDING_MAX;
    if (options->entries_max == 0) core->options.entries_max = KZ_ENTRIES_MAX;
    if (options->refusals_per_minute == 0)
        core->options.refusals_per_minute = KZ_REFUSALS_PER_MINUTE;
}

static void init_parts(struct kz_core *core, const struct kz_core_options *options)
{
    kz_links_init(&core->links);
    /* The extra slot is for a tied command, which must not be parted from its predecessor. */
    kz_inflight_init(&core->inflight, core->options.pending_max + 1, options->seed);
    kz_quota_init(&core->quota, core->options.refusals_per_minute);
    kz_clock_init(&core->clock, options->id, options->demo_clock ? options->demo_rate : 1);
    kz_reads_init(core);
    kz_storage_init(core, options->ledger.applied);
    if (options->image != NULL) {
        kz_core_image_take(core, options->image);
    } else {
        core->machine = kz_machine_create(options->allocator, options->seed);
        core->comparison.digests = kz_agreement_create_digests(&core->options);
        core->machine_seed = options->seed;
    }
    /* Force a check of the clients' rights as soon as the node runs, to cover the clients that
     * connected during startup. That check runs whenever this field differs from `actors_index`,
     * which is a ledger index and can never be UINT64_MAX. */
    core->notified_actors_index = UINT64_MAX;
    core->dial_changed = true;
}

enum kz_status kz_core_create(const struct kz_core_options *options, struct kz_core **out_core,
                              struct kz_error *error)
{
    KZ_ASSERT(options->id > 0 && options->id <= INT64_MAX);
    if (options->ledger.last_index == 0 && !options->join &&
        kz_member_find(&options->initial_members, options->id) == NULL) {
        return kz_error_set(
            error, KZ_USAGE,
            "the ledger is empty, and node %llu is not in --cluster: list all initial nodes there, "
            "including this one, or use --join to join a running cluster",
            (unsigned long long)options->id);
    }
    struct kz_core *core = kz_alloc_zeroed(sizeof(*core));
    take_options(core, options);
    bool has_members = options->ledger.members.count > 0;
    kz_members_copy(&core->dialed,
                    has_members ? &options->ledger.members : &options->initial_members);
    enum kz_status status = kz_bootstrap_check(core, error);
    if (status != KZ_OK) {
        free(core);
        return status;
    }
    init_parts(core, options);
    core->phase = options->ledger.last_index == 0 ? KZ_BOOTSTRAPPING : KZ_REPLAYING;
    *out_core = core;
    return KZ_OK;
}

void kz_core_destroy(struct kz_core *core)
{
    if (core == NULL) return;
    kz_startup_replay_finish(core);
    kz_repair_finish(core);
    kz_reads_finish(core);
    kz_inflight_finish(&core->inflight);
    kz_driver_destroy(core->driver);
    kz_storage_finish(core);
    kz_digests_destroy(core->comparison.digests);
    kz_waiting_cancel(&core->checkpoints.copier);
    kz_machine_destroy(core->machine);
    kz_links_finish(&core->links);
    free(core->scheduled.entries);
    free(core->submits);
    free(core);
}

/* ---- Leadership ---- */

static void on_leader_found(struct kz_core *core)
{
    if (core->leader != core->leader_preference.moved_to) core->leader_preference.moved_to = 0;
    kz_core_log(core, KZ_LEVEL_INFO, "leader id=%llu term=%llu", (unsigned long long)core->leader,
                (unsigned long long)core->term);
    char elsewhere[KZ_ELSEWHERE_SIZE];
    kz_members_address_mismatch(core, elsewhere);
    if (elsewhere[0] != '\0')
        kz_core_log(core, KZ_LEVEL_WARNING, "listens_elsewhere hint=\"%s\"", elsewhere);
}

/* Initializes the state that this node needs as the leader. Call this only once per term, because
 * it forgets which appended entries are still pending. A failed leadership transfer makes the Raft
 * driver report this node as the leader again in the same term, and must not cause a second
 * call. */
static void begin_to_lead(struct kz_core *core)
{
    core->metrics.elections++;
    core->scheduled.may_be_due = true;
    core->scheduled.last_index = 0; /* Forget timed entries proposed in an earlier term. */
    core->scheduled.hours_index = 0;
    core->comparison.appended_index = 0;
    core->stamped = kz_driver_last_time(core->driver);
}

/* Logs one warning if there has been no leader for longer than elections normally take. */
static void warn_if_leaderless(struct kz_core *core)
{
    if (core->leader != 0 || core->led_ms == 0 || core->own.disk_stalled) {
        core->led_ms = core->now_ms;
        core->is_leaderless = false;
    }
    if (core->is_leaderless || core->now_ms - core->led_ms < LEADERLESS_MS) return;
    core->is_leaderless = true;
    struct kz_health health;
    kz_core_health(core, &health);
    kz_core_log(core, KZ_LEVEL_WARNING,
                "no_leader since_ms=%llu hint=\"%s. If more than half of the voting nodes are "
                "lost, see docs/operating/recovery-by-hand.md\"",
                (unsigned long long)(core->now_ms - core->led_ms), health.text);
}

static void track_leadership(struct kz_core *core)
{
    enum kz_driver_role role = kz_driver_role(core->driver);
    uint64_t term = kz_driver_term(core->driver);
    uint64_t leader = kz_driver_leader(core->driver);
    bool lost = core->role == KZ_LEADER && (role != KZ_LEADER || term != core->term);
    bool won = role == KZ_LEADER && (core->role != KZ_LEADER || term != core->term);
    bool moved = won || leader != core->leader;

    if (leader == 0 && core->leader != 0)
        kz_core_log(core, KZ_LEVEL_INFO, "leader_lost id=%llu", (unsigned long long)core->leader);
    core->role = role;
    core->term = term;
    core->leader = leader;
    if (lost) {
        kz_answers_fail_after(core, kz_driver_committed(core->driver), KZ_ANSWER_UNKNOWN,
                              KZ_REASON_NONE);
        kz_proposals_fail_deferred(core);
    }
    if (lost || moved) kz_changes_settle(core, lost);
    if (!moved) return;
    if (won) begin_to_lead(core);
    if (leader != 0) on_leader_found(core);
    kz_sessions_welcome_all(core);
}

/* ---- The step ---- */

/* Returns true while a stopping leader waits for its successor to take over. It waits for at most
 * two election timeouts. */
static bool waits_for_successor(const struct kz_core *core)
{
    if (!core->handing_over || core->role != KZ_LEADER) return false;
    uint64_t begun_ms = core->stop_deadline_ms - KZ_STOP_MS;
    return core->now_ms - begun_ms < 2 * (uint64_t)kz_driver_election_ms(core->driver);
}

static void run_stopping(struct kz_core *core)
{
    if (!core->stopping) return;
    bool drained = kz_inflight_count(&core->inflight) == 0 && !waits_for_successor(core);
    if (drained) kz_storage_flush(core, true);
    drained = drained && core->storage.write_count == 0 && kz_core_is_vote_durable(core);
    core->stopped = drained || core->now_ms >= core->stop_deadline_ms;
}

static void run_parts(struct kz_core *core)
{
    kz_startup_replay_run(core);
    kz_repair_run(core);
    kz_scrub_run(core);
    kz_bootstrap_run(core);
    if (core->phase == KZ_RUNNING && !core->halted) {
        track_leadership(core);
        warn_if_leaderless(core);
        kz_agreement_evaluate(core);
        if (!core->halted) kz_committed_run(core);
        kz_progress_run(core);
        kz_checkpoints_run(core);
        kz_timestamps_check(core);
        kz_storage_check(core);
    }
    if (!core->halted) kz_proposals_run(core);
    if (!core->halted) kz_changes_settle(core, false);
    if (!core->halted) kz_changes_upgrade_ledger(core);
    if (!core->halted) kz_sessions_run(core);
    if (!core->halted && core->phase == KZ_RUNNING) {
        track_leadership(core);
        kz_watchers_run(core);
    }
    if (!core->halted) kz_reads_run(core);
    if (core->halted) return;
    if (core->phase == KZ_RUNNING) kz_leader_preference_run(core);
    kz_peer_admission_run(core);
    if (core->phase == KZ_RUNNING) kz_agreement_run(core);
    kz_storage_flush(core, false);
    run_stopping(core);
}

static void begin_step(struct kz_core *core, uint64_t now_ms, int64_t wall_ms)
{
    KZ_ASSERT(now_ms >= core->now_ms);
    KZ_ASSERT(!core->halted || core->halt_due_ms > core->now_ms);
    core->now_ms = now_ms;
    core->wall_ms = wall_ms;
    core->log_event_count = 0;
    core->submit_count = 0;
    core->busy_count = 0;
    core->has_more = false;
    core->repairing.request_count = 0;
    kz_links_begin_step(&core->links);
    kz_storage_begin_step(core);
    /* Clear the previous step's request to compute checkpoint hashes. Do not free its memory, which
     * now belongs to the I/O code that executes the request. */
    core->checkpoints.request = (struct kz_hash_request){.at = 0};
}

/* Returns the time of the next step. The core has no timers of its own, so it runs at least once
 * per heartbeat interval to check its timeouts. */
static uint64_t next_wake_time(const struct kz_core *core)
{
    uint64_t beat_ms = core->now_ms + core->options.heartbeat_ms;
    if (core->has_more) return core->now_ms;
    if (core->phase != KZ_RUNNING) return beat_ms;
    if (core->applied < kz_driver_committed(core->driver) || core->comparison.needs_evaluation)
        return core->now_ms;
    uint64_t deadline_ms = kz_driver_deadline(core->driver);
    uint64_t batch_ms = core->scheduled.not_before_ms;
    if (batch_ms > core->now_ms && batch_ms < deadline_ms) deadline_ms = batch_ms;
    uint64_t slice_ms = core->checkpoints.slice_ms;
    if (slice_ms > core->now_ms && slice_ms < deadline_ms) deadline_ms = slice_ms;
    return deadline_ms < beat_ms ? deadline_ms : beat_ms;
}

/* Discards this step's messages and requests. A halted node sends and writes nothing more, except
 * for its identity file. */
static void drop_step(struct kz_core *core)
{
    for (uint32_t i = 0; i < core->links.outgoing_count; i++)
        free(core->links.outgoing[i].bytes);
    for (uint32_t i = 0; i < core->storage.write_request_count; i++)
        free(core->storage.write_requests[i].results);
    core->links.outgoing_count = 0;
    core->storage.write_request_count = 0;
    core->storage.load_request_count = 0;
    core->repairing.request_count = 0;
    core->vote_changed = false;
    kz_checkpoints_cancel_request(core);
}

/* Passes a changed identity or vote to the I/O shell. Changes during a write are combined into the
 * next one, except on a halted node, which has no later step. */
static void request_vote_write(struct kz_core *core, struct kz_update *out)
{
    if (core->is_storing_vote && !core->halted) return;
    if (core->identity_changed) out->identity = &core->identity;
    if (core->vote_changed) out->vote = &core->vote;
    core->is_storing_vote = core->identity_changed || core->vote_changed;
    core->identity_changed = false;
    core->vote_changed = false;
}

static void end_step(struct kz_core *core, struct kz_update *out)
{
    bool holds_output = !kz_core_is_vote_durable(core);
    kz_links_end_step(&core->links, holds_output);
    if (core->halted) drop_step(core);
    *out = (struct kz_update){
        .writes = core->storage.write_requests,
        .write_count = holds_output ? 0 : core->storage.write_request_count,
        .outgoing = core->links.outgoing,
        .outgoing_count = core->links.outgoing_count,
        .loads = core->storage.load_requests,
        .load_count = core->storage.load_request_count,
        .repairs = &core->repairing.request,
        .repair_count = core->repairing.request_count,
        .hash = core->checkpoints.request,
        .closes = core->links.closes,
        .close_count = core->links.close_count,
        .log_events = core->log_events,
        .log_event_count = core->log_event_count,
        .dial = core->dial_changed ? &core->dialed.fields : NULL,
        .clock = kz_confirmed_clock_record(core),
        .clock_held_ms = kz_timestamps_held(core),
        .wake_ms = core->halted ? core->halt_due_ms : next_wake_time(core),
        .stopped = core->stopped,
        .halted = core->halted && core->now_ms >= core->halt_due_ms,
        .halt = core->halt,
    };
    core->dial_changed = false;
    if (!holds_output) core->storage.write_request_count = 0;
    request_vote_write(core, out);
}

void kz_core_step(struct kz_core *core, uint64_t now_ms, int64_t wall_ms,
                  const struct kz_event *events, uint32_t count, struct kz_update *out_update)
{
    begin_step(core, now_ms, wall_ms);
    bool was_storing_vote = core->is_storing_vote;
    /* Check first whether the wall clock has jumped. The events below may carry entries from the
     * leader, whose timestamps are validated against clock readings that a jump makes invalid. */
    kz_timestamps_check_jump(core);
    for (uint32_t i = 0; i < count; i++) {
        if (!core->halted)
            kz_events_add(core, &events[i]);
        else if (events[i].type == KZ_EVENT_LOADED)
            kz_batch_release(events[i].batch);
    }
    if (!core->halted && core->phase == KZ_RUNNING) {
        kz_round_trip_update_raft(core);
        kz_driver_suspend(core->driver, core->own.disk_stalled);
        if (core->own.disk_stalled || was_storing_vote)
            kz_driver_postpone_election(core->driver, core->now_ms);
        kz_driver_tick(core->driver, core->now_ms);
    }
    if (!core->halted) run_parts(core);
    if (!core->halted) kz_members_update_dialed(core);
    end_step(core, out_update);
    if (!core->halted) kz_invariants_assert(core, out_update);
}
