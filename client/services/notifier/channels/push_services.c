/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the list of push services, and matches endpoints against it. */
#include "client/services/notifier/channels/push_services.h"

#include "client/services/notifier/content/subscription.h"
#include "statemachine/base/assert.h"

#include <ctype.h>
#include <curl/curl.h>
#include <netinet/in.h>
#include <stdio.h>

/* ---- The list ---- */

/* Returns true if NAME consists of labels that are not empty, separated by dots. */
static bool is_host_name(const char *name)
{
    for (const char *c = name; *c != '\0'; c++) {
        bool is_separator = *c == '.' && c > name && c[-1] != '.' && c[1] != '\0';
        if (!isalnum((unsigned char)*c) && *c != '-' && *c != '_' && !is_separator) return false;
    }
    return name[0] != '\0';
}

/* Returns true for a host name, and for "*." with a domain of at least two labels. */
static bool is_service_name(const char *name)
{
    if (strncmp(name, "*.", 2) != 0) return strpbrk(name, "/:@*") == NULL;
    return is_host_name(name + 2) && strchr(name + 2, '.') != NULL;
}

static bool is_test_name(const char *name)
{
    return strchr(name, ':') != NULL && name[0] != '*';
}

/* Adds the names in the first SIZE characters of TEXT. Returns false if one of them is empty, too
 * long or invalid, or if there are too many. */
static bool add_names(struct kz_push_services *services, const char *text, size_t size,
                      const char *separators, bool (*is_valid)(const char *))
{
    for (const char *end = text + size; text < end; text += strspn(text, separators)) {
        size_t name_size = strcspn(text, separators);
        if (name_size == 0 || name_size >= KZ_PUSH_HOST_SIZE ||
            services->count == KZ_PUSH_SERVICES_MAX)
            return false;
        char *name = services->names[services->count++];
        for (size_t i = 0; i < name_size; i++) {
            if (*text <= ' ' || *text > '~') return false;
            name[i] = (char)tolower((unsigned char)*text++);
        }
        if (!is_valid(name)) return false;
    }
    return true;
}

enum kz_status kz_push_services_parse(const char *list, const char *test,
                                      struct kz_push_services *out_services, struct kz_error *error)
{
    if (!add_names(out_services, list, strlen(list), ", ", is_service_name))
        return kz_error_set(error, KZ_USAGE,
                            "push-services: \"%.60s\" is not allowed; allowed: host names, or "
                            "suffixes such as *.push.example, at most %d, separated by commas",
                            list, KZ_PUSH_SERVICES_MAX);
    if (test == NULL) return KZ_OK;
    size_t size = strcspn(test, ",");
    if (test[size] != ',' || !add_names(out_services, test, size, "+,", is_test_name))
        return kz_error_set(error, KZ_USAGE, "push-test: the value must be HOST:PORT,FILE");
    (void)snprintf(out_services->test_certificate, sizeof out_services->test_certificate, "%s",
                   test + size + 1);
    return KZ_OK;
}

/* ---- Endpoints ---- */

/* Writes the component PART of URL to OUT in lower case, or an empty string if URL has none.
 * Returns OUT. */
static const char *part_of(CURLU *url, CURLUPart part, char out[static KZ_PUSH_HOST_SIZE])
{
    char *text = NULL;
    bool is_present =
        curl_url_get(url, part, &text, 0) == CURLUE_OK && strlen(text) < KZ_PUSH_HOST_SIZE;

    (void)snprintf(out, KZ_PUSH_HOST_SIZE, "%s", is_present ? text : "");
    curl_free(text);
    for (char *c = out; *c != '\0'; c++)
        *c = (char)tolower((unsigned char)*c);
    return out;
}

/* Parses ENDPOINT with libcurl's own parser, so that this check and the transfer see the same host.
 * Returns false unless it is an HTTPS URL without a user. */
static bool read_endpoint(const char *endpoint, char out_host[static KZ_PUSH_HOST_SIZE],
                          char out_port[static KZ_PUSH_HOST_SIZE])
{
    char part[KZ_PUSH_HOST_SIZE];
    size_t size = strlen(endpoint);

    if (size > KZ_SUBSCRIPTION_TEXT_MAX) return false;
    for (size_t i = 0; i < size; i++)
        if (endpoint[i] <= ' ' || endpoint[i] > '~') return false;
    CURLU *url = curl_url();
    KZ_ASSERT(url != NULL);
    bool is_valid = curl_url_set(url, CURLUPART_URL, endpoint, 0) == CURLUE_OK &&
                    strcmp(part_of(url, CURLUPART_SCHEME, part), "https") == 0 &&
                    part_of(url, CURLUPART_USER, part)[0] == '\0' &&
                    part_of(url, CURLUPART_HOST, out_host)[0] != '\0';
    (void)part_of(url, CURLUPART_PORT, out_port);
    curl_url_cleanup(url);
    return is_valid;
}

/* Returns true if HOST is NAME, or is below the domain of the suffix NAME. */
static bool matches(const char *name, const char *host)
{
    if (name[0] != '*') return strcmp(name, host) == 0;
    const char *suffix = name + 1; /* It keeps its dot, so it matches only whole labels. */
    return is_host_name(host) && strlen(host) > strlen(suffix) &&
           strcmp(host + strlen(host) - strlen(suffix), suffix) == 0;
}

bool kz_push_services_find(const struct kz_push_services *services, const char *endpoint,
                           struct kz_push_target *out_target)
{
    char host[KZ_PUSH_HOST_SIZE];
    char port[KZ_PUSH_HOST_SIZE];
    char address[2 * KZ_PUSH_HOST_SIZE];

    if (!read_endpoint(endpoint, host, port)) return false;
    (void)snprintf(address, sizeof address, "%s:%s", host, port);
    bool is_default_port = port[0] == '\0' || strcmp(port, "443") == 0;
    for (unsigned i = services->count; i-- > 0;) {
        const char *name = services->names[i];
        bool is_test = strcmp(name, address) == 0;
        if (!is_test && !(is_default_port && matches(name, host))) continue;
        *out_target = (struct kz_push_target){.service = i, .is_test = is_test};
        (void)snprintf(out_target->origin, sizeof out_target->origin, "https://%.*s",
                       KZ_PUSH_HOST_SIZE, is_default_port ? host : address);
        return true;
    }
    return false;
}

bool kz_push_services_is_public(const struct sockaddr *address)
{
    static const struct {
        uint32_t first;
        unsigned bits;
    } local[] = {{0x00000000, 8},  {0x0a000000, 8},  {0x64400000, 10}, {0x7f000000, 8},
                 {0xa9fe0000, 16}, {0xac100000, 12}, {0xc0000000, 24}, {0xc0a80000, 16},
                 {0xc6120000, 15}, {0xe0000000, 3}};

    /* Public IPv6 addresses are in 2000::/3. The 6to4 range 2002::/16 is excluded because it can
     * lead to any IPv4 address. */
    if (address->sa_family == AF_INET6) {
        const uint8_t *bytes = ((const struct sockaddr_in6 *)address)->sin6_addr.s6_addr;
        return bytes[0] >> 5 == 1 && !(bytes[0] == 0x20 && bytes[1] == 0x02);
    }
    if (address->sa_family != AF_INET) return false;
    uint32_t number = ntohl(((const struct sockaddr_in *)address)->sin_addr.s_addr);
    for (size_t i = 0; i < sizeof local / sizeof local[0]; i++)
        if ((number ^ local[i].first) >> (32 - local[i].bits) == 0) return false;
    return true;
}
