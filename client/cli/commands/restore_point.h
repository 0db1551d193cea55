/* SPDX-License-Identifier: Apache-2.0 */
/* The option --to of `snapshot restore`: the last entry to keep, and the commands after it. */
#ifndef KZ_COMMANDS_RESTORE_POINT_H
#define KZ_COMMANDS_RESTORE_POINT_H

#include "log/log.h"

/* Finds the entry of LOG that TEXT names, by its index or as the last one up to a time.
 * Errors: KZ_USAGE (TEXT is invalid, or there is no such entry), and those of kz_log_read(). */
enum kz_status kz_restore_point_find(struct kz_log *log, const char *text, uint64_t *out_index,
                                     struct kz_error *error);

/* Prints the commands after entry LAST to standard error, as JSON Lines, and then a summary.
 * Corrupted entries are only counted, because they may be the reason for the restore.
 * Errors: KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_restore_point_list_omitted(struct kz_log *log, uint64_t last,
                                             struct kz_error *error);

#endif
