/* SPDX-License-Identifier: Apache-2.0 */
/* The definition of a reassignment, which moves an attending child to another section of its
 * kindergarten. It has no mark in the ledger, and is a `leave` and an `attend` of this shape.
 * section_moves.h finds such pairs during a replay, and history/reassignments.h afterwards. */
#ifndef KZ_EXPLAIN_REASSIGNMENT_SHAPE_H
#define KZ_EXPLAIN_REASSIGNMENT_SHAPE_H

#include "statemachine/rules/machine.h"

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
