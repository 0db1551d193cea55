/* SPDX-License-Identifier: Apache-2.0 */
/* The action that lists the families of a territory whom notifications do not reach. */
#ifndef KZ_NOTIFIER_REQUESTS_UNREACHED_H
#define KZ_NOTIFIER_REQUESTS_UNREACHED_H

#include "client/services/notifier/requests/request.h"

/* Returns one page of the schema `Unreached`. It has no personal data. */
json_t *kz_request_list_unreached(const struct kz_notifier_request *request);

#endif
