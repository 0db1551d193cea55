/* SPDX-License-Identifier: Apache-2.0 */
/* A forked child process that writes a copy-on-write view of the parent's memory to a file, so that
 * the parent does not wait for the disk.
 *
 * The child holds none of the parent's sockets and locks. It exits when the parent does, even if
 * the parent is killed. It runs at a low priority, and is the first victim of the out-of-memory
 * killer. It pauses between its syncs to leave the disk free for other writers.
 */
#ifndef KZ_MIRROR_FORKED_MEMORY_DUMP_H
#define KZ_MIRROR_FORKED_MEMORY_DUMP_H

#include "statemachine/base/status.h"

#include <stddef.h>
#include <sys/types.h>

/* The callback that serializes WHAT by calling WRITE with CONTEXT. It runs after a multithreaded
 * process has forked, so it must not allocate memory or take a lock. */
typedef enum kz_status kz_memory_dump_save(const void *what, void *context,
                                           enum kz_status (*write)(void *context, const void *bytes,
                                                                   size_t size));

/* Forks a child that calls SAVE to write WHAT to FILE, syncs the file, and exits. The child's exit
 * code is 0, or the enum kz_status of the failure. Returns its process id, or -1 with errno set if
 * the fork failed. */
pid_t kz_memory_dump_begin(int file, kz_memory_dump_save *save, const void *what);

#endif
