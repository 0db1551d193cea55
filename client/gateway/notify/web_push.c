/* SPDX-License-Identifier: Apache-2.0 */
/* The Web Push channel. It validates endpoints, encrypts messages (RFC 8291), signs requests with
 * VAPID (RFC 8292) and posts them with libcurl. */
#include "client/gateway/notify/web_push.h"

#include "client/common/crypto/web_push.h"
#include "client/common/process/logger.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"

#include <inttypes.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#define IN_FLIGHT_MAX 100
#define SERVICES_MAX  16
#define HOST_SIZE     256
/* How long a push service keeps an undelivered message. An older message is no longer useful. */
#define TTL_S 86400
/* The lifetime of a VAPID token, which must not exceed a day (RFC 8292, section 2). */
#define TOKEN_S     43200
#define HEADER_SIZE 2048

struct kz_push {
    struct kz_transfers *transfers;
    struct kz_push_key *key;
    char services[SERVICES_MAX][HOST_SIZE];
    unsigned service_count;
    char test[HOST_SIZE]; /* The HOST:PORT of the test service, or empty if there is none. */
    char certificate[1024];
    char portal[1024];
};

/* The parsed endpoint to which a message is sent. */
struct push_target {
    CURLU *url;
    char origin[HOST_SIZE + 16]; /* The endpoint's origin: https://HOST[:PORT]. */
    bool is_test;
};

struct push_delivery {
    struct kz_push *push;
    struct push_target target;
    struct curl_slist *headers;
    uint8_t body[KZ_PUSH_TEXT_MAX + KZ_PUSH_EXTRA];
    kz_delivery_callback sent;
    void *data;
};

/* ---- Allowed endpoints ---- */

static bool is_listed(const struct kz_push *push, const char *host)
{
    for (unsigned i = 0; i < push->service_count; i++)
        if (strcasecmp(push->services[i], host) == 0) return true;
    return false;
}

/* Writes the component PART of URL to OUT, or an empty string if URL has none. Returns OUT. */
static const char *part_of(CURLU *url, CURLUPart part, char out[static HOST_SIZE])
{
    char *text = NULL;
    bool is_present = curl_url_get(url, part, &text, 0) == CURLUE_OK && strlen(text) < HOST_SIZE;

    (void)snprintf(out, HOST_SIZE, "%s", is_present ? text : "");
    curl_free(text);
    return out;
}

/* Parses ENDPOINT with libcurl's own parser, so that this check and the transfer see the same host.
 * Returns true if the endpoint is allowed, in which case the caller must free the URL in
 * OUT_TARGET. */
static bool read_target(const struct kz_push *push, const char *endpoint,
                        struct push_target *out_target)
{
    char scheme[HOST_SIZE];
    char host[HOST_SIZE];
    char port[HOST_SIZE];
    char user[HOST_SIZE];
    char address[HOST_SIZE * 2];
    struct push_target target = {.url = curl_url()};

    KZ_ASSERT(target.url != NULL);
    bool is_allowed = curl_url_set(target.url, CURLUPART_URL, endpoint, 0) == CURLUE_OK &&
                      strcmp(part_of(target.url, CURLUPART_SCHEME, scheme), "https") == 0 &&
                      part_of(target.url, CURLUPART_USER, user)[0] == '\0' &&
                      part_of(target.url, CURLUPART_HOST, host)[0] != '\0';
    if (is_allowed) {
        (void)part_of(target.url, CURLUPART_PORT, port);
        (void)snprintf(address, sizeof address, "%s:%s", host, port);
        target.is_test = push->test[0] != '\0' && strcasecmp(push->test, address) == 0;
        bool is_default_port = port[0] == '\0' || strcmp(port, "443") == 0;
        is_allowed = target.is_test || (is_default_port && is_listed(push, host));
        (void)snprintf(target.origin, sizeof target.origin, "https://%.*s", HOST_SIZE,
                       is_default_port ? host : address);
    }
    if (is_allowed) {
        *out_target = target;
    } else {
        curl_url_cleanup(target.url);
    }
    return is_allowed;
}

bool kz_push_allows(const struct kz_push *push, const char *endpoint)
{
    struct push_target target;
    size_t size = strlen(endpoint);

    if (size > KZ_SUBSCRIPTION_TEXT_MAX) return false;
    for (size_t i = 0; i < size; i++)
        if (endpoint[i] <= ' ' || endpoint[i] > '~') return false;
    if (!read_target(push, endpoint, &target)) return false;
    curl_url_cleanup(target.url);
    return true;
}

/* Returns true if ADDRESS is a public Internet address, and not one of this machine or of a private
 * network. */
static bool is_public(const struct sockaddr *address)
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

static curl_socket_t open_socket(void *data, curlsocktype purpose, struct curl_sockaddr *address)
{
    const struct push_target *target = data;
    (void)purpose;

    if (!target->is_test && !is_public(&address->addr)) return CURL_SOCKET_BAD;
    return socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
}

/* ---- Signing and encrypting the message ---- */

/* Writes SIZE bytes to OUT as base64url without padding. Returns the end of the written text. */
static char *write_base64url(const void *bytes, size_t size, char *out)
{
    char *end = kz_base64_write(bytes, size, out);

    while (end > out && end[-1] == '=')
        *--end = '\0';
    for (char *c = out; c < end; c++)
        *c = (char)(*c == '+' ? '-' : *c == '/' ? '_' : *c);
    return end;
}

/* Writes the VAPID Authorization header for the push service at ORIGIN (RFC 8292). */
static void write_authorization(const struct kz_push *push, const char *origin,
                                char out[static HEADER_SIZE])
{
    static const char head[] = "{\"typ\":\"JWT\",\"alg\":\"ES256\"}";
    char claims[HEADER_SIZE / 2];
    uint8_t signature[KZ_SIGNATURE_SIZE];
    json_t *json = json_pack("{ss sI ss}", "aud", origin, "exp", (json_int_t)time(NULL) + TOKEN_S,
                             "sub", push->portal);
    size_t size = json_dumpb(json, claims, sizeof claims, JSON_COMPACT);

    json_decref(json);
    KZ_ASSERT(size <= sizeof claims);
    char *token = stpcpy(out, "Authorization: vapid t=");
    char *next = write_base64url(head, sizeof head - 1, token);
    *next++ = '.';
    next = write_base64url(claims, size, next);
    bool is_signed = kz_push_key_sign(push->key, token, (size_t)(next - token), signature);
    KZ_ASSERT(is_signed); /* Signing fails only if memory runs out. */
    *next++ = '.';
    next = write_base64url(signature, sizeof signature, next);
    next = stpcpy(next, ",k=");
    (void)write_base64url(kz_push_key_public(push->key), KZ_POINT_SIZE, next);
}

/* Encrypts the payload that the portal's service worker displays. Returns the size of BODY, or 0 if
 * the browser's key is invalid. */
static size_t write_body(const struct kz_notification_text *message, uint8_t *body)
{
    char text[KZ_PUSH_TEXT_MAX];
    json_t *json = json_pack("{ss ss}", "text", message->summary, "link", message->link);
    size_t size = json_dumpb(json, text, sizeof text, JSON_COMPACT);

    json_decref(json);
    KZ_ASSERT(size <= sizeof text);
    bool is_encrypted =
        kz_push_encrypt(message->to->push_key, message->to->push_secret, text, size, body);
    return is_encrypted ? size + KZ_PUSH_EXTRA : 0;
}

/* ---- Sending the message ---- */

static size_t discard(char *bytes, size_t item_size, size_t size, void *data)
{
    (void)bytes;
    (void)data;
    return item_size * size;
}

static void finish(struct push_delivery *delivery, enum kz_delivery_result result)
{
    delivery->sent(delivery->data, &(struct kz_delivery){.result = result});
    curl_slist_free_all(delivery->headers);
    curl_url_cleanup(delivery->target.url);
    free(delivery);
}

static void on_done(void *data, CURL *easy, CURLcode code, long status)
{
    struct push_delivery *delivery = data;
    enum kz_delivery_result result = KZ_DELIVERY_RETRY;

    curl_easy_cleanup(easy);
    if (code == CURLE_OK && status >= 200 && status < 300) {
        result = KZ_DELIVERY_ACCEPTED;
    } else if (code == CURLE_OK && (status == 404 || status == 410)) {
        result = KZ_DELIVERY_REJECTED;
    } else {
        kz_logger_write(KZ_LEVEL_WARNING, "push_failed service=%s status=%ld reason=%s",
                        delivery->target.origin, status, curl_easy_strerror(code));
    }
    finish(delivery, result);
}

static void set_headers(struct push_delivery *delivery, CURL *easy)
{
    char authorization[HEADER_SIZE];
    char ttl[32];

    write_authorization(delivery->push, delivery->target.origin, authorization);
    (void)snprintf(ttl, sizeof ttl, "TTL: %d", TTL_S);
    const char *const lines[] = {authorization, ttl, "Urgency: high", "Content-Encoding: aes128gcm",
                                 "Content-Type: application/octet-stream"};
    for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++)
        delivery->headers = curl_slist_append(delivery->headers, lines[i]);
    (void)curl_easy_setopt(easy, CURLOPT_HTTPHEADER, delivery->headers);
}

static void send_message(void *context, const struct kz_notification_text *message,
                         kz_delivery_callback sent, void *data)
{
    struct kz_push *push = context;
    struct push_delivery *delivery = kz_allocator_system.allocate(NULL, sizeof *delivery);

    *delivery = (struct push_delivery){.push = push, .sent = sent, .data = data};
    size_t size = write_body(message, delivery->body);
    if (size == 0 || !read_target(push, message->to->address, &delivery->target)) {
        finish(delivery, size == 0 ? KZ_DELIVERY_REJECTED : KZ_DELIVERY_RETRY);
        return;
    }
    CURL *easy = curl_easy_init();
    KZ_ASSERT(easy != NULL);
    (void)curl_easy_setopt(easy, CURLOPT_CURLU, delivery->target.url);
    (void)curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "https");
    (void)curl_easy_setopt(easy, CURLOPT_PROXY, "");
    (void)curl_easy_setopt(easy, CURLOPT_FOLLOWLOCATION, 0L);
    (void)curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_2TLS);
    /* Prefer to multiplex messages on an existing connection. */
    (void)curl_easy_setopt(easy, CURLOPT_PIPEWAIT, 1L);
    (void)curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, open_socket);
    (void)curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, &delivery->target);
    (void)curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, discard);
    (void)curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE, (long)size);
    (void)curl_easy_setopt(easy, CURLOPT_POSTFIELDS, delivery->body);
    if (delivery->target.is_test) (void)curl_easy_setopt(easy, CURLOPT_CAINFO, push->certificate);
    set_headers(delivery, easy);
    kz_transfers_begin(push->transfers, easy, on_done, delivery);
}

/* ---- Creating the channel ---- */

/* Parses the comma-separated host names in TEXT. Returns false if a name is empty, too long or
 * malformed, or if there are too many. */
static bool read_services(struct kz_push *push, const char *text)
{
    while (*text != '\0') {
        size_t size = strcspn(text, ", ");
        if (size == 0 || size >= HOST_SIZE || push->service_count == SERVICES_MAX) return false;
        for (size_t i = 0; i < size; i++)
            if (text[i] <= ' ' || strchr("/:@*", text[i]) != NULL) return false;
        memcpy(push->services[push->service_count++], text, size);
        text += size;
        text += strspn(text, ", ");
    }
    return true;
}

static bool read_test(struct kz_push *push, const char *text)
{
    size_t size = strcspn(text, ",");

    if (text[size] != ',' || size >= sizeof push->test) return false;
    (void)snprintf(push->test, sizeof push->test, "%.*s", (int)size, text);
    (void)snprintf(push->certificate, sizeof push->certificate, "%s", text + size + 1);
    return true;
}

enum kz_status kz_push_create(const struct kz_push_options *options, struct kz_transfers *transfers,
                              struct kz_push **out_push, struct kz_error *error)
{
    struct kz_push *push = kz_allocator_system.allocate(NULL, sizeof *push);
    enum kz_status status = KZ_OK;

    push->transfers = transfers;
    (void)snprintf(push->portal, sizeof push->portal, "%s", options->portal);
    if (!read_services(push, options->services)) {
        status = kz_error_set(
            error, KZ_USAGE,
            "push-services: \"%.60s\" is not allowed; allowed: host names separated by commas",
            options->services);
    } else if (options->test != NULL && !read_test(push, options->test)) {
        status = kz_error_set(error, KZ_USAGE, "push-test: the value must be HOST:PORT,FILE");
    } else if (options->key != NULL) {
        status = kz_push_key_open(options->key, &push->key, error);
    }
    if (status == KZ_OK) {
        *out_push = push;
    } else {
        kz_push_destroy(push);
    }
    return status;
}

void kz_push_destroy(struct kz_push *push)
{
    if (push == NULL) return;
    kz_push_key_destroy(push->key);
    free(push);
}

struct kz_sender kz_push_sender(struct kz_push *push)
{
    return (struct kz_sender){
        .send = send_message, .context = push, .in_flight_max = IN_FLIGHT_MAX};
}

const uint8_t *kz_push_public(const struct kz_push *push)
{
    return kz_push_key_public(push->key);
}
