/* SPDX-License-Identifier: Apache-2.0 */
/* Copying of the waiting applications. A copy that is made at once is a single slice. */
#include "statemachine/positions/waiting_list_copy.h"

#include "statemachine/base/infallible_allocation.h"

#define QUEUE_COST 16 /* Finding a queue takes as long as copying this many positions. */

static struct kz_waiting_copier prepare(const struct kz_machine *machine,
                                        const struct kz_allocator *allocator)
{
    struct kz_waiting_copier copier = {.copy.applications_count = kz_machine_waiting(machine)};
    struct kz_waiting_copy *copy = &copier.copy;
    if (copy->applications_count == 0) return copier;

    copy->queues_size = kz_machine_queue_count(machine);
    copy->queues =
        allocator->allocate(allocator->context, copy->queues_size * sizeof *copy->queues);
    copy->applications = allocator->allocate(allocator->context,
                                             copy->applications_count * sizeof *copy->applications);
    copier.by_slot = kz_alloc_zeroed(copy->queues_size * sizeof *copier.by_slot);
    copier.slots = kz_alloc_zeroed(copy->queues_size * sizeof *copier.slots);
    kz_machine_queue_slots(machine, copier.slots);
    return copier;
}

/* Copies the queue at SLOT, unless it has been copied or was created after the beginning. */
static void copy_queue(struct kz_waiting_copier *copier, const struct kz_machine *machine,
                       uint32_t slot)
{
    if (slot >= copier->copy.queues_size || copier->by_slot[slot].applications != NULL) return;

    struct kz_queue_summary queue = kz_machine_queue_summary(machine, slot);
    uint64_t *numbers = copier->copy.applications + copier->copied_count;
    copier->copied_count += queue.waiting;
    KZ_ASSERT(copier->copied_count <= copier->copy.applications_count);
    kz_machine_read_queue(machine, slot, numbers);
    copier->by_slot[slot] = (struct kz_positions_queue){queue.id.territory, queue.id.birth_year,
                                                        queue.id.kind, queue.waiting, numbers};
}

static bool copy_slice(struct kz_waiting_copier *copier, const struct kz_machine *machine,
                       uint64_t position_count, struct kz_waiting_copy *out_copy)
{
    struct kz_waiting_copy *copy = &copier->copy;

    for (uint64_t cost = 0; copier->next < copy->queues_size; copier->next++) {
        if (cost >= position_count) return true;
        uint32_t slot = copier->slots[copier->next];
        copy_queue(copier, machine, slot);
        if (copier->by_slot[slot].count > 0) copy->queues[copy->count++] = copier->by_slot[slot];
        cost += QUEUE_COST + copier->by_slot[slot].count;
    }
    KZ_ASSERT(copier->copied_count == copy->applications_count);
    *out_copy = *copy;
    *copy = (struct kz_waiting_copy){0};
    kz_waiting_cancel(copier);
    return false;
}

static void copy_before_change(void *context, uint32_t slot)
{
    struct kz_waiting_copier *copier = context;
    copy_queue(copier, copier->machine, slot);
}

void kz_waiting_begin(struct kz_waiting_copier *copier, struct kz_machine *machine)
{
    kz_waiting_cancel(copier);
    *copier = prepare(machine, &kz_allocator_system);
    copier->machine = machine;
    kz_machine_observe_queues(machine, copy_before_change, copier);
}

bool kz_waiting_continue(struct kz_waiting_copier *copier, uint64_t position_count,
                         struct kz_waiting_copy *out_copy)
{
    return copier->machine != NULL && copy_slice(copier, copier->machine, position_count, out_copy);
}

void kz_waiting_cancel(struct kz_waiting_copier *copier)
{
    if (copier->machine != NULL) kz_machine_observe_queues(copier->machine, NULL, NULL);
    kz_waiting_release(&copier->copy, &kz_allocator_system);
    free(copier->by_slot);
    free(copier->slots);
    *copier = (struct kz_waiting_copier){0};
}

void kz_waiting_capture(const struct kz_machine *machine, const struct kz_allocator *allocator,
                        struct kz_waiting_copy *out_copy)
{
    struct kz_waiting_copier copier = prepare(machine, allocator);
    bool has_more = copy_slice(&copier, machine, UINT64_MAX, out_copy);
    KZ_ASSERT(!has_more);
}

void kz_waiting_release(struct kz_waiting_copy *copy, const struct kz_allocator *allocator)
{
    allocator->release(allocator->context, copy->queues, copy->queues_size * sizeof *copy->queues);
    allocator->release(allocator->context, copy->applications,
                       copy->applications_count * sizeof *copy->applications);
    *copy = (struct kz_waiting_copy){0};
}
