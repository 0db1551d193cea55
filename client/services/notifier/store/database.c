/* SPDX-License-Identifier: Apache-2.0 */
/* The SQLite connection. It runs in WAL mode with synchronous=NORMAL, in which a commit needs no
 * sync and a power cut cannot corrupt the database. A durable commit then syncs the WAL itself. */
#include "client/services/notifier/store/database.h"

#include "client/common/process/logger.h"
#include "log/files/atomic_file.h"
#include "log/files/directory.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"

#include <errno.h>
#include <inttypes.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define STATEMENTS_MAX 80
#define SQL_SIZE_MAX   256
#define CHECKSUM_SIZE  8
/* After a VACUUM, the next one waits for one call of kz_database_maintain() per this many pages.
 * That limits the average rate of rewriting to 128 KiB a second. */
#define VACUUM_PAGES_PER_CALL 32

/* Temporary tables stay in memory, so that personal data never reaches another file. */
static const char SETTINGS[] = "PRAGMA synchronous = NORMAL; PRAGMA secure_delete = ON;"
                               "PRAGMA temp_store = MEMORY; PRAGMA cell_size_check = ON;"
                               "PRAGMA trusted_schema = OFF; PRAGMA wal_autocheckpoint = 0";

struct kz_database {
    sqlite3 *sqlite;
    sqlite3_stmt *statements[STATEMENTS_MAX]; /* Prepared statements, found by their text. */
    unsigned statement_count;
    enum kz_commit_mode mode; /* The mode of the current transaction. */
    bool is_read_only;
    bool needs_reconnect;
    bool needs_checkpoint;
    bool needs_vacuum;
    bool has_vacuum_failed;
    int64_t calls_until_vacuum;
    uint64_t io_errors;
    uint64_t corruptions;
    char path[KZ_PATH_SIZE]; /* Empty for a database in memory. */
};

enum row_filter { ALL_ROWS, INTACT_ROWS, DAMAGED_ROWS };

struct row_receiver {
    enum row_filter filter;
    kz_database_row_fn *on_row;
    void *context;
};

/* Converts the SQLite result CODE to a status. errno must have been cleared before the call. */
static enum kz_status status_of(struct kz_database *database, int code, const char *verb,
                                struct kz_error *error)
{
    int primary = code & 0xff;
    enum kz_status status = KZ_IO;

    if (primary == SQLITE_OK || primary == SQLITE_DONE) return KZ_OK;
    /* SQLite reports a page that the disk failed to read as corruption. */
    if (primary == SQLITE_CORRUPT && errno == EIO) primary = SQLITE_IOERR;
    if (primary == SQLITE_IOERR || primary == SQLITE_READONLY) {
        database->io_errors++;
        database->needs_reconnect = true;
    }
    if ((primary == SQLITE_IOERR || primary == SQLITE_CANTOPEN) && errno != 0 && errno != ENOENT)
        return kz_file_fail(verb, database->path, error);
    if (primary == SQLITE_FULL) status = KZ_NO_SPACE;
    if (primary == SQLITE_BUSY) status = KZ_LOCKED;
    /* The program's own statements are valid, so SQLITE_ERROR means a damaged header or schema. */
    if (primary == SQLITE_CORRUPT || primary == SQLITE_NOTADB || primary == SQLITE_ERROR) {
        database->corruptions++;
        status = KZ_CORRUPT;
    }
    return kz_error_set(error, status, "cannot %s %s: %s", verb, database->path,
                        sqlite3_errstr(code));
}

/* ---- The connection ---- */

static bool has_companion(const struct kz_database *database, const char *suffix)
{
    char path[KZ_PATH_SIZE + 8];

    (void)snprintf(path, sizeof path, "%s%s", database->path, suffix);
    return access(path, F_OK) == 0;
}

/* Returns the URI of the database, which the caller frees with sqlite3_free(). Without the
 * parameters, even a reader would create a WAL and write to the WAL's index. */
static char *make_uri(const struct kz_database *database)
{
    sqlite3_str *uri = sqlite3_str_new(NULL);

    sqlite3_str_appendall(uri, database->path[0] == '\0' ? ":memory:" : "file:");
    for (const char *next = database->path; *next != '\0'; next++)
        sqlite3_str_appendf(uri, "%%%02x", (unsigned char)*next);
    if (database->is_read_only && !has_companion(database, "-wal")) {
        sqlite3_str_appendall(uri, "?immutable=1");
    } else if (database->is_read_only && has_companion(database, "-shm")) {
        sqlite3_str_appendall(uri, "?readonly_shm=1");
    }
    return sqlite3_str_finish(uri);
}

static void close_connection(struct kz_database *database)
{
    while (database->statement_count > 0)
        (void)sqlite3_finalize(database->statements[--database->statement_count]);
    (void)sqlite3_close(database->sqlite);
    database->sqlite = NULL;
}

/* Opens the connection, or opens it again after an I/O error. After a failed sync, the kernel may
 * have dropped pages of the WAL. A new connection validates the WAL and ignores what follows such a
 * gap, whereas the old one would copy the gap into the database. */
static enum kz_status reconnect(struct kz_database *database, struct kz_error *error)
{
    int flags = (database->is_read_only ? SQLITE_OPEN_READONLY : SQLITE_OPEN_READWRITE) |
                SQLITE_OPEN_URI | SQLITE_OPEN_NOMUTEX;
    char *uri = make_uri(database);

    KZ_ASSERT(uri != NULL);
    close_connection(database);
    errno = 0;
    int code = sqlite3_open_v2(uri, &database->sqlite, flags, NULL);
    sqlite3_free(uri);
    /* If SQLite cannot open the file for writing, it silently opens it for reading. */
    if (code == SQLITE_OK && !database->is_read_only &&
        sqlite3_db_readonly(database->sqlite, "main"))
        code = SQLITE_CANTOPEN;
    if (code == SQLITE_OK)
        code = sqlite3_db_config(database->sqlite, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
    /* A reader may have to wait briefly while the notifier resets the WAL. */
    if (code == SQLITE_OK && database->is_read_only)
        code = sqlite3_busy_timeout(database->sqlite, 10000);
    if (code == SQLITE_OK) code = sqlite3_exec(database->sqlite, SETTINGS, NULL, NULL, NULL);
    database->needs_reconnect = code != SQLITE_OK;
    database->needs_checkpoint = true;
    return status_of(database, code, "open", error);
}

enum kz_status kz_database_connect(const char *path, bool is_read_only,
                                   struct kz_database **out_database, struct kz_error *error)
{
    struct kz_database *database = kz_allocator_system.allocate(NULL, sizeof *database);

    (void)snprintf(database->path, sizeof database->path, "%s", path == NULL ? "" : path);
    database->is_read_only = is_read_only;
    /* The previous process may have been killed between an erasure and its VACUUM. */
    database->needs_vacuum = true;
    enum kz_status status = reconnect(database, error);
    if (status == KZ_OK) {
        *out_database = database;
    } else {
        kz_database_disconnect(database);
    }
    return status;
}

void kz_database_disconnect(struct kz_database *database)
{
    if (database == NULL) return;
    if (!database->needs_checkpoint && !database->needs_reconnect)
        (void)sqlite3_db_config(database->sqlite, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 0, NULL);
    close_connection(database);
    free(database);
}

/* Makes sure that what is written next reaches the file that the next start will read. */
static enum kz_status prepare_to_write(struct kz_database *database, struct kz_error *error)
{
    int has_moved = 0;

    if (database->needs_reconnect) return reconnect(database, error);
    (void)sqlite3_file_control(database->sqlite, "main", SQLITE_FCNTL_HAS_MOVED, &has_moved);
    if (has_moved == 0) return KZ_OK;
    return kz_error_set(error, KZ_IO,
                        "%s was removed or replaced while the notifier was running; stop the "
                        "notifier, restore the file, and start the notifier again",
                        database->path);
}

/* ---- Statements ---- */

/* Computes the checksum of COUNT COLUMNS. Returns false if they are too large for a row. */
static bool compute_checksum(const struct kz_sql_value *columns, size_t count,
                             uint8_t out_hash[static KZ_SHA256_SIZE])
{
    uint8_t bytes[KZ_DATABASE_ROW_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);

    for (const struct kz_sql_value *column = columns; column < columns + count; column++) {
        kz_write_u8(&writer, (uint8_t)column->type);
        kz_write_u64(&writer,
                     column->type == KZ_SQL_INTEGER ? (uint64_t)column->integer : column->size);
        if (column->size > 0) kz_write_bytes(&writer, column->bytes, column->size);
    }
    if (writer.failed) return false;
    kz_sha256(bytes, kz_writer_size(&writer), out_hash);
    return true;
}

static bool is_intact(const struct kz_sql_value *columns, size_t count)
{
    uint8_t hash[KZ_SHA256_SIZE];

    return count > 1 && columns[count - 1].size == CHECKSUM_SIZE &&
           compute_checksum(columns, count - 1, hash) &&
           memcmp(hash, columns[count - 1].bytes, CHECKSUM_SIZE) == 0;
}

static struct kz_sql_value read_column(sqlite3_stmt *statement, int index)
{
    int type = sqlite3_column_type(statement, index);

    if (type == SQLITE_INTEGER) return KZ_SQL_INTEGER_OF(sqlite3_column_int64(statement, index));
    if (type == SQLITE_NULL) return (struct kz_sql_value){.type = KZ_SQL_NULL};
    const void *bytes = type == SQLITE_TEXT ? sqlite3_column_text(statement, index)
                                            : sqlite3_column_blob(statement, index);
    return (struct kz_sql_value){type == SQLITE_TEXT ? KZ_SQL_TEXT : KZ_SQL_BLOB, 0, bytes,
                                 (size_t)sqlite3_column_bytes(statement, index)};
}

static void deliver_row(struct kz_database *database, sqlite3_stmt *statement,
                        const struct row_receiver *receiver)
{
    struct kz_sql_value columns[KZ_DATABASE_COLUMNS_MAX] = {0};
    size_t count = 0;

    for (; count < KZ_DATABASE_COLUMNS_MAX && (int)count < sqlite3_column_count(statement); count++)
        columns[count] = read_column(statement, (int)count);
    if (receiver->filter == ALL_ROWS ||
        is_intact(columns, count) == (receiver->filter == INTACT_ROWS)) {
        receiver->on_row(receiver->context, columns);
    } else if (receiver->filter == INTACT_ROWS) {
        database->corruptions++;
        kz_logger_write(KZ_LEVEL_ERROR, "store_row_damaged file=%s key=%" PRId64, database->path,
                        columns[0].integer);
    }
}

static int bind_value(sqlite3_stmt *statement, int index, const struct kz_sql_value *value)
{
    const void *bytes = value->size > 0 ? value->bytes : "";

    if (value->type == KZ_SQL_INTEGER) return sqlite3_bind_int64(statement, index, value->integer);
    if (value->type == KZ_SQL_NULL) return sqlite3_bind_null(statement, index);
    return value->type == KZ_SQL_TEXT
               ? sqlite3_bind_text(statement, index, bytes, (int)value->size, SQLITE_STATIC)
               : sqlite3_bind_blob(statement, index, bytes, (int)value->size, SQLITE_STATIC);
}

static int prepare(struct kz_database *database, const char *sql, sqlite3_stmt **out_statement)
{
    for (unsigned i = 0; i < database->statement_count; i++) {
        if (strcmp(sqlite3_sql(database->statements[i]), sql) != 0) continue;
        *out_statement = database->statements[i];
        return SQLITE_OK;
    }
    KZ_ASSERT(database->statement_count < STATEMENTS_MAX);
    int code = sqlite3_prepare_v2(database->sqlite, sql, -1, out_statement, NULL);
    if (code == SQLITE_OK) database->statements[database->statement_count++] = *out_statement;
    return code;
}

/* Runs one statement to its end. RECEIVER is NULL if the statement writes. */
static enum kz_status run(struct kz_database *database, const char *sql,
                          const struct kz_sql_value *parameters, size_t count,
                          const struct row_receiver *receiver, struct kz_error *error)
{
    sqlite3_stmt *statement = NULL;

    errno = 0;
    int code = prepare(database, sql, &statement);
    for (size_t i = 0; i < count && code == SQLITE_OK; i++)
        code = bind_value(statement, (int)i + 1, &parameters[i]);
    if (code == SQLITE_OK) code = sqlite3_step(statement);
    for (; code == SQLITE_ROW; code = sqlite3_step(statement))
        if (receiver != NULL) deliver_row(database, statement, receiver);
    enum kz_status status = status_of(database, code, receiver == NULL ? "write" : "read", error);
    (void)sqlite3_reset(statement);
    return status;
}

enum kz_status kz_database_execute(struct kz_database *database, const char *sql,
                                   kz_database_row_fn *on_row, void *context,
                                   struct kz_error *error)
{
    const struct row_receiver receiver = {ALL_ROWS, on_row, context};
    return run(database, sql, NULL, 0, on_row == NULL ? NULL : &receiver, error);
}

enum kz_status kz_database_select(struct kz_database *database, const char *sql,
                                  const struct kz_sql_value *parameters, size_t count,
                                  kz_database_row_fn *on_row, void *context, struct kz_error *error)
{
    const struct row_receiver receiver = {INTACT_ROWS, on_row, context};
    enum kz_status status = database->needs_reconnect ? reconnect(database, error) : KZ_OK;

    return status == KZ_OK ? run(database, sql, parameters, count, &receiver, error) : status;
}

enum kz_status kz_database_select_damaged(struct kz_database *database, const char *table,
                                          kz_database_row_fn *on_row, void *context,
                                          struct kz_error *error)
{
    const struct row_receiver receiver = {DAMAGED_ROWS, on_row, context};
    char sql[SQL_SIZE_MAX];

    (void)snprintf(sql, sizeof sql, "SELECT * FROM %s", table);
    return run(database, sql, NULL, 0, &receiver, error);
}

/* ---- Transactions ---- */

enum kz_status kz_database_begin(struct kz_database *database, enum kz_commit_mode mode,
                                 struct kz_error *error)
{
    enum kz_status status = prepare_to_write(database, error);

    if (status != KZ_OK) return status;
    KZ_ASSERT(sqlite3_get_autocommit(database->sqlite));
    database->mode = mode;
    database->needs_checkpoint = true;
    return run(database, "BEGIN IMMEDIATE", NULL, 0, NULL, error);
}

/* Syncs the WAL. synchronous=FULL would not sync after a transaction that changes nothing, such as
 * the durable write of a row that an unsynced transaction has already written. */
static enum kz_status sync_wal(struct kz_database *database, struct kz_error *error)
{
    sqlite3_file *wal = NULL;

    (void)sqlite3_file_control(database->sqlite, "main", SQLITE_FCNTL_JOURNAL_POINTER, &wal);
    KZ_ASSERT(wal != NULL && wal->pMethods != NULL);
    errno = 0;
    return status_of(database, wal->pMethods->xSync(wal, SQLITE_SYNC_NORMAL), "sync", error);
}

/* Moves the WAL into the database and empties it. If a reader prevents that, it syncs the WAL. */
static enum kz_status checkpoint(struct kz_database *database, struct kz_error *error)
{
    if (!database->needs_checkpoint) return KZ_OK;
    errno = 0;
    int code =
        sqlite3_wal_checkpoint_v2(database->sqlite, "main", SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL);
    if (code == SQLITE_BUSY) return sync_wal(database, error);
    database->needs_checkpoint = code != SQLITE_OK;
    return status_of(database, code, "write", error);
}

/* Makes the last commit durable. SQLite cannot distinguish a damaged WAL from a torn one and drops
 * the rest silently, so the commit also moves into the database, where damage is detected. If only
 * that fails, kz_database_maintain() repeats it. */
static enum kz_status make_durable(struct kz_database *database, struct kz_error *error)
{
    enum kz_status status = sync_wal(database, error);

    if (status == KZ_OK) (void)checkpoint(database, NULL);
    return status;
}

enum kz_status kz_database_end(struct kz_database *database, enum kz_status status,
                               struct kz_error *error)
{
    if (status == KZ_OK) status = run(database, "COMMIT", NULL, 0, NULL, error);
    if (status == KZ_OK)
        return database->mode == KZ_COMMIT_DURABLE ? make_durable(database, error) : KZ_OK;
    if (database->sqlite != NULL && !sqlite3_get_autocommit(database->sqlite) &&
        run(database, "ROLLBACK", NULL, 0, NULL, NULL) != KZ_OK)
        database->needs_reconnect = true;
    return status;
}

static void read_integer(void *context, const struct kz_sql_value *columns)
{
    *(int64_t *)context = columns[0].integer;
}

/* Schedules a VACUUM if TABLE has a row with KEY, whose content is about to be replaced. */
static enum kz_status note_replacement(struct kz_database *database, const char *table,
                                       const struct kz_sql_value *key, struct kz_error *error)
{
    int64_t exists = 0;
    const struct row_receiver receiver = {ALL_ROWS, read_integer, &exists};
    char sql[SQL_SIZE_MAX];

    (void)snprintf(sql, sizeof sql, "SELECT 1 FROM %s WHERE rowid = ?", table);
    enum kz_status status = run(database, sql, key, 1, &receiver, error);
    if (exists != 0) database->needs_vacuum = true;
    return status;
}

enum kz_status kz_database_put(struct kz_database *database, const char *table,
                               const struct kz_sql_value *columns, size_t count,
                               struct kz_error *error)
{
    struct kz_sql_value row[KZ_DATABASE_COLUMNS_MAX];
    uint8_t hash[KZ_SHA256_SIZE];
    char sql[SQL_SIZE_MAX];
    char marks[2 * KZ_DATABASE_COLUMNS_MAX] = "";

    KZ_ASSERT(!sqlite3_get_autocommit(database->sqlite));
    KZ_ASSERT(count > 0 && count < KZ_DATABASE_COLUMNS_MAX && columns[0].type == KZ_SQL_INTEGER);
    bool fits = compute_checksum(columns, count, hash);
    KZ_ASSERT(fits);
    for (size_t i = 0; i < count; i++) {
        row[i] = columns[i];
        marks[2 * i] = '?';
        marks[2 * i + 1] = ',';
    }
    row[count] = KZ_SQL_BLOB_OF(hash, CHECKSUM_SIZE);
    (void)snprintf(sql, sizeof sql, "REPLACE INTO %s VALUES (%s?)", table, marks);
    enum kz_status status =
        database->mode == KZ_COMMIT_DURABLE ? note_replacement(database, table, row, error) : KZ_OK;
    return status == KZ_OK ? run(database, sql, row, count + 1, NULL, error) : status;
}

enum kz_status kz_database_delete(struct kz_database *database, const char *sql,
                                  const struct kz_sql_value *parameters, size_t count,
                                  struct kz_error *error)
{
    KZ_ASSERT(!sqlite3_get_autocommit(database->sqlite));
    enum kz_status status = run(database, sql, parameters, count, NULL, error);
    if (status == KZ_OK && sqlite3_changes(database->sqlite) > 0) database->needs_vacuum = true;
    return status;
}

/* ---- Maintenance ---- */

static void read_verdict(void *context, const struct kz_sql_value *columns)
{
    *(bool *)context = columns[0].type == KZ_SQL_TEXT && strcmp(columns[0].bytes, "ok") == 0;
}

enum kz_status kz_database_check_structure(struct kz_database *database, struct kz_error *error)
{
    bool is_valid = false;
    enum kz_status status =
        kz_database_execute(database, "PRAGMA integrity_check(1)", read_verdict, &is_valid, error);

    return status != KZ_OK || is_valid ? status
                                       : status_of(database, SQLITE_CORRUPT, "read", error);
}

/* Rebuilds the database. secure_delete overwrites a deleted row, but not the copies that SQLite
 * left in the unused parts of pages when it moved the row earlier. A failure is only logged,
 * because a disk that has no room for a second copy may still have room for ordinary writes. */
static void vacuum(struct kz_database *database)
{
    struct kz_error error = {.text = ""};
    int64_t pages = 0;
    enum kz_status status =
        kz_database_execute(database, "PRAGMA page_count", read_integer, &pages, &error);

    /* A VACUUM would hide the loss of rows from a damaged page. */
    if (status == KZ_OK) status = kz_database_check_structure(database, &error);
    if (status == KZ_OK) status = run(database, "VACUUM", NULL, 0, NULL, &error);
    if (status != KZ_OK && !database->has_vacuum_failed)
        kz_logger_write(KZ_LEVEL_ERROR, "store_vacuum_failed reason=%s", error.text);
    database->has_vacuum_failed = database->needs_vacuum = status != KZ_OK;
    database->calls_until_vacuum = pages / VACUUM_PAGES_PER_CALL;
    database->needs_checkpoint = true;
}

enum kz_status kz_database_maintain(struct kz_database *database, struct kz_error *error)
{
    enum kz_status status = prepare_to_write(database, error);

    if (status == KZ_OK) status = checkpoint(database, error);
    if (database->calls_until_vacuum > 0) {
        database->calls_until_vacuum--;
    } else if (status == KZ_OK && database->needs_vacuum && !database->needs_checkpoint) {
        vacuum(database);
        status = prepare_to_write(database, error);
        if (status == KZ_OK) status = checkpoint(database, error);
    }
    return status;
}

uint64_t kz_database_io_errors(const struct kz_database *database)
{
    return database->io_errors;
}

uint64_t kz_database_corruptions(const struct kz_database *database)
{
    return database->corruptions;
}

enum kz_status kz_database_copy(struct kz_database *database, const char *path,
                                struct kz_error *error)
{
    sqlite3_int64 size = 0;
    uint8_t *bytes = sqlite3_serialize(database->sqlite, "main", &size, 0);

    if (bytes == NULL) return kz_error_set(error, KZ_IO, "cannot read the database for %s", path);
    /* These two bytes of the header select WAL mode, which a database in memory cannot have. */
    bytes[18] = bytes[19] = 2;
    const struct kz_atomic_file file = {
        .bytes = bytes, .size = (size_t)size, .mode = 0600, .is_sole_writer = true};
    enum kz_status status = kz_atomic_file_write(path, &file, error);
    explicit_bzero(bytes, (size_t)size);
    sqlite3_free(bytes);
    return status;
}
