/* SPDX-License-Identifier: Apache-2.0 */
/* The action that lists the applications of a territory for which the notifier stores an address or
 * a contact. */
#ifndef KZ_NOTIFIER_REQUESTS_STORED_H
#define KZ_NOTIFIER_REQUESTS_STORED_H

#include "client/services/notifier/requests/request.h"

/* Returns one page of the schema `StoredContacts`. It has no personal data. */
json_t *kz_request_list_stored(const struct kz_notifier_request *request);

#endif
