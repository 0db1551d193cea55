/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the latency of this node's disk with the latencies that its peers report. */
#include "node/core/peers/disk_stall.h"

#include "node/core/limits.h"
#include "node/core/state.h"

#include <stdio.h>

/* Latencies are rounded down to a multiple of this, so that a healthy disk causes no new hellos. */
#define RESOLUTION_MS 50
#define NO_QUORUM     UINT32_MAX

/* Returns the latency that the disks of the fastest connected quorum without node EXCLUDED do not
 * exceed, or NO_QUORUM. Nodes with stalled disks do not count. */
static uint32_t quorum_ms(struct kz_core *core, uint64_t excluded)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    uint32_t sorted[KZ_MEMBERS_MAX];
    unsigned count = 0;
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        const struct kz_peer_state *state = kz_peers_state(core, member->id);
        if (member->role != KZ_VOTER || member->id == excluded || state == NULL) continue;
        if (state->disk_stalled) continue;
        unsigned at = count++;
        for (; at > 0 && sorted[at - 1] > state->disk_ms; at--)
            sorted[at] = sorted[at - 1];
        sorted[at] = state->disk_ms;
    }
    unsigned half = kz_member_voters(members) / 2;
    return count > half ? sorted[half] : NO_QUORUM;
}

uint32_t kz_disk_stall_quorum_ms(struct kz_core *core)
{
    uint32_t latency_ms = quorum_ms(core, 0);
    return latency_ms == NO_QUORUM ? 0 : latency_ms;
}

static uint32_t latency_of(const struct kz_disk_timing *timing)
{
    return timing->waited_ms > timing->probe_ms ? timing->waited_ms : timing->probe_ms;
}

static bool is_stalled(struct kz_core *core, const struct kz_disk_timing *timing)
{
    /* An operation that has stalled remains so, whatever becomes of the other nodes. */
    if (core->own.disk_stalled && timing->waited_ms >= KZ_DISK_STALL_MS_MIN) return true;

    /* A slow probe that has finished only delays the recovery. */
    uint64_t latency_ms = core->own.disk_stalled ? latency_of(timing) : timing->waited_ms;
    if (latency_ms < KZ_DISK_STALL_MS_MIN || latency_ms / 2 < core->options.election_timeout_ms)
        return false;
    return latency_ms >= KZ_DISK_STALL_MS_MAX ||
           latency_ms / KZ_DISK_STALL_FACTOR >= quorum_ms(core, core->options.id);
}

void kz_disk_stall_describe(const struct kz_core *core, char out[static KZ_HEALTH_SIZE_MAX])
{
    static const char *const operations[] = {[KZ_DISK_WRITE] = "a write to the ledger",
                                             [KZ_DISK_VOTE] = "the write of its vote",
                                             [KZ_DISK_READ] = "a read of the ledger"};
    const struct kz_disk_timing *timing = &core->disk_timing;
    bool is_waiting = timing->waited_ms >= timing->probe_ms;
    (void)snprintf(out, KZ_HEALTH_SIZE_MAX,
                   "node %llu's disk does not respond: %s %s %u s. Check the disk and the kernel's "
                   "log; the node resumes when the disk responds",
                   (unsigned long long)core->options.id,
                   operations[is_waiting ? timing->operation : KZ_DISK_WRITE],
                   is_waiting ? "has not finished after" : "took", latency_of(timing) / 1000);
}

void kz_disk_stall_on_timing(struct kz_core *core, const struct kz_disk_timing *timing)
{
    uint32_t latency_ms = latency_of(timing);
    if (latency_ms > KZ_DISK_STALL_MS_MAX) latency_ms = KZ_DISK_STALL_MS_MAX;
    core->own.disk_ms = (uint16_t)(latency_ms - latency_ms % RESOLUTION_MS);
    core->disk_timing = *timing;
    if (is_stalled(core, timing) == core->own.disk_stalled) return;

    core->own.disk_stalled = !core->own.disk_stalled;
    if (core->own.disk_stalled) {
        char hint[KZ_HEALTH_SIZE_MAX];
        kz_disk_stall_describe(core, hint);
        kz_core_log(core, KZ_LEVEL_ERROR, "disk_stalled hint=\"%s\"", hint);
    } else {
        kz_core_log(core, KZ_LEVEL_INFO, "disk_recovered");
    }
}
