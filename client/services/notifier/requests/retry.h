/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a write with a request id take effect once. */
#ifndef KZ_NOTIFIER_REQUESTS_RETRY_H
#define KZ_NOTIFIER_REQUESTS_RETRY_H

#include "client/services/notifier/requests/request.h"

/* Calls RUN for the authorized REQUEST, and records a success. If that sender's request with the
 * same id, action, number and body has already succeeded, sets its `done_at` and calls REPEAT
 * instead. The response then has the member "repeated", which the gateway removes. */
json_t *kz_retry_run_once(struct kz_notifier_request *request, kz_request_action_fn *run,
                          kz_request_action_fn *repeat);

#endif
