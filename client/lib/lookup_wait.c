/* SPDX-License-Identifier: Apache-2.0 */
/* Polls the lookups of a client's endpoints. */
#include "client/lib/lookup_wait.h"

#include "client/common/resolver/resolver.h"
#include "client/lib/client.h"

#include <poll.h>

bool kz_lookup_wait(const struct kezek_client *client, uint32_t timeout_ms)
{
    uint64_t start_ms = kezek_now_ms();

    for (unsigned i = 0; i < client->endpoint_count; i++)
        kz_resolver_start(client->endpoints[i], start_ms);
    for (uint64_t now_ms = start_ms; now_ms < start_ms + timeout_ms; now_ms = kezek_now_ms()) {
        bool is_pending = false;
        for (unsigned i = 0; i < client->endpoint_count; i++) {
            struct kz_resolution resolved;
            is_pending |= !kz_resolver_poll(client->endpoints[i], now_ms, &resolved);
            if (resolved.address.any.sa_family != AF_UNSPEC) return true;
        }
        if (!is_pending) return true;
        (void)poll(NULL, 0, 1);
    }
    return false;
}
