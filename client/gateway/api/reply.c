/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/api/call.h"
#include "client/gateway/api/cluster_clock.h"
#include "client/gateway/api/response_cache.h"
#include "client/gateway/views/date_text.h"
#include "statemachine/base/checksum.h"
#include "statemachine/base/hex.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define HEADERS_SIZE 512

const char *const kz_languages[KZ_LANGUAGE_END] = {"kk", "ru", "en"};

struct kz_view kz_call_view(const struct kz_call *call)
{
    const struct kz_gateway *gateway = call->gateway;
    const struct kz_machine *machine = kz_mirror_machine(gateway->follower);

    return (struct kz_view){
        .machine = machine,
        .now = kz_cluster_clock_now(gateway->clock, kz_machine_time(machine)),
        .language = kz_languages[call->language],
        .contacts = gateway->contacts,
    };
}

bool kz_call_is_informed(const struct kz_call *call)
{
    struct kz_gateway *gateway = call->gateway;

    gateway->has_begun = gateway->has_begun || kz_mirror_is_current(gateway->follower);
    return gateway->has_begun && kz_mirror_apart(gateway->follower, NULL) == KZ_OK;
}

void kz_reply_bytes(struct kz_call *call, const struct kz_http_answer *answer)
{
    struct kz_exchange *exchange = call->exchange;

    json_decref(call->body);
    free(call);
    kz_exchange_answer(exchange, answer);
}

static void reply_json(struct kz_call *call, unsigned status, const char *type, const char *headers,
                       json_t *json)
{
    char *text = json_dumps(json, JSON_COMPACT);
    const struct kz_http_answer answer = {
        .status = status,
        .type = type,
        .headers = headers,
        .body = text,
        .size = text == NULL ? 0 : strlen(text),
    };
    json_decref(json);
    kz_reply_bytes(call, &answer);
    free(text);
}

/* Writes the headers of what is not for everybody. */
static void write_own_headers(const struct kz_call *call, char out[static HEADERS_SIZE])
{
    (void)snprintf(out, HEADERS_SIZE, "Cache-Control: no-store\r\nKezek-Index: %" PRIu64 "\r\n",
                   kz_mirror_applied(call->gateway->follower));
}

void kz_reply(struct kz_call *call, unsigned status, json_t *json)
{
    char headers[HEADERS_SIZE];

    if (json == NULL) {
        kz_reply_word(call, "not_found", "there is nothing with this number");
        return;
    }
    write_own_headers(call, headers);
    reply_json(call, status, "application/json", headers, json);
}

void kz_reply_text(struct kz_call *call, char *text, size_t size, bool is_public)
{
    char headers[HEADERS_SIZE];

    if (is_public) {
        kz_reply_cached(call,
                        &(struct kz_cached){.index = kz_mirror_applied(call->gateway->follower),
                                            .hash = kz_hash64(text, size, 0),
                                            .size = size,
                                            .body = text});
        return;
    }
    write_own_headers(call, headers);
    kz_reply_bytes(call, &(struct kz_http_answer){.status = 200,
                                                  .type = "application/json",
                                                  .headers = headers,
                                                  .body = text,
                                                  .size = size});
}

void kz_reply_file(struct kz_call *call, const char *type, const char *name, char *text,
                   size_t size)
{
    char headers[HEADERS_SIZE];

    write_own_headers(call, headers);
    size_t used = strlen(headers);
    (void)snprintf(headers + used, sizeof headers - used,
                   "Content-Disposition: attachment; filename=\"%s\"\r\n", name);
    kz_reply_bytes(
        call, &(struct kz_http_answer){
                  .status = 200, .type = type, .headers = headers, .body = text, .size = size});
    free(text);
}

void kz_reply_cached(struct kz_call *call, const struct kz_cached *cached)
{
    char headers[HEADERS_SIZE];
    char tag[24];
    const char *known = kz_http_request_header(call->request, "If-None-Match");

    (void)snprintf(tag, sizeof tag, "\"%016" PRIx64 "\"", cached->hash);
    (void)snprintf(
        headers, sizeof headers,
        "Cache-Control: max-age=1\r\nETag: %s\r\nVary: Accept-Language, Authorization\r\n"
        "Kezek-Index: %" PRIu64 "\r\n",
        tag, cached->index);
    bool is_known = known != NULL && strstr(known, tag) != NULL; /* a proxy adds W/ */
    const struct kz_http_answer answer = {
        .status = is_known ? 304 : 200,
        .type = "application/json",
        .headers = headers,
        .body = cached->body,
        .size = is_known ? 0 : cached->size,
    };
    kz_reply_bytes(call, &answer);
}

void kz_reply_public(struct kz_call *call, json_t *json)
{
    struct kz_gateway *gateway = call->gateway;

    if (json == NULL) {
        kz_reply_word(call, "not_found", "there is nothing with this number");
        return;
    }
    char *text = json_dumps(json, JSON_COMPACT);
    json_decref(json);
    const struct kz_cached *cached =
        kz_cache_put(gateway->cache, call->request, call->language, uv_now(gateway->loop),
                     kz_mirror_applied(gateway->follower), text == NULL ? "" : text);
    free(text);
    kz_reply_cached(call, cached);
}

/* ---- Problems ---- */

static unsigned status_of(const char *word)
{
    static const struct {
        const char *word;
        unsigned status;
    } table[] = {
        {"invalid", 400},  {"unauthorized", 401}, {"not_allowed", 403}, {"not_found", 404},
        {"changed", 412},  {"conflict", 422},     {"too_many", 429},    {"busy", 503},
        {"checking", 503}, {"unknown", 504},
    };
    for (size_t i = 0; i < sizeof table / sizeof table[0]; i++)
        if (strcmp(table[i].word, word) == 0) return table[i].status;
    return strncmp(word, "unknown_", 8) == 0 ? 404 : 409;
}

/* Returns: for developers, what to do about WORD when the call did not say it. */
static const char *detail_of(const char *word)
{
    static const struct {
        const char *word;
        const char *detail;
    } table[] = {
        {"unauthorized",
         "Authorization: the code is not this application's, or the line was signed "
         "for another request, or more than 5 minutes ago"},
        {"not_allowed", "/api/v1/staff says what this device may do"},
        {"unknown_application", "no application has this number"},
        {"unknown_territory", "/api/v1/territories has all numbers"},
        {"unknown_kindergarten", "/api/v1/territories/NUMBER/kindergartens has all numbers"},
        {"conflict", "Idempotency-Key: it was used for another body; draw a new one"},
    };
    for (size_t i = 0; i < sizeof table / sizeof table[0]; i++)
        if (strcmp(table[i].word, word) == 0) return table[i].detail;
    return NULL;
}

/* Writes the sentence for WORD: the family's answers have a group of their own. */
static void say(const struct kz_call *call, const char *word, const char *date, const char *hour,
                char *out, size_t capacity)
{
    static const char *const answers[] = {"not_yet", "no_access", "no_place", "duplicate"};
    const struct kz_filling fillings[] = {{"date", date}, {"hour", hour}};
    const char *group = "problem";

    for (size_t i = 0; i < sizeof answers / sizeof answers[0]; i++)
        if (strcmp(answers[i], word) == 0) group = "answer";
    if (strncmp(word, "unknown_", 8) == 0) word = "not_found";
    kz_catalogue_say(call->gateway->catalogues[call->language], group, word, fillings, 2, out,
                     capacity);
}

/* Adds the sentence, and the time in it for pages that say it again. */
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
    say(call, problem->said != NULL ? problem->said : problem->word, date, hour, title,
        sizeof title);
    (void)json_object_set_new(json, "title", json_string(title));
}

void kz_reply_problem(struct kz_call *call, const struct kz_problem *problem)
{
    char headers[HEADERS_SIZE] = "Cache-Control: no-store\r\n";
    char request[2 * KZ_ID_SIZE + 1];
    unsigned status = problem->status != 0 ? problem->status : status_of(problem->word);
    json_t *json = json_pack("{ss si}", "type", problem->word, "status", (int)status);

    add_title(call, problem, json);
    const char *detail = problem->detail != NULL ? problem->detail : detail_of(problem->word);
    if (detail != NULL) (void)json_object_set_new(json, "detail", json_string(detail));
    if (problem->request != NULL) {
        kz_hex_write(problem->request, KZ_ID_SIZE, request);
        (void)json_object_set_new(json, "request", json_string(request));
    }
    if (problem->now != NULL) (void)json_object_set_new(json, "now", problem->now);
    /* Before it runs, a call has not waited for what the client has seen. */
    if (call->run != NULL && status < 500) write_own_headers(call, headers);
    size_t size = strlen(headers);
    if (problem->allow != NULL)
        (void)snprintf(headers + size, sizeof headers - size, "Allow: %s\r\n", problem->allow);
    if (problem->retry_ms > 0 || status == 503 || status == 429) {
        (void)snprintf(headers + size, sizeof headers - size, "Retry-After: %" PRIu32 "\r\n",
                       problem->retry_ms / 1000 + 1);
    }
    reply_json(call, status, "application/problem+json", headers, json);
}

void kz_reply_word(struct kz_call *call, const char *word, const char *detail)
{
    const struct kz_problem problem = {.word = word, .detail = detail};
    kz_reply_problem(call, &problem);
}
