/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/api/recent_entries.h"

#include "statemachine/base/allocator.h"

#include <stdlib.h>

#define PLACES    16384
#define READ_SIZE 65536 /* of records, in one piece */

struct kz_recent {
    struct kz_told places[PLACES]; /* an entry's is its index modulo PLACES */
};

struct kz_recent *kz_recent_create(void)
{
    return kz_allocator_system.allocate(NULL, sizeof(struct kz_recent));
}

void kz_recent_destroy(struct kz_recent *recent)
{
    free(recent);
}

/* Returns: the application that ENTRY is about; 0 for none. That a family got a new code is nobody
 * else's business. */
static uint64_t application_of(const struct kz_entry *entry, uint64_t index)
{
    if (entry->type == KZ_APPLICATION) return index;
    return entry->type == KZ_SECRET ? 0 : kz_record_application(entry);
}

/* Returns: the territory that ENTRY names; 0 for none. */
static uint32_t territory_of(const struct kz_entry *entry)
{
    switch (entry->type) {
    case KZ_TERRITORY: return entry->territory.territory;
    case KZ_POLICY: return entry->policy.territory;
    case KZ_KINDERGARTEN: return entry->kindergarten.territory;
    case KZ_APPLICATION: return entry->application.territory;
    case KZ_PUBLISH:
    case KZ_MORNING: return entry->clock.territory;
    default: return 0;
    }
}

static struct kz_told tell(const struct kz_machine *machine, uint64_t index,
                           const struct kz_entry *entry, uint8_t result)
{
    struct kz_application_view application;
    struct kz_told told = {
        .index = index,
        .time = entry->time,
        .application = application_of(entry, index),
        .queue = {.territory = territory_of(entry)},
        .type = (uint8_t)entry->type,
        .result = result,
    };

    if (told.application == 0) return told;
    if (kz_machine_application(machine, told.application, &application)) {
        told.queue = application.queue;
    } else {
        told.application = 0; /* it was refused */
    }
    return told;
}

void kz_recent_take(struct kz_recent *recent, const struct kz_machine *machine,
                    const struct kz_mirror_entry *entry)
{
    recent->places[entry->index % PLACES] =
        tell(machine, entry->index, entry->entry, (uint8_t)entry->result);
}

/* Reads entries that are not in memory. A listener that was away asks for them, so they are few. */
static uint32_t read_stored(struct kz_mirror *follower, uint64_t first, struct kz_told *out,
                            uint32_t capacity)
{
    struct kz_log *log = kz_mirror_log(follower);
    const struct kz_machine *machine = kz_mirror_machine(follower);
    struct kz_batch *batch = NULL;
    struct kz_error error;
    uint64_t stored = kz_mirror_stored(follower);

    if (first > stored) return 0;
    if (capacity > stored - first + 1) capacity = (uint32_t)(stored - first + 1);
    if (kz_log_read(log, first, capacity, READ_SIZE, &batch, &error) != KZ_OK) {
        kz_mirror_note_disk_error(follower, &error);
        return 0;
    }
    uint8_t *results = kz_allocator_system.allocate(NULL, batch->count);
    uint32_t count = 0;
    if (kz_log_read_results(log, first, batch->count, results, &error) != KZ_OK) {
        kz_mirror_note_disk_error(follower, &error);
    } else {
        for (; count < batch->count; count++) {
            struct kz_entry entry;
            uint32_t size = 0;
            const uint8_t *record = kz_batch_record(batch, count, &size);
            if (kz_record_decode(record, size, &entry) != KZ_OK) break;
            out[count] = tell(machine, first + count, &entry, results[count]);
        }
    }
    free(results);
    kz_batch_release(batch);
    return count;
}

uint32_t kz_recent_read(const struct kz_recent *recent, struct kz_mirror *follower, uint64_t first,
                        struct kz_told *out, uint32_t capacity)
{
    uint32_t count = 0;

    while (count < capacity) {
        const struct kz_told *told = &recent->places[(first + count) % PLACES];
        if (told->index != first + count) break;
        out[count++] = *told;
    }
    if (count > 0 || first > kz_mirror_applied(follower)) return count;
    return read_stored(follower, first, out, capacity);
}
