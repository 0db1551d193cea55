/* SPDX-License-Identifier: Apache-2.0 */
/* A model of the disk under one directory. It replaces the C library's writes and syncs, also for
 * LMDB and SQLite, and remembers what each sync made durable. No sync reaches the real disk.
 *
 * The model promises only what POSIX does. Syncing a file makes its content durable, but not its
 * name. Syncing a directory makes the names in it durable, but not their content or its own name.
 *
 * Paths are relative to the modelled directory. Only one thread may use the disk at a time. */
#ifndef KZ_TESTS_FAULTY_DISK_H
#define KZ_TESTS_FAULTY_DISK_H

#include <stddef.h>
#include <stdint.h>

/* A write to a descriptor with O_DSYNC counts as a sync. */
enum disk_call { DISK_WRITE, DISK_TRUNCATE, DISK_SYNC };

enum crash_kind {
    CRASH_KILL,           /* Everything that was written survives. */
    CRASH_LOSES_UNSYNCED, /* Only what was synced survives. */
    CRASH_LOSES_SOME,     /* A random part of the unsynced sectors, sizes and names survives. */
};

/* Runs before each CALL, and returns the errno with which it fails, or 0. A failed write is torn,
 * and a failed sync loses the file's unsynced data. The hook's own calls are not modelled. */
typedef int faulty_disk_hook(enum disk_call call);

/* Starts to model the directory ROOT, whose present files count as durable. HOOK may be NULL. */
void faulty_disk_start(const char *root, faulty_disk_hook *hook);
void faulty_disk_stop(void);

/* Treats the content of the file PATH as never synced, as a killed process can leave it. */
void faulty_disk_forget(const char *path);

/* Returns true if PATH exists, and no power cut could change it or the names that lead to it. */
bool faulty_disk_is_durable(const char *path);

/* Returns true if PATH does not exist, and no power cut could bring it back. */
bool faulty_disk_is_gone(const char *path);

/* Returns the size of the range of the file PATH that has unsynced sectors, or 0 if it is missing.
 */
size_t faulty_disk_unsynced_size(const char *path);

/* Creates the directory TARGET with the files that a crash at this moment would leave. TARGET must
 * be outside the modelled directory. Symbolic links are not copied. */
void faulty_disk_crash(const char *target, enum crash_kind kind, unsigned seed);

/* Returns the number of syncs so far, in any directory. */
uint64_t faulty_disk_syncs(void);

#endif
