/* SPDX-License-Identifier: Apache-2.0 */
/* What families write, but for a claim: see claims.c. Clerks do the same for them, by signed
 * records. */
#include "client/gateway/api/application_details.h"
#include "client/gateway/api/code_index.h"
#include "client/gateway/api/handlers/claims.h"
#include "client/gateway/api/handlers/handlers.h"
#include "client/gateway/api/rate_limit.h"
#include "client/gateway/api/signed_commands.h"
#include "client/gateway/api/submit.h"
#include "client/gateway/pseudonyms/client.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <string.h>

/* ---- A new application ---- */

/* A clerk who enters a child was right to ask for its number, though no queue had it. */
static void forgive_search(const struct kz_write *write)
{
    const struct kz_call *call = write->call;

    if (call->asker.is_staff && !write->is_repeated)
        kz_rate_limit_forgive(call->gateway->limits, KZ_LIMIT_MISSES, call->asker.key_hash,
                              KZ_HASH_SIZE, uv_now(call->gateway->loop));
}

static void on_entered(struct kz_write *write)
{
    const struct kz_view view = kz_call_view(write->call);
    struct kz_application_view application;
    struct kz_local local;

    if (!kz_machine_application(view.machine, write->index, &application) ||
        !kz_local_read(&view, application.queue.territory, &local)) {
        kz_write_reply_word(write, "unknown_application", NULL);
        return;
    }
    forgive_search(write);
    /* A repeat is answered like the first time, wherever the child stands now. */
    uint32_t position = write->is_repeated
                            ? kz_application_first_position(write->call, write->index)
                            : application.position;
    kz_write_reply(write, 201,
                   json_pack("{sI sI si ss so sI}", "application", (json_int_t)write->index,
                             "territory", (json_int_t)application.queue.territory, "birth_year",
                             (int)application.queue.birth_year, "kind",
                             kz_enum_name(&kz_kind_words, application.queue.kind), "applied_at",
                             kz_json_instant(&local, application.applied_at), "position",
                             (json_int_t)position));
}

/* Fills COMMAND from the body. Returns: what is wrong with it; NULL when all is there. */
static const char *read_application(const json_t *body, struct kezek_command *command)
{
    const json_t *territory = json_object_get(body, "territory");
    const json_t *birth_year = json_object_get(body, "birth_year");
    const char *kind = json_string_value(json_object_get(body, "kind"));
    const char *secret_hash = json_string_value(json_object_get(body, "secret_hash"));

    if (json_integer_value(territory) < 1 || json_integer_value(territory) > UINT32_MAX)
        return "territory: its number";
    if (json_integer_value(birth_year) < KZ_BIRTH_YEAR_MIN ||
        json_integer_value(birth_year) > KZ_BIRTH_YEAR_MAX)
        return "birth_year: from 2000 to 2199";
    if (kind == NULL || kezek_command_set(command, "kind", kind, NULL) != KEZEK_OK)
        return "kind: ordinary or correctional";
    if (secret_hash == NULL || !kz_hex_read(secret_hash, command->secret_hash, KZ_HASH_SIZE))
        return "secret_hash: 64 hexadecimal digits";
    command->territory = (uint32_t)json_integer_value(territory);
    command->birth_year = (uint16_t)json_integer_value(birth_year);
    command->category = "general";
    return NULL;
}

/* Returns: whether WHO has entered too much already; then that was answered. A request that the
 * ledger has is only answered again. */
static bool is_over(struct kz_write *write, enum kz_limit limit, const void *who, size_t size,
                    const char *what)
{
    const struct kz_gateway *gateway = write->call->gateway;
    uint32_t wait_ms =
        kz_rate_limit_wait_ms(gateway->limits, limit, who, size, uv_now(gateway->loop));
    char detail[100];
    const struct kz_problem problem = {.word = "too_many", .detail = detail, .retry_ms = wait_ms};

    (void)snprintf(detail, sizeof detail, "%u %s", kz_rate_limit_most(gateway->limits, limit),
                   what);
    if (wait_ms == 0 || kz_write_is_known(write->call, write->request, NULL, NULL)) return false;
    kz_write_reply_problem(write, &problem);
    return true;
}

/* Returns: whether the one who carries the call may enter no more; then that was answered. That is
 * a partner, or an address, behind which a mobile operator's families may stand. */
static bool is_carrier_over(struct kz_write *write)
{
    const struct kz_caller *asker = &write->call->asker;
    const char *address = kz_exchange_address(write->call->exchange);

    if (asker->is_partner)
        return is_over(write, KZ_LIMIT_PSEUDONYMS, asker->partner, sizeof asker->partner,
                       "identity numbers a day; the operator may allow more");
    return is_over(write, KZ_LIMIT_APPLICATIONS_OF_ADDRESS, address, strlen(address),
                   "an hour from an address; the operator may allow more");
}

static void count(struct kz_write *write)
{
    const struct kz_gateway *gateway = write->call->gateway;
    const struct kz_caller *asker = &write->call->asker;
    const char *address = kz_exchange_address(write->call->exchange);
    uint64_t now_ms = uv_now(gateway->loop);

    kz_rate_limit_count(gateway->limits, KZ_LIMIT_APPLICATIONS_OF_CHILD, write->child,
                        sizeof write->child, now_ms);
    if (asker->is_partner) {
        kz_rate_limit_count(gateway->limits, KZ_LIMIT_PSEUDONYMS, asker->partner,
                            sizeof asker->partner, now_ms);
    } else {
        kz_rate_limit_count(gateway->limits, KZ_LIMIT_APPLICATIONS_OF_ADDRESS, address,
                            strlen(address), now_ms);
    }
}

static void enter(struct kz_write *write)
{
    struct kezek_command command = {sizeof command, .type = "application"};
    const char *wrong = read_application(write->call->body, &command);

    if (wrong != NULL) {
        kz_write_reply_word(write, "invalid", wrong);
        return;
    }
    if (is_over(write, KZ_LIMIT_APPLICATIONS_OF_CHILD, write->child, sizeof write->child,
                "a day for a child"))
        return;
    memcpy(command.child, write->child, sizeof command.child);
    write->judged = count;
    kz_write_submit(write, &command, on_entered);
}

/* Answers instead of a call that needs the pseudonym and did not get it. */
static void reply_without_child(struct kz_write *write, enum kz_pseudonym_answer answer)
{
    if (answer == KZ_PSEUDONYM_NONE) {
        kz_write_reply_word(write, "invalid", "iin: nobody has this identity number");
    } else {
        kz_write_reply_word(write, "busy", "identity numbers can not be taken now");
    }
}

static void on_child(void *data, enum kz_pseudonym_answer answer,
                     const uint8_t child[static KZ_PSEUDONYM_SIZE])
{
    struct kz_write *write = data;

    if (answer != KZ_PSEUDONYM_OK) {
        reply_without_child(write, answer);
        return;
    }
    memcpy(write->child, child, sizeof write->child);
    enter(write);
}

void kz_post_application(struct kz_call *call)
{
    struct kz_gateway *gateway = call->gateway;
    const char *iin = json_string_value(json_object_get(call->body, "iin"));

    if (json_object_get(call->body, "record") != NULL) {
        kz_signed_submit(call, KZ_APPLICATION, on_entered);
        return;
    }
    struct kz_write *write = kz_write_begin(call);
    if (write == NULL) return;
    if (iin == NULL) {
        kz_write_reply_word(write, "invalid", "iin: 12 digits");
    } else if (gateway->pseudonyms == NULL) {
        kz_write_reply_word(write, "busy", "this gateway has no keys process");
    } else if (!is_carrier_over(write)) {
        kz_pseudonyms_ask(gateway->pseudonyms, iin, on_child, write);
    }
}

/* ---- The number of a family that has its code alone ---- */

void kz_post_find(struct kz_call *call)
{
    const struct kz_gateway *gateway = call->gateway;
    const char *text = json_string_value(json_object_get(call->body, "secret_hash"));
    uint8_t hash[KZ_HASH_SIZE];

    if (text == NULL || !kz_hex_read(text, hash, sizeof hash)) {
        kz_reply_word(call, "invalid", "secret_hash: 64 hexadecimal digits");
        return;
    }
    uint64_t number = kz_codes_find(gateway->codes, kz_mirror_machine(gateway->follower), hash);
    if (number == 0) {
        kz_reply_word(call, "unknown_application", "no application has this code");
    } else {
        kz_reply(call, 200, json_pack("{sI}", "application", (json_int_t)number));
    }
}

/* ---- What changes an application ---- */

static void on_changed(struct kz_write *write)
{
    const struct kz_machine *machine = kz_mirror_machine(write->call->gateway->follower);
    struct kz_application_view application;

    if (!kz_machine_application(machine, write->call->numbers[0], &application)) {
        kz_write_reply_word(write, "unknown_application", NULL);
        return;
    }
    kz_write_reply(write, 200,
                   json_pack("{sI ss sI sI}", "application", (json_int_t)application.number,
                             "state", kz_enum_name(&kz_application_state_words, application.state),
                             "position", (json_int_t)application.position, "index",
                             (json_int_t)write->index));
}

/* Writes COMMAND, whose fields beside the application's number are set, as the family. */
static void write_change(struct kz_call *call, enum kz_entry_type type,
                         struct kezek_command *command)
{
    command->size = sizeof *command;
    command->type = kz_enum_name(&kz_entry_type_words, type);
    command->application = call->numbers[0];
    command->code = call->asker.code;
    if (json_object_get(call->body, "record") != NULL) {
        kz_signed_submit(call, type, on_changed);
    } else if (!call->asker.is_family) {
        kz_reply_word(call, "unauthorized", "Authorization: Receipt, and the family's code");
    } else {
        struct kz_write *write = kz_write_begin(call);
        if (write != NULL && !kz_signed_refuse_changed(write, NULL))
            kz_write_submit(write, command, on_changed);
    }
}

/* Writes an entry that has only the application's number. */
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
            call, &(struct kz_problem){.word = "busy",
                                       .said = "no_changes",
                                       .detail = "not all nodes know the rules for wishes yet"});
        return;
    }
    if (!is_signed && kz_claims_read_wishes(call->body, wishes) < 0) {
        kz_reply_word(call, "invalid",
                      "kindergartens: up to 5 different numbers, the best first; [] for none");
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

/* Clerks alone write these: always signed. */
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

/* An administrator's. */
void kz_post_redate(struct kz_call *call)
{
    kz_signed_submit(call, KZ_REDATE, on_changed);
}
