/* SPDX-License-Identifier: Apache-2.0 */
/* Sends the responses to calls, with the headers that govern their caching. */
#include "client/services/gateway/api/call/reply.h"

#include "client/services/gateway/api/call/access.h"
#include "client/services/gateway/api/call/problem.h"
#include "client/services/gateway/api/services/write_probe.h"
#include "client/services/gateway/api/state/response_cache.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define HEADERS_SIZE 512

static const char *const cache_controls[] = {
    [KZ_CACHING_NEVER] = "no-store",
    [KZ_CACHING_SHARED] = "max-age=1",
    [KZ_CACHING_SECOND] = "max-age=1",
    [KZ_CACHING_HOUR] = "max-age=3600",
    [KZ_CACHING_FOREVER] = "max-age=31536000, immutable",
};

static enum kz_route_caching caching_of(const struct kz_call *call, unsigned status)
{
    bool is_public = status == 200 && !call->principal.is_family && !call->principal.is_staff;
    return is_public ? call->route->caching : KZ_CACHING_NEVER;
}

/* Returns true if the response needs Kezek-As-Of. One that may be reused for long does not depend
 * on the ledger's present state, and a cache would repeat the header after the outage. */
static bool is_outdated(const struct kz_call *call, unsigned status)
{
    const struct kz_route *route = status == 200 ? call->route : NULL;
    bool is_lasting = route != NULL &&
                      (route->caching == KZ_CACHING_HOUR || route->caching == KZ_CACHING_FOREVER);
    return !is_lasting && kz_mirror_outdated_ms(call->gateway->mirror) > 0;
}

/* Writes the headers that say how current a response is, and returns their length. A client must
 * never see Kezek-Index decrease, so only a call that has waited for the mirror reports it. */
static size_t write_headers(const struct kz_call *call, unsigned status,
                            enum kz_route_caching caching, char out[static HEADERS_SIZE])
{
    int size = snprintf(out, HEADERS_SIZE, "Cache-Control: %s\r\n", cache_controls[caching]);

    if (caching == KZ_CACHING_NEVER && call->is_caught_up && status < 500)
        size += snprintf(out + size, HEADERS_SIZE - (size_t)size, "Kezek-Index: %" PRIu64 "\r\n",
                         kz_mirror_applied(call->gateway->mirror));
    if (is_outdated(call, status)) {
        const struct kz_view view = kz_call_view(call);
        struct kz_local first = {.date = 0};
        char time[KZ_INSTANT_SIZE];

        (void)kz_machine_territory_at(view.machine, 1, &first.territory, &first.policy);
        size += snprintf(out + size, HEADERS_SIZE - (size_t)size, "Kezek-As-Of: %s\r\n",
                         kz_instant_write(view.as_of, first.territory.utc_offset_minutes, time));
    }
    return (size_t)size;
}

/* Returns JSON as allocated text, and releases it. */
static char *serialize(json_t *json)
{
    char *text = json_dumps(json, JSON_COMPACT);

    KZ_ASSERT(text != NULL);
    json_decref(json);
    return text;
}

static void deliver(struct kz_call *call, const struct kz_http_response *response)
{
    struct kz_exchange *exchange = kz_call_end(call);
    struct kz_http_response sent = *response;
    char *text = NULL;

    /* The member is inserted as text, because a response can be too large to parse again. */
    if (json_array_size(call->unknown_members) > 0 && sent.size >= 2 && sent.body[0] == '{') {
        char *names = serialize(json_incref(call->unknown_members));
        int size = asprintf(&text, "{\"unknown_members\":%s%s%.*s", names, sent.size > 2 ? "," : "",
                            (int)sent.size - 1, sent.body + 1);
        KZ_ASSERT(size > 0);
        sent.body = text;
        sent.size = (size_t)size;
        free(names);
    }
    if (call->part.on_response != NULL) {
        call->part.on_response(call->part.data, &sent);
    } else {
        kz_exchange_respond(exchange, &sent);
    }
    free(text);
}

/* ---- Errors ---- */

static void send_problem(struct kz_call *call, const struct kz_problem *problem)
{
    char headers[HEADERS_SIZE];
    unsigned status = kz_problem_status(problem);
    size_t size = write_headers(call, status, KZ_CACHING_NEVER, headers);
    char *text = serialize(kz_problem_to_json(call, problem));
    const struct kz_http_response response = {status, "application/problem+json", headers, text,
                                              strlen(text)};

    if (problem->allow != NULL) {
        (void)snprintf(headers + size, sizeof headers - size, "Allow: %s\r\n", problem->allow);
    } else if (status == 401) {
        (void)snprintf(headers + size, sizeof headers - size,
                       "WWW-Authenticate: Receipt, Staff\r\n");
    } else if (problem->retry_ms > 0 || status == 503 || status == 429) {
        (void)snprintf(headers + size, sizeof headers - size, "Retry-After: %" PRIu32 "\r\n",
                       problem->retry_ms / 1000 + 1);
    }
    deliver(call, &response);
    free(text);
}

void kz_reply_lost_rights(struct kz_call *call)
{
    const struct kz_problem problem = {
        .code = "busy",
        .title_key = call->request->method == KZ_HTTP_POST ? "no_changes" : NULL,
        .detail = "this gateway's own key is revoked, or lacks the role portal in this territory; "
                  "use another portal, or ask an administrator to restore the role",
    };
    send_problem(call, &problem);
}

/* If the caller has lost its right since the router checked it, refuses CALL and returns true. */
static bool refuse_if_revoked(struct kz_call *call)
{
    const struct kz_entry *entry = call->command == NULL ? NULL : &call->command->entry;
    char detail[KZ_ACCESS_DETAIL_SIZE];

    if (call->authorized_index == 0 ||
        call->authorized_index == kz_mirror_applied(call->gateway->mirror))
        return false;
    /* An administrator who hands over its own actor gets back only what it has signed. */
    if (entry != NULL && entry->type == KZ_ACTOR && entry->actor_entry.number == entry->actor)
        return false;
    const struct kz_problem refusal = kz_access_check(call, detail);
    if (refusal.code != NULL) send_problem(call, &refusal);
    return refusal.code != NULL;
}

/* Returns true if PROBLEM denies something that may be newer than an outdated mirror. */
static bool may_be_newer(const struct kz_call *call, const struct kz_problem *problem)
{
    const struct kz_mirror *mirror = call->gateway->mirror;
    const struct kz_route *route = call->route;
    unsigned status = kz_problem_status(problem);

    if (route == NULL || kz_mirror_outdated_ms(mirror) == 0) return false;
    if (route->scope == KZ_SCOPE_APPLICATION && call->numbers[0] > kz_mirror_applied(mirror))
        return status == 401 || status == 404;
    if (strcmp(problem->code, "not_found") == 0) /* It can also mean an absent feature. */
        return (strpbrk(route->path, "#*+") != NULL && route->budget != KZ_BUDGET_NOTIFIER) ||
               strstr(call->request->query, "territory=") != NULL;
    return status == 404 && route->scope != KZ_SCOPE_APPLICATION;
}

void kz_reply_problem(struct kz_call *call, const struct kz_problem *problem)
{
    /* A mirror that receives no entries cannot tell what exists, or who has which right. */
    if (call->route != NULL && kz_problem_status(problem) > 400 &&
        kz_write_probe_is_revoked(call->gateway->write_probe)) {
        json_decref(problem->current_version);
        kz_reply_lost_rights(call);
    } else if (may_be_newer(call, problem)) {
        send_problem(call, &(struct kz_problem){.code = "busy", .detail = KZ_OUTDATED});
    } else if (refuse_if_revoked(call)) {
        json_decref(problem->current_version);
    } else {
        send_problem(call, problem);
    }
}

void kz_reply_error(struct kz_call *call, const char *code, const char *detail)
{
    const struct kz_problem problem = {.code = code, .detail = detail};
    kz_reply_problem(call, &problem);
}

/* ---- Bodies ---- */

static void send_response(struct kz_call *call, const struct kz_http_response *response)
{
    if (!refuse_if_revoked(call)) deliver(call, response);
}

void kz_reply_unrouted(struct kz_call *call, const struct kz_http_response *response)
{
    KZ_ASSERT(call->route == NULL);
    send_response(call, response);
}

void kz_reply_bytes(struct kz_call *call, unsigned status, const char *type, const void *bytes,
                    size_t size)
{
    char headers[HEADERS_SIZE];

    (void)write_headers(call, status, caching_of(call, status), headers);
    send_response(call, &(struct kz_http_response){status, type, headers, bytes, size});
}

void kz_reply_redirect(struct kz_call *call, const char *path)
{
    char headers[HEADERS_SIZE];
    size_t used = write_headers(call, 302, KZ_CACHING_NEVER, headers);
    int size = snprintf(headers + used, sizeof headers - used, "Location: %s\r\n", path);

    KZ_ASSERT(used + (size_t)size < sizeof headers);
    send_response(call, &(struct kz_http_response){.status = 302, .headers = headers});
}

void kz_reply_file(struct kz_call *call, const char *type, const char *name, char *text,
                   size_t size)
{
    char headers[HEADERS_SIZE];
    size_t used = write_headers(call, 200, KZ_CACHING_NEVER, headers);

    (void)snprintf(headers + used, sizeof headers - used,
                   "Content-Disposition: attachment; filename=\"%s\"\r\n", name);
    send_response(call, &(struct kz_http_response){200, type, headers, text, size});
    free(text);
}

void kz_reply_cached(struct kz_call *call, const struct kz_cached *cached)
{
    char headers[HEADERS_SIZE];
    size_t used = write_headers(call, 200, caching_of(call, 200), headers);
    char tag[24];
    const char *client_tags = kz_http_request_header(call->request, "If-None-Match");

    /* A 304 cannot remove Kezek-As-Of from a stored response, so the tag must change. */
    (void)snprintf(tag, sizeof tag, "\"%016" PRIx64 "\"", cached->hash + is_outdated(call, 200));
    (void)snprintf(headers + used, sizeof headers - used,
                   "ETag: %s\r\nVary: Accept, Accept-Language, Authorization\r\n"
                   "Kezek-Index: %" PRIu64 "\r\n",
                   tag, cached->index);
    /* Search for a substring, because a proxy may turn the ETag into a weak one by prefixing W/. */
    bool is_unmodified = client_tags != NULL && strstr(client_tags, tag) != NULL;
    const struct kz_http_response response = {
        .status = is_unmodified ? 304 : 200,
        .type = "application/json",
        .headers = headers,
        .body = cached->body,
        .size = is_unmodified ? 0 : cached->size,
    };
    send_response(call, &response);
}

void kz_reply_text(struct kz_call *call, char *text, size_t size)
{
    const struct kz_gateway *gateway = call->gateway;
    enum kz_route_caching caching = caching_of(call, 200);
    uint64_t index = kz_mirror_applied(gateway->mirror);

    if (caching == KZ_CACHING_NEVER) {
        kz_reply_bytes(call, 200, "application/json", text, size);
    } else if (caching == KZ_CACHING_SHARED) {
        kz_reply_cached(call, kz_cache_put(gateway->cache, call->request, call->language,
                                           uv_now(gateway->loop), index, text));
    } else {
        kz_reply_cached(call, &(struct kz_cached){index, kz_hash64(text, size, 0), size, text});
    }
}

void kz_reply(struct kz_call *call, unsigned status, json_t *json)
{
    if (json == NULL) {
        kz_reply_error(call, "not_found", "no resource has this number");
        return;
    }
    char *text = serialize(json);
    if (status == 200) {
        kz_reply_text(call, text, strlen(text));
    } else {
        kz_reply_bytes(call, status, "application/json", text, strlen(text));
    }
    free(text);
}

void kz_reply_stream(struct kz_call *call, const struct kz_stream_callbacks *callbacks)
{
    char headers[HEADERS_SIZE];
    size_t used = write_headers(call, 200, KZ_CACHING_NEVER, headers);
    const struct kz_http_response head = {200, "text/event-stream", headers, NULL, 0};

    (void)snprintf(headers + used, sizeof headers - used, "X-Accel-Buffering: no\r\n");
    kz_exchange_stream(kz_call_end(call), &head, callbacks);
}
