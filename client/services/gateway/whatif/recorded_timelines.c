/* SPDX-License-Identifier: Apache-2.0 */
/* The timelines of applications, stored as one sorted array of events. */
#include "client/services/gateway/whatif/recorded_timelines.h"

#include "statemachine/base/binary_search.h"
#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>

static void add(struct kz_timelines *timelines, struct kz_timeline_event event)
{
    timelines->events = kz_alloc_reserve(timelines->events, timelines->count, &timelines->capacity,
                                         sizeof *timelines->events);
    timelines->events[timelines->count++] = event;
}

void kz_timelines_record(struct kz_timelines *timelines, const struct kz_machine *machine,
                         const struct kz_entry *entry)
{
    uint32_t cursor = 0;
    struct kz_machine_change change;

    timelines->end = entry->time;
    while (kz_machine_next_change(machine, &cursor, &change)) {
        bool is_new = change.before.queue.territory == 0;
        if (change.after.queue.territory != timelines->territory) continue;
        if (is_new || change.before.state == change.after.state) continue;
        add(timelines, (struct kz_timeline_event){.application = (uint32_t)change.application,
                                                  .index = (uint32_t)kz_machine_applied(machine),
                                                  .time = entry->time,
                                                  .kindergarten = change.after.kindergarten,
                                                  .type = (uint8_t)entry->type,
                                                  .state = change.after.state});
    }
}

static int compare(const void *a, const void *b)
{
    const struct kz_timeline_event *one = a;
    const struct kz_timeline_event *other = b;
    if (one->application != other->application)
        return one->application < other->application ? -1 : 1;
    return (one->index > other->index) - (one->index < other->index);
}

void kz_timelines_sort(struct kz_timelines *timelines)
{
    if (timelines->count > 0)
        qsort(timelines->events, timelines->count, sizeof *timelines->events, compare);
}

struct kz_timeline_event *kz_timelines_find(const struct kz_timelines *timelines,
                                            uint64_t application, uint64_t index)
{
    const struct kz_timeline_event key = {.application = (uint32_t)application,
                                          .index = (uint32_t)index};
    uint32_t slot =
        KZ_PARTITION_POINT(i, timelines->count, compare(&timelines->events[i], &key) < 0);
    if (slot == timelines->count || timelines->events[slot].application != application) return NULL;
    return &timelines->events[slot];
}

struct kz_timeline_event *kz_timelines_next(const struct kz_timelines *timelines,
                                            struct kz_timeline_event *event)
{
    struct kz_timeline_event *next = event + 1;
    bool is_same_application =
        next < timelines->events + timelines->count && next->application == event->application;
    return is_same_application ? next : NULL;
}

void kz_timelines_finish(struct kz_timelines *timelines)
{
    free(timelines->events);
}
