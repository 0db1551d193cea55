/* SPDX-License-Identifier: Apache-2.0 */
/* A read transaction that one thread begins and ends on behalf of another.
 *
 * Beginning or ending a transaction writes to LMDB's mapped lock file, which blocks while the file
 * system is frozen or stalled. An event loop avoids that by reading through a pinned transaction.
 * It then sees a later commit only after it has installed a newer one.
 */
#ifndef KZ_STORE_PINNED_READ_H
#define KZ_STORE_PINNED_READ_H

#include "log/store/store.h"

/* Begins a transaction on the last commit. Returns NULL if that fails. Reads then begin their own
 * transactions, and report the cause. */
struct MDB_txn *kz_pinned_read_begin(struct kz_store *store);

/* Makes all reads of the calling thread use PINNED, which may be NULL, and returns the previous
 * one. It is always the same thread that calls this. It performs no I/O. */
struct MDB_txn *kz_pinned_read_install(struct kz_store *store, struct MDB_txn *pinned);

/* Ends PINNED, which may be NULL and must not be installed. */
void kz_pinned_read_end(struct MDB_txn *pinned);

/* Returns the calling thread's installed transaction, or NULL. */
struct MDB_txn *kz_pinned_read_find(const struct kz_store *store);

#endif
