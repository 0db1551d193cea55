/* SPDX-License-Identifier: Apache-2.0 */
/* A rerun of a territory's history with different settings. The state machine receives the entries
 * of the real ledger, with two exceptions. The scheduled entries that the leader appends are
 * generated from the new settings, and only for this territory. Families' responses to offered
 * places come from the model in family_model.h. */
#ifndef KZ_WHATIF_RERUN_H
#define KZ_WHATIF_RERUN_H

#include "client/services/gateway/whatif/family_model.h"
#include "client/services/gateway/whatif/place_statistics.h"

struct kz_rerun {
    struct kz_machine *machine;
    struct kz_timelines *timelines;
    bool is_unprotected; /* True if the simulated settings unset `protect_deadlines`. */
    struct kz_renumbering numbers;
    struct kz_family_model families;
    struct kz_place_statistics tally;
    /* The time at which the simulation must append its next scheduled entry, such as the evening's
     * publication of free places. */
    int64_t next_due;
    int64_t last_real_time; /* The time of the most recent real ledger entry that was passed to the
                               rerun. */
};

/* Starts to rerun a territory's history with the settings in POLICY, which must specify every
 * setting. TIMELINES holds what each family really did, and MACHINE must hold the state from just
 * before those events. All arguments must outlive RERUN.
 *
 * Returns KZ_RESULT_OK, or the reason why the queue rules refuse the settings. After a refusal,
 * RERUN needs no cleanup.
 */
enum kz_result kz_rerun_begin(struct kz_rerun *rerun, struct kz_machine *machine,
                              struct kz_timelines *timelines,
                              const struct kz_policy_fields *policy);

/* Feeds the next ENTRY of the real ledger to the rerun. INDEX is its index in the real ledger. */
void kz_rerun_take(struct kz_rerun *rerun, uint64_t index, const struct kz_entry *entry);

void kz_rerun_finish(struct kz_rerun *rerun);

#endif
