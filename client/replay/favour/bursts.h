/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the entries by which a portal set several families aside at once.
 *
 * A portal's entry is normally a family's own decision, so it is only remembered, as a step. When a
 * place first goes past the family, the step is compared with the others that this offer goes past.
 * Steps that are too close in time to be a coincidence become changes, with the portal as their
 * author. The others are forgotten. */
#ifndef KZ_FAVOUR_BURSTS_H
#define KZ_FAVOUR_BURSTS_H

#include "client/replay/favour/distribution.h"

/* Remembers ACT, a portal's entry that MACHINE will accept next, if it is a step. */
void kz_bursts_take(struct kz_change_log *log, const struct kz_machine *machine,
                    const struct kz_act *act);

/* Examines the steps that the real world of DISTRIBUTION goes past. */
void kz_bursts_examine(struct kz_change_log *log, struct kz_distribution *distribution);

/* Notes that the referral of APPLICATION has ended. Unless IS_ENROLLED, the place was given up. */
void kz_bursts_end_referral(struct kz_change_log *log, uint32_t application, bool is_enrolled);

/* Decides which steps are a burst without the claims that have been kept. */
void kz_bursts_conclude(struct kz_change_log *log);

#endif
