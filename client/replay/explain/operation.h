/* SPDX-License-Identifier: Apache-2.0 */
/* The operations of the department that consist of many entries, and the evidence for each.
 *
 * The ledger has no entry for an operation as a whole. This file reads what one entry and the state
 * after it show, which the queue change index stores in each step. Undoing an import and
 * reassigning a child are apparent only from later entries, so readers ask history/classifier.h.
 *
 * Marks are conventions that any author can imitate (docs/reference/ledger-format.md). They count
 * only in an administrator's entry, and the audit also checks what they claim (reorganisation.h).
 */
#ifndef KZ_EXPLAIN_OPERATION_H
#define KZ_EXPLAIN_OPERATION_H

#include "statemachine/rules/machine.h"

enum kz_operation {
    /* The numbers of the first four are stored in the change index. */
    KZ_OPERATION_ORDINARY,
    KZ_OPERATION_IMPORT,  /* The import of a register, or a correction from a later file. */
    KZ_OPERATION_MOVE,    /* An arrival from another territory, or the ending that follows it. */
    KZ_OPERATION_CLOSING, /* An ending in a birth year that is closed at school age. */
    KZ_OPERATION_UNDO,    /* An ending that undoes an import. */
    KZ_OPERATION_REASSIGNMENT, /* The `leave` or the `attend` of a change of section. */
};

/* The entries of an import or a move belong to an application's arrival for this long after it. The
 * import of a large city takes a few minutes. */
#define KZ_BULK_ARRIVAL_MS INT64_C(3600000)
/* An import rests a child that has a place within this time after entering it. */
#define KZ_IMPORT_REST_MS INT64_C(600000)

static inline bool kz_type_is_ending(enum kz_entry_type type)
{
    return type == KZ_WITHDRAW || type == KZ_LEAVE;
}

/* Returns the operation that ENTRY shows by itself. MACHINE must have just accepted it, or accept
 * it next. */
enum kz_operation kz_operation_read(const struct kz_machine *machine, const struct kz_entry *entry);

/* Returns true if ENTRY has the mark of a move. OUT_ORIGINAL receives the number in the mark. */
bool kz_operation_read_mark(const struct kz_entry *entry, uint64_t *out_original);

bool kz_operation_is_by_administrator(const struct kz_machine *machine,
                                      const struct kz_entry *entry);

/* Returns the application that continues the one that ENTRY has ended in another territory, or 0.
 * It is a copy or, if the territory was merged, the child's own application there. */
uint64_t kz_operation_read_successor(const struct kz_machine *machine,
                                     const struct kz_entry *entry);

/* Returns a number that the `application` entries of one imported file share. */
uint32_t kz_operation_read_file(const struct kz_machine *machine, const struct kz_entry *entry);

/* A child has at most one live and one attending application of a kind in each territory. */
#define KZ_APPLICATIONS_OF_CHILD_MAX 64

bool kz_operation_has_same_code(const struct kz_machine *machine, uint64_t a, uint64_t b);

/* Returns a live or attending copy of OLD in another territory, or 0. A copy is a later application
 * with the same child, kind and family code, whose date is not later. */
uint64_t kz_operation_find_copy(const struct kz_machine *machine,
                                const struct kz_application_view *old);

/* ---- Reassignments ---- */

/* A reassignment moves an attending child to another section of its kindergarten. It has no mark,
 * and is a `leave` and an `attend` of the shape below. section_moves.h finds such pairs during an
 * audit, and history/reassignments.h in the change index. */
#define KZ_REASSIGNMENT_MS INT64_C(3600000)

/* An accepted `leave` or `attend`. */
struct kz_attendance_change {
    int64_t time;
    uint32_t actor;
    uint32_t kindergarten; /* The one that the child left, or now attends. */
    uint32_t parent;       /* It is 0 if that kindergarten is not a section. */
    uint8_t kind;          /* The application's. */
};

/* Special groups have no sections. */
static inline bool kz_reassignment_may_begin(struct kz_attendance_change leave)
{
    return leave.parent != 0 && leave.kind == KZ_ORDINARY;
}

/* ATTEND must be the application's next one after LEAVE, without a `reinstate` in between. */
static inline bool kz_reassignment_is_complete(struct kz_attendance_change leave,
                                               struct kz_attendance_change attend)
{
    return kz_reassignment_may_begin(leave) && attend.parent == leave.parent &&
           attend.kindergarten != leave.kindergarten && attend.actor == leave.actor &&
           attend.time - leave.time <= KZ_REASSIGNMENT_MS;
}

#endif
