/* SPDX-License-Identifier: Apache-2.0 */
/* The action "Remind this family". */
#ifndef KZ_NOTIFIER_REQUESTS_REMINDERS_H
#define KZ_NOTIFIER_REQUESTS_REMINDERS_H

#include "client/services/notifier/requests/request.h"

/* Sends the notification of the referral to each confirmed address again, at most once a day. */
json_t *kz_request_remind(const struct kz_notifier_request *request);

#endif
