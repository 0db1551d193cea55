/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for families' notification addresses, names and telephone numbers, and for the reasons
 * of decisions. Each request is forwarded to the notifier, which stores that data and authorizes
 * the request itself (see client/services/notifier/requests/handler.h). The gateway keeps none of
 * it. */
#include "client/services/gateway/api/call/body.h"
#include "client/services/gateway/api/call/budget.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/shared/ipc/client.h"
#include "client/services/shared/ipc/notifier_line.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/hex.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* The notifier's mirror may receive an entry a moment after the gateway's. The request is then sent
 * again, after a delay that doubles each time, until the delay would exceed RETRY_MAX_MS. */
#define RETRY_FIRST_MS 25
#define RETRY_MAX_MS   1600

/* A request that waits for the notifier's response. */
struct forwarded_request {
    uv_timer_t timer;
    struct kz_call *call;
    uint64_t retry_ms;
    char *line;
};

static void on_closed(uv_handle_t *timer)
{
    struct forwarded_request *forwarded = timer->data;

    explicit_bzero(forwarded->line, strlen(forwarded->line));
    free(forwarded->line);
    free(forwarded);
}

/* Relays the notifier's RESPONSE, which is NULL if there was none, and takes ownership of it. */
static void relay(struct kz_call *call, json_t *response)
{
    struct kz_problem problem = {
        .code = json_string_value(json_object_get(response, "problem")),
        .reason = json_string_value(json_object_get(response, "reason")),
        .detail = json_string_value(json_object_get(response, "detail")),
        .retry_ms = (uint32_t)json_integer_value(json_object_get(response, "retry_ms")),
    };

    if (response == NULL) {
        problem.code = "busy";
        problem.detail = "the notifier does not respond";
    }
    if (problem.code == NULL) {
        bool is_repeated = json_object_del(response, "repeated") == 0;
        if (!is_repeated) kz_budget_spend(call, KZ_LIMIT_CONTACT_CHANGES);
        kz_reply(call, 200, response);
    } else {
        if (problem.reason != NULL) problem.title_key = problem.code;
        /* All limits of the notifier are daily. */
        if (strcmp(problem.code, "too_many") == 0) problem.title_key = "too_many_today";
        if (strcmp(problem.code, "busy") == 0) problem.title_key = "no_contacts";
        if (strcmp(problem.code, "changed") == 0) {
            /* It counts, because it reveals that a guess of the masked contact was wrong. */
            kz_budget_spend(call, KZ_LIMIT_CONTACT_CHANGES);
            problem.title_key = "changed_contact";
            problem.current_version = json_incref(json_object_get(response, "now"));
        }
        kz_reply_problem(call, &problem);
        json_decref(response);
    }
}

static void on_retry(uv_timer_t *timer);

static void on_response(void *data, const char *line)
{
    struct forwarded_request *forwarded = data;
    json_t *response = line == NULL ? NULL : json_loads(line, 0, NULL);

    if (json_is_true(json_object_get(response, "behind")) && forwarded->retry_ms <= RETRY_MAX_MS) {
        json_decref(response);
        (void)uv_timer_start(&forwarded->timer, on_retry, forwarded->retry_ms, 0);
        forwarded->retry_ms *= 2;
        return;
    }
    uv_close((uv_handle_t *)&forwarded->timer, on_closed);
    relay(forwarded->call, response);
}

static void on_retry(uv_timer_t *timer)
{
    struct forwarded_request *forwarded = timer->data;
    const struct kz_gateway *gateway = forwarded->call->gateway;

    if (gateway->is_stopping) {
        on_response(forwarded, NULL);
    } else {
        kz_ipc_client_send(gateway->notifier, forwarded->line, on_response, forwarded);
    }
}

/* Returns the allocated line that asks the notifier for ACTION, or NULL if the request has text
 * that is not UTF-8. */
static char *write_request(const struct kz_call *call, const char *action)
{
    const char *authorization = kz_http_request_header(call->request, "Authorization");
    const char *token = call->principal.is_staff ? authorization + strlen("Staff ") : "";
    json_t *request =
        json_pack("{ss sI sI ss ss ss}", "do", action, "application", (json_int_t)call->numbers[0],
                  "index", (json_int_t)kz_mirror_applied(call->gateway->mirror), "code",
                  call->principal.code, "staff", token, "query", call->request->query);
    char id[2 * KZ_ID_SIZE + 1] = "";
    char *line = NULL;

    if (kz_has_request(call->write.request)) kz_hex_write(call->write.request, KZ_ID_SIZE, id);
    (void)json_object_set_new(request, kz_notifier_line_id_member(request), json_string(id));
    /* The body of "unsubscribe" is made from the query, and is not the one that the client sent. */
    if (call->body != NULL && call->principal.is_staff && strcmp(action, "unsubscribe") != 0) {
        line = kz_notifier_line_encode(request, call->request->body, call->request->body_size);
    } else {
        if (call->body != NULL) (void)json_object_update_missing(request, call->body);
        line = json_dumps(request, JSON_COMPACT);
    }
    json_decref(request);
    return line;
}

/* Forwards the request to the notifier as ACTION, and relays the response to the client. */
static void forward(struct kz_call *call, const char *action)
{
    const struct kz_gateway *gateway = call->gateway;

    if (gateway->notifier == NULL) {
        kz_reply_error(call, "not_found", "this gateway has no notifier");
        return;
    }
    if (call->request->method == KZ_HTTP_POST && !kz_body_read_optional_id(call)) return;
    char *line = write_request(call, action);
    if (line == NULL || strlen(line) > KZ_IPC_LINE_MAX) {
        free(line);
        kz_reply_error(call, "invalid", "the request must be UTF-8 text of at most 15,000 bytes");
        return;
    }
    struct forwarded_request *forwarded = kz_allocator_system.allocate(NULL, sizeof *forwarded);
    (void)uv_timer_init(gateway->loop, &forwarded->timer);
    forwarded->timer.data = forwarded;
    forwarded->call = call;
    forwarded->retry_ms = RETRY_FIRST_MS;
    forwarded->line = line;
    kz_ipc_client_send(gateway->notifier, line, on_response, forwarded);
}

/* ---- Notification addresses ---- */

/* Responds with whether this gateway has a notifier. Unlike `config`, this path is one that a proxy
 * routes to the gateway with the notifier, so the answer is true for the whole portal. */
void kz_get_addresses_offered(struct kz_call *call)
{
    kz_reply(call, 200, json_pack("{sb}", "notifications", call->gateway->notifier != NULL));
}

void kz_get_addresses(struct kz_call *call)
{
    forward(call, "list");
}

void kz_post_address(struct kz_call *call)
{
    forward(call, "add");
}

void kz_post_address_erase(struct kz_call *call)
{
    forward(call, "erase");
}

/* The next three requests need no family code, because they have a subscription's secret token. */

void kz_post_address_confirm(struct kz_call *call)
{
    forward(call, "confirm");
}

void kz_post_address_renew(struct kz_call *call)
{
    forward(call, "renew");
}

/* Leads to the page that asks first, because mail scanners open links too. A link with a damaged
 * token leads to the application's page, where the family can remove the address with its code. */
void kz_get_address_unsubscribe(struct kz_call *call)
{
    char token[2 * KZ_ID_SIZE + 1];
    uint8_t bytes[KZ_ID_SIZE];
    char path[128];
    bool is_valid = kz_http_request_field(call->request, "token", token, sizeof token) &&
                    kz_hex_read(token, bytes, sizeof bytes);

    (void)snprintf(path, sizeof path, "/%s/n/%" PRIu64 "%s%s", kz_languages[call->language],
                   call->numbers[0], is_valid ? "#stop=" : "",
                   is_valid ? kz_hex_write(bytes, sizeof bytes, token) : "");
    kz_reply_redirect(call, path);
}

/* The token is in the query, because a mail program posts a fixed form to the URL (RFC 8058). */
void kz_post_address_unsubscribe(struct kz_call *call)
{
    char token[2 * KZ_ID_SIZE + 1];

    if (kz_http_request_field(call->request, "token", token, sizeof token))
        call->body = json_pack("{ss}", "token", token);
    forward(call, "unsubscribe");
}

void kz_get_address_status(struct kz_call *call)
{
    forward(call, "status");
}

void kz_get_unreached(struct kz_call *call)
{
    forward(call, "unreached");
}

void kz_get_stored_contacts(struct kz_call *call)
{
    forward(call, "stored");
}

void kz_post_remind(struct kz_call *call)
{
    forward(call, "remind");
}

/* ---- Names and telephone numbers ---- */

void kz_post_contact(struct kz_call *call)
{
    forward(call, "contact");
}

void kz_post_contact_erase(struct kz_call *call)
{
    forward(call, "erase_contact");
}

void kz_post_contact_import(struct kz_call *call)
{
    forward(call, "import");
}

void kz_post_look(struct kz_call *call)
{
    forward(call, "look");
}

void kz_get_looks(struct kz_call *call)
{
    forward(call, "looks");
}

/* ---- Reasons for decisions ---- */

void kz_get_decisions(struct kz_call *call)
{
    forward(call, "decisions");
}

void kz_post_decision(struct kz_call *call)
{
    forward(call, "decide");
}
