/* SPDX-License-Identifier: Apache-2.0 */
/* Gives each error code its HTTP status, its localized title and its default explanation. */
#include "client/services/gateway/api/call/problem.h"

#include "client/common/json/value_parse.h"
#include "client/services/gateway/api/call/authentication.h"
#include "client/services/pseudonyms/client.h"
#include "client/services/shared/requests/rate_limit.h"
#include "client/services/shared/views/date_text.h"
#include "statemachine/base/hex.h"
#include "statemachine/record/date.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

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
        {"older_rules", "this command needs newer rules; all nodes must be upgraded first"},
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
    static const char *const answers[] = {"not_yet", "no_access", "no_access_until", "no_place",
                                          "duplicate"};
    const struct kz_placeholder fillings[] = {{"date", date}, {"hour", hour}};
    const char *group = "problem";

    for (size_t i = 0; i < sizeof answers / sizeof answers[0]; i++)
        if (strcmp(answers[i], code) == 0) group = "answer";
    if (strncmp(code, "unknown_", 8) == 0) code = "not_found";
    kz_catalogue_format(call->gateway->catalogues[call->language], group, code, fillings, 2, out,
                        capacity);
}

/* A partner shows titles to families, so its own faulty signature must not be blamed on their code.
 */
static const char *title_key_of(const struct kz_call *call, const struct kz_problem *problem)
{
    if (problem->title_key != NULL) return problem->title_key;
    if (strcmp(problem->code, "unauthorized") != 0) return problem->code;
    if (call->route->scope != KZ_SCOPE_APPLICATION) return "signature_refused";

    const char *authorization = kz_http_request_header(call->request, "Authorization");
    bool is_about_code =
        authorization == NULL
            ? call->command == NULL && (call->route->callers & KZ_CALLER_FAMILY) != 0
            : strncasecmp(authorization, "Receipt ", 8) == 0 &&
                  !kz_auth_has_family_code(call->gateway, call->request, call->numbers[0]);
    return is_about_code ? problem->code : "signature_refused";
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
    } else if (problem->reason != NULL && problem->title_key == NULL) {
        kz_catalogue_format(call->gateway->catalogues[call->language], "refusal", problem->reason,
                            NULL, 0, title, sizeof title);
    } else {
        write_title(call, title_key_of(call, problem), date, hour, title, sizeof title);
    }
    (void)json_object_set_new(json, "title", kz_value_message(title));
}

/* The senders that wait take turns, so each gets an equal part of the rate. */
static json_t *describe_pseudonym_limits(const struct kz_gateway *gateway)
{
    json_int_t per_hour = (json_int_t)kz_pseudonyms_rate(gateway->pseudonyms) * 3600;

    if (gateway->bulk_share.waiter_count > 0) per_hour /= gateway->bulk_share.waiter_count;
    return json_pack("{sI sI}", "per_hour", per_hour, "per_day",
                     (json_int_t)kz_rate_limit_max(gateway->limits, KZ_LIMIT_PSEUDONYMS));
}

unsigned kz_problem_status(const struct kz_problem *problem)
{
    return problem->status != 0 ? problem->status : status_of(problem->code);
}

json_t *kz_problem_to_json(const struct kz_call *call, const struct kz_problem *problem)
{
    char request[2 * KZ_ID_SIZE + 1];
    const char *detail = problem->detail != NULL ? problem->detail : detail_of(problem->code);
    json_t *json =
        json_pack("{ss si}", "type", problem->code, "status", (int)kz_problem_status(problem));

    add_title(call, problem, json);
    if (problem->reason != NULL)
        (void)json_object_set_new(json, "reason", json_string(problem->reason));
    if (detail != NULL) (void)json_object_set_new(json, "detail", kz_value_message(detail));
    if (kz_has_request(call->write.request)) {
        kz_hex_write(call->write.request, KZ_ID_SIZE, request);
        (void)json_object_set_new(json, "request", json_string(request));
    }
    if (problem->has_pseudonym_limits && call->gateway->pseudonyms != NULL)
        (void)json_object_set_new(json, "pseudonyms", describe_pseudonym_limits(call->gateway));
    if (problem->current_version != NULL)
        (void)json_object_set_new(json, "now", problem->current_version);
    return json;
}
