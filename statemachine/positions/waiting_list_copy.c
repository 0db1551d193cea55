/* SPDX-License-Identifier: Apache-2.0 */
/* Copying of the waiting applications. */
#include "statemachine/positions/waiting_list_copy.h"

#include "statemachine/base/assert.h"

static uint32_t count_waiting(const struct kz_queue_view *view)
{
    return view->owed + view->out_of_turn + view->first_priority + view->general;
}

void kz_waiting_capture(const struct kz_machine *machine, const struct kz_allocator *allocator,
                        struct kz_waiting_copy *out_copy)
{
    struct kz_waiting_copy copy = {.applications_count = kz_machine_waiting(machine)};
    struct kz_queue_view views[KZ_QUEUE_GROUP];
    uint64_t written = 0;

    if (copy.applications_count > 0) {
        copy.queues_size = kz_machine_queue_count(machine);
        copy.queues =
            allocator->allocate(allocator->context, copy.queues_size * sizeof *copy.queues);
        copy.applications = allocator->allocate(allocator->context, copy.applications_count *
                                                                        sizeof *copy.applications);
    }
    for (uint32_t ordinal = 1; ordinal <= copy.queues_size; ordinal += KZ_QUEUE_GROUP) {
        uint32_t count =
            kz_machine_read_queues(machine, ordinal, views, copy.applications + written);
        for (uint32_t i = 0; i < count; i++) {
            struct kz_queue_id id = views[i].id;
            uint32_t waiting = count_waiting(&views[i]);
            if (waiting == 0) continue;
            copy.queues[copy.count++] = (struct kz_positions_queue){
                id.territory, id.birth_year, id.kind, waiting, copy.applications + written};
            written += waiting;
        }
    }
    KZ_ASSERT(written == copy.applications_count);
    *out_copy = copy;
}

void kz_waiting_release(struct kz_waiting_copy *copy, const struct kz_allocator *allocator)
{
    allocator->release(allocator->context, copy->queues, copy->queues_size * sizeof *copy->queues);
    allocator->release(allocator->context, copy->applications,
                       copy->applications_count * sizeof *copy->applications);
    *copy = (struct kz_waiting_copy){0};
}
