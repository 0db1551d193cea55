/* SPDX-License-Identifier: Apache-2.0 */
/* The files and columns of the audit's tables, which docs/reference/tables.md describes. Programs
 * depend on them, so a column is only ever appended. */
#ifndef KZ_AUDIT_TABLES_LAYOUT_H
#define KZ_AUDIT_TABLES_LAYOUT_H

#include <stdint.h>
#include <stdio.h>

enum kz_tables_file {
    KZ_TABLES_ENTRIES,
    KZ_TABLES_CHANGES,
    KZ_TABLES_PLACE_CHANGES,
    KZ_TABLES_APPLICATIONS,
    KZ_TABLES_KINDERGARTENS,
    KZ_TABLES_TERRITORIES,
    KZ_TABLES_ACTORS,
    KZ_TABLES_LEDGER,
    KZ_TABLES_SCRIPT, /* It loads the CSV files above into SQLite. */
    KZ_TABLES_FILE_COUNT,
};

const char *kz_tables_file_name(enum kz_tables_file file);

void kz_tables_write_headings(FILE *const files[static KZ_TABLES_FILE_COUNT]);

/* Writes the SCRIPT, which fails unless each table gets its number of rows from ROW_COUNTS. */
void kz_tables_write_script(FILE *script, const uint64_t row_counts[static KZ_TABLES_SCRIPT]);

#endif
