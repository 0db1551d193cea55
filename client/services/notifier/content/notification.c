/* SPDX-License-Identifier: Apache-2.0 */
/* The names of the kinds of notifications. */
#include "client/services/notifier/content/notification.h"

#include "statemachine/base/assert.h"

static_assert(KZ_NOTIFICATION_END < 64, "each kind is a bit of kz_notified_state.pending");

const char *kz_notification_name(enum kz_notification notification)
{
    static const char *const names[KZ_NOTIFICATION_END] = {
        [KZ_NOTIFICATION_TURN] = "turn",
        [KZ_NOTIFICATION_PLACE] = "place",
        [KZ_NOTIFICATION_LAST_DAY] = "last_day",
        [KZ_NOTIFICATION_OWED] = "owed",
        [KZ_NOTIFICATION_YEAR] = "year",
        [KZ_NOTIFICATION_CONFIRM] = "confirm",
        [KZ_NOTIFICATION_TURN_MISSED] = "turn_missed",
        [KZ_NOTIFICATION_LAPSED] = "lapsed",
        [KZ_NOTIFICATION_DECLINED] = "declined",
        [KZ_NOTIFICATION_REVOKED] = "revoked",
        [KZ_NOTIFICATION_RESTING] = "resting",
        [KZ_NOTIFICATION_BACK] = "back",
        [KZ_NOTIFICATION_CATEGORY] = "category",
        [KZ_NOTIFICATION_QUEUE] = "queue",
        [KZ_NOTIFICATION_DATE] = "date",
        [KZ_NOTIFICATION_DEADLINE] = "deadline",
        [KZ_NOTIFICATION_WISH_CLOSED] = "wish_closed",
        [KZ_NOTIFICATION_PLACE_CLOSED] = "place_closed",
        [KZ_NOTIFICATION_LIST_CHANGED] = "list_changed",
        [KZ_NOTIFICATION_LIST_NEEDED] = "list_needed",
        [KZ_NOTIFICATION_PASSED_OVER] = "passed_over",
        [KZ_NOTIFICATION_ENROLLED] = "enrolled",
        [KZ_NOTIFICATION_WITHDRAWN] = "withdrawn",
        [KZ_NOTIFICATION_NEW_CODE] = "new_code",
        [KZ_NOTIFICATION_LOST] = "lost",
        [KZ_NOTIFICATION_SWITCHED_OFF] = "switched_off",
        [KZ_NOTIFICATION_UNDONE] = "undone",
        [KZ_NOTIFICATION_IDENTITY] = "identity",
        [KZ_NOTIFICATION_TRANSFER] = "transfer",
        [KZ_NOTIFICATION_TRANSFER_DECLINED] = "transfer_declined",
        [KZ_NOTIFICATION_TRANSFER_CANCELLED] = "transfer_cancelled",
        [KZ_NOTIFICATION_ATTENDING] = "attending",
        [KZ_NOTIFICATION_LEFT] = "left",
        [KZ_NOTIFICATION_TRANSFER_COMPLETED] = "transfer_completed",
        [KZ_NOTIFICATION_TRANSFER_LAPSED] = "transfer_lapsed",
        [KZ_NOTIFICATION_TRANSFER_STOPPED] = "transfer_stopped",
        [KZ_NOTIFICATION_RENEWED] = "renewed",
        [KZ_NOTIFICATION_TURN_CANCELLED] = "turn_cancelled",
        [KZ_NOTIFICATION_REFERRAL_CANCELLED] = "referral_cancelled",
        [KZ_NOTIFICATION_WISH_LANGUAGE] = "wish_language",
        [KZ_NOTIFICATION_PLACE_LANGUAGE] = "place_language",
        [KZ_NOTIFICATION_REASSIGNED] = "reassigned",
        [KZ_NOTIFICATION_CODE_VOIDED] = "code_voided",
    };

    KZ_ASSERT(notification < KZ_NOTIFICATION_END);
    return names[notification];
}
