/* SPDX-License-Identifier: Apache-2.0 */
/* Submits tied commands, and merges their outcomes. */
#include "client/services/gateway/api/operations/command_pair.h"

#include "client/lib/relay.h"
#include "client/services/gateway/api/call/signed_commands.h"
#include "client/services/gateway/api/operations/section_checks.h"
#include "client/services/gateway/api/state/read_your_writes.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

#define COMMANDS_MAX 3

struct pair;

struct pair_part {
    struct pair *pair;
    struct kezek_outcome outcome;
    uint8_t record[KZ_RECORD_SIZE_MAX]; /* The storage for the record of `outcome`. */
};

struct pair {
    struct kz_call *call;
    struct pair_part parts[COMMANDS_MAX];
    unsigned count;
    unsigned pending; /* The number of commands without an outcome. */
};

/* ---- Checks ---- */

bool kz_pair_read_signed(const struct kz_call *call, const json_t *json, enum kz_entry_type type,
                         uint64_t application, struct kz_signed_command *out_command)
{
    uint8_t key_hash[KZ_HASH_SIZE];

    return kz_signed_read(json, type, application, out_command) == NULL &&
           kz_signed_verify(call->gateway, out_command, key_hash) &&
           kz_has_request(out_command->entry.request) &&
           memcmp(out_command->entry.request, call->write.request, KZ_ID_SIZE) != 0;
}

bool kz_pair_check_list(struct kz_call *call, const uint32_t wishes[static KZ_WISHES_MAX])
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_application_view application = {};
    struct kz_kindergarten_fields kindergarten;

    (void)kz_machine_application(machine, call->numbers[0], &application);
    for (unsigned i = 0; i < KZ_WISHES_MAX && wishes[i] != 0; i++) {
        bool exists = kz_machine_kindergarten(machine, wishes[i], &kindergarten);
        if (exists && kindergarten.territory == application.queue.territory) continue;
        kz_reply_error(call, exists ? "wrong_territory" : "unknown_kindergarten",
                       "kindergartens: each must be a kindergarten of the child's territory");
        return false;
    }
    return kz_section_check_kind(call, application.queue.kind, wishes, KZ_WISHES_MAX);
}

bool kz_pair_check(struct kz_call *call, enum kz_application_state state, const char *detail)
{
    struct kz_application_view application;
    struct kz_entry first = {.type = call->route->body.entry_type,
                             .application_only = {call->numbers[0]}};

    memcpy(first.request, call->write.request, KZ_ID_SIZE);
    if (kz_call_conflicts(call, &first)) {
        kz_reply_error(call, "conflict", NULL);
        return false;
    }
    if (kz_machine_application(kz_mirror_machine(call->gateway->mirror), call->numbers[0],
                               &application) &&
        application.state != state && !kz_call_is_in_ledger(call)) {
        kz_reply_error(call, "wrong_state", detail);
        return false;
    }
    return true;
}

/* ---- Outcomes ---- */

static bool is_decided(const struct kezek_outcome *outcome)
{
    return outcome->code == KEZEK_OK || outcome->code == KEZEK_REFUSED;
}

/* Returns the outcome that the client gets. It is a success only if all commands succeeded. A
 * follower without a result takes precedence over a refusal, so that the client retries. */
static const struct kezek_outcome *merge(struct pair *pair)
{
    for (unsigned i = 1; i < pair->count; i++) {
        struct kezek_outcome *outcome = &pair->parts[i].outcome;
        if (is_decided(outcome)) continue;
        /* Any other code would promise that nothing was written. */
        if (pair->parts[0].outcome.code == KEZEK_OK) outcome->code = KEZEK_UNKNOWN;
        return outcome;
    }
    unsigned chosen = 0;
    while (chosen + 1 < pair->count && pair->parts[chosen].outcome.code == KEZEK_OK)
        chosen++;
    return &pair->parts[chosen].outcome;
}

static void conclude(void *data, bool is_mirror_current)
{
    struct pair *pair = data;

    if (!is_mirror_current) pair->parts[pair->count - 1].outcome.code = KEZEK_UNKNOWN;
    kz_write_conclude(pair->call, merge(pair));
    free(pair);
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct pair_part *part = data;
    struct pair *pair = part->pair;

    KZ_ASSERT(pair->pending > 0 && outcome->record_size <= sizeof part->record);
    part->outcome = *outcome;
    if (outcome->record != NULL)
        part->outcome.record = memcpy(part->record, outcome->record, outcome->record_size);
    if (--pair->pending > 0) return;
    /* The client must see the last command afterwards, even if the first was refused. */
    const struct kezek_outcome *last = &pair->parts[pair->count - 1].outcome;
    if (last->code == KEZEK_OK) {
        kz_await_written(pair->call->gateway, last, conclude, pair);
    } else {
        conclude(pair, true);
    }
}

/* ---- Submitting ---- */

static struct pair *begin(struct kz_call *call, unsigned count, void (*done)(struct kz_call *call))
{
    struct pair *pair = kz_allocator_system.allocate(NULL, sizeof *pair);

    KZ_ASSERT(count >= 2 && count <= COMMANDS_MAX);
    pair->call = call;
    pair->count = pair->pending = count;
    for (unsigned i = 0; i < count; i++)
        pair->parts[i].pair = pair;
    call->write.done = done;
    return pair;
}

/* Gives ERROR to the commands from FIRST on, which libkezek did not accept. It may free PAIR. */
static void fail_from(struct pair *pair, unsigned first, const struct kezek_error *error)
{
    struct kezek_outcome outcome = {.code = error->code, .retry_ms = error->retry_ms};

    memcpy(outcome.text, error->text, sizeof outcome.text);
    for (unsigned i = first, count = pair->count; i < count; i++)
        on_outcome(&pair->parts[i], &outcome);
}

void kz_pair_set_list(struct kezek_command *wish, const uint32_t wishes[static KZ_WISHES_MAX])
{
    wish->first = wishes[0];
    wish->second = wishes[1];
    wish->third = wishes[2];
    wish->fourth = wishes[3];
    wish->fifth = wishes[4];
}

void kz_pair_submit(struct kz_call *call, struct kezek_command *commands, unsigned count,
                    void (*done)(struct kz_call *call))
{
    struct kezek_client *client = call->write.client;
    struct pair *pair = begin(call, count, done);
    struct kezek_error error;

    commands[0].revision = call->write.precondition.revision;
    for (unsigned i = 0; i < count; i++) {
        if (kezek_client_submit(client, &commands[i], on_outcome, &pair->parts[i], &error) !=
            KEZEK_OK) {
            fail_from(pair, i, &error);
            return;
        }
        if (i == 1) kz_relay_tie_last(client);
    }
}

void kz_pair_submit_signed(struct kz_call *call, const struct kz_signed_command *followers,
                           unsigned count, void (*done)(struct kz_call *call))
{
    struct kezek_client *client = call->write.client;
    struct pair *pair = begin(call, 1 + count, done);
    struct kezek_error error;

    for (unsigned i = 0; i <= count; i++) {
        const struct kz_signed_command *command = i == 0 ? call->command : &followers[i - 1];
        uint32_t revision = i == 0 ? call->write.precondition.revision : 0;
        if (kezek_client_submit_record_if(client, command->record, command->size, revision,
                                          on_outcome, &pair->parts[i], &error) != KEZEK_OK) {
            fail_from(pair, i, &error);
            return;
        }
        if (i == 1) kz_relay_tie_last(client);
    }
}
