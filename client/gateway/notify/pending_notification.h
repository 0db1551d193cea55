/* SPDX-License-Identifier: Apache-2.0 */
/* Derives the pending notification of an application from its current state and the last state that
 * was reported to the family. Because only these two states matter, and not the entries between
 * them, no notification is lost while the notifier is down and none is repeated. The functions are
 * pure. */
#ifndef KZ_NOTIFY_PENDING_NOTIFICATION_H
#define KZ_NOTIFY_PENDING_NOTIFICATION_H

#include "client/gateway/views/view.h"

enum kz_notification {
    KZ_NOTIFICATION_NONE,
    /* The application was called, and the family can choose a kindergarten. */
    KZ_NOTIFICATION_TURN,
    KZ_NOTIFICATION_PLACE, /* The child has a place, and the family must bring its documents. */
    /* The last day of the call or of the referral is today or tomorrow. */
    KZ_NOTIFICATION_LAST_DAY,
    /* The place was taken back, and the application is now owed a call. */
    KZ_NOTIFICATION_OWED,
    /* The child has waited for a year. The message asks if it still needs a place. */
    KZ_NOTIFICATION_YEAR,
    /* A request to confirm the address. It says nothing about the queue. */
    KZ_NOTIFICATION_CONFIRM,
    KZ_NOTIFICATION_END,
};

/* The last notified state: the facts that have already been reported to a subscription. */
struct kz_notified_state {
    /* The bulletin of the reported call, or the number of the reported referral, or 0 if neither
     * was reported. */
    uint64_t turn;
    /* The deadline for which a reminder was sent, as a date, or 0 if none was sent. */
    int32_t last_day;
    bool year;
};

/* Returns the notification that is due for APPLICATION at the time in LOCAL, given the last
 * notified state NOTIFIED, and writes the state after that notification to OUT_NOTIFIED.
 * APPLICATION must not have ended. The reminder of a last day is due from the evening publication
 * of the day before. */
enum kz_notification kz_notification_find(const struct kz_application_view *application,
                                          const struct kz_local *local,
                                          const struct kz_notified_state *notified,
                                          struct kz_notified_state *out_notified);

/* Returns true if NOTIFICATION reports an event, and can therefore become too old to send. The
 * other notifications are accurate whenever they are sent. */
bool kz_notification_can_expire(enum kz_notification notification);

#endif
