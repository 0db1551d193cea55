/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the latency of this node's disk with the latencies that its peers report. */
#include "node/core/peers/disk_stall.h"

#include "node/core/limits.h"
#include "node/core/state.h"

#include <stdio.h>

/* Latencies are rounded down to a multiple of this, so that a healthy disk causes no new hellos. */
#define RESOLUTION_MS 50
#define NO_QUORUM     UINT32_MAX
/* The initial balance. It lasts until the first probe has shown whether the disk is slow. */
#define UNMEASURED_MS  (KZ_DISK_PROBE_MS * 3 / 2)
#define BALANCE_MS_MAX (2 * (uint64_t)KZ_DISK_SLOW_LASTING_MS)

/* Returns the latency that the disks of the fastest live quorum without node EXCLUDED do not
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

bool kz_disk_stall_is_outpaced(struct kz_core *core, uint32_t latency_ms)
{
    return latency_ms >=
           KZ_DISK_STALL_FACTOR * (uint64_t)quorum_ms(core, core->options.id) + KZ_DISK_SLOW_MS;
}

bool kz_disk_stall_is_fast(const struct kz_core *core)
{
    return core->disk_slowness.timed_ms != 0 && core->disk_slowness.balance_ms == 0;
}

static void track_slowness(struct kz_core *core, const struct kz_disk_timing *timing)
{
    struct kz_disk_slowness *slowness = &core->disk_slowness;
    uint64_t passed_ms = core->now_ms - slowness->timed_ms;
    if (passed_ms > KZ_DISK_PROBE_MS) passed_ms = KZ_DISK_PROBE_MS; /* The process was paused. */
    /* Reads delay no commit, and one stalled operation says nothing about the next ones. */
    bool only_probes = timing->operation == KZ_DISK_READ || core->own.disk_stalled;
    uint32_t latency_ms = only_probes ? timing->probe_ms : latency_of(timing);

    if (slowness->timed_ms == 0)
        slowness->balance_ms = UNMEASURED_MS;
    else if (!kz_disk_stall_is_outpaced(core, latency_ms))
        slowness->balance_ms -= passed_ms < slowness->balance_ms ? passed_ms : slowness->balance_ms;
    else if (slowness->balance_ms < BALANCE_MS_MAX)
        slowness->balance_ms += passed_ms;
    slowness->timed_ms = core->now_ms;

    if (!core->own.disk_slow && slowness->balance_ms >= KZ_DISK_SLOW_LASTING_MS) {
        core->own.disk_slow = true;
        kz_core_log(core, KZ_LEVEL_WARNING,
                    "disk_slow disk_ms=%u quorum_ms=%u hint=\"this node avoids leading while its "
                    "disk is much slower than the others: find out why it is slow\"",
                    latency_ms, quorum_ms(core, core->options.id));
    } else if (core->own.disk_slow && slowness->balance_ms == 0) {
        core->own.disk_slow = false;
        kz_core_log(core, KZ_LEVEL_INFO, "disk_no_longer_slow");
    }
}

void kz_disk_stall_on_timing(struct kz_core *core, const struct kz_disk_timing *timing)
{
    uint32_t latency_ms = latency_of(timing);
    if (latency_ms > KZ_DISK_STALL_MS_MAX) latency_ms = KZ_DISK_STALL_MS_MAX;
    core->own.disk_ms = (uint16_t)(latency_ms - latency_ms % RESOLUTION_MS);
    core->disk_timing = *timing;
    track_slowness(core, timing);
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
