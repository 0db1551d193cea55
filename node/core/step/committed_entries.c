/* SPDX-License-Identifier: Apache-2.0 */
/* Applies committed entries from the tail cache, records their results, and responds to clients. */
#include "node/core/step/committed_entries.h"

#include "node/core/clients/answers.h"
#include "node/core/ledger/apply.h"
#include "node/core/ledger/scheduled_entries.h"
#include "node/core/ledger/storage_requests.h"
#include "node/core/limits.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/uninitialized.h"

/* Applies entry I of BATCH. Returns false if the node halted. */
static bool apply_one(struct kz_core *core, const struct kz_batch *batch, uint32_t i,
                      const struct kz_entry *entry)
{
    uint64_t index = batch->first_index + i;
    uint64_t term = kz_batch_term(batch, i);
    struct kz_outcome outcome;
    if (!kz_apply_entry(core, index, term, entry, &outcome)) return false;

    kz_storage_result(core, index, outcome.result);
    kz_scheduled_entries_applied(core, index, entry->type, outcome.result);
    kz_answers_on_applied(core, index, term, entry, &outcome);
    return true;
}

/* Applies the entries of BATCH from FROM to TO − 1. */
static void apply_run(struct kz_core *core, const struct kz_batch *batch, uint32_t from,
                      uint32_t to)
{
    KZ_UNINITIALIZED struct kz_entry entries[KZ_DECODE_AHEAD];
    while (from < to) {
        uint32_t count = kz_apply_decode(core, batch, from, to, entries);
        if (count == 0) return;
        for (uint32_t i = 0; i < count; i++)
            if (!apply_one(core, batch, from + i, &entries[i])) return;
        from += count;
    }
}

void kz_committed_run(struct kz_core *core)
{
    uint64_t committed = kz_driver_committed(core->driver);

    /* Choose how many entries to apply in this step. The normal limit is KZ_STEP_APPLIED_MAX. A
     * node that is far behind may apply up to KZ_PENDING_MAX, or else entries would arrive faster
     * than it applies them and pile up in memory. It still needs a limit, because it responds to
     * the leader only at the end of a step. */
    uint64_t until = core->applied + KZ_STEP_APPLIED_MAX;
    if (committed > until + KZ_PENDING_MAX) until = committed - KZ_PENDING_MAX;
    if (until > core->applied + KZ_PENDING_MAX) until = core->applied + KZ_PENDING_MAX;
    if (until > committed) until = committed;
    while (core->applied < until && !core->halted) {
        const struct kz_batch *batch = kz_driver_cached(core->driver, core->applied + 1);
        KZ_ASSERT(batch != NULL);
        uint32_t from = (uint32_t)(core->applied + 1 - batch->first_index);
        uint64_t to = until + 1 - batch->first_index;
        apply_run(core, batch, from, to < batch->count ? (uint32_t)to : batch->count);
    }
    kz_driver_applied(core->driver, core->applied);
}
