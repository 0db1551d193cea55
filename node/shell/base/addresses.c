/* SPDX-License-Identifier: Apache-2.0 */
#include "node/shell/base/addresses.h"

#include "node/core/limits.h"
#include "statemachine/base/hex.h"

#include <netinet/in.h>
#include <string.h>
#include <uv.h>

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

bool kz_number_parse(const char *text, size_t size, uint64_t min, uint64_t max,
                     uint64_t *out_number)
{
    uint64_t number = 0;

    if (size == 0) return false;
    for (size_t i = 0; i < size; i++) {
        if (text[i] < '0' || text[i] > '9') return false;
        if (__builtin_mul_overflow(number, 10u, &number)) return false;
        if (__builtin_add_overflow(number, (uint64_t)(text[i] - '0'), &number)) return false;
    }
    if (number < min || number > max) return false;
    *out_number = number;
    return true;
}

/* Returns: whether HOST can be a machine's name. Digits and dots alone are a mistyped address. */
static bool is_name(const char *host)
{
    return host[strspn(host, LETTERS "0123456789-._")] == '\0' && strchr("-._", host[0]) == NULL &&
           strpbrk(host, LETTERS) != NULL;
}

/* Fills ADDRESS in by its `text`. Returns: whether that is an address. */
static bool parse(struct kz_address *address)
{
    struct sockaddr_in *four = (struct sockaddr_in *)&address->socket;
    struct sockaddr_in6 *six = (struct sockaddr_in6 *)&address->socket;
    const char *colon = strrchr(address->text, ':');
    char host[sizeof address->text] = "";
    uint64_t port;

    if (colon == NULL || !kz_number_parse(colon + 1, strlen(colon + 1), 1, UINT16_MAX, &port))
        return false;
    size_t size = (size_t)(colon - address->text);
    memcpy(host, address->text, size);
    if (host[0] == '[' && host[size - 1] == ']') {
        host[size - 1] = '\0';
        return size - 2 < INET6_ADDRSTRLEN && uv_ip6_addr(host + 1, (int)port, six) == 0;
    }
    if (strcmp(host, "localhost") == 0) return uv_ip4_addr("127.0.0.1", (int)port, four) == 0;
    address->is_name = is_name(host);
    if (address->is_name) return uv_ip6_addr("::", (int)port, six) == 0;
    return uv_ip4_addr(host, (int)port, four) == 0;
}

enum kz_status kz_address_parse(const char *text, size_t size, struct kz_address *out_address,
                                struct kz_error *error)
{
    struct kz_address address = {0};

    if (size > 0 && size <= KZ_ADDRESS_SIZE_MAX) memcpy(address.text, text, size);
    if (strlen(address.text) != size || !parse(&address)) {
        return kz_error_set(error, KZ_USAGE,
                            "\"%.*s\" is no address; allowed: HOST:PORT such as 10.0.0.1:7001, "
                            "[::1]:7001 or node1:7001",
                            (int)(size > 100 ? 100 : size), text);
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

bool kz_address_is_everywhere(const struct kz_address *address)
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

/* Reads what follows the address: nothing, or "#" and a public key. */
static enum kz_status parse_key(const char *text, size_t size,
                                uint8_t out[static KZ_PUBLIC_KEY_SIZE], struct kz_error *error)
{
    char digits[2 * KZ_PUBLIC_KEY_SIZE + 1] = "";
    if (size == 0) return KZ_OK;
    if (size == sizeof digits) memcpy(digits, text + 1, size - 1);
    if (kz_hex_read(digits, out, KZ_PUBLIC_KEY_SIZE)) return KZ_OK;
    return kz_error_set(error, KZ_USAGE,
                        "\"%.*s\" is no key; allowed: # and the 64 hex digits that `kezekd key "
                        "--data DIR` prints on that node",
                        (int)(size > 100 ? 100 : size), text);
}

enum kz_status kz_roster_add(struct kz_roster *roster, uint64_t id, const char *address,
                             size_t size, struct kz_error *error)
{
    struct kz_roster_member member = {.id = id};

    if (id == 0) return kz_error_set(error, KZ_USAGE, "a node's number is at least 1");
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
                                "\"%.*s\" is no node; allowed: NUMBER=HOST:PORT, with commas "
                                "between them, such as 1=127.0.0.1:7001,2=127.0.0.1:7002",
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
