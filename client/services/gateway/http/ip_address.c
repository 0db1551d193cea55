/* SPDX-License-Identifier: Apache-2.0 */
/* Parses, names and matches IP addresses and networks. */
#include "client/services/gateway/http/ip_address.h"

#include "client/common/process/option_parser.h"

#include <arpa/inet.h>
#include <string.h>

#define IPV4_OFFSET 12 /* The offset of the four bytes of an IPv4 address in its mapped form. */
#define SEPARATORS  ", \t"

static struct in6_addr map(const struct in_addr *ipv4)
{
    struct in6_addr mapped = {.s6_addr = {[10] = 0xff, [11] = 0xff}};

    memcpy(mapped.s6_addr + IPV4_OFFSET, ipv4, sizeof *ipv4);
    return mapped;
}

bool kz_ip_parse(const char *text, size_t size, struct in6_addr *out_address)
{
    char copy[INET6_ADDRSTRLEN] = "";
    struct in_addr ipv4;

    if (size >= sizeof copy) return false;
    memcpy(copy, text, size);
    if (inet_pton(AF_INET, copy, &ipv4) != 1) return inet_pton(AF_INET6, copy, out_address) == 1;
    *out_address = map(&ipv4);
    return true;
}

struct in6_addr kz_ip_of_socket(const struct sockaddr_storage *socket)
{
    if (socket->ss_family == AF_INET) return map(&((const struct sockaddr_in *)socket)->sin_addr);
    if (socket->ss_family == AF_INET6) return ((const struct sockaddr_in6 *)socket)->sin6_addr;
    return in6addr_any;
}

bool kz_ip_is_loopback(const struct in6_addr *address)
{
    if (IN6_IS_ADDR_V4MAPPED(address)) return address->s6_addr[IPV4_OFFSET] == IN_LOOPBACKNET;
    return IN6_IS_ADDR_LOOPBACK(address);
}

void kz_ip_name(const struct in6_addr *address, char out[static INET6_ADDRSTRLEN])
{
    struct in6_addr network = in6addr_any;

    if (IN6_IS_ADDR_V4MAPPED(address)) {
        (void)inet_ntop(AF_INET, address->s6_addr + IPV4_OFFSET, out, INET6_ADDRSTRLEN);
    } else {
        memcpy(network.s6_addr, address->s6_addr, 8);
        (void)inet_ntop(AF_INET6, &network, out, INET6_ADDRSTRLEN);
    }
}

/* ---- Networks ---- */

/* Parses ADDRESS or ADDRESS/BITS in the SIZE bytes at TEXT. */
static bool parse_network(const char *text, size_t size, struct kz_ip_network *out_network)
{
    const char *slash = memchr(text, '/', size);
    size_t address_size = slash == NULL ? size : (size_t)(slash - text);
    uint64_t bits_max = memchr(text, ':', size) == NULL ? 32 : 128;
    uint64_t bits = bits_max;

    if (slash != NULL && !kz_number_parse(slash + 1, size - address_size - 1, 0, bits_max, &bits))
        return false;
    if (!kz_ip_parse(text, address_size, &out_network->address)) return false;
    out_network->prefix_bits = (unsigned)(128 - bits_max + bits);
    return true;
}

const char *kz_ip_networks_add(struct kz_ip_networks *networks, const char *text)
{
    for (text += strspn(text, SEPARATORS); *text != '\0'; text += strspn(text, SEPARATORS)) {
        size_t size = strcspn(text, SEPARATORS);
        if (networks->count == KZ_IP_NETWORKS_MAX ||
            !parse_network(text, size, &networks->items[networks->count]))
            return text;
        networks->count++;
        text += size;
    }
    return NULL;
}

static bool contains(const struct kz_ip_network *network, const struct in6_addr *address)
{
    const uint8_t *prefix = network->address.s6_addr;
    unsigned size = network->prefix_bits / 8;
    unsigned rest_bits = network->prefix_bits % 8;

    if (IN6_IS_ADDR_V4MAPPED(address) && size < IPV4_OFFSET) return false;
    if (memcmp(prefix, address->s6_addr, size) != 0) return false;
    return rest_bits == 0 || (prefix[size] ^ address->s6_addr[size]) >> (8 - rest_bits) == 0;
}

bool kz_ip_networks_contain(const struct kz_ip_networks *networks, const struct in6_addr *address)
{
    for (unsigned i = 0; i < networks->count; i++)
        if (contains(&networks->items[i], address)) return true;
    return false;
}
