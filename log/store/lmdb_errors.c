/* SPDX-License-Identifier: Apache-2.0 */
/* Converts LMDB's errors to statuses, and works around a race at the start of a read
 * transaction. */
#include "log/store/lmdb_errors.h"

#include "statemachine/base/assert.h"

#include <errno.h>

enum kz_status kz_lmdb_status(int code)
{
    switch (code) {
    case MDB_SUCCESS: return KZ_OK;
    case MDB_MAP_FULL:
    case ENOSPC:
    case EDQUOT:
    case EFBIG: return KZ_NO_SPACE;
    case ENOMEM: return KZ_NO_MEMORY;
    case MDB_INVALID:
    case MDB_INCOMPATIBLE: return KZ_MALFORMED;
    case MDB_VERSION_MISMATCH: return KZ_NEWER;
    case MDB_PANIC: return KZ_POISONED;
    case MDB_CORRUPTED:
    /* When a row of the ledger is missing, the caller handles MDB_NOTFOUND without calling this
     * function. Here the code therefore means that one of LMDB's internal rows is missing, which is
     * corruption. */
    case MDB_NOTFOUND:
    case MDB_PAGE_NOTFOUND:
    case MDB_PAGE_FULL: /* A corrupted page has a wrong size field. */
    case MDB_CURSOR_FULL:
    case MDB_KEYEXIST:
    case MDB_BAD_TXN:
    case MDB_BAD_DBI:
    case MDB_BAD_VALSIZE:
    case MDB_MAP_RESIZED: /* No other process can grow the map, so the meta pages are wrong. */
        return KZ_CORRUPT;
    default: return KZ_IO;
    }
}

enum kz_status kz_lmdb_fail(const struct kz_store *store, int code, struct kz_error *error)
{
    enum kz_status status = kz_lmdb_status(code);
    KZ_ASSERT(status != KZ_OK);
    /* Each reader locks the byte of the lock file that has the number of its process ID. */
    if (code == EAGAIN) {
        return kz_error_set(error, status,
                            "ledger %s is open in another container, in a process with the same "
                            "ID: run this command in that container, for example with `podman "
                            "exec` or `docker exec`",
                            store->path);
    }
    return kz_error_set(error, status, "ledger %s: %s", store->path, mdb_strerror(code));
}

static MDB_envinfo info_of(const struct kz_store *store)
{
    MDB_envinfo info;
    int code = mdb_env_info(store->environment, &info);
    KZ_ASSERT(code == MDB_SUCCESS);
    return info;
}

uint64_t kz_store_used_bytes(const struct kz_store *store)
{
    return ((uint64_t)info_of(store).me_last_pgno + 1) * store->page_size;
}

uint64_t kz_store_last_transaction(const struct kz_store *store)
{
    return info_of(store).me_last_txnid;
}

/* Begins a read transaction, and works around a race in LMDB. A new read transaction first reads
 * the id of the last commit. It then copies the tables' roots from one of the two meta pages.
 * Commits overwrite these two pages in turn. If the reader is preempted between its two steps, it
 * can therefore get roots that are half written or belong to another commit.
 *
 * This function retries until an attempt has not overlapped with a commit. It accepts an attempt in
 * two cases:
 * 1. The transaction's id is still the id of the latest commit. This is the normal case.
 * 2. The id of the latest commit has not changed since the previous attempt. This prevents an
 *    endless loop when a meta page is corrupted, because case 1 might then never occur.
 */
int kz_lmdb_begin_read(const struct kz_store *store, MDB_txn **out_txn)
{
    uint64_t last = 0;
    for (;;) {
        MDB_txn *txn = NULL;
        int code = mdb_txn_begin(store->environment, NULL, MDB_RDONLY, &txn);
        if (code != MDB_SUCCESS) return code;
        uint64_t before = last;
        last = info_of(store).me_last_txnid;
        if (last == mdb_txn_id(txn) || last == before) {
            *out_txn = txn;
            return MDB_SUCCESS;
        }
        mdb_txn_abort(txn);
    }
}
