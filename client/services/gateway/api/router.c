/* SPDX-License-Identifier: Apache-2.0 */
/* The one path of every request. Each phase either passes the call on and returns true, or takes
 * care of its response and returns false. */
#include "client/services/gateway/api/router.h"

#include "client/common/process/logger.h"
#include "client/services/gateway/api/call/access.h"
#include "client/services/gateway/api/call/authentication.h"
#include "client/services/gateway/api/call/body.h"
#include "client/services/gateway/api/call/budget.h"
#include "client/services/gateway/api/call/unknown_members.h"
#include "client/services/gateway/api/handlers/public/event_query.h"
#include "client/services/gateway/api/handlers/public/pages.h"
#include "client/services/gateway/api/operations/forbidden_commands.h"
#include "client/services/gateway/api/operations/preconditions.h"
#include "client/services/gateway/api/routes.h"
#include "client/services/gateway/api/services/write_probe.h"
#include "client/services/gateway/api/state/read_your_writes.h"
#include "client/services/gateway/api/state/response_cache.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FRESH_MS 1000  /* The maximum age of a cached response. */
#define STALE_MS 5000  /* Its maximum age for a request that had to wait for its turn. */
#define SHED_MS  10000 /* A request that has waited this long for its turn is refused. */
#define PRIORITY_BODY_SIZE_MAX 1024 /* It fits an indented claim with every member of `seen`. */

#define OVERLOADED "the gateway is overloaded and gives priority to claims; retry later"

/* ---- Priorities ---- */

/* Counts a request for its APPLICATION and then for its NETWORK. Returns false if a limit is
 * reached. */
static bool count_family(const struct kz_gateway *gateway, enum kz_limit of_application,
                         uint64_t application, enum kz_limit of_network, const char *network)
{
    uint64_t now_ms = uv_now(gateway->loop);

    return kz_rate_limit_take(gateway->limits, of_application, &application, sizeof application, 1,
                              now_ms) == 0 &&
           kz_rate_limit_take(gateway->limits, of_network, network, strlen(network), 1, now_ms) ==
               0;
}

/* A network weighs as much as the families that have recently presented their codes from it.
 * Anybody can call a claim's route, so only a family's small and infrequent requests keep that
 * class. */
struct kz_request_priority kz_router_classify(void *context, const struct kz_exchange *exchange)
{
    const struct kz_gateway *gateway = context;
    const struct kz_http_request *request = kz_exchange_request(exchange);
    const char *network = kz_exchange_network(exchange);
    const struct kz_route *route = kz_routes_find(request);
    uint64_t number = route == NULL ? 0 : kz_routes_read(route, request).numbers[0];
    bool is_family = kz_auth_has_family_code(gateway, request, number);
    enum kz_request_class declared = route == NULL ? KZ_CLASS_READ : route->request_class;

    if (is_family)
        (void)count_family(gateway, KZ_LIMIT_VISITS_OF_FAMILY, number, KZ_LIMIT_FAMILIES_OF_NETWORK,
                           network);
    bool keeps_class =
        declared != KZ_CLASS_CLAIM || (is_family && request->body_size <= PRIORITY_BODY_SIZE_MAX &&
                                       count_family(gateway, KZ_LIMIT_PRIORITY_CLAIMS, number,
                                                    KZ_LIMIT_PRIORITY_CLAIMS_OF_NETWORK, network));
    uint32_t family_count = kz_rate_limit_used(gateway->limits, KZ_LIMIT_FAMILIES_OF_NETWORK,
                                               network, strlen(network), uv_now(gateway->loop));
    return (struct kz_request_priority){keeps_class ? declared : KZ_CLASS_WRITE,
                                        (uint8_t)(family_count > 0 ? family_count : 1), route};
}

/* ---- The phases ---- */

static bool check_body_size(struct kz_call *call)
{
    char detail[100];

    if (call->request->body_size <= call->route->body.size_max)
        return kz_body_reserve(call, call->request->body_size);
    (void)snprintf(detail, sizeof detail, "the body of this request must not exceed %u bytes",
                   (unsigned)call->route->body.size_max);
    kz_reply_problem(call,
                     &(struct kz_problem){.code = "invalid", .status = 413, .detail = detail});
    return false;
}

/* Returns the reason why the gateway cannot serve CALL now, or NULL if it can. After an error has
 * stopped the updates of the gateway's mirror of the ledger, writes are refused. Reads are still
 * served, from the last state that the mirror reached. */
static const char *unavailable_reason(const struct kz_call *call)
{
    const char *reason = NULL;
    bool is_ready = kz_call_is_mirror_ready(call);

    if (strncmp(call->route->path, "/api/", 5) != 0) return NULL;
    if (kz_mirror_cluster_mismatch(call->gateway->mirror, NULL) != KZ_OK)
        return "this gateway's mirror differs from the cluster's ledger; see /readyz";
    if (kz_mirror_stopped(call->gateway->mirror, &reason) != KZ_OK)
        return is_ready && call->route->method == KZ_HTTP_GET ? NULL : reason;
    return is_ready ? NULL : "the gateway has not read the ledger yet; if this lasts, see /readyz";
}

static bool check_mirror(struct kz_call *call)
{
    const char *reason = unavailable_reason(call);

    if (reason == NULL) return true;
    bool has_diverged = kz_mirror_cluster_mismatch(call->gateway->mirror, NULL) != KZ_OK;
    kz_reply_error(call, has_diverged ? "checking" : "busy", reason);
    return false;
}

static bool check_delay(struct kz_call *call)
{
    if (kz_exchange_turn_of(call->exchange).waited_ms < SHED_MS) return true;
    kz_reply_error(call, "busy", OVERLOADED);
    return false;
}

/* Returns the index of the last entry that the client has seen, or 0 if older data will do. */
static uint64_t read_seen(const struct kz_call *call)
{
    const char *seen = kz_http_request_header(call->request, "Kezek-Index");

    if (call->route->caching == KZ_CACHING_SHARED &&
        kz_http_request_header(call->request, "Authorization") == NULL)
        return 0;
    uint64_t index = seen == NULL ? 0 : strtoull(seen, NULL, 10);
    uint64_t resumed =
        call->route->request_class == KZ_CLASS_STREAM ? kz_event_query_last_seen(call->request) : 0;
    return index > resumed ? index : resumed;
}

/* A revoked gateway serves only reads from its last state, and not to a proxy with another portal.
 */
static bool check_own_key(struct kz_call *call)
{
    if (!kz_write_probe_is_revoked(call->gateway->write_probe) ||
        strncmp(call->route->path, "/api/", 5) != 0)
        return true;
    if (call->route->method == KZ_HTTP_GET && call->route->request_class != KZ_CLASS_STREAM &&
        kz_http_request_header(call->request, "Kezek-Has-Fallback") == NULL &&
        read_seen(call) <= kz_mirror_applied(call->gateway->mirror))
        return true;
    kz_reply_lost_rights(call);
    return false;
}

/* The request joins the queue again, because many waits can end in one step of the event loop. */
static void on_caught_up(void *call, bool is_applied)
{
    if (is_applied) {
        kz_exchange_requeue(kz_call_end(call));
    } else {
        kz_reply_error(call, "busy",
                       "the gateway has not yet received an entry that the client has seen");
    }
}

/* Waits until the mirror has what the client has seen, so that the client never gets older data. A
 * claim would lose its place in the order of arrival, so it waits only if its code is unknown. */
static bool catch_up(struct kz_call *call)
{
    const struct kz_exchange_turn turn = kz_exchange_turn_of(call->exchange);
    uint64_t seen = read_seen(call);

    call->is_caught_up = turn.was_requeued || seen <= kz_mirror_applied(call->gateway->mirror);
    if (call->is_caught_up) return true;
    if (call->route->request_class == KZ_CLASS_CLAIM &&
        kz_auth_has_family_code(call->gateway, call->request, call->numbers[0]))
        return true;
    if (kz_budget_reserve(call, KZ_LIMIT_MIRROR_WAITS, kz_budget_sender(call), 1))
        kz_await_seen(call->gateway, seen, on_caught_up, call);
    return false;
}

static bool authenticate(struct kz_call *call)
{
    const char *failure = kz_auth_authenticate(call);

    if (failure != NULL)
        kz_reply_error(call, failure == kz_auth_wrong_clock ? "busy" : "unauthorized", failure);
    return failure == NULL;
}

static bool authorize(struct kz_call *call)
{
    char detail[KZ_ACCESS_DETAIL_SIZE];
    const struct kz_problem refusal = kz_access_check(call, detail);

    if (refusal.code != NULL) {
        if (strcmp(refusal.code, "not_allowed") != 0 || !kz_forbidden_command_record(call))
            kz_reply_problem(call, &refusal);
        return false;
    }
    call->authorized_index = kz_mirror_applied(call->gateway->mirror);
    return true;
}

/* A stranger's body is parsed only if it may hold the credentials, as a signed record does. */
static bool authorize_and_read_body(struct kz_call *call)
{
    if (call->route->body.entry_type != 0) return kz_body_read(call) && authorize(call);
    return authorize(call) && kz_body_read(call);
}

static bool try_cache(struct kz_call *call)
{
    const struct kz_gateway *gateway = call->gateway;
    bool is_delayed = kz_exchange_turn_of(call->exchange).waited_ms >= KZ_HTTP_DELAYED_MS;

    if (call->route->caching != KZ_CACHING_SHARED || call->principal.is_family ||
        call->principal.is_staff)
        return true;
    const struct kz_cached *cached =
        kz_cache_find(gateway->cache, call->request, call->language, uv_now(gateway->loop),
                      is_delayed ? STALE_MS : FRESH_MS);
    if (cached == NULL || cached->index < read_seen(call)) return true;
    kz_reply_cached(call, cached);
    return false;
}

static bool admit_stream(struct kz_call *call)
{
    if (call->route->request_class != KZ_CLASS_STREAM) return true;
    switch (kz_exchange_admit_stream(call->exchange)) {
    case KZ_STREAM_ADMITTED: return true;
    case KZ_STREAM_ADDRESS_FULL:
        kz_reply_error(call, "too_many",
                       "too many event streams are open from this address; poll every 10 to 20 "
                       "seconds instead");
        break;
    case KZ_STREAM_FULL:
        kz_logger_write_untrusted("stream_refused address=%s reason=all event streams are in use",
                                  kz_exchange_address(call->exchange));
        kz_reply_error(call, "busy",
                       "too many event streams are open; poll every 10 to 20 seconds instead");
        break;
    case KZ_STREAM_STOPPING:
        kz_reply_error(call, "busy", "the gateway is stopping; connect again");
        break;
    }
    return false;
}

static void run_route(struct kz_call *call)
{
    static bool (*const phases[])(struct kz_call *) = {
        check_body_size,         /* 413, 503 */
        check_own_key,           /* 503 */
        check_mirror,            /* 503 */
        check_delay,             /* 503 */
        catch_up,                /* 503 */
        authenticate,            /* 401 */
        authorize_and_read_body, /* 400, 401, 403, 404 */
        kz_unknown_members_find, /* No response. */
        try_cache,               /* 200, 304 */
        kz_budget_reserve_route, /* 429 */
        kz_preconditions_check,  /* 409, 412 */
        admit_stream,            /* 429, 503 */
    };

    for (size_t i = 0; i < sizeof phases / sizeof phases[0]; i++)
        if (!phases[i](call)) return;
    call->route->run(call);
}

static void set_route(struct kz_call *call, const struct kz_route_match *match)
{
    call->route = match->route;
    memcpy(call->numbers, match->numbers, sizeof call->numbers);
    memcpy(call->texts, match->texts, sizeof call->texts);
}

/* A part of a batch passes all phases, and gets no right from its batch. */
static void dispatch_part(struct kz_call *part)
{
    const struct kz_route_match match =
        kz_routes_read(kz_routes_find(part->request), part->request);

    if (match.route == NULL || match.route->body.entry_type == 0) {
        kz_reply_error(part, "invalid", "path: must be an endpoint that takes a signed record");
        return;
    }
    set_route(part, &match);
    run_route(part);
}

/* ---- Requests without a route ---- */

/* Responds with the METHODS that the path supports. The status is 204 for OPTIONS, which browsers
 * send as a CORS preflight, and 405 for any other method. */
static void reply_methods(struct kz_call *call, const char *methods)
{
    char headers[60];
    const struct kz_problem problem = {
        .code = "invalid",
        .status = 405,
        .detail = "this path does not support this method; see /api/v1/openapi.json",
        .allow = methods,
    };

    if (call->request->method == KZ_HTTP_OPTIONS) {
        (void)snprintf(headers, sizeof headers, "Allow: %s\r\n", methods);
        kz_reply_unrouted(call, &(struct kz_http_response){.status = 204, .headers = headers});
    } else {
        kz_reply_problem(call, &problem);
    }
}

/* ---- The callbacks of the server ---- */

/* Returns the first supported language in TEXT, or KZ_LANGUAGE_END if there is none or TEXT is
 * NULL. */
static enum kz_language find_language(const char *text)
{
    while (text != NULL && *text != '\0') {
        text += strspn(text, " ,");
        size_t size = strcspn(text, " ,;-");
        for (unsigned i = 0; i < KZ_LANGUAGE_END; i++)
            if (size == 2 && strncasecmp(text, kz_languages[i], 2) == 0) return i;
        text += strcspn(text, ",");
    }
    return KZ_LANGUAGE_END;
}

/* The query parameter `lang` takes precedence over the header Accept-Language. */
static void set_language(struct kz_call *call)
{
    char chosen[KZ_HTTP_HEAD_SIZE_MAX];
    bool is_chosen = kz_http_request_field(call->request, "lang", chosen, sizeof chosen);

    call->language = find_language(is_chosen ? chosen : NULL);
    if (call->language == KZ_LANGUAGE_END)
        call->language = find_language(kz_http_request_header(call->request, "Accept-Language"));
    call->has_explicit_language = call->language != KZ_LANGUAGE_END;
    if (!call->has_explicit_language) call->language = KZ_KAZAKH;
}

void kz_router_dispatch(void *gateway, struct kz_exchange *exchange)
{
    struct kz_call *call = kz_call_create(gateway, exchange);
    const struct kz_route_match match =
        kz_routes_read(kz_exchange_turn_of(exchange).route, call->request);
    enum kz_http_method method = call->request->method;
    bool is_read = method == KZ_HTTP_GET || method == KZ_HTTP_HEAD;
    bool is_api = strncmp(call->request->path, "/api/", 5) == 0;
    /* A failed preflight would hide the 404 from a web page. */
    bool is_preflight =
        method == KZ_HTTP_OPTIONS && kz_http_request_header(call->request, "Origin") != NULL;
    const char *attempt = kz_http_request_header(call->request, "Kezek-Has-Fallback");

    set_language(call);
    set_route(call, &match);
    call->dispatch_part = dispatch_part;
    if (attempt != NULL && strcmp(attempt, "first") == 0 &&
        kz_mirror_outdated_ms(call->gateway->mirror) > 0) {
        kz_reply_error(call, "busy", KZ_OUTDATED);
    } else if (match.route != NULL) {
        run_route(call);
    } else if (match.allows_post) {
        reply_methods(call, match.allows_get ? "GET, HEAD, POST, OPTIONS" : "POST, OPTIONS");
    } else if (match.allows_get || is_preflight || (!is_api && !is_read)) {
        reply_methods(call, "GET, HEAD, OPTIONS");
    } else if (is_api || call->gateway->pages == NULL) {
        kz_reply_error(call, "not_found", "unknown endpoint; see /api/v1/openapi.json");
    } else {
        kz_pages_serve(call, kz_exchange_turn_of(exchange).waited_ms >= SHED_MS);
    }
}

/* No part of a malformed request is used, not even its preferred language. */
void kz_router_refuse(void *gateway, struct kz_exchange *exchange, unsigned status)
{
    static const struct {
        unsigned status;
        const char *detail;
    } details[] = {
        {400, "malformed HTTP/1.1 request (RFC 9112): it must have one Host header, and its lines "
              "must end with CR LF"},
        {411, "a POST request must have a Content-Length or use chunked encoding"},
        {413, "the body must not exceed 65536 bytes"},
        {431, "the request line and headers must not exceed 8192 bytes or 64 headers"},
        {503, OVERLOADED},
        {505, "unsupported HTTP version; use HTTP/1.1"},
    };
    struct kz_call *call = kz_call_create(gateway, exchange);
    const char *detail = NULL;

    if (status == 503) set_language(call);
    for (size_t i = 0; i < sizeof details / sizeof details[0]; i++)
        if (details[i].status == status) detail = details[i].detail;
    kz_reply_problem(call, &(struct kz_problem){.code = status == 503 ? "busy" : "invalid",
                                                .status = status,
                                                .detail = detail});
}
