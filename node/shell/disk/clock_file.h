/* SPDX-License-Identifier: Apache-2.0 */
/* The file DIR/clock, which passes a struct kz_clock_record to the node's next start as two decimal
 * numbers. It is not synced, because a boot itself causes a wait for synchronization. */
#ifndef KZ_DISK_CLOCK_FILE_H
#define KZ_DISK_CLOCK_FILE_H

#include "node/core/core.h"
#include "node/shell/base/worker.h"

/* Returns the record in DIRECTORY, or an empty one if the file is missing or unreadable. */
struct kz_clock_record kz_clock_file_read(const char *directory);
/* Lets WORKER write RECORD if it differs from *STORED, and updates *STORED. A failure is logged. */
void kz_clock_file_update(struct kz_worker *worker, const char *directory,
                          struct kz_clock_record record, struct kz_clock_record *stored);

#endif
