/* SPDX-License-Identifier: Apache-2.0 */
/* The failure marker: the empty file DIR/disk-failed, which reports a disk failure to the node's
 * next start.
 *
 * A node exits when it cannot write its vote or its ledger, and it saves its state image only while
 * it exits. No metric of that process can report these failures, so the next process does.
 */
#ifndef KZ_DISK_FAILURE_MARKER_H
#define KZ_DISK_FAILURE_MARKER_H

#include <stdbool.h>

/* Creates the marker. An empty file needs no data block, so this usually works on a full disk. A
 * failure is logged. */
void kz_failure_marker_create(const char *directory);

/* Returns true if the marker exists. In that case, it also logs a warning and removes the
 * marker. */
bool kz_failure_marker_take(const char *directory);

#endif
