/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the state check of a node or a mirror in slices of half a millisecond, with about 1.25 % of
 * a core. A pass begins 10 seconds after the previous one has ended. */
#ifndef KZ_PROCESS_STATE_CHECK_PACE_H
#define KZ_PROCESS_STATE_CHECK_PACE_H

#include "statemachine/rules/state_check.h"

/* Checks one slice of MACHINE. Returns the milliseconds until the next call, or 0 if the state is
 * damaged. */
uint64_t kz_state_check_pace_run(struct kz_machine *machine);

#endif
