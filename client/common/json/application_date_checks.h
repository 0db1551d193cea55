/* SPDX-License-Identifier: Apache-2.0 */
/* Checks for impossible dates of kindergarten applications. A queue is ordered by date, so a child
 * with a date far in the past would stay ahead of all others permanently. The state machine accepts
 * some such dates, so the tools that import an existing waiting list check them first. */
#ifndef KZ_JSON_APPLICATION_DATE_CHECKS_H
#define KZ_JSON_APPLICATION_DATE_CHECKS_H

#include "statemachine/record/record.h"

/* Checks that APPLIED_AT, in milliseconds since 1970 UTC, is a possible application time for a
 * child born in BIRTH_YEAR (0 if unknown). The time zone is not known here. The function assumes
 * UTC+14, where the birth year begins earliest, so that it never rejects a possible date. Errors:
 * KZ_MALFORMED, with a message that begins with the date. */
enum kz_status kz_date_check(int64_t applied_at, uint16_t birth_year, struct kz_error *error);

/* Checks that the application date in ENTRY is plausible, for example that it is not before the
 * child's birth year. An entry without an application date passes. Errors: KZ_MALFORMED. */
enum kz_status kz_date_check_entry(const struct kz_entry *entry, struct kz_error *error);

#endif
