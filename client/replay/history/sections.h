/* SPDX-License-Identifier: Apache-2.0 */
/* The sections of kindergartens, as their administrators wrote them (section_entry.h). The queue
 * change index has rows for each such entry, in separate lists like those of
 * wish_and_place_rows.h.
 *
 * Invariant: a section's parent is in the same territory, and is a section with itself as parent.
 * A kindergarten that names any other parent is not a section, so there are no chains.
 *
 * The lookups answer as of the last entry that MACHINE applied, which CHANGES must include. */
#ifndef KZ_HISTORY_SECTIONS_H
#define KZ_HISTORY_SECTIONS_H

#include "client/common/json/details_content.h"
#include "client/replay/history/change_index.h"

struct kz_section {
    uint32_t parent; /* The number of the kindergarten as a whole, which is one of its sections. */
    char language[KZ_LANGUAGE_CODE_SIZE];
    uint64_t since; /* The entry from which it has had this parent and this language. */
};

/* Appends the rows of ENTRY, if it has any, to ROWS. ENTRY is the last entry that MACHINE applied.
 * Returns false if memory runs out. */
bool kz_sections_add_rows(struct kz_steps *rows, const struct kz_machine *machine,
                          const struct kz_entry *entry);

/* Returns false if KINDERGARTEN is not a section, or does not exist. The cost is linear in the
 * number of `details` entries that administrators have written for its sections. */
bool kz_sections_find(const struct kz_change_index *changes, const struct kz_machine *machine,
                      uint32_t kindergarten, struct kz_section *out_section);

/* Returns the parent of KINDERGARTEN or, if it is not a section, KINDERGARTEN itself. */
uint32_t kz_sections_parent(const struct kz_change_index *changes, const struct kz_machine *machine,
                            uint32_t kindergarten);

/* Iterates over the parts of the kindergarten that KINDERGARTEN belongs to, open or closed, in
 * ascending order of their numbers. One without sections is its own only part. CURSOR must start
 * at 0. The cost does not depend on the other kindergartens. */
bool kz_sections_next_part(const struct kz_change_index *changes, const struct kz_machine *machine,
                           uint32_t kindergarten, uint32_t *cursor,
                           struct kz_kindergarten_fields *out_part);

#endif
