/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the state machine which scheduled entries (`publish`, `morning`, `grant` and `transfer`)
 * are due. It asks only if all of these conditions hold:
 * - An entry of this leader's own term has been applied.
 * - No earlier scheduled entry is in flight, and the pause after the last batch is over.
 * - The next due time has come, or an applied entry may have made a scheduled entry due.
 * - No `morning` or `publish` is due, or no step of the clock is held. */
#include "node/core/ledger/scheduled_entries.h"

#include "log/merkle/sha256.h"
#include "node/core/ledger/timestamps.h"
#include "node/core/limits.h"
#include "node/core/peers/round_trip.h"
#include "node/core/state.h"
#include "statemachine/base/infallible_allocation.h"

#include <string.h>

#define REFUSED_WAIT_MS 1000 /* The wait after a batch in which no entry was accepted. */

static bool in_flight(const struct kz_core *core)
{
    return core->scheduled.last_index > core->applied;
}

static bool is_paced(const struct kz_core *core)
{
    return core->now_ms < core->scheduled.paced_until_ms;
}

static uint32_t batch_count_max(struct kz_core *core)
{
    uint64_t count = (uint64_t)KZ_SCHEDULED_PER_MS * kz_round_trip_to_quorum(core);
    uint32_t count_min = is_paced(core) ? KZ_SCHEDULED_BATCH_MIN / 2 : KZ_SCHEDULED_BATCH_MIN;
    if (count < count_min) return count_min;
    return count < KZ_SCHEDULED_BATCH_MAX ? (uint32_t)count : KZ_SCHEDULED_BATCH_MAX;
}

/* Gives a `transfer` ENTRY an unpredictable request id, which the rules ignore (R29). Leaf hashes
 * are public. Without this salt, anybody could hash guesses of the members until one matches. */
static void salt(const struct kz_core *core, struct kz_entry *entry)
{
    const uint64_t input[] = {core->machine_seed, (uint64_t)entry->time,
                              entry->transfer.application};
    uint8_t hash[KZ_SHA256_SIZE];

    kz_sha256(input, sizeof(input), hash);
    memcpy(entry->request, hash, KZ_ID_SIZE);
}

uint32_t kz_scheduled_entries_due(struct kz_core *core, int64_t time)
{
    struct kz_scheduled_entries *schedule = &core->scheduled;
    if (in_flight(core) || core->now_ms < schedule->not_before_ms) return 0;
    if (!schedule->may_be_due && time < schedule->next_due) return 0;
    /* A held step may be true, as after a pause of the machine. A `morning` or `publish` with the
     * held time would hide that outage (R55, R62). No timer is set, so that these entries precede
     * the first command after the hold. Grants follow them, and therefore wait too. */
    if (kz_machine_next_due(core->machine, time) == time && kz_timestamps_is_step_held(core))
        return 0;

    if (schedule->entries == NULL)
        schedule->entries = kz_alloc_resize(NULL, KZ_SCHEDULED_BATCH_MAX * sizeof(struct kz_entry));
    if (schedule->paced_until_ms == 0)
        schedule->paced_until_ms = core->now_ms + KZ_SCHEDULED_PACED_MS;
    uint32_t due = kz_machine_due(core->machine, time, schedule->entries, batch_count_max(core));
    for (uint32_t i = 0; i < due; i++)
        if (schedule->entries[i].type == KZ_TRANSFER) salt(core, &schedule->entries[i]);
    schedule->may_be_due = due > 0;
    schedule->begun_ms = core->now_ms;
    if (due == 0) schedule->paced_until_ms = 0;
    schedule->may_continue = kz_driver_last_index(core->driver) > core->applied;
    schedule->next_due = kz_machine_next_due(core->machine, time);
    return due;
}

static bool sets_hours(enum kz_entry_type type)
{
    return type == KZ_TERRITORY || type == KZ_POLICY;
}

void kz_scheduled_entries_appended(struct kz_core *core, uint64_t index, enum kz_entry_type type)
{
    if (sets_hours(type)) core->scheduled.hours_index = index;
}

bool kz_scheduled_entries_is_idle(const struct kz_core *core)
{
    return !in_flight(core) && !core->scheduled.may_be_due;
}

/* Returns the pause after the batch that has just been applied. The round trip to a distant quorum
 * is no work, and leaves the mirrors idle as a pause does, so it is subtracted twice. */
static uint64_t pause_after_batch_ms(struct kz_core *core)
{
    struct kz_entry next;
    uint64_t batch_ms = core->now_ms - core->scheduled.begun_ms;
    uint64_t trip_ms = kz_round_trip_to_quorum(core);
    if (trip_ms > 0) trip_ms--; /* The measurement gives at least 1 ms. */
    if (!is_paced(core) || batch_ms <= 2 * trip_ms) return 0;
    if (kz_machine_due(core->machine, kz_machine_time(core->machine), &next, 1) == 0) return 0;

    uint64_t pause_ms = batch_ms - 2 * trip_ms;
    return pause_ms < KZ_SCHEDULED_PAUSE_MS_MAX ? pause_ms : KZ_SCHEDULED_PAUSE_MS_MAX;
}

void kz_scheduled_entries_applied(struct kz_core *core, uint64_t index, enum kz_entry_type type,
                                  enum kz_result result)
{
    struct kz_scheduled_entries *schedule = &core->scheduled;
    /* Changed settings or a scheduled entry can make another entry due. So can any entry that
     * makes a `grant` or a `transfer` possible, because these have no fixed hour. */
    schedule->may_be_due |=
        sets_hours(type) || kz_type_is_clock(type) || kz_machine_is_calling(core->machine);
    if (!kz_type_is_clock(type)) return;

    schedule->may_continue |= result == KZ_RESULT_OK;
    if (index != schedule->last_index) return;
    schedule->not_before_ms =
        core->now_ms + (schedule->may_continue ? pause_after_batch_ms(core) : REFUSED_WAIT_MS);
}
