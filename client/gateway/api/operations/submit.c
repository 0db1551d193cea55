/* SPDX-License-Identifier: Apache-2.0 */
/* Submits commands through libkezek, and converts their outcomes to HTTP responses. */
#include "client/gateway/api/operations/submit.h"

#include "client/gateway/api/call/authentication.h"
#include "client/gateway/api/operations/place_availability_times.h"
#include "client/gateway/api/operations/refusal_reasons.h"
#include "client/gateway/api/state/read_your_writes.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/hex.h"
#include "statemachine/record/actor_request.h"
#include "statemachine/record/kindergarten_request.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

bool kz_write_read_id(const char *text, uint8_t out[static KZ_ID_SIZE])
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

struct kz_write *kz_write_begin_typed(struct kz_call *call, enum kz_entry_type type)
{
    const char *key = kz_http_request_header(call->request, "Idempotency-Key");
    uint8_t request[KZ_ID_SIZE];

    if (key == NULL || !kz_write_read_id(key, request) || !kz_has_request(request) ||
        (type != KZ_ACTOR && kz_actor_request_matches(request)) ||
        (type != KZ_KINDERGARTEN && kz_kindergarten_request_matches(request))) {
        kz_reply_error(call, "invalid",
                       "Idempotency-Key: must be 32 random hexadecimal digits or a random UUID");
        return NULL;
    }
    struct kz_write *write = kz_allocator_system.allocate(NULL, sizeof *write);
    write->call = call;
    write->client = kezek_uv_client(call->gateway->kezek);
    memcpy(write->request, request, sizeof request);
    return write;
}

struct kz_write *kz_write_begin(struct kz_call *call)
{
    return kz_write_begin_typed(call, KZ_APPLICATION); /* This type has no ids of its own. */
}

struct kz_write *kz_write_begin_random(struct kz_call *call, struct kezek_client *client)
{
    struct kz_write *write = kz_allocator_system.allocate(NULL, sizeof *write);

    write->call = call;
    write->client = client;
    /* Generate a random request id. A failure can be ignored: the id then stays zero, and libkezek
     * generates one when the command is submitted. */
    (void)kezek_draw_request(write->request, NULL);
    return write;
}

bool kz_write_is_in_ledger(const struct kz_call *call, const uint8_t request[static KZ_ID_SIZE],
                           uint64_t *out_index, enum kz_result *out_result)
{
    const struct kz_view view = kz_call_view(call);
    uint64_t index;
    enum kz_result result;

    if (!kz_machine_request(view.machine, request, view.now, &index, &result)) return false;
    if (out_index != NULL) *out_index = index;
    if (out_result != NULL) *out_result = result;
    return true;
}

bool kz_write_begin_edit(struct kz_write *write, uint32_t territory, uint32_t kindergarten)
{
    struct kz_call *call = write->call;
    bool may_edit = kz_auth_has_role(call, KZ_ADMINISTRATOR, territory, 0) ||
                    kz_auth_is_head(call, kindergarten);

    if (!may_edit || json_object_get(call->body, "seen") == NULL) return true;
    for (const struct kz_write *other = call->gateway->edits; other != NULL;
         other = other->next_edit) {
        if (other->edited_territory == territory && other->edited_kindergarten == kindergarten &&
            memcmp(other->request, write->request, KZ_ID_SIZE) != 0) {
            kz_write_reply_error(write, "busy", "another edit is being written; retry");
            return false;
        }
    }
    write->edited_territory = territory;
    write->edited_kindergarten = kindergarten;
    write->next_edit = call->gateway->edits;
    call->gateway->edits = write;
    return true;
}

/* ---- Responses ---- */

static void end_edit(const struct kz_write *write)
{
    struct kz_write **link = &write->call->gateway->edits;

    while (*link != NULL && *link != write)
        link = &(*link)->next_edit;
    if (*link != NULL) *link = write->next_edit;
}

void kz_write_reply(struct kz_write *write, unsigned status, json_t *json)
{
    struct kz_call *call = write->call;

    end_edit(write);
    free(write);
    kz_reply(call, status, json);
}

void kz_write_reply_problem(struct kz_write *write, const struct kz_problem *problem)
{
    struct kz_call *call = write->call;
    struct kz_problem complete = *problem;

    complete.request = write->request;
    end_edit(write);
    kz_reply_problem(call, &complete);
    free(write);
}

void kz_write_reply_error(struct kz_write *write, const char *code, const char *detail)
{
    const struct kz_problem problem = {.code = code, .detail = detail};
    kz_write_reply_problem(write, &problem);
}

static const char *find_reason(const struct kz_write *write, const struct kezek_outcome *outcome)
{
    struct kz_entry command;

    if (outcome->record == NULL ||
        kz_record_decode(outcome->record, outcome->record_size, &command) != KZ_OK)
        return NULL;
    return kz_refusal_reason(kz_mirror_machine(write->call->gateway->mirror), &command,
                             outcome->result);
}

void kz_write_reply_outcome(struct kz_write *write, const struct kezek_outcome *outcome)
{
    struct kz_problem problem = {.code = "busy", .retry_ms = outcome->retry_ms};

    if (outcome->text[0] != '\0') problem.detail = outcome->text;
    if (outcome->code == KEZEK_UNAVAILABLE) problem.title_key = "no_changes";
    if (outcome->result != NULL && strcmp(outcome->result, "ok") != 0) {
        problem.code = outcome->result;
        problem.reason = find_reason(write, outcome);
        problem.retry_ms = 0;
    } else if (outcome->code == KEZEK_UNKNOWN || outcome->code == KEZEK_CLOSED) {
        problem.code = "unknown";
    } else if (outcome->code == KEZEK_USAGE) {
        problem.code = "invalid";
        problem.retry_ms = 0;
    }
    if (write->kindergarten != 0) {
        const struct kz_view view = kz_call_view(write->call);
        kz_availability_add_time(&view, write->call->numbers[0], write->kindergarten, &problem);
    }
    kz_write_reply_problem(write, &problem);
}

/* ---- Submitting ---- */

static void on_applied(void *data, bool is_applied)
{
    struct kz_write *write = data;

    if (is_applied) {
        write->done(write);
    } else {
        kz_write_reply_error(
            write, "unknown",
            "the cluster stored the entry, but the gateway has not received it yet");
    }
}

void kz_write_conclude(struct kz_write *write, const struct kezek_outcome *outcome)
{
    bool is_decided = outcome->code == KEZEK_OK || outcome->code == KEZEK_REFUSED;

    if (write->on_conflict != NULL && outcome->result != NULL &&
        strcmp(outcome->result, "conflict") == 0) {
        void (*on_conflict)(struct kz_write *) = write->on_conflict;
        write->on_conflict = NULL;
        on_conflict(write);
        return;
    }
    if (is_decided && !outcome->repeated && write->on_decided != NULL) write->on_decided(write);
    if (outcome->code != KEZEK_OK) {
        kz_write_reply_outcome(write, outcome);
        return;
    }
    write->index = outcome->index;
    write->is_repeated = outcome->repeated;
    kz_await_written(write->call->gateway, outcome, on_applied, write);
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    kz_write_conclude(data, outcome);
}

static void refuse(struct kz_write *write, const struct kezek_error *error)
{
    struct kezek_outcome outcome = {.code = error->code, .retry_ms = error->retry_ms};
    memcpy(outcome.text, error->text, sizeof outcome.text);
    kz_write_reply_outcome(write, &outcome);
}

void kz_write_submit(struct kz_write *write, struct kezek_command *command,
                     void (*done)(struct kz_write *write))
{
    struct kezek_error error;

    memcpy(command->request, write->request, sizeof command->request);
    write->done = done;
    if (kezek_client_submit(write->client, command, on_outcome, write, &error) != KEZEK_OK)
        refuse(write, &error);
}

void kz_write_submit_record(struct kz_write *write, const uint8_t *record, size_t size,
                            void (*done)(struct kz_write *write))
{
    struct kezek_error error;

    write->done = done;
    if (kezek_client_submit_record(write->client, record, size, on_outcome, write, &error) !=
        KEZEK_OK)
        refuse(write, &error);
}
