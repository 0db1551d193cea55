/* SPDX-License-Identifier: Apache-2.0 */
/* IP addresses of clients, and lists of networks in CIDR notation. An IPv4 address is always held
 * in its mapped form ::ffff:a.b.c.d, in which a socket that listens on [::] reports it; see
 * ipv6(7). */
#ifndef KZ_HTTP_IP_ADDRESS_H
#define KZ_HTTP_IP_ADDRESS_H

#include <netinet/in.h>
#include <stddef.h>

#define KZ_IP_NETWORKS_MAX 64

struct kz_ip_network {
    struct in6_addr address;
    unsigned prefix_bits; /* From 0 to 128. An IPv4 network has at least 96. */
};

struct kz_ip_networks {
    unsigned count;
    struct kz_ip_network items[KZ_IP_NETWORKS_MAX];
};

/* Parses the SIZE bytes at TEXT as an IPv4 or IPv6 address. Returns false if they are neither. */
bool kz_ip_parse(const char *text, size_t size, struct in6_addr *out_address);

/* Returns the IP address in SOCKET, or :: if it has none. */
struct in6_addr kz_ip_of_socket(const struct sockaddr_storage *socket);

bool kz_ip_is_loopback(const struct in6_addr *address);

/* Writes the name under which limits apply to ADDRESS. That is an IPv4 address itself, or the /64
 * network of an IPv6 address, because one household usually has a whole such network. */
void kz_ip_name(const struct in6_addr *address, char out[static INET6_ADDRSTRLEN]);

/* Appends the addresses and CIDR ranges in TEXT, which are separated by commas or spaces, to
 * NETWORKS. Returns NULL, or else the rest of TEXT from the first one that is invalid or does not
 * fit. */
const char *kz_ip_networks_add(struct kz_ip_networks *networks, const char *text);

/* Returns true if ADDRESS is in one of NETWORKS. An IPv6 network contains no IPv4 address. */
bool kz_ip_networks_contain(const struct kz_ip_networks *networks, const struct in6_addr *address);

#endif
