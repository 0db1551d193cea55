/* SPDX-License-Identifier: Apache-2.0 */
/* A transactional key-value store on one LMDB environment. It has a fixed set of tables, whose rows
 * are byte strings with integer keys. It does not interpret the rows, and no code outside log/store
 * uses LMDB.
 *
 * Invariant: a transaction is atomic, and it is durable when its commit returns KZ_OK.
 */
#ifndef KZ_STORE_STORE_H
#define KZ_STORE_STORE_H

#include "statemachine/base/status.h"

#include <stddef.h>
#include <stdint.h>

/* The tables of the store. KZ_STORE_TABLE_HEAD holds the ledger's summary row. That table is LMDB's
 * unnamed main table, which also lists the names of the other tables. Every commit writes the main
 * table anyway, so keeping the row there avoids writing one more table. */
enum kz_store_table_id {
    KZ_STORE_TABLE_HEAD,
    KZ_STORE_TABLE_ENTRIES,
    KZ_STORE_TABLE_RESULTS,
    KZ_STORE_TABLE_RUNS,
    KZ_STORE_TABLE_MEMBERSHIPS,
    KZ_STORE_TABLE_END,
};

struct kz_store;
struct MDB_txn;
struct MDB_cursor;

enum kz_store_access {
    KZ_STORE_WRITE,
    KZ_STORE_READ, /* The reader registers in LMDB's lock file, so another process may write. */
    KZ_STORE_READ_UNREGISTERED, /* The lock file is not opened. No process may write. */
};

/* Opens the LMDB environment in the directory PATH. For a writer, it also validates LMDB's list of
 * free pages, which only a writer uses. MAP_SIZE is the maximum size of the store in bytes. 0
 * selects 1 TiB, or as much of that as the process can map.
 * Errors: KZ_NOT_FOUND (PATH does not exist), KZ_MALFORMED (PATH holds no ledger), KZ_CORRUPT,
 * KZ_NEWER, KZ_LOCKED, KZ_IO, KZ_NO_SPACE, KZ_NO_MEMORY. */
enum kz_status kz_store_open(const char *path, enum kz_store_access access, uint64_t map_size,
                             struct kz_store **out_store, struct kz_error *error);

/* Creates an environment with all tables empty. PATH must be an empty directory. */
enum kz_status kz_store_create(const char *path, uint64_t map_size, struct kz_store **out_store,
                               struct kz_error *error);
void kz_store_close(struct kz_store *store); /* STORE may be NULL. */

/* Returns the size of the data file up to the end of the last page in use, in bytes. */
uint64_t kz_store_used_bytes(const struct kz_store *store);

/* Returns the number of the last commit according to the data file. A transaction takes its number
 * from the lock file instead. */
uint64_t kz_store_last_transaction(const struct kz_store *store);

/* Sets aside SIZE bytes of disk space, which writes use only when the disk is full. The amount is
 * limited to an eighth of the store's maximum size. Call this before the first write. */
void kz_store_set_reserve(struct kz_store *store, uint64_t size);
/* Returns the number of bytes that are set aside for writes on a full disk. This is the requested
 * size, but at most an eighth of the store's maximum size. */
uint64_t kz_store_reserve(const struct kz_store *store);
/* Returns true if the whole reserve was still free at the last write. The reserve is the space that
 * is set aside for writes on a full disk. */
bool kz_store_has_reserve(const struct kz_store *store);

/* A transaction. The caller allocates it, and only one thread may use it. A function that fails
 * writes a message to `error`, except for KZ_NOT_FOUND: only the caller knows what the missing row
 * means. */
struct kz_transaction {
    struct kz_store *store;
    struct MDB_txn *txn;
    /* One cursor per table, opened at its first use. */
    struct MDB_cursor *cursors[KZ_STORE_TABLE_END];
    struct kz_error *error;
};

struct kz_row {
    uint64_t key;
    /* The row's value, which is valid until the transaction ends or writes again. */
    const uint8_t *bytes;
    size_t size;
};

enum kz_status kz_transaction_begin_read(struct kz_store *store, struct kz_error *error,
                                         struct kz_transaction *out_transaction);

/* Begins a write transaction, and allocates space for about SIZE bytes.
 * Errors: KZ_NO_SPACE, KZ_CORRUPT, KZ_IO, KZ_POISONED. */
enum kz_status kz_transaction_begin_write(struct kz_store *store, uint64_t size,
                                          struct kz_error *error,
                                          struct kz_transaction *out_transaction);

/* Returns LMDB's sequential id of the transaction. A write transaction has the id that its commit
 * will have, and a read transaction has the id of the last commit. */
uint64_t kz_transaction_number(const struct kz_transaction *transaction);

/* Commits the transaction, which ends even if the commit fails. After KZ_NO_SPACE, nothing has
 * changed. After any other error, the content of the disk is unknown. */
enum kz_status kz_transaction_commit(struct kz_transaction *transaction);
/* Aborts the transaction. It does nothing if the transaction has already ended. */
void kz_transaction_abort(struct kz_transaction *transaction);

/* Each of these five functions finds one row of TABLE:
 * - find: the row with KEY.
 * - find_up_to: the last row whose key is at most KEY.
 * - next: the row after the one that was found last.
 * - first, last: the rows with the lowest and the highest key.
 * Errors: KZ_NOT_FOUND, KZ_CORRUPT, KZ_IO. */
enum kz_status kz_store_table_find(struct kz_transaction *transaction, enum kz_store_table_id table,
                                   uint64_t key, struct kz_row *out_row);
enum kz_status kz_store_table_find_up_to(struct kz_transaction *transaction,
                                         enum kz_store_table_id table, uint64_t key,
                                         struct kz_row *out_row);
enum kz_status kz_store_table_next(struct kz_transaction *transaction, enum kz_store_table_id table,
                                   struct kz_row *out_row);
enum kz_status kz_store_table_first(struct kz_transaction *transaction,
                                    enum kz_store_table_id table, struct kz_row *out_row);
enum kz_status kz_store_table_last(struct kz_transaction *transaction, enum kz_store_table_id table,
                                   struct kz_row *out_row);

/* Allocates a row of SIZE bytes with KEY. kz_store_table_append() adds it after the last row, and
 * kz_store_table_replace() replaces any row with that key. The caller must fill OUT_BYTES before
 * its next call on the transaction.
 * Errors: KZ_NO_SPACE, KZ_CORRUPT, KZ_IO. */
typedef enum kz_status kz_store_table_put(struct kz_transaction *transaction,
                                          enum kz_store_table_id table, uint64_t key, size_t size,
                                          uint8_t **out_bytes);
kz_store_table_put kz_store_table_append;
kz_store_table_put kz_store_table_replace;

/* Removes every row whose key is KEY or greater. */
enum kz_status kz_store_table_drop_from(struct kz_transaction *transaction,
                                        enum kz_store_table_id table, uint64_t key);

#endif
