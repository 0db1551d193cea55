/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the entry that caused a notification. It is read from the mirror when the message is
 * written, so its author is known after any downtime. */
#ifndef KZ_NOTIFIER_CONTENT_CAUSE_H
#define KZ_NOTIFIER_CONTENT_CAUSE_H

#include "client/services/notifier/content/notification.h"
#include "client/services/shared/views/last_step.h"

/* Returns the newest step of APPLICATION that led to NOTIFICATION. Returns NULL if the notification
 * names no author, like a reminder, or if the step is the act of another member of a transfer.
 * APPLICATION has no step after the entry TO. */
const struct kz_step *kz_cause_find(const struct kz_change_index *changes,
                                    const struct kz_application_view *application, uint64_t to,
                                    enum kz_notification notification);

#endif
