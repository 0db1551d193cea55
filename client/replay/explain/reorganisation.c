/* SPDX-License-Identifier: Apache-2.0 */
/* Compares an entry with what client/portal/src/reorganising/plan.ts would write. */
#include "client/replay/explain/reorganisation.h"

#include "client/common/json/admission.h"
#include "client/replay/explain/operation.h"
#include "statemachine/record/schema.h"

#include <string.h>

struct move_reading {
    const struct kz_merged_territories *merged;
    const struct kz_section_table *sections;
    const struct kz_machine *machine;
    const struct kz_entry *entry;
    bool is_applied;
};

static uint32_t parent_of(const struct kz_section_table *sections, uint32_t kindergarten)
{
    uint32_t parent = kz_section_table_get(sections, kindergarten)->section.parent;
    return parent != 0 ? parent : kindergarten;
}

static void take_details(struct kz_merged_territories *merged,
                         const struct kz_details_fields *details)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE];

    if (details->kindergarten == 0) {
        uint32_t town = kz_admission_parse(details->content, 0).merged_into;
        if (town != kz_application_map_get(&merged->towns, details->territory))
            kz_application_map_set(&merged->towns, details->territory, town);
    } else if (kz_application_map_get(&merged->used, details->kindergarten) == 0) {
        json_t *content = kz_details_parse(details->content, problem);
        uint32_t old = (uint32_t)json_integer_value(json_object_get(content, "replaces"));
        json_decref(content);
        if (old != 0) kz_application_map_set(&merged->replaced, details->kindergarten, old);
    }
}

void kz_merged_territories_take(struct kz_merged_territories *merged,
                                const struct kz_section_table *sections,
                                const struct kz_machine *machine, const struct kz_entry *entry)
{
    if (entry->type == KZ_VACANCY || entry->type == KZ_ATTEND) {
        uint32_t number =
            entry->type == KZ_ATTEND ? entry->attend.kindergarten : entry->places.kindergarten;
        kz_application_map_set(&merged->used, parent_of(sections, number), 1);
    } else if (entry->type == KZ_DETAILS && kz_operation_is_by_administrator(machine, entry)) {
        take_details(merged, &entry->details);
    }
}

void kz_merged_territories_finish(struct kz_merged_territories *merged)
{
    kz_application_map_finish(&merged->towns);
    kz_application_map_finish(&merged->replaced);
    kz_application_map_finish(&merged->used);
}

/* ---- Comparing an entry with the original ---- */

static bool is_counterpart(const struct move_reading *reading, uint32_t kindergarten, uint32_t old)
{
    uint32_t replaced = kz_application_map_get(&reading->merged->replaced,
                                               parent_of(reading->sections, kindergarten));
    return replaced != 0 && old != 0 &&
           parent_of(reading->sections, replaced) == parent_of(reading->sections, old);
}

/* A closed kindergarten has no counterpart, so the list may be shorter than the OLD one. */
static bool repeats_wishes(const struct move_reading *reading,
                           const uint32_t old[static KZ_WISHES_MAX])
{
    const uint32_t *wishes = reading->entry->wish.kindergartens;
    int count = 0;

    for (int i = 0; i < KZ_WISHES_MAX; i++)
        count += wishes[count] != 0 && is_counterpart(reading, wishes[count], old[i]);
    return count == KZ_WISHES_MAX || (count > 0 && wishes[count] == 0);
}

static bool repeats_application(const struct move_reading *reading,
                                const struct kz_application_view *old)
{
    const struct kz_application_fields *fields = &reading->entry->application;
    uint8_t secret[KZ_ID_SIZE];

    return fields->birth_year == old->queue.birth_year && fields->category == old->category &&
           (!fields->has_applied_at || fields->applied_at == old->applied_at) &&
           kz_machine_secret(reading->machine, old->number, secret) &&
           memcmp(secret, fields->secret_hash, KZ_ID_SIZE) == 0;
}

static bool is_same_child(const struct kz_machine *machine, uint64_t a, uint64_t b)
{
    struct kz_application_view one;
    struct kz_application_view other;

    return kz_machine_application(machine, a, &one) && kz_machine_application(machine, b, &other) &&
           memcmp(one.child, other.child, KZ_ID_SIZE) == 0;
}

/* Returns the standing of the entry's application before the entry. */
static struct kz_machine_standing standing_before(const struct move_reading *reading)
{
    struct kz_machine_change change = {0};
    uint64_t number = kz_record_application(reading->entry);

    for (uint32_t cursor = 0;
         reading->is_applied && kz_machine_next_change(reading->machine, &cursor, &change);)
        if (change.application == number) return change.before;
    (void)kz_machine_standing(reading->machine, number, &change.before);
    return change.before;
}

/* A child that is in both queues keeps the earlier date and the better category. */
static bool repeats(const struct move_reading *reading, const struct kz_application_view *old)
{
    const struct kz_entry *entry = reading->entry;

    if (entry->type == KZ_APPLICATION) return repeats_application(reading, old);
    if (entry->type == KZ_REDATE)
        return entry->redate.applied_at == old->applied_at &&
               old->applied_at <= standing_before(reading).applied_at;
    if (entry->type == KZ_RECLASSIFY)
        return entry->reclassify.category == old->category &&
               old->category <= standing_before(reading).category;
    if (entry->type == KZ_TWIN) return is_same_child(reading->machine, entry->twin.twin, old->twin);
    if (entry->type == KZ_WISH) return repeats_wishes(reading, old->wishes);
    if (entry->type == KZ_ATTEND)
        return is_counterpart(reading, entry->attend.kindergarten, old->attends);
    if (entry->type == KZ_REST) return old->state == KZ_RESTING && old->until == 0;
    /* A pause becomes a rest that ends on the same morning. */
    return entry->type == KZ_POSTPONE &&
           entry->postpone.until == (old->state == KZ_PAUSED ? old->last_day + 1 : old->until);
}

/* Reads an entry that names the original as MARKED, or whose type has no evidence if that is 0. */
static struct kz_reorganising read_arrival(const struct move_reading *reading, uint64_t marked)
{
    const struct kz_entry *entry = reading->entry;
    struct kz_application_view copy = {0};
    struct kz_application_view old;
    uint64_t numbers[KZ_APPLICATIONS_OF_CHILD_MAX];

    if (entry->type == KZ_APPLICATION) {
        copy.queue.territory = entry->application.territory;
        copy.queue.kind = entry->application.kind;
        memcpy(copy.child, entry->application.child, KZ_ID_SIZE);
    } else {
        (void)kz_machine_application(reading->machine, kz_record_application(entry), &copy);
    }
    uint32_t town = copy.queue.territory;
    uint32_t count = kz_machine_applications_of_child(reading->machine, copy.child, numbers,
                                                      KZ_APPLICATIONS_OF_CHILD_MAX);
    for (uint32_t i = 0; i < count; i++) {
        if ((marked != 0 && numbers[i] != marked) ||
            !kz_machine_application(reading->machine, numbers[i], &old) ||
            old.queue.territory == town || old.queue.kind != copy.queue.kind ||
            !repeats(reading, &old))
            continue;
        /* A family's own application in the town keeps its wishes and its state. */
        if (marked == 0 && kz_operation_find_copy(reading->machine, &old) != copy.number) continue;
        /* The move of a single application is a decision about one child, like any other. */
        if (kz_application_map_get(&reading->merged->towns, old.queue.territory) != town ||
            !kz_operation_is_by_administrator(reading->machine, entry))
            return (struct kz_reorganising){.role = KZ_REORGANISING_NONE};
        return (struct kz_reorganising){KZ_REORGANISING_JOIN, old.queue.territory, town,
                                        .original = (uint32_t)old.number};
    }
    return (struct kz_reorganising){.role = marked != 0 ? KZ_REORGANISING_FALSE_MOVE
                                                        : KZ_REORGANISING_NONE};
}

static struct kz_reorganising read_ending(const struct move_reading *reading)
{
    const struct kz_machine *machine = reading->machine;
    const struct kz_entry *entry = reading->entry;
    struct kz_application_view old;
    struct kz_application_view next;

    if (kz_operation_read(machine, entry) == KZ_OPERATION_CLOSING)
        return (struct kz_reorganising){.role = KZ_REORGANISING_CLOSING};
    if (reading->merged->towns.count == 0 ||
        !kz_machine_application(machine, kz_record_application(entry), &old) ||
        !kz_machine_application(machine, kz_operation_read_successor(machine, entry), &next) ||
        next.queue.territory !=
            kz_application_map_get(&reading->merged->towns, old.queue.territory))
        return (struct kz_reorganising){.role = KZ_REORGANISING_NONE};

    bool keeps_all = entry->type == KZ_LEAVE
                         ? next.attends != 0
                         : next.attends != 0 ||
                               (next.applied_at <= old.applied_at && next.category <= old.category);
    if (!keeps_all) return (struct kz_reorganising){.role = KZ_REORGANISING_FALSE_MOVE};
    return (struct kz_reorganising){KZ_REORGANISING_JOIN, old.queue.territory, next.queue.territory,
                                    (uint32_t)old.number, (uint32_t)next.number};
}

struct kz_reorganising kz_reorganising_read(const struct kz_merged_territories *merged,
                                            const struct kz_section_table *sections,
                                            const struct kz_machine *machine,
                                            const struct kz_entry *entry, bool is_applied)
{
    const struct move_reading reading = {merged, sections, machine, entry, is_applied};
    enum kz_entry_type type = entry->type;
    uint64_t marked = 0;

    if (kz_type_is_ending(type)) return read_ending(&reading);
    if (kz_operation_read_mark(entry, &marked)) {
        if (marked != 0) return read_arrival(&reading, marked);
        return (struct kz_reorganising){.role = KZ_REORGANISING_FALSE_MOVE};
    }
    if ((type == KZ_WISH || type == KZ_REST || type == KZ_POSTPONE) && merged->towns.count > 0 &&
        kz_operation_is_by_administrator(machine, entry))
        return read_arrival(&reading, 0);
    return (struct kz_reorganising){.role = KZ_REORGANISING_NONE};
}
