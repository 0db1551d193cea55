/* SPDX-License-Identifier: Apache-2.0 */
/* Copying of the waiting applications. A first pass over the queues counts them, and a second pass
 * copies them. */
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
    struct kz_queue_view view;
    uint64_t written = 0;

    for (uint32_t ordinal = 1; kz_machine_queue_at(machine, ordinal, &view); ordinal++)
        copy.queues_size += count_waiting(&view) > 0;
    if (copy.queues_size > 0) {
        copy.queues =
            allocator->allocate(allocator->context, copy.queues_size * sizeof *copy.queues);
        copy.applications = allocator->allocate(allocator->context, copy.applications_count *
                                                                        sizeof *copy.applications);
    }
    for (uint32_t ordinal = 1; kz_machine_queue_at(machine, ordinal, &view); ordinal++) {
        uint32_t waiting = count_waiting(&view);
        if (waiting == 0) continue;
        uint64_t *numbers = copy.applications + written;
        uint32_t read = kz_machine_queue_order(machine, view.id, 1, numbers, waiting);
        KZ_ASSERT(read == waiting && copy.count < copy.queues_size);
        copy.queues[copy.count++] = (struct kz_positions_queue){
            view.id.territory, view.id.birth_year, view.id.kind, waiting, numbers};
        written += waiting;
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
