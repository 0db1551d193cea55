/* SPDX-License-Identifier: Apache-2.0 */
/* The Web Push channel. It encrypts messages (RFC 8291), signs requests with VAPID (RFC 8292) and
 * posts them with libcurl. */
#include "client/services/notifier/channels/web_push.h"

#include "client/common/crypto/web_push.h"
#include "client/common/process/logger.h"
#include "client/services/notifier/channels/push_services.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/base64.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#define REQUESTS_MAX 50 /* The maximum number of requests in flight to one service. */
#define TIMEOUT_MS   60000
/* The pause after a 429 without Retry-After, and the longest pause that a service can ask for. */
#define PAUSE_DEFAULT_S 10
#define PAUSE_MAX_S     86400
/* How long a push service keeps an undelivered message. An older message is no longer useful. */
#define TTL_S 86400
/* The lifetime of a VAPID token, which must not exceed a day (RFC 8292, section 2). */
#define TOKEN_S     43200
#define HEADER_SIZE 2048

struct push_delivery {
    struct kz_push *push;
    struct kz_push_target target;
    struct curl_slist *headers;
    kz_delivery_callback sent;
    void *data;
    size_t body_size;
    uint8_t body[] __attribute__((counted_by(body_size)));
};

struct kz_push {
    struct kz_transfers *transfers;
    struct kz_push_key *key;
    struct kz_push_services services;
    json_t *authorizations; /* An object with the Authorization header for each origin. */
    time_t authorizations_since;
    char portal[1024];
    char proxy[1024];
};

/* ---- Signing and encrypting the message ---- */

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
    char *next = kz_base64url_write(head, sizeof head - 1, token);
    *next++ = '.';
    next = kz_base64url_write(claims, size, next);
    bool is_signed = kz_push_key_sign(push->key, token, (size_t)(next - token), signature);
    KZ_ASSERT(is_signed); /* Signing fails only if memory runs out. */
    *next++ = '.';
    next = kz_base64url_write(signature, sizeof signature, next);
    next = stpcpy(next, ",k=");
    (void)kz_base64url_write(kz_push_key_public(push->key), KZ_POINT_SIZE, next);
}

/* Returns the Authorization header for ORIGIN. It is reused for half of its token's lifetime,
 * because push services ask not to get a new token with each message. */
static const char *authorization_for(struct kz_push *push, const char *origin)
{
    char header[HEADER_SIZE];
    time_t now = time(NULL);

    if (now < push->authorizations_since || now - push->authorizations_since >= TOKEN_S / 2) {
        (void)json_object_clear(push->authorizations);
        push->authorizations_since = now;
    }
    if (json_object_get(push->authorizations, origin) == NULL) {
        write_authorization(push, origin, header);
        int failed = json_object_set_new(push->authorizations, origin, json_string(header));
        KZ_ASSERT(failed == 0); /* It fails only if memory runs out. */
    }
    return json_string_value(json_object_get(push->authorizations, origin));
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

static curl_socket_t open_socket(void *data, curlsocktype purpose, struct curl_sockaddr *address)
{
    const struct kz_push_target *target = data;
    (void)purpose;

    if (!target->is_test && !kz_push_services_is_public(&address->addr)) return CURL_SOCKET_BAD;
    return socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
}

static size_t discard(char *bytes, size_t item_size, size_t size, void *data)
{
    (void)bytes;
    (void)data;
    return item_size * size;
}

/* Returns the time for which the response of EASY asks not to be contacted, or 0. */
static uint32_t retry_after_s(CURL *easy, long status)
{
    curl_off_t pause_s = 0;

    /* Microsoft's service answers 406 to a sender that exceeds its rate. */
    if (status != 406 && status != 429 && status < 500) return 0;
    (void)curl_easy_getinfo(easy, CURLINFO_RETRY_AFTER, &pause_s); /* It also parses dates. */
    if (pause_s <= 0) return status == 429 ? PAUSE_DEFAULT_S : 0;
    return (uint32_t)(pause_s < PAUSE_MAX_S ? pause_s : PAUSE_MAX_S);
}

static struct kz_delivery classify(const struct push_delivery *delivery, CURL *easy, CURLcode code,
                                   long status)
{
    struct kz_delivery report = {.result = KZ_DELIVERY_RETRY,
                                 .retry_after_s = retry_after_s(easy, status)};
    /* Below a wildcard, the subscriber has chosen the host. */
    bool is_bad_host = code == CURLE_COULDNT_RESOLVE_HOST &&
                       !kz_transfers_is_resolver_silent(easy, code) &&
                       delivery->push->services.names[delivery->target.service][0] == '*';

    if (status >= 200 && status < 300) {
        report.result = KZ_DELIVERY_ACCEPTED;
    } else if (status == 404 || status == 410) {
        report.result = KZ_DELIVERY_REJECTED;
    } else if (report.retry_after_s > 0) {
        report.fault = KZ_FAULT_SERVICE;
    } else if (is_bad_host || status == 400 || status == 401 || status == 403) {
        report.fault = KZ_FAULT_RECIPIENT; /* It may have subscribed with another key. */
    }
    return report;
}

/* The reason names only the origin, because the rest of the endpoint identifies a browser. */
static void on_done(void *data, CURL *easy, CURLcode code, long status)
{
    struct push_delivery *delivery = data;
    const char *origin = delivery->target.origin;
    char reason[2 * KZ_PUSH_HOST_SIZE];
    const char *failure = kz_transfers_failure(easy, code);
    long proxy_status = 0;

    (void)curl_easy_getinfo(easy, CURLINFO_HTTP_CONNECTCODE, &proxy_status);
    if (proxy_status >= 300) {
        status = 0;
        (void)snprintf(reason, sizeof reason,
                       "%s: the outbound proxy answered with HTTP status %ld", origin,
                       proxy_status);
    } else if (status >= 200) {
        (void)snprintf(reason, sizeof reason, "%s: HTTP status %ld", origin, status);
    } else {
        (void)snprintf(reason, sizeof reason, "%s%s: %s", origin,
                       delivery->push->proxy[0] == '\0' ? "" : " through the outbound proxy",
                       failure);
    }
    struct kz_delivery report = classify(delivery, easy, code, status);
    curl_easy_cleanup(easy);
    if (report.result != KZ_DELIVERY_ACCEPTED) report.reason = reason;
    if (report.result == KZ_DELIVERY_RETRY)
        kz_logger_write(KZ_LEVEL_WARNING, "push_failed service=%s status=%ld reason=%s", origin,
                        status, failure);
    delivery->sent(delivery->data, &report);
    curl_slist_free_all(delivery->headers);
    free(delivery);
}

static void set_headers(struct push_delivery *delivery, CURL *easy)
{
    const char *authorization = authorization_for(delivery->push, delivery->target.origin);
    char ttl[32];

    (void)snprintf(ttl, sizeof ttl, "TTL: %d", TTL_S);
    const char *const lines[] = {authorization, ttl, "Urgency: high", "Content-Encoding: aes128gcm",
                                 "Content-Type: application/octet-stream"};
    for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++)
        delivery->headers = curl_slist_append(delivery->headers, lines[i]);
    (void)curl_easy_setopt(easy, CURLOPT_HTTPHEADER, delivery->headers);
}

static void post(struct push_delivery *delivery, const char *endpoint)
{
    const struct kz_push *push = delivery->push;
    CURL *easy = curl_easy_init();

    KZ_ASSERT(easy != NULL);
    (void)curl_easy_setopt(easy, CURLOPT_URL, endpoint);
    (void)curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "https");
    kz_transfers_set_proxy(easy, push->proxy);
    (void)curl_easy_setopt(easy, CURLOPT_FOLLOWLOCATION, 0L);
    (void)curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_2TLS);
    /* Prefer to multiplex messages on an existing connection. */
    (void)curl_easy_setopt(easy, CURLOPT_PIPEWAIT, 1L);
    if (push->proxy[0] == '\0')
        (void)curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, open_socket);
    (void)curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, &delivery->target);
    (void)curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, discard);
    (void)curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE, (long)delivery->body_size);
    (void)curl_easy_setopt(easy, CURLOPT_POSTFIELDS, &delivery->body[0]);
    if (delivery->target.is_test)
        (void)curl_easy_setopt(easy, CURLOPT_CAINFO, push->services.test_certificate);
    set_headers(delivery, easy);
    kz_transfers_begin(push->transfers, easy, TIMEOUT_MS, on_done, delivery);
}

static void send_message(void *context, const struct kz_notification_text *message,
                         kz_delivery_callback sent, void *data)
{
    struct kz_push *push = context;
    struct kz_push_target target;
    uint8_t body[KZ_PUSH_TEXT_MAX + KZ_PUSH_EXTRA];

    if (!kz_push_services_find(&push->services, message->to->address, &target)) {
        sent(data, &(struct kz_delivery){.result = KZ_DELIVERY_RETRY,
                                         .fault = KZ_FAULT_RECIPIENT,
                                         .reason = "the service is no longer in push-services"});
        return;
    }
    size_t size = write_body(message, body);
    if (size == 0) {
        sent(data, &(struct kz_delivery){.result = KZ_DELIVERY_REJECTED,
                                         .reason = "the browser's key is invalid"});
        return;
    }
    struct push_delivery *delivery = kz_allocator_system.allocate(NULL, sizeof *delivery + size);
    *delivery = (struct push_delivery){
        .push = push, .target = target, .sent = sent, .data = data, .body_size = size};
    memcpy(delivery->body, body, size);
    post(delivery, message->to->address);
}

static const char *service_of(void *context, const char *endpoint)
{
    const struct kz_push *push = context;
    struct kz_push_target target;

    if (!kz_push_services_find(&push->services, endpoint, &target)) return "";
    return push->services.names[target.service];
}

void kz_push_abort(struct kz_push *push)
{
    if (push != NULL) kz_transfers_abort(push->transfers);
}

/* ---- Creating the channel ---- */

enum kz_status kz_push_create(const struct kz_push_options *options, struct kz_transfers *transfers,
                              struct kz_push **out_push, struct kz_error *error)
{
    struct kz_push *push = kz_allocator_system.allocate(NULL, sizeof *push);
    enum kz_status status =
        kz_push_services_parse(options->services, options->test, &push->services, error);

    push->transfers = transfers;
    push->authorizations = json_object();
    (void)snprintf(push->portal, sizeof push->portal, "%s", options->portal);
    (void)snprintf(push->proxy, sizeof push->proxy, "%s", options->proxy);
    if (status == KZ_OK && options->key != NULL)
        status = kz_push_key_open(options->key, &push->key, error);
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
    json_decref(push->authorizations);
    free(push);
}

struct kz_sender kz_push_sender(struct kz_push *push)
{
    return (struct kz_sender){.send = send_message,
                              .service_of = service_of,
                              .context = push,
                              .in_flight_max = REQUESTS_MAX};
}

const uint8_t *kz_push_public(const struct kz_push *push)
{
    return kz_push_key_public(push->key);
}

bool kz_push_allows(const struct kz_push *push, const char *endpoint)
{
    struct kz_push_target target;

    return kz_push_services_find(&push->services, endpoint, &target);
}
