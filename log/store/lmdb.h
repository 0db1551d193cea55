/* SPDX-License-Identifier: Apache-2.0 */
/* The store's insides, for the files of log/store alone: the LMDB environment, its errors as
 * statuses, and how a reading transaction begins. */
#ifndef KZ_STORE_LMDB_H
#define KZ_STORE_LMDB_H

#include "log/store/store.h"

#include <lmdb.h>

struct kz_store {
    MDB_env *environment;
    MDB_dbi tables[KZ_STORE_TABLE_END];
    int file;      /* LMDB's own descriptor of the data file */
    int lock_file; /* lock_file.h; -1 if there is none */
    uint64_t page_size;
    uint64_t map_size;
    uint64_t room;        /* bytes to keep free beyond what the next write needs */
    uint64_t used_before; /* kz_store_used_bytes() at the last write: it never falls */
    bool has_room;
    char path[];
};

/* Returns: the status for CODE, which is LMDB's or an errno. */
enum kz_status kz_lmdb_status(int code);

/* Returns: the same, with a sentence in ERROR. CODE is not MDB_SUCCESS. */
enum kz_status kz_lmdb_fail(const struct kz_store *store, int code, struct kz_error *error);

/* Begins a transaction that reads the last commit. Returns: an LMDB code. */
int kz_lmdb_begin_read(const struct kz_store *store, MDB_txn **out_txn);

#endif
