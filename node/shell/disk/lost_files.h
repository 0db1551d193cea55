/* SPDX-License-Identifier: Apache-2.0 */
/* How a node stops after its files were removed or replaced. The log detects the loss
 * (log/files/file_watch.h). */
#ifndef KZ_DISK_LOST_FILES_H
#define KZ_DISK_LOST_FILES_H

#include "node/shell/disk/data_directory.h"

/* Checks the files of DIRECTORY, whose path is DATA, after the node's disk threads have ended.
 * Returns false if they are intact. Otherwise it leaves a trace that prevents a start without them,
 * saves deleted files, and sets ERROR to KZ_MISMATCH with the cause and the remedy. */
bool kz_lost_files_handle(const char *data, struct kz_directory *directory, struct kz_error *error);

#endif
