/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the IP address at which to connect to an endpoint, "host:port" or "[host]:port", without
 * waiting for a name server. All connections and threads of a process share what it remembers.
 *
 * A host name is looked up for every connection, because a container gets a new address when it
 * restarts. The name's earlier addresses are used while the lookup is slow or fails, and when the
 * new addresses do not work. Times are in milliseconds of the monotonic clock. */
#ifndef KZ_RESOLVER_RESOLVER_H
#define KZ_RESOLVER_RESOLVER_H

#include <netinet/in.h>
#include <stdint.h>

/* How long a lookup may run before a remembered address is used. */
#define KZ_RESOLVER_PATIENCE_MS 200

union kz_ip_address {
    struct sockaddr any; /* Its family is AF_UNSPEC if there is no address. */
    struct sockaddr_in6 largest;
};

struct kz_resolution {
    union kz_ip_address address;
    bool is_outdated;    /* True if the name server's last answer no longer lists the address. */
    bool is_pending;     /* True if the lookup has not finished. */
    const char *failure; /* A static string that says why the last lookup failed, or NULL. */
};

/* Starts a lookup of ENDPOINT, unless one is running or its host is an IP address. */
void kz_resolver_start(const char *endpoint, uint64_t now_ms);

/* Fills OUT with what is known after kz_resolver_start(). Returns false, with no address in OUT, if
 * the caller should wait for the lookup and call again. */
bool kz_resolver_poll(const char *endpoint, uint64_t now_ms, struct kz_resolution *out);

/* Records whether ADDRESS led to the wanted node. If not, the name's other addresses come first. */
void kz_resolver_report(const char *endpoint, const union kz_ip_address *address, bool has_worked,
                        uint64_t now_ms);

#endif
