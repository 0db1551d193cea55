/* SPDX-License-Identifier: Apache-2.0 */
/* Returns the ledger's last index, commit index and terms. While Raft runs, they come from the Raft
 * driver. Before that, they come from the values that were read from the disk at startup. */
#include "node/core/ledger/extent.h"

#include "node/core/raft/driver.h"
#include "node/core/state.h"

uint64_t kz_extent_last(const struct kz_core *core)
{
    return core->phase == KZ_RUNNING ? kz_driver_last_index(core->driver)
                                     : core->options.ledger.last_index;
}

uint64_t kz_extent_committed(const struct kz_core *core)
{
    if (core->phase == KZ_RUNNING) return kz_driver_committed(core->driver);
    return core->options.ledger.applied;
}

uint64_t kz_extent_term_at(const struct kz_core *core, uint64_t index)
{
    if (core->phase == KZ_RUNNING) return kz_driver_term_at(core->driver, index);
    const struct kz_core_ledger *ledger = &core->options.ledger;
    return index > ledger->last_index ? 0 : kz_terms_find(ledger->runs, ledger->run_count, index);
}
