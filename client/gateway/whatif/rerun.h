/* SPDX-License-Identifier: Apache-2.0 */
/* A rerun of a territory's history with different settings. The state machine receives the real
 * entries of staff and families, with two exceptions: clock entries are generated from the new
 * settings, and families' responses to calls and referrals come from family_model.h. */
#ifndef KZ_WHATIF_RERUN_H
#define KZ_WHATIF_RERUN_H

#include "client/gateway/whatif/family_model.h"
#include "client/gateway/whatif/place_tally.h"

struct kz_rerun {
    struct kz_machine *machine;
    struct kz_timelines *timelines;
    struct kz_renumbering numbers;
    struct kz_family_model families;
    struct kz_tally tally;
    int64_t next_due; /* The time at which the next clock entry is due. */
    int64_t last;     /* The time of the last entry from the real ledger. */
};

/* Starts a rerun from MACHINE, which has the state at the start of TIMELINES, and applies POLICY,
 * in which every setting must be specified. The arguments must outlive RERUN. Returns the result
 * that the rules give the policy. Unless it is KZ_RESULT_OK, the rerun has not started and needs no
 * cleanup. */
enum kz_result kz_rerun_begin(struct kz_rerun *rerun, struct kz_machine *machine,
                              struct kz_timelines *timelines,
                              const struct kz_policy_fields *policy);

/* Feeds the next ENTRY of the real ledger to the rerun. INDEX is its index in the real ledger. */
void kz_rerun_take(struct kz_rerun *rerun, uint64_t index, const struct kz_entry *entry);

void kz_rerun_finish(struct kz_rerun *rerun);

#endif
