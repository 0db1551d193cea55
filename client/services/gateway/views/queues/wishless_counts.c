/* SPDX-License-Identifier: Apache-2.0 */
/* Updates the count of applications without wishes by looking up each application that has a new
 * step. Every change of an application's state, queue or wishes has a step. */
#include "client/services/gateway/views/queues/wishless_counts.h"

#include "client/replay/explain/application_map.h"
#include "client/replay/explain/entry_queue_changes.h"
#include "client/services/gateway/views/base/queue_map.h"
#include "statemachine/base/allocator.h"

#include <stdlib.h>

#define SLICE_STEPS 2048

struct wishless_queue {
    struct kz_queue_id id;
    uint32_t step_count;         /* The number of steps that `count` reflects. */
    uint32_t initial_step_count; /* The number of steps when the counting began. */
    uint32_t count;
    struct kz_application_map counted; /* The value is 1 for each application in `count`. */
};

struct kz_wishless_counts {
    const struct kz_change_index *changes;
    struct kz_queue_map queues; /* Of struct wishless_queue. */
};

struct kz_wishless_counts *kz_wishless_counts_create(const struct kz_change_index *changes)
{
    struct kz_wishless_counts *counts = kz_allocator_system.allocate(NULL, sizeof *counts);
    counts->changes = changes;
    kz_queue_map_init(&counts->queues, sizeof(struct wishless_queue));
    return counts;
}

static void finish_queue(void *record)
{
    struct wishless_queue *queue = record;
    kz_application_map_finish(&queue->counted);
}

void kz_wishless_counts_destroy(struct kz_wishless_counts *counts)
{
    kz_queue_map_finish(&counts->queues, finish_queue);
    free(counts);
}

static void recount(struct wishless_queue *queue, const struct kz_machine *machine, uint32_t number)
{
    struct kz_application_view application;
    uint32_t was = kz_application_map_get(&queue->counted, number);
    uint32_t is = kz_machine_application(machine, number, &application) &&
                  kz_is_same_queue(application.queue, queue->id) && application.wishes[0] == 0 &&
                  (application.state == KZ_WAITING || application.state == KZ_RESTING);

    if (is == was) return;
    kz_application_map_set(&queue->counted, number, is);
    queue->count = queue->count + is - was;
}

bool kz_wishless_counts_update(struct kz_wishless_counts *counts, const struct kz_machine *machine,
                               uint32_t territory)
{
    struct kz_queue_view view;
    uint32_t read_count = 0;

    for (uint32_t cursor = 0; kz_machine_next_queue(machine, territory, &cursor, &view);) {
        struct kz_queue_history history = kz_change_index_history(counts->changes, view.id);
        struct wishless_queue *queue = kz_queue_map_find_or_add(&counts->queues, view.id);

        if (queue->step_count == 0) queue->initial_step_count = history.count;
        for (; queue->step_count < history.count; queue->step_count++) {
            if (read_count++ == SLICE_STEPS) return false;
            const struct kz_step *step = kz_queue_history_at(history, queue->step_count);
            /* Each application of the initial steps arrives in one, so the others add nothing. */
            bool is_needed =
                queue->step_count >= queue->initial_step_count || step->state_before == KZ_NOT_HERE;
            if (is_needed && step->application != 0) recount(queue, machine, step->application);
        }
    }
    return true;
}

uint32_t kz_wishless_counts_get(struct kz_wishless_counts *counts, struct kz_queue_id id)
{
    const struct wishless_queue *queue = kz_queue_map_find_or_add(&counts->queues, id);
    return queue->count;
}
