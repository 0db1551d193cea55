/* SPDX-License-Identifier: Apache-2.0 */
/* Copies a territory's kindergartens, queues and places from the state machine. */
#include "client/replay/report/overview/snapshot.h"

#include "statemachine/base/infallible_allocation.h"

static int compare_kindergartens(const void *a, const void *b)
{
    const struct kz_snapshot_kindergarten *one = a;
    const struct kz_snapshot_kindergarten *other = b;
    return (one->number > other->number) - (one->number < other->number);
}

static void copy_kindergartens(struct kz_overview_snapshot *snapshot,
                               const struct kz_overview_source *source)
{
    struct kz_kindergarten_fields fields;
    struct kz_text content;
    uint32_t territory = snapshot->territory;
    uint32_t capacity = 0;
    uint32_t cursor = 0;

    while (kz_machine_next_kindergarten(source->machine, territory, &cursor, &fields)) {
        uint32_t number = fields.kindergarten;
        struct kz_section section = {.parent = 0};
        (void)kz_sections_find(source->changes, source->machine, number, &section);
        snapshot->kindergartens =
            kz_alloc_reserve(snapshot->kindergartens, snapshot->kindergarten_count, &capacity,
                             sizeof *snapshot->kindergartens);
        snapshot->kindergartens[snapshot->kindergarten_count++] = (struct kz_snapshot_kindergarten){
            .number = number,
            .section = section,
            .is_open = fields.open,
            .is_from_file = kz_machine_details(source->machine, territory, number, &content) == 0,
            .name = json_stringn(fields.name.bytes, fields.name.size),
            .details = json_incref(source->details(source, territory, number, source->language)),
        };
    }
    if (snapshot->kindergarten_count > 0)
        qsort(snapshot->kindergartens, snapshot->kindergarten_count,
              sizeof *snapshot->kindergartens, compare_kindergartens);
}

static void copy_queues(struct kz_overview_snapshot *snapshot, const struct kz_machine *machine)
{
    struct kz_queue_view view;
    uint32_t capacity = 0;
    uint32_t cursor = 0;

    while (kz_machine_next_queue(machine, snapshot->territory, &cursor, &view)) {
        snapshot->queues =
            kz_alloc_reserve(snapshot->queues, snapshot->queue_count, &capacity, sizeof view.id);
        snapshot->queues[snapshot->queue_count++] = view.id;
    }
}

static void copy_totals(struct kz_overview_snapshot *snapshot, const struct kz_machine *machine)
{
    struct kz_place_totals totals;
    uint32_t capacity = 0;
    uint32_t cursor = 0;

    while (kz_machine_next_totals(machine, snapshot->territory, &cursor, &totals)) {
        snapshot->totals =
            kz_alloc_reserve(snapshot->totals, snapshot->totals_count, &capacity, sizeof totals);
        snapshot->totals[snapshot->totals_count++] = totals;
    }
}

/* An exchange is left out, because each of its kindergartens gives one child and gets one. */
static void copy_arrivals(struct kz_overview_snapshot *snapshot, const struct kz_machine *machine)
{
    struct kz_transfer_fields members;
    struct kz_application_view view;
    uint64_t child = 0;
    uint32_t capacity = 0;
    uint32_t number = 0;

    /* The totals are sorted by kindergarten. */
    for (uint32_t i = 0; i < snapshot->totals_count; i++) {
        if (snapshot->totals[i].arriving == 0 || snapshot->totals[i].kindergarten == number)
            continue;
        number = snapshot->totals[i].kindergarten;
        for (uint32_t skip = 0;
             skip < kz_machine_children(machine, number, KZ_CHILDREN_ARRIVING, skip, &child, 1);
             skip++) {
            bool exists = kz_machine_transfer(machine, child, &members) &&
                          kz_machine_application(machine, child, &view);
            KZ_ASSERT(exists);
            if (members.partner != 0) continue;
            snapshot->arrivals = kz_alloc_reserve(snapshot->arrivals, snapshot->arrival_count,
                                                  &capacity, sizeof *snapshot->arrivals);
            snapshot->arrivals[snapshot->arrival_count++] =
                (struct kz_snapshot_arrival){number, view.queue};
        }
    }
}

void kz_overview_snapshot_init(struct kz_overview_snapshot *snapshot,
                               const struct kz_overview_source *source, uint32_t territory)
{
    const struct kz_machine *machine = source->machine;
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;

    bool exists = kz_machine_territory(machine, territory, &fields, &policy);
    KZ_ASSERT(exists);
    *snapshot = (struct kz_overview_snapshot){
        .index = kz_machine_applied(machine),
        .time = kz_machine_time(machine),
        .territory = territory,
        .utc_offset_minutes = fields.utc_offset_minutes,
        .has_attendance = kz_machine_rules(machine) >= KZ_RULES_WITH_ATTENDANCE,
    };
    copy_kindergartens(snapshot, source);
    copy_queues(snapshot, machine);
    copy_totals(snapshot, machine);
    copy_arrivals(snapshot, machine);
}

void kz_overview_snapshot_finish(struct kz_overview_snapshot *snapshot)
{
    for (uint32_t i = 0; i < snapshot->kindergarten_count; i++) {
        json_decref(snapshot->kindergartens[i].name);
        json_decref(snapshot->kindergartens[i].details);
    }
    free(snapshot->kindergartens);
    free(snapshot->queues);
    free(snapshot->totals);
    free(snapshot->arrivals);
    *snapshot = (struct kz_overview_snapshot){.index = 0};
}
