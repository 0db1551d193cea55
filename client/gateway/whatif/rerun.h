/* SPDX-License-Identifier: Apache-2.0 */
/* A town's months once more, with other settings. The rules get the same entries of staff and
 * families; what the clock does follows from the settings, and what families answer from
 * family_model.h. */
#ifndef KZ_WHATIF_RERUN_H
#define KZ_WHATIF_RERUN_H

#include "client/gateway/whatif/family_model.h"
#include "client/gateway/whatif/place_tally.h"

struct kz_rerun {
    struct kz_machine *machine;
    struct kz_timelines *lives;
    struct kz_renumbering numbers;
    struct kz_family_model families;
    struct kz_tally tally;
    int64_t next_due; /* when the clock acts next */
    int64_t last;     /* time of the last entry of the town's own ledger */
};

/* Begins with MACHINE, the state before the months of LIVES, and sets POLICY, which has all
 * settings. All of them outlive AGAIN. Returns: what the rules say to the policy; if that is not
 * `ok`, nothing has begun. */
enum kz_result kz_rerun_begin(struct kz_rerun *again, struct kz_machine *machine,
                              struct kz_timelines *lives, const struct kz_policy_fields *policy);

/* Takes the next ENTRY of the town's own ledger, whose index there is INDEX. */
void kz_rerun_take(struct kz_rerun *again, uint64_t index, const struct kz_entry *entry);

void kz_rerun_finish(struct kz_rerun *again);

#endif
