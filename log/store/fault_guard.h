/* SPDX-License-Identifier: Apache-2.0 */
/* Reads pages that may be damaged. LMDB trusts its pages: a damaged one ends in an assertion, or in
 * a read outside of the file, and would end the process. Here both become MDB_CORRUPTED. A page
 * that the disk cannot read becomes EIO.
 *
 * How: LMDB's assertions and the signals of a wrong address jump back to where the read began. A
 * read holds no lock and no memory, so nothing is left behind. */
#ifndef KZ_STORE_FAULT_GUARD_H
#define KZ_STORE_FAULT_GUARD_H

#include <lmdb.h>

/* Makes the two functions below work for ENVIRONMENT. Elsewhere an assertion or a wrong address
 * does what it did before. If the disk fails or is full during any other access to a mapped file,
 * the process writes a message and exits with code 1: LMDB may hold a lock then, so the access
 * cannot be abandoned. */
void kz_guard_watch(MDB_env *environment);

/* As mdb_cursor_get(), and a value of a possible size can be read. */
int kz_guarded_get(MDB_cursor *cursor, MDB_val *key, MDB_val *value, MDB_cursor_op operation);

/* As mdb_dbi_open(). */
int kz_guarded_open(MDB_txn *txn, const char *name, unsigned flags, MDB_dbi *out_table);

#endif
