/* SPDX-License-Identifier: Apache-2.0 */
/* Submits a signed command that the rules will refuse, and reveals nothing of their answer. */
#include "client/services/gateway/api/operations/forbidden_commands.h"

#include "client/services/gateway/api/call/access.h"
#include "client/services/gateway/api/call/budget.h"

#include <string.h>

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct kz_call *call = data;

    kz_budget_spend(call, KZ_LIMIT_REFUSED_COMMANDS);
    if (outcome->code == KEZEK_OK && !outcome->repeated) {
        kz_reply_error(call, "unknown", "the device's role has just changed; repeat the request");
    } else {
        kz_reply_error(call, "not_allowed", NULL);
    }
}

/* libkezek would give a record without an actor the gateway's own. */
static bool is_signed_by_its_actor(const struct kz_call *call)
{
    struct kz_actor_fields actor;

    return kz_machine_actor(kz_mirror_machine(call->gateway->mirror), call->command->entry.actor,
                            &actor) &&
           actor.role != KZ_ROLE_NONE &&
           memcmp(actor.key_hash, call->principal.key_hash, KZ_HASH_SIZE) == 0;
}

/* A route can be stricter than the rules. A head may write `leave`, but not in a reassignment. */
static bool may_be_accepted(const struct kz_call *call)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    const struct kz_entry *entry = &call->command->entry;
    struct kz_actor_fields actor;

    return kz_machine_actor(machine, entry->actor, &actor) &&
           !kz_access_admits_role(call->route, actor.role) &&
           kz_machine_actor_covers(machine, entry);
}

bool kz_forbidden_command_record(struct kz_call *call)
{
    const struct kz_signed_command *command = call->command;
    const struct kz_subject key = kz_subject_of(call->principal.key_hash, KZ_HASH_SIZE, 0);

    /* An `enrol` must never reach the cluster before its identity number is compared. */
    if (command == NULL || !is_signed_by_its_actor(call) || command->entry.type == KZ_ENROL ||
        kz_call_is_in_ledger(call) || may_be_accepted(call))
        return false;
    return kz_budget_try(call, KZ_LIMIT_REFUSED_COMMANDS, key, 1) == 0 &&
           kezek_client_submit_record(call->write.client, command->record, command->size,
                                      on_outcome, call, NULL) == KEZEK_OK;
}
