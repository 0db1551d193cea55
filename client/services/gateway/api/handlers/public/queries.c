/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for the public read endpoints. An application's family and the responsible staff see
 * more of its details than the public does. */
#include "client/common/process/version.h"
#include "client/services/gateway/api/call/authentication.h"
#include "client/services/gateway/api/call/body.h"
#include "client/services/gateway/api/call/paging.h"
#include "client/services/gateway/api/handlers/family/place_claims.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/operations/application_details.h"
#include "client/services/gateway/api/services/population_register.h"
#include "client/services/gateway/api/state/cluster_identity.h"
#include "client/services/gateway/api/state/recent_entries.h"
#include "client/services/gateway/views/applications/calendar_reminder.h"
#include "client/services/gateway/views/applications/forecast.h"
#include "client/services/gateway/views/queues/wishless_counts.h"
#include "client/services/shared/cluster_clock.h"
#include "client/services/shared/ipc/notifier_line.h"
#include "statemachine/base/hex.h"
#include "statemachine/record/date.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ORDER_ROWS   50 /* The default size of a page of a queue. */
#define DEFAULT_DAYS 90 /* The length of a history, unless the request names its start. */

/* ---- The gateway ---- */

void kz_get_cluster(struct kz_call *call)
{
    json_t *cluster = kz_cluster_file(call->gateway);

    if (cluster != NULL) {
        kz_reply(call, 200, cluster);
    } else {
        kz_reply_error(call, "busy", "the gateway has not reached any node yet");
    }
}

void kz_get_openapi(struct kz_call *call)
{
    static const unsigned char openapi[] = {
#embed "openapi.json"
    };
    kz_reply_bytes(call, 200, "application/json", openapi, sizeof openapi);
}

static json_t *describe_population_check(const struct kz_population *population)
{
    if (population == NULL) return json_null();
    return json_pack("{sb}", "parent", (int)kz_population_needs_parent(population));
}

void kz_get_config(struct kz_call *call)
{
    const struct kz_gateway *gateway = call->gateway;
    char text[2 * KZ_ID_SIZE + 1];
    uint8_t cluster[KZ_ID_SIZE];

    if (!kz_cluster_id(gateway, cluster)) {
        kz_reply_error(call, "busy", "the gateway has not reached any node yet");
        return;
    }
    kz_reply(call, 200,
             json_pack("{ss ss sb sb so sf so sI}", "version", kz_version(), "cluster",
                       kz_hex_write(cluster, sizeof cluster, text), "demo", (int)gateway->is_demo,
                       "notifications", gateway->notifier != NULL, "reason_days",
                       gateway->notifier != NULL ? json_integer(KZ_REASON_DAYS) : json_null(),
                       "clock_rate", kz_cluster_clock_rate(gateway->clock), "population_check",
                       describe_population_check(gateway->population), "rules",
                       (json_int_t)kz_machine_rules(kz_mirror_machine(gateway->mirror))));
}

/* Responds with the localized texts for the codes that appear in other responses, so that partners
 * can use the same wording as the portal. */
void kz_get_sentences(struct kz_call *call)
{
    static const char *const groups[] = {"state", "cause", "note", "category"};
    json_t *response = json_object();

    for (size_t i = 0; i < sizeof groups / sizeof groups[0]; i++)
        (void)json_object_set(
            response, groups[i],
            kz_catalogue_group(call->gateway->catalogues[call->language], groups[i]));
    kz_reply(call, 200, response);
}

/* Finds the ledger entry that holds the outcome of the HTTP request with the idempotency key KEY.
 * Most requests produce one entry. A request for a kindergarten place can produce several, one for
 * each kindergarten tried, with request ids derived from KEY. The function returns the last of
 * them. */
static bool find_request(const struct kz_view *view, const uint8_t key[static KZ_ID_SIZE],
                         uint64_t *out_index, enum kz_result *out_result)
{
    uint8_t request[KZ_ID_SIZE];
    bool is_found = false;

    for (unsigned wish = 1; wish <= KZ_WISHES_MAX; wish++) {
        kz_claims_request_id(key, wish, request);
        is_found = kz_machine_request(view->machine, request, view->now, out_index, out_result) ||
                   is_found;
    }
    return is_found;
}

void kz_get_request(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    uint8_t key[KZ_ID_SIZE];
    char hex[2 * KZ_ID_SIZE + 1];
    enum kz_result result;
    struct kz_entry_summary summary;
    uint64_t index;

    if (!kz_body_parse_id(call->texts[0], key)) {
        kz_reply_error(call, "invalid", "the key must be 32 hexadecimal digits or a UUID");
    } else if (!find_request(&view, key, &index, &result)) {
        kz_reply_error(call, "not_found",
                       "no entry has this key; it is safe to send the request again");
    } else if (kz_recent_read(call->gateway->recent, call->gateway->mirror, index, &summary, 1) ==
               0) {
        kz_reply_error(call, "busy", "cannot read the gateway's mirror of the ledger");
    } else {
        json_t *application =
            summary.application == 0 ? json_null() : json_integer((json_int_t)summary.application);
        kz_reply(call, 200,
                 json_pack(
                     "{ss ss sI ss so}", "request", kz_hex_write(key, sizeof key, hex), "result",
                     kz_enum_name(&kz_result_names, result), "index", (json_int_t)index, "type",
                     kz_enum_name(&kz_entry_type_names, summary.type), "application", application));
    }
}

/* ---- Territories and queues ---- */

void kz_get_kindergartens(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    kz_paging_reply(call, kz_view_kindergartens(&view, (uint32_t)call->numbers[0]),
                    "kindergartens");
}

void kz_get_queues(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_wishless_counts *wishless = call->gateway->wishless;
    uint32_t territory = (uint32_t)call->numbers[0];

    if (kz_wishless_counts_update(wishless, view.machine, territory)) {
        kz_paging_reply(call, kz_view_queues(&view, wishless, territory), "queues");
    } else {
        kz_call_run_again(call);
    }
}

/* Responds with all of QUEUE as a CSV file. If CATALOGUE (the translations for one language) is
 * given, the file is localized for human readers. If it is NULL, the file is formatted for
 * programs. */
static void reply_csv(struct kz_call *call, struct kz_queue_id queue,
                      const struct kz_catalogue *catalogue)
{
    const struct kz_view view = kz_call_view(call);
    char name[60];
    size_t size = 0;
    char *text = kz_view_order_csv(&view, queue, catalogue, &size);

    if (text == NULL) {
        kz_reply_error(call, "unknown_territory", NULL);
        return;
    }
    (void)snprintf(name, sizeof name, "queue-%u-%u-%s.csv", queue.territory, queue.birth_year,
                   kz_enum_name(&kz_kind_names, queue.kind));
    kz_reply_file(call, "text/csv; charset=utf-8", name, text, size);
}

static void reply_page(struct kz_call *call, struct kz_queue_id queue,
                       const struct kz_page_request *page)
{
    const struct kz_view view = kz_call_view(call);
    size_t size = 0;
    char *text = kz_view_order(&view, queue, page, &size);

    if (text == NULL) {
        kz_reply_error(call, "not_found", "no resource has this number");
        return;
    }
    kz_reply_text(call, text, size);
    free(text);
}

void kz_get_order(struct kz_call *call)
{
    struct kz_queue_id queue = {.territory = (uint32_t)call->numbers[0]};
    const struct kz_paging paging = {KZ_CURSOR_FIRST, ORDER_ROWS, KZ_PAGE_LIMIT_MAX};
    char text[KZ_HTTP_HEAD_SIZE_MAX];
    struct kz_page_request page;

    bool is_queue =
        call->numbers[1] <= KZ_BIRTH_YEAR_MAX &&
        kz_enum_name_find(&kz_kind_names, call->texts[2], strlen(call->texts[2]), &queue.kind);
    if (!is_queue) {
        kz_reply_error(call, "not_found",
                       "the path of a queue must be /queues/TERRITORY/YEAR/KIND");
        return;
    }
    queue.birth_year = (uint16_t)call->numbers[1];
    if (!kz_paging_read(call, paging, &page)) return;
    bool is_csv = kz_http_request_accepts_csv(call->request);
    const struct kz_catalogue *catalogue = NULL;
    if (kz_http_request_field(call->request, "as", text, sizeof text)) {
        is_csv = strcmp(text, "csv") == 0;
        if (!is_csv && text[0] != '\0' && strcmp(text, "json") != 0) {
            kz_reply_error(call, "invalid", "as: must be json or csv");
            return;
        }
        if (call->has_explicit_language && call->language != KZ_ENGLISH)
            catalogue = call->gateway->catalogues[call->language];
    }
    if (is_csv) {
        reply_csv(call, queue, catalogue);
    } else {
        reply_page(call, queue, &page);
    }
}

void kz_get_bulletins(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    int64_t territory = -1;

    if (!kz_http_query_number(call->request->query, "territory", 0, UINT32_MAX, &territory) ||
        territory < 0) {
        kz_reply_error(call, "invalid", "territory: must be a territory number");
        return;
    }
    kz_paging_reply(call, kz_view_bulletins(&view, (uint32_t)territory), "lists");
}

/* ---- Applications ---- */

void kz_get_application(struct kz_call *call)
{
    uint64_t number = call->numbers[0];
    char text[KZ_APPLICATION_TEXT_SIZE];
    size_t size = kz_application_write(call, number, kz_auth_may_see_private(call, number), text);

    if (size == 0) {
        kz_reply_error(call, "unknown_application", NULL);
    } else {
        kz_reply_text(call, text, size);
    }
}

void kz_get_changes(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_application_view application;
    struct kz_local local;
    char from[KZ_HTTP_HEAD_SIZE_MAX] = "";
    char causes[KZ_HTTP_HEAD_SIZE_MAX] = "1";
    int32_t date = 0;
    int32_t days = DEFAULT_DAYS;
    struct kz_page_request page;

    if (!kz_machine_application(view.machine, call->numbers[0], &application) ||
        !kz_local_read(&view, application.queue.territory, &local)) {
        kz_reply_error(call, "unknown_application", NULL);
        return;
    }
    if (!kz_paging_read(call, KZ_PAGING_OPTIONAL, &page)) return;
    bool has_from = kz_http_request_field(call->request, "from", from, sizeof from);
    bool has_causes = kz_http_request_field(call->request, "causes", causes, sizeof causes);
    if (strcmp(call->request->query, "") != 0 && !has_from && !has_causes && !page.is_requested) {
        kz_reply_error(
            call, "invalid",
            "the only supported query parameters are `from`, `causes`, `limit` and `cursor`");
        return;
    }
    if (causes[0] < '1' || causes[0] > '0' + KZ_CAUSES_VERSION || causes[1] != '\0') {
        kz_reply_error(call, "invalid", "causes: must be 1, 2 or 3");
        return;
    }
    if (strcmp(from, "all") == 0) {
        days = 0;
    } else if (from[0] != '\0') {
        if (!kz_date_parse(from, strlen(from), &date)) {
            kz_reply_error(call, "invalid", "from: must be a date such as 2026-11-24, or `all`");
            return;
        }
        days = date > local.date ? 1 : local.date - date + 1;
    }
    json_t *changes =
        kz_application_changes(call, call->numbers[0], days, (unsigned)(causes[0] - '0'));
    kz_reply(call, 200, kz_page_cut(&page, changes, "days"));
}

void kz_get_forecast(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    struct kz_application_view application;

    if (!kz_machine_application(view.machine, call->numbers[0], &application)) {
        kz_reply_error(call, "unknown_application", NULL);
    } else if (application.state != KZ_WAITING) {
        kz_reply_error(call, "wrong_state", "the application is not waiting");
    } else {
        const struct kz_queue_history steps =
            kz_change_index_history(kz_mirror_changes(call->gateway->mirror), application.queue);
        kz_reply(call, 200, kz_view_forecast(&view, &application, steps));
    }
}

void kz_get_reminder(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    uint64_t number = call->numbers[0];
    size_t size = 0;
    char *text = kz_view_reminder(&view, number, kz_auth_may_see_private(call, number),
                                  call->gateway->catalogues[call->language], &size);

    if (text == NULL) {
        kz_reply_error(call, "unknown_application", NULL);
        return;
    }
    kz_reply_file(call, "text/calendar; charset=utf-8", "kezek.ics", text, size);
}
