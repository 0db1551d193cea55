/* SPDX-License-Identifier: Apache-2.0 */
/* Names and prints the counters of rare events. */
#include "tests/simulation/reach.h"

#include "node/core/state.h"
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
};

void kz_reach_count(enum kz_reach event)
{
    kz_verdict->reached[event]++;
}

void kz_reach_count_logged(const struct kz_core *core)
{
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
