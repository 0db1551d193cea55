/* SPDX-License-Identifier: Apache-2.0 */
/* The data file's room. Space is taken from the file system before a transaction needs it. So a
 * full disk is found before anything is written, and a sync has only data to write.
 *
 * A page is free when a later transaction has replaced it. It is used again once nobody reads a
 * transaction from before that, in this process or in another. Until then each write makes the file
 * longer. LMDB's list of free pages has one row for each transaction that freed some.
 *
 * Invariant: the data file is never shorter than its pages in use. */
#ifndef KZ_STORE_FREE_SPACE_H
#define KZ_STORE_FREE_SPACE_H

#include "log/store/store.h"

/* Held pages are counted up to so many bytes, so that a look stays short. */
#define KZ_HELD_BYTES_MAX (UINT64_C(1) << 30)

struct kz_readers {
    int64_t process;     /* of the oldest reader that holds pages; 0: nobody does */
    uint64_t held_bytes; /* of pages that could be used again without it */
};

/* Frees what processes held that have ended, and finds the oldest reader. Any thread. Errors:
 * KZ_CORRUPT, KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_readers_look(struct kz_store *store, struct kz_readers *out_readers,
                               struct kz_error *error);

/* ---- For store.c ---- */

/* Checks the list of free pages: a damaged one would end the process in the middle of a write.
 * Returns: an LMDB code; MDB_CORRUPTED when it names a page twice, or one that does not exist. */
int kz_free_pages_check(const struct kz_store *store, struct MDB_txn *txn);

/* Makes sure that a write of SIZE bytes finds space, and beyond that the bytes STORE->room, if they
 * can be had: STORE->has_room says so. Free pages count as space where disk or map is full. Errors:
 * KZ_NO_SPACE, KZ_CORRUPT (the file's first pages are damaged), KZ_IO. */
enum kz_status kz_free_space_reserve(struct kz_store *store, uint64_t size, struct kz_error *error);

#endif
