/* SPDX-License-Identifier: Apache-2.0 */
/* Builds and reads the rows about the department's `leave` and `attend` entries. */
#include "client/replay/history/reassignments.h"

#include "client/replay/history/sections.h"

#include <string.h>

#define ATTENDANCE_ROWS 0xc4 /* The `kind` of these rows. */

struct attendance_row {
    int64_t time;
    uint32_t kindergarten; /* The one that the child left, or now attends. */
    uint32_t actor;
    uint32_t index;
    uint32_t application;
    uint32_t territory;
    uint16_t list; /* The low byte of `application`, in the place of a step's birth year. */
    uint8_t kind;
    uint8_t type; /* KZ_LEAVE or KZ_ATTEND. */
    uint8_t zero[16];
};

static_assert(KZ_ROW_IS_LIKE_STEP(struct attendance_row),
              "the index reads an attendance row as a step");

bool kz_reassignments_add_row(struct kz_steps *rows, const struct kz_machine *machine,
                              const struct kz_entry *entry)
{
    struct kz_machine_change change;
    uint32_t cursor = 0;

    if ((entry->type != KZ_LEAVE && entry->type != KZ_ATTEND) ||
        !kz_machine_next_change(machine, &cursor, &change) || change.before.state != KZ_ENROLLED ||
        kz_machine_author(machine, entry) != KZ_AUTHOR_DEPARTMENT)
        return true;
    const struct attendance_row row = {
        .time = kz_machine_time(machine),
        .kindergarten = entry->type == KZ_LEAVE ? change.before.attends : change.after.attends,
        .actor = entry->actor,
        .index = (uint32_t)kz_machine_applied(machine),
        .application = (uint32_t)change.application,
        .territory = change.after.queue.territory,
        .list = (uint8_t)change.application,
        .kind = ATTENDANCE_ROWS,
        .type = (uint8_t)entry->type,
    };
    return kz_steps_push_row(rows, &row);
}

/* Describes ROW of an application of KIND. Its kindergarten counts as a section only if it has been
 * the same one since before the entry INDEX. */
static struct kz_attendance_change describe(const struct kz_change_index *changes,
                                            const struct kz_machine *machine,
                                            const struct attendance_row *row, uint8_t kind,
                                            uint64_t index)
{
    struct kz_section section;
    bool is_section =
        kz_sections_find(changes, machine, row->kindergarten, &section) && section.since < index;

    return (struct kz_attendance_change){row->time, row->actor, row->kindergarten,
                                         is_section ? section.parent : 0, kind};
}

bool kz_reassignments_find(const struct kz_change_index *changes, const struct kz_machine *machine,
                           const struct kz_application_view *application, uint64_t to,
                           struct kz_reassignment *out_reassignment)
{
    const struct kz_queue_history history = kz_change_index_history(
        changes, (struct kz_queue_id){application->queue.territory, (uint8_t)application->number,
                                      ATTENDANCE_ROWS});
    struct attendance_row leave = {.index = 0};
    struct attendance_row next = {.index = 0};
    struct attendance_row row;

    for (uint32_t i = history.count; i > 0 && leave.index == 0; i--) {
        memcpy(&row, kz_queue_history_at(history, i - 1), sizeof row);
        if (row.application != application->number || row.index > kz_machine_applied(machine))
            continue;
        *(row.type == KZ_LEAVE && row.index <= to ? &leave : &next) = row;
    }
    uint8_t kind = application->queue.kind;
    const struct kz_attendance_change first = describe(changes, machine, &leave, kind, leave.index);
    if (!kz_reassignment_may_begin(first)) return false;
    bool is_complete =
        next.type == KZ_ATTEND &&
        kz_reassignment_is_complete(first, describe(changes, machine, &next, kind, leave.index));
    *out_reassignment = (struct kz_reassignment){
        .leave_index = leave.index,
        .leave_time = leave.time,
        .attend_index = is_complete ? next.index : 0,
        .destination = is_complete ? next.kindergarten : 0,
    };
    return true;
}
