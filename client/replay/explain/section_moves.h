/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes reassignments (operation.h) during an audit. It also requires that neither
 * section was ever joined to a parent after it had been open by itself, so that an administrator
 * cannot hide a move by joining two kindergartens.
 *
 * The functions abort the process if memory runs out. */
#ifndef KZ_EXPLAIN_SECTION_MOVES_H
#define KZ_EXPLAIN_SECTION_MOVES_H

#include "client/replay/explain/operation.h"
#include "client/replay/explain/section_table.h"

/* The `leave` of a reassignment. */
struct kz_section_move {
    uint64_t index;
    struct kz_attendance_change leave; /* Its parent is 0 if the move is over. */
    struct kz_details_section section; /* The one that the child left. */
    /* True if the child was enrolled there when it was a section already. Its family then knew the
     * language, and the reassignment takes the place of a transfer. */
    bool knew_language;
};

/* A zeroed struct is the state before the first entry. */
struct kz_section_moves {
    struct kz_section_move *begun; /* The last one of each application that has left a section. */
    uint32_t count;
    uint32_t capacity;
    struct kz_application_map ordinals; /* The place of each application in `begun`, from 1. */
    struct kz_application_map enrolled; /* 1 for an application that was enrolled in a section. */
};

/* Takes ENTRY, which MACHINE has just accepted and TABLE has taken. Returns true if it is the
 * `attend` of a reassignment, and then sets OUT_MOVE. */
bool kz_section_moves_take(struct kz_section_moves *moves, const struct kz_section_table *table,
                           const struct kz_machine *machine, const struct kz_entry *entry,
                           struct kz_section_move *out_move);
void kz_section_moves_finish(struct kz_section_moves *moves);

#endif
