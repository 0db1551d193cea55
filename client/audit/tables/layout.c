/* SPDX-License-Identifier: Apache-2.0 */
/* Derives the headings of the CSV files and the script for SQLite from one list of columns. */
#include "client/audit/tables/layout.h"

#include <inttypes.h>
#include <string.h>

#define STANDING                                                                                 \
    "state TEXT, territory INTEGER, birth_year INTEGER, kind TEXT, category TEXT, "              \
    "applied_at TEXT, owed INTEGER, unused INTEGER, kindergarten INTEGER, destination INTEGER, " \
    "confirmed INTEGER, last_day TEXT, until TEXT, wishes TEXT, twin INTEGER, transfer INTEGER"

static const struct {
    const char *file;
    const char *key;
    const char *columns;
    bool has_names; /* True if it has the columns `name` and `details`, which users wrote. */
} tables[KZ_TABLES_SCRIPT] = {
    [KZ_TABLES_ENTRIES] =
        {.file = "entries.csv",
         .key = "entry",
         .columns = "entry INTEGER, time TEXT, type TEXT, result TEXT, actor INTEGER, role TEXT, "
                    "signed INTEGER, territory INTEGER, application INTEGER, kindergarten INTEGER, "
                    "birth_year INTEGER, kind TEXT, places INTEGER, category TEXT, author TEXT, "
                    "document INTEGER, fields TEXT"},
    [KZ_TABLES_CHANGES] =
        {.file = "changes.csv",
         .key = "entry, application",
         .columns = "entry INTEGER, application INTEGER, changed TEXT, state_before TEXT, " STANDING
                    ", position_before INTEGER"},
    [KZ_TABLES_PLACE_CHANGES] = {.file = "place_changes.csv",
                                 .key = "kindergarten, birth_year, kind, entry",
                                 .columns = "entry INTEGER, kindergarten INTEGER, birth_year "
                                            "INTEGER, kind TEXT, free INTEGER, open INTEGER"},
    [KZ_TABLES_APPLICATIONS] = {.file = "applications.csv",
                                .key = "application",
                                .columns =
                                    "application INTEGER, child TEXT, position INTEGER, " STANDING},
    [KZ_TABLES_KINDERGARTENS] =
        {.file = "kindergartens.csv",
         .key = "kindergarten",
         .columns =
             "kindergarten INTEGER, territory INTEGER, name TEXT, open INTEGER, details TEXT",
         .has_names = true},
    [KZ_TABLES_TERRITORIES] =
        {.file = "territories.csv",
         .key = "territory",
         .columns =
             "territory INTEGER, name TEXT, utc_offset_minutes INTEGER, details TEXT, fields TEXT",
         .has_names = true},
    [KZ_TABLES_ACTORS] =
        {.file = "actors.csv",
         .key = "actor",
         .columns =
             "actor INTEGER, role TEXT, territory INTEGER, kindergarten INTEGER, key_hash TEXT"},
    [KZ_TABLES_LEDGER] = {.file = "ledger.csv",
                          .key = "last_entry",
                          .columns = "last_entry INTEGER, verdict TEXT, former_keys INTEGER, "
                                     "restores INTEGER, flaw TEXT, flaw_entry INTEGER"},
};

static const char script_start[] =
    "-- In this folder, run: sqlite3 ledger.db < load.sql\n"
    "-- It replaces the tables of an earlier run. After an error, the database is unchanged.\n"
    ".bail on\n"
    "BEGIN;\n";

static const char script_end[] =
    "\nDROP TABLE IF EXISTS history;\n"
    "CREATE TABLE history AS SELECT c.*, time, type, author, actor, role,\n"
    "    lag(c.category) OVER own AS category_before,\n"
    "    lag(c.kindergarten) OVER own AS kindergarten_before,\n"
    "    lag(destination) OVER own AS destination_before,\n"
    "    lag(transfer) OVER own AS transfer_before,\n"
    "    lead(entry) OVER own AS next_entry, lead(time) OVER own AS next_time,\n"
    "    julianday(applied_at) AS applied_day, julianday(time) - julianday(applied_at) AS days\n"
    "FROM changes c JOIN entries USING (entry)\n"
    "WINDOW own AS (PARTITION BY c.application ORDER BY entry);\n"
    "CREATE INDEX history_of_application ON history (application, entry);\n"
    "CREATE INDEX history_of_queue ON history\n"
    "    (state, territory, birth_year, kind, category, applied_day, entry, next_entry);\n"
    "\nDROP TABLE IF EXISTS wish_history;\n"
    "CREATE TABLE wish_history (entry INTEGER, application INTEGER, rank INTEGER,\n"
    "    kindergarten INTEGER, PRIMARY KEY (kindergarten, application, entry)) WITHOUT ROWID;\n"
    "INSERT INTO wish_history SELECT entry, application, key + 1, value\n"
    "FROM changes, json_each(wishes);\n"
    "COMMIT;\n";

const char *kz_tables_file_name(enum kz_tables_file file)
{
    return file == KZ_TABLES_SCRIPT ? "load.sql" : tables[file].file;
}

/* Returns the definition that follows COLUMN in a table's list, or NULL. */
static const char *next_column(const char *column)
{
    const char *comma = strchr(column, ',');
    return comma == NULL ? NULL : comma + strlen(", ");
}

static int name_size(const char *column)
{
    return (int)strcspn(column, " ");
}

void kz_tables_write_headings(FILE *const files[static KZ_TABLES_FILE_COUNT])
{
    for (enum kz_tables_file table = 0; table < KZ_TABLES_SCRIPT; table++)
        for (const char *column = tables[table].columns; column != NULL;
             column = next_column(column))
            (void)fprintf(files[table], "%.*s%c", name_size(column), column,
                          next_column(column) == NULL ? '\n' : ',');
}

/* SQLite can only print advice as the name of a failed constraint. So that a missing file gets it
 * too, the script goes on until `.bail on`, which stops it after any earlier error. The count is
 * that of the last column, which is null only in a row that was cut short. */
static void write_import(FILE *script, enum kz_tables_file table, const char *name,
                         uint64_t row_count)
{
    const char *file = tables[table].file;
    const char *last = strrchr(tables[table].columns, ',') + strlen(", ");

    (void)fprintf(script,
                  "CREATE TEMP TABLE loaded (count CONSTRAINT \"%s is missing or incomplete. Run "
                  "load.sql in the folder of the tables, or copy or write them again\"\n"
                  "    CHECK (count = %" PRIu64 "));\n"
                  ".bail off\n.import --csv --skip 1 %s %s\n"
                  "INSERT INTO temp.loaded SELECT count(%.*s) FROM %s;\n"
                  ".bail on\nDROP TABLE temp.loaded;\n",
                  file, row_count, file, name, name_size(last), last, name);
}

static void write_table(FILE *script, enum kz_tables_file table, uint64_t row_count)
{
    const char *file = tables[table].file;
    char name[32];

    (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(file, "."), file);
    (void)fprintf(script, "\nDROP TABLE IF EXISTS %s;\nCREATE TABLE %s (%s, PRIMARY KEY (%s));\n",
                  name, name, tables[table].columns, tables[table].key);
    write_import(script, table, name, row_count);
    (void)fprintf(script, "UPDATE %s SET", name);
    for (const char *column = tables[table].columns; column != NULL; column = next_column(column))
        (void)fprintf(script, "\n    %.*s = nullif(%.*s, '')%s", name_size(column), column,
                      name_size(column), column, next_column(column) == NULL ? ";\n" : ",");
    /* These remove the guards of kz_cell_text(), and details that would fail a whole query. */
    if (tables[table].has_names)
        (void)fprintf(script,
                      "UPDATE %s SET name = substr(name, 2) WHERE name GLOB '''*';\n"
                      "UPDATE %s SET details = NULL WHERE NOT json_valid(details);\n",
                      name, name);
}

void kz_tables_write_script(FILE *script, const uint64_t row_counts[static KZ_TABLES_SCRIPT])
{
    (void)fputs(script_start, script);
    for (enum kz_tables_file table = 0; table < KZ_TABLES_SCRIPT; table++)
        write_table(script, table, row_counts[table]);
    (void)fputs(script_end, script);
}
