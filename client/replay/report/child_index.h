/* SPDX-License-Identifier: Apache-2.0 */
/* An index from a child's pseudonym to its applications in all territories. The state machine has
 * no such index, because the rules never compare applications of different territories. */
#ifndef KZ_REPORT_CHILD_INDEX_H
#define KZ_REPORT_CHILD_INDEX_H

#include "client/replay/report/count_map.h"
#include "statemachine/rules/machine.h"

/* An element of the list of applications whose pseudonyms have, or once had, the same hash. */
struct kz_child_link {
    uint32_t application;
    uint32_t next; /* The index of the next link plus 1, or 0 at the end of the list. */
};

/* A zeroed struct is an empty index. */
struct kz_child_index {
    /* Maps the hash of a pseudonym to the index of its first link, plus 1. */
    struct kz_count_map first;
    struct kz_child_link *links;
    uint32_t count;
    uint32_t capacity;
};

/* Adds APPLICATION under the pseudonym CHILD, unless it is there already. Stores in OUT_CURSOR the
 * start of that child's list, for kz_child_index_next(). Returns false if memory runs out. */
bool kz_child_index_add(struct kz_child_index *index, const uint8_t child[static KZ_ID_SIZE],
                        uint64_t application, uint32_t *out_cursor);

/* Stores in OUT_OTHER the next application other than ONE that now has the same pseudonym in
 * MACHINE, or returns false at the end. */
bool kz_child_index_next(const struct kz_child_index *index, const struct kz_machine *machine,
                         const struct kz_application_view *one, uint32_t *cursor,
                         struct kz_application_view *out_other);

void kz_child_index_finish(struct kz_child_index *index);

#endif
