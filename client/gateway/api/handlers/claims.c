/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/api/handlers/claims.h"

#include "client/gateway/api/opening_times.h"
#include "client/gateway/api/rate_limit.h"
#include "client/gateway/api/read_your_writes.h"
#include "client/gateway/api/signed_commands.h"
#include "client/gateway/api/submit.h"
#include "log/merkle/sha256.h"
#include "statemachine/base/allocator.h"

#include <stdlib.h>
#include <string.h>

#define LOOK_MS  10 /* how often waiting claims look whether the morning's calls are done */
#define EARLY_MS 1000
#define WAIT_MS  5000 /* at most; then the cluster decides */

struct claim {
    struct kz_write *write;
    uint64_t application;
    unsigned count;
    unsigned at; /* the wish that is tried */
    uint32_t wishes[KZ_WISHES_MAX];
    const char *refusal; /* the most hopeful one so far; NULL: none yet */
    uint32_t refused_by; /* that kindergarten */
    uint64_t since_ms;
    uint8_t requests[KZ_WISHES_MAX][KZ_ID_SIZE];
    struct kezek_command command;
    bool is_waiting; /* for the morning */
    struct claim *next;
    struct claim *previous;
};

/* In the order of arrival. */
struct kz_claims {
    struct kz_gateway *gateway;
    uv_timer_t timer; /* runs while a claim waits */
    struct claim *first;
    struct claim *last;
    unsigned waiting;
};

static void try_wish(struct claim *claim);

/* ---- The end of a claim ---- */

/* Takes the claim from the list. Returns: its write, to be answered. */
static struct kz_write *end(struct claim *claim)
{
    struct kz_claims *claims = claim->write->call->gateway->claims;
    struct kz_write *write = claim->write;

    if (claim->previous == NULL) {
        claims->first = claim->next;
    } else {
        claim->previous->next = claim->next;
    }
    if (claim->next == NULL) {
        claims->last = claim->previous;
    } else {
        claim->next->previous = claim->previous;
    }
    free(claim);
    return write;
}

/* Answers with the wish AT, whose entry is INDEX. */
static void succeed(struct claim *claim, unsigned at, uint64_t index)
{
    const struct kz_machine *machine = kz_mirror_machine(claim->write->call->gateway->follower);
    struct kz_application_view application = {.number = 0};
    uint32_t kindergarten = claim->wishes[at];

    (void)kz_machine_application(machine, claim->application, &application);
    bool is_still = application.state == KZ_REFERRED && application.referral == index;
    if (is_still && application.kindergarten != kindergarten) {
        kz_write_reply_word(end(claim), "conflict", "this key was used for other wishes");
        return;
    }
    json_t *answer =
        json_pack("{sI ss sI sI sI so}", "application", (json_int_t)claim->application, "state",
                  kz_enum_name(&kz_application_state_words, application.state), "kindergarten",
                  (json_int_t)kindergarten, "wish", (json_int_t)at + 1, "referral",
                  (json_int_t)index, "last_day", kz_json_date(is_still ? application.last_day : 0));
    kz_write_reply(end(claim), 200, answer);
}

/* Looks for an entry that an earlier attempt made. Returns: whether there was one and the claim has
 * its answer. */
static bool finds_earlier(struct claim *claim)
{
    for (unsigned i = 0; i < claim->count; i++) {
        enum kz_result result;
        uint64_t index;
        if (kz_write_is_known(claim->write->call, claim->requests[i], &index, &result) &&
            result == KZ_RESULT_OK) {
            succeed(claim, i, index);
            return true;
        }
    }
    return false;
}

static void fail(struct claim *claim, const char *word)
{
    struct kz_call *call = claim->write->call;
    const struct kz_view view = kz_call_view(call);
    struct kz_gateway *gateway = call->gateway;
    struct kz_problem problem = {.word = word};

    kz_rate_limit_count(gateway->limits, KZ_LIMIT_CLAIMS, &claim->application,
                        sizeof claim->application, uv_now(gateway->loop));
    kz_opening_describe(&view, claim->application, claim->refused_by, &problem);
    kz_write_reply_problem(end(claim), &problem);
}

/* ---- Wishes ---- */

/* Returns: whether another kindergarten may still have a place after this refusal. */
static bool may_go_on(const char *word)
{
    static const char *const words[] = {
        "no_place", "no_access", "not_yet", "closed", "unknown_kindergarten", "wrong_territory"};
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++)
        if (strcmp(words[i], word) == 0) return true;
    return false;
}

/* Returns: how much a refusal lets a family hope. */
static int hope_of(const char *word)
{
    if (strcmp(word, "not_yet") == 0) return 2;
    return strcmp(word, "no_access") == 0;
}

static void refuse_wish(struct claim *claim, const char *word)
{
    bool is_last = !may_go_on(word) || claim->at + 1 == claim->count;

    if (claim->refusal == NULL || !may_go_on(word) || hope_of(word) > hope_of(claim->refusal)) {
        claim->refusal = word;
        claim->refused_by = claim->wishes[claim->at];
    }
    if (is_last) {
        fail(claim, claim->refusal);
    } else {
        claim->at++;
        try_wish(claim);
    }
}

/* Answers a claim that waited too long for its entry. */
static void give_up(struct claim *claim)
{
    kz_write_reply_word(end(claim), "unknown", "it is written, and not read back yet");
}

static void on_taken(void *data, bool is_there)
{
    struct claim *claim = data;

    if (is_there) {
        succeed(claim, claim->at, claim->write->index);
    } else {
        give_up(claim);
    }
}

/* The refusal is known here, too. If an earlier attempt got a place meanwhile, that is the answer.
 */
static void on_refusal_applied(void *data, bool is_there)
{
    struct claim *claim = data;

    if (!is_there) {
        give_up(claim);
    } else if (!finds_earlier(claim)) {
        refuse_wish(claim, "wrong_state");
    }
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct claim *claim = data;
    struct kz_gateway *gateway = claim->write->call->gateway;

    if (outcome->code == KEZEK_OK) {
        claim->write->index = outcome->index;
        kz_await_written(gateway, outcome, on_taken, claim);
    } else if (outcome->code != KEZEK_REFUSED || outcome->result == NULL) {
        kz_write_reply_outcome(end(claim), outcome);
    } else if (strcmp(outcome->result, "wrong_state") == 0) {
        kz_await_entry(gateway, outcome->as_of, on_refusal_applied, claim);
    } else {
        refuse_wish(claim, outcome->result);
    }
}

static void try_wish(struct claim *claim)
{
    struct kz_call *call = claim->write->call;
    struct kezek_client *client = kezek_uv_client(call->gateway->kezek);
    const struct kz_view view = kz_call_view(call);
    struct kezek_error error;
    uint32_t kindergarten = claim->wishes[claim->at];

    if (kz_opening_is_awaited(&view, claim->application, kindergarten)) {
        refuse_wish(claim, "not_yet");
        return;
    }
    claim->command = (struct kezek_command){
        .size = sizeof claim->command,
        .type = "claim",
        .application = claim->application,
        .kindergarten = kindergarten,
        .code = call->asker.code,
        .independent = true,
    };
    memcpy(claim->command.request, claim->requests[claim->at], KZ_ID_SIZE);
    if (kezek_client_submit(client, &claim->command, on_outcome, claim, &error) == KEZEK_OK) return;
    struct kezek_outcome outcome = {.code = error.code, .retry_ms = error.retry_ms};
    memcpy(outcome.text, error.text, sizeof outcome.text);
    kz_write_reply_outcome(end(claim), &outcome);
}

/* ---- The morning ---- */

/* Who taps at the first stroke may be early by some clock, and is not sent away for that. */
static bool is_morning_due(const struct claim *claim)
{
    struct kz_view view = kz_call_view(claim->write->call);

    view.now += EARLY_MS;
    return kz_opening_is_due(&view);
}

/* After the hour claims wait until the morning's calls are in the ledger. */
static void on_timer(uv_timer_t *timer)
{
    struct kz_claims *claims = timer->data;
    struct claim *next;
    bool is_due = claims->first != NULL && is_morning_due(claims->first);

    for (struct claim *claim = claims->first; claim != NULL; claim = next) {
        next = claim->next;
        if (!claim->is_waiting) continue;
        if (is_due && uv_now(timer->loop) - claim->since_ms < WAIT_MS) continue;
        claim->is_waiting = false;
        claims->waiting--;
        try_wish(claim);
    }
    if (claims->waiting == 0) (void)uv_timer_stop(timer);
}

static void begin(struct claim *claim)
{
    struct kz_claims *claims = claim->write->call->gateway->claims;

    if (!is_morning_due(claim)) {
        try_wish(claim);
        return;
    }
    claim->is_waiting = true;
    claims->waiting++;
    (void)uv_timer_start(&claims->timer, on_timer, LOOK_MS, LOOK_MS);
}

/* ---- The call ---- */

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

void kz_claims_request(const uint8_t key[static KZ_ID_SIZE], unsigned wish,
                       uint8_t out_request[static KZ_ID_SIZE])
{
    uint8_t text[KZ_ID_SIZE + 1];
    uint8_t hash[KZ_SHA256_SIZE];

    memcpy(text, key, KZ_ID_SIZE);
    text[KZ_ID_SIZE] = (uint8_t)wish;
    kz_sha256(text, sizeof text, hash);
    memcpy(out_request, wish == 1 ? key : hash, KZ_ID_SIZE);
}

static bool is_in_flight(const struct kz_claims *claims, uint64_t application)
{
    for (const struct claim *claim = claims->first; claim != NULL; claim = claim->next)
        if (claim->application == application) return true;
    return false;
}

static struct claim *add(struct kz_claims *claims, struct kz_write *write, uint64_t application)
{
    struct claim *claim = kz_allocator_system.allocate(NULL, sizeof *claim);

    claim->write = write;
    claim->application = application;
    claim->since_ms = uv_now(claims->gateway->loop);
    claim->previous = claims->last;
    if (claims->last == NULL) {
        claims->first = claim;
    } else {
        claims->last->next = claim;
    }
    claims->last = claim;
    return claim;
}

static void on_signed(struct kz_write *write)
{
    struct kz_call *call = write->call;
    const struct kz_machine *machine = kz_mirror_machine(call->gateway->follower);
    struct kz_application_view application = {.number = 0};

    (void)kz_machine_application(machine, call->numbers[0], &application);
    kz_write_reply(write, 200,
                   json_pack("{sI ss sI si sI so}", "application", (json_int_t)application.number,
                             "state", kz_enum_name(&kz_application_state_words, application.state),
                             "kindergarten", (json_int_t)application.kindergarten, "wish", 1,
                             "referral", (json_int_t)write->index, "last_day",
                             kz_json_date(application.last_day)));
}

void kz_post_claim(struct kz_call *call)
{
    struct kz_gateway *gateway = call->gateway;
    uint64_t application = call->numbers[0];
    uint32_t wishes[KZ_WISHES_MAX];

    if (json_object_get(call->body, "record") != NULL) {
        kz_signed_submit(call, KZ_CLAIM, on_signed);
        return;
    }
    if (!call->asker.is_family) {
        kz_reply_word(call, "unauthorized", "Authorization: Receipt, and the family's code");
        return;
    }
    int count = kz_claims_read_wishes(call->body, wishes);
    if (count <= 0) {
        kz_reply_word(call, "invalid", "kindergartens: 1 to 5 different numbers");
        return;
    }
    struct kz_write *write = kz_write_begin(call);
    if (write == NULL) return;
    struct kz_problem problem = {
        .word = "too_many",
        .detail = "a child may have one claim at a time, and 20 refused ones a minute",
        .retry_ms = kz_rate_limit_wait_ms(gateway->limits, KZ_LIMIT_CLAIMS, &application,
                                          sizeof application, uv_now(gateway->loop)),
    };
    if (problem.retry_ms > 0 || is_in_flight(gateway->claims, application)) {
        kz_write_reply_problem(write, &problem);
        return;
    }
    struct claim *claim = add(gateway->claims, write, application);
    claim->count = (unsigned)count;
    memcpy(claim->wishes, wishes, claim->count * sizeof *wishes);
    for (unsigned i = 0; i < claim->count; i++)
        kz_claims_request(write->request, i + 1, claim->requests[i]);
    if (!finds_earlier(claim)) begin(claim);
}

/* ---- All claims ---- */

struct kz_claims *kz_claims_create(struct kz_gateway *gateway)
{
    struct kz_claims *claims = kz_allocator_system.allocate(NULL, sizeof *claims);

    claims->gateway = gateway;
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
    free(claims);
}
