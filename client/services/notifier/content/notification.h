/* SPDX-License-Identifier: Apache-2.0 */
/* The kinds of notifications, and the record of what one address has been notified of. */
#ifndef KZ_NOTIFIER_CONTENT_NOTIFICATION_H
#define KZ_NOTIFIER_CONTENT_NOTIFICATION_H

#include <stdint.h>

/* The numbers are stored, so new kinds are added at the end. docs/reference/notifications.md says
 * when each is sent. */
enum kz_notification {
    KZ_NOTIFICATION_NONE,
    KZ_NOTIFICATION_TURN,
    KZ_NOTIFICATION_PLACE,
    KZ_NOTIFICATION_LAST_DAY,
    KZ_NOTIFICATION_OWED,
    KZ_NOTIFICATION_YEAR,
    KZ_NOTIFICATION_CONFIRM,
    KZ_NOTIFICATION_TURN_MISSED,
    KZ_NOTIFICATION_LAPSED,
    KZ_NOTIFICATION_DECLINED,
    KZ_NOTIFICATION_REVOKED,
    KZ_NOTIFICATION_RESTING,
    KZ_NOTIFICATION_BACK,
    KZ_NOTIFICATION_CATEGORY,
    KZ_NOTIFICATION_QUEUE,
    KZ_NOTIFICATION_DATE,
    KZ_NOTIFICATION_DEADLINE,
    KZ_NOTIFICATION_WISH_CLOSED,
    KZ_NOTIFICATION_PLACE_CLOSED,
    KZ_NOTIFICATION_LIST_CHANGED,
    KZ_NOTIFICATION_LIST_NEEDED,
    KZ_NOTIFICATION_PASSED_OVER,
    KZ_NOTIFICATION_ENROLLED,
    KZ_NOTIFICATION_WITHDRAWN,
    KZ_NOTIFICATION_NEW_CODE,
    KZ_NOTIFICATION_LOST,
    KZ_NOTIFICATION_SWITCHED_OFF,
    KZ_NOTIFICATION_UNDONE,
    KZ_NOTIFICATION_IDENTITY,
    KZ_NOTIFICATION_TRANSFER,
    KZ_NOTIFICATION_TRANSFER_DECLINED,
    KZ_NOTIFICATION_TRANSFER_CANCELLED,
    KZ_NOTIFICATION_ATTENDING,
    KZ_NOTIFICATION_LEFT,
    KZ_NOTIFICATION_TRANSFER_COMPLETED,
    KZ_NOTIFICATION_TRANSFER_LAPSED,
    KZ_NOTIFICATION_TRANSFER_STOPPED,
    KZ_NOTIFICATION_RENEWED,
    KZ_NOTIFICATION_TURN_CANCELLED,
    KZ_NOTIFICATION_REFERRAL_CANCELLED,
    KZ_NOTIFICATION_WISH_LANGUAGE,
    KZ_NOTIFICATION_PLACE_LANGUAGE,
    KZ_NOTIFICATION_REASSIGNED,
    KZ_NOTIFICATION_CODE_VOIDED,
    KZ_NOTIFICATION_END,
};

/* The bit of NOTIFICATION in a set of notifications. */
#define KZ_NOTIFICATION_BIT(notification) (UINT64_C(1) << (notification))

/* The notifications that describe the present turn, referral or transfer. */
#define KZ_NOTIFICATIONS_OF_TURN                                                              \
    (KZ_NOTIFICATION_BIT(KZ_NOTIFICATION_TURN) | KZ_NOTIFICATION_BIT(KZ_NOTIFICATION_PLACE) | \
     KZ_NOTIFICATION_BIT(KZ_NOTIFICATION_TRANSFER) |                                          \
     KZ_NOTIFICATION_BIT(KZ_NOTIFICATION_DEADLINE) |                                          \
     KZ_NOTIFICATION_BIT(KZ_NOTIFICATION_LAST_DAY))

/* Returns the name of NOTIFICATION in the HTTP API and in the message catalogue, or NULL for
 * KZ_NOTIFICATION_NONE. */
const char *kz_notification_name(enum kz_notification notification);

/* What one address knows about its application. All fields are stored. Those that version 1 of the
 * store did not have are zero after its migration. */
struct kz_notified_state {
    /* The last ledger entry whose effect on the application is covered by this record, and that
     * entry's time. Both are 0 until the dispatcher first checks a migrated subscription. */
    uint64_t index;
    int64_t time;
    /* The events up to that entry that are still to be sent, as KZ_NOTIFICATION_BIT(). */
    uint64_t pending;
    /* The bulletin, the referral or the transfer that was last reported, or 0 if there is none. */
    uint64_t turn;
    int32_t deadline; /* The last day that was reported for `turn`. */
    int32_t last_day; /* The last day of which the family was last reminded, or 0. */
    uint16_t years;   /* The years of waiting after which the family was last reminded. */
    uint64_t list;    /* A hash of the family's wishes, or 0 if it has none. */
    /* The conditions that were reported and still hold, such as a closed kindergarten, as bits that
     * due_notification.c defines. */
    uint32_t conditions;
};

#endif
