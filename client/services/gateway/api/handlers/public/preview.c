/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers that help a family or a clerk to decide before anything is written: the position that an
 * application would get with a given date, category and queue, and the demand in a queue. */
#include "client/common/json/application_date_checks.h"
#include "client/services/gateway/api/call/paging.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/views/queues/demand.h"
#include "statemachine/record/date.h"

#include <string.h>

/* Reads the query parameter NAME as an enum value. Returns false if it is missing or not in
 * NAMES. */
static bool read_enum(const struct kz_call *call, const char *name,
                      const struct kz_enum_names *names, uint8_t *out)
{
    char text[24];
    return kz_http_request_field(call->request, name, text, sizeof text) &&
           kz_enum_name_find(names, text, strlen(text), out);
}

/* Sets `joining->time` to the date of application that the preview assumes. The first of these
 * sources that exists is used:
 * 1. The query parameter `applied_ms`.
 * 2. The start of the day in the query parameter `date`.
 * 3. The application's own date, if the preview is for an existing application.
 * Returns false if the date is invalid, or if there is no source. */
static bool read_time(const struct kz_call *call, const struct kz_view *view,
                      struct kz_joining *joining)
{
    struct kz_local local;
    char text[KZ_HTTP_HEAD_SIZE_MAX];
    int32_t date = 0;

    joining->time = -1;
    if (!kz_http_query_number(call->request->query, "applied_ms", 0, INT64_MAX, &joining->time))
        return false;
    if (joining->time >= 0) return kz_date_check(joining->time, 0, NULL) == KZ_OK;
    if (!kz_http_request_field(call->request, "date", text, sizeof text)) {
        joining->time = joining->moving.applied_at;
        return joining->moving.number != 0;
    }
    if (!kz_date_parse(text, strlen(text), &date) || date < KZ_DATE_MIN) return false;
    if (kz_local_read(view, joining->queue.territory, &local))
        joining->time = kz_local_time(&local, date, 0);
    return true;
}

void kz_get_joining(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_joining joining = {.queue = {.territory = (uint32_t)call->numbers[0]}};
    int64_t birth_year = 0;
    int64_t application = -1;
    const char *query = call->request->query;

    if (!kz_http_query_number(query, "application", 0, INT64_MAX, &application)) {
        kz_reply_error(call, "invalid", "application: must be the number of an application");
    } else if (application >= 0 &&
               (!kz_machine_application(view.machine, (uint64_t)application, &joining.moving) ||
                joining.moving.queue.territory != joining.queue.territory)) {
        kz_reply_error(call, "unknown_application", NULL);
    } else if (!kz_http_query_number(query, "birth_year", KZ_BIRTH_YEAR_MIN, KZ_BIRTH_YEAR_MAX,
                                     &birth_year) ||
               birth_year == 0) {
        kz_reply_error(call, "invalid", "birth_year: must be between 2000 and 2199");
    } else if (!read_enum(call, "kind", &kz_kind_names, &joining.queue.kind)) {
        kz_reply_error(call, "invalid", "kind: must be ordinary or correctional");
    } else if (!read_enum(call, "category", &kz_category_names, &joining.category)) {
        kz_reply_error(call, "invalid", "category: must be out_of_turn, first_priority or general");
    } else if (!read_time(call, &view, &joining)) {
        kz_reply_error(
            call, "invalid",
            "date: must be a date such as 2020-05-05; or give applied_ms in milliseconds "
            "since 1970 UTC. Neither may be before the year 2000");
    } else {
        joining.queue.birth_year = (uint16_t)birth_year;
        kz_reply(call, 200, kz_view_joining(&view, &joining));
    }
}

void kz_get_demand(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_queue_id queue = {.territory = (uint32_t)call->numbers[0], .kind = KZ_ORDINARY};
    int64_t birth_year = 0;
    char kind[KZ_HTTP_HEAD_SIZE_MAX];

    if (!kz_http_query_number(call->request->query, "birth_year", KZ_BIRTH_YEAR_MIN,
                              KZ_BIRTH_YEAR_MAX, &birth_year) ||
        birth_year == 0) {
        kz_reply_error(call, "invalid", "birth_year: must be between 2000 and 2199");
    } else if (kz_http_request_field(call->request, "kind", kind, sizeof kind) &&
               !kz_enum_name_find(&kz_kind_names, kind, strlen(kind), &queue.kind)) {
        kz_reply_error(call, "invalid", "kind: must be ordinary or correctional");
    } else {
        queue.birth_year = (uint16_t)birth_year;
        kz_paging_reply(call, kz_view_demand(&view, call->gateway->demand, queue), "kindergartens");
    }
}
