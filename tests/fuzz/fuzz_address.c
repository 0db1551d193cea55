/* SPDX-License-Identifier: Apache-2.0 */
/* Addresses of the messages process, as its file has them: what is read is written in the same way.
 */
#include "client/gateway/notify/subscription.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static uint8_t bytes[KZ_SUBSCRIPTION_BYTES_MAX];
    struct kz_subscription address;

    if (!kz_subscription_decode(data, size, &address)) return 0;
    KZ_ASSERT(kz_subscription_encode(&address, bytes) == size && memcmp(bytes, data, size) == 0);
    free(address.address);
    return 0;
}
