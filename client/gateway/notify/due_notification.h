/* SPDX-License-Identifier: Apache-2.0 */
/* Derives the pending notification of an application from its current state and the last state that
 * was reported to the family. Because only these two states matter, and not the entries between
 * them, no notification is lost while the notifier is down and none is repeated. The functions are
 * pure. */
#ifndef KZ_NOTIFY_DUE_NOTIFICATION_H
#define KZ_NOTIFY_DUE_NOTIFICATION_H

#include "client/gateway/views/view.h"

enum kz_notification {
    KZ_NOTIFICATION_NONE,
    /* It is the family's turn to choose a kindergarten. */
    KZ_NOTIFICATION_TURN,
    /* The child has a kindergarten place, and the family must bring its documents. */
    KZ_NOTIFICATION_PLACE,
    /* The deadline for choosing a kindergarten or for bringing the documents is today or
     * tomorrow. */
    KZ_NOTIFICATION_LAST_DAY,
    /* The offered place was taken back, so the family will be first in line for the next one. */
    KZ_NOTIFICATION_OWED,
    /* The child has waited for a year. The message asks if it still needs a place. */
    KZ_NOTIFICATION_YEAR,
    /* A request to confirm the address. It says nothing about the queue. */
    KZ_NOTIFICATION_CONFIRM,
    KZ_NOTIFICATION_END,
};

/* The facts about an application that have already been sent to one notification address. */
struct kz_notified_state {
    /* Identifies the offer that was last reported, or is 0 if there is none. It is the ID of the
     * bulletin (list of free places) that the family may choose from, or the ID of the referral
     * with which the family got a place. */
    uint64_t turn;
    /* The deadline for which a reminder was sent, as a date, or 0 if none was sent. */
    int32_t last_day;
    bool year;
};

/* Returns the notification that is due for APPLICATION at the time in LOCAL. NOTIFIED holds the
 * facts that the family has already been sent, and OUT_NOTIFIED receives them updated with this
 * notification. APPLICATION must not be enrolled or withdrawn. The reminder of a deadline becomes
 * due on the day before it, at the territory's evening hour. */
enum kz_notification kz_notification_find(const struct kz_application_view *application,
                                          const struct kz_local *local,
                                          const struct kz_notified_state *notified,
                                          struct kz_notified_state *out_notified);

/* Returns true if NOTIFICATION reports an event, and can therefore become too old to send. The
 * other notifications are accurate whenever they are sent. */
bool kz_notification_can_expire(enum kz_notification notification);

#endif
