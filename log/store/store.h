/* SPDX-License-Identifier: Apache-2.0 */
/* Tables of rows, each row some bytes under a number, in one LMDB environment; and transactions
 * over them. Knows nothing of entries. Outside of log/store nobody knows LMDB.
 *
 * Invariant: a transaction is all or nothing, and durable when its commit gives KZ_OK. */
#ifndef KZ_STORE_STORE_H
#define KZ_STORE_STORE_H

#include "statemachine/base/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Their names stand in the file, in LMDB's unnamed table. That one is the table of the head: every
 * commit writes it anyway. */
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

/* Opens the environment in the directory PATH. To write, it also checks what only a writer reads,
 * LMDB's list of free pages. MAP_SIZE: kz_log_open(). Errors: KZ_NOT_FOUND (no PATH), KZ_MALFORMED
 * (PATH holds no ledger), KZ_CORRUPT, KZ_NEWER, KZ_LOCKED, KZ_IO, KZ_NO_SPACE, KZ_NO_MEMORY. */
enum kz_status kz_store_open(const char *path, bool read_only, uint64_t map_size,
                             struct kz_store **out_store, struct kz_error *error);

/* Makes an environment with every table, all empty, in PATH, which is an empty directory. */
enum kz_status kz_store_create(const char *path, uint64_t map_size, struct kz_store **out_store,
                               struct kz_error *error);
void kz_store_close(struct kz_store *store); /* NULL is fine */

/* Returns: bytes up to the end of the last page in use. */
uint64_t kz_store_used_bytes(const struct kz_store *store);

/* Keep SIZE bytes free, as kz_log_keep_room() says; tell whether the last write found them. */
void kz_store_keep_room(struct kz_store *store, uint64_t size);
uint64_t kz_store_room(const struct kz_store *store); /* what is kept; less in a small map */
bool kz_store_has_room(const struct kz_store *store);

/* A transaction in the caller's memory, for one thread. A function that fails fills ERROR, except
 * for KZ_NOT_FOUND, since only the caller knows what is missing. */
struct kz_transaction {
    struct kz_store *store;
    struct MDB_txn *txn;
    struct MDB_cursor *cursors[KZ_STORE_TABLE_END]; /* opened when first used */
    struct kz_error *error;
};

struct kz_row {
    uint64_t key;
    const uint8_t *bytes; /* valid until the transaction's end or next write */
    size_t size;
};

enum kz_status kz_transaction_begin_read(struct kz_store *store, struct kz_error *error,
                                         struct kz_transaction *out_transaction);

/* SIZE: about how many bytes to write. Errors: KZ_NO_SPACE, KZ_CORRUPT, KZ_IO, KZ_POISONED. */
enum kz_status kz_transaction_begin_write(struct kz_store *store, uint64_t size,
                                          struct kz_error *error,
                                          struct kz_transaction *out_transaction);

/* Returns: the transaction's number. A writing one has the number that its commit will have, a
 * reading one that of the last commit. */
uint64_t kz_transaction_number(const struct kz_transaction *transaction);

/* Ends the transaction in any case. Errors: KZ_NO_SPACE (nothing has changed); after any other one
 * nobody knows what the disk holds. */
enum kz_status kz_transaction_commit(struct kz_transaction *transaction);
void kz_transaction_abort(struct kz_transaction *transaction); /* an ended one is fine */

/* Find a row: by its key, the last one up to a key, the one after the row found last in TABLE, the
 * first one, the last one. Errors: KZ_NOT_FOUND, KZ_CORRUPT, KZ_IO. */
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

/* Give room for a row of SIZE bytes: after the last row, or in the place of the row with that key.
 * The caller fills OUT_ROOM before its next call. Errors: KZ_NO_SPACE, KZ_CORRUPT, KZ_IO. */
typedef enum kz_status kz_store_table_put(struct kz_transaction *transaction,
                                          enum kz_store_table_id table, uint64_t key, size_t size,
                                          uint8_t **out_room);
kz_store_table_put kz_store_table_append;
kz_store_table_put kz_store_table_replace;

/* Removes every row whose key is ≥ KEY. */
enum kz_status kz_store_table_drop_from(struct kz_transaction *transaction,
                                        enum kz_store_table_id table, uint64_t key);

#endif
