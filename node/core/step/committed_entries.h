/* SPDX-License-Identifier: Apache-2.0 */
/* The part of a step that applies committed entries to the state machine. */
#ifndef KZ_STEP_COMMITTED_ENTRIES_H
#define KZ_STEP_COMMITTED_ENTRIES_H

#include "node/core/core.h"

/* Applies committed entries, up to the limit for one step, and responds to the clients that wait
 * for them. */
void kz_committed_run(struct kz_core *core);

#endif
