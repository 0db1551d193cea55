/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the entry that an option's WHEN names. The local time is that of the territory that the
 * command is about, or of the ledger's first one, as it was set at each entry (R2). */
#ifndef KZ_AUDIT_WHEN_OPTION_H
#define KZ_AUDIT_WHEN_OPTION_H

#include "client/cli/arguments/when_option.h"
#include "log/backup/source_ledger.h"

/* Finds the last entry before the end of POINT; the ledger's last if it was not given. TERRITORY 0:
 * the ledger's first. A time costs O(ledger), beside a follower's images O(entries from one to the
 * next). Returns: an exit code; what is wrong was reported, and that the ledger ends before POINT.
 */
int kz_point_find_last(const struct kz_source *source, const struct kz_point *point,
                       uint32_t territory, uint64_t *out_index);

/* The same for the first entry that is not before POINT: entry 1 if it was not given, the one after
 * the last if there is none. */
int kz_point_find_first(const struct kz_source *source, const struct kz_point *point,
                        uint32_t territory, uint64_t *out_index);

/* Finds the territory of the application that is written in the entry NUMBER of LOG. Errors:
 * KZ_NOT_FOUND, KZ_CORRUPT, KZ_IO. */
enum kz_status kz_point_territory_of(struct kz_log *log, uint64_t number, uint32_t *out_territory,
                                     struct kz_error *error);

#endif
