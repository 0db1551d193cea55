/* SPDX-License-Identifier: Apache-2.0 */
/* The handler that converts children's identity numbers to pseudonyms, which are keyed hashes. It
 * is used by partners' programs and by the import of a register. */
#include "client/gateway/api/call/authentication.h"
#include "client/gateway/api/handlers/handlers.h"
#include "client/gateway/base/rate_limit.h"
#include "client/gateway/pseudonyms/client.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NUMBERS_MAX 100

/* The identity numbers of one request. All are sent to the pseudonym server at once, and the
 * response is sent when the last result arrives. */
struct batch {
    struct kz_call *call;
    /* The hash of the client's public key. It identifies the client for the rate limit. */
    const uint8_t *subject;
    size_t count;
    size_t waiting;
    bool is_busy; /* True if the pseudonym server was busy or unavailable for any of the numbers. */
    struct item {
        struct batch *batch;
        bool has_pseudonym;
        uint8_t child[KZ_PSEUDONYM_SIZE];
    } items[NUMBERS_MAX];
};

static void reply(struct batch *batch)
{
    char hex[2 * KZ_PSEUDONYM_SIZE + 1];
    struct kz_call *call = batch->call;
    json_t *children = json_array();

    for (size_t i = 0; i < batch->count; i++) {
        const struct item *item = &batch->items[i];
        (void)json_array_append_new(
            children, item->has_pseudonym
                          ? json_string(kz_hex_write(item->child, sizeof item->child, hex))
                          : json_null());
    }
    if (batch->is_busy) {
        json_decref(children);
        kz_reply_error(call, "busy", "the pseudonym server is busy or unavailable");
    } else {
        kz_reply(call, 200, json_pack("{so}", "child", children));
    }
    free(batch);
}

/* Stores the pseudonym server's response for one identity number. The number was charged to the
 * client's rate limit in advance, so the charge is refunded if no pseudonym was returned. */
static void on_pseudonym(void *data, enum kz_pseudonym_result answer,
                         const uint8_t child[static KZ_PSEUDONYM_SIZE])
{
    struct item *item = data;
    struct batch *batch = item->batch;
    const struct kz_gateway *gateway = batch->call->gateway;

    item->has_pseudonym = answer == KZ_PSEUDONYM_OK;
    memcpy(item->child, child, sizeof item->child);
    if (answer == KZ_PSEUDONYM_BUSY) batch->is_busy = true;
    if (!item->has_pseudonym)
        kz_rate_limit_refund(gateway->limits, KZ_LIMIT_PSEUDONYMS, batch->subject, KZ_HASH_SIZE,
                             uv_now(gateway->loop));
    if (--batch->waiting == 0) reply(batch);
}

static void request_pseudonyms(struct kz_call *call, const json_t *numbers, const uint8_t *subject)
{
    struct batch *batch = kz_allocator_system.allocate(NULL, sizeof *batch);
    size_t count = json_array_size(numbers);

    batch->call = call;
    batch->subject = subject;
    batch->count = batch->waiting = count;
    /* The last call of on_pseudonym() frees the batch, so do not use it after this loop. */
    for (size_t i = 0; i < count; i++) {
        batch->items[i].batch = batch;
        kz_pseudonyms_request(call->gateway->pseudonyms,
                              json_string_value(json_array_get(numbers, i)), on_pseudonym,
                              &batch->items[i]);
    }
}

/* Charges COUNT identity numbers to SUBJECT's daily rate limit. If that would exceed the limit,
 * responds with `too_many` and returns false. */
static bool charge_rate_limit(struct kz_call *call, const uint8_t *subject, size_t count)
{
    const struct kz_gateway *gateway = call->gateway;
    char detail[100];
    const struct kz_problem problem = {
        .code = "too_many",
        .detail = detail,
        .retry_ms = kz_rate_limit_take(gateway->limits, KZ_LIMIT_PSEUDONYMS, subject, KZ_HASH_SIZE,
                                       (uint32_t)count, uv_now(gateway->loop)),
    };

    if (problem.retry_ms == 0) return true;
    (void)snprintf(detail, sizeof detail,
                   "the limit is %u identity numbers per day; the operator can raise it",
                   kz_rate_limit_max(gateway->limits, KZ_LIMIT_PSEUDONYMS));
    kz_reply_problem(call, &problem);
    return false;
}

static bool is_string_list(const json_t *numbers)
{
    size_t count = json_array_size(numbers);

    for (size_t i = 0; i < count; i++)
        if (!json_is_string(json_array_get(numbers, i))) return false;
    return count >= 1 && count <= NUMBERS_MAX;
}

void kz_post_pseudonyms(struct kz_call *call)
{
    const json_t *numbers = json_object_get(call->body, "iin");
    const struct kz_api_principal *principal = &call->principal;
    const uint8_t *subject = principal->is_partner ? principal->partner : principal->key_hash;

    if (!principal->is_partner && !principal->is_staff) {
        kz_reply_error(
            call, "unauthorized",
            "either Authorization: Staff followed by a JWS, or Kezek-Partner is required");
    } else if (!principal->is_partner && !kz_auth_key_has_role(call, subject, KZ_ADMINISTRATOR)) {
        kz_reply_error(call, "not_allowed",
                       "only administrators and partners may use this endpoint");
    } else if (!is_string_list(numbers)) {
        kz_reply_error(call, "invalid", "iin: must be an array of 1 to 100 strings of 12 digits");
    } else if (call->gateway->pseudonyms == NULL) {
        kz_reply_error(call, "busy", "this gateway has no pseudonym server");
    } else if (charge_rate_limit(call, subject, json_array_size(numbers))) {
        request_pseudonyms(call, numbers, subject);
    }
}
