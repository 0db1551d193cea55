/* SPDX-License-Identifier: Apache-2.0 */
/* The store's transactions and tables on LMDB, and the checks that precede opening an
 * environment. */
#include "log/store/store.h"

#include "log/store/bus_error.h"
#include "log/store/data_file_preallocation.h"
#include "log/store/fault_guard.h"
#include "log/store/lmdb_errors.h"
#include "log/store/lock_file_preallocation.h"
#include "log/store/meta_page_validation.h"
#include "log/store/pinned_read.h"
#include "statemachine/base/infallible_allocation.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* LMDB stores integer keys in the machine's byte order, and the ledger's format requires
 * little-endian. */
static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "a ledger is little-endian");

/* The default size of LMDB's memory map, which limits the size of the ledger. It is reduced, down
 * to MAP_SIZE_MIN, if a resource limit or a sanitizer denies the process that much address
 * space. */
#define MAP_SIZE_DEFAULT (UINT64_C(1) << 40)
#define MAP_SIZE_MIN     (UINT64_C(1) << 30)
#define PATH_SIZE        4096
#define FILE_MODE        0600
/* Limits the space reserve, which is kept for writes that must succeed when the disk is full. The
 * reserve is at most the size of LMDB's memory map divided by this number. */
#define RESERVE_DIVISOR 8

static const char *const table_names[KZ_STORE_TABLE_END] = {
    [KZ_STORE_TABLE_HEAD] = NULL, /* LMDB's unnamed table, whose keys are byte strings. */
    [KZ_STORE_TABLE_ENTRIES] = "entries", [KZ_STORE_TABLE_RESULTS] = "results",
    [KZ_STORE_TABLE_RUNS] = "runs",       [KZ_STORE_TABLE_MEMBERSHIPS] = "memberships",
};

/* ---- The space reserve ---- */

void kz_store_set_reserve(struct kz_store *store, uint64_t size)
{
    uint64_t size_max = store->map_size / RESERVE_DIVISOR;
    store->reserve = size < size_max ? size : size_max;
}

uint64_t kz_store_reserve(const struct kz_store *store)
{
    return store->reserve;
}

bool kz_store_has_reserve(const struct kz_store *store)
{
    return store->has_reserve;
}

/* ---- Transactions ---- */

enum kz_status kz_transaction_begin_read(struct kz_store *store, struct kz_error *error,
                                         struct kz_transaction *out_transaction)
{
    MDB_txn *txn = kz_pinned_read_find(store);
    int code = txn != NULL ? MDB_SUCCESS : kz_lmdb_begin_read(store, &txn);
    if (code != MDB_SUCCESS) return kz_lmdb_fail(store, code, error);
    *out_transaction = (struct kz_transaction){.store = store, .txn = txn, .error = error};
    return KZ_OK;
}

enum kz_status kz_transaction_begin_write(struct kz_store *store, uint64_t size,
                                          struct kz_error *error,
                                          struct kz_transaction *out_transaction)
{
    MDB_txn *txn = NULL;
    enum kz_status status = kz_free_space_reserve(store, size, error);
    if (status != KZ_OK) return status;
    int code = mdb_txn_begin(store->environment, NULL, 0, &txn);
    if (code != MDB_SUCCESS) return kz_lmdb_fail(store, code, error);
    *out_transaction = (struct kz_transaction){.store = store, .txn = txn, .error = error};
    return KZ_OK;
}

static void close_cursors(struct kz_transaction *transaction)
{
    for (int table = 0; table < KZ_STORE_TABLE_END; table++) {
        if (transaction->cursors[table] != NULL) mdb_cursor_close(transaction->cursors[table]);
        transaction->cursors[table] = NULL;
    }
}

/* Returns true if LMDB can still begin transactions. It cannot after a write of a meta page has
 * failed. */
static bool is_usable(const struct kz_store *store)
{
    MDB_txn *txn = NULL;
    int code = mdb_txn_begin(store->environment, NULL, MDB_RDONLY, &txn);
    if (code == MDB_SUCCESS) mdb_txn_abort(txn);
    return code != MDB_PANIC;
}

enum kz_status kz_transaction_commit(struct kz_transaction *transaction)
{
    close_cursors(transaction);
    int code = mdb_txn_commit(transaction->txn);
    transaction->txn = NULL;
    if (code == MDB_SUCCESS) return KZ_OK;

    const struct kz_store *store = transaction->store;
    enum kz_status status = kz_lmdb_fail(store, code, transaction->error);
    if (status == KZ_NO_SPACE && is_usable(store)) return status;
    /* A full disk can also make a commit fail in two less obvious ways:
     * - On a copy-on-write file system, even overwriting LMDB's meta page can fail. The status is
     *   KZ_NO_SPACE, but the store is no longer usable.
     * - A write can be cut short, which LMDB reports as EIO.
     * Both are returned as KZ_IO, with a message that names the full disk as the cause. */
    if (status != KZ_NO_SPACE && (code != EIO || !kz_disk_is_full(store->path))) return status;
    return kz_error_set(transaction->error, KZ_IO,
                        "ledger %s: a commit failed (%s), and the disk is full: free some space",
                        store->path, mdb_strerror(code));
}

void kz_transaction_abort(struct kz_transaction *transaction)
{
    if (transaction->txn == NULL) return;
    close_cursors(transaction);
    if (transaction->txn != kz_pinned_read_find(transaction->store))
        mdb_txn_abort(transaction->txn);
    transaction->txn = NULL;
}

uint64_t kz_transaction_number(const struct kz_transaction *transaction)
{
    return mdb_txn_id(transaction->txn);
}

/* ---- Rows ---- */

static int open_cursor(struct kz_transaction *transaction, enum kz_store_table_id table)
{
    if (transaction->cursors[table] != NULL) return MDB_SUCCESS;
    return mdb_cursor_open(transaction->txn, transaction->store->tables[table],
                           &transaction->cursors[table]);
}

static enum kz_status get(struct kz_transaction *transaction, enum kz_store_table_id table,
                          uint64_t key, MDB_cursor_op operation, struct kz_row *out_row)
{
    MDB_val found_key = {sizeof key, &key};
    MDB_val value;
    int code = open_cursor(transaction, table);
    if (code == MDB_SUCCESS) {
        code = kz_guarded_get(transaction->cursors[table], &found_key, &value, operation);
    }
    if (code == MDB_NOTFOUND) return KZ_NOT_FOUND;
    if (code == MDB_SUCCESS && found_key.mv_size != sizeof key) code = MDB_CORRUPTED;
    if (code != MDB_SUCCESS) return kz_lmdb_fail(transaction->store, code, transaction->error);

    memcpy(&key, found_key.mv_data, sizeof key);
    *out_row = (struct kz_row){key, value.mv_data, value.mv_size};
    return KZ_OK;
}

enum kz_status kz_store_table_find(struct kz_transaction *transaction, enum kz_store_table_id table,
                                   uint64_t key, struct kz_row *out_row)
{
    return get(transaction, table, key, MDB_SET_KEY, out_row);
}

enum kz_status kz_store_table_find_up_to(struct kz_transaction *transaction,
                                         enum kz_store_table_id table, uint64_t key,
                                         struct kz_row *out_row)
{
    enum kz_status status = get(transaction, table, key, MDB_SET_RANGE, out_row);
    if (status == KZ_NOT_FOUND) return get(transaction, table, 0, MDB_LAST, out_row);
    if (status != KZ_OK || out_row->key == key) return status;
    return get(transaction, table, 0, MDB_PREV, out_row);
}

enum kz_status kz_store_table_next(struct kz_transaction *transaction, enum kz_store_table_id table,
                                   struct kz_row *out_row)
{
    return get(transaction, table, 0, MDB_NEXT, out_row);
}

enum kz_status kz_store_table_first(struct kz_transaction *transaction,
                                    enum kz_store_table_id table, struct kz_row *out_row)
{
    return get(transaction, table, 0, MDB_FIRST, out_row);
}

enum kz_status kz_store_table_last(struct kz_transaction *transaction, enum kz_store_table_id table,
                                   struct kz_row *out_row)
{
    return get(transaction, table, 0, MDB_LAST, out_row);
}

static enum kz_status put(struct kz_transaction *transaction, enum kz_store_table_id table,
                          uint64_t key, size_t size, unsigned flags, uint8_t **out_bytes)
{
    MDB_val row_key = {sizeof key, &key};
    MDB_val value = {size, NULL};
    int code = open_cursor(transaction, table);
    if (code == MDB_SUCCESS) {
        code = mdb_cursor_put(transaction->cursors[table], &row_key, &value, flags | MDB_RESERVE);
    }
    if (code != MDB_SUCCESS) return kz_lmdb_fail(transaction->store, code, transaction->error);
    *out_bytes = value.mv_data;
    return KZ_OK;
}

enum kz_status kz_store_table_append(struct kz_transaction *transaction,
                                     enum kz_store_table_id table, uint64_t key, size_t size,
                                     uint8_t **out_bytes)
{
    return put(transaction, table, key, size, MDB_APPEND, out_bytes);
}

enum kz_status kz_store_table_replace(struct kz_transaction *transaction,
                                      enum kz_store_table_id table, uint64_t key, size_t size,
                                      uint8_t **out_bytes)
{
    return put(transaction, table, key, size, 0, out_bytes);
}

enum kz_status kz_store_table_drop_from(struct kz_transaction *transaction,
                                        enum kz_store_table_id table, uint64_t key)
{
    struct kz_row row = {0};
    enum kz_status status = kz_store_table_last(transaction, table, &row);
    while (status == KZ_OK && row.key >= key) {
        int code = mdb_cursor_del(transaction->cursors[table], 0);
        if (code != MDB_SUCCESS) return kz_lmdb_fail(transaction->store, code, transaction->error);
        status = kz_store_table_last(transaction, table, &row);
    }
    return status == KZ_NOT_FOUND ? KZ_OK : status;
}

/* ---- Opening and closing ---- */

static void close_environment(struct kz_store *store)
{
    mdb_env_close(store->environment); /* LMDB accepts NULL here. */
    store->environment = NULL;
    if (store->lock_file >= 0) (void)close(store->lock_file);
    store->lock_file = -1;
}

void kz_store_close(struct kz_store *store)
{
    if (store == NULL) return;
    close_environment(store);
    free(store);
}

/* Opens STORE's environment with a map of MAP_SIZE bytes. Returns an LMDB code. After a failure,
 * the environment is closed. */
static int open_with_map(struct kz_store *store, unsigned flags, uint64_t map_size)
{
    int code = (flags & MDB_NOLOCK) != 0 ? 0 : kz_lock_file_open(store->path, &store->lock_file);
    if (code != 0) return code;
    code = mdb_env_create(&store->environment);
    if (code == 0) kz_guard_install(store->environment);
    if (code == 0) code = mdb_env_set_maxdbs(store->environment, KZ_STORE_TABLE_END);
    if (code == 0) code = mdb_env_set_mapsize(store->environment, map_size);
    if (code == 0)
        code = mdb_env_open(store->environment, store->path, flags | MDB_NOTLS, FILE_MODE);
    if (code == 0) code = mdb_env_get_fd(store->environment, &store->file);
    store->map_size = map_size;
    if (code != 0) close_environment(store);
    return code;
}

static struct kz_store *allocate(const char *path)
{
    size_t size = strlen(path) + 1;
    struct kz_store *store = kz_alloc_zeroed(sizeof *store + size);
    store->path_size = size;
    memcpy(store->path, path, size);
    store->lock_file = -1;
    store->has_reserve = true;
    return store;
}

static enum kz_status open_environment(struct kz_store *store, unsigned flags, uint64_t map_size,
                                       struct kz_error *error)
{
    int code = open_with_map(store, flags, map_size == 0 ? MAP_SIZE_DEFAULT : map_size);
    while (code == ENOMEM && map_size == 0 && store->map_size > MAP_SIZE_MIN) {
        code = open_with_map(store, flags, store->map_size / 4);
    }
    if (code == ENOMEM) {
        return kz_error_set(error, KZ_NO_MEMORY,
                            "ledger %s: this process cannot get %llu MiB of address space: raise "
                            "`ulimit -v` (LimitAS=), or give kezekd a smaller --map-size",
                            store->path, (unsigned long long)(store->map_size >> 20));
    }
    /* These two errors can refer to the data file or to the lock file. The data file is either new
     * or has already passed check_file(), so the lock file must be the cause. */
    if (code == MDB_INVALID || code == MDB_VERSION_MISMATCH) {
        return kz_error_set(error, KZ_LOCKED,
                            "another process holds %s/lock.mdb, and has not initialized it for "
                            "this version of LMDB: stop that process, and try again",
                            store->path);
    }
    if (code != 0) return kz_lmdb_fail(store, code, error);
    MDB_stat stat;
    (void)mdb_env_stat(store->environment, &stat);
    store->page_size = stat.ms_psize;
    return KZ_OK;
}

/* Opens every table in a transaction with TRANSACTION_FLAGS. Returns an LMDB code, which is
 * MDB_INCOMPATIBLE if a table is missing or has the wrong flags. */
static int open_tables(struct kz_store *store, unsigned transaction_flags, unsigned table_flags)
{
    MDB_txn *txn = NULL;
    int code = mdb_txn_begin(store->environment, NULL, transaction_flags, &txn);
    if (code != MDB_SUCCESS) return code;

    for (int table = 0; table < KZ_STORE_TABLE_END && code == MDB_SUCCESS; table++) {
        unsigned flags = 0;
        unsigned kind = table == KZ_STORE_TABLE_HEAD ? 0 : MDB_INTEGERKEY;
        code = kz_guarded_open(txn, table_names[table], kind | table_flags, &store->tables[table]);
        if (code == MDB_SUCCESS) code = mdb_dbi_flags(txn, store->tables[table], &flags);
        if (code == MDB_NOTFOUND || (code == MDB_SUCCESS && flags != kind)) {
            code = MDB_INCOMPATIBLE;
        }
    }
    if (code == MDB_SUCCESS) return mdb_txn_commit(txn);
    mdb_txn_abort(txn);
    return code;
}

/* Checks the data file before LMDB opens it. LMDB itself would mistake an empty file for a new
 * database, and would not notice corruption in its two header (meta) pages. */
static enum kz_status check_file(const char *path, struct kz_error *error)
{
    char name[PATH_SIZE];
    struct stat file;
    if (stat(path, &file) != 0) {
        int code = errno;
        if (code == ENOENT && lstat(path, &file) == 0) {
            return kz_error_set(error, KZ_IO,
                                "ledger %s is a symbolic link whose target does not exist: mount "
                                "the disk that holds it",
                                path);
        }
        return kz_error_set(error, code == ENOENT ? KZ_NOT_FOUND : KZ_IO, "ledger %s: %s", path,
                            strerror(code));
    }
    (void)snprintf(name, sizeof name, "%s/data.mdb", path);
    if (stat(name, &file) != 0) {
        if (errno != ENOENT && errno != ENOTDIR)
            return kz_error_set(error, KZ_IO, "cannot read %s: %s", name, strerror(errno));
        return kz_error_set(error, KZ_MALFORMED, "%s is not a ledger: %s", path, strerror(errno));
    }
    return kz_meta_pages_check(name, error);
}

/* Checks that the data file is not truncated, because a read beyond its end would kill the
 * process. */
static enum kz_status check_length(const struct kz_store *store, struct kz_error *error)
{
    struct stat file;
    /* The length is read last, because another process may extend the file and commit meanwhile. */
    uint64_t used = kz_store_used_bytes(store);
    if (fstat(store->file, &file) != 0) return kz_lmdb_fail(store, errno, error);
    if ((uint64_t)file.st_size >= used) return KZ_OK;
    return kz_error_set(error, KZ_CORRUPT,
                        "ledger %s: the data file is truncated: %llu of %llu bytes", store->path,
                        (unsigned long long)file.st_size, (unsigned long long)used);
}

/* Prepares the store for writing.
 *
 * 1. A process may have been killed after its commit, but before it wrote the commit's number to
 *    the lock file. If another process has that file open, the old number stays there, and reads
 *    would miss the last commit. LMDB corrects this when a write transaction begins, so one is
 *    begun and aborted.
 * 2. That last commit may not have reached the disk yet, so the file is synced.
 * 3. The list of free pages, which only a writer uses, is validated.
 */
static enum kz_status prepare_to_write(const struct kz_store *store, struct kz_error *error)
{
    MDB_txn *txn = NULL;
    int code = mdb_txn_begin(store->environment, NULL, 0, &txn);
    if (code == MDB_SUCCESS) {
        mdb_txn_abort(txn);
        code = mdb_env_sync(store->environment, 1);
    }
    if (code == MDB_SUCCESS) code = kz_lmdb_begin_read(store, &txn);
    if (code == MDB_SUCCESS) {
        code = kz_free_pages_check(store, txn);
        mdb_txn_abort(txn);
    }
    return code == MDB_SUCCESS ? KZ_OK : kz_lmdb_fail(store, code, error);
}

enum kz_status kz_store_open(const char *path, enum kz_store_access access, uint64_t map_size,
                             struct kz_store **out_store, struct kz_error *error)
{
    struct kz_store *store = allocate(path);
    unsigned flags = access == KZ_STORE_WRITE ? 0 : MDB_RDONLY;
    if (access == KZ_STORE_READ_UNREGISTERED) flags |= MDB_NOLOCK;
    enum kz_status status = check_file(path, error);
    if (status == KZ_OK) status = open_environment(store, flags, map_size, error);
    if (status == KZ_OK) status = check_length(store, error);
    if (status == KZ_OK && access == KZ_STORE_WRITE) status = prepare_to_write(store, error);
    if (status == KZ_OK) {
        int code = open_tables(store, MDB_RDONLY, 0);
        if (code != MDB_SUCCESS) status = kz_lmdb_fail(store, code, error);
        if (status == KZ_MALFORMED || status == KZ_CORRUPT)
            (void)kz_error_set(error, status, "%s is not a ledger: %s", path, mdb_strerror(code));
    }
    if (status != KZ_OK) {
        kz_store_close(store);
        return status;
    }
    *out_store = store;
    return KZ_OK;
}

enum kz_status kz_store_create(const char *path, uint64_t map_size, struct kz_store **out_store,
                               struct kz_error *error)
{
    struct kz_store *store = allocate(path);
    enum kz_status status = open_environment(store, 0, map_size, error);
    if (status == KZ_OK) status = kz_free_space_reserve(store, 0, error);
    if (status == KZ_OK) {
        int code = open_tables(store, 0, MDB_CREATE);
        if (code != MDB_SUCCESS) status = kz_lmdb_fail(store, code, error);
    }
    if (status != KZ_OK) {
        kz_store_close(store);
        return status;
    }
    *out_store = store;
    return KZ_OK;
}
