/* SPDX-License-Identifier: Apache-2.0 */
/* The sections of all kindergartens at the current entry of a replay. It serves code that has no
 * queue change index, and gives the same answers as history/sections.h. The functions abort the
 * process if memory runs out. */
#ifndef KZ_EXPLAIN_SECTION_TABLE_H
#define KZ_EXPLAIN_SECTION_TABLE_H

#include "client/replay/explain/application_map.h"
#include "client/replay/explain/section_entry.h"

/* One kindergarten of the ledger. A section with the parent 0 means none. */
struct kz_section_record {
    uint32_t kindergarten;
    uint32_t territory;
    struct kz_details_section written; /* What an administrator last wrote. */
    struct kz_details_section section; /* What counts. */
    /* The last entry that changed `section`, and the value before it. */
    uint64_t changed_at;
    struct kz_details_section earlier;
    /* True if that entry gave a new meaning to a number that families may have known. It is false
     * if a kindergarten first named itself, or became a section before it was ever open. */
    bool is_redefined;
    bool was_joined; /* True if it ever came under another number by such an entry. */
    bool was_open;
};

/* A zeroed struct is the state before the first entry. */
struct kz_section_table {
    struct kz_section_record *records;
    uint32_t count;
    uint32_t capacity;
    struct kz_application_map ordinals; /* The place of each kindergarten in `records`, from 1. */
    struct kz_application_map authors;  /* Maps a hash of a head's key and parent to an actor. */
};

/* Takes ENTRY, which MACHINE has just accepted. An entry that changes a `section` costs one pass
 * over its territory's kindergartens. */
void kz_section_table_take(struct kz_section_table *table, const struct kz_machine *machine,
                           const struct kz_entry *entry);
void kz_section_table_finish(struct kz_section_table *table);

/* Returns the record of KINDERGARTEN, which is all zeros if that does not exist. It is valid until
 * the next entry is taken. */
const struct kz_section_record *kz_section_table_get(const struct kz_section_table *table,
                                                     uint32_t kindergarten);

/* Returns the actor that stands for ACTOR as an author. A head's key has one actor for each section
 * of its kindergarten, and the first of them that was passed here stands for all. Any other actor
 * stands for itself. */
uint32_t kz_section_table_author(struct kz_section_table *table, const struct kz_machine *machine,
                                 uint32_t actor);

bool kz_section_is_same(struct kz_details_section one, struct kz_details_section other);

#endif
