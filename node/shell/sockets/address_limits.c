/* SPDX-License-Identifier: Apache-2.0 */
/* From where connections come. */
#include "node/shell/sockets/link.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

/* Returns: the address without the port; [::] when it is unknown. One of IPv4 is ::ffff:A.B.C.D, as
 * when it comes to a socket that listens everywhere. */
static struct in6_addr host_of(const struct sockaddr_storage *address)
{
    struct in6_addr mapped = {.s6_addr = {[10] = 0xff, [11] = 0xff}};

    if (address->ss_family == AF_INET6) return ((const struct sockaddr_in6 *)address)->sin6_addr;
    if (address->ss_family != AF_INET) return in6addr_any;
    memcpy(&mapped.s6_addr[12], &((const struct sockaddr_in *)address)->sin_addr, 4);
    return mapped;
}

static struct sockaddr_storage other_side(const struct link *link)
{
    struct sockaddr_storage address = {0};
    int size = sizeof address;

    (void)uv_tcp_getpeername(&link->tcp, (struct sockaddr *)&address, &size);
    return address;
}

uint64_t kz_remote_address_of(const struct link *link)
{
    struct sockaddr_storage address = other_side(link);
    struct in6_addr host = host_of(&address);
    uint64_t origin;

    memcpy(&origin, &host.s6_addr[IN6_IS_ADDR_V4MAPPED(&host) ? 8 : 0], sizeof origin);
    return ~origin; /* [::1] begins with zeros */
}

bool kz_remote_address_is_local(const struct link *link)
{
    struct sockaddr_storage theirs = other_side(link), ours = {0};
    int size = sizeof ours;

    if (uv_tcp_getsockname(&link->tcp, (struct sockaddr *)&ours, &size) != 0) return false;
    struct in6_addr here = host_of(&ours), there = host_of(&theirs);
    bool is_v4 = IN6_IS_ADDR_V4MAPPED(&there);
    if (IN6_IS_ADDR_UNSPECIFIED(&there) || is_v4 != IN6_IS_ADDR_V4MAPPED(&here)) return false;
    if (IN6_ARE_ADDR_EQUAL(&here, &there)) return true;
    /* Only the machine itself speaks from such an address, unless somebody set route_localnet. */
    return is_v4 ? there.s6_addr[12] == IN_LOOPBACKNET : IN6_IS_ADDR_LOOPBACK(&there);
}

const char *kz_remote_address_text(const struct link *link, char out[static KZ_ORIGIN_TEXT_SIZE])
{
    struct sockaddr_storage address = other_side(link);
    char host[INET6_ADDRSTRLEN] = "unknown";
    bool is_v6 = address.ss_family == AF_INET6;

    (void)uv_ip_name((const struct sockaddr *)&address, host, sizeof host);
    snprintf(out, KZ_ORIGIN_TEXT_SIZE, is_v6 ? "[%s]:%u" : "%s:%u", host,
             ntohs(is_v6 ? ((const struct sockaddr_in6 *)&address)->sin6_port
                         : ((const struct sockaddr_in *)&address)->sin_port));
    return out;
}
