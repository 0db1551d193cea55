/* SPDX-License-Identifier: Apache-2.0 */
/* The ring of the latest signed writes. */
#include "client/services/notifier/requests/signing_order.h"

#include "statemachine/base/assert.h"

#include <string.h>

bool kz_signing_order_advance(struct kz_signing_order *order, const struct kz_signed_write *write)
{
    KZ_ASSERT(write->actor != 0);
    for (size_t i = 0; i < KZ_SIGNED_WRITES_MAX; i++) {
        struct kz_signed_write *latest = &order->writes[i];
        if (latest->application != write->application || latest->actor != write->actor ||
            memcmp(latest->request, write->request, KZ_ID_SIZE) != 0)
            continue;
        if (write->signed_s < latest->signed_s) return false;
        latest->signed_s = write->signed_s;
        return true;
    }
    order->writes[order->next] = *write;
    order->next = (order->next + 1) % KZ_SIGNED_WRITES_MAX;
    return true;
}
