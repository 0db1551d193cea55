/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the value of an option such as --at, which is an entry index, a date or a time, to an
 * entry index. A time without a UTC offset is local time in the territory that the command refers
 * to, or else in the ledger's first territory. A territory's offset can change, so each entry's
 * local time is computed with the offset that was in effect at that entry (rule R2). */
#ifndef KZ_AUDIT_TIME_TO_INDEX_H
#define KZ_AUDIT_TIME_TO_INDEX_H

#include "client/cli/arguments/when_option.h"
#include "log/backup/offline_ledger_access.h"

/* Finds the last entry that POINT includes. POINT is an entry index or a period, such as a whole
 * day or minute. If it was not given, the result is the ledger's last entry. A TERRITORY of 0 means
 * the ledger's first territory. Reports any error, warns if the ledger ends before POINT, and
 * returns an exit code.
 *
 * Resolving a local time may read the whole ledger. If the directory has state images (saved
 * states, which a mirror writes), only about the entries between two images are read.
 */
int kz_when_find_last(const struct kz_source *source, const struct kz_when *point,
                      uint32_t territory, uint64_t *out_index);

/* Finds the first entry at or after the start of POINT, which is an entry index or a period. The
 * result is 1 if POINT was not given, and the index after the last entry if all entries are
 * earlier. TERRITORY and the return value are as for kz_when_find_last(). */
int kz_when_find_first(const struct kz_source *source, const struct kz_when *point,
                       uint32_t territory, uint64_t *out_index);

/* Finds the territory of application NUMBER. An application's number is the index of the entry in
 * LOG that created it. Errors: KZ_NOT_FOUND if that entry does not exist or is not an application,
 * KZ_CORRUPT, KZ_IO. */
enum kz_status kz_when_territory_of(struct kz_log *log, uint64_t number, uint32_t *out_territory,
                                    struct kz_error *error);

#endif
