/* SPDX-License-Identifier: Apache-2.0 */
/* Pinned read transactions. MDB_NOTLS allows a read transaction to move between threads. */
#include "log/store/pinned_read.h"

#include "log/store/lmdb_errors.h"

static thread_local char this_thread; /* Its address identifies the thread. */

struct MDB_txn *kz_pinned_read_begin(struct kz_store *store)
{
    MDB_txn *txn = NULL;
    if (kz_lmdb_begin_read(store, &txn) != MDB_SUCCESS) return NULL;
    /* LMDB looks up a table's root at its first use, outside the fault guard. Do that now, while
     * the file is known to be complete. */
    for (int table = 0; table < KZ_STORE_TABLE_END; table++) {
        MDB_stat unused;
        (void)mdb_stat(txn, store->tables[table], &unused);
    }
    return txn;
}

struct MDB_txn *kz_pinned_read_install(struct kz_store *store, struct MDB_txn *pinned)
{
    MDB_txn *previous = store->pinned;
    store->pinned = pinned;
    store->pinning_thread = &this_thread;
    return previous;
}

void kz_pinned_read_end(struct MDB_txn *pinned)
{
    if (pinned != NULL) mdb_txn_abort(pinned);
}

struct MDB_txn *kz_pinned_read_find(const struct kz_store *store)
{
    return store->pinning_thread == &this_thread ? store->pinned : NULL;
}
