/* SPDX-License-Identifier: Apache-2.0 */
/* The invariants that relate the core's parts to each other. They are asserted after each step, in
 * every build. They concern only this node's own bookkeeping, so a violation stops one node. */
#ifndef KZ_STEP_INVARIANTS_H
#define KZ_STEP_INVARIANTS_H

#include "node/core/core.h"

/* The values that never decrease while the process runs, as of the previous step. */
struct kz_invariants {
    struct kz_vote vote;
    uint64_t commit;
    uint64_t applied;
    uint64_t results_stored;
};

/* Checks CORE, which has not halted, and the UPDATE that its step returns. */
void kz_invariants_assert(struct kz_core *core, const struct kz_update *update);

#endif
