/* SPDX-License-Identifier: Apache-2.0 */
/* Determines which notification is due, by comparing an application's current state with the state
 * that was last reported to the family. */
#include "client/gateway/notify/due_notification.h"

#include "statemachine/record/date.h"

#define YEAR_DAYS 365

static bool is_near(const struct kz_local *local, int32_t last_day)
{
    return local->date == last_day ||
           (local->date + 1 == last_day && local->minutes >= local->policy.evening);
}

bool kz_notification_can_expire(enum kz_notification notification)
{
    return notification == KZ_NOTIFICATION_TURN || notification == KZ_NOTIFICATION_PLACE ||
           notification == KZ_NOTIFICATION_OWED;
}

enum kz_notification kz_notification_find(const struct kz_application_view *application,
                                          const struct kz_local *local,
                                          const struct kz_notified_state *notified,
                                          struct kz_notified_state *out_notified)
{
    bool is_called = application->state == KZ_CALLED;
    bool has_turn = is_called || application->state == KZ_REFERRED;
    uint64_t turn = is_called ? application->bulletin : application->referral;

    *out_notified = *notified;
    if (has_turn) {
        bool is_new = notified->turn != turn;
        bool is_last = is_near(local, application->last_day);
        out_notified->turn = turn;
        if (is_last) out_notified->last_day = application->last_day;
        if (is_new) return is_called ? KZ_NOTIFICATION_TURN : KZ_NOTIFICATION_PLACE;
        return is_last && notified->last_day != application->last_day ? KZ_NOTIFICATION_LAST_DAY
                                                                      : KZ_NOTIFICATION_NONE;
    }
    out_notified->turn = 0;
    if (application->owed && notified->turn != 0) return KZ_NOTIFICATION_OWED;
    int32_t minutes = 0;
    int32_t joined =
        kz_date_at(application->applied_at, local->territory.utc_offset_minutes, &minutes);
    if (notified->years > 0 || application->state != KZ_WAITING || local->date < joined + YEAR_DAYS)
        return KZ_NOTIFICATION_NONE;
    out_notified->years = 1;
    return KZ_NOTIFICATION_YEAR;
}
