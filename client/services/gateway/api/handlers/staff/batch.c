/* SPDX-License-Identifier: Apache-2.0 */
/* The handler of POST /api/v1/batch, which carries many signed commands in one HTTP request.
 *
 * Invariants:
 * 1. Each part is a call of its own, which the router checks and limits like a separate request.
 * 2. One part begins in each of the client's turns, so a batch gets no more of the event loop than
 *    separate requests would.
 * 3. In a sequential batch, a part begins only after all earlier ones are settled.
 */
#include "client/services/gateway/api/call/body.h"
#include "client/services/gateway/api/handlers/handlers.h"
#include "client/services/gateway/api/services/write_probe.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PARTS_MAX 100
/* No part begins later than this, so that a batch outlasts neither a proxy nor a shutdown. */
#define BEGIN_MS_MAX 10000

struct batch_part {
    struct command_batch *batch;
    struct kz_http_request request;
    json_t *response; /* A string with the JSON text of this part's item in `responses`. */
};

struct command_batch {
    struct kz_call *call;
    bool is_sequential;
    bool is_stopped;
    bool was_current;
    uint64_t deadline_ms;
    size_t count;
    size_t begun_count;
    size_t ended_count;
    struct batch_part *parts[PARTS_MAX];
};

static void on_turn(void *data);

/* Returns true if the command was written, or refused for a reason that concerns only itself. */
static bool is_settled(unsigned status)
{
    return status < 300 || status == 400 || status == 409 || status == 412;
}

static void on_response(void *data, const struct kz_http_response *response)
{
    static const char header[] = "Retry-After: ";
    struct batch_part *part = data;
    struct command_batch *batch = part->batch;
    const char *retry = strstr(response->headers, header);

    part->response =
        json_sprintf("{\"status\":%u,\"retry_after\":%lu,\"body\":%.*s}", response->status,
                     retry == NULL ? 0 : strtoul(retry + strlen(header), NULL, 10),
                     (int)response->size, response->body);
    KZ_ASSERT(part->response != NULL);
    if (batch->is_sequential && !is_settled(response->status)) batch->is_stopped = true;
    if (++batch->ended_count == batch->begun_count)
        kz_exchange_continue(batch->call->exchange, on_turn, batch);
}

/* Copies TEXT to the head of REQUEST, and returns the copy. A longer text than any valid path or
 * request id becomes empty, and so stays invalid. */
static char *add_text(struct kz_http_request *request, const char *text)
{
    char *copy = request->head + request->head_size;
    size_t size = strlen(text) < KZ_HTTP_HEAD_SIZE_MAX / 4 ? strlen(text) : 0;

    memcpy(copy, text, size);
    copy[size] = '\0';
    request->head_size += size + 1;
    return copy;
}

static void fill_request(struct kz_http_request *request, const json_t *item)
{
    request->method = KZ_HTTP_POST;
    request->path = add_text(request, json_string_value(json_object_get(item, "path")));
    request->query = add_text(request, "");
    request->header_count = 1;
    request->headers[0].name = add_text(request, "Idempotency-Key");
    request->headers[0].value =
        add_text(request, json_string_value(json_object_get(item, "request")));
    request->body = json_dumps(json_object_get(item, "body"), JSON_COMPACT);
    KZ_ASSERT(request->body != NULL);
    request->body_size = strlen(request->body);
}

static void begin_part(struct command_batch *batch)
{
    const struct kz_call *whole = batch->call;
    struct batch_part *part = kz_allocator_system.allocate(NULL, sizeof *part);
    struct kz_call *call = kz_call_create(whole->gateway, whole->exchange);

    KZ_ASSERT(!batch->is_sequential || batch->ended_count == batch->begun_count);
    part->batch = batch;
    fill_request(&part->request,
                 json_array_get(json_object_get(whole->body, "requests"), batch->begun_count));
    batch->parts[batch->begun_count++] = part;
    call->request = &part->request;
    call->language = whole->language;
    call->part.on_response = on_response;
    call->part.data = part;
    call->part.was_current = batch->is_sequential ? &batch->was_current : NULL;
    if (batch->is_stopped || uv_now(whole->gateway->loop) > batch->deadline_ms) {
        kz_reply_error(call, "busy", "the batch stopped before this request; send it again");
    } else {
        whole->dispatch_part(call);
    }
}

static void reply(struct command_batch *batch)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);

    KZ_ASSERT(out != NULL && batch->ended_count == batch->count);
    for (size_t i = 0; i < batch->count; i++) {
        struct batch_part *part = batch->parts[i];
        (void)fputs(i == 0 ? "{\"responses\":[" : ",", out);
        (void)fputs(json_string_value(part->response), out);
        json_decref(part->response);
        kz_http_request_finish(&part->request);
        free(part);
    }
    (void)fputs("]}", out);
    bool is_written = !ferror(out) && fclose(out) == 0;
    KZ_ASSERT(is_written);
    /* A proxy sees only the status of the whole batch. */
    if (kz_write_probe_is_revoked(batch->call->gateway->write_probe)) {
        kz_reply_lost_rights(batch->call);
    } else {
        kz_reply_text(batch->call, text, size);
    }
    free(text);
    free(batch);
}

static void on_turn(void *data)
{
    struct command_batch *batch = data;

    if (batch->begun_count == batch->count) {
        reply(batch);
        return;
    }
    begin_part(batch);
    if (!batch->is_sequential && batch->begun_count < batch->count)
        kz_exchange_continue(batch->call->exchange, on_turn, batch);
}

/* Returns NULL if BODY is a batch, or else an error message. */
static const char *check_body(const json_t *body)
{
    const json_t *sequential = json_object_get(body, "sequential");
    const json_t *items = json_object_get(body, "requests");

    if (sequential != NULL && !json_is_boolean(sequential))
        return "sequential: must be true or false";
    if (json_array_size(items) == 0 || json_array_size(items) > PARTS_MAX)
        return "requests: must be an array of 1 to 100 objects";
    for (size_t i = 0; i < json_array_size(items); i++) {
        const json_t *item = json_array_get(items, i);
        if (!json_is_string(json_object_get(item, "path")) ||
            !json_is_string(json_object_get(item, "request")) ||
            !json_is_string(json_object_get(json_object_get(item, "body"), "record")))
            return "requests: each must have the strings path and request, and a body with a "
                   "signed record";
    }
    return NULL;
}

void kz_post_batch(struct kz_call *call)
{
    const char *failure = check_body(call->body);
    size_t count = json_array_size(json_object_get(call->body, "requests"));
    size_t part_size = sizeof(struct batch_part) + sizeof *call + sizeof *call->command;

    if (failure != NULL) {
        kz_reply_error(call, "invalid", failure);
        return;
    }
    if (!kz_body_reserve(call, count * part_size)) return;
    struct command_batch *batch = kz_allocator_system.allocate(NULL, sizeof *batch);
    batch->call = call;
    batch->is_sequential = json_is_true(json_object_get(call->body, "sequential"));
    batch->deadline_ms = uv_now(call->gateway->loop) + BEGIN_MS_MAX;
    batch->count = count;
    kz_exchange_continue(call->exchange, on_turn, batch);
}
