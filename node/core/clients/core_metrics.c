/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the core's metrics. This file implements kz_core_metrics(), which core.h declares. */
#include "node/core/clients/inflight.h"
#include "node/core/core.h"
#include "node/core/ledger/digest_and_version_agreement.h"
#include "node/core/ledger/extent.h"
#include "node/core/ledger/timestamps.h"
#include "node/core/peers/membership_view.h"
#include "node/core/peers/round_trip.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"

static bool serves(const struct kz_core *core)
{
    if (core->halted || core->stopping) return false;
    if (core->phase != KZ_RUNNING || core->leader == 0) return false;
    if (kz_core_members(core)->count == 0) return false; /* The node is still joining. */
    return core->role != KZ_LEADER || kz_driver_established(core->driver);
}

static void raft_metrics(const struct kz_core *core, struct kz_core_metrics *out)
{
    out->role = 3;
    out->last_index = out->stored_index = kz_extent_last(core);
    if (core->phase != KZ_RUNNING) return;

    struct kz_entry due;
    out->role = (uint8_t)core->role;
    out->term = core->term;
    out->leader = core->leader;
    out->stored_index = kz_driver_stored_index(core->driver);
    out->commit_index = kz_driver_commit_index(core->driver);
    out->is_due =
        kz_machine_due(core->machine, core->wall_ms - kz_timestamps_held(core), &due, 1) > 0;
}

static void member_metrics(const struct kz_core *core, struct kz_core_metrics *out)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    out->voters = kz_member_voters(members);
    out->is_voter = kz_member_votes(members, core->options.id);
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        out->standbys += member->role == KZ_STANDBY;
        uint32_t trip_ms = kz_round_trip_to(core, member->id);
        if (trip_ms > 0) out->trips[out->trip_count++] = (struct kz_trip){member->id, trip_ms};
    }
}

void kz_core_metrics(const struct kz_core *core, struct kz_core_metrics *out_metrics)
{
    *out_metrics = core->metrics;
    raft_metrics(core, out_metrics);
    member_metrics(core, out_metrics);
    if (core->halted) out_metrics->role = 4;
    out_metrics->applied_index = core->applied;
    out_metrics->clients = core->links.clients;
    out_metrics->watchers = core->links.watchers;
    out_metrics->pending_commands = kz_inflight_count(&core->inflight);
    out_metrics->pending_reads = core->reads.count;
    out_metrics->ledger_time = kz_machine_time(core->machine);
    out_metrics->ledger_ahead_ms = kz_timestamps_ahead(core);
    out_metrics->clock_off_ms = kz_timestamps_clock_offset(core);
    out_metrics->clock_held_ms = kz_timestamps_held(core);
    out_metrics->serves = serves(core);
    out_metrics->clock_trouble = core->clock_trouble;
    out_metrics->waits_after_boot = core->waits_after_boot;
    out_metrics->disk_full = core->own.disk_full;
    out_metrics->disk_stalled = core->own.disk_stalled;
    out_metrics->memory_full = core->own.memory_full;
    out_metrics->ledger_large = out_metrics->last_index > core->options.entries_max / 2;
    out_metrics->damaged_index = core->repairing.repair.fault.index;
    out_metrics->scrubbed_index = core->scrub.next > 0 ? core->scrub.next - 1 : 0;
    out_metrics->replay_target = core->options.ledger.applied;
    kz_agreement_metrics(core, out_metrics);
    kz_machine_metrics(core->machine, &out_metrics->machine);
    out_metrics->machine.bytes += core->image_size;
}
