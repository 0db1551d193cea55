/* SPDX-License-Identifier: Apache-2.0 */
/* Pairs each `attend` with the `leave` before it. */
#include "client/replay/explain/section_moves.h"

#include "statemachine/base/infallible_allocation.h"

static void note_enrolment(struct kz_section_moves *moves, uint32_t application, bool is_in_section)
{
    if (is_in_section || kz_application_map_get(&moves->enrolled, application) != 0)
        kz_application_map_set(&moves->enrolled, application, is_in_section);
}

/* The last `enrol` of an exchange moves all its members. */
static void take_enrol(struct kz_section_moves *moves, const struct kz_section_table *table,
                       const struct kz_machine *machine)
{
    struct kz_machine_change change;

    for (uint32_t cursor = 0; kz_machine_next_change(machine, &cursor, &change);)
        if (change.after.attends != change.before.attends)
            note_enrolment(moves, (uint32_t)change.application,
                           kz_section_table_get(table, change.after.attends)->section.parent != 0);
}

/* Describes ENTRY, which is a `leave` from RECORD or an `attend` for it. */
static struct kz_attendance_change describe(const struct kz_entry *entry,
                                            const struct kz_section_record *record, uint8_t kind)
{
    return (struct kz_attendance_change){entry->time, entry->actor, record->kindergarten,
                                         record->was_joined ? 0 : record->section.parent, kind};
}

static void take_leave(struct kz_section_moves *moves, const struct kz_section_table *table,
                       const struct kz_machine *machine, const struct kz_entry *entry)
{
    struct kz_machine_change change;
    uint32_t cursor = 0;
    bool has_changed = kz_machine_next_change(machine, &cursor, &change);

    KZ_ASSERT(has_changed && change.application == kz_record_application(entry));
    uint32_t application = (uint32_t)change.application;
    const struct kz_section_record *from = kz_section_table_get(table, change.before.attends);
    const struct kz_attendance_change leave = describe(entry, from, change.before.queue.kind);
    if (!kz_reassignment_may_begin(leave)) return;

    if (kz_application_map_get(&moves->ordinals, application) == 0) {
        moves->begun =
            kz_alloc_reserve(moves->begun, moves->count, &moves->capacity, sizeof *moves->begun);
        kz_application_map_set(&moves->ordinals, application, ++moves->count);
    }
    moves->begun[kz_application_map_get(&moves->ordinals, application) - 1] =
        (struct kz_section_move){
            .index = kz_machine_applied(machine),
            .leave = leave,
            .section = from->section,
            .knew_language = kz_application_map_get(&moves->enrolled, application) != 0,
        };
}

/* Ends the move that APPLICATION has begun, and returns it. Without one, the parent is 0. */
static struct kz_section_move end_move(struct kz_section_moves *moves, uint32_t application)
{
    uint32_t ordinal = kz_application_map_get(&moves->ordinals, application);

    if (ordinal == 0) return (struct kz_section_move){.index = 0};
    struct kz_section_move move = moves->begun[ordinal - 1];
    moves->begun[ordinal - 1].leave.parent = 0;
    return move;
}

bool kz_section_moves_take(struct kz_section_moves *moves, const struct kz_section_table *table,
                           const struct kz_machine *machine, const struct kz_entry *entry,
                           struct kz_section_move *out_move)
{
    enum kz_entry_type type = entry->type;

    if (type == KZ_ENROL) take_enrol(moves, table, machine);
    if (type == KZ_LEAVE) take_leave(moves, table, machine, entry);
    if (type != KZ_ATTEND && type != KZ_REINSTATE) return false;
    uint32_t application = (uint32_t)kz_record_application(entry);
    const struct kz_section_move move = end_move(moves, application);
    if (type != KZ_ATTEND) return false;

    const struct kz_section_record *to = kz_section_table_get(table, entry->attend.kindergarten);
    if (!kz_reassignment_is_complete(move.leave, describe(entry, to, move.leave.kind))) {
        note_enrolment(moves, application, false);
        return false;
    }
    *out_move = move;
    return true;
}

void kz_section_moves_finish(struct kz_section_moves *moves)
{
    free(moves->begun);
    kz_application_map_finish(&moves->ordinals);
    kz_application_map_finish(&moves->enrolled);
    *moves = (struct kz_section_moves){.count = 0};
}
