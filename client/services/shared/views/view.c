/* SPDX-License-Identifier: Apache-2.0 */
/* Converts between UTC and a territory's local time, and formats dates and times for responses. */
#include "client/services/shared/views/view.h"

#include "statemachine/record/date.h"

#include <stdlib.h>

#define MINUTE_MS 60000
#define DAY_MS    (1440 * (int64_t)MINUTE_MS)

char *kz_instant_write(int64_t time, int32_t utc_offset_minutes, char out[static KZ_INSTANT_SIZE])
{
    int32_t minutes = 0;
    int second = (int)(time % MINUTE_MS / 1000);

    kz_date_format(kz_date_at(time, utc_offset_minutes, &minutes), out);
    out[10] = 'T';
    kz_hour_format(minutes, out + 11);
    out[16] = ':';
    out[17] = (char)('0' + second / 10);
    out[18] = (char)('0' + second % 10);
    out[19] = utc_offset_minutes < 0 ? '-' : '+';
    kz_hour_format(abs(utc_offset_minutes), out + 20);
    return out;
}

int64_t kz_local_time(const struct kz_local *local, int32_t date, int32_t minutes)
{
    return date * DAY_MS + (minutes - local->territory.utc_offset_minutes) * (int64_t)MINUTE_MS;
}

int64_t kz_local_opening(const struct kz_local *local, int32_t last_day)
{
    int64_t time = kz_local_time(local, last_day + 1, local->policy.morning);
    return time > local->due.morning ? time : local->due.morning;
}

bool kz_local_read(const struct kz_view *view, uint32_t territory, struct kz_local *out_local)
{
    struct kz_local *local = out_local;

    if (!kz_machine_territory(view->machine, territory, &local->territory, &local->policy))
        return false;
    local->date = kz_date_at(view->now, local->territory.utc_offset_minutes, &local->minutes);
    local->due = kz_machine_next_hours(view->machine, territory, view->now);
    local->next_evening = local->due.evening + (local->due.evening > view->now ? 0 : DAY_MS);
    local->next_morning = local->due.morning + (local->due.morning > view->now ? 0 : DAY_MS);
    return true;
}

const char *kz_local_late(const struct kz_local *local)
{
    bool is_evening_late = local->due.evening < local->next_evening;

    if (local->due.morning < local->next_morning)
        return is_evening_late ? "[\"morning\",\"evening\"]" : "[\"morning\"]";
    return is_evening_late ? "[\"evening\"]" : "[]";
}

json_t *kz_json_instant(const struct kz_local *local, int64_t time)
{
    char text[KZ_INSTANT_SIZE];
    return json_string(kz_instant_write(time, local->territory.utc_offset_minutes, text));
}

json_t *kz_json_date(int32_t date)
{
    char text[KZ_DATE_TEXT_SIZE];

    if (date == 0) return json_null();
    kz_date_format(date, text);
    return json_string(text);
}

bool kz_view_find_lapse(const struct kz_view *view, uint64_t number,
                        struct kz_lapse_view *out_lapse)
{
    struct kz_application_view application;
    struct kz_local local;

    return kz_machine_lapse(view->machine, number, out_lapse) &&
           kz_machine_application(view->machine, number, &application) &&
           kz_local_read(view, application.queue.territory, &local) &&
           local.date <= out_lapse->last_day;
}
