/* SPDX-License-Identifier: Apache-2.0 */
/* Creates, migrates and verifies the file of the notifier's database. */
#include "client/services/notifier/store/database_file.h"

#include "client/common/process/logger.h"
#include "client/services/notifier/store/database_schema.h"
#include "client/services/notifier/store/store_v1.h"
#include "log/files/atomic_file.h"
#include "log/files/directory.h"
#include "log/files/file_io.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <unistd.h>

#define NAME           "addresses"
#define DAMAGED_PREFIX NAME ".damaged-"
#define DAMAGED_MAX    100
#define HEADER_SIZE    20

enum file_kind { FILE_MISSING, FILE_VERSION_1, FILE_DATABASE };

struct store_file {
    const char *directory;
    char path[KZ_PATH_SIZE];
    enum file_kind kind;
    uint8_t *bytes; /* The content of a version 1 file, or NULL. */
    size_t size;
    uint64_t missing; /* A bit for each object that it lacks. See KZ_SCHEMA_FIRST_ADDITION. */
};

static enum kz_status refuse(const struct store_file *file, const char *reason,
                             struct kz_error *error)
{
    return kz_error_set(error, KZ_CORRUPT,
                        "%s is not a subscription store, or is damaged: %s. Restore it from a "
                        "backup. Without a backup, move it and any " NAME "-wal out of the "
                        "directory; all families must then add their addresses again",
                        file->path, reason);
}

/* ---- Identifying the file ---- */

/* Checks SQLite's magic string and the two bytes that select a rollback journal (1) or a WAL (2).
 */
static bool is_sqlite_header(const uint8_t header[static HEADER_SIZE])
{
    return memcmp(header, "SQLite format 3", 16) == 0 && header[18] == header[19] &&
           (header[18] == 1 || header[18] == 2);
}

static enum kz_status read_content(struct store_file *file, int descriptor, struct kz_error *error)
{
    uint8_t header[HEADER_SIZE];
    struct stat stat;
    size_t size = 0;

    if (fstat(descriptor, &stat) != 0) return kz_file_fail("read", file->path, error);
    enum kz_status status =
        kz_file_read_at(descriptor, file->path, 0, sizeof header, header, &size, error);
    if (status != KZ_OK) return status;
    if (kz_store_v1_has_header(header, size)) {
        file->kind = FILE_VERSION_1;
        file->bytes = kz_allocator_system.allocate(NULL, (size_t)stat.st_size + 1);
        return kz_file_read_at(descriptor, file->path, 0, (size_t)stat.st_size, file->bytes,
                               &file->size, error);
    }
    file->kind = FILE_DATABASE;
    if (size == 0) return refuse(file, "it is empty", error);
    if (size < sizeof header || !is_sqlite_header(header))
        return refuse(file, "its header is invalid", error);
    return KZ_OK;
}

/* Closing any descriptor of a file releases the process's POSIX locks on it, so this must run
 * before SQLite opens the file. */
static enum kz_status identify(struct store_file *file, struct kz_error *error)
{
    enum kz_status status = kz_path_join(file->directory, NAME, file->path, error);

    if (status != KZ_OK) return status;
    int descriptor = open(file->path, O_RDWR | O_CLOEXEC);
    if (descriptor < 0 && errno == EACCES)
        return kz_error_set(error, KZ_IO,
                            "cannot open %s: Permission denied; make the service's user its owner",
                            file->path);
    if (descriptor < 0) return errno == ENOENT ? KZ_OK : kz_file_fail("open", file->path, error);
    status = read_content(file, descriptor, error);
    (void)close(descriptor);
    return status;
}

static void release_content(struct store_file *file)
{
    if (file->bytes != NULL) explicit_bzero(file->bytes, file->size);
    free(file->bytes);
}

/* ---- Damaged copies ---- */

static bool has_damaged_copy(const char *directory, unsigned number,
                             char out_path[static KZ_PATH_SIZE])
{
    (void)snprintf(out_path, KZ_PATH_SIZE, "%s/" DAMAGED_PREFIX "%u", directory, number);
    return access(out_path, F_OK) == 0;
}

/* Chooses the first unused name for a damaged copy. When all are used, the last is used again. */
static void name_damaged_copy(const char *directory, char out_path[static KZ_PATH_SIZE])
{
    for (unsigned number = 1; number <= DAMAGED_MAX; number++)
        if (!has_damaged_copy(directory, number, out_path)) return;
}

uint32_t kz_database_file_damaged_copies(const char *directory)
{
    char path[KZ_PATH_SIZE];
    uint32_t count = 0;

    for (unsigned number = 1; number <= DAMAGED_MAX; number++)
        count += has_damaged_copy(directory, number, path);
    return count;
}

/* COPY is where the damaged data can still be found. */
static void report_damage(const struct store_file *file, uint32_t damaged, const char *copy)
{
    kz_logger_write(KZ_LEVEL_ERROR, "store_damaged file=%s records=%" PRIu32 " kept=%s", file->path,
                    damaged, copy);
}

/* ---- Creation and migration ---- */

static enum kz_status put_store_id(struct kz_database *database, struct kz_error *error)
{
    struct kz_sql_value row[] = {KZ_SQL_INTEGER_OF(KZ_COUNTER_STORE_ID), KZ_SQL_INTEGER_OF(0)};
    ssize_t size = getrandom(&row[1].integer, sizeof row[1].integer, 0);

    KZ_ASSERT(size == sizeof row[1].integer);
    return kz_database_put(database, "counters", row, 2, error);
}

static bool has_bit(uint64_t bits, size_t position)
{
    return (bits >> position & 1) != 0;
}

static enum kz_status create_objects(struct kz_database *database, uint64_t missing,
                                     struct kz_error *error)
{
    enum kz_status status = KZ_OK;

    for (size_t i = 0; status == KZ_OK && kz_database_schema[i].sql != NULL; i++)
        if (has_bit(missing, i))
            status = kz_database_execute(database, kz_database_schema[i].sql, NULL, NULL, error);
    return status;
}

static enum kz_status create_additions(struct kz_database *database, uint64_t missing,
                                       struct kz_error *error)
{
    enum kz_status status = kz_database_begin(database, KZ_COMMIT_DURABLE, error);

    if (status == KZ_OK) status = create_objects(database, missing, error);
    return kz_database_end(database, status, error);
}

/* Builds in memory the database that replaces a missing or version 1 FILE. */
static enum kz_status build(const struct store_file *file, kz_database_import_fn *import,
                            struct kz_database **out_database, uint32_t *out_damaged,
                            struct kz_error *error)
{
    struct kz_database *database = NULL;
    char sql[64];
    enum kz_status status = kz_database_connect(NULL, false, &database, error);

    if (status != KZ_OK) return status;
    status = kz_database_begin(database, KZ_COMMIT_UNSYNCED, error);
    (void)snprintf(sql, sizeof sql, "PRAGMA user_version = %d", KZ_DATABASE_VERSION);
    if (status == KZ_OK) status = kz_database_execute(database, sql, NULL, NULL, error);
    if (status == KZ_OK) status = create_objects(database, UINT64_MAX, error);
    if (status == KZ_OK)
        status = file->kind == FILE_MISSING
                     ? put_store_id(database, error)
                     : import(database, file->bytes, file->size, out_damaged, error);
    status = kz_database_end(database, status, error);
    /* A version 1 file may still contain erased subscriptions, which were imported and deleted. */
    if (status == KZ_OK) status = kz_database_execute(database, "VACUUM", NULL, NULL, error);
    if (status == KZ_OK) {
        *out_database = database;
    } else {
        kz_database_disconnect(database);
    }
    return status;
}

/* Removes the WAL of an earlier database, which SQLite would apply to the new one. */
static enum kz_status remove_stale_wal(const struct store_file *file, struct kz_error *error)
{
    static const char *const names[] = {NAME "-wal", NAME "-shm"};
    char path[KZ_PATH_SIZE];

    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        enum kz_status status = kz_path_join(file->directory, names[i], path, error);
        if (status != KZ_OK) return status;
        if (unlink(path) != 0 && errno != ENOENT) return kz_file_fail("remove", path, error);
    }
    return kz_directory_sync(file->directory, error);
}

static enum kz_status keep_version_1(const struct store_file *file, uint32_t damaged,
                                     struct kz_error *error)
{
    const struct kz_atomic_file copy = {
        .bytes = file->bytes, .size = file->size, .mode = 0600, .is_sole_writer = true};
    char path[KZ_PATH_SIZE];

    name_damaged_copy(file->directory, path);
    enum kz_status status = kz_atomic_file_write(path, &copy, error);
    if (status == KZ_OK) report_damage(file, damaged, path);
    return status;
}

/* Replaces a missing or version 1 FILE with a database. */
static enum kz_status create(const struct store_file *file, kz_database_import_fn *import,
                             struct kz_error *error)
{
    struct kz_database *database = NULL;
    uint32_t damaged = 0;
    enum kz_status status = build(file, import, &database, &damaged, error);

    if (status == KZ_OK && damaged > 0) status = keep_version_1(file, damaged, error);
    if (status == KZ_OK) status = remove_stale_wal(file, error);
    if (status == KZ_OK) status = kz_database_copy(database, file->path, error);
    kz_database_disconnect(database);
    if (status == KZ_OK && file->kind == FILE_VERSION_1)
        kz_logger_write(KZ_LEVEL_INFO, "store_migrated file=%s", file->path);
    if (status == KZ_OK && file->kind == FILE_MISSING)
        kz_logger_write(KZ_LEVEL_WARNING,
                        "store_created file=%s hint=unless this is the first start, the families' "
                        "addresses were lost; restore them from a backup",
                        file->path);
    return status;
}

/* ---- Verification ---- */

static void read_integer(void *context, const struct kz_sql_value *columns)
{
    *(int64_t *)context = columns[0].integer;
}

/* Clears the bit of the schema object that the row of sqlite_schema describes. */
static void match_object(void *context, const struct kz_sql_value *columns)
{
    uint64_t *missing = context;

    for (size_t i = 0; columns[0].type == KZ_SQL_TEXT && kz_database_schema[i].sql != NULL; i++)
        if (strcmp(columns[0].bytes, kz_database_schema[i].sql) == 0)
            *missing &= ~(UINT64_C(1) << i);
}

static enum kz_status verify_structure(struct store_file *file, struct kz_database *database,
                                       struct kz_error *error)
{
    int64_t version = 0;
    uint64_t missing = 0;
    enum kz_status status =
        kz_database_execute(database, "PRAGMA user_version", read_integer, &version, error);

    if (status == KZ_OK && version > KZ_DATABASE_VERSION)
        return kz_error_set(error, KZ_NEWER,
                            "%s was written by a newer version; install that version, or restore "
                            "the file from a backup",
                            file->path);
    for (size_t i = 0; kz_database_schema[i].sql != NULL; i++)
        missing |= UINT64_C(1) << i;
    if (status == KZ_OK)
        status = kz_database_execute(database, "SELECT sql FROM sqlite_schema", match_object,
                                     &missing, error);
    file->missing = missing;
    for (size_t i = KZ_SCHEMA_FIRST_ADDITION; kz_database_schema[i].sql != NULL; i++)
        if (kz_database_schema[i].table != NULL && has_bit(missing, i) && has_bit(missing, i + 1))
            missing &= ~(UINT64_C(3) << i);
    if (status == KZ_OK && (version != KZ_DATABASE_VERSION || missing != 0)) return KZ_CORRUPT;
    return status == KZ_OK ? kz_database_check_structure(database, error) : status;
}

struct damaged_rows {
    int64_t *keys;
    uint32_t count;
};

static void add_damaged_row(void *context, const struct kz_sql_value *columns)
{
    struct damaged_rows *rows = context;

    rows->keys = reallocarray(rows->keys, rows->count + 1, sizeof *rows->keys);
    KZ_ASSERT(rows->keys != NULL);
    rows->keys[rows->count++] = columns[0].integer;
}

/* Adds the number of damaged rows in TABLE to *DAMAGED, and deletes them if DELETES is true. */
static enum kz_status scan_table(struct kz_database *database, const char *table, bool deletes,
                                 uint32_t *damaged, struct kz_error *error)
{
    struct damaged_rows rows = {NULL, 0};
    char sql[128];
    enum kz_status status =
        kz_database_select_damaged(database, table, add_damaged_row, &rows, error);

    (void)snprintf(sql, sizeof sql, "DELETE FROM %s WHERE rowid = ?", table);
    for (uint32_t i = 0; deletes && status == KZ_OK && i < rows.count; i++)
        status = kz_database_delete(database, sql, &KZ_SQL_INTEGER_OF(rows.keys[i]), 1, error);
    *damaged += rows.count;
    free(rows.keys);
    return status;
}

static enum kz_status scan_tables(const struct store_file *file, struct kz_database *database,
                                  bool deletes, uint32_t *damaged, struct kz_error *error)
{
    enum kz_status status = KZ_OK;

    for (size_t i = 0; status == KZ_OK && kz_database_schema[i].sql != NULL; i++)
        if (!has_bit(file->missing, i) && kz_database_schema[i].table != NULL)
            status = scan_table(database, kz_database_schema[i].table, deletes, damaged, error);
    return status;
}

static enum kz_status drop_damaged_rows(const struct store_file *file, struct kz_database *database,
                                        struct kz_error *error)
{
    char path[KZ_PATH_SIZE];
    uint32_t damaged = 0;

    name_damaged_copy(file->directory, path);
    enum kz_status status = kz_database_copy(database, path, error);
    if (status == KZ_OK) status = kz_database_begin(database, KZ_COMMIT_DURABLE, error);
    if (status == KZ_OK) status = scan_tables(file, database, true, &damaged, error);
    if (damaged > 0) report_damage(file, damaged, path);
    return kz_database_end(database, status, error);
}

static enum kz_status connect_and_verify(struct store_file *file, bool is_read_only,
                                         struct kz_database **out_database, struct kz_error *error)
{
    struct kz_database *database = NULL;
    uint32_t damaged = 0;
    enum kz_status status = kz_database_connect(file->path, is_read_only, &database, error);

    if (status == KZ_OK) status = verify_structure(file, database, error);
    if (status == KZ_OK) status = scan_tables(file, database, false, &damaged, error);
    /* A copy that SQLite's own tools made may have a rollback journal. */
    if (status == KZ_OK && !is_read_only)
        status = kz_database_execute(database, "PRAGMA journal_mode = WAL", NULL, NULL, error);
    if (status == KZ_OK && damaged > 0 && is_read_only) report_damage(file, damaged, file->path);
    if (status == KZ_OK && damaged > 0 && !is_read_only)
        status = drop_damaged_rows(file, database, error);
    if (status == KZ_OK && file->missing != 0 && !is_read_only)
        status = create_additions(database, file->missing, error);
    if (status == KZ_OK) {
        *out_database = database;
        return KZ_OK;
    }
    kz_database_disconnect(database);
    return status == KZ_CORRUPT ? refuse(file, "its structure is invalid", error) : status;
}

/* ---- Opening ---- */

enum kz_status kz_database_file_open(const char *directory, kz_database_import_fn *import,
                                     struct kz_database **out_database, struct kz_error *error)
{
    struct store_file file = {.directory = directory};
    enum kz_status status = identify(&file, error);

    if (status == KZ_OK && file.kind != FILE_DATABASE) status = create(&file, import, error);
    release_content(&file);
    /* An earlier start may have renamed the file into place and then failed to sync its name. */
    if (status == KZ_OK && file.kind == FILE_DATABASE) status = kz_directory_sync(directory, error);
    return status == KZ_OK ? connect_and_verify(&file, false, out_database, error) : status;
}

enum kz_status kz_database_file_read(const char *directory, kz_database_import_fn *import,
                                     struct kz_database **out_database, struct kz_error *error)
{
    struct store_file file = {.directory = directory};
    uint32_t damaged = 0;
    enum kz_status status = identify(&file, error);

    if (status == KZ_OK)
        status = file.kind == FILE_DATABASE ? connect_and_verify(&file, true, out_database, error)
                                            : build(&file, import, out_database, &damaged, error);
    release_content(&file);
    if (damaged > 0) report_damage(&file, damaged, file.path);
    return status;
}
