/* SPDX-License-Identifier: Apache-2.0 */
/* Submits a signed `application`, and then a `rest` with the family code. */
#include "client/services/gateway/api/handlers/family/resting_application.h"

#include "client/services/gateway/api/handlers/family/place_claims.h"
#include "client/services/gateway/api/operations/place_availability_times.h"
#include "client/services/gateway/api/state/read_your_writes.h"

#include <string.h>

/* No application begins this long before a morning that calls children of its queue. */
#define MARGIN_MS 60000
#define RETRY_MS  5000
/* The ordinal from which the request id of the `rest` is derived. It is above those of a claim, so
 * that GET /api/v1/requests/KEY reports the application. */
#define REST_ORDINAL (KZ_WISHES_MAX + 1)

void kz_resting_application_request_id(const uint8_t key[static KZ_ID_SIZE],
                                       uint8_t out_request[static KZ_ID_SIZE])
{
    kz_claims_request_id(key, REST_ORDINAL, out_request);
}

static const char *code_of(const struct kz_call *call)
{
    return json_string_value(json_object_get(call->body, "rest_with_code"));
}

/* Returns true if children of the queue of APPLICATION are being called, or soon will be. */
static bool is_calling_near(const struct kz_call *call,
                            const struct kz_application_fields *application)
{
    struct kz_view view = kz_call_view(call);
    struct kz_bulletin_view bulletin;
    uint64_t cursor = 0;
    bool is_published = false;

    while (kz_machine_next_bulletin(view.machine, application->territory, &cursor, &bulletin)) {
        if (bulletin.queue.birth_year != application->birth_year ||
            bulletin.queue.kind != application->kind)
            continue;
        if (bulletin.calls_due > 0) return true;
        is_published = is_published || !bulletin.in_priority;
    }
    view.now += MARGIN_MS;
    return is_published && kz_availability_is_opening_due(&view, application->territory);
}

static void reply_unknown(struct kz_call *call)
{
    kz_reply_error(call, "unknown",
                   "the application exists, but may not rest yet; repeat the request");
}

static void on_rest_applied(void *data, bool is_applied)
{
    struct kz_call *call = data;

    if (is_applied) {
        call->write.after_rest(call);
    } else {
        reply_unknown(call);
    }
}

static void on_rest_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct kz_call *call = data;

    if (outcome->code == KEZEK_OK) {
        kz_await_written(call->gateway, outcome, on_rest_applied, call);
    } else if (outcome->code == KEZEK_REFUSED) {
        call->write.after_rest(call); /* A retry would be refused too, and delay the `attend`. */
    } else {
        reply_unknown(call);
    }
}

static void on_application(struct kz_call *call)
{
    struct kz_application_view application;
    struct kezek_command rest = {sizeof rest, .type = "rest", .code = code_of(call),
                                 .application = call->write.index};

    if (!kz_machine_application(kz_mirror_machine(call->gateway->mirror), call->write.index,
                                &application) ||
        (application.state != KZ_WAITING && application.state != KZ_CALLED)) {
        call->write.after_rest(call);
        return;
    }
    kz_resting_application_request_id(call->write.request, rest.request);
    kz_write_choose_actor(call, &rest);
    if (kezek_client_submit(call->write.client, &rest, on_rest_outcome, call, NULL) != KEZEK_OK)
        reply_unknown(call);
}

void kz_resting_application_submit(struct kz_call *call, void (*done)(struct kz_call *call))
{
    static const struct kz_problem calling = {
        .code = "busy",
        .detail = "children of this queue are about to be called; retry in a few seconds",
        .retry_ms = RETRY_MS,
    };
    const struct kz_application_fields *application = &call->command->entry.application;
    uint8_t hash[KZ_HASH_SIZE];

    if (code_of(call) == NULL || kezek_hash_code(code_of(call), hash, NULL) != KEZEK_OK ||
        memcmp(hash, application->secret_hash, sizeof hash) != 0) {
        kz_reply_error(call, "invalid",
                       "rest_with_code: must be the family code whose hash the record has");
    } else if (!kz_call_is_in_ledger(call) && is_calling_near(call, application)) {
        kz_reply_problem(call, &calling);
    } else {
        call->write.after_rest = done;
        kz_write_submit_signed(call, on_application);
    }
}
