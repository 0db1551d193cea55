/* SPDX-License-Identifier: Apache-2.0 */
/* Prepares LMDB's lock file, lock.mdb, so that a full disk does not affect it.
 *
 * Every transaction, even a read-only one, writes to a shared mapping of this file. If the file
 * system needs space for such a write and has none, the process gets SIGBUS. The file's blocks are
 * therefore allocated in advance, and on btrfs it is excluded from copy-on-write. It holds nothing
 * that outlives the processes that use it, so it needs no checksums.
 */
#ifndef KZ_STORE_LOCK_FILE_PREALLOCATION_H
#define KZ_STORE_LOCK_FILE_PREALLOCATION_H

/* Creates or prepares the lock file in the directory PATH. Call it just before mdb_env_open(), and
 * close OUT_FILE only after mdb_env_close(): closing any descriptor of a file releases all locks
 * that the process holds on it, including LMDB's. Returns 0 or an errno. */
int kz_lock_file_open(const char *path, int *out_file);

#endif
