/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that the simulator's clients send in the mode `renewals`. Few children are enrolled,
 * so referrals lapse and are renewed (R56), unless a correction cancels them first (R57). The
 * simulator's faults provide the outages (R55). */
#ifndef KZ_TEST_RENEWALS_H
#define KZ_TEST_RENEWALS_H

#include "tests/simulation/sim.h"

/* Has the same contract as kz_draw_mover_command(). */
uint32_t kz_draw_renewal_command(struct kz_sim *sim, uint64_t application,
                                 const struct kz_policy_fields *policy, struct kz_entry *entry);

#endif
