/* SPDX-License-Identifier: Apache-2.0 */
/* A check that opens the ledger in a child process before the node opens it. LMDB trusts the pages
 * that it writes to, so corrupted pages can crash a process. The child makes the same writes as the
 * node will, so that the child crashes instead of the node. */
#ifndef KZ_DISK_LEDGER_PROBE_H
#define KZ_DISK_LEDGER_PROBE_H

#include "statemachine/base/status.h"

#include <stdint.h>

/* Checks DIRECTORY/ledger. The caller must not have it open, and must have no other threads.
 * Errors: those of kz_log_open(). A crash gives KZ_CORRUPT, unless the child ran out of memory
 * (KZ_NO_MEMORY), or the disk failed or another process killed it (KZ_IO). */
enum kz_status kz_probe_ledger(const char *directory, uint64_t map_size, struct kz_error *error);

#endif
