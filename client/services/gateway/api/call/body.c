/* SPDX-License-Identifier: Apache-2.0 */
/* Parses a request's JSON within the memory budget, and reads its signed record and request id. */
#include "client/services/gateway/api/call/body.h"

#include "client/services/gateway/api/call/authentication.h"
#include "client/services/gateway/api/call/reply.h"
#include "client/services/gateway/api/call/signed_commands.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/hex.h"
#include "statemachine/record/actor_request.h"
#include "statemachine/record/kindergarten_request.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#define RECORD_AGE_MS_MAX 86400000

bool kz_body_reserve(struct kz_call *call, size_t size)
{
    /* The claims that have priority are small, and no other request may cause their refusal. */
    if (size == 0 || kz_exchange_turn_of(call->exchange).request_class == KZ_CLASS_CLAIM ||
        kz_exchange_reserve_memory(call->exchange, size))
        return true;
    kz_reply_error(call, "busy", "too many large requests are in progress; retry later");
    return false;
}

/* Returns an upper estimate of the memory that the parsed body takes. An empty object
 * has two bytes of text, but Jansson allocates over 200 for it. */
static size_t estimate_size(const struct kz_http_request *request)
{
    size_t size = request->body_size;

    for (size_t i = 0; i < request->body_size; i++) {
        char byte = request->body[i];
        if (byte == '{' || byte == '[') size += 256;
        if (byte == ',' || byte == ':') size += 96;
    }
    return size;
}

static bool read_json(struct kz_call *call)
{
    const struct kz_http_request *request = call->request;
    json_error_t error = {.text = "it is empty"};
    char detail[JSON_ERROR_TEXT_LENGTH + 60];

    if (!kz_body_reserve(call, estimate_size(request))) return false;
    if (request->body_size > 0)
        call->body = json_loadb(request->body, request->body_size, JSON_REJECT_DUPLICATES, &error);
    if (json_is_object(call->body)) return true;
    (void)snprintf(detail, sizeof detail, "the body is not a JSON object: %s",
                   call->body == NULL ? error.text : "it is another type of JSON value");
    kz_reply_error(call, "invalid", detail);
    return false;
}

static bool read_record(struct kz_call *call)
{
    const struct kz_route *route = call->route;
    uint64_t application = route->scope == KZ_SCOPE_APPLICATION ? call->numbers[0] : 0;
    bool is_optional = (route->callers & (KZ_CALLER_ANYBODY | KZ_CALLER_FAMILY)) != 0;
    uint8_t key_hash[KZ_HASH_SIZE];

    if (is_optional && json_object_get(call->body, "record") == NULL) return true;
    call->command = kz_allocator_system.allocate(NULL, sizeof *call->command);
    const char *failure =
        kz_signed_read(call->body, route->body.entry_type, application, call->command);
    if (failure != NULL) {
        kz_reply_error(call, "invalid", failure);
        return false;
    }
    if (!kz_signed_verify(call->gateway, call->command, key_hash)) {
        kz_reply_error(call, "unauthorized", "signature: does not match this record and key");
        return false;
    }
    kz_auth_set_key(call, key_hash);
    return true;
}

bool kz_body_parse_id(const char *text, uint8_t out[static KZ_ID_SIZE])
{
    char digits[2 * KZ_ID_SIZE + 1];

    if (strlen(text) == 36 && text[8] == '-' && text[13] == '-' && text[18] == '-' &&
        text[23] == '-') {
        (void)snprintf(digits, sizeof digits, "%.8s%.4s%.4s%.4s%s", text, text + 9, text + 14,
                       text + 19, text + 24);
        text = digits;
    }
    return kz_hex_read(text, out, KZ_ID_SIZE);
}

/* The request ids that create actors or kindergartens are accepted only for those types. They are
 * predictable, so any visitor could otherwise use them up. */
static bool read_request_id(struct kz_call *call)
{
    const char *key = kz_http_request_header(call->request, "Idempotency-Key");
    uint8_t type = call->route->body.entry_type;
    uint8_t request[KZ_ID_SIZE];

    if (key == NULL || !kz_body_parse_id(key, request) || !kz_has_request(request) ||
        (type != KZ_ACTOR && kz_actor_request_matches(request)) ||
        (type != KZ_KINDERGARTEN && kz_kindergarten_request_matches(request))) {
        kz_reply_error(call, "invalid",
                       "Idempotency-Key: must be 32 random hexadecimal digits or a random UUID");
        return false;
    }
    memcpy(call->write.request, request, sizeof request);
    if (call->command == NULL || memcmp(call->command->entry.request, request, sizeof request) == 0)
        return true;
    kz_reply_error(call, "invalid", "Idempotency-Key: must equal the record's request id");
    return false;
}

bool kz_body_read_optional_id(struct kz_call *call)
{
    const char *key = kz_http_request_header(call->request, "Idempotency-Key");

    return key == NULL || key[0] == '\0' || read_request_id(call);
}

/* The nodes refuse a record after minutes. This wider bound keeps one whose request id has expired
 * from serving as a credential for the gateway's own comparisons. */
static bool check_age(struct kz_call *call)
{
    if (call->command == NULL ||
        call->command->entry.signature.signed_at > (int64_t)time(NULL) * 1000 - RECORD_AGE_MS_MAX ||
        kz_call_is_in_ledger(call))
        return true;
    kz_reply_error(call, "not_allowed",
                   "record: was signed too long ago; check the device's clock, and sign it again");
    return false;
}

bool kz_body_read(struct kz_call *call)
{
    if (call->route->body.format == KZ_BODY_IGNORED) return true;
    if (!read_json(call)) return false;
    return call->route->body.entry_type == 0 ||
           (read_record(call) && read_request_id(call) && check_age(call));
}
