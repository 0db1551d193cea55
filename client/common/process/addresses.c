/* SPDX-License-Identifier: Apache-2.0 */
/* Parses addresses and lists of nodes without resolving host names. */
#include "client/common/process/addresses.h"

#include "client/common/process/option_parser.h"
#include "statemachine/base/hex.h"

#include <arpa/inet.h>
#include <net/if.h>
#include <stdlib.h>
#include <string.h>

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/* Returns true if HOST can be a host name. A name must contain a letter, so that a mistyped IP
 * address is not taken for a name. */
static bool is_name(const char *host)
{
    return host[strspn(host, LETTERS "0123456789-._")] == '\0' && strchr("-._", host[0]) == NULL &&
           strpbrk(host, LETTERS) != NULL;
}

static bool set_ipv4(struct kz_address *address, const char *host, uint16_t port)
{
    struct sockaddr_in *four = (struct sockaddr_in *)&address->socket;

    *four = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port)};
    return inet_pton(AF_INET, host, &four->sin_addr) == 1;
}

/* Stores the IPv6 address HOST, which may end with an interface name, as in fe80::1%eth0. */
static bool set_ipv6(struct kz_address *address, const char *host, uint16_t port)
{
    struct sockaddr_in6 *six = (struct sockaddr_in6 *)&address->socket;
    char digits[INET6_ADDRSTRLEN] = "";
    size_t size = strcspn(host, "%");

    if (size >= sizeof digits) return false;
    memcpy(digits, host, size);
    *six = (struct sockaddr_in6){.sin6_family = AF_INET6, .sin6_port = htons(port)};
    if (host[size] == '%') six->sin6_scope_id = if_nametoindex(host + size + 1);
    return inet_pton(AF_INET6, digits, &six->sin6_addr) == 1;
}

/* Returns true if the SIZE bytes at TEXT are HOST:PORT with a port of at least PORT_MIN. */
static bool parse(const char *text, size_t size, uint16_t port_min, struct kz_address *address)
{
    char host[sizeof address->text] = "";
    uint64_t port;

    *address = (struct kz_address){0};
    if (size > KZ_ADDRESS_SIZE_MAX || strnlen(text, size) != size) return false;
    memcpy(address->text, text, size);
    const char *colon = strrchr(address->text, ':');
    if (colon == NULL ||
        !kz_number_parse(colon + 1, strlen(colon + 1), port_min, UINT16_MAX, &port))
        return false;
    size_t host_size = (size_t)(colon - address->text);
    memcpy(host, address->text, host_size);
    if (host[0] == '[' && host[host_size - 1] == ']') {
        host[host_size - 1] = '\0';
        return set_ipv6(address, host + 1, (uint16_t)port);
    }
    if (strcmp(host, "localhost") == 0) return set_ipv4(address, "127.0.0.1", (uint16_t)port);
    address->is_name = is_name(host);
    if (address->is_name) return set_ipv6(address, "::", (uint16_t)port);
    return set_ipv4(address, host, (uint16_t)port);
}

enum kz_status kz_address_parse(const char *text, size_t size, struct kz_address *out_address,
                                struct kz_error *error)
{
    struct kz_address address;

    if (!parse(text, size, 1, &address)) {
        return kz_error_set(error, KZ_USAGE,
                            "\"%.*s\" is not a valid address; use HOST:PORT, such as "
                            "10.0.0.1:7001, [::1]:7001 or node1:7001",
                            (int)(size > 100 ? 100 : size), text);
    }
    *out_address = address;
    return KZ_OK;
}

enum kz_status kz_address_parse_listener(const char *text, struct kz_address *out_address,
                                         struct kz_error *error)
{
    struct kz_address address;

    if (!parse(text, strlen(text), 0, &address) || address.is_name) {
        return kz_error_set(error, KZ_USAGE,
                            "\"%.100s\" is not a valid address; use an IP address and a port, such "
                            "as 127.0.0.1:8080 or [::1]:8080",
                            text);
    }
    *out_address = address;
    return KZ_OK;
}

struct kz_text kz_address_text(const struct kz_address *address)
{
    return (struct kz_text){address->text, (uint16_t)strlen(address->text)};
}

bool kz_address_is_loopback(const struct kz_address *address)
{
    if (address->socket.ss_family == AF_INET) {
        const struct sockaddr_in *four = (const struct sockaddr_in *)&address->socket;
        return ntohl(four->sin_addr.s_addr) >> 24 == IN_LOOPBACKNET;
    }
    const struct sockaddr_in6 *six = (const struct sockaddr_in6 *)&address->socket;
    return address->socket.ss_family == AF_INET6 && IN6_IS_ADDR_LOOPBACK(&six->sin6_addr);
}

bool kz_address_is_wildcard(const struct kz_address *address)
{
    if (address->socket.ss_family == AF_INET) {
        const struct sockaddr_in *four = (const struct sockaddr_in *)&address->socket;
        return four->sin_addr.s_addr == htonl(INADDR_ANY);
    }
    const struct sockaddr_in6 *six = (const struct sockaddr_in6 *)&address->socket;
    return !address->is_name && address->socket.ss_family == AF_INET6 &&
           IN6_IS_ADDR_UNSPECIFIED(&six->sin6_addr);
}

const struct kz_roster_member *kz_roster_find(const struct kz_roster *roster, uint64_t id)
{
    for (uint8_t i = 0; i < roster->count; i++)
        if (roster->members[i].id == id) return &roster->members[i];
    return NULL;
}

/* Parses the text after an address, which is either empty or "#" and a public key. */
static enum kz_status parse_key(const char *text, size_t size,
                                uint8_t out[static KZ_PUBLIC_KEY_SIZE], struct kz_error *error)
{
    char digits[2 * KZ_PUBLIC_KEY_SIZE + 1] = "";
    if (size == 0) return KZ_OK;
    if (size == sizeof digits) memcpy(digits, text + 1, size - 1);
    if (kz_hex_read(digits, out, KZ_PUBLIC_KEY_SIZE)) return KZ_OK;
    return kz_error_set(error, KZ_USAGE,
                        "\"%.*s\" is not a valid key; use # and the 64 hex digits that `kezekd key "
                        "--data DIR` prints on that node",
                        (int)(size > 100 ? 100 : size), text);
}

enum kz_status kz_roster_add(struct kz_roster *roster, uint64_t id, const char *address,
                             size_t size, struct kz_error *error)
{
    struct kz_roster_member member = {.id = id};

    if (id == 0) return kz_error_set(error, KZ_USAGE, "a node ID must be at least 1");
    if (roster->count == KZ_MEMBERS_MAX) {
        return kz_error_set(error, KZ_USAGE, "a cluster has at most %d nodes", KZ_MEMBERS_MAX);
    }
    if (kz_roster_find(roster, id) != NULL) {
        return kz_error_set(error, KZ_USAGE, "node %llu is given twice", (unsigned long long)id);
    }
    const char *hash = memchr(address, '#', size);
    size_t address_size = hash == NULL ? size : (size_t)(hash - address);
    enum kz_status status = kz_address_parse(address, address_size, &member.peer, error);
    if (status == KZ_OK)
        status = parse_key(address + address_size, size - address_size, member.key, error);
    if (status != KZ_OK) return status;
    for (uint8_t i = 0; i < roster->count; i++) {
        if (strcmp(roster->members[i].peer.text, member.peer.text) == 0) {
            return kz_error_set(error, KZ_USAGE, "nodes %llu and %llu have the same address %s",
                                (unsigned long long)roster->members[i].id, (unsigned long long)id,
                                member.peer.text);
        }
    }
    roster->members[roster->count++] = member;
    return KZ_OK;
}

enum kz_status kz_roster_parse(const char *text, struct kz_roster *out_roster,
                               struct kz_error *error)
{
    struct kz_roster roster = {0};
    const char *next = text;

    for (;;) {
        size_t size = strcspn(next, ",");
        const char *equals = memchr(next, '=', size);
        uint64_t id;
        if (equals == NULL ||
            !kz_number_parse(next, (size_t)(equals - next), 1, KZ_NODE_ID_MAX, &id)) {
            return kz_error_set(error, KZ_USAGE,
                                "\"%.*s\" is not a valid node; use ID=HOST:PORT, separated by "
                                "commas, such as 1=127.0.0.1:7001,2=127.0.0.1:7002",
                                (int)(size > 100 ? 100 : size), next);
        }
        enum kz_status status =
            kz_roster_add(&roster, id, equals + 1, size - (size_t)(equals + 1 - next), error);
        if (status != KZ_OK) return status;
        if (next[size] == '\0') break;
        next += size + 1;
    }
    *out_roster = roster;
    return KZ_OK;
}

static int compare_members(const void *a, const void *b)
{
    const struct kz_member *one = a;
    const struct kz_member *other = b;
    return (one->id > other->id) - (one->id < other->id);
}

enum kz_status kz_addresses_parse_membership(const char *text,
                                             struct kz_membership_fields *out_members,
                                             struct kz_error *error)
{
    struct kz_roster roster = {0};

    if (kz_roster_parse(text, &roster, error) != KZ_OK)
        return kz_option_prefix_error("--cluster", error);
    *out_members = (struct kz_membership_fields){.count = roster.count};
    for (uint8_t i = 0; i < roster.count; i++) {
        const struct kz_roster_member *node = &roster.members[i];
        struct kz_member *member = &out_members->members[i];
        member->id = node->id;
        member->role = KZ_VOTER;
        /* `roster` is a local variable, so the result must not point into it. Point to the same
         * address in the caller's TEXT instead. */
        member->peer =
            (struct kz_text){strstr(text, node->peer.text), kz_address_text(&node->peer).size};
        member->client = (struct kz_text){"", 0};
        memcpy(member->key, node->key, sizeof member->key);
    }
    qsort(out_members->members, roster.count, sizeof out_members->members[0], compare_members);
    return KZ_OK;
}

enum kz_status kz_cluster_id_parse(const char *name, const char *text,
                                   uint8_t out[static KZ_ID_SIZE], struct kz_error *error)
{
    static const uint8_t zero[KZ_ID_SIZE];

    if (kz_hex_read(text, out, KZ_ID_SIZE) && memcmp(out, zero, KZ_ID_SIZE) != 0) return KZ_OK;
    return kz_error_set(error, KZ_USAGE,
                        "%s must be 32 hexadecimal digits (not all zero), not \"%.100s\"", name,
                        text);
}
