/* SPDX-License-Identifier: Apache-2.0 */
/* Reminders for families, as iCalendar files (RFC 5545). */
#ifndef KZ_VIEWS_CALENDAR_REMINDER_H
#define KZ_VIEWS_CALENDAR_REMINDER_H

#include "client/common/i18n/catalogue.h"
#include "client/services/gateway/views/views.h"

/* Returns an allocated calendar file for APPLICATION, or NULL if the application does not exist.
 * WITH_FAMILY is true if the reader is the application's own family. The file has one event:
 * - If it is the family's turn to choose a kindergarten, the event is the last day to choose.
 * - If the child has a place and WITH_FAMILY is true, it is the last day to bring the documents.
 * - In all other cases, it is a daily reminder to check the free places, because the family's turn
 *   can come on any morning.
 *
 * The first two events have alarms on the day before and on the morning of the last day.
 */
char *kz_view_reminder(const struct kz_view *view, uint64_t application, bool with_family,
                       const struct kz_catalogue *catalogue, size_t *out_size);

#endif
