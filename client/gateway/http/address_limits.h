/* SPDX-License-Identifier: Apache-2.0 */
/* How many connections each address has. */
#ifndef KZ_HTTP_ADDRESS_LIMITS_H
#define KZ_HTTP_ADDRESS_LIMITS_H

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#define KZ_ADDRESS_LIMITS_BUCKETS 65536
#define KZ_VISITOR_ADDRESS_SIZE   46 /* of an address as text, without its port */

/* Who visits. */
struct kz_visitor {
    char address[KZ_VISITOR_ADDRESS_SIZE];
    bool is_local; /* from this machine: not counted */
    uint16_t bucket;
};

/* Addresses with the same hash are counted together, which is rare. An IPv6 address counts by its
 * first 64 bits, since a household has so many. */
struct kz_address_limits {
    uint64_t seed;
    uint16_t counts[KZ_ADDRESS_LIMITS_BUCKETS];
};

/* Counts the one behind TCP. Returns: false when there are too many from its address already; it is
 * counted all the same. */
bool kz_address_limits_enter(struct kz_address_limits *visitors, const uv_tcp_t *tcp,
                             struct kz_visitor *out_visitor);
void kz_address_limits_leave(struct kz_address_limits *visitors, const struct kz_visitor *visitor);

/* Returns: whose limits the address TEXT counts for, perhaps written to OUT: of an IPv6 address its
 * first 64 bits; of ::ffff:a.b.c.d the IPv4 address; any other one as it is. */
const char *kz_address_limits_name(const char *text, char out[static KZ_VISITOR_ADDRESS_SIZE]);

#endif
