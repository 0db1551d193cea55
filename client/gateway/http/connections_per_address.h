/* SPDX-License-Identifier: Apache-2.0 */
/* The limit on open connections per client IP address. */
#ifndef KZ_HTTP_CONNECTIONS_PER_ADDRESS_H
#define KZ_HTTP_CONNECTIONS_PER_ADDRESS_H

#include <stdbool.h>
#include <stdint.h>

#define KZ_ADDRESS_LIMITS_BUCKETS 65536

/* The number of open connections for each hash of an address. Addresses with the same hash share a
 * count, which is rare. The seed is random, so a client cannot choose whose count it shares. */
struct kz_address_limits {
    uint64_t seed;
    uint16_t count_max;
    uint16_t counts[KZ_ADDRESS_LIMITS_BUCKETS];
};

/* Records in which bucket a connection is counted, if in any. Initialize it with zeros. */
struct kz_address_ticket {
    bool is_counted;
    uint16_t bucket;
};

/* Initializes LIMITS, which then allow COUNT_MAX connections per address. */
void kz_address_limits_init(struct kz_address_limits *limits, uint16_t count_max);

/* Counts a connection for the address NAME (see kz_ip_name()), and records that in TICKET. Returns
 * false, and counts nothing, if the address has reached its limit. */
bool kz_address_limits_enter(struct kz_address_limits *limits, const char *name,
                             struct kz_address_ticket *ticket);

/* Stops counting the connection of TICKET. Does nothing if it is not counted. */
void kz_address_limits_leave(struct kz_address_limits *limits, struct kz_address_ticket *ticket);

#endif
