/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/whatif/child_timelines.h"

#include "statemachine/base/assert.h"

#include <stdlib.h>

static void add(struct kz_timelines *lives, struct kz_timeline_event event)
{
    if (lives->count == lives->capacity) {
        lives->capacity = lives->capacity == 0 ? 1024 : 2 * lives->capacity;
        lives->events = realloc(lives->events, lives->capacity * sizeof *lives->events);
        KZ_ASSERT(lives->events != NULL);
    }
    lives->events[lives->count++] = event;
}

void kz_timelines_take(struct kz_timelines *lives, const struct kz_machine *machine,
                       const struct kz_entry *entry)
{
    uint32_t cursor = 0;
    struct kz_machine_change change;
    struct kz_application_view view;

    lives->end = entry->time;
    while (kz_machine_next_change(machine, &cursor, &change)) {
        bool is_new = change.before.queue.territory == 0;
        if (change.after.queue.territory != lives->territory) continue;
        if (is_new || change.before.state == change.after.state) continue;
        (void)kz_machine_application(machine, change.application, &view);
        add(lives, (struct kz_timeline_event){.application = (uint32_t)change.application,
                                              .index = (uint32_t)kz_machine_applied(machine),
                                              .time = entry->time,
                                              .kindergarten = view.kindergarten,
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

void kz_timelines_sort(struct kz_timelines *lives)
{
    if (lives->count > 0) qsort(lives->events, lives->count, sizeof *lives->events, compare);
}

struct kz_timeline_event *kz_timelines_find(const struct kz_timelines *lives, uint64_t application,
                                            uint64_t index)
{
    const struct kz_timeline_event key = {.application = (uint32_t)application,
                                          .index = (uint32_t)index};
    uint32_t low = 0;
    uint32_t high = lives->count;

    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (compare(&lives->events[middle], &key) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    if (low == lives->count || lives->events[low].application != application) return NULL;
    return &lives->events[low];
}

struct kz_timeline_event *kz_timelines_next(const struct kz_timelines *lives,
                                            struct kz_timeline_event *event)
{
    struct kz_timeline_event *next = event + 1;
    bool is_its = next < lives->events + lives->count && next->application == event->application;
    return is_its ? next : NULL;
}

void kz_timelines_finish(struct kz_timelines *lives)
{
    free(lives->events);
}
