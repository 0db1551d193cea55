/* SPDX-License-Identifier: Apache-2.0 */
/* The rows of entries.csv. They take an entry's fields from the schema, so a new type or field
 * needs no change here. */
#ifndef KZ_AUDIT_TABLES_ENTRY_ROW_H
#define KZ_AUDIT_TABLES_ENTRY_ROW_H

#include "client/audit/replay.h"
#include "client/replay/explain/entry_changes.h"

/* The facts about earlier entries that a row needs. A zeroed struct precedes the first entry. */
struct kz_entry_rows {
    bool has_actors;
    bool has_signatures;
    bool has_fingerprint;
    bool has_protection; /* True if the rules protect deadlines by default (R61). */
};

/* Writes the cells of STEP's entry, which made CHANGES, as the functions of cells.h do. Call it for
 * each entry in order. */
char *kz_entry_row_put(char *out, struct kz_entry_rows *rows, const struct kz_replay_step *step,
                       const struct kz_entry_changes *changes);

/* Writes one cell: a JSON object of the settings in POLICY. */
char *kz_entry_row_put_settings(char *out, const struct kz_policy_fields *policy);

/* Returns the present UTC offset of TERRITORY or, if it does not exist, of the first territory. */
int32_t kz_entry_row_offset(const struct kz_machine *machine, uint32_t territory);

#endif
