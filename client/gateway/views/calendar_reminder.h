/* SPDX-License-Identifier: Apache-2.0 */
/* A calendar file (RFC 5545) that reminds a family. */
#ifndef KZ_VIEWS_CALENDAR_REMINDER_H
#define KZ_VIEWS_CALENDAR_REMINDER_H

#include "client/common/i18n/catalogue.h"
#include "client/gateway/views/view.h"

/* The last day to choose, or with WITH_FAMILY to bring the papers, has an alarm the day before and
 * one that morning. Who waits is reminded each morning to look at the places, since each can call.
 * Returns: malloc'ed text; NULL without such an application. */
char *kz_view_reminder(const struct kz_view *view, uint64_t application, bool with_family,
                       const struct kz_catalogue *catalogue, size_t *out_size);

#endif
