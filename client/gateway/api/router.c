/* SPDX-License-Identifier: Apache-2.0 */
/* The table of routes, and the steps that precede every handler: readiness checks, caching, load
 * shedding, authentication and parsing of the body. */
#include "client/gateway/api/router.h"

#include "client/gateway/api/call/authentication.h"
#include "client/gateway/api/handlers/family/place_claims.h"
#include "client/gateway/api/handlers/handlers.h"
#include "client/gateway/api/handlers/public/events.h"
#include "client/gateway/api/handlers/public/pages.h"
#include "client/gateway/api/handlers/staff/overview.h"
#include "client/gateway/api/state/read_your_writes.h"
#include "client/gateway/api/state/response_cache.h"
#include "statemachine/base/allocator.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NUMBER_MAX INT64_MAX
#define FRESH_MS   1000 /* The maximum age of a cached response. */
/* The maximum age of a cached response while the gateway is overloaded. */
#define STALE_MS 5000
/* The CPU time per second above which the gateway counts as overloaded and refuses public reads.
 * The remaining time is reserved for families that claim kindergarten places. */
#define READS_MS 700

/* An endpoint. In `path`, # matches a number, * matches the last segment, and + matches the rest of
 * the path. */
struct route {
    enum kz_http_method method;
    const char *path;
    void (*run)(struct kz_call *call);
    /* True if anonymous requests to this endpoint may be answered from the response cache. If the
     * gateway is overloaded and the cache has no response, such a request is refused. */
    bool is_cacheable;
};

/* The endpoints. Unlike most public reads, GET /api/v1/applications/N is not cached, and is served
 * even under overload. It is so cheap that refusing it would save no time. */
static const struct route routes[] = {
    {KZ_HTTP_GET, "/livez", kz_get_livez, false},
    {KZ_HTTP_GET, "/readyz", kz_get_readyz, false},
    {KZ_HTTP_GET, "/metrics", kz_get_metrics, false},
    {KZ_HTTP_GET, "/checkpoint", kz_get_checkpoint, false},
    {KZ_HTTP_GET, "/tile/+", kz_get_tile, false},
    {KZ_HTTP_GET, "/consistency/#/#", kz_get_consistency, false},
    {KZ_HTTP_GET, "/witnessed/checkpoint", kz_get_witnessed_checkpoint, false},
    {KZ_HTTP_GET, "/witnessed/link/#", kz_get_witness_link, false},
    {KZ_HTTP_GET, "/api/v1/witnesses", kz_get_witnesses, true},
    {KZ_HTTP_GET, "/api/v1/openapi.json", kz_get_openapi, false},
    {KZ_HTTP_GET, "/api/v1/config", kz_get_config, false},
    {KZ_HTTP_GET, "/api/v1/sentences", kz_get_sentences, true},
    {KZ_HTTP_GET, "/api/v1/territories", kz_get_territories, true},
    {KZ_HTTP_GET, "/api/v1/territories/search", kz_get_territory_search, true},
    {KZ_HTTP_GET, "/api/v1/territories/#", kz_get_territory, true},
    {KZ_HTTP_GET, "/api/v1/territories/#/kindergartens", kz_get_kindergartens, true},
    {KZ_HTTP_GET, "/api/v1/territories/#/queues", kz_get_queues, true},
    {KZ_HTTP_GET, "/api/v1/territories/#/joining", kz_get_joining, true},
    {KZ_HTTP_GET, "/api/v1/territories/#/demand", kz_get_demand, true},
    {KZ_HTTP_GET, "/api/v1/territories/#/overview", kz_get_overview, false},
    {KZ_HTTP_GET, "/api/v1/territories/#/district/overview", kz_get_district_overview, false},
    {KZ_HTTP_GET, "/api/v1/territories/#/region/overview", kz_get_region_overview, false},
    {KZ_HTTP_GET, "/api/v1/overview", kz_get_country_overview, false},
    {KZ_HTTP_GET, "/api/v1/queues/#/#/*", kz_get_order, true},
    {KZ_HTTP_GET, "/api/v1/bulletins", kz_get_bulletins, true},
    {KZ_HTTP_GET, "/api/v1/applications/#", kz_get_application, false},
    {KZ_HTTP_GET, "/api/v1/applications/#/changes", kz_get_changes, true},
    {KZ_HTTP_GET, "/api/v1/applications/#/forecast", kz_get_forecast, true},
    {KZ_HTTP_GET, "/api/v1/applications/#/proof", kz_get_proof, true},
    {KZ_HTTP_GET, "/api/v1/applications/#/reminder.ics", kz_get_reminder, false},
    {KZ_HTTP_POST, "/api/v1/applications", kz_post_application, false},
    {KZ_HTTP_POST, "/api/v1/applications/find", kz_post_find, false},
    {KZ_HTTP_POST, "/api/v1/applications/search", kz_post_search, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/claim", kz_post_claim, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/decline", kz_post_decline, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/withdraw", kz_post_withdraw, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/ready", kz_post_ready, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/rest", kz_post_rest, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/postpone", kz_post_postpone, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/wish", kz_post_wish, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/reclassify", kz_post_reclassify, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/correct", kz_post_correct, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/reinstate", kz_post_reinstate, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/secret", kz_post_secret, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/twin", kz_post_twin, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/extend", kz_post_extend, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/revoke", kz_post_revoke, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/redate", kz_post_redate, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/attend", kz_post_attend, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/leave", kz_post_leave, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/identify", kz_post_identify, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/compare", kz_post_compare, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/enrol", kz_post_enrol, false},
    {KZ_HTTP_GET, "/api/v1/applications/#/addresses", kz_get_addresses, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/addresses", kz_post_address, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/addresses/erase", kz_post_address_erase, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/addresses/confirm", kz_post_address_confirm, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/addresses/renew", kz_post_address_renew, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/addresses/unsubscribe", kz_post_address_unsubscribe,
     false},
    {KZ_HTTP_GET, "/api/v1/applications/#/addresses/offered", kz_get_addresses_offered, false},
    {KZ_HTTP_GET, "/api/v1/applications/#/addresses/status", kz_get_address_status, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/addresses/remind", kz_post_remind, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/addresses/contact", kz_post_contact, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/addresses/contact/erase", kz_post_contact_erase, false},
    {KZ_HTTP_POST, "/api/v1/applications/#/addresses/look", kz_post_look, false},
    {KZ_HTTP_POST, "/api/v1/territories/#/contacts", kz_post_contact_import, false},
    {KZ_HTTP_GET, "/api/v1/territories/#/contacts/unreached", kz_get_unreached, false},
    {KZ_HTTP_GET, "/api/v1/territories/#/work", kz_get_work_list, false},
    {KZ_HTTP_GET, "/api/v1/actors/#/looks", kz_get_looks, false},
    {KZ_HTTP_POST, "/api/v1/pseudonyms", kz_post_pseudonyms, false},
    {KZ_HTTP_POST, "/api/v1/territories/#/known", kz_post_known, false},
    {KZ_HTTP_GET, "/api/v1/territories/#/applications", kz_get_applications, false},
    {KZ_HTTP_POST, "/api/v1/territories/#/trial", kz_post_trial, false},
    {KZ_HTTP_POST, "/api/v1/policies", kz_post_policy, false},
    {KZ_HTTP_POST, "/api/v1/calendar", kz_post_general_calendar, false},
    {KZ_HTTP_GET, "/api/v1/territories/#/calendar", kz_get_calendar, true},
    {KZ_HTTP_POST, "/api/v1/territories/#/calendar", kz_post_calendar, false},
    {KZ_HTTP_GET, "/api/v1/territories/#/details", kz_get_territory_details, false},
    {KZ_HTTP_GET, "/api/v1/kindergartens/#/details", kz_get_kindergarten_details, false},
    {KZ_HTTP_POST, "/api/v1/details", kz_post_details, false},
    {KZ_HTTP_GET, "/api/v1/territories/#/kindergartens/details", kz_get_stored_kindergartens,
     false},
    {KZ_HTTP_POST, "/api/v1/kindergartens", kz_post_kindergarten, false},
    {KZ_HTTP_GET, "/api/v1/kindergartens/#/closure", kz_get_closure, false},
    {KZ_HTTP_GET, "/api/v1/kindergartens/#", kz_get_own_kindergarten, false},
    {KZ_HTTP_POST, "/api/v1/kindergartens/#/search", kz_post_kindergarten_search, false},
    {KZ_HTTP_POST, "/api/v1/vacancies", kz_post_vacancy, false},
    {KZ_HTTP_POST, "/api/v1/retractions", kz_post_retraction, false},
    {KZ_HTTP_GET, "/api/v1/staff", kz_get_staff, false},
    {KZ_HTTP_GET, "/api/v1/actors", kz_get_actors, false},
    {KZ_HTTP_POST, "/api/v1/actors", kz_post_actor, false},
    {KZ_HTTP_GET, "/api/v1/territories/#/invitations", kz_get_invitations, false},
    {KZ_HTTP_POST, "/api/v1/territories/#/invitations", kz_post_invitations, false},
    {KZ_HTTP_POST, "/api/v1/territories/#/invitations/cancel", kz_post_invitations_cancel, false},
    {KZ_HTTP_POST, "/api/v1/territories/#/invitations/reserve", kz_post_invitations_reserve, false},
    {KZ_HTTP_POST, "/api/v1/invitations/open", kz_post_invitation_open, false},
    {KZ_HTTP_POST, "/api/v1/invitations/use", kz_post_invitation_use, false},
    {KZ_HTTP_GET, "/api/v1/invitations/own", kz_get_own_invitations, false},
    {KZ_HTTP_GET, "/api/v1/requests/*", kz_get_request, false},
    {KZ_HTTP_GET, "/api/v1/cluster", kz_get_cluster, true},
    {KZ_HTTP_GET, "/api/v1/events", kz_get_events, false},
    {KZ_HTTP_POST, "/api/v1/demo/staff", kz_post_demo_staff, false},
    {KZ_HTTP_POST, "/api/v1/demo/clock", kz_post_demo_clock, false},
};

/* Parses a positive decimal number at the start of TEXT. Returns a pointer to the character after
 * it, or NULL if there is no valid number. */
static const char *read_number(const char *text, uint64_t *out)
{
    uint64_t number = 0;
    const char *next = text;

    for (; *next >= '0' && *next <= '9'; next++) {
        if (number > (NUMBER_MAX - 9) / 10) return NULL;
        number = number * 10 + (uint64_t)(*next - '0');
    }
    *out = number;
    return next == text || number == 0 ? NULL : next;
}

/* Returns true if PATH matches PATTERN. The path's parameters are then stored in CALL. */
static bool matches(const char *pattern, const char *path, struct kz_call *call)
{
    unsigned count = 0;

    while (*pattern != '\0') {
        if (*pattern == '#') {
            path = read_number(path, &call->numbers[count++]);
            if (path == NULL) return false;
            pattern++;
        } else if (*pattern == '*' || *pattern == '+') {
            call->texts[count] = path;
            return *path != '\0' && (*pattern == '+' || strchr(path, '/') == NULL);
        } else if (*pattern++ != *path++) {
            return false;
        }
    }
    return *path == '\0';
}

/* Returns the first supported language in the query parameter `lang` if that is present, or else in
 * the header Accept-Language. Returns KZ_LANGUAGE_END if there is none. */
static enum kz_language find_language(const struct kz_http_request *request)
{
    const char *text = kz_http_request_header(request, "Accept-Language");
    char chosen[3];

    if (kz_http_request_field(request, "lang", chosen, sizeof chosen)) text = chosen;
    while (text != NULL && *text != '\0') {
        text += strspn(text, " ,");
        size_t size = strcspn(text, " ,;-");
        for (unsigned i = 0; i < KZ_LANGUAGE_END; i++)
            if (size == 2 && strncasecmp(text, kz_languages[i], 2) == 0) return i;
        text += strcspn(text, ",");
    }
    return KZ_LANGUAGE_END;
}

static struct kz_call *create_call(struct kz_gateway *gateway, struct kz_exchange *exchange)
{
    struct kz_call *call = kz_allocator_system.allocate(NULL, sizeof *call);
    call->gateway = gateway;
    call->exchange = exchange;
    call->request = kz_exchange_request(exchange);
    call->language = find_language(call->request);
    call->has_explicit_language = call->language != KZ_LANGUAGE_END;
    if (!call->has_explicit_language) call->language = KZ_KAZAKH;
    return call;
}

/* Parses the body of a POST request. If it is not a JSON object, sends an error response and
 * returns false. */
static bool read_body(struct kz_call *call)
{
    const struct kz_http_request *request = call->request;
    json_error_t error = {.text = "it is empty"};
    char detail[JSON_ERROR_TEXT_LENGTH + 60];

    /* A mail program unsubscribes with a form that is not JSON (RFC 8058). */
    if (request->method != KZ_HTTP_POST || call->run == kz_post_address_unsubscribe) return true;
    if (request->body_size > 0) {
        call->body = json_loadb(request->body, request->body_size, JSON_REJECT_DUPLICATES, &error);
    }
    if (json_is_object(call->body)) return true;
    (void)snprintf(detail, sizeof detail, "the body is not a JSON object: %s",
                   call->body == NULL ? error.text : "it is another type of JSON value");
    kz_reply_error(call, "invalid", detail);
    return false;
}

static void run_now(void *data, bool is_applied)
{
    struct kz_call *call = data;

    if (!is_applied) {
        kz_reply_error(call, "busy",
                       "the gateway has not yet received the entry named in Kezek-Index");
        return;
    }
    const char *failure = kz_auth_authenticate(call);
    if (failure != NULL) {
        kz_reply_error(call, "unauthorized", failure);
    } else if (read_body(call)) {
        call->run(call);
    }
}

/* Responds with a cached body that is less than AGE_MS old. Returns false if there is none. */
static bool reply_from_cache(struct kz_call *call, uint32_t age_ms)
{
    const struct kz_gateway *gateway = call->gateway;
    const struct kz_cached *cached =
        kz_cache_find(gateway->cache, call->request, call->language, uv_now(gateway->loop), age_ms);

    if (cached != NULL) kz_reply_cached(call, cached);
    return cached != NULL;
}

/* Returns the reason why the gateway cannot serve CALL now, or NULL if it can. After an error has
 * stopped the updates of the gateway's mirror of the ledger, writes are refused. Reads are still
 * served, from the last state that the mirror reached. */
static const char *unavailable_reason(const struct route *route, const struct kz_call *call)
{
    const char *reason = NULL;
    bool is_ready = kz_call_is_mirror_ready(call);

    if (strncmp(route->path, "/api/", 5) != 0) return NULL;
    if (kz_mirror_cluster_mismatch(call->gateway->mirror, NULL) != KZ_OK)
        return "this gateway's mirror differs from the cluster's ledger; see /readyz";
    if (kz_mirror_stopped(call->gateway->mirror, &reason) != KZ_OK)
        return is_ready && route->method == KZ_HTTP_GET ? NULL : reason;
    return is_ready ? NULL : "the gateway has just started and is still reading the ledger";
}

/* Returns the index of the last entry that the client has seen, or 0 if it sent none. */
static uint64_t read_seen(const struct kz_call *call)
{
    const char *seen = kz_http_request_header(call->request, "Kezek-Index");

    if (seen == NULL) seen = kz_http_request_header(call->request, "Last-Event-ID");
    return seen == NULL ? 0 : strtoull(seen, NULL, 10);
}

static void run(const struct route *route, struct kz_call *call)
{
    struct kz_gateway *gateway = call->gateway;
    bool is_anonymous = kz_http_request_header(call->request, "Authorization") == NULL;
    bool is_busy = kz_load_exceeds(&gateway->load, READS_MS);

    const char *reason = unavailable_reason(route, call);
    call->run = route->run;
    if (reason != NULL) {
        bool has_diverged = kz_mirror_cluster_mismatch(gateway->mirror, NULL) != KZ_OK;
        kz_reply_error(call, has_diverged ? "checking" : "busy", reason);
    } else if (route->is_cacheable && is_anonymous) {
        if (reply_from_cache(call, is_busy ? STALE_MS : FRESH_MS)) return;
        if (is_busy) {
            kz_reply_error(call, "busy",
                           "the gateway is overloaded and gives priority to claims; retry later");
        } else {
            run_now(call, true);
        }
    } else {
        /* Wait until the mirror has the last entry that the client has seen, so that the client
         * never gets older data than before. */
        kz_await_seen(gateway, read_seen(call), run_now, call);
    }
}

/* Applies the connection limit to a client behind a trusted proxy. If the client has reached it,
 * responds with `too_many` and returns false. Claims are exempt, so that other users of the same
 * address cannot block a family's claim. ROUTE is NULL for a page. */
static bool admit(const struct route *route, struct kz_call *call)
{
    if ((route != NULL && route->run == kz_post_claim) || kz_exchange_admit(call->exchange))
        return true;
    kz_reply_error(call, "too_many",
                   "too many connections are open from this address; close some, or retry later");
    return false;
}

/* Handles a request that matches no endpoint. It serves a page of the portal, or responds with
 * 404. */
static void serve_page(struct kz_call *call)
{
    const struct kz_http_request *request = call->request;
    bool is_api = strncmp(request->path, "/api/", 5) == 0;

    if (is_api || call->gateway->pages == NULL) {
        kz_reply_error(call, "not_found", "unknown endpoint; see /api/v1/openapi.json");
    } else {
        kz_pages_serve(call);
    }
}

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
        kz_reply_bytes(call, &(struct kz_http_response){.status = 204, .headers = headers});
    } else {
        kz_reply_problem(call, &problem);
    }
}

void kz_router_dispatch(void *gateway, struct kz_exchange *exchange)
{
    struct kz_call *call = create_call(gateway, exchange);
    enum kz_http_method method = call->request->method;
    bool allows_get = false;
    bool allows_post = false;

    if (method == KZ_HTTP_HEAD) method = KZ_HTTP_GET;
    for (size_t i = 0; i < sizeof routes / sizeof routes[0]; i++) {
        if (!matches(routes[i].path, call->request->path, call)) continue;
        allows_get = allows_get || routes[i].method == KZ_HTTP_GET;
        allows_post = allows_post || routes[i].method == KZ_HTTP_POST;
        if (routes[i].method != method) continue;
        if (admit(&routes[i], call)) run(&routes[i], call);
        return;
    }
    if (allows_get || allows_post || method != KZ_HTTP_GET) {
        reply_methods(call, !allows_post ? "GET, HEAD, OPTIONS"
                            : allows_get ? "GET, HEAD, POST, OPTIONS"
                                         : "POST, OPTIONS");
    } else if (admit(NULL, call)) {
        serve_page(call);
    }
}

/* Responds to a request that the HTTP parser refused. No part of the malformed request is used, not
 * even its preferred language. */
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
        {505, "unsupported HTTP version; use HTTP/1.1"},
    };
    struct kz_call *call = kz_allocator_system.allocate(NULL, sizeof *call);
    const char *detail = NULL;

    call->gateway = gateway;
    call->exchange = exchange;
    for (size_t i = 0; i < sizeof details / sizeof details[0]; i++)
        if (details[i].status == status) detail = details[i].detail;
    kz_reply_problem(call,
                     &(struct kz_problem){.code = "invalid", .status = status, .detail = detail});
}
