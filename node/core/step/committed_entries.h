/* SPDX-License-Identifier: Apache-2.0 */
/* Committed entries. */
#ifndef KZ_STEP_COMMITTED_ENTRIES_H
#define KZ_STEP_COMMITTED_ENTRIES_H

#include "node/core/core.h"

/* Applies what is committed, and answers who waits for it. */
void kz_committed_run(struct kz_core *core);

#endif
