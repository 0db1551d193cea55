/* SPDX-License-Identifier: Apache-2.0 */
/* Reminders for families, as iCalendar files (RFC 5545). */
#ifndef KZ_VIEWS_CALENDAR_REMINDER_H
#define KZ_VIEWS_CALENDAR_REMINDER_H

#include "client/common/i18n/catalogue.h"
#include "client/gateway/views/view.h"

/* Returns an allocated calendar file for APPLICATION, or NULL if the application does not exist.
 *
 * A called application gets an event on the last day to choose a place. If WITH_FAMILY is true, a
 * referred application gets one on the last day to bring its documents. These events have alarms on
 * the day before and on that morning. Any other application gets a daily reminder to check the free
 * places, because it can be called on any morning.
 */
char *kz_view_reminder(const struct kz_view *view, uint64_t application, bool with_family,
                       const struct kz_catalogue *catalogue, size_t *out_size);

#endif
