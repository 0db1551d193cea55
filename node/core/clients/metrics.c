/* SPDX-License-Identifier: Apache-2.0 */
/* What a node tells of itself in numbers: kz_core_figures() of core.h. */
#include "node/core/clients/inflight.h"
#include "node/core/core.h"
#include "node/core/ledger/extent.h"
#include "node/core/ledger/state_comparison.h"
#include "node/core/ledger/timestamps.h"
#include "node/core/peers/members.h"
#include "node/core/peers/round_trip.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"

static bool serves(const struct kz_core *core)
{
    if (core->halted || core->stopping) return false;
    if (core->phase != KZ_RUNNING || core->leader == 0) return false;
    if (kz_core_members(core)->count == 0) return false; /* it joins */
    return core->role != KZ_LEADER || kz_driver_established(core->driver);
}

static void raft_figures(const struct kz_core *core, struct kz_core_figures *out)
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
    out->is_due = kz_machine_due(core->machine, core->wall_ms, &due, 1) > 0;
}

static void member_figures(const struct kz_core *core, struct kz_core_figures *out)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    out->voters = kz_member_voters(members);
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        out->standbys += member->role == KZ_STANDBY;
        uint32_t trip_ms = kz_round_trip_to(core, member->id);
        if (trip_ms > 0) out->trips[out->trip_count++] = (struct kz_trip){member->id, trip_ms};
    }
}

void kz_core_figures(const struct kz_core *core, struct kz_core_figures *out_figures)
{
    *out_figures = core->figures;
    raft_figures(core, out_figures);
    member_figures(core, out_figures);
    if (core->halted) out_figures->role = 4;
    out_figures->applied_index = core->applied;
    out_figures->clients = core->links.clients;
    out_figures->watchers = core->links.watchers;
    out_figures->pending_commands = kz_inflight_count(&core->inflight);
    out_figures->pending_reads = core->reads.count;
    out_figures->ledger_time = kz_machine_time(core->machine);
    out_figures->ledger_ahead_ms = kz_timestamps_ahead(core);
    out_figures->clock_off_ms = kz_timestamps_off(core);
    out_figures->serves = serves(core);
    out_figures->clock_trouble = core->clock_trouble;
    out_figures->disk_full = core->own.disk_full;
    out_figures->memory_full = core->own.memory_full;
    out_figures->ledger_large = out_figures->last_index > core->options.entries_max / 2;
    out_figures->damaged_index = core->repairing.repair.fault.index;
    out_figures->scrubbed_index = core->scrub.next > 0 ? core->scrub.next - 1 : 0;
    out_figures->replay_target = core->options.ledger.applied;
    kz_state_comparison_metrics(core, out_figures);
    kz_machine_figures(core->machine, &out_figures->machine);
    out_figures->machine.bytes += core->image_size;
}
