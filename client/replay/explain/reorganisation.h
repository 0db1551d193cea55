/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the entries of a join or a closing (operation.h) for the audit, which cannot trust a mark.
 *
 * An entry belongs to a join only if it gives an application nothing but what its *original* has.
 * That is a live or attending application of the same child and kind, in a territory whose details
 * merge it into this one. The functions abort the process if memory runs out. */
#ifndef KZ_EXPLAIN_REORGANISATION_H
#define KZ_EXPLAIN_REORGANISATION_H

#include "client/replay/explain/section_table.h"

enum kz_reorganising_role {
    KZ_REORGANISING_NONE,
    KZ_REORGANISING_JOIN,       /* It repeats a fact of the original, or ends the original. */
    KZ_REORGANISING_CLOSING,    /* It ends an application of a closed birth year. */
    KZ_REORGANISING_FALSE_MOVE, /* It looks like a part of a move, but the two differ. */
};

struct kz_reorganising {
    enum kz_reorganising_role role;
    /* The other members are set only for a join. */
    uint32_t village;
    uint32_t town;
    uint32_t original;
    uint32_t successor; /* It is set only for an ending. */
};

/* A zeroed struct is the state before the first entry. */
struct kz_merged_territories {
    struct kz_application_map towns;    /* By a territory, its `merged_into`. */
    struct kz_application_map replaced; /* By a kindergarten, its `replaces`. */
    /* The kindergartens that have had a place or a child. A `replaces` that is written later does
     * not count, or a child could be moved into any kindergarten of the town. */
    struct kz_application_map used;
};

/* Takes ENTRY, which MACHINE has just accepted, and which SECTIONS has taken. */
void kz_merged_territories_take(struct kz_merged_territories *merged,
                                const struct kz_section_table *sections,
                                const struct kz_machine *machine, const struct kz_entry *entry);
void kz_merged_territories_finish(struct kz_merged_territories *merged);

/* Returns the role of ENTRY, which MACHINE has just accepted if IS_APPLIED, and otherwise will
 * accept next. */
struct kz_reorganising kz_reorganising_read(const struct kz_merged_territories *merged,
                                            const struct kz_section_table *sections,
                                            const struct kz_machine *machine,
                                            const struct kz_entry *entry, bool is_applied);

#endif
