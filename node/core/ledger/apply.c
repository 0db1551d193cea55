/* SPDX-License-Identifier: Apache-2.0 */
/* Applies entries to the state machine, and halts the node at an entry that cannot be applied.
 *
 * Invariant: entries are applied in order, and only if they are committed and stored on this
 * node.
 */
#include "node/core/ledger/apply.h"

#include "node/core/diagnostics.h"
#include "node/core/ledger/digest_and_version_agreement.h"
#include "node/core/ledger/membership_events.h"
#include "node/core/peers/membership_view.h"
#include "node/core/state.h"

static void halt_at(struct kz_core *core, uint64_t index, enum kz_status status)
{
    if (status == KZ_NEWER) {
        kz_core_halt(
            core, status,
            "entry %llu of the ledger needs a newer version than this program, which supports "
            "rules %u: install the kezekd that the other nodes run, and start it on this directory",
            (unsigned long long)index, kz_rules_known());
        return;
    }
    kz_core_halt(core, status,
                 "entry %llu of the ledger cannot be applied (%s): run kezek-audit "
                 "verify on this node's directory",
                 (unsigned long long)index, kz_status_text(status));
}

uint32_t kz_apply_decode(struct kz_core *core, const struct kz_batch *batch, uint32_t from,
                         uint32_t to, struct kz_entry out_entries[static KZ_DECODE_AHEAD])
{
    uint32_t count = to - from < KZ_DECODE_AHEAD ? to - from : KZ_DECODE_AHEAD;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t size;
        const uint8_t *record = kz_batch_record(batch, from + i, &size);
        enum kz_status status = kz_record_decode(record, size, &out_entries[i]);
        if (status == KZ_OK) continue;
        halt_at(core, batch->first_index + from + i, status);
        return 0;
    }
    kz_machine_prefetch(core->machine, out_entries, count);
    return count;
}

bool kz_apply_entry(struct kz_core *core, uint64_t index, uint64_t term,
                    const struct kz_entry *entry, struct kz_outcome *out_outcome)
{
    enum kz_status status = kz_machine_apply(core->machine, index, entry, out_outcome);
    if (status != KZ_OK) {
        halt_at(core, index, status);
        return false;
    }
    core->applied = index;
    core->applied_term = term;
    core->applied_record = kz_hash128(entry->record, entry->record_size);
    if (entry->type == KZ_ACTOR) core->actors_index = index;
    if (entry->type == KZ_MEMBERSHIP) {
        kz_membership_events_log(core, index, entry);
        kz_members_on_applied(core, index, &entry->membership);
    }
    return kz_agreement_applied(core, index, entry, out_outcome->result);
}
