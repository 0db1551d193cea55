/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the steps (the elementary queue changes) of an entry from the state machine's list of
 * changed applications. */
#include "client/replay/explain/entry_queue_changes.h"

#include "statemachine/base/assert.h"
#include "statemachine/record/import_request.h"
#include "statemachine/record/schema.h"

#include <stdlib.h>
#include <string.h>

struct kz_step *kz_steps_push(struct kz_steps *steps)
{
    if (steps->count == steps->capacity) {
        uint32_t capacity = steps->capacity == 0 ? 64 : 2 * steps->capacity;
        struct kz_step *items = realloc(steps->items, capacity * sizeof *items);
        if (items == NULL) return NULL;
        steps->items = items;
        steps->capacity = capacity;
    }
    return &steps->items[steps->count++];
}

bool kz_steps_push_row(struct kz_steps *rows, const void *row)
{
    struct kz_step *added = kz_steps_push(rows);

    if (added != NULL) memcpy(added, row, sizeof *added);
    return added != NULL;
}

/* Completes STEP and appends it to STEPS. MACHINE supplies the missing fields: the entry's index
 * and time, the order in which the queue's categories take turns, and the territory's UTC offset.
 * Returns false if memory runs out. */
static bool add(struct kz_steps *steps, const struct kz_machine *machine, struct kz_step step)
{
    struct kz_step *added = kz_steps_push(steps);
    if (added == NULL) return false;
    struct kz_calling calling;
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    struct kz_queue_id queue = {step.territory, step.birth_year, step.kind};
    bool exists = kz_machine_calling(machine, queue, &calling) &&
                  kz_machine_territory(machine, step.territory, &territory, &policy);
    KZ_ASSERT(exists);
    step.time = kz_machine_time(machine);
    step.index = (uint32_t)kz_machine_applied(machine);
    step.cycle = (uint16_t)calling.cycle;
    step.first_priority = (uint8_t)calling.first_priority;
    step.general = (uint8_t)calling.general;
    step.utc_offset_minutes = (int16_t)territory.utc_offset_minutes;
    *added = step;
    return true;
}

static uint8_t set_of(const struct kz_machine_standing *standing)
{
    if (standing->state != KZ_WAITING) return KZ_NOT_WAITING;
    return kz_calling_set(standing->owed, standing->category);
}

static bool add_to(struct kz_steps *steps, const struct kz_machine *machine,
                   struct kz_queue_id queue, struct kz_step step)
{
    step.territory = queue.territory;
    step.birth_year = queue.birth_year;
    step.kind = queue.kind;
    return add(steps, machine, step);
}

bool kz_step_is_note(const struct kz_step *step)
{
    return step->state_before == step->state_after &&
           (kz_type_has(step->type, KZ_TYPE_NOTED) || step->state_after == KZ_ENROLLED);
}

enum kz_attendance_event kz_step_attendance_event(const struct kz_step *step)
{
    if (step->state_before != KZ_ENROLLED || step->state_after != KZ_ENROLLED ||
        step->type == KZ_TWIN || step->type == KZ_WISH)
        return KZ_ATTENDANCE_UNCHANGED;
    if (step->type == KZ_LEAVE) return KZ_ATTENDANCE_LEFT;
    KZ_ASSERT(step->detail < KZ_ATTENDANCE_EVENT_END);
    return (enum kz_attendance_event)step->detail;
}

/* Returns why ENTRY cancelled the transfer of the member that CHANGE describes (R50). */
static enum kz_attendance_event cancellation_of(const struct kz_entry *entry,
                                                const struct kz_machine_change *change)
{
    if (entry->type == KZ_REVOKE) return KZ_TRANSFER_REVOKED;
    if (entry->type == KZ_DECLINE && kz_record_application(entry) == change->application)
        return KZ_TRANSFER_DECLINED;
    if (entry->type == KZ_MORNING && !change->before.confirmed) return KZ_TRANSFER_LAPSED;
    if (entry->type == KZ_KINDERGARTEN &&
        entry->kindergarten.kindergarten == change->before.destination)
        return KZ_TRANSFER_CLOSED;
    return KZ_TRANSFER_CANCELLED;
}

static enum kz_attendance_event attendance_event_of(const struct kz_entry *entry,
                                                    const struct kz_machine_change *change)
{
    const struct kz_machine_standing *before = &change->before;
    const struct kz_machine_standing *after = &change->after;

    if (before->state != KZ_ENROLLED || after->state != KZ_ENROLLED) return KZ_ATTENDANCE_UNCHANGED;
    if (before->attends == 0 && after->attends != 0) return KZ_ATTENDANCE_RECORDED;
    if (before->attends != 0 && after->attends == 0) return KZ_ATTENDANCE_SUPERSEDED;
    if (before->attends != after->attends) {
        KZ_ASSERT(after->attends == before->destination && after->destination == 0);
        return KZ_TRANSFER_COMPLETED;
    }
    if (before->destination == 0)
        return after->destination != 0 ? KZ_TRANSFER_BEGAN : KZ_ATTENDANCE_UNCHANGED;
    if (after->destination == 0) return cancellation_of(entry, change);
    if (!before->confirmed && after->confirmed) return KZ_TRANSFER_CONFIRMED;
    if (entry->type == KZ_EXTEND) return KZ_TRANSFER_EXTENDED;
    if (entry->type == KZ_CALENDAR || entry->type == KZ_LOCAL_CALENDAR || entry->type == KZ_MORNING)
        return KZ_TRANSFER_LAST_DAY_MOVED;
    return KZ_ATTENDANCE_UNCHANGED;
}

static uint32_t detail_of(const struct kz_machine *machine, const struct kz_entry *entry,
                          enum kz_operation operation, const struct kz_machine_change *change)
{
    enum kz_entry_type type = entry->type;
    struct kz_application_view application;
    bool is_referral = change->after.state == KZ_REFERRED && change->before.state != KZ_REFERRED;
    uint32_t wish_count = 0;

    if (kz_type_is_ending(type) && operation == KZ_OPERATION_IMPORT)
        return kz_import_request_purpose(entry->request);
    if (kz_type_is_ending(type)) return (uint32_t)kz_operation_read_successor(machine, entry);
    if (type == KZ_APPLICATION && operation == KZ_OPERATION_IMPORT)
        return kz_operation_read_file(machine, entry);
    if (!is_referral && type != KZ_TWIN && type != KZ_WISH)
        return attendance_event_of(entry, change);
    bool exists = kz_machine_application(machine, change->application, &application);
    KZ_ASSERT(exists);
    if (is_referral) return application.kindergarten;
    if (type == KZ_TWIN) return (uint32_t)application.twin;
    while (wish_count < KZ_WISHES_MAX && application.wishes[wish_count] != 0)
        wish_count++;
    return wish_count;
}

/* Appends the steps for one changed application. An application that moves to another queue
 * produces a step in both queues. A change of date also produces two steps, both in the same
 * queue. */
static bool add_change(struct kz_steps *steps, const struct kz_machine *machine,
                       const struct kz_entry *entry, const struct kz_machine_change *change)
{
    const struct kz_machine_standing *before = &change->before;
    const struct kz_machine_standing *after = &change->after;
    enum kz_operation operation = kz_operation_read(machine, entry);
    struct kz_step step = {
        .type = (uint8_t)entry->type,
        .author = kz_machine_author(machine, entry),
        .operation = operation,
        .application = (uint32_t)change->application,
        .applied_at = after->applied_at,
        .state_before = before->state,
        .state_after = after->state,
        .set_before = set_of(before),
        .set_after = set_of(after),
        .category = after->category,
        .unused = after->unused,
        .detail = detail_of(machine, entry, operation, change),
    };
    bool is_new = before->queue.territory == 0;
    bool is_redated = !is_new && before->applied_at != after->applied_at;
    if (kz_is_same_queue(before->queue, after->queue) && !is_redated) {
        /* A renewal always changes something, even if it is only the remembered lapse. */
        bool is_same = entry->type != KZ_RENEW && step.state_before == step.state_after &&
                       step.set_before == step.set_after && before->category == after->category &&
                       kz_step_attendance_event(&step) == KZ_ATTENDANCE_UNCHANGED;
        return (is_same && !kz_type_has(entry->type, KZ_TYPE_NOTED)) ||
               add_to(steps, machine, after->queue, step);
    }
    if (!is_new) {
        struct kz_step leaving = step;
        leaving.applied_at = before->applied_at;
        leaving.state_after = KZ_NOT_HERE;
        leaving.set_after = KZ_NOT_WAITING;
        if (!add_to(steps, machine, before->queue, leaving)) return false;
    }
    step.state_before = KZ_NOT_HERE;
    step.set_before = KZ_NOT_WAITING;
    return add_to(steps, machine, after->queue, step);
}

/* Appends one step for each queue of TERRITORY, after a `policy` entry has changed the territory's
 * settings. One setting is the ratio in which the categories are offered places, and a new ratio
 * can change positions in every queue. */
static bool add_ratio(struct kz_steps *steps, const struct kz_machine *machine, uint32_t territory)
{
    const struct kz_step step = {.type = KZ_POLICY,
                                 .state_before = KZ_NOT_HERE,
                                 .state_after = KZ_NOT_HERE,
                                 .set_before = KZ_NOT_WAITING,
                                 .set_after = KZ_NOT_WAITING};
    struct kz_calling calling;
    for (uint16_t year = KZ_BIRTH_YEAR_MIN; year <= KZ_BIRTH_YEAR_MAX; year++) {
        for (int kind = 0; kind < KZ_KIND_END; kind++) {
            struct kz_queue_id queue = {territory, year, (uint8_t)kind};
            if (kz_machine_calling(machine, queue, &calling) &&
                !add_to(steps, machine, queue, step))
                return false;
        }
    }
    return true;
}

/* A `morning` entry processes expired deadlines in four stages (R23, R51). Returns the stage that
 * produced STEP: 0 if an assigned place or a transfer lapsed, 1 if a pause ended, 2 if a rest
 * ended, or 3 if an offer to choose a place ended unused. */
static int stage_of(const struct kz_step *step)
{
    switch (step->state_before) {
    case KZ_REFERRED:
    case KZ_ENROLLED: return 0;
    case KZ_PAUSED: return 1;
    case KZ_RESTING: return 2;
    default: return 3;
    }
}

static int compare(const void *a, const void *b)
{
    const struct kz_step *one = a;
    const struct kz_step *other = b;
    if (one->type == KZ_GRANT && one->state_after != other->state_after)
        return one->state_after == KZ_WAITING ? 1 : -1;
    if (stage_of(one) != stage_of(other)) return stage_of(one) - stage_of(other);
    return (one->application > other->application) - (one->application < other->application);
}

bool kz_steps_read(struct kz_steps *steps, const struct kz_machine *machine,
                   const struct kz_entry *entry)
{
    steps->count = 0;
    uint32_t cursor = 0;
    struct kz_machine_change change;
    while (kz_machine_next_change(machine, &cursor, &change))
        if (!add_change(steps, machine, entry, &change)) return false;
    if (entry->type == KZ_POLICY) return add_ratio(steps, machine, entry->policy.territory);
    if (entry->type != KZ_CORRECT && entry->type != KZ_REDATE && steps->count > 1)
        qsort(steps->items, steps->count, sizeof *steps->items, compare);
    return true;
}

void kz_steps_finish(struct kz_steps *steps)
{
    free(steps->items);
    *steps = (struct kz_steps){0};
}
