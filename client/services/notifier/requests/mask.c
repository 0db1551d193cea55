/* SPDX-License-Identifier: Apache-2.0 */
/* Masks names, telephone numbers and notification addresses. */
#include "client/services/notifier/requests/mask.h"

#include "client/services/notifier/contacts/typed_text.h"
#include "statemachine/base/utf8.h"

#include <string.h>

#define ORIGIN_SIZE_MAX 270 /* A scheme, a host name and a port. */

json_t *kz_mask_name(const char *name)
{
    uint32_t initial = 0;
    int size = (int)kz_utf8_decode(name, strlen(name) + 1, &initial);

    if (initial == 0) return json_string("");
    return json_sprintf("%.*s•••", size, name);
}

json_t *kz_mask_phone(const char *phone)
{
    char number[KZ_PHONE_SIZE];

    if (!kz_phone_normalize(phone, number)) return json_string("•••");
    return json_sprintf("%.2s ••• ••• •• %s", number, number + strlen(number) - 2);
}

static json_t *mask_endpoint(const char *endpoint)
{
    const char *host = strstr(endpoint, "://");

    if (host == NULL) return json_string("•••");
    size_t size = (size_t)(host + 3 - endpoint) + strcspn(host + 3, "/?#");
    return json_stringn(endpoint, size < ORIGIN_SIZE_MAX ? size : ORIGIN_SIZE_MAX);
}

json_t *kz_mask_address(const struct kz_subscription *subscription)
{
    const char *address = subscription->address;
    const char *domain = strchr(address, '@');

    if (subscription->channel == KZ_CHANNEL_PUSH) return mask_endpoint(address);
    if (subscription->channel == KZ_CHANNEL_MAIL && domain != NULL)
        return json_sprintf("%.1s•••%s", address, domain);
    if (kz_phone_is_meant(address)) return kz_mask_phone(address);
    return json_sprintf("%.*s•••", domain == address ? 2 : 1, address);
}
