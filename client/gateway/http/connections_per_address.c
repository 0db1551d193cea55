/* SPDX-License-Identifier: Apache-2.0 */
/* Counts open connections per client address, in a hash table of a fixed size. */
#include "client/gateway/http/connections_per_address.h"

#include "client/gateway/http/limits.h"
#include "statemachine/base/xxh3_hash.h"

#include <netinet/in.h>
#include <string.h>

static uint16_t bucket_of(const struct kz_address_limits *limits, const void *bytes, size_t size)
{
    return (uint16_t)(kz_hash64(bytes, size, limits->seed) % KZ_ADDRESS_LIMITS_BUCKETS);
}

/* Converts an IPv4-mapped address (::ffff:a.b.c.d) to IPv4. A socket that listens on [::] reports
 * IPv4 clients in that form; see ipv6(7). */
static void unmap(struct sockaddr_storage *address)
{
    const struct sockaddr_in6 *mapped = (const struct sockaddr_in6 *)address;
    struct sockaddr_in plain = {.sin_family = AF_INET};

    if (address->ss_family != AF_INET6 || !IN6_IS_ADDR_V4MAPPED(&mapped->sin6_addr)) return;
    memcpy(&plain.sin_addr, mapped->sin6_addr.s6_addr + 12, sizeof plain.sin_addr);
    memcpy(address, &plain, sizeof plain);
}

const char *kz_address_limits_name(const char *text, char out[static KZ_HTTP_ADDRESS_SIZE])
{
    struct in6_addr address;

    if (uv_inet_pton(AF_INET6, text, &address) != 0) return text;
    if (IN6_IS_ADDR_V4MAPPED(&address)) {
        (void)uv_inet_ntop(AF_INET, address.s6_addr + 12, out, KZ_HTTP_ADDRESS_SIZE);
    } else {
        memset(address.s6_addr + 8, 0, 8);
        (void)uv_inet_ntop(AF_INET6, &address, out, KZ_HTTP_ADDRESS_SIZE);
    }
    return out;
}

bool kz_address_limits_enter(struct kz_address_limits *limits, const uv_tcp_t *tcp,
                             struct kz_http_client *out_client)
{
    static const uint8_t local_v6[16] = {[15] = 1};
    struct sockaddr_storage address = {0};
    int size = sizeof address;

    memset(out_client, 0, sizeof *out_client);
    (void)uv_tcp_getpeername(tcp, (struct sockaddr *)&address, &size);
    unmap(&address);
    (void)uv_ip_name((struct sockaddr *)&address, out_client->address, sizeof out_client->address);
    if (address.ss_family == AF_INET6) {
        const uint8_t *bytes = ((struct sockaddr_in6 *)&address)->sin6_addr.s6_addr;
        out_client->is_local = memcmp(bytes, local_v6, sizeof local_v6) == 0;
        out_client->bucket = bucket_of(limits, bytes, 8);
    } else {
        const void *bytes = &((struct sockaddr_in *)&address)->sin_addr;
        out_client->is_local = *(const uint8_t *)bytes == 127;
        out_client->bucket = bucket_of(limits, bytes, 4);
    }
    if (out_client->is_local) return true;
    return ++limits->counts[out_client->bucket] <= KZ_HTTP_PER_ADDRESS_MAX;
}

void kz_address_limits_leave(struct kz_address_limits *limits, const struct kz_http_client *client)
{
    if (!client->is_local && limits->counts[client->bucket] > 0) limits->counts[client->bucket]--;
}
