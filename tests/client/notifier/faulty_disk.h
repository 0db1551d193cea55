/* SPDX-License-Identifier: Apache-2.0 */
/* A model of the disk under one directory, for the tests of the subscription store. It replaces the
 * C library's writes and syncs, also for SQLite, and remembers what each sync made durable. No sync
 * reaches the real disk. */
#ifndef KZ_TESTS_FAULTY_DISK_H
#define KZ_TESTS_FAULTY_DISK_H

#include <stdint.h>

enum crash_kind {
    CRASH_KILL,           /* Everything that was written survives. */
    CRASH_LOSES_UNSYNCED, /* Only what was synced survives. */
    CRASH_LOSES_SOME,     /* A random part of the unsynced sectors, sizes and names survives. */
};

/* Starts to model DIRECTORY, whose present files count as durable. BEFORE_CALL runs before each
 * write, truncation and sync, and returns the errno with which that call fails, or 0. A failed
 * write is torn, and a failed sync loses the file's unsynced data. */
void faulty_disk_start(const char *directory, int (*before_call)(void));
void faulty_disk_stop(void);

/* Creates the directory TARGET with the files that a crash at this moment would leave. */
void faulty_disk_crash(const char *target, enum crash_kind kind, unsigned seed);

/* Returns the number of syncs so far, in any directory. */
uint64_t faulty_disk_syncs(void);

#endif
