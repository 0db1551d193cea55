/* SPDX-License-Identifier: Apache-2.0 */
/* Local time and working days (R2, R3, R53). No time zone database is used, because the ledger
 * stores each territory's UTC offset. */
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

/* Looks up the key of DATE in the territory's own calendar. Returns false if there is none. */
static bool find_local_day(const struct kz_machine *machine, const struct kz_territory *territory,
                           int32_t date, struct kz_rank_key *out_day)
{
    const struct kz_ranked *days = &territory->days;
    if (days->count == 0) return false;

    uint32_t rank = kz_ranked_rank(machine->ranks, days, (struct kz_rank_key){date, 0, 0});
    return kz_ranked_read(machine->ranks, days, rank, out_day, 1) == 1 &&
           out_day->applied_at == date;
}

void kz_calendar_set_local_day(struct kz_machine *machine, struct kz_territory *territory,
                               int32_t date, enum kz_day value)
{
    uint32_t slot = kz_territory_find(machine, territory->number);
    struct kz_rank_key day;
    if (find_local_day(machine, territory, date, &day)) {
        kz_digest_subtract(machine, KZ_OBJECT_TERRITORY, slot,
                           kz_digest_of_local_day(territory, day));
        kz_ranked_remove(machine->ranks, &territory->days, day);
    }
    if (value == KZ_DAY_BY_WEEKDAY) return;

    day = (struct kz_rank_key){date, 0, value};
    kz_ranked_insert(machine->ranks, &territory->days, day);
    kz_digest_add(machine, KZ_OBJECT_TERRITORY, slot, kz_digest_of_local_day(territory, day));
}

/* The latest entry for the date decides. A `calendar` entry removes the date from the territories'
 * own calendars, so a local day is always the later one. Without an entry, Monday to Friday are
 * working days (R3). */
bool kz_calendar_is_working(const struct kz_machine *machine, const struct kz_territory *territory,
                            int32_t date)
{
    struct kz_rank_key local;
    if (find_local_day(machine, territory, date, &local)) return local.slot == KZ_DAY_WORKING;
    if (date >= KZ_DATE_MIN && date <= KZ_DATE_MAX) {
        uint8_t day = machine->calendar[date - KZ_DATE_MIN];
        if (day != KZ_DAY_BY_WEEKDAY) return day == KZ_DAY_WORKING;
    }
    return kz_date_weekday(date) < 5;
}

/* The loop always terminates. Entries can declare days off only up to KZ_DATE_MAX, so every later
 * week has five working days. */
int32_t kz_calendar_working_day(const struct kz_machine *machine,
                                const struct kz_territory *territory, int32_t date, int32_t count)
{
    KZ_ASSERT(count >= 1);

    for (;; date++) {
        if (kz_calendar_is_working(machine, territory, date)) count--;
        if (count == 0) return date;
    }
}

int32_t kz_calendar_referral_last_day(const struct kz_machine *machine,
                                      const struct kz_territory *territory, int64_t time)
{
    int32_t today = kz_local_date(time, territory->utc_offset_minutes);
    return kz_calendar_working_day(machine, territory, today + 1, territory->policy.referral_days);
}

bool kz_daily_is_due(const struct kz_territory *territory, enum kz_entry_type type, int64_t time,
                     int32_t date)
{
    int32_t now;
    if (kz_date_at(time, territory->utc_offset_minutes, &now) != date) return false;
    if (type == KZ_PUBLISH)
        return now >= territory->policy.evening && territory->last_publish < date;
    return now >= territory->policy.morning && territory->last_morning < date;
}
