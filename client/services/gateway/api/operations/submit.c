/* SPDX-License-Identifier: Apache-2.0 */
/* Submits commands through libkezek, and converts their outcomes to HTTP responses. */
#include "client/services/gateway/api/operations/submit.h"

#include "client/common/protocol/refusal_text.h"
#include "client/services/gateway/api/call/authentication.h"
#include "client/services/gateway/api/call/budget.h"
#include "client/services/gateway/api/operations/place_availability_times.h"
#include "client/services/gateway/api/operations/preconditions.h"
#include "client/services/gateway/api/services/write_probe.h"
#include "client/services/gateway/api/state/read_your_writes.h"

#include <string.h>

/* ---- Responses ---- */

/* Returns the API's reason for a refusal. Its cause comes from the rules of the mirror, so that a
 * retry, for which a node sends none, has one too. */
static const char *find_reason(const struct kz_call *call, const struct kezek_outcome *outcome)
{
    struct kz_entry command;
    struct kz_refusal_cause cause;
    uint8_t result = KZ_RESULT_NONE;

    if (outcome->record == NULL ||
        kz_record_decode(outcome->record, outcome->record_size, &command) != KZ_OK)
        return NULL;
    /* A head may repeat a command after the child has left, and must not learn what came next. */
    if (call->route->scope == KZ_SCOPE_APPLICATION &&
        !kz_auth_may_see_private(call, call->numbers[0]))
        return NULL;
    /* A visitor's retry must not show whether the child has got a place of that kind since. */
    if (command.type == KZ_APPLICATION && call->command == NULL &&
        !kz_auth_is_partner_of(call, command.application.territory))
        return NULL;
    const struct kz_view view = kz_call_view(call);
    (void)kz_enum_name_find(&kz_result_names, outcome->result, strlen(outcome->result), &result);
    command.time = view.now;
    if (kz_machine_explain(view.machine, &command, &cause) != result)
        cause.because = KZ_BECAUSE_NONE;
    return kz_refusal_name(&command, result, &cause);
}

static bool has_reason(const struct kezek_outcome *outcome, const char *name)
{
    return outcome->reason != NULL && strcmp(outcome->reason, name) == 0;
}

bool kz_write_lacks_own_right(const struct kz_call *call, const struct kezek_outcome *outcome)
{
    if (has_reason(outcome, "no_actor")) return true;
    /* The gateway is the author of a family's command. Only the code comes from the family. */
    return call->command == NULL && outcome->result != NULL &&
           strcmp(outcome->result, "not_allowed") == 0 && !has_reason(outcome, "code");
}

/* Returns true if the leader knew of a closed territory or year before the mirror did. It recorded
 * nothing, so a retry gets the gateway's own refusal, which names the cause. */
static bool met_closure(const struct kezek_outcome *outcome)
{
    return outcome->record != NULL && kz_record_type(outcome->record) == KZ_APPLICATION &&
           outcome->result != NULL && strcmp(outcome->result, "wrong_state") == 0;
}

void kz_write_reply_outcome(struct kz_call *call, const struct kezek_outcome *outcome)
{
    struct kz_problem problem = {.code = "busy", .retry_ms = outcome->retry_ms};

    if (kz_write_lacks_own_right(call, outcome)) {
        if (has_reason(outcome, "no_actor"))
            kz_write_probe_note_revoked(call->gateway->write_probe);
        kz_reply_lost_rights(call);
        return;
    }
    if (met_closure(outcome)) {
        kz_reply_error(call, "busy", "the territory's details have just changed; retry");
        return;
    }
    /* The HTTP API explains the rules' other results in its own terms. */
    bool is_explained = outcome->result == NULL || strcmp(outcome->result, "not_allowed") == 0 ||
                        strcmp(outcome->result, "invalid") == 0;
    if (is_explained && outcome->text[0] != '\0') problem.detail = outcome->text;
    /* The library's text names the nodes' addresses, which the public must not learn. */
    if (call->command == NULL && outcome->result == NULL && outcome->code != KEZEK_USAGE &&
        outcome->code != KEZEK_BUSY)
        problem.detail = "the cluster has not completed the request; repeat it with the same "
                         "Idempotency-Key";
    if (outcome->code == KEZEK_UNAVAILABLE) problem.title_key = "no_changes";
    if (outcome->result != NULL && strcmp(outcome->result, "ok") != 0) {
        problem.code = outcome->result;
        problem.reason = find_reason(call, outcome);
        problem.retry_ms = 0;
    } else if (outcome->code == KEZEK_UNKNOWN || outcome->code == KEZEK_CLOSED) {
        problem.code = "unknown";
    } else if (outcome->code == KEZEK_USAGE) {
        problem.code = "invalid";
        problem.retry_ms = 0;
    }
    if (call->command != NULL && call->command->entry.type == KZ_CLAIM) {
        const struct kz_view view = kz_call_view(call);
        kz_availability_add_time(&view, call->numbers[0], call->command->entry.claim.kindergarten,
                                 &problem);
    }
    kz_reply_problem(call, &problem);
}

/* ---- Submitting ---- */

static void on_applied(void *data, bool is_applied)
{
    struct kz_call *call = data;

    if (is_applied) {
        call->write.done(call);
    } else {
        kz_reply_error(call, "unknown",
                       "the cluster stored the entry, but the gateway has not received it yet");
    }
}

static void spend_budget(struct kz_call *call, const struct kezek_outcome *outcome)
{
    kz_budget_spend(call, KZ_LIMIT_APPLICATIONS_OF_ADDRESS);
    kz_budget_spend(call, KZ_LIMIT_APPLICATIONS_OF_CHILD);
    kz_budget_spend(call, KZ_LIMIT_CHANGES);
    kz_budget_spend(call, KZ_LIMIT_CHANGES_OF_NETWORK);
    if (outcome->code == KEZEK_OK) return;
    kz_budget_spend(call, KZ_LIMIT_REFUSED_COMMANDS);
    kz_budget_spend(call, KZ_LIMIT_REFUSED_ENTRIES);
}

void kz_write_conclude(struct kz_call *call, const struct kezek_outcome *outcome)
{
    bool is_decided = outcome->code == KEZEK_OK || outcome->code == KEZEK_REFUSED;

    kz_write_probe_note_outcome(call->gateway->write_probe, outcome);
    call->write.precondition.revision = 0; /* It applies only to a request's first command. */
    if (has_reason(outcome, "changed")) {
        kz_preconditions_recheck(call, outcome->as_of);
        return;
    }
    if (call->write.on_conflict != NULL && outcome->result != NULL &&
        strcmp(outcome->result, "conflict") == 0) {
        void (*on_conflict)(struct kz_call *) = call->write.on_conflict;
        call->write.on_conflict = NULL;
        on_conflict(call);
        return;
    }
    if (kz_write_lacks_own_right(call, outcome)) is_decided = false;
    if (is_decided && !outcome->repeated) spend_budget(call, outcome);
    if (outcome->code != KEZEK_OK) {
        kz_write_reply_outcome(call, outcome);
        return;
    }
    call->write.index = outcome->index;
    call->write.is_repeated = outcome->repeated;
    kz_await_written(call->gateway, outcome, on_applied, call);
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    kz_write_conclude(data, outcome);
}

static void refuse(struct kz_call *call, const struct kezek_error *error)
{
    struct kezek_outcome outcome = {.code = error->code, .retry_ms = error->retry_ms};
    memcpy(outcome.text, error->text, sizeof outcome.text);
    kz_write_reply_outcome(call, &outcome);
}

bool kz_write_reserve_refusals(struct kz_call *call, unsigned count)
{
    /* Each is a reservation of its own, so that a refused request spends them all. A handler
     * that runs again keeps those that it has. */
    for (unsigned i = kz_budget_reserved_count(call, KZ_LIMIT_REFUSED_ENTRIES); i < count; i++)
        if (kz_budget_try(call, KZ_LIMIT_REFUSED_ENTRIES, kz_subject_of("", 0, 0), 1) > 0)
            return false;
    return true;
}

void kz_write_choose_actor(const struct kz_call *call, struct kezek_command *command)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    const uint8_t *key_hash = kezek_client_key_hash(call->write.client);
    struct kz_application_view application = {.queue.territory = command->territory};

    (void)kz_machine_application(machine, command->application, &application);
    command->actor = kz_machine_portal_actor(machine, key_hash, application.queue.territory);
    if (command->actor != 0) return;
    command->actor = kz_machine_portal_actor(machine, key_hash, 0);
    /* A refused entry would use up the request id, with which another portal can still succeed. */
    if (command->actor != 0) command->independent = true;
}

void kz_write_submit(struct kz_call *call, struct kezek_command *command,
                     void (*done)(struct kz_call *call))
{
    struct kezek_error error;

    if (strcmp(command->type, "actor") != 0) kz_write_choose_actor(call, command);
    if (!command->independent) command->independent = !kz_write_reserve_refusals(call, 1);
    memcpy(command->request, call->write.request, sizeof command->request);
    command->revision = call->write.precondition.revision;
    call->write.done = done;
    if (kezek_client_submit(call->write.client, command, on_outcome, call, &error) != KEZEK_OK)
        refuse(call, &error);
}

void kz_write_submit_signed(struct kz_call *call, void (*done)(struct kz_call *call))
{
    struct kezek_error error;

    call->write.done = done;
    if (kezek_client_submit_record_if(call->write.client, call->command->record,
                                      call->command->size, call->write.precondition.revision,
                                      on_outcome, call, &error) != KEZEK_OK)
        refuse(call, &error);
}

void kz_write_reply_index(struct kz_call *call)
{
    kz_reply(call, 200, json_pack("{sI}", "index", (json_int_t)call->write.index));
}
