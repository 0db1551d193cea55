/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes the entries that decide whether a kindergarten is a section, which is the part of a
 * kindergarten that teaches in one language. docs/reference/details.md specifies sections.
 *
 * A head may write its own kindergarten's details, and the state machine keeps only the latest
 * ones. The present content therefore proves nothing: only an administrator's entry counts. */
#ifndef KZ_EXPLAIN_SECTION_ENTRY_H
#define KZ_EXPLAIN_SECTION_ENTRY_H

#include "client/common/json/details_content.h"
#include "statemachine/rules/machine.h"

/* Returns true if ENTRY, which is the last entry that MACHINE applied, is an administrator's
 * accepted `details` of a kindergarten. OUT_SECTION is then what it says, with the parent 0 if it
 * names no valid section. That holds until the kindergarten's next such entry. */
bool kz_section_entry_read(const struct kz_machine *machine, const struct kz_entry *entry,
                           struct kz_details_section *out_section);

/* Returns true if a kindergarten that names PARENT is a section. PARENTS_PARENT is what PARENT
 * names itself, or 0 if it is not in the same territory. There are therefore no chains. */
static inline bool kz_section_counts(uint32_t parent, uint32_t parents_parent)
{
    return parent != 0 && parents_parent == parent;
}

#endif
