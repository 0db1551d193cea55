/* SPDX-License-Identifier: Apache-2.0 */
/* What other settings would have done in a town's last months (docs/reference/rules.md, R11). */
#ifndef KZ_WHATIF_SIMULATION_H
#define KZ_WHATIF_SIMULATION_H

#include "log/log.h"
#include "statemachine/rules/machine.h"

#define KZ_WHATIF_DAYS     183     /* that are looked at, at most */
#define KZ_WHATIF_DAYS_MIN 28      /* of fewer nobody should learn anything */
#define KZ_WHATIF_ENTRIES  3000000 /* of all towns, at most; else fewer days */

struct kz_whatif_results {
    uint64_t by_turn; /* places given by a call, or by wishes in the queue's order */
    uint64_t by_speed;
    uint64_t returned; /* of both: the family gave it back, or brought no papers in time */
    int32_t half_days; /* that half of the places stood empty at most; −1: there was none … */
    int32_t most_days; /* … and nine of ten */
    uint32_t left;     /* free at the end */
};

struct kz_whatif {
    int32_t first_day; /* dates of the town */
    int32_t last_day;
    struct kz_whatif_results was;  /* as the ledger says */
    struct kz_whatif_results with; /* the other settings; family_model.h says what is assumed */
};

/* Tries POLICY, which has all settings and the number of its territory, on the ledger LOG of the
 * directory DATA. Some seconds for a large town; without memory it ends the process. Errors:
 * KZ_NOT_FOUND (the town's history is too short), KZ_USAGE (the rules refuse POLICY), and those of
 * kz_history_state_open(). */
enum kz_status kz_whatif_run(const char *data, struct kz_log *log,
                             const struct kz_policy_fields *policy, struct kz_whatif *out_trial,
                             struct kz_error *error);

#endif
