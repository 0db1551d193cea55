/* SPDX-License-Identifier: Apache-2.0 */
/* Derives the pending notification of an application from its current state and the last state that
 * was reported to the family. Because only these two states matter, and not the entries between
 * them, no notification is lost while the notifier is down and none is repeated. The functions are
 * pure. */
#ifndef KZ_NOTIFY_DUE_NOTIFICATION_H
#define KZ_NOTIFY_DUE_NOTIFICATION_H

#include "client/gateway/notify/notification.h"
#include "client/gateway/views/view.h"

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
