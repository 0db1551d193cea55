/* SPDX-License-Identifier: Apache-2.0 */
/* Checks for impossible application dates. The rules accept some of these dates, and such a child
 * would stay ahead of all others permanently. The tools that import a register therefore check the
 * dates first. */
#ifndef KZ_JSON_DATE_CHECKS_H
#define KZ_JSON_DATE_CHECKS_H

#include "statemachine/record/record.h"

/* Checks that a child born in BIRTH_YEAR (0 if unknown) can have applied at APPLIED_AT. The date is
 * taken in the time zone that is furthest ahead of UTC. Errors: KZ_MALFORMED, with a message that
 * begins with the date. */
enum kz_status kz_date_check(int64_t applied_at, uint16_t birth_year, struct kz_error *error);

/* Runs kz_date_check() on the application date in ENTRY. An entry without such a date is valid. */
enum kz_status kz_date_check_entry(const struct kz_entry *entry, struct kz_error *error);

#endif
