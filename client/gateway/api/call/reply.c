/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the responses to API calls: JSON bodies, downloads, cached bodies and error responses.
 * call.h declares these functions. */
#include "client/gateway/api/call/call.h"
#include "client/gateway/api/state/response_cache.h"
#include "client/gateway/base/cluster_clock.h"
#include "client/gateway/views/base/date_text.h"
#include "statemachine/base/hex.h"
#include "statemachine/base/xxh3_hash.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define HEADERS_SIZE 512

struct kz_view kz_call_view(const struct kz_call *call)
{
    const struct kz_gateway *gateway = call->gateway;
    const struct kz_machine *machine = kz_mirror_machine(gateway->mirror);

    return (struct kz_view){
        .machine = machine,
        .now = kz_cluster_clock_now(gateway->clock, kz_machine_time(machine)),
        .language = kz_languages[call->language],
        .directory = gateway->directory,
    };
}

bool kz_call_is_mirror_ready(const struct kz_call *call)
{
    struct kz_gateway *gateway = call->gateway;

    gateway->was_current = gateway->was_current || kz_mirror_is_current(gateway->mirror);
    return gateway->was_current && kz_mirror_cluster_mismatch(gateway->mirror, NULL) == KZ_OK;
}

void kz_reply_bytes(struct kz_call *call, const struct kz_http_response *response)
{
    struct kz_exchange *exchange = call->exchange;

    json_decref(call->body);
    free(call);
    kz_exchange_respond(exchange, response);
}

static void reply_json(struct kz_call *call, unsigned status, const char *type, const char *headers,
                       json_t *json)
{
    char *text = json_dumps(json, JSON_COMPACT);
    const struct kz_http_response response = {
        .status = status,
        .type = type,
        .headers = headers,
        .body = text,
        .size = text == NULL ? 0 : strlen(text),
    };
    json_decref(json);
    kz_reply_bytes(call, &response);
    free(text);
}

/* Writes the headers of a private response, which must not be cached. */
static void write_private_headers(const struct kz_call *call, char out[static HEADERS_SIZE])
{
    (void)snprintf(out, HEADERS_SIZE, "Cache-Control: no-store\r\nKezek-Index: %" PRIu64 "\r\n",
                   kz_mirror_applied(call->gateway->mirror));
}

void kz_reply(struct kz_call *call, unsigned status, json_t *json)
{
    char headers[HEADERS_SIZE];

    if (json == NULL) {
        kz_reply_error(call, "not_found", "no resource has this number");
        return;
    }
    write_private_headers(call, headers);
    reply_json(call, status, "application/json", headers, json);
}

void kz_reply_text(struct kz_call *call, char *text, size_t size, bool is_public)
{
    char headers[HEADERS_SIZE];

    if (is_public) {
        kz_reply_cached(call, &(struct kz_cached){.index = kz_mirror_applied(call->gateway->mirror),
                                                  .hash = kz_hash64(text, size, 0),
                                                  .size = size,
                                                  .body = text});
        return;
    }
    write_private_headers(call, headers);
    kz_reply_bytes(call, &(struct kz_http_response){.status = 200,
                                                    .type = "application/json",
                                                    .headers = headers,
                                                    .body = text,
                                                    .size = size});
}

void kz_reply_file(struct kz_call *call, const char *type, const char *name, char *text,
                   size_t size)
{
    char headers[HEADERS_SIZE];

    write_private_headers(call, headers);
    size_t used = strlen(headers);
    (void)snprintf(headers + used, sizeof headers - used,
                   "Content-Disposition: attachment; filename=\"%s\"\r\n", name);
    kz_reply_bytes(
        call, &(struct kz_http_response){
                  .status = 200, .type = type, .headers = headers, .body = text, .size = size});
    free(text);
}

void kz_reply_cached(struct kz_call *call, const struct kz_cached *cached)
{
    char headers[HEADERS_SIZE];
    char tag[24];
    const char *client_tags = kz_http_request_header(call->request, "If-None-Match");

    (void)snprintf(tag, sizeof tag, "\"%016" PRIx64 "\"", cached->hash);
    (void)snprintf(
        headers, sizeof headers,
        "Cache-Control: max-age=1\r\nETag: %s\r\nVary: Accept-Language, Authorization\r\n"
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
    kz_reply_bytes(call, &response);
}

void kz_reply_public(struct kz_call *call, json_t *json)
{
    if (json == NULL) {
        kz_reply_error(call, "not_found", "no resource has this number");
        return;
    }
    char *text = json_dumps(json, JSON_COMPACT);
    json_decref(json);
    kz_reply_public_text(call, text);
}

void kz_reply_public_text(struct kz_call *call, char *text)
{
    struct kz_gateway *gateway = call->gateway;
    const struct kz_cached *cached =
        kz_cache_put(gateway->cache, call->request, call->language, uv_now(gateway->loop),
                     kz_mirror_applied(gateway->mirror), text == NULL ? "" : text);
    free(text);
    kz_reply_cached(call, cached);
}

/* ---- Error responses ---- */

static unsigned status_of(const char *code)
{
    static const struct {
        const char *code;
        unsigned status;
    } table[] = {
        {"invalid", 400},  {"unauthorized", 401}, {"not_allowed", 403}, {"not_found", 404},
        {"changed", 412},  {"conflict", 422},     {"too_many", 429},    {"busy", 503},
        {"checking", 503}, {"unknown", 504},
    };
    for (size_t i = 0; i < sizeof table / sizeof table[0]; i++)
        if (strcmp(table[i].code, code) == 0) return table[i].status;
    return strncmp(code, "unknown_", 8) == 0 ? 404 : 409;
}

/* Returns the default `detail` for the error CODE, or NULL if it has none. */
static const char *detail_of(const char *code)
{
    static const struct {
        const char *code;
        const char *detail;
    } table[] = {
        {"unauthorized", "Authorization: the code does not belong to this application, or the JWS "
                         "was signed for another request or more than 5 minutes ago"},
        {"not_allowed", "this device lacks the required role; /api/v1/staff lists its roles"},
        {"unknown_application", "no application has this number"},
        {"unknown_territory", "no territory has this number; see /api/v1/territories"},
        {"unknown_kindergarten",
         "no kindergarten has this number; see /api/v1/territories/NUMBER/kindergartens"},
        {"conflict", "Idempotency-Key: already used with a different body; generate a new key"},
    };
    for (size_t i = 0; i < sizeof table / sizeof table[0]; i++)
        if (strcmp(table[i].code, code) == 0) return table[i].detail;
    return NULL;
}

/* Writes the title of the error CODE in the client's language. The translations are grouped into
 * sections. The section `answer` has the four errors that families commonly see, and the section
 * `problem` has all others. */
static void write_title(const struct kz_call *call, const char *code, const char *date,
                        const char *hour, char *out, size_t capacity)
{
    static const char *const answers[] = {"not_yet", "no_access", "no_place", "duplicate"};
    const struct kz_placeholder fillings[] = {{"date", date}, {"hour", hour}};
    const char *group = "problem";

    for (size_t i = 0; i < sizeof answers / sizeof answers[0]; i++)
        if (strcmp(answers[i], code) == 0) group = "answer";
    if (strncmp(code, "unknown_", 8) == 0) code = "not_found";
    kz_catalogue_format(call->gateway->catalogues[call->language], group, code, fillings, 2, out,
                        capacity);
}

/* Adds the localized title of PROBLEM to the response body JSON. If PROBLEM has a time, its date
 * and hour appear in the title. They are also added as the fields `date` and `hour`, for pages that
 * build their own text. */
static void add_title(const struct kz_call *call, const struct kz_problem *problem, json_t *json)
{
    const struct kz_view view = kz_call_view(call);
    char title[512];
    char date[KZ_LONG_DATE_SIZE] = "";
    char hour[KZ_HOUR_TEXT_SIZE] = "";
    struct kz_local local;

    if (problem->at != 0 && kz_local_read(&view, problem->territory, &local)) {
        int32_t minutes = 0;
        int32_t day = kz_date_at(problem->at, local.territory.utc_offset_minutes, &minutes);
        kz_hour_format(minutes, hour);
        kz_long_date_text(call->gateway->catalogues[call->language], day, date);
        (void)json_object_set_new(json, "date", kz_json_date(day));
        (void)json_object_set_new(json, "hour", json_string(hour));
    }
    if (problem->title != NULL) {
        (void)snprintf(title, sizeof title, "%s", problem->title);
    } else if (problem->reason != NULL) {
        kz_catalogue_format(call->gateway->catalogues[call->language], "refusal", problem->reason,
                            NULL, 0, title, sizeof title);
        (void)json_object_set_new(json, "reason", json_string(problem->reason));
    } else {
        write_title(call, problem->title_key != NULL ? problem->title_key : problem->code, date,
                    hour, title, sizeof title);
    }
    (void)json_object_set_new(json, "title", json_string(title));
}

void kz_reply_problem(struct kz_call *call, const struct kz_problem *problem)
{
    char headers[HEADERS_SIZE] = "Cache-Control: no-store\r\n";
    char request[2 * KZ_ID_SIZE + 1];
    unsigned status = problem->status != 0 ? problem->status : status_of(problem->code);
    json_t *json = json_pack("{ss si}", "type", problem->code, "status", (int)status);

    add_title(call, problem, json);
    const char *detail = problem->detail != NULL ? problem->detail : detail_of(problem->code);
    if (detail != NULL) (void)json_object_set_new(json, "detail", json_string(detail));
    if (problem->request != NULL) {
        kz_hex_write(problem->request, KZ_ID_SIZE, request);
        (void)json_object_set_new(json, "request", json_string(request));
    }
    if (problem->current_version != NULL)
        (void)json_object_set_new(json, "now", problem->current_version);
    /* The Kezek-Index header gives the index of the mirror's last entry, and a client must never
     * see it decrease. A request that reaches a handler has first waited for the mirror to reach
     * the client's last index, so the header is safe. Any other request has not waited, so its
     * response omits the header. */
    if (call->run != NULL && status < 500) write_private_headers(call, headers);
    size_t size = strlen(headers);
    if (problem->allow != NULL)
        (void)snprintf(headers + size, sizeof headers - size, "Allow: %s\r\n", problem->allow);
    if (problem->retry_ms > 0 || status == 503 || status == 429) {
        (void)snprintf(headers + size, sizeof headers - size, "Retry-After: %" PRIu32 "\r\n",
                       problem->retry_ms / 1000 + 1);
    }
    reply_json(call, status, "application/problem+json", headers, json);
}

void kz_reply_error(struct kz_call *call, const char *code, const char *detail)
{
    const struct kz_problem problem = {.code = code, .detail = detail};
    kz_reply_problem(call, &problem);
}
