/* SPDX-License-Identifier: Apache-2.0 */
/* Submits two tied commands, and merges their outcomes. */
#include "client/gateway/api/operations/command_pair.h"

#include "client/gateway/api/call/signed_commands.h"
#include "client/gateway/api/state/read_your_writes.h"
#include "client/lib/relay.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

struct pair;

/* One of the two commands. */
struct half {
    struct pair *pair;
    struct kezek_outcome outcome;
    uint8_t record[KZ_RECORD_SIZE_MAX]; /* The storage for the record of `outcome`. */
};

struct pair {
    struct kz_call *call;
    struct half first;
    struct half wish;
    unsigned pending; /* The number of commands without an outcome. */
};

/* ---- Checks ---- */

bool kz_pair_read_wish(const struct kz_call *call, const char *name,
                       struct kz_signed_command *out_wish)
{
    const json_t *member = json_object_get(call->body, name);
    uint8_t key_hash[KZ_HASH_SIZE];

    return kz_signed_read(member, KZ_WISH, call->numbers[0], out_wish) == NULL &&
           kz_signed_verify(call->gateway, out_wish, key_hash) &&
           kz_has_request(out_wish->entry.request) &&
           memcmp(out_wish->entry.request, call->write.request, KZ_ID_SIZE) != 0;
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

/* Returns the outcome that the client gets. It is a success only if both commands succeeded. A
 * `wish` without a result takes precedence over a refused first command, so that the client
 * retries. */
static const struct kezek_outcome *merge(struct pair *pair)
{
    struct kezek_outcome *first = &pair->first.outcome;
    struct kezek_outcome *wish = &pair->wish.outcome;
    bool is_wish_decided = wish->code == KEZEK_OK || wish->code == KEZEK_REFUSED;

    /* Any other code would promise that nothing was written. */
    if (!is_wish_decided && first->code == KEZEK_OK) wish->code = KEZEK_UNKNOWN;
    return first->code == KEZEK_OK || !is_wish_decided ? wish : first;
}

static void conclude(void *data, bool is_mirror_current)
{
    struct pair *pair = data;

    if (!is_mirror_current) pair->wish.outcome.code = KEZEK_UNKNOWN;
    kz_write_conclude(pair->call, merge(pair));
    free(pair);
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct half *half = data;
    struct pair *pair = half->pair;

    KZ_ASSERT(pair->pending > 0 && outcome->record_size <= sizeof half->record);
    half->outcome = *outcome;
    if (outcome->record != NULL)
        half->outcome.record = memcpy(half->record, outcome->record, outcome->record_size);
    if (--pair->pending > 0) return;
    /* The client must see its new wishes afterwards, even if the first command was refused. */
    if (pair->wish.outcome.code == KEZEK_OK) {
        kz_await_written(pair->call->gateway, &pair->wish.outcome, conclude, pair);
    } else {
        conclude(pair, true);
    }
}

/* Records the outcome of a command that libkezek did not accept. */
static void fail(struct half *half, const struct kezek_error *error)
{
    struct kezek_outcome outcome = {.code = error->code, .retry_ms = error->retry_ms};

    memcpy(outcome.text, error->text, sizeof outcome.text);
    on_outcome(half, &outcome);
}

/* ---- Submitting ---- */

static struct pair *begin(struct kz_call *call, void (*done)(struct kz_call *call))
{
    struct pair *pair = kz_allocator_system.allocate(NULL, sizeof *pair);

    pair->call = call;
    pair->first.pair = pair;
    pair->wish.pair = pair;
    pair->pending = 2;
    call->write.done = done;
    return pair;
}

/* Ties the commands of PAIR if libkezek accepted both. Those that it did not accept get ERROR. */
static void tie(struct pair *pair, bool has_first, bool has_wish, const struct kezek_error *error)
{
    if (!has_first) fail(&pair->first, error);
    if (has_wish) {
        kz_relay_tie_last(pair->call->write.client);
    } else {
        fail(&pair->wish, error);
    }
}

void kz_pair_submit(struct kz_call *call, struct kezek_command *first, struct kezek_command *wish,
                    void (*done)(struct kz_call *call))
{
    struct kezek_client *client = call->write.client;
    struct pair *pair = begin(call, done);
    struct kezek_error error;

    first->revision = call->write.precondition.revision;
    bool has_first =
        kezek_client_submit(client, first, on_outcome, &pair->first, &error) == KEZEK_OK;
    bool has_wish =
        has_first && kezek_client_submit(client, wish, on_outcome, &pair->wish, &error) == KEZEK_OK;
    tie(pair, has_first, has_wish, &error);
}

void kz_pair_submit_signed(struct kz_call *call, const struct kz_signed_command *wish,
                           void (*done)(struct kz_call *call))
{
    const struct kz_signed_command *first = call->command;
    struct kezek_client *client = call->write.client;
    struct pair *pair = begin(call, done);
    struct kezek_error error;

    bool has_first = kezek_client_submit_record_if(client, first->record, first->size,
                                                   call->write.precondition.revision, on_outcome,
                                                   &pair->first, &error) == KEZEK_OK;
    bool has_wish =
        has_first && kezek_client_submit_record(client, wish->record, wish->size, on_outcome,
                                                &pair->wish, &error) == KEZEK_OK;
    tie(pair, has_first, has_wish, &error);
}
