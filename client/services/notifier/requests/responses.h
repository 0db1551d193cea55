/* SPDX-License-Identifier: Apache-2.0 */
/* The two descriptions of how an application's family can be reached. Most actions respond with one
 * of them. Neither has unmasked personal data. If the database cannot be read, the result is an
 * error response. */
#ifndef KZ_NOTIFIER_REQUESTS_RESPONSES_H
#define KZ_NOTIFIER_REQUESTS_RESPONSES_H

#include "client/services/notifier/requests/request.h"

json_t *kz_response_for_family(const struct kz_notifier_request *request); /* `Addresses` */
json_t *kz_response_for_staff(const struct kz_notifier_request *request);  /* `DeliveryStatus` */

/* How well an address delivers notifications, from worst to best. */
enum kz_reach { KZ_REACH_NO_ADDRESS, KZ_REACH_FAILED, KZ_REACH_TRYING, KZ_REACH_WORKS };

/* Returns the state of the application's best confirmed address. */
enum kz_reach kz_response_reach(const struct kz_notifier_request *request);

/* Returns true if the application has a confirmed address that can receive a notification. */
bool kz_response_is_reachable(const struct kz_notifier_request *request);

/* Returns the response for staff if they signed REQUEST, and otherwise the one for the family. */
json_t *kz_response_for_sender(const struct kz_notifier_request *request);

#endif
