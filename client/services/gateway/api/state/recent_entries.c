/* SPDX-License-Identifier: Apache-2.0 */
/* A ring buffer of entry summaries, which falls back to the ledger on disk for older entries. */
#include "client/services/gateway/api/state/recent_entries.h"

#include "client/services/gateway/api/services/population_register.h"
#include "statemachine/base/allocator.h"

#include <stdlib.h>
#include <string.h>

#define SLOTS     16384
#define READ_SIZE 65536 /* The most bytes of records in one read. */

struct kz_recent {
    struct kz_entry_summary
        slots[SLOTS]; /* The ring buffer. An entry's slot is its index modulo SLOTS. */
};

struct kz_recent *kz_recent_create(void)
{
    return kz_allocator_system.allocate(NULL, sizeof(struct kz_recent));
}

void kz_recent_destroy(struct kz_recent *recent)
{
    free(recent);
}

/* Returns the ID of the application that ENTRY concerns, or 0 if there is none. An entry that
 * replaces a family's secret code (KZ_SECRET) also yields 0. The result is published, and the
 * public must not learn which family got a new code. */
static uint64_t application_of(const struct kz_entry *entry, uint64_t index)
{
    if (entry->type == KZ_APPLICATION) return index;
    return entry->type == KZ_SECRET ? 0 : kz_record_application(entry);
}

/* Returns the territory that ENTRY or its kindergarten names, or 0 if there is none. */
static uint32_t territory_of(const struct kz_machine *machine, const struct kz_entry *entry)
{
    switch (entry->type) {
    case KZ_VACANCY:
    case KZ_RETRACT: return kz_machine_territory_of(machine, entry);
    case KZ_TERRITORY: return entry->territory.territory;
    case KZ_POLICY: return entry->policy.territory;
    case KZ_KINDERGARTEN: return entry->kindergarten.territory;
    case KZ_APPLICATION: return entry->application.territory;
    case KZ_LOCAL_CALENDAR: return entry->local_calendar.territory;
    case KZ_DETAILS: return entry->details.territory;
    case KZ_PUBLISH:
    case KZ_MORNING: return entry->clock.territory;
    default: return 0;
    }
}

static struct kz_entry_summary summarize(const struct kz_machine *machine, uint64_t index,
                                         const struct kz_entry *entry, uint8_t result)
{
    struct kz_application_view application;
    struct kz_entry_summary summary = {
        .index = index,
        .time = entry->time,
        .application = application_of(entry, index),
        .queue = {.territory = territory_of(machine, entry)},
        .type = (uint8_t)entry->type,
        .result = result,
        .is_signed = entry->signature.key_size > 0,
        .has_population_marker =
            entry->type == KZ_APPLICATION &&
            memcmp(entry->application.evidence, KZ_POPULATION_MARKER, KZ_ID_SIZE) == 0,
        .has_applied_at = entry->type == KZ_APPLICATION && entry->application.has_applied_at,
        .actor = entry->actor,
    };

    memcpy(summary.request, entry->request, KZ_ID_SIZE);
    if (entry->type == KZ_APPLICATION)
        memcpy(summary.evidence, entry->application.evidence, KZ_ID_SIZE);
    if (summary.application == 0) return summary;
    if (kz_machine_application(machine, summary.application, &application)) {
        summary.queue = application.queue;
    } else {
        summary.application = 0; /* The entry was refused, so no such application exists. */
    }
    return summary;
}

void kz_recent_add(struct kz_recent *recent, const struct kz_machine *machine,
                   const struct kz_mirror_entry *entry)
{
    recent->slots[entry->index % SLOTS] =
        summarize(machine, entry->index, entry->entry, (uint8_t)entry->result);
}

/* Reads summaries from the ledger on disk. Only a client that was disconnected, a late retry and
 * some requests of staff need entries that are no longer in memory. */
static uint32_t read_stored(struct kz_mirror *mirror, uint64_t first, struct kz_entry_summary *out,
                            uint32_t capacity)
{
    struct kz_log *log = kz_mirror_log(mirror);
    const struct kz_machine *machine = kz_mirror_machine(mirror);
    struct kz_batch *batch = NULL;
    struct kz_error error;
    uint64_t stored = kz_mirror_stored(mirror);

    if (first > stored) return 0;
    if (capacity > stored - first + 1) capacity = (uint32_t)(stored - first + 1);
    if (kz_log_read(log, first, capacity, READ_SIZE, &batch, &error) != KZ_OK) {
        kz_mirror_note_disk_error(mirror, &error);
        return 0;
    }
    uint8_t *results = kz_allocator_system.allocate(NULL, batch->count);
    uint32_t count = 0;
    if (kz_log_read_results(log, first, batch->count, results, &error) != KZ_OK) {
        kz_mirror_note_disk_error(mirror, &error);
    } else {
        for (; count < batch->count; count++) {
            struct kz_entry entry;
            uint32_t size = 0;
            const uint8_t *record = kz_batch_record(batch, count, &size);
            if (kz_record_decode(record, size, &entry) != KZ_OK) break;
            out[count] = summarize(machine, first + count, &entry, results[count]);
        }
    }
    free(results);
    kz_batch_release(batch);
    return count;
}

uint32_t kz_recent_read(const struct kz_recent *recent, struct kz_mirror *mirror, uint64_t first,
                        struct kz_entry_summary *out, uint32_t capacity)
{
    uint32_t count = 0;

    while (count < capacity) {
        const struct kz_entry_summary *summary = &recent->slots[(first + count) % SLOTS];
        if (summary->index != first + count) break;
        out[count++] = *summary;
    }
    if (count > 0 || first > kz_mirror_applied(mirror)) return count;
    return read_stored(mirror, first, out, capacity);
}
