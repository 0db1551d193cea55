/* SPDX-License-Identifier: Apache-2.0 */
/* Saves the order of each queue that gives a place, until the territory's next `morning`. */
#include "client/audit/morning_positions.h"

#include "client/replay/explain/entry_queue_changes.h"

/* Frees the orders of TERRITORY, or all of them if it is 0. */
static void drop_orders(struct kz_morning_positions *positions, uint32_t territory)
{
    for (uint32_t i = positions->orders.count; i > 0; i--) {
        struct kz_morning_order *order = &positions->orders.items[i - 1];
        if (territory != 0 && order->queue.territory != territory) continue;
        free(order->numbers);
        *order = positions->orders.items[--positions->orders.count];
    }
}

void kz_morning_positions_preview(struct kz_morning_positions *positions,
                                  const struct kz_machine *machine, const struct kz_entry *entry)
{
    struct kz_application_view view;
    struct kz_queue_view queue;

    positions->position = 0;
    if (entry->type != KZ_GRANT && entry->type != KZ_CLAIM && entry->type != KZ_ATTEND) return;
    if (!kz_machine_application(machine, kz_record_application(entry), &view)) return;
    positions->position = view.state == KZ_CALLED && entry->type != KZ_ATTEND
                              ? kz_application_map_get(&positions->of_calls, (uint32_t)view.number)
                              : view.position;
    if (view.position == 0) return;

    for (uint32_t i = 0; i < positions->orders.count; i++) {
        const struct kz_morning_order *order = &positions->orders.items[i];
        if (!kz_is_same_queue(order->queue, view.queue)) continue;
        uint32_t rank = 0;
        while (rank < order->count && order->numbers[rank] != view.number)
            rank++;
        if (rank < order->count) positions->position = rank + 1;
        return;
    }
    if (entry->type == KZ_ATTEND || !kz_machine_queue(machine, view.queue, &queue)) return;
    uint32_t count = queue.owed + queue.out_of_turn + queue.first_priority + queue.general;
    uint64_t *numbers = kz_alloc_resize(NULL, count * sizeof *numbers);
    (void)kz_machine_queue_order(machine, view.queue, 1, numbers, count);
    KZ_ARRAY_PUSH(positions->orders, ((struct kz_morning_order){view.queue, count, numbers}));
}

uint32_t kz_morning_positions_take(struct kz_morning_positions *positions,
                                   const struct kz_replay_step *step)
{
    const struct kz_entry *entry = step->entry;

    if (step->result != KZ_RESULT_OK) return 0;
    if (entry->type == KZ_MORNING)
        drop_orders(positions, kz_machine_territory_of(step->machine, entry));
    if (entry->type == KZ_GRANT || entry->type == KZ_CLAIM)
        kz_application_map_set(&positions->of_calls, (uint32_t)kz_record_application(entry),
                               positions->position);
    return positions->position;
}

void kz_morning_positions_finish(struct kz_morning_positions *positions)
{
    drop_orders(positions, 0);
    free(positions->orders.items);
    kz_application_map_finish(&positions->of_calls);
}
