/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for the commands that create or change an application. A family authenticates them with
 * its secret code, and staff send them as signed records. Claims of kindergarten places are handled
 * in place_claims.c. */
#include "client/gateway/api/application_details.h"
#include "client/gateway/api/family_code_index.h"
#include "client/gateway/api/handlers/handlers.h"
#include "client/gateway/api/handlers/place_claims.h"
#include "client/gateway/api/rate_limit.h"
#include "client/gateway/api/signed_commands.h"
#include "client/gateway/api/submit.h"
#include "client/gateway/pseudonyms/client.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <string.h>

/* ---- Creating an application ---- */

/* Refunds one failed search to the clerk's rate limit. Searches that find no child are
 * rate-limited. But a clerk normally makes one such search before creating each application, to
 * check that the child has none yet. Without the refund, this routine check would use up the
 * limit. */
static void refund_search(const struct kz_write *write)
{
    const struct kz_call *call = write->call;

    if (call->principal.is_staff && !write->is_repeated)
        kz_rate_limit_refund(call->gateway->limits, KZ_LIMIT_MISSES, call->principal.key_hash,
                             KZ_HASH_SIZE, uv_now(call->gateway->loop));
}

static void on_created(struct kz_write *write)
{
    const struct kz_view view = kz_call_view(write->call);
    struct kz_application_view application;
    struct kz_local local;

    if (!kz_machine_application(view.machine, write->index, &application) ||
        !kz_local_read(&view, application.queue.territory, &local)) {
        kz_write_reply_error(write, "unknown_application", NULL);
        return;
    }
    refund_search(write);
    /* A retry gets the same response as the first attempt, even if the position has changed
     * since. */
    uint32_t position = write->is_repeated
                            ? kz_application_first_position(write->call, write->index)
                            : application.position;
    kz_write_reply(write, 201,
                   json_pack("{sI sI si ss so sI}", "application", (json_int_t)write->index,
                             "territory", (json_int_t)application.queue.territory, "birth_year",
                             (int)application.queue.birth_year, "kind",
                             kz_enum_name(&kz_kind_names, application.queue.kind), "applied_at",
                             kz_json_instant(&local, application.applied_at), "position",
                             (json_int_t)position));
}

/* Fills COMMAND from BODY. Returns NULL on success, or an error message. */
static const char *read_application(const json_t *body, struct kezek_command *command)
{
    const json_t *territory = json_object_get(body, "territory");
    const json_t *birth_year = json_object_get(body, "birth_year");
    const char *kind = json_string_value(json_object_get(body, "kind"));
    const char *secret_hash = json_string_value(json_object_get(body, "secret_hash"));

    if (json_integer_value(territory) < 1 || json_integer_value(territory) > UINT32_MAX)
        return "territory: must be a territory number";
    if (json_integer_value(birth_year) < KZ_BIRTH_YEAR_MIN ||
        json_integer_value(birth_year) > KZ_BIRTH_YEAR_MAX)
        return "birth_year: must be between 2000 and 2199";
    if (kind == NULL || kezek_command_set(command, "kind", kind, NULL) != KEZEK_OK)
        return "kind: must be ordinary or correctional";
    if (secret_hash == NULL || !kz_hex_read(secret_hash, command->secret_hash, KZ_HASH_SIZE))
        return "secret_hash: must be 64 hexadecimal digits";
    command->territory = (uint32_t)json_integer_value(territory);
    command->birth_year = (uint16_t)json_integer_value(birth_year);
    command->category = "general";
    return NULL;
}

/* Enforces the rate limit LIMIT for SUBJECT. If the limit has been reached, responds with
 * `too_many` and returns true. UNIT ends the error message, as in "the limit is 5 UNIT". A retry is
 * exempt if its first attempt is already in the ledger. */
static bool refuse_if_limited(struct kz_write *write, enum kz_limit limit, const void *subject,
                              size_t size, const char *unit)
{
    const struct kz_gateway *gateway = write->call->gateway;
    uint32_t wait_ms =
        kz_rate_limit_wait_ms(gateway->limits, limit, subject, size, uv_now(gateway->loop));
    char detail[100];
    const struct kz_problem problem = {.code = "too_many", .detail = detail, .retry_ms = wait_ms};

    (void)snprintf(detail, sizeof detail, "the limit is %u %s",
                   kz_rate_limit_max(gateway->limits, limit), unit);
    if (wait_ms == 0 || kz_write_is_in_ledger(write->call, write->request, NULL, NULL))
        return false;
    kz_write_reply_problem(write, &problem);
    return true;
}

/* Enforces the rate limit of whoever sent a new application. A partner (a company's program) is
 * limited by its key, and any other client by its IP address. If the limit has been reached,
 * responds with `too_many` and returns true. */
static bool refuse_if_sender_limited(struct kz_write *write)
{
    const struct kz_api_principal *principal = &write->call->principal;
    const char *address = kz_exchange_address(write->call->exchange);

    if (principal->is_partner)
        return refuse_if_limited(write, KZ_LIMIT_PSEUDONYMS, principal->partner,
                                 sizeof principal->partner,
                                 "identity numbers per day; the operator can raise it");
    return refuse_if_limited(write, KZ_LIMIT_APPLICATIONS_OF_ADDRESS, address, strlen(address),
                             "applications per hour from one address; the operator can raise it");
}

static void count_application(struct kz_write *write)
{
    const struct kz_gateway *gateway = write->call->gateway;
    const struct kz_api_principal *principal = &write->call->principal;
    const char *address = kz_exchange_address(write->call->exchange);
    uint64_t now_ms = uv_now(gateway->loop);

    kz_rate_limit_count(gateway->limits, KZ_LIMIT_APPLICATIONS_OF_CHILD, write->child,
                        sizeof write->child, now_ms);
    if (principal->is_partner) {
        kz_rate_limit_count(gateway->limits, KZ_LIMIT_PSEUDONYMS, principal->partner,
                            sizeof principal->partner, now_ms);
    } else {
        kz_rate_limit_count(gateway->limits, KZ_LIMIT_APPLICATIONS_OF_ADDRESS, address,
                            strlen(address), now_ms);
    }
}

static void submit_application(struct kz_write *write)
{
    struct kezek_command command = {sizeof command, .type = "application"};
    const char *failure = read_application(write->call->body, &command);

    if (failure != NULL) {
        kz_write_reply_error(write, "invalid", failure);
        return;
    }
    if (refuse_if_limited(write, KZ_LIMIT_APPLICATIONS_OF_CHILD, write->child, sizeof write->child,
                          "applications per day for one child"))
        return;
    memcpy(command.child, write->child, sizeof command.child);
    write->on_decided = count_application;
    kz_write_submit(write, &command, on_created);
}

/* Sends the error response for a write that could not get the child's pseudonym. */
static void reply_pseudonym_error(struct kz_write *write, enum kz_pseudonym_result answer)
{
    if (answer == KZ_PSEUDONYM_NONE) {
        kz_write_reply_error(write, "invalid", "iin: is not a valid identity number");
    } else {
        kz_write_reply_error(write, "busy", "the pseudonym server is busy or unavailable");
    }
}

static void on_pseudonym(void *data, enum kz_pseudonym_result answer,
                         const uint8_t child[static KZ_PSEUDONYM_SIZE])
{
    struct kz_write *write = data;

    if (answer != KZ_PSEUDONYM_OK) {
        reply_pseudonym_error(write, answer);
        return;
    }
    memcpy(write->child, child, sizeof write->child);
    submit_application(write);
}

void kz_post_application(struct kz_call *call)
{
    struct kz_gateway *gateway = call->gateway;
    const char *iin = json_string_value(json_object_get(call->body, "iin"));

    if (json_object_get(call->body, "record") != NULL) {
        kz_signed_submit(call, KZ_APPLICATION, on_created);
        return;
    }
    struct kz_write *write = kz_write_begin(call);
    if (write == NULL) return;
    if (iin == NULL) {
        kz_write_reply_error(write, "invalid", "iin: must be a string of 12 digits");
    } else if (gateway->pseudonyms == NULL) {
        kz_write_reply_error(write, "busy", "this gateway has no pseudonym server");
    } else if (!refuse_if_sender_limited(write)) {
        kz_pseudonyms_request(gateway->pseudonyms, iin, on_pseudonym, write);
    }
}

/* ---- Finding an application by its family code ---- */

void kz_post_find(struct kz_call *call)
{
    const struct kz_gateway *gateway = call->gateway;
    const char *text = json_string_value(json_object_get(call->body, "secret_hash"));
    uint8_t hash[KZ_HASH_SIZE];

    if (text == NULL || !kz_hex_read(text, hash, sizeof hash)) {
        kz_reply_error(call, "invalid", "secret_hash: must be 64 hexadecimal digits");
        return;
    }
    uint64_t number = kz_code_index_find(gateway->codes, kz_mirror_machine(gateway->mirror), hash);
    if (number == 0) {
        kz_reply_error(call, "unknown_application", "no application has this code");
    } else {
        kz_reply(call, 200, json_pack("{sI}", "application", (json_int_t)number));
    }
}

/* ---- Changing an application ---- */

static void on_changed(struct kz_write *write)
{
    const struct kz_machine *machine = kz_mirror_machine(write->call->gateway->mirror);
    struct kz_application_view application;

    if (!kz_machine_application(machine, write->call->numbers[0], &application)) {
        kz_write_reply_error(write, "unknown_application", NULL);
        return;
    }
    kz_write_reply(write, 200,
                   json_pack("{sI ss sI sI}", "application", (json_int_t)application.number,
                             "state", kz_enum_name(&kz_application_state_names, application.state),
                             "position", (json_int_t)application.position, "index",
                             (json_int_t)write->index));
}

/* Submits a command of TYPE for the application that the URL path names. If staff sent the request,
 * its body contains a complete signed command, and COMMAND is ignored. If a family sent it, COMMAND
 * is submitted. The caller must have set the fields of COMMAND that are specific to TYPE. */
static void write_change(struct kz_call *call, enum kz_entry_type type,
                         struct kezek_command *command)
{
    command->size = sizeof *command;
    command->type = kz_enum_name(&kz_entry_type_names, type);
    command->application = call->numbers[0];
    command->code = call->principal.code;
    if (json_object_get(call->body, "record") != NULL) {
        kz_signed_submit(call, type, on_changed);
    } else if (!call->principal.is_family) {
        kz_reply_error(call, "unauthorized",
                       "Authorization: Receipt followed by the family code is required");
    } else {
        struct kz_write *write = kz_write_begin(call);
        if (write != NULL && !kz_signed_refuse_changed(write, NULL))
            kz_write_submit(write, command, on_changed);
    }
}

/* Submits a command of TYPE whose only field is the application number. */
static void change(struct kz_call *call, enum kz_entry_type type)
{
    struct kezek_command command = {.size = 0};
    write_change(call, type, &command);
}

void kz_post_decline(struct kz_call *call)
{
    change(call, KZ_DECLINE);
}

void kz_post_withdraw(struct kz_call *call)
{
    change(call, KZ_WITHDRAW);
}

void kz_post_ready(struct kz_call *call)
{
    change(call, KZ_READY);
}

void kz_post_rest(struct kz_call *call)
{
    change(call, KZ_REST);
}

void kz_post_wish(struct kz_call *call)
{
    const struct kz_view view = kz_call_view(call);
    uint32_t wishes[KZ_WISHES_MAX] = {0};
    bool is_signed = json_object_get(call->body, "record") != NULL;

    if (!kz_view_has_wishes(&view)) {
        kz_reply_problem(
            call, &(struct kz_problem){
                      .code = "busy",
                      .title_key = "no_changes",
                      .detail = "wishes need newer rules; all nodes must be upgraded first"});
        return;
    }
    if (!is_signed && kz_claims_read_wishes(call->body, wishes) < 0) {
        kz_reply_error(call, "invalid",
                       "kindergartens: must be an array of up to 5 distinct numbers in order of "
                       "preference, or [] for none");
        return;
    }
    struct kezek_command command = {
        .first = wishes[0],
        .second = wishes[1],
        .third = wishes[2],
        .fourth = wishes[3],
        .fifth = wishes[4],
    };
    write_change(call, KZ_WISH, &command);
}

/* The following handlers are only for clerks and administrators, so each one requires a command
 * with a staff signature. */
void kz_post_reclassify(struct kz_call *call)
{
    kz_signed_submit(call, KZ_RECLASSIFY, on_changed);
}

void kz_post_correct(struct kz_call *call)
{
    kz_signed_submit(call, KZ_CORRECT, on_changed);
}

void kz_post_reinstate(struct kz_call *call)
{
    kz_signed_submit(call, KZ_REINSTATE, on_changed);
}

void kz_post_secret(struct kz_call *call)
{
    kz_signed_submit(call, KZ_SECRET, on_changed);
}

void kz_post_twin(struct kz_call *call)
{
    kz_signed_submit(call, KZ_TWIN, on_changed);
}

void kz_post_extend(struct kz_call *call)
{
    kz_signed_submit(call, KZ_EXTEND, on_changed);
}

void kz_post_revoke(struct kz_call *call)
{
    kz_signed_submit(call, KZ_REVOKE, on_changed);
}

/* Only an administrator may send this command. */
void kz_post_redate(struct kz_call *call)
{
    kz_signed_submit(call, KZ_REDATE, on_changed);
}
