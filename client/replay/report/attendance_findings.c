/* SPDX-License-Identifier: Apache-2.0 */
/* Detects the findings about attendance and transfers. A finding about two applications of one
 * child is attached to the entry after which it first applied to them. */
#include "client/replay/report/attendance_findings.h"

#include "client/replay/explain/operation.h"
#include "client/replay/report/section_findings.h"
#include "client/replay/report/transfer_counts.h"
#include "statemachine/base/assert.h"

#include <string.h>

/* A `leave` is a finding if it comes less than this long after an exchange. The period covers a
 * summer, in which a family that is about to leave town could trade its place. */
#define LEAVE_PERIOD_DAYS 90
#define CANCELLATIONS_MIN 3
#define MINUTE_MS         60000
#define DAY_MINUTES       1440

/* ---- Two applications of one child ---- */

static bool is_live(const struct kz_application_view *view)
{
    return view->state != KZ_ENROLLED && view->state != KZ_WITHDRAWN;
}

/* Returns the kind of finding that two applications of one child are, or KZ_FINDING_END for none.
 * Within a territory, the two kinds of queue are independent, as they are in the rules (R46). */
static enum kz_finding_kind overlap_of(const struct kz_application_view *one,
                                       const struct kz_application_view *other)
{
    bool attends_and_waits =
        (one->attends != 0 && is_live(other)) || (other->attends != 0 && is_live(one));
    bool attends_twice = one->attends != 0 && other->attends != 0;
    if (one->queue.territory != other->queue.territory) {
        if (attends_twice) return KZ_FINDING_ATTENDS_TWICE;
        return attends_and_waits ? KZ_FINDING_WAITS_ELSEWHERE : KZ_FINDING_END;
    }
    if (one->queue.kind != other->queue.kind) return KZ_FINDING_END;
    KZ_ASSERT(!attends_twice); /* R42 */
    return attends_and_waits ? KZ_FINDING_ATTENDS_AND_WAITS : KZ_FINDING_END;
}

/* Compares the entry's application with the child's other applications. If IS_LOCAL is true, the
 * entry cannot have changed anything between territories, and only its own one is examined. */
static void check_child(struct kz_finding_check *check, bool is_local)
{
    struct kz_child_index *children = &check->findings->children;
    struct kz_application_view one;
    struct kz_application_view other;
    uint32_t cursor = 0;
    bool exists = kz_machine_application(check->machine, check->action->application, &one);
    KZ_ASSERT(exists);
    check->failed |= !kz_child_index_add(children, one.child, one.number, &cursor);
    while (kz_child_index_next(children, check->machine, &one, &cursor, &other)) {
        enum kz_finding_kind kind = overlap_of(&one, &other);
        (void)kz_check_replace(check, &check->findings->compared, (uint32_t)other.number,
                               (uint32_t)check->action->index);
        if (kind == KZ_FINDING_END || (is_local && kind != KZ_FINDING_ATTENDS_AND_WAITS)) continue;
        struct kz_action action = *check->action;
        action.same_child = other.number;
        action.same_child_territory = other.queue.territory;
        kz_check_mark_as(check, kind, &action);
    }
}

static void check_correction(struct kz_finding_check *check)
{
    uint32_t cursor = 0;
    struct kz_machine_change change;
    while (kz_machine_next_change(check->machine, &cursor, &change))
        if (change.before.queue.kind != change.after.queue.kind) check_child(check, true);
}

bool kz_attendance_finding_is_over(const struct kz_machine *machine, enum kz_finding_kind kind,
                                   const struct kz_action *action)
{
    struct kz_application_view one;
    struct kz_application_view other;
    if (action->same_child == 0) return false;
    bool exist = kz_machine_application(machine, action->application, &one) &&
                 kz_machine_application(machine, action->same_child, &other);
    KZ_ASSERT(exist);
    return memcmp(one.child, other.child, KZ_ID_SIZE) != 0 || overlap_of(&one, &other) != kind;
}

/* ---- Transfers ---- */

/* Returns the entry's time in minutes, plus 1 because a count map uses 0 to mean "absent". */
static uint32_t minute_of(const struct kz_finding_check *check)
{
    return (uint32_t)(check->action->time / MINUTE_MS + 1);
}

/* Remembers the time for each member if the entry completed a pair or a ring. */
static void check_confirmation(struct kz_finding_check *check)
{
    struct kz_machine_change members[KZ_SHAPE_END];
    uint32_t count = 0;
    uint32_t cursor = 0;
    struct kz_machine_change change;
    while (kz_machine_next_change(check->machine, &cursor, &change)) {
        if (kz_transfer_end_of(&change) != KZ_TRANSFER_COMPLETED) continue;
        KZ_ASSERT(count < sizeof members / sizeof members[0]);
        members[count++] = change;
    }
    if (count < 2) return;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t member = (uint32_t)members[i].application;
        (void)kz_check_replace(check, &check->findings->exchanged, member, minute_of(check));
        for (uint32_t j = 0; j < count; j++)
            if (members[j].after.attends == members[i].before.attends)
                kz_application_map_set(&check->findings->partners, member,
                                       (uint32_t)members[j].application);
    }
}

static void check_leave(struct kz_finding_check *check)
{
    const struct kz_action *action = check->action;
    uint32_t application = (uint32_t)action->application;
    uint32_t exchanged = kz_check_replace(check, &check->findings->exchanged, application, 0);
    (void)kz_check_replace(check, &check->findings->exchanged_before, application, exchanged);
    if (check->part.successor != 0)
        (void)kz_check_replace(check, &check->findings->exchanged, check->part.successor,
                               exchanged);
    if (exchanged != 0 && minute_of(check) - exchanged < LEAVE_PERIOD_DAYS * DAY_MINUTES &&
        kz_check_mark_as(check, KZ_FINDING_LEFT_AFTER_EXCHANGE, action))
        (void)kz_check_replace(check, &check->findings->early_leaves, application,
                               (uint32_t)action->index);
}

/* The child has not left its kindergarten, so its `leave` is no finding, but a later one can be.
 * Its other applications need a check only if one of them has changed in between. */
static void check_reassignment(struct kz_finding_check *check)
{
    struct kz_findings *findings = check->findings;
    uint32_t application = (uint32_t)check->action->application;
    uint64_t leave = check->action->change.move.leave;

    kz_section_findings_add_move(check);
    if (kz_check_read(check, &findings->early_leaves, application) == leave)
        kz_check_unmark(check, KZ_FINDING_LEFT_AFTER_EXCHANGE, leave);
    (void)kz_check_replace(check, &findings->exchanged, application,
                           kz_check_read(check, &findings->exchanged_before, application));
    if (kz_check_read(check, &findings->compared, application) > leave) check_child(check, false);
}

/* Counts a transfer that was cancelled because of APPLICATION. */
static void count_cancellation(struct kz_finding_check *check, uint64_t application)
{
    struct kz_count_map *cancelled = &check->findings->cancelled;
    uint32_t count = kz_check_read(check, cancelled, (uint32_t)application) + 1;
    (void)kz_check_replace(check, cancelled, (uint32_t)application, count);
    if (count < CANCELLATIONS_MIN) return;

    struct kz_action action = *check->action;
    action.application = application;
    kz_check_mark_as(check, KZ_FINDING_CANCELLED_TRANSFERS, &action);
}

/* A transfer that lapses in a `morning` counts against each member that was not confirmed. */
static void check_lapses(struct kz_finding_check *check)
{
    uint32_t cursor = 0;
    struct kz_machine_change change;
    while (kz_machine_next_change(check->machine, &cursor, &change))
        if (kz_transfer_end_of(&change) == KZ_TRANSFER_CANCELLED && !change.before.confirmed)
            count_cancellation(check, change.application);
}

/* Returns true if an import wrote the entry while the territory's register was still coming in. A
 * request id proves nothing, so this ends when old dates and privileges begin to be reported, or
 * when the register is closed. */
static bool is_imported(struct kz_finding_check *check)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    uint32_t id = check->action->territory;
    return kz_operation_read(check->machine, check->entry) == KZ_OPERATION_IMPORT &&
           !kz_check_past(check, id)->has_imported &&
           kz_machine_territory(check->machine, id, &territory, &policy) && !policy.register_closed;
}

void kz_attendance_findings_check(struct kz_finding_check *check)
{
    const struct kz_action *action = check->action;
    switch (action->type) {
    case KZ_ATTEND:
        if (action->change.move.leave != 0) {
            check_reassignment(check);
            break;
        }
        if (!is_imported(check)) kz_check_mark(check, KZ_FINDING_ATTEND);
        check_child(check, false);
        break;
    case KZ_IDENTIFY:
        kz_check_mark(check, KZ_FINDING_IDENTIFY);
        check_child(check, false);
        break;
    case KZ_APPLICATION:
    case KZ_REINSTATE: check_child(check, false); break;
    case KZ_CORRECT: check_correction(check); break;
    case KZ_ENROL:
        if (action->was_in_transfer)
            check_confirmation(check);
        else
            check_child(check, false);
        break;
    case KZ_LEAVE: check_leave(check); break;
    case KZ_DECLINE:
        if (action->was_in_transfer) count_cancellation(check, action->application);
        break;
    case KZ_MORNING: check_lapses(check); break;
    default: break;
    }
}
