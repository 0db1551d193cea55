/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the value of an option such as --at, which is an entry index, a date or a time, to an
 * entry index. A time without a UTC offset is local time in the territory that the command refers
 * to, or else in the ledger's first territory. A territory's offset can change, so each entry's
 * local time is computed with the offset that was in effect at that entry (rule R2). */
#ifndef KZ_AUDIT_TIME_TO_INDEX_H
#define KZ_AUDIT_TIME_TO_INDEX_H

#include "client/cli/arguments/when_option.h"
#include "log/backup/offline_ledger_access.h"

/* Converts WHEN to the index of the last entry of a range.
 * - If WHEN is an entry index, the result is that index.
 * - If WHEN is a period, such as a day or a minute, the result is the last entry before the period
 *   ends. A warning is printed if the ledger ends before the period begins.
 * - If WHEN is empty, the result is the ledger's last entry.
 *
 * A period without a UTC offset is local time in TERRITORY, or in the ledger's first territory if
 * TERRITORY is 0. Converting a local time may scan the whole ledger. If the directory has state
 * images (saved states), the scan starts at the nearest earlier one. Reports any error, and returns
 * an exit code.
 */
int kz_when_find_last(const struct kz_ledger_access *source, const struct kz_when *when,
                      uint32_t territory, uint64_t *out_index);

/* Converts WHEN to the index of the first entry of a range.
 * - If WHEN is an entry index, the result is that index.
 * - If WHEN is a period, such as a day or a minute, the result is the first entry at or after its
 *   start. If all entries are earlier, it is the last index plus 1.
 * - If WHEN is empty, the result is 1.
 *
 * A period without a UTC offset is local time in TERRITORY, or in the ledger's first territory if
 * TERRITORY is 0. Reports any error, and returns an exit code.
 */
int kz_when_find_first(const struct kz_ledger_access *source, const struct kz_when *when,
                       uint32_t territory, uint64_t *out_index);

/* Finds the territory of application NUMBER. An application's number is the index of the entry in
 * LOG that created it. Errors: KZ_NOT_FOUND if that entry does not exist or is not an application,
 * KZ_CORRUPT, KZ_IO. */
enum kz_status kz_when_territory_of(struct kz_log *log, uint64_t number, uint32_t *out_territory,
                                    struct kz_error *error);

#endif
