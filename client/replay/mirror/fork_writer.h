/* SPDX-License-Identifier: Apache-2.0 */
/* A forked copy of the process that writes memory to a file, as it was at the fork. So nobody waits
 * for the disk.
 *
 * The copy holds none of its parent's sockets and locks, ends with it (killed or not), runs at a
 * low priority, and is the first that a system without memory kills. It rests between its syncs, so
 * that the disk is free for others in between. */
#ifndef KZ_MIRROR_FORK_WRITER_H
#define KZ_MIRROR_FORK_WRITER_H

#include "statemachine/base/status.h"

#include <stddef.h>
#include <sys/types.h>

/* Writes WHAT by calls of WRITE with CONTEXT. It runs after a fork of a process with threads, so it
 * neither allocates nor takes a lock. */
typedef enum kz_status kz_fork_writer_save(const void *what, void *context,
                                           enum kz_status (*write)(void *context, const void *bytes,
                                                                   size_t size));

/* Forks. The copy has WHAT saved to FILE, syncs it, and ends: with 0, or with the status of what
 * failed. Returns: its process id; -1 with errno when there is none. */
pid_t kz_fork_writer_begin(int file, kz_fork_writer_save *save, const void *what);

#endif
