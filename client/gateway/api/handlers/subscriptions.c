/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for a family's notification addresses. Each request is forwarded to the notifier, which
 * stores the addresses. The gateway keeps none of them. */
#include "client/gateway/api/handlers/handlers.h"
#include "client/gateway/ipc/client.h"

#include <stdlib.h>
#include <string.h>

static void on_response(void *data, const char *line)
{
    struct kz_call *call = data;
    json_t *response = line == NULL ? NULL : json_loads(line, 0, NULL);
    const char *code = json_string_value(json_object_get(response, "problem"));

    if (response == NULL) {
        kz_reply_error(call, "busy", "the notifier does not respond");
    } else if (code != NULL) {
        kz_reply_error(call, code, json_string_value(json_object_get(response, "detail")));
        json_decref(response);
    } else {
        kz_reply(call, 200, response);
    }
}

/* Forwards the request body to the notifier process, adding ACTION as the JSON field `do`, and
 * relays the notifier's response to the client. */
static void forward(struct kz_call *call, const char *action)
{
    struct kz_ipc_client *notifier = call->gateway->notifier;
    json_t *request = call->body == NULL ? json_object() : json_copy(call->body);

    (void)json_object_set_new(request, "do", json_string(action));
    (void)json_object_set_new(request, "application", json_integer((json_int_t)call->numbers[0]));
    (void)json_object_set_new(request, "code", json_string(call->principal.code));
    char *line = json_dumps(request, JSON_COMPACT);
    json_decref(request);
    if (notifier == NULL) {
        kz_reply_error(call, "not_found", "this gateway has no notifier");
    } else if (line == NULL || strlen(line) > KZ_IPC_LINE_MAX) {
        kz_reply_error(call, "invalid", "the request body is too long for a notification address");
    } else {
        kz_ipc_client_send(notifier, line, on_response, call);
    }
    free(line);
}

static void forward_for_family(struct kz_call *call, const char *action)
{
    if (call->principal.is_family) {
        forward(call, action);
    } else {
        kz_reply_error(call, "unauthorized",
                       "Authorization: Receipt followed by the family code is required");
    }
}

void kz_get_addresses(struct kz_call *call)
{
    forward_for_family(call, "list");
}

void kz_post_address(struct kz_call *call)
{
    forward_for_family(call, "add");
}

void kz_post_address_erase(struct kz_call *call)
{
    forward_for_family(call, "erase");
}

/* Confirms a notification address. No family code is needed, because the request contains the
 * secret token from the link that was sent to that address. */
void kz_post_address_confirm(struct kz_call *call)
{
    forward(call, "confirm");
}
