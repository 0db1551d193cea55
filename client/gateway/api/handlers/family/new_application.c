/* SPDX-License-Identifier: Apache-2.0 */
/* The handler of POST /api/v1/applications. A family's application passes the rate limits, gets the
 * child's pseudonym, is checked in the population register if there is one, and is then submitted.
 * Staff send a signed record instead. */
#include "client/gateway/api/call/signed_commands.h"
#include "client/gateway/api/handlers/family/resting_application.h"
#include "client/gateway/api/handlers/handlers.h"
#include "client/gateway/api/operations/application_details.h"
#include "client/gateway/api/operations/submit.h"
#include "client/gateway/api/services/population_register.h"
#include "client/gateway/base/rate_limit.h"
#include "client/gateway/pseudonyms/client.h"
#include "client/gateway/pseudonyms/iin.h"
#include "client/gateway/views/territories/admission.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <string.h>

/* The real end of a limit on refusals would show that a child's and a parent's counters began at
 * the same moment, so clients are always asked to wait for this time. */
#define LIMITED_RETRY_MS  3599000
#define LOOKUP_TIMEOUT_MS 2000
#define TITLE_SIZE        512

/* ---- The response ---- */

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

/* ---- Validation and rate limits ---- */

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

/* Returns false if the gateway uses a parent's number, and CALL has a malformed one. */
static bool is_parent_acceptable(const struct kz_call *call)
{
    const struct kz_population *population = call->gateway->population;
    const json_t *parent = json_object_get(call->body, "parent_iin");

    if (population == NULL || !kz_population_needs_parent(population)) return true;
    if (parent == NULL || json_is_null(parent)) return true;
    return json_is_string(parent) && kz_iin_is_valid(json_string_value(parent));
}

/* If TERRITORY takes no new applications, responds with `territory_closed` and returns true. A
 * retry is exempt if its first attempt is already in the ledger. */
static bool refuse_if_territory_is_closed(struct kz_write *write, uint32_t territory)
{
    const struct kz_call *call = write->call;
    const struct kz_view view = kz_call_view(call);
    struct kz_admission admission;
    char title[TITLE_SIZE];

    if (!kz_admission_read(&view, territory, &admission) || !admission.is_closed) return false;
    if (kz_write_is_in_ledger(call, write->request, NULL, NULL)) return false;

    json_t *town = kz_view_territory(&view, admission.merged_into);
    const struct kz_placeholder name = {"town", json_string_value(json_object_get(town, "name"))};
    kz_catalogue_format(call->gateway->catalogues[call->language], "refusal",
                        name.text == NULL ? "territory_closed" : "territory_merged", &name,
                        name.text == NULL ? 0 : 1, title, sizeof title);
    json_decref(town);
    kz_write_reply_problem(write, &(struct kz_problem){
                                      .code = "territory_closed",
                                      .title = title,
                                      .detail = "territory: takes no new applications; see "
                                                "contacts.closed in /api/v1/territories",
                                  });
    return true;
}

/* If COMMAND's territory does not take its birth year, responds with `birth_year_closed` and
 * returns true. A retry is exempt if its first attempt is already in the ledger. */
static bool refuse_if_year_is_closed(struct kz_write *write, const struct kezek_command *command)
{
    const struct kz_call *call = write->call;
    const struct kz_view view = kz_call_view(call);
    struct kz_admission admission;
    char years[2][12];
    char title[TITLE_SIZE];
    char detail[100];

    if (!kz_admission_read(&view, command->territory, &admission)) return false;
    if (command->birth_year >= admission.oldest && command->birth_year <= admission.to)
        return false;
    if (kz_write_is_in_ledger(call, write->request, NULL, NULL)) return false;

    /* The sentence does not name years in which no child has been born yet. */
    bool is_open_ended =
        admission.from <= admission.this_year && admission.this_year < admission.to;
    int to = is_open_ended ? admission.this_year : admission.to;
    const struct kz_placeholder fillings[] = {{"from", years[0]}, {"to", years[1]}};
    (void)snprintf(years[0], sizeof years[0], "%d", admission.from);
    (void)snprintf(years[1], sizeof years[1], "%d", to);
    kz_catalogue_format(call->gateway->catalogues[call->language], "refusal", "birth_year_closed",
                        fillings, 2, title, sizeof title);
    (void)snprintf(detail, sizeof detail, "birth_year: this territory takes %d to %d, not %u",
                   admission.from, to, (unsigned)command->birth_year);
    kz_write_reply_problem(
        write, &(struct kz_problem){.code = "birth_year_closed", .title = title, .detail = detail});
    return true;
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

/* ---- Submitting ---- */

/* Submits the application of WRITE, whose body has been validated. */
static void submit(struct kz_write *write)
{
    struct kezek_command command = {sizeof command, .type = "application"};
    const char *failure = read_application(write->call->body, &command);

    KZ_ASSERT(failure == NULL);
    memcpy(command.child, write->child, sizeof command.child);
    if (write->is_confirmed)
        memcpy(command.evidence, KZ_POPULATION_MARKER, sizeof command.evidence);
    kz_write_submit(write, &command, on_created);
}

/* R29 compares the marker too, so a retry conflicts with its first attempt if the register answered
 * only one of them, or if only one of two gateways has a register. The request id is taken, so this
 * second command cannot create an entry: it either repeats the first attempt or conflicts again. */
static void submit_with_other_marker(struct kz_write *write)
{
    write->is_confirmed = !write->is_confirmed;
    submit(write);
}

/* ---- The population register ---- */

/* Returns true if the rules would create an application from COMMAND, as far as the mirror knows.
 * If they would not, the register is not asked: the choice between its refusal and that of the
 * rules would reveal its answer without leaving an application behind. */
static bool would_create(const struct kz_write *write, const struct kezek_command *command)
{
    const struct kz_view view = kz_call_view(write->call);
    int64_t last_time = kz_machine_time(view.machine);
    bool is_ordinary = strcmp(command->kind, "ordinary") == 0;
    struct kz_actor_fields actor = {.number = 0};
    struct kz_entry entry = {
        .type = KZ_APPLICATION,
        .time = view.now > last_time ? view.now : last_time,
        .application = {.territory = command->territory,
                        .birth_year = command->birth_year,
                        .kind = is_ordinary ? KZ_ORDINARY : KZ_CORRECTIONAL,
                        .category = KZ_GENERAL},
    };

    if (kz_write_is_in_ledger(write->call, write->request, NULL, NULL)) return false;
    memcpy(entry.application.child, write->child, sizeof write->child);
    /* Try no actor, for a ledger that has none, and then each actor of the gateway's key. */
    do {
        entry.actor = actor.number;
        if (kz_machine_validate(view.machine, &entry) == KZ_RESULT_OK) return true;
    } while (kz_machine_next_actor_of_key(view.machine, kezek_client_key_hash(write->client),
                                          actor.number, &actor));
    return false;
}

/* Sends PROBLEM, unless ANSWER shows that an earlier attempt of WRITE has reached the ledger, for
 * example through another gateway. A retry must get the response of that attempt. */
static void refuse_unless_retry(struct kz_write *write, const struct kezek_answer *answer,
                                const struct kz_problem *problem)
{
    if (answer->code == KEZEK_OK) {
        submit(write);
    } else {
        kz_write_reply_problem(write, problem);
    }
}

static void on_refused_lookup(void *data, const struct kezek_answer *answer)
{
    static const struct kz_problem problem = {
        .code = "not_confirmed",
        .status = 422,
        .detail = "the population register did not confirm these details; the family can apply at "
                  "the education department",
    };
    refuse_unless_retry(data, answer, &problem);
}

static void on_limited_lookup(void *data, const struct kezek_answer *answer)
{
    static const struct kz_problem problem = {
        .code = "too_many",
        .title_key = "too_many_checks",
        .detail = "too many applications were not confirmed by the population register; the family "
                  "can apply at the education department",
        .retry_ms = LIMITED_RETRY_MS,
    };
    refuse_unless_retry(data, answer, &problem);
}

static void on_checked(void *data, enum kz_population_result result)
{
    struct kz_write *write = data;
    struct kezek_question question = {sizeof question, .what = KEZEK_ASK_REQUEST,
                                      .timeout_ms = LOOKUP_TIMEOUT_MS};

    if (result != KZ_POPULATION_REFUSED && result != KZ_POPULATION_LIMITED) {
        write->is_confirmed = result == KZ_POPULATION_CONFIRMED;
        submit(write);
        return;
    }
    void (*on_answer)(void *, const struct kezek_answer *) =
        result == KZ_POPULATION_REFUSED ? on_refused_lookup : on_limited_lookup;
    memcpy(question.request, write->request, sizeof question.request);
    enum kezek_code code = kezek_client_ask(write->client, &question, on_answer, write, NULL);
    if (code != KEZEK_OK) on_answer(write, &(struct kezek_answer){.code = code});
}

static void ask_register(struct kz_write *write, uint16_t birth_year)
{
    const struct kz_call *call = write->call;
    const char *address = kz_exchange_address(call->exchange);
    bool is_partner = call->principal.is_partner;
    const struct kz_population_question question = {
        .iin = json_string_value(json_object_get(call->body, "iin")),
        .parent_iin = json_string_value(json_object_get(call->body, "parent_iin")),
        .birth_year = birth_year,
        .sender = is_partner ? (const void *)call->principal.partner : address,
        .sender_size = is_partner ? sizeof call->principal.partner : strlen(address),
    };

    kz_population_check(call->gateway->population, &question, on_checked, write);
}

/* ---- The request ---- */

static void check_and_submit(struct kz_write *write)
{
    struct kezek_command command = {sizeof command, .type = "application"};
    const char *failure = read_application(write->call->body, &command);

    if (failure != NULL) {
        kz_write_reply_error(write, "invalid", failure);
        return;
    }
    if (refuse_if_territory_is_closed(write, command.territory)) return;
    if (refuse_if_year_is_closed(write, &command)) return;
    if (refuse_if_limited(write, KZ_LIMIT_APPLICATIONS_OF_CHILD, write->child, sizeof write->child,
                          "applications per day for one child"))
        return;
    write->on_decided = count_application;
    write->on_conflict = submit_with_other_marker;
    if (write->call->gateway->population != NULL && would_create(write, &command)) {
        ask_register(write, command.birth_year);
    } else {
        submit(write);
    }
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
    check_and_submit(write);
}

/* Submits the record that a staff member signed. Staff decide on the birth year themselves. */
static void submit_signed(struct kz_call *call)
{
    struct kz_signed_command command;
    struct kz_write *write = kz_signed_begin(call, KZ_APPLICATION, &command);

    if (write == NULL || refuse_if_territory_is_closed(write, command.entry.application.territory))
        return;
    if (json_object_get(call->body, "rest_with_code") != NULL) {
        kz_resting_application_submit(write, &command, on_created);
    } else {
        kz_write_submit_record(write, command.record, command.size, on_created);
    }
}

void kz_post_application(struct kz_call *call)
{
    struct kz_gateway *gateway = call->gateway;
    const char *iin = json_string_value(json_object_get(call->body, "iin"));

    if (json_object_get(call->body, "record") != NULL ||
        json_object_get(call->body, "rest_with_code") != NULL) {
        submit_signed(call);
        return;
    }
    struct kz_write *write = kz_write_begin(call);
    if (write == NULL) return;
    if (iin == NULL) {
        kz_write_reply_error(write, "invalid", "iin: must be a string of 12 digits");
    } else if (!is_parent_acceptable(call)) {
        kz_write_reply_error(write, "invalid",
                             "parent_iin: must be a string of 12 digits with a valid check digit");
    } else if (gateway->pseudonyms == NULL) {
        kz_write_reply_error(write, "busy", "this gateway has no pseudonym server");
    } else if (!refuse_if_sender_limited(write)) {
        kz_pseudonyms_request(gateway->pseudonyms, iin, on_pseudonym, write);
    }
}
