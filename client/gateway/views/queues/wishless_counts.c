/* SPDX-License-Identifier: Apache-2.0 */
/* Updates the count of applications without wishes by looking up each application that has a new
 * step. Every change of an application's state, queue or wishes has a step. */
#include "client/gateway/views/queues/wishless_counts.h"

#include "client/gateway/views/base/queue_map.h"
#include "client/replay/explain/application_map.h"
#include "statemachine/base/allocator.h"

#include <stdlib.h>

struct wishless_queue {
    struct kz_queue_id id;
    uint32_t step_count; /* The number of steps that `count` reflects. */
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

static bool is_same(struct kz_queue_id a, struct kz_queue_id b)
{
    return a.territory == b.territory && a.birth_year == b.birth_year && a.kind == b.kind;
}

static void recount(struct wishless_queue *queue, const struct kz_machine *machine, uint32_t number)
{
    struct kz_application_view application;
    uint32_t was = kz_application_map_get(&queue->counted, number);
    uint32_t is = kz_machine_application(machine, number, &application) &&
                  is_same(application.queue, queue->id) && application.wishes[0] == 0 &&
                  (application.state == KZ_WAITING || application.state == KZ_RESTING);

    if (is == was) return;
    kz_application_map_set(&queue->counted, number, is);
    queue->count = queue->count + is - was;
}

uint32_t kz_wishless_counts_get(struct kz_wishless_counts *counts, const struct kz_machine *machine,
                                struct kz_queue_id id)
{
    struct kz_queue_history history = kz_change_index_history(counts->changes, id);
    struct wishless_queue *queue = kz_queue_map_find_or_add(&counts->queues, id);

    for (uint32_t i = queue->step_count; i < history.count; i++) {
        const struct kz_step *step = kz_queue_history_at(history, i);
        /* The first call sees every application arrive, so it can skip all other steps. */
        bool is_needed = queue->step_count > 0 || step->state_before == KZ_NOT_HERE;
        if (is_needed && step->application != 0) recount(queue, machine, step->application);
    }
    queue->step_count = history.count;
    return queue->count;
}
