/* SPDX-License-Identifier: Apache-2.0 */
/* The notifier's connection to its SQLite database: rows with checksums, transactions and periodic
 * maintenance. database_schema.c defines the tables, and database_file.h opens the file.
 *
 * Invariants:
 * 1. The last column of every row is a checksum of the other columns, because SQLite has none of
 *    its own. A row with a wrong checksum is logged and counted, and never returned.
 * 2. A KZ_COMMIT_DURABLE transaction is on the disk when it ends. A KZ_COMMIT_UNSYNCED transaction
 *    survives a crash of the process, and is on the disk after the next kz_database_maintain().
 * 3. kz_database_maintain() removes from the files what was deleted, and what a durable transaction
 *    replaced.
 *
 * The checksum is the first 8 bytes of the SHA-256 of the other columns. Each column contributes
 * the following bytes, with little-endian integers. The backup computes the same checksum in
 * ops/kezek_setup/backup/notifier_store.py.
 *
 *   OFFSET SIZE FIELD
 *        0    1 type (enum kz_sql_type)
 *        1    8 the value of an integer, the size n of a text or blob, or 0 for NULL
 *        9    n the bytes of a text or blob
 */
#ifndef KZ_NOTIFIER_STORE_DATABASE_H
#define KZ_NOTIFIER_STORE_DATABASE_H

#include "statemachine/base/status.h"

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define KZ_DATABASE_COLUMNS_MAX 32
/* The maximum size of a row, counted as for its checksum. */
#define KZ_DATABASE_ROW_SIZE_MAX 8192

enum kz_sql_type { KZ_SQL_NULL, KZ_SQL_INTEGER, KZ_SQL_TEXT, KZ_SQL_BLOB };

/* A column or a parameter. The members that its type does not use are zero. */
struct kz_sql_value {
    enum kz_sql_type type;
    int64_t integer;
    const void *bytes; /* A text ends with a zero byte, which `size` does not count. */
    size_t size;
};

#define KZ_SQL_INTEGER_OF(value) ((struct kz_sql_value){KZ_SQL_INTEGER, (int64_t)(value), NULL, 0})
#define KZ_SQL_TEXT_OF(text)     ((struct kz_sql_value){KZ_SQL_TEXT, 0, (text), strlen(text)})

#define KZ_SQL_BLOB_OF(bytes, size) ((struct kz_sql_value){KZ_SQL_BLOB, 0, (bytes), (size)})

enum kz_commit_mode { KZ_COMMIT_UNSYNCED, KZ_COMMIT_DURABLE };

struct kz_database;

/* Receives the COLUMNS of one row, which are valid during the call. It must not use the database.
 */
typedef void kz_database_row_fn(void *context, const struct kz_sql_value *columns);

/* Unless a comment says otherwise, the functions below fail with KZ_IO, KZ_NO_SPACE, KZ_CORRUPT or
 * KZ_LOCKED (another program is writing to the database). They never wait for a lock. */

/* ---- Reading and writing ---- */

/* Runs SQL, which has the form "SELECT * FROM table ...", with COUNT PARAMETERS, and calls ON_ROW
 * for each intact row. It needs no transaction. */
enum kz_status kz_database_select(struct kz_database *database, const char *sql,
                                  const struct kz_sql_value *parameters, size_t count,
                                  kz_database_row_fn *on_row, void *context,
                                  struct kz_error *error);

/* Every write belongs to a transaction, and transactions do not nest:
 *
 *   status = kz_database_begin(database, KZ_COMMIT_DURABLE, error);
 *   if (status == KZ_OK) status = kz_database_put(database, "table", columns, count, error);
 *   return kz_database_end(database, status, error);
 *
 * kz_database_end() commits if STATUS is KZ_OK. Otherwise it rolls back and returns STATUS. If the
 * commit itself fails, the transaction is later found either complete or absent. */
enum kz_status kz_database_begin(struct kz_database *database, enum kz_commit_mode mode,
                                 struct kz_error *error);
enum kz_status kz_database_end(struct kz_database *database, enum kz_status status,
                               struct kz_error *error);

/* Inserts a row into TABLE, or replaces the row that has the same key. COLUMNS are the COUNT
 * columns before the checksum, and the first is the key, an integer. */
enum kz_status kz_database_put(struct kz_database *database, const char *table,
                               const struct kz_sql_value *columns, size_t count,
                               struct kz_error *error);

/* Runs SQL, which has the form "DELETE FROM table WHERE ...", with COUNT PARAMETERS. */
enum kz_status kz_database_delete(struct kz_database *database, const char *sql,
                                  const struct kz_sql_value *parameters, size_t count,
                                  struct kz_error *error);

/* ---- Maintenance ---- */

/* Moves the write-ahead log into the database and removes the traces of erased data. Call it once a
 * second, outside a transaction. Work that a reader in another process blocks is postponed. */
enum kz_status kz_database_maintain(struct kz_database *database, struct kz_error *error);

/* Returns the number of I/O errors so far. Each may have lost the unsynced transactions since the
 * last successful kz_database_maintain(). */
uint64_t kz_database_io_errors(const struct kz_database *database);

/* Returns how often a damaged row or page was found since the connection was opened. */
uint64_t kz_database_corruptions(const struct kz_database *database);

/* ---- For database_file.c ---- */

/* Connects to the existing database at PATH, or to a new one in memory if PATH is NULL. A
 * connection with IS_READ_ONLY changes and creates no file. */
enum kz_status kz_database_connect(const char *path, bool is_read_only,
                                   struct kz_database **out_database, struct kz_error *error);

/* Closes DATABASE, which may be NULL. If kz_database_maintain() has just succeeded, no write-ahead
 * log remains. Otherwise the files stay as they are. */
void kz_database_disconnect(struct kz_database *database);

/* Runs any one SQL statement. If ON_ROW is not NULL, it receives the rows, which are not verified.
 */
enum kz_status kz_database_execute(struct kz_database *database, const char *sql,
                                   kz_database_row_fn *on_row, void *context,
                                   struct kz_error *error);

/* Calls ON_ROW for each row of TABLE whose checksum is wrong. Only its key is meaningful. */
enum kz_status kz_database_select_damaged(struct kz_database *database, const char *table,
                                          kz_database_row_fn *on_row, void *context,
                                          struct kz_error *error);

/* Verifies the structure of all tables and indexes. */
enum kz_status kz_database_check_structure(struct kz_database *database, struct kz_error *error);

/* Writes a page-for-page copy of DATABASE to PATH, atomically and durably. */
enum kz_status kz_database_copy(struct kz_database *database, const char *path,
                                struct kz_error *error);

#endif
