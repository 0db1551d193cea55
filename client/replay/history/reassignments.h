/* SPDX-License-Identifier: Apache-2.0 */
/* Finds an application's reassignments (operation.h) in its history.
 *
 * A step has neither the actor nor the kindergarten, so the queue change index has a row for each
 * `leave` and `attend` of the department, in separate lists like those of wish_and_place_rows.h.
 *
 * The lookups answer as of the last entry that MACHINE applied, which CHANGES must include. Both
 * kindergartens must still be the sections that they were at the `leave`. */
#ifndef KZ_HISTORY_REASSIGNMENTS_H
#define KZ_HISTORY_REASSIGNMENTS_H

#include "client/replay/explain/operation.h"
#include "client/replay/history/change_index.h"

/* The department's `leave` from a section. */
struct kz_reassignment {
    uint64_t leave_index;
    int64_t leave_time;
    /* The `attend` that makes it a reassignment, and that entry's section. Both are 0 if the
     * department has written no `attend` since, or one that does not have the shape. */
    uint64_t attend_index;
    uint32_t destination;
};

/* Appends the row of ENTRY, if it has one, to ROWS. ENTRY is the last entry that MACHINE applied.
 * Returns false if memory runs out. */
bool kz_reassignments_add_row(struct kz_steps *rows, const struct kz_machine *machine,
                              const struct kz_entry *entry);

/* Finds the department's last `leave` of APPLICATION up to the entry TO. Returns false if there is
 * none, or if it cannot begin a reassignment. The cost is linear in the number of such entries
 * of 1 in 256 of the territory's applications. */
bool kz_reassignments_find(const struct kz_change_index *changes, const struct kz_machine *machine,
                           const struct kz_application_view *application, uint64_t to,
                           struct kz_reassignment *out_reassignment);

#endif
