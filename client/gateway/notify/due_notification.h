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
    /* The place that the family was offered has been taken back. The family is now first in line
     * for the next free place. */
    KZ_NOTIFICATION_OWED,
    /* The child has waited for a year. The message asks if it still needs a place. */
    KZ_NOTIFICATION_YEAR,
    /* A request to confirm the address. It says nothing about the queue. */
    KZ_NOTIFICATION_CONFIRM,
    KZ_NOTIFICATION_END,
};

/* The facts about an application that have already been sent to one notification address. */
struct kz_notified_state {
    /* Identifies the offer that the family was last notified of, or is 0 if there is none. For an
     * invitation to choose a kindergarten, it is the ID of the bulletin (the list of free places).
     * For a reserved place, it is the ID of the referral (the reservation). */
    uint64_t turn;
    /* The date of the last deadline that the family was reminded of, or 0 if it has had no
     * reminder. */
    int32_t last_day;
    bool year;
};

/* Returns the notification that is now due for APPLICATION, which must not be enrolled or
 * withdrawn. LOCAL gives the territory's current time. NOTIFIED records what the family has already
 * been told. OUT_NOTIFIED receives the record to store once this notification is sent.
 *
 * The reminder of a deadline becomes due on the evening before the deadline.
 */
enum kz_notification kz_notification_find(const struct kz_application_view *application,
                                          const struct kz_local *local,
                                          const struct kz_notified_state *notified,
                                          struct kz_notified_state *out_notified);

/* Returns true if NOTIFICATION reports an event (an offer, or the loss of one), so that it should
 * be dropped once the event is old. Returns false for reminders and other messages that are
 * accurate whenever they are sent. */
bool kz_notification_can_expire(enum kz_notification notification);

#endif
