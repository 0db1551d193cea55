/* SPDX-License-Identifier: Apache-2.0 */
/* The failure marker: the empty file DIR/disk-failed, which reports a disk failure to the node's
 * next start.
 *
 * Some disk failures happen just before the process exits: a failed write of the vote or the ledger
 * stops the node, and a state image is saved during shutdown. Monitoring can no longer
 * scrape that process, so the next process reports the failure in its metrics.
 */
#ifndef KZ_DISK_FAILURE_MARKER_H
#define KZ_DISK_FAILURE_MARKER_H

/* Creates the marker. An empty file needs no data block, so this usually works on a full disk. A
 * failure is logged. */
void kz_failure_marker_create(const char *directory);

/* Returns true if DIRECTORY contains the marker file, which means that the node's previous run had
 * a disk failure. In that case, it also logs a warning and removes the file. */
bool kz_failure_marker_take(const char *directory);

#endif
