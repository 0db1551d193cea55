/* SPDX-License-Identifier: Apache-2.0 */
/* Where a family wants to be told. The messages process knows that, and answers; nothing of it
 * stays here. */
#include "client/gateway/api/handlers/handlers.h"
#include "client/gateway/ipc/client.h"

#include <stdlib.h>
#include <string.h>

static void on_answer(void *data, const char *line)
{
    struct kz_call *call = data;
    json_t *answer = line == NULL ? NULL : json_loads(line, 0, NULL);
    const char *word = json_string_value(json_object_get(answer, "problem"));

    if (answer == NULL) {
        kz_reply_word(call, "busy", "the messages process does not answer");
    } else if (word != NULL) {
        kz_reply_word(call, word, json_string_value(json_object_get(answer, "detail")));
        json_decref(answer);
    } else {
        kz_reply(call, 200, answer);
    }
}

/* Asks the messages process to DO something, with what the body has. */
static void ask(struct kz_call *call, const char *what)
{
    struct kz_ipc_client *messages = call->gateway->messages;
    json_t *question = call->body == NULL ? json_object() : json_copy(call->body);

    (void)json_object_set_new(question, "do", json_string(what));
    (void)json_object_set_new(question, "application", json_integer((json_int_t)call->numbers[0]));
    (void)json_object_set_new(question, "code", json_string(call->asker.code));
    char *line = json_dumps(question, JSON_COMPACT);
    json_decref(question);
    if (messages == NULL) {
        kz_reply_word(call, "not_found", "this gateway has no messages process");
    } else if (line == NULL || strlen(line) > KZ_IPC_LINE_MAX) {
        kz_reply_word(call, "invalid", "this is too long for an address");
    } else {
        kz_ipc_client_send(messages, line, on_answer, call);
    }
    free(line);
}

static void ask_for_family(struct kz_call *call, const char *what)
{
    if (call->asker.is_family) {
        ask(call, what);
    } else {
        kz_reply_word(call, "unauthorized", "Authorization: Receipt, and the family's code");
    }
}

void kz_get_addresses(struct kz_call *call)
{
    ask_for_family(call, "list");
}

void kz_post_address(struct kz_call *call)
{
    ask_for_family(call, "add");
}

void kz_post_address_erase(struct kz_call *call)
{
    ask_for_family(call, "erase");
}

/* Whoever has the link that was sent to the address may confirm it. */
void kz_post_address_confirm(struct kz_call *call)
{
    ask(call, "confirm");
}
