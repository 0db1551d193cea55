/* SPDX-License-Identifier: Apache-2.0 */
/* Names and prints the counters of rare events. */
#include "tests/simulation/reach.h"

#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "tests/simulation/sim.h"
#include "tests/simulation/verdict.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static const char *const names[KZ_REACH_END] = {
    [KZ_REACH_SINGLES] = "singles",
    [KZ_REACH_PAIRS] = "pairs",
    [KZ_REACH_RINGS] = "rings",
    [KZ_REACH_RENEWALS] = "renewals",
    [KZ_REACH_CANCELLATIONS] = "cancellations",
    [KZ_REACH_OUTAGES] = "outages",
    [KZ_REACH_EVEN_CLUSTERS] = "even_clusters",
    [KZ_REACH_PAUSES] = "pauses",
    [KZ_REACH_BOOT_WAITS] = "boot_waits",
    [KZ_REACH_EXPIRED_WAITS] = "expired_waits",
    [KZ_REACH_ACCEPTED_STEPS] = "accepted_steps",
    [KZ_REACH_ACCEPTED_BOOTS] = "accepted_boots",
    [KZ_REACH_SLOW_HAND_OVERS] = "slow_hand_overs",
    [KZ_REACH_LEAD_HAND_OVERS] = "lead_hand_overs",
    [KZ_REACH_LATER_SLICES] = "later_slices",
    [KZ_REACH_REFUSED_CHANGES] = "refused_changes",
    [KZ_REACH_WATCHED_ENTRIES] = "watched_entries",
    [KZ_REACH_RESUMED_WATCHES] = "resumed_watches",
    [KZ_REACH_ORDERED_ENTRIES] = "ordered_entries",
    [KZ_REACH_FULL_LEADERS] = "full_leaders",
    [KZ_REACH_EXHAUSTED_QUOTAS] = "exhausted_quotas",
    [KZ_REACH_POOL_REJECTIONS] = "pool_rejections",
    [KZ_REACH_ORDERED_DEFERRALS] = "ordered_deferrals",
    [KZ_REACH_FAILED_HAND_OVERS] = "failed_hand_overs",
    [KZ_REACH_MET_PRECONDITIONS] = "met_preconditions",
    [KZ_REACH_FAILED_PRECONDITIONS] = "failed_preconditions",
    [KZ_REACH_RACED_GRANTS] = "raced_grants",
    [KZ_REACH_RACED_TRANSFERS] = "raced_transfers",
};

void kz_reach_count(enum kz_reach event)
{
    kz_verdict->reached[event]++;
}

static void count_failed_hand_over(const struct kz_core *core)
{
    static bool was_handing_over[KZ_SIM_NODES_MAX + 1]; /* Each run has a process of its own. */
    bool leads = core->phase == KZ_RUNNING && core->role == KZ_LEADER;
    bool is_handing_over = leads && kz_driver_successor(core->driver) != 0;

    if (leads && !is_handing_over && was_handing_over[core->options.id])
        kz_reach_count(KZ_REACH_FAILED_HAND_OVERS);
    was_handing_over[core->options.id] = is_handing_over;
}

void kz_reach_count_step(const struct kz_core *core)
{
    const struct kz_inflight *inflight = &core->inflight;
    if (core->busy_count > 0 && kz_inflight_count(inflight) >= core->options.pending_max)
        kz_reach_count(KZ_REACH_FULL_LEADERS);
    if (inflight->first_deferred[KZ_LANE_DEPENDENT] != NULL &&
        inflight->first_deferred[KZ_LANE_DEPENDENT]->submitted.command.is_ordered)
        kz_reach_count(KZ_REACH_ORDERED_DEFERRALS);
    count_failed_hand_over(core);
    for (uint32_t i = 0; i < core->log_event_count; i++) {
        const char *text = core->log_events[i].text;
        if (strstr(text, "leader_hands_over") != text) continue;
        if (strstr(text, "disk is slow") != NULL) kz_reach_count(KZ_REACH_SLOW_HAND_OVERS);
        if (strstr(text, "lead = ") != NULL) kz_reach_count(KZ_REACH_LEAD_HAND_OVERS);
    }
}

void kz_reach_print(const uint64_t counts[static KZ_REACH_END])
{
    printf("reached:");
    for (int event = 0; event < KZ_REACH_END; event++)
        printf(" %s=%" PRIu64, names[event], counts[event]);
    printf("\n");
}
