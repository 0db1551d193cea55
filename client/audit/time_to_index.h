/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the value of an option such as --at, which is an entry index, a date or a time, to an
 * entry index. A time without a UTC offset is local time in the territory that the command refers
 * to, or else in the ledger's first territory. A territory's offset can change, so each entry's
 * local time is computed with the offset that was in effect at that entry (rule R2). */
#ifndef KZ_AUDIT_TIME_TO_INDEX_H
#define KZ_AUDIT_TIME_TO_INDEX_H

#include "client/cli/arguments/when_option.h"
#include "log/backup/offline_ledger_access.h"

/* Reports that the index in WHEN is after SIGNED_END, and returns the exit code. */
int kz_when_report_unsigned(const struct kz_when *when, uint64_t signed_end);

/* Converts WHEN to the index of the last entry of a range.
 * - If WHEN is an entry index, the result is that index.
 * - If WHEN is a period, such as a day or a minute, the result is the last entry before the period
 *   ends. A warning is printed if the ledger ends before the period begins.
 * - If WHEN is empty, the result is the ledger's last entry.
 * - The result satisfies kz_audit_may_show(). Any other index is an error, and so is a period
 *   before the ledger's start.
 *
 * A period without a UTC offset is local time in TERRITORY, or in the ledger's first territory if
 * TERRITORY is 0. Converting a local time may scan the whole ledger. If the directory has state
 * images (saved states), the scan starts at the nearest earlier one. Reports any error, and returns
 * an exit code.
 */
int kz_when_find_last(const struct kz_ledger_access *source, const struct kz_when *when,
                      uint32_t territory, uint64_t *out_index);

/* Converts the options FROM and TO to the first and the last entry of a period. TO is converted as
 * above. FROM is an entry index, the first entry at or after the start of a time, or 1 if it is
 * empty. A period without entries is an error. Reports any error, and returns an exit code. */
int kz_when_find_period(const struct kz_ledger_access *source, const struct kz_when *from,
                        const struct kz_when *to, uint32_t territory, uint64_t *out_from,
                        uint64_t *out_to);

/* Returns true if the entries FROM to TO are at least one. Otherwise prints an error. */
bool kz_when_check_period(uint64_t from, uint64_t to);

/* Finds the territory of application NUMBER. An application's number is the index of the entry in
 * LOG that created it. Errors: KZ_NOT_FOUND if that entry does not exist or is not an application,
 * KZ_CORRUPT, KZ_IO. */
enum kz_status kz_when_territory_of(struct kz_log *log, uint64_t number, uint32_t *out_territory,
                                    struct kz_error *error);

#endif
