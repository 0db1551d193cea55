/* SPDX-License-Identifier: Apache-2.0 */
/* Local time and working days (R2, R3). No time zone database is used, because the ledger stores
 * each territory's UTC offset. */
#include "statemachine/rules/internal.h"

/* An entry's time can be as large as 2^63 − 1. Times are capped at this value, which is far beyond
 * the valid dates but small enough not to overflow. */
#define TIME_MAX (INT64_C(1000000000) * KZ_MS_PER_DAY)

int32_t kz_local_date(int64_t time, int32_t utc_offset_minutes)
{
    if (time > TIME_MAX) time = TIME_MAX;
    int64_t local = time + utc_offset_minutes * KZ_MS_PER_MINUTE;
    return (int32_t)(local / KZ_MS_PER_DAY - (local % KZ_MS_PER_DAY < 0));
}

int64_t kz_local_instant(int32_t date, int32_t minutes, int32_t utc_offset_minutes)
{
    return date * KZ_MS_PER_DAY + (minutes - utc_offset_minutes) * KZ_MS_PER_MINUTE;
}

/* A `calendar` entry for the date takes precedence. Otherwise Monday to Friday are working days
 * (R3). */
bool kz_calendar_is_working(const struct kz_machine *machine, int32_t date)
{
    if (date >= KZ_DATE_MIN && date <= KZ_DATE_MAX) {
        uint8_t day = machine->calendar[date - KZ_DATE_MIN];
        if (day != KZ_DAY_BY_WEEKDAY) return day == KZ_DAY_WORKING;
    }
    return kz_date_weekday(date) < 5;
}

/* The loop always terminates. `calendar` entries can declare days off only up to KZ_DATE_MAX, so
 * every later week has five working days. */
int32_t kz_calendar_working_day(const struct kz_machine *machine, int32_t date, int32_t count)
{
    KZ_ASSERT(count >= 1);

    for (;; date++) {
        if (kz_calendar_is_working(machine, date)) count--;
        if (count == 0) return date;
    }
}
