/* SPDX-License-Identifier: Apache-2.0 */
/* Masks personal data for the family's page. Two parents who live apart may share the family code,
 * so the page shows only enough of an entry for its owner to recognize it. Each function returns a
 * new JSON string. */
#ifndef KZ_NOTIFIER_REQUESTS_MASK_H
#define KZ_NOTIFIER_REQUESTS_MASK_H

#include "client/services/notifier/content/subscription.h"

#include <jansson.h>

/* Keeps the first character of NAME. An empty name stays empty. */
json_t *kz_mask_name(const char *name);

/* Keeps the beginning of the country code and the last two digits: "+7 ••• ••• •• 67". */
json_t *kz_mask_phone(const char *phone);

/* Keeps the first character and the domain of an e-mail address, and the origin of a push endpoint.
 * An address for the external program is masked as a telephone number or as a name. */
json_t *kz_mask_address(const struct kz_subscription *subscription);

#endif
