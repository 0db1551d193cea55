/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the machine what the clock makes due, when three things hold: an entry of this leader's own
 * term is applied; no earlier clock-driven entry is in flight; something may have changed. */
#include "node/core/ledger/scheduled_entries.h"

#include "node/core/state.h"
#include "statemachine/base/memory.h"

#define DUE_MAX         4096 /* entries at once */
#define REFUSED_WAIT_MS 1000 /* after a batch of which nothing was accepted */

static bool in_flight(const struct kz_core *core)
{
    return core->clockwork.last_index > core->applied;
}

uint32_t kz_scheduled_entries_due(struct kz_core *core, int64_t time)
{
    struct kz_scheduled_entries *clockwork = &core->clockwork;
    if (in_flight(core) || core->now_ms < clockwork->not_before_ms) return 0;
    if (!clockwork->look && time < clockwork->next_due) return 0;

    if (clockwork->entries == NULL)
        clockwork->entries = kz_memory_resize(NULL, DUE_MAX * sizeof(clockwork->entries[0]));
    uint32_t due = kz_machine_due(core->machine, time, clockwork->entries, DUE_MAX);
    clockwork->look = due > 0;
    clockwork->accepted = false;
    clockwork->next_due = kz_machine_next_due(core->machine, time);
    return due;
}

bool kz_scheduled_entries_rests(const struct kz_core *core)
{
    return !in_flight(core) && !core->clockwork.look;
}

void kz_scheduled_entries_applied(struct kz_core *core, uint64_t index, enum kz_entry_type type,
                                  enum kz_result result)
{
    struct kz_scheduled_entries *clockwork = &core->clockwork;
    clockwork->look |= type == KZ_TERRITORY || type == KZ_POLICY || kz_type_is_clock(type) ||
                       kz_machine_is_calling(core->machine); /* by wishes, at any hour */
    if (!kz_type_is_clock(type)) return;

    clockwork->accepted |= result == KZ_RESULT_OK;
    if (index == clockwork->last_index && !clockwork->accepted)
        clockwork->not_before_ms = core->now_ms + REFUSED_WAIT_MS;
}
