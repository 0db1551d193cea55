/* SPDX-License-Identifier: Apache-2.0 */
/* The what-if simulation. It estimates what different settings would have done in a territory's
 * recent months (docs/reference/rules.md, R11). */
#ifndef KZ_WHATIF_SIMULATION_H
#define KZ_WHATIF_SIMULATION_H

#include "log/log.h"
#include "statemachine/rules/machine.h"

#define KZ_WHATIF_DAYS 183 /* The maximum number of days that are simulated. */
/* The minimum number of days. A shorter history gives no meaningful result. */
#define KZ_WHATIF_DAYS_MIN 28
/* The maximum number of entries that are replayed, counted over all territories. The period is
 * shortened to fit. */
#define KZ_WHATIF_ENTRIES 3000000

struct kz_whatif_results {
    /* `by_turn` counts the kindergarten places that were given to families in queue order.
     * `by_speed` counts those that were open to all families and went to the fastest one. */
    uint64_t by_turn;
    uint64_t by_speed;
    /* The number of places that were given to a child who then did not enrol. */
    uint64_t returned;
    /* The median number of days that a kindergarten place was vacant, or -1 if there were no
     * places. */
    int32_t median_vacant_days;
    /* The 90th percentile of the days that a place was vacant, or -1 if there were no places. */
    int32_t p90_vacant_days;
    uint32_t left; /* The number of kindergarten places that are vacant at the end of the period. */
};

struct kz_whatif {
    /* The first and the last day of the period, as local dates of the territory. */
    int32_t first_day;
    int32_t last_day;
    struct kz_whatif_results was; /* The real results, according to the ledger. */
    /* The results with the simulated settings, under the assumptions in family_model.h. */
    struct kz_whatif_results with;
};

/* Simulates POLICY on the ledger LOG, which is stored in the directory DATA. POLICY must specify
 * its territory and every setting. This takes a few seconds for a large territory, and aborts the
 * process if memory runs out.
 * Errors: KZ_NOT_FOUND (the territory's history is too short), KZ_USAGE (the rules refuse POLICY),
 * and those of kz_history_state_open(). */
enum kz_status kz_whatif_run(const char *data, struct kz_log *log,
                             const struct kz_policy_fields *policy, struct kz_whatif *out_whatif,
                             struct kz_error *error);

#endif
