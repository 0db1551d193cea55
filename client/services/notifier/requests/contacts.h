/* SPDX-License-Identifier: Apache-2.0 */
/* The actions on families' names and telephone numbers, and on the looks at them. openapi.json
 * describes their requests and responses. */
#ifndef KZ_NOTIFIER_REQUESTS_CONTACTS_H
#define KZ_NOTIFIER_REQUESTS_CONTACTS_H

#include "client/services/notifier/requests/request.h"

json_t *kz_request_set_contact(const struct kz_notifier_request *request);
json_t *kz_request_erase_contact(const struct kz_notifier_request *request);
json_t *kz_request_import_contacts(const struct kz_notifier_request *request);

/* Responds with the unmasked contact, but only after the look at it is recorded durably. No other
 * action returns a name or a telephone number. */
json_t *kz_request_look(const struct kz_notifier_request *request);
json_t *kz_request_list_looks(const struct kz_notifier_request *request);

#endif
