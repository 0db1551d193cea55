/* SPDX-License-Identifier: Apache-2.0 */
/* The actions that add, confirm, renew and erase subscriptions. openapi.json describes their
 * requests and responses. */
#ifndef KZ_NOTIFIER_REQUESTS_SUBSCRIPTIONS_H
#define KZ_NOTIFIER_REQUESTS_SUBSCRIPTIONS_H

#include "client/services/notifier/requests/request.h"

/* The actions of the holder of the family code. */
json_t *kz_request_add_address(const struct kz_notifier_request *request);
json_t *kz_request_erase_address(const struct kz_notifier_request *request);

/* The actions of the holder of a subscription's token. */
json_t *kz_request_confirm_address(const struct kz_notifier_request *request);
json_t *kz_request_renew_address(const struct kz_notifier_request *request);
json_t *kz_request_unsubscribe(const struct kz_notifier_request *request);

/* These return the response to an action that has succeeded, and change nothing. */
json_t *kz_request_added_address(const struct kz_notifier_request *request);
json_t *kz_request_confirmed_address(const struct kz_notifier_request *request);
json_t *kz_request_renewed_address(const struct kz_notifier_request *request);

#endif
