/* SPDX-License-Identifier: Apache-2.0 */
/* Dates of application that can not be. The rules take some of them, and such a child would stand
 * before all others for ever. So whoever brings in an older register looks first. */
#ifndef KZ_JSON_DATE_CHECKS_H
#define KZ_JSON_DATE_CHECKS_H

#include "statemachine/record/record.h"

/* Looks whether a child of BIRTH_YEAR (0: not known) can have applied at APPLIED_AT, by the
 * calendar of whatever place is the furthest ahead. Errors: KZ_MALFORMED, with a sentence that
 * begins with the date. */
enum kz_status kz_date_check(int64_t applied_at, uint16_t birth_year, struct kz_error *error);

/* The same for an ENTRY that says when somebody applied. Any other one is right. */
enum kz_status kz_date_check_entry(const struct kz_entry *entry, struct kz_error *error);

#endif
