/* SPDX-License-Identifier: Apache-2.0 */
/* Counts transfers from the `transfer` entries and from the changes of their members. */
#include "client/replay/report/transfer_counts.h"

#include "statemachine/base/assert.h"

enum kz_transfer_shape kz_transfer_shape_of(const struct kz_transfer_fields *members)
{
    if (members->second_partner != 0) return KZ_SHAPE_RING;
    return members->partner != 0 ? KZ_SHAPE_PAIR : KZ_SHAPE_SINGLE;
}

const char *kz_transfer_shape_name(enum kz_transfer_shape shape)
{
    static const char *const names[KZ_SHAPE_END] = {"single", "pair", "ring"};
    return names[shape];
}

enum kz_transfer_end kz_transfer_end_of(const struct kz_machine_change *change)
{
    if (change->before.transfer == 0 || change->after.transfer != 0) return KZ_TRANSFER_NOT_ENDED;
    return change->after.attends == change->before.destination ? KZ_TRANSFER_COMPLETED
                                                               : KZ_TRANSFER_CANCELLED;
}

static bool begin_transfer(struct kz_transfer_counts *counts, uint32_t number,
                           enum kz_transfer_shape shape)
{
    uint32_t *stored = kz_count_map_at(&counts->shapes, number);
    if (stored == NULL) return false;
    KZ_ASSERT(*stored == 0);
    *stored = (uint32_t)shape + 1;
    counts->totals[shape].begun++;
    counts->totals[shape].open++;
    return true;
}

/* Counts the end of the transfer NUMBER. This is called for each member, but counts only once. */
static bool end_transfer(struct kz_transfer_counts *counts, uint32_t number,
                         enum kz_transfer_end end)
{
    uint32_t *stored = kz_count_map_at(&counts->shapes, number);
    if (stored == NULL) return false;
    if (*stored == 0) return true;

    struct kz_transfer_totals *totals = &counts->totals[*stored - 1];
    KZ_ASSERT(totals->open > 0);
    *stored = 0;
    totals->open--;
    totals->completed += end == KZ_TRANSFER_COMPLETED;
    totals->cancelled += end == KZ_TRANSFER_CANCELLED;
    KZ_ASSERT(totals->before + totals->begun ==
              totals->completed + totals->cancelled + totals->open);
    return true;
}

bool kz_transfer_counts_add_entry(struct kz_transfer_counts *counts,
                                  const struct kz_machine *machine, const struct kz_entry *entry)
{
    if (entry->type == KZ_TRANSFER)
        return begin_transfer(counts, (uint32_t)kz_machine_applied(machine),
                              kz_transfer_shape_of(&entry->transfer));

    uint32_t cursor = 0;
    struct kz_machine_change change;
    while (kz_machine_next_change(machine, &cursor, &change)) {
        enum kz_transfer_end end = kz_transfer_end_of(&change);
        if (end != KZ_TRANSFER_NOT_ENDED && !end_transfer(counts, change.before.transfer, end))
            return false;
    }
    return true;
}

void kz_transfer_counts_begin(struct kz_transfer_counts *counts)
{
    for (enum kz_transfer_shape shape = 0; shape < KZ_SHAPE_END; shape++) {
        uint64_t open = counts->totals[shape].open;
        counts->totals[shape] = (struct kz_transfer_totals){.before = open, .open = open};
    }
}

bool kz_transfer_counts_any(const struct kz_transfer_counts *counts)
{
    for (enum kz_transfer_shape shape = 0; shape < KZ_SHAPE_END; shape++)
        if (counts->totals[shape].before + counts->totals[shape].begun > 0) return true;
    return false;
}

void kz_transfer_counts_finish(struct kz_transfer_counts *counts)
{
    kz_count_map_finish(&counts->shapes);
}
