/* SPDX-License-Identifier: Apache-2.0 */
/* Rejects application dates that are before 2000, before the child's birth, or given in seconds. */
#include "client/common/json/application_date_checks.h"

#include "statemachine/record/date.h"

#include <inttypes.h>

#define DAY_MS        INT64_C(86400000)
#define AHEAD_MINUTES 840 /* UTC+14, the largest offset that a territory can have. */

static bool is_possible(int64_t applied_at)
{
    return applied_at >= KZ_DATE_MIN * DAY_MS && applied_at < (KZ_DATE_MAX + 1) * DAY_MS;
}

enum kz_status kz_date_check(int64_t applied_at, uint16_t birth_year, struct kz_error *error)
{
    int year = 0;
    int month = 0;
    int day = 0;
    int32_t minutes = 0;
    char date[KZ_DATE_TEXT_SIZE];
    int32_t ahead = kz_date_at(applied_at, AHEAD_MINUTES, &minutes);

    if (applied_at > 0 && applied_at < KZ_DATE_MIN * DAY_MS && is_possible(applied_at * 1000))
        return kz_error_set(
            error, KZ_MALFORMED,
            "%" PRId64
            " looks like seconds, but the unit is milliseconds since 1970; write %" PRId64 "000",
            applied_at, applied_at);
    kz_date_format(ahead, date);
    if (ahead < KZ_DATE_MIN)
        return kz_error_set(error, KZ_MALFORMED, "%s is before the year 2000", date);
    kz_date_to_civil(ahead, &year, &month, &day);
    if (year >= birth_year) return KZ_OK;
    return kz_error_set(
        error, KZ_MALFORMED,
        "%s is before the child was born, in %u; correct the date or the birth year", date,
        birth_year);
}

enum kz_status kz_date_check_entry(const struct kz_entry *entry, struct kz_error *error)
{
    struct kz_error reason;
    enum kz_status status = KZ_OK;
    if (entry->type == KZ_APPLICATION && entry->application.has_applied_at)
        status =
            kz_date_check(entry->application.applied_at, entry->application.birth_year, &reason);
    if (entry->type == KZ_REDATE) status = kz_date_check(entry->redate.applied_at, 0, &reason);
    if (status == KZ_OK) return KZ_OK;
    return kz_error_set(error, status, "\"applied_at\": %s", reason.text);
}
