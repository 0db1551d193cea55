/* SPDX-License-Identifier: Apache-2.0 */
/* A check that opens the ledger in a child process before the node opens it. LMDB does not validate
 * the pages that it writes to, so corrupted pages can crash a process. The child writes to the same
 * pages as the node will, so that the child crashes instead of the node. */
#ifndef KZ_DISK_CORRUPTION_PROBE_H
#define KZ_DISK_CORRUPTION_PROBE_H

#include "statemachine/base/status.h"

#include <stdint.h>

/* Checks DIRECTORY/ledger by opening it in a child process. The caller must not have it open, and
 * must have no other threads.
 * Errors: those of kz_log_open(). If the child crashes, the error is KZ_CORRUPT. It is KZ_NO_MEMORY
 * if the child ran out of memory, and KZ_IO if the disk failed or another process killed the
 * child. */
enum kz_status kz_probe_ledger(const char *directory, uint64_t map_size, struct kz_error *error);

#endif
