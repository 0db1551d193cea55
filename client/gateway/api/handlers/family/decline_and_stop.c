/* SPDX-License-Identifier: Apache-2.0 */
/* Submits a `decline` and a `wish` of five zeros together, and merges their outcomes. */
#include "client/gateway/api/handlers/family/decline_and_stop.h"

#include "client/gateway/api/call/signed_commands.h"
#include "client/gateway/api/handlers/family/place_claims.h"
#include "client/gateway/api/state/read_your_writes.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

/* The ordinal from which the request id of the `wish` is derived. It is above those of a claim, so
 * that GET /api/v1/requests/KEY reports the `decline`. */
#define WISH_ORDINAL (KZ_WISHES_MAX + 1)

struct pair;

/* One of the two commands. */
struct half {
    struct pair *pair;
    struct kezek_outcome outcome;
    uint8_t record[KZ_RECORD_SIZE_MAX]; /* The storage for the record of `outcome`. */
};

struct pair {
    struct kz_call *call;
    struct half decline;
    struct half wish;
    unsigned pending; /* The number of commands without an outcome. */
};

/* Returns the outcome that the client gets. It is a success only if both commands succeeded. A
 * `wish` without a result takes precedence over a refused `decline`, so that the client retries. */
static const struct kezek_outcome *merge(struct pair *pair)
{
    struct kezek_outcome *decline = &pair->decline.outcome;
    struct kezek_outcome *wish = &pair->wish.outcome;
    bool is_wish_decided = wish->code == KEZEK_OK || wish->code == KEZEK_REFUSED;

    /* Any other code would promise that nothing was written. */
    if (!is_wish_decided && decline->code == KEZEK_OK) wish->code = KEZEK_UNKNOWN;
    return decline->code == KEZEK_OK || !is_wish_decided ? wish : decline;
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
    /* The client must see its empty wishes afterwards, even if the `decline` was refused. */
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

/* Returns the pair of commands for CALL. Only an enrolled application can be in a transfer, and
 * any other one would lose its wishes although the `decline` is refused. So would one whose key
 * belongs to another command. In those cases, sends an error response and returns NULL. */
static struct pair *begin_pair(struct kz_call *call, void (*done)(struct kz_call *call))
{
    struct kz_application_view application;
    struct kz_entry decline = {.type = KZ_DECLINE, .application_only = {call->numbers[0]}};

    memcpy(decline.request, call->write.request, KZ_ID_SIZE);
    if (kz_call_conflicts(call, &decline)) {
        kz_reply_error(call, "conflict", NULL);
        return NULL;
    }
    if (kz_machine_application(kz_mirror_machine(call->gateway->mirror), call->numbers[0],
                               &application) &&
        application.state != KZ_ENROLLED && !kz_call_is_in_ledger(call)) {
        kz_reply_error(call, "wrong_state",
                       "stop: is only for a child that attends a kindergarten");
        return NULL;
    }
    struct pair *pair = kz_allocator_system.allocate(NULL, sizeof *pair);
    pair->call = call;
    pair->decline.pair = pair;
    pair->wish.pair = pair;
    pair->pending = 2;
    call->write.done = done;
    return pair;
}

static bool is_in_transfer(const struct kz_call *call)
{
    struct kz_application_view application;

    return kz_machine_application(kz_mirror_machine(call->gateway->mirror), call->numbers[0],
                                  &application) &&
           application.destination != 0;
}

static void submit_for_family(struct pair *pair)
{
    struct kz_call *call = pair->call;
    struct kezek_error error;
    /* During a transfer, the rules accept the `wish` only after the `decline`. */
    bool is_independent = !kz_write_reserve_refusals(call, 2) && !is_in_transfer(call);
    struct kezek_command decline = {sizeof decline, .type = "decline", .code = call->principal.code,
                                    .application = call->numbers[0], .independent = is_independent};
    kz_write_choose_actor(call, &decline);
    struct kezek_command wish = decline;

    wish.type = "wish";
    memcpy(decline.request, call->write.request, sizeof decline.request);
    kz_claims_request_id(call->write.request, WISH_ORDINAL, wish.request);
    bool is_started = kezek_client_submit(call->write.client, &decline, on_outcome, &pair->decline,
                                          &error) == KEZEK_OK;
    if (!is_started) fail(&pair->decline, &error);
    if (!is_started ||
        kezek_client_submit(call->write.client, &wish, on_outcome, &pair->wish, &error) != KEZEK_OK)
        fail(&pair->wish, &error);
}

static void submit_signed(struct pair *pair, const struct kz_signed_command *decline,
                          const struct kz_signed_command *wish)
{
    struct kezek_client *client = pair->call->write.client;
    struct kezek_error error;
    bool is_started = kezek_client_submit_record(client, decline->record, decline->size, on_outcome,
                                                 &pair->decline, &error) == KEZEK_OK;

    if (!is_started) fail(&pair->decline, &error);
    if (!is_started || kezek_client_submit_record(client, wish->record, wish->size, on_outcome,
                                                  &pair->wish, &error) != KEZEK_OK)
        fail(&pair->wish, &error);
}

/* Reads the member `stop` of a clerk's request. Returns false unless it is a validly signed `wish`
 * of five zeros with its own request id. */
static bool read_stop(const struct kz_call *call, struct kz_signed_command *out_wish)
{
    static const uint32_t none[KZ_WISHES_MAX];
    const json_t *stop = json_object_get(call->body, "stop");
    uint8_t key_hash[KZ_HASH_SIZE];

    return kz_signed_read(stop, KZ_WISH, call->numbers[0], out_wish) == NULL &&
           kz_signed_verify(call->gateway, out_wish, key_hash) &&
           memcmp(out_wish->entry.wish.kindergartens, none, sizeof none) == 0 &&
           kz_has_request(out_wish->entry.request) &&
           memcmp(out_wish->entry.request, call->write.request, KZ_ID_SIZE) != 0;
}

static void stop_for_clerk(struct kz_call *call, void (*done)(struct kz_call *call))
{
    struct kz_signed_command wish;

    if (!read_stop(call, &wish)) {
        kz_reply_error(call, "invalid",
                       "stop: must be a signed `wish` of five zeros for this application, "
                       "with its own request id");
        return;
    }
    struct pair *pair = begin_pair(call, done);
    if (pair != NULL) submit_signed(pair, call->command, &wish);
}

void kz_decline_and_stop(struct kz_call *call, void (*done)(struct kz_call *call))
{
    if (call->command != NULL) {
        stop_for_clerk(call, done);
    } else if (!json_is_true(json_object_get(call->body, "stop"))) {
        kz_reply_error(call, "invalid", "stop: must be true or false");
    } else {
        struct pair *pair = begin_pair(call, done);
        if (pair != NULL) submit_for_family(pair);
    }
}
