/* SPDX-License-Identifier: Apache-2.0 */
/* The limit on open connections per client IP address. */
#ifndef KZ_HTTP_CONNECTIONS_PER_ADDRESS_H
#define KZ_HTTP_CONNECTIONS_PER_ADDRESS_H

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#define KZ_ADDRESS_LIMITS_BUCKETS 65536
#define KZ_HTTP_ADDRESS_SIZE      46 /* The buffer size for an IP address as text. */

/* The client at the other end of a connection. */
struct kz_http_client {
    char address[KZ_HTTP_ADDRESS_SIZE];
    bool is_local; /* True for a loopback address, whose connections are not counted. */
    uint16_t bucket;
};

/* The number of open connections for each hash of an IP address. Addresses with the same hash share
 * a count, which is rare. Only the first 64 bits of an IPv6 address are used, because one household
 * usually has a whole /64 network. */
struct kz_address_limits {
    uint64_t seed;
    uint16_t counts[KZ_ADDRESS_LIMITS_BUCKETS];
};

/* Increments the count of open connections for the client address of TCP, and describes that client
 * in OUT_CLIENT. Returns false if the address now exceeds its limit. The count is incremented even
 * then, so the caller must always call kz_address_limits_leave() later. */
bool kz_address_limits_enter(struct kz_address_limits *limits, const uv_tcp_t *tcp,
                             struct kz_http_client *out_client);
void kz_address_limits_leave(struct kz_address_limits *limits, const struct kz_http_client *client);

/* Returns the name under which the address TEXT is rate-limited. That is the /64 network for an
 * IPv6 address, a.b.c.d for ::ffff:a.b.c.d, and TEXT itself otherwise. The result may point to
 * OUT. */
const char *kz_address_limits_name(const char *text, char out[static KZ_HTTP_ADDRESS_SIZE]);

#endif
