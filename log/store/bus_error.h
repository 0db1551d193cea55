/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the cause of a SIGBUS in a memory-mapped file. The kernel sends the same signal for an
 * address beyond the end of the file, for a page that the disk cannot read, and for a page that
 * cannot be written because the disk is full. Only the first means that the file is corrupt.
 *
 * All functions may be called from a signal handler. */
#ifndef KZ_STORE_BUS_ERROR_H
#define KZ_STORE_BUS_ERROR_H

#include <limits.h>

enum kz_bus_cause {
    KZ_BUS_BEYOND_END,
    /* The address is beyond the end, but in a part that the file had when it was opened: LMDB's
     * meta pages or its lock file. */
    KZ_BUS_TRUNCATED,
    KZ_BUS_READ_FAILED, /* The page could not be read, or the cause cannot be determined. */
    KZ_BUS_WRITE_FAILED,
};

struct kz_bus_error {
    enum kz_bus_cause cause;
    char path[PATH_MAX]; /* The path of the mapped file, or a description if the file is unknown. */
};

/* Determines why an access to ADDRESS raised SIGBUS. Reads /proc/self/maps. */
void kz_bus_error_examine(const void *address, struct kz_bus_error *out_error);

/* Writes a message about ERROR to standard error, and exits with code 1. */
[[noreturn]] void kz_bus_error_exit(const struct kz_bus_error *error);

/* Returns true if the file system that holds PATH has almost no free space. One that reports no
 * size is never full. */
bool kz_disk_is_full(const char *path);

#endif
