/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that the simulator's clients send in the mode `transfers`. They lead to singles,
 * pairs and rings, and end them in every way except by closing a kindergarten. */
#ifndef KZ_TEST_MOVERS_H
#define KZ_TEST_MOVERS_H

#include "tests/simulation/sim.h"

/* Sets the type and the fields of ENTRY to a random command, most often one about APPLICATION.
 * POLICY is the territory's policy. Returns the number of an actor that may write the command. */
uint32_t kz_draw_mover_command(struct kz_sim *sim, uint64_t application,
                               const struct kz_policy_fields *policy, struct kz_entry *entry);

#endif
