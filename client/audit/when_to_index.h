/* SPDX-License-Identifier: Apache-2.0 */
/* The resolution of an option's WHEN to an entry index. A time without an offset is in the local
 * time of the territory that the command refers to, or else of the ledger's first territory. Each
 * entry is compared using the UTC offset that was set at that entry (R2). */
#ifndef KZ_AUDIT_WHEN_TO_INDEX_H
#define KZ_AUDIT_WHEN_TO_INDEX_H

#include "client/cli/arguments/when_option.h"
#include "log/backup/source_ledger.h"

/* Finds the last entry before the end of POINT, or the ledger's last entry if POINT was not given.
 * A TERRITORY of 0 means the ledger's first territory. Reports any error, warns if the ledger ends
 * before POINT, and returns an exit code.
 *
 * Resolving a local time may read the whole ledger. With a mirror's state images, it reads only
 * about the entries between two images.
 */
int kz_when_find_last(const struct kz_source *source, const struct kz_when *point,
                      uint32_t territory, uint64_t *out_index);

/* Finds the first entry that is not before POINT, and otherwise works like kz_when_find_last().
 * The result is 1 if POINT was not given, and the index after the last entry if all entries are
 * before POINT. */
int kz_when_find_first(const struct kz_source *source, const struct kz_when *point,
                       uint32_t territory, uint64_t *out_index);

/* Finds the territory of the application that entry NUMBER of LOG created. Errors: KZ_NOT_FOUND if
 * that entry does not exist or is not an application, KZ_CORRUPT, KZ_IO. */
enum kz_status kz_when_territory_of(struct kz_log *log, uint64_t number, uint32_t *out_territory,
                                    struct kz_error *error);

#endif
