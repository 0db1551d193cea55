/* SPDX-License-Identifier: Apache-2.0 */
/* Guarded LMDB reads, which survive corrupted pages. LMDB trusts its pages, so a corrupted one
 * causes a failed assertion or a read outside the file, and either would kill the process. The
 * guard turns both into MDB_CORRUPTED, and turns a page that the disk cannot read into EIO.
 *
 * The handlers for LMDB's assertions and for memory faults use siglongjmp() to return to the start
 * of the read. A read holds no lock and no allocated memory, so nothing leaks.
 */
#ifndef KZ_STORE_FAULT_GUARD_H
#define KZ_STORE_FAULT_GUARD_H

#include <lmdb.h>

/* Installs the handlers that kz_guarded_get() and kz_guarded_open() need for ENVIRONMENT. Outside
 * those functions, an assertion or an invalid address has its usual effect.
 *
 * If the disk fails or is full during any other access to a mapped file, the process prints a
 * message and exits with code 1. It cannot continue, because LMDB may hold a lock at that
 * moment.
 */
void kz_guard_install(MDB_env *environment);

/* Calls mdb_cursor_get(), but returns an error instead of crashing on a corrupted or unreadable
 * page. It also verifies that the value's bytes are readable, unless the value is larger than any
 * valid row. */
int kz_guarded_get(MDB_cursor *cursor, MDB_val *key, MDB_val *value, MDB_cursor_op operation);

/* Calls mdb_dbi_open(), but returns an error instead of crashing on a corrupted or unreadable
 * page. */
int kz_guarded_open(MDB_txn *txn, const char *name, unsigned flags, MDB_dbi *out_table);

#endif
