/* SPDX-License-Identifier: Apache-2.0 */
/* The remote address of a connection. This file derives a value from it for counting connections
 * per IP address, checks whether it is local, and formats it for log messages. */
#include "node/shell/sockets/link.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

/* Returns ADDRESS without the port, or [::] if it is unknown. An IPv4 address is returned in the
 * mapped form ::ffff:A.B.C.D, as a dual-stack socket would report it. */
static struct in6_addr host_of(const struct sockaddr_storage *address)
{
    struct in6_addr mapped = {.s6_addr = {[10] = 0xff, [11] = 0xff}};

    if (address->ss_family == AF_INET6) return ((const struct sockaddr_in6 *)address)->sin6_addr;
    if (address->ss_family != AF_INET) return in6addr_any;
    memcpy(&mapped.s6_addr[12], &((const struct sockaddr_in *)address)->sin_addr, 4);
    return mapped;
}

static struct sockaddr_storage remote_address(const struct link *link)
{
    struct sockaddr_storage address = {0};
    int size = sizeof address;

    (void)uv_tcp_getpeername(&link->tcp, (struct sockaddr *)&address, &size);
    return address;
}

uint64_t kz_remote_address_of(const struct link *link)
{
    struct sockaddr_storage address = remote_address(link);
    struct in6_addr host = host_of(&address);
    uint64_t origin;

    memcpy(&origin, &host.s6_addr[IN6_IS_ADDR_V4MAPPED(&host) ? 8 : 0], sizeof origin);
    return ~origin; /* Inverted, because 0 is reserved, and the address ::1 would yield 0. */
}

bool kz_remote_address_is_local(const struct link *link)
{
    struct sockaddr_storage remote = remote_address(link), local = {0};
    int size = sizeof local;

    if (uv_tcp_getsockname(&link->tcp, (struct sockaddr *)&local, &size) != 0) return false;
    struct in6_addr local_host = host_of(&local), remote_host = host_of(&remote);
    bool is_v4 = IN6_IS_ADDR_V4MAPPED(&remote_host);
    if (IN6_IS_ADDR_UNSPECIFIED(&remote_host) || is_v4 != IN6_IS_ADDR_V4MAPPED(&local_host))
        return false;
    if (IN6_ARE_ADDR_EQUAL(&local_host, &remote_host)) return true;
    /* A loopback source address means that the client is on this machine. Linux drops packets from
     * other machines that have such an address, unless the setting route_localnet is enabled. */
    return is_v4 ? remote_host.s6_addr[12] == IN_LOOPBACKNET : IN6_IS_ADDR_LOOPBACK(&remote_host);
}

const char *kz_remote_address_text(const struct link *link,
                                   char out[static KZ_REMOTE_ADDRESS_TEXT_SIZE])
{
    struct sockaddr_storage address = remote_address(link);
    char host[INET6_ADDRSTRLEN] = "unknown";
    bool is_v6 = address.ss_family == AF_INET6;

    (void)uv_ip_name((const struct sockaddr *)&address, host, sizeof host);
    snprintf(out, KZ_REMOTE_ADDRESS_TEXT_SIZE, is_v6 ? "[%s]:%u" : "%s:%u", host,
             ntohs(is_v6 ? ((const struct sockaddr_in6 *)&address)->sin6_port
                         : ((const struct sockaddr_in *)&address)->sin_port));
    return out;
}
