/* SPDX-License-Identifier: Apache-2.0 */
/* Handles POST /api/v1/applications/N/claim, with which a family takes a free kindergarten place.
 *
 * New places open at a fixed hour each morning, when the leader appends the entries that give
 * families access to them. A request that arrives just before those entries would be refused, so it
 * is delayed until they have been appended.
 */
#include "client/services/gateway/api/handlers/family/place_claims.h"

#include "client/services/gateway/api/call/budget.h"
#include "client/services/gateway/api/operations/place_availability_times.h"
#include "client/services/gateway/api/operations/preconditions.h"
#include "client/services/gateway/api/operations/seen_values.h"
#include "client/services/gateway/api/operations/submit.h"
#include "client/services/gateway/api/state/delayed_claims.h"
#include "client/services/gateway/api/state/read_your_writes.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/xxh3_hash.h"

#include <stdlib.h>
#include <string.h>

/* New kindergarten places open each morning, and a request that arrives just before that is
 * delayed. This is the interval for checking whether the places have opened. */
#define POLL_MS  10
#define EARLY_MS 1000
/* The longest delay of a request that waits for the morning's kindergarten places to open. After
 * this time, the request is submitted even if they have not opened. It includes five seconds for
 * the leader's pacing (KZ_SCHEDULED_PACED_MS). */
#define WAIT_MS 10000
/* The time that the leader then has to answer. With two portals, nginx waits for 12 seconds. */
#define OVERDUE_TIMEOUT_MS 1000

struct claim {
    struct kz_delayed_claim delayed; /* It is first, so that a pointer to it is one to the claim. */
    struct kz_call *call;
    uint64_t application;
    uint32_t territory;
    /* The mirror can be compared with `seen` only if it has this entry. It is 0 if unknown. */
    json_int_t seen_index;
    unsigned count;
    unsigned wish_index; /* The index in `wishes` of the kindergarten that is being tried. */
    uint32_t wishes[KZ_WISHES_MAX];
    /* The error code to report if the family gets a place at none of its chosen kindergartens. It
     * is NULL until the first attempt fails. Of several codes, the most hopeful one is kept: for
     * example, "not open yet" is preferred to "no free place". */
    const char *refusal;
    uint8_t requests[KZ_WISHES_MAX][KZ_ID_SIZE];
    struct kezek_command command;
};

/* The requests for a kindergarten place that are in progress. */
struct kz_claims {
    struct kz_gateway *gateway;
    /* Runs while any request is delayed, and checks whether today's new places have opened. */
    uv_timer_t timer;
    struct kz_delayed_claims delayed;
    /* The set of applications that have a claim. Each slot is an application's number. */
    struct kz_index in_flight;
};

static void try_wish(struct claim *claim);

/* ---- Claims in flight ---- */

static uint64_t hash_of(uint64_t application)
{
    return kz_hash64(&application, sizeof application, 0);
}

static bool is_in_flight(const struct kz_claims *claims, uint64_t application)
{
    struct kz_index_search search = kz_index_begin_search(&claims->in_flight, hash_of(application));

    for (uint32_t slot; (slot = kz_index_next(&search)) != KZ_NO_SLOT;)
        if (slot == application) return true;
    return false;
}

static struct claim *add(struct kz_claims *claims, struct kz_call *call, uint64_t application)
{
    struct claim *claim = kz_allocator_system.allocate(NULL, sizeof *claim);

    KZ_ASSERT(application < KZ_NO_SLOT);
    claim->call = call;
    claim->application = application;
    kz_index_add(&claims->in_flight, hash_of(application), (uint32_t)application);
    return claim;
}

/* Frees CLAIM. Returns its call, which still needs a response. */
static struct kz_call *finish(struct claim *claim)
{
    struct kz_claims *claims = claim->call->gateway->claims;
    struct kz_call *call = claim->call;

    kz_index_remove(&claims->in_flight, hash_of(claim->application), (uint32_t)claim->application);
    free(claim);
    return call;
}

/* ---- What the mirror knows ---- */

static bool is_mirror_behind(const struct claim *claim)
{
    return claim->seen_index > (json_int_t)kz_mirror_applied(claim->call->gateway->mirror);
}

static bool is_wish_unopened(const struct claim *claim)
{
    const struct kz_view view = kz_call_view(claim->call);

    return kz_availability_waits_for_morning(&view, claim->application,
                                             claim->wishes[claim->wish_index]);
}

/* Returns true if the leader must open today's new kindergarten places now or within EARLY_MS, and
 * has not done so yet. EARLY_MS allows for small differences between clocks. Without that margin, a
 * request sent exactly at the opening hour could be refused as too early. */
static bool is_morning_due(void *gateway, uint32_t territory)
{
    struct kz_view view = kz_call_view(&(struct kz_call){.gateway = gateway});

    view.now += EARLY_MS;
    return kz_availability_is_opening_due(&view, territory);
}

/* ---- Responses ---- */

/* Responds to CALL, whose wish of the rank WISH got a place at KINDERGARTEN in the entry INDEX. For
 * a retry, that referral may have ended, and then has no last day. */
static void reply_claimed(struct kz_call *call, uint32_t kindergarten, unsigned wish,
                          uint64_t index)
{
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->mirror);
    struct kz_application_view application = {.number = 0};

    (void)kz_machine_application(machine, call->numbers[0], &application);
    bool is_still_referred = application.state == KZ_REFERRED && application.referral == index;
    json_t *response =
        json_pack("{sI ss sI sI sI so}", "application", (json_int_t)call->numbers[0], "state",
                  kz_enum_name(&kz_application_state_names, application.state), "kindergarten",
                  (json_int_t)kindergarten, "wish", (json_int_t)wish, "referral", (json_int_t)index,
                  "last_day", kz_json_date(is_still_referred ? application.last_day : 0));
    kz_reply(call, 200, response);
}

/* Looks for a successful entry under any request id of the claim's key. If there is one, responds
 * and returns true. The claim is a retry only if that entry is its own wish of that rank. */
static bool reply_if_key_is_used(struct claim *claim)
{
    for (unsigned i = 0; i < KZ_WISHES_MAX; i++) {
        struct kz_entry wish = {.type = KZ_CLAIM, .claim = {claim->application, claim->wishes[i]}};
        enum kz_result result;
        uint64_t index;

        memcpy(wish.request, claim->requests[i], KZ_ID_SIZE);
        if (!kz_call_find_request(claim->call, wish.request, &index, &result) ||
            result != KZ_RESULT_OK)
            continue;
        if (kz_call_conflicts(claim->call, &wish)) {
            kz_reply_error(finish(claim), "conflict",
                           "Idempotency-Key: already used for another command; send a new key");
        } else {
            reply_claimed(finish(claim), wish.claim.kindergarten, i + 1, index);
        }
        return true;
    }
    return false;
}

/* Responds with `changed` and returns true if the mirror shows a change since the family looked. A
 * mirror that lacks what the family saw is not compared. */
static bool reply_if_changed(struct claim *claim)
{
    struct kz_call *call = claim->call;

    if (is_mirror_behind(claim) || kz_seen_holds(call)) return false;
    kz_seen_reply_changed(finish(claim));
    return true;
}

static void fail(struct claim *claim, const char *code)
{
    struct kz_call *call = claim->call;
    const struct kz_view view = kz_call_view(call);
    struct kz_problem problem = {.code = code};

    for (unsigned i = 0; i < claim->count; i++)
        kz_availability_add_time(&view, claim->application, claim->wishes[i], &problem);
    /* The places open as soon as the cluster catches up, but `not_yet` would name the next day. */
    if (strcmp(code, "not_yet") == 0 && kz_availability_is_opening_due(&view, problem.territory)) {
        kz_reply_error(finish(claim), "busy",
                       "the cluster has not opened this morning's places yet; retry later");
        return;
    }
    kz_budget_spend(call, KZ_LIMIT_CLAIMS);
    kz_reply_problem(finish(claim), &problem);
}

/* ---- Trying the kindergartens in order of preference ---- */

/* Returns true if the refusal CODE concerns only one kindergarten, so that the family's next choice
 * may still succeed. */
static bool can_try_next(const char *code)
{
    static const char *const codes[] = {
        "no_place", "no_access", "not_yet", "closed", "unknown_kindergarten", "wrong_territory"};
    for (size_t i = 0; i < sizeof codes / sizeof codes[0]; i++)
        if (strcmp(codes[i], code) == 0) return true;
    return false;
}

/* Ranks the error CODE of a refused request for a place. A higher rank means that the family has a
 * better chance of getting the place later. */
static int refusal_rank(const char *code)
{
    if (strcmp(code, "not_yet") == 0) return 2;
    return strcmp(code, "no_access") == 0;
}

static void refuse_wish(struct claim *claim, const char *code)
{
    bool is_last = !can_try_next(code) || claim->wish_index + 1 == claim->count;

    if (claim->refusal == NULL || !can_try_next(code) ||
        refusal_rank(code) > refusal_rank(claim->refusal)) {
        claim->refusal = code;
    }
    if (is_last) {
        fail(claim, claim->refusal);
    } else {
        claim->wish_index++;
        try_wish(claim);
    }
}

/* Responds with the error `unknown`. Called when the gateway's mirror has not caught up with the
 * cluster in time, so that the gateway cannot report the outcome of CLAIM. */
static void reply_outcome_unknown(struct claim *claim)
{
    kz_reply_error(finish(claim), "unknown",
                   "the cluster stored the entry, but the gateway has not received it yet");
}

static void on_claim_applied(void *data, bool is_applied)
{
    struct claim *claim = data;
    uint32_t kindergarten = claim->wishes[claim->wish_index];
    unsigned wish = claim->wish_index + 1;
    uint64_t index = claim->call->write.index;

    if (is_applied) {
        reply_claimed(finish(claim), kindergarten, wish, index);
    } else {
        reply_outcome_unknown(claim);
    }
}

/* Called after the leader has refused a claim with `wrong_state`, when the wait for the mirror to
 * catch up has ended. The application's state may be wrong only because an earlier attempt of this
 * HTTP request already got a place. If the mirror shows such an attempt, report its success. */
static void on_refusal_applied(void *data, bool is_applied)
{
    struct claim *claim = data;

    if (!is_applied) {
        reply_outcome_unknown(claim);
    } else if (!reply_if_key_is_used(claim) && !reply_if_changed(claim)) {
        refuse_wish(claim, "wrong_state");
    }
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct claim *claim = data;
    struct kz_gateway *gateway = claim->call->gateway;

    if (outcome->code == KEZEK_OK) {
        claim->call->write.index = outcome->index;
        /* A new entry follows everything that the client has seen. */
        claim->call->is_caught_up |= !outcome->repeated;
        kz_await_written(gateway, outcome, on_claim_applied, claim);
    } else if (outcome->code != KEZEK_REFUSED || outcome->result == NULL ||
               kz_write_lacks_own_right(claim->call, outcome)) {
        kz_write_reply_outcome(finish(claim), outcome);
    } else if (strcmp(outcome->result, "wrong_state") == 0) {
        kz_await_entry(gateway, outcome->as_of, on_refusal_applied, claim);
    } else {
        bool is_early = can_try_next(outcome->result) && is_wish_unopened(claim);
        refuse_wish(claim, is_early ? "not_yet" : outcome->result);
    }
}

static void try_wish(struct claim *claim)
{
    struct kz_call *call = claim->call;
    struct kezek_client *client = kezek_uv_client(call->gateway->kezek);
    struct kezek_error error;
    bool is_unopened = is_wish_unopened(claim);
    bool is_overdue = is_unopened && is_morning_due(call->gateway, claim->territory);

    /* If the mirror may lack the entries that opened the place, only the leader can refuse. */
    if (is_unopened && !is_overdue && call->is_caught_up && !is_mirror_behind(claim)) {
        refuse_wish(claim, "not_yet");
        return;
    }
    claim->command = (struct kezek_command){
        .size = sizeof claim->command,
        .type = "claim",
        .application = claim->application,
        .kindergarten = claim->wishes[claim->wish_index],
        .code = call->principal.code,
        .independent = true,
        .timeout_ms = is_overdue ? OVERDUE_TIMEOUT_MS : 0,
    };
    memcpy(claim->command.request, claim->requests[claim->wish_index], KZ_ID_SIZE);
    kz_write_choose_actor(call, &claim->command);
    if (kezek_client_submit(client, &claim->command, on_outcome, claim, &error) == KEZEK_OK) return;
    struct kezek_outcome outcome = {.code = error.code, .retry_ms = error.retry_ms};
    memcpy(outcome.text, error.text, sizeof outcome.text);
    kz_write_reply_outcome(finish(claim), &outcome);
}

static void on_last_index(void *data, const struct kezek_answer *answer)
{
    struct claim *claim = data;

    if (answer->code != KEZEK_OK) {
        kz_preconditions_refuse_uncompared(finish(claim));
        return;
    }
    claim->seen_index = (json_int_t)answer->applied;
    if (!reply_if_key_is_used(claim) && !reply_if_changed(claim)) try_wish(claim);
}

/* Tries the first wish, unless the application has changed since the family saw it. The cause of
 * that change may be an earlier attempt of the same claim. Without `seen.index`, a difference may
 * also mean that the mirror lags, so the cluster's last index takes its place. */
static void try_first_wish(struct claim *claim)
{
    static const struct kezek_question status = {sizeof status, .what = KEZEK_ASK_STATUS};
    struct kz_call *call = claim->call;

    if (reply_if_key_is_used(claim)) return;
    if (claim->seen_index != 0) {
        if (!reply_if_changed(claim)) try_wish(claim);
    } else if (!call->is_caught_up || kz_seen_holds(call)) {
        try_wish(claim);
    } else if (kezek_client_ask(call->write.client, &status, on_last_index, claim, NULL) !=
               KEZEK_OK) {
        kz_preconditions_refuse_uncompared(finish(claim));
    }
}

/* ---- Waiting for the morning ---- */

/* Submits the delayed requests, in order of arrival, once the leader has opened today's new places
 * in their territory. A request that has waited for WAIT_MS is submitted even if the places have
 * not opened. */
static void on_timer(uv_timer_t *timer)
{
    struct kz_claims *claims = timer->data;
    struct kz_delayed_claim *next = kz_delayed_claims_take(&claims->delayed, uv_now(timer->loop),
                                                           is_morning_due, claims->gateway);

    if (claims->delayed.waiting == NULL) (void)uv_timer_stop(timer);
    while (next != NULL) {
        struct claim *claim = (struct claim *)next;
        next = next->next;
        try_first_wish(claim);
    }
}

/* A claim also waits while earlier ones of its territory do, so that it cannot overtake them
 * between the opening and the next tick. */
static void begin(struct claim *claim)
{
    struct kz_gateway *gateway = claim->call->gateway;
    struct kz_claims *claims = gateway->claims;
    struct kz_application_view application = {.number = 0};

    (void)kz_machine_application(kz_mirror_machine(gateway->mirror), claim->application,
                                 &application);
    claim->territory = application.queue.territory;
    if (!kz_delayed_claims_has(&claims->delayed, claim->territory) &&
        !is_morning_due(gateway, claim->territory)) {
        try_first_wish(claim);
        return;
    }
    if (claims->delayed.waiting == NULL)
        (void)uv_timer_start(&claims->timer, on_timer, POLL_MS, POLL_MS);
    kz_delayed_claims_add(&claims->delayed, claim->territory, &claim->delayed,
                          uv_now(gateway->loop) + WAIT_MS);
}

/* ---- The handler ---- */

int kz_claims_read_wishes(const json_t *body, uint32_t out_wishes[static KZ_WISHES_MAX])
{
    const json_t *list = json_object_get(body, "kindergartens");
    size_t count = json_array_size(list);

    if (!json_is_array(list) || count > KZ_WISHES_MAX) return -1;
    for (size_t i = 0; i < count; i++) {
        json_int_t number = json_integer_value(json_array_get(list, i));
        if (number < 1 || number > UINT32_MAX) return -1;
        for (size_t j = 0; j < i; j++)
            if (out_wishes[j] == number) return -1;
        out_wishes[i] = (uint32_t)number;
    }
    return (int)count;
}

void kz_claims_request_id(const uint8_t key[static KZ_ID_SIZE], unsigned wish,
                          uint8_t out_request[static KZ_ID_SIZE])
{
    uint8_t text[KZ_ID_SIZE + 1];
    uint8_t hash[KZ_SHA256_SIZE];

    memcpy(text, key, KZ_ID_SIZE);
    text[KZ_ID_SIZE] = (uint8_t)wish;
    kz_sha256(text, sizeof text, hash);
    memcpy(out_request, wish == 1 ? key : hash, KZ_ID_SIZE);
}

static void on_signed(struct kz_call *call)
{
    reply_claimed(call, call->command->entry.claim.kindergarten, 1, call->write.index);
}

void kz_post_claim(struct kz_call *call)
{
    struct kz_gateway *gateway = call->gateway;
    uint64_t application = call->numbers[0];
    uint32_t wishes[KZ_WISHES_MAX];

    if (call->command != NULL) {
        kz_write_submit_signed(call, on_signed);
        return;
    }
    int count = kz_claims_read_wishes(call->body, wishes);
    if (count <= 0) {
        kz_reply_error(call, "invalid",
                       "kindergartens: must be an array of 1 to 5 distinct numbers");
        return;
    }
    if (is_in_flight(gateway->claims, application)) {
        kz_reply_error(call, "too_many", "the limit is one claim at a time for an application");
        return;
    }
    struct claim *claim = add(gateway->claims, call, application);
    claim->seen_index =
        json_integer_value(json_object_get(json_object_get(call->body, "seen"), "index"));
    claim->count = (unsigned)count;
    memcpy(claim->wishes, wishes, claim->count * sizeof *wishes);
    for (unsigned i = 0; i < KZ_WISHES_MAX; i++)
        kz_claims_request_id(call->write.request, i + 1, claim->requests[i]);
    if (!reply_if_key_is_used(claim)) begin(claim);
}

/* ---- Setup and teardown ---- */

struct kz_claims *kz_claims_create(struct kz_gateway *gateway)
{
    struct kz_claims *claims = kz_allocator_system.allocate(NULL, sizeof *claims);

    claims->gateway = gateway;
    kz_delayed_claims_init(&claims->delayed);
    kz_index_init(&claims->in_flight, &kz_allocator_system);
    (void)uv_timer_init(gateway->loop, &claims->timer);
    claims->timer.data = claims;
    return claims;
}

void kz_claims_close(struct kz_claims *claims)
{
    uv_close((uv_handle_t *)&claims->timer, NULL);
}

void kz_claims_destroy(struct kz_claims *claims)
{
    kz_delayed_claims_finish(&claims->delayed);
    kz_index_finish(&claims->in_flight);
    free(claims);
}
