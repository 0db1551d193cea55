/* SPDX-License-Identifier: Apache-2.0 */
/* The internal definitions that the files in log/store share: the LMDB environment, the conversion
 * of LMDB's errors to statuses, and the safe start of a read transaction. */
#ifndef KZ_STORE_LMDB_ERRORS_H
#define KZ_STORE_LMDB_ERRORS_H

#include "log/store/store.h"

#include <lmdb.h>

struct kz_store {
    MDB_env *environment;
    MDB_dbi tables[KZ_STORE_TABLE_END];
    int file;      /* LMDB's own descriptor of the data file. */
    int lock_file; /* The descriptor from kz_lock_file_open(), or -1 if there is none. */
    uint64_t page_size;
    uint64_t map_size;
    /* The size of the reserve in bytes. This space is set aside in addition to what the next write
     * needs, so that some writes still succeed after the disk has filled up. */
    uint64_t reserve;
    /* The number of bytes in use in the data file at the last write. This number never decreases
     * unless the file is corrupted. */
    uint64_t used_before;
    bool has_reserve;
    MDB_txn *pinned; /* See pinned_read.h. Only `pinning_thread` uses this field. */
    const char *_Atomic pinning_thread;
    size_t path_size;
    char path[] __attribute__((counted_by(path_size)));
};

/* Returns the status for CODE, which is an LMDB code or an errno. */
enum kz_status kz_lmdb_status(int code);

/* Returns the status for CODE, and sets a message in ERROR. CODE must not be MDB_SUCCESS. */
enum kz_status kz_lmdb_fail(const struct kz_store *store, int code, struct kz_error *error);

/* Begins a read transaction that sees the last commit. Returns an LMDB code. */
int kz_lmdb_begin_read(const struct kz_store *store, MDB_txn **out_txn);

#endif
