/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes the reassignment of an attending child between the sections of one kindergarten. It
 * has no mark in the ledger. An `attend` is one only if all of these hold:
 *
 * 1. The same actor wrote the application's `leave` at most an hour before.
 * 2. The application is ordinary, and was not reinstated in between. The rules accept no other
 *    change of its child or its queue while it attends nothing.
 * 3. The two kindergartens differ, and each was a section of the same parent at its entry.
 * 4. Neither of them was ever joined to a parent after it had been open by itself.
 *
 * The functions abort the process if memory runs out. */
#ifndef KZ_EXPLAIN_SECTION_MOVES_H
#define KZ_EXPLAIN_SECTION_MOVES_H

#include "client/replay/explain/section_table.h"

#define KZ_SECTION_MOVE_MS_MAX INT64_C(3600000)

/* The `leave` of a reassignment. */
struct kz_section_move {
    uint64_t index;
    int64_t time;
    uint32_t actor;
    uint32_t from;
    struct kz_details_section section; /* That of `from`. Its parent is 0 if the move is over. */
    /* True if the child was enrolled in `from` when that was a section already. Its family then
     * knew the language, and the reassignment takes the place of a transfer. */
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
