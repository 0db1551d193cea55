/* SPDX-License-Identifier: Apache-2.0 */
/* Converts LMDB's errors to statuses, and works around a race at the start of a read
 * transaction. */
#include "log/store/lmdb.h"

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
    /* Callers handle a missing ledger row themselves, so here one of LMDB's own rows is missing. */
    case MDB_NOTFOUND:
    case MDB_PAGE_NOTFOUND:
    case MDB_PAGE_FULL: /* A corrupted page has a wrong size field. */
    case MDB_CURSOR_FULL:
    case MDB_KEYEXIST:
    case MDB_BAD_TXN:
    case MDB_BAD_DBI:
    case MDB_BAD_VALSIZE:
    case MDB_MAP_RESIZED: /* There is no other writer, so the meta pages must be wrong. */
        return KZ_CORRUPT;
    default: return KZ_IO;
    }
}

enum kz_status kz_lmdb_fail(const struct kz_store *store, int code, struct kz_error *error)
{
    enum kz_status status = kz_lmdb_status(code);
    KZ_ASSERT(status != KZ_OK);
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

/* Works around a race in LMDB. A new read transaction first reads the id of the last commit, and
 * then copies the tables' roots from one of the two meta pages. Every second commit overwrites that
 * page. A reader that is preempted between the two steps can therefore get roots that are half
 * written or belong to another commit.
 *
 * This function retries until no commit has happened during the attempt, which is the case if the
 * transaction's id is still the latest. With a corrupted meta page that might never be true, so an
 * attempt is also accepted if the latest id has not changed since the previous attempt.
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
