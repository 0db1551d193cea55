/* SPDX-License-Identifier: Apache-2.0 */
/* Manages the free space of LMDB's data file. Space is allocated from the file system before a
 * transaction needs it, so a full disk is detected before anything is written. The transaction also
 * does not change the file's size, so its sync does not have to write a new size as well as the
 * data.
 *
 * A page becomes free when a later transaction replaces it. It can be reused once no reader, in any
 * process, is still reading an earlier transaction. Until then, each write makes the file longer.
 * LMDB's list of free pages has one row for each transaction that freed pages.
 *
 * Invariant: the data file always extends at least to the last page in use.
 */
#ifndef KZ_STORE_DATA_FILE_PREALLOCATION_H
#define KZ_STORE_DATA_FILE_PREALLOCATION_H

#include "log/store/store.h"

/* An open read transaction keeps LMDB from reusing free pages. kz_readers_inspect() adds up the
 * size of those pages, and stops at this many bytes so that it stays fast. */
#define KZ_HELD_BYTES_MAX (UINT64_C(1) << 30)

struct kz_readers {
    /* The process id of the oldest reader that keeps LMDB from reusing free pages, or 0 if there is
     * none. */
    int64_t process;
    /* The total size of the free pages that LMDB cannot reuse while that process is reading. */
    uint64_t held_bytes;
};

/* Releases the reader slots of processes that have exited, and finds the oldest reader. Any thread
 * may call this. Errors: KZ_CORRUPT, KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_readers_inspect(struct kz_store *store, struct kz_readers *out_readers,
                                  struct kz_error *error);

/* ---- Internal functions for store.c ---- */

/* Validates the list of free pages, because a corrupted list would kill the process in the middle
 * of a write. Returns an LMDB code, which is MDB_CORRUPTED if the list names a page twice or names
 * one that does not exist. */
int kz_free_pages_check(const struct kz_store *store, struct MDB_txn *txn);

/* Grows the data file so that it has space for a write of SIZE bytes. If the file cannot grow, the
 * reusable free pages inside it count as space.
 *
 * The function also tries to keep a reserve, which is extra space for writes on a full disk. A
 * missing reserve is not an error, and is reported by kz_store_has_reserve().
 *
 * Errors: KZ_NO_SPACE, KZ_CORRUPT (the file's meta pages are corrupted), KZ_IO.
 */
enum kz_status kz_free_space_reserve(struct kz_store *store, uint64_t size, struct kz_error *error);

#endif
