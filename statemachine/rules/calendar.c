/* SPDX-License-Identifier: Apache-2.0 */
/* Local time and working days (R2, R3). There is no time zone data: a territory's offset is ledger
 * data. */
#include "statemachine/rules/internal.h"

/* A ledger's time may be anything up to 2^63. Cut to this, it gives no date in range and does not
 * overflow. */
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

/* R3. */
bool kz_calendar_is_working(const struct kz_machine *machine, int32_t date)
{
    if (date >= KZ_DATE_MIN && date <= KZ_DATE_MAX) {
        uint8_t day = machine->calendar[date - KZ_DATE_MIN];
        if (day != KZ_DAY_BY_WEEKDAY) return day == KZ_DAY_WORKING;
    }
    return kz_date_weekday(date) < 5;
}

/* The loop ends: after KZ_DATE_MAX five days of each week are working days. */
int32_t kz_calendar_working_day(const struct kz_machine *machine, int32_t date, int32_t count)
{
    KZ_ASSERT(count >= 1);

    for (;; date++) {
        if (kz_calendar_is_working(machine, date)) count--;
        if (count == 0) return date;
    }
}
