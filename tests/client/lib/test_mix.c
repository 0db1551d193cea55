/* SPDX-License-Identifier: Apache-2.0 */
/* A seeded random mix of all calls, on a connection, a libuv handle and a client with its own
 * adapter. Callbacks make calls too, and the mock cluster reorders responses and changes its
 * leader.
 *
 * Each request completes at most once and with its own answer, a cancelled one never completes, and
 * every watch stays in sequence. Callback data is freed as early as the API allows, so the address
 * sanitizer reports a late callback.
 *
 * `test_client_mix FIRST LAST` runs other seeds. A seed fixes the choices, but not the timing.
 */
#include "statemachine/record/record.h"
#include "tests/client/lib/mock_cluster.h"
#include "tests/client/lib/own_adapter.h"
#include "tests/statemachine/base/testing.h"

#include <kezek/kezek_uv.h>
#include <stdlib.h>
#include <uv.h>

#define REQUESTS_MAX 1500
#define PENDING_MAX  40

enum interface { CONNECTION, UV, OWN, INTERFACE_COUNT };
enum kind { COMMAND, RECORD, APPLICATION, QUEUE, CHANGE, KIND_COUNT };

struct request {
    uint64_t number; /* The mock cluster derives the response from it. */
    enum kind kind;
    enum interface interface;
    bool is_hurried; /* True if its timeout is so short that it may expire. */
};

struct follower {
    enum interface interface;
    uint64_t next_index;
};

static struct mix {
    unsigned random_state;
    struct kezek_options options;
    struct kezek_connection *connection;
    uv_loop_t loop;
    struct kezek_uv *handle;
    struct own_adapter own;
    struct kezek_client *clients[INTERFACE_COUNT]; /* NULL while a client is being closed. */
    struct follower *followers[INTERFACE_COUNT];
    struct request *pending[REQUESTS_MAX + 1]; /* Indexed by number. */
    uint64_t started;
    unsigned pending_count;
    bool is_in_callback[INTERFACE_COUNT];
} mix;

/* What happened in all seeds. The test fails if one of these never did. */
static struct {
    unsigned answers, blocking_answers, cancelled, closed, forbidden, entries, stopped_watches;
    unsigned leaders; /* A bit for each node that was seen to lead. */
} totals;

static unsigned first_seed = 1;
static unsigned last_seed = 3;

static void act_in_callback(enum interface interface);

static unsigned below(unsigned limit)
{
    return (unsigned)rand_r(&mix.random_state) % limit;
}

/* ---- Results ---- */

/* Checks what all results have in common. Returns true if the result came from a node. */
static bool is_answered(const struct request *request, enum kezek_code code, const char *text)
{
    assert_int_equal(text[0] == '\0', code == KEZEK_OK);
    if (code == KEZEK_OK || code == KEZEK_REFUSED) {
        totals.answers++;
        return true;
    }
    if (code == KEZEK_CLOSED) {
        assert_null(mix.clients[request->interface]);
        totals.closed++;
    } else {
        assert_true(request->is_hurried);
        assert_true(code == KEZEK_UNKNOWN || code == KEZEK_UNAVAILABLE || code == KEZEK_BUSY);
    }
    return false;
}

static void check_outcome(const struct request *request, const struct kezek_outcome *outcome)
{
    assert_true(request->kind == COMMAND || request->kind == RECORD);
    if (!is_answered(request, outcome->code, outcome->text)) return;
    assert_int_equal(outcome->index, request->number);
    assert_string_equal(outcome->result, request->number % 4 == 0 ? "wrong_state" : "ok");
    assert_int_equal(kz_record_request(outcome->record)[0], (uint8_t)request->number);
}

static void check_answer(const struct request *request, const struct kezek_answer *answer)
{
    if (!is_answered(request, answer->code, answer->text)) return;
    assert_int_equal(request->kind == QUEUE ? answer->queue->numbers[0]
                                            : answer->application->number,
                     request->number);
}

static void check_changed(const struct request *request, const struct kezek_changed *changed)
{
    assert_int_equal(request->kind, CHANGE);
    if (is_answered(request, changed->code, changed->text))
        assert_int_equal(changed->index, request->number);
}

/* Frees a pending request, and returns a copy of it. */
static struct request forget(struct request *request)
{
    struct request copy = *request;

    assert_ptr_equal(mix.pending[copy.number], request);
    mix.pending[copy.number] = NULL;
    mix.pending_count--;
    free(request);
    return copy;
}

/* Each callback checks its result after its own calls, which must not change that result. */
static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct request request = forget(data);
    act_in_callback(request.interface);
    check_outcome(&request, outcome);
}

static void on_answer(void *data, const struct kezek_answer *answer)
{
    struct request request = forget(data);
    act_in_callback(request.interface);
    check_answer(&request, answer);
}

static void on_changed(void *data, const struct kezek_changed *changed)
{
    struct request request = forget(data);
    act_in_callback(request.interface);
    check_changed(&request, changed);
}

static void on_entries(void *data, const struct kezek_entry *entries, uint32_t count)
{
    struct follower *follower = data;
    struct kezek_command command = {.size = sizeof command};

    assert_non_null(entries);
    assert_ptr_equal(mix.followers[follower->interface], follower);
    for (uint32_t i = 0; i < count; i++) {
        assert_int_equal(kezek_entry_read(&entries[i], &command, NULL), KEZEK_OK);
        assert_int_equal(entries[i].index, follower->next_index);
        assert_int_equal(command.application, follower->next_index++);
    }
    if (count == 0) assert_int_equal(follower->next_index, MOCK_ENTRY_COUNT + 1);
    totals.entries += count;
    act_in_callback(follower->interface);
}

static void on_state(void *data, const struct kezek_state *state)
{
    if (state->ready) totals.leaders |= 1u << state->leader;
    act_in_callback((enum interface)((struct kezek_client **)data - mix.clients));
}

/* ---- Requests ---- */

struct arguments {
    struct kezek_command command;
    struct kezek_question question;
    struct kezek_change change;
};

static struct request draw_request(enum interface interface, struct arguments *out)
{
    const struct request request = {++mix.started, below(KIND_COUNT), interface, below(10) == 0};
    uint32_t timeout_ms = request.is_hurried ? 1 + below(3) : 0;

    out->command = (struct kezek_command){sizeof out->command,
                                          .type = "ready",
                                          .timeout_ms = timeout_ms,
                                          .independent = below(2) == 0,
                                          .request = {(uint8_t)request.number, 1},
                                          .application = request.number};
    out->question = (struct kezek_question){sizeof out->question,
                                            .what = request.kind == QUEUE ? KEZEK_ASK_QUEUE
                                                                          : KEZEK_ASK_APPLICATION,
                                            .timeout_ms = timeout_ms,
                                            .number = request.number,
                                            .territory = (uint32_t)request.number,
                                            .kind = "ordinary",
                                            .first = 1,
                                            .count = 1};
    out->change = (struct kezek_change){sizeof out->change, .what = KEZEK_LEADER_MOVE,
                                        .timeout_ms = timeout_ms, .node = request.number};
    return request;
}

static enum kezek_code submit_record(struct kezek_client *client, struct request *request)
{
    const struct kz_entry entry = {.type = KZ_READY,
                                   .request = {(uint8_t)request->number, 1},
                                   .application_only = {request->number}};
    uint8_t record[KZ_RECORD_SIZE_MAX];
    size_t size = kz_record_encode(&entry, record, sizeof record);

    return kezek_client_submit_record(client, record, size, on_outcome, request, NULL);
}

static void start(enum interface interface)
{
    struct kezek_client *client = mix.clients[interface];
    struct request *request = malloc(sizeof *request);
    struct arguments arguments;
    enum kezek_code code;

    *request = draw_request(interface, &arguments);
    mix.pending[request->number] = request;
    mix.pending_count++;
    if (request->kind == COMMAND)
        code = kezek_client_submit(client, &arguments.command, on_outcome, request, NULL);
    else if (request->kind == RECORD)
        code = submit_record(client, request);
    else if (request->kind == CHANGE)
        code = kezek_client_change(client, &arguments.change, on_changed, request, NULL);
    else
        code = kezek_client_ask(client, &arguments.question, on_answer, request, NULL);
    assert_int_equal(code, KEZEK_OK);
}

static bool is_permitted(enum kezek_code code, const char *text)
{
    assert_int_equal(code == KEZEK_USAGE, mix.is_in_callback[CONNECTION]);
    if (code != KEZEK_USAGE) {
        totals.blocking_answers++;
        return true;
    }
    assert_non_null(strstr(text, "callback"));
    totals.forbidden++;
    return false;
}

static void call_blocking(void)
{
    struct arguments arguments;
    const struct request request = draw_request(CONNECTION, &arguments);

    if (request.kind == COMMAND || request.kind == RECORD) {
        const struct kezek_outcome *outcome = kezek_submit(mix.connection, &arguments.command);
        if (is_permitted(outcome->code, outcome->text)) check_outcome(&request, outcome);
    } else if (request.kind == CHANGE) {
        const struct kezek_changed *changed =
            kezek_change_cluster(mix.connection, &arguments.change);
        if (is_permitted(changed->code, changed->text)) check_changed(&request, changed);
    } else {
        const struct kezek_answer *answer = kezek_ask(mix.connection, &arguments.question);
        if (is_permitted(answer->code, answer->text)) check_answer(&request, answer);
    }
}

static void cancel_recent_request(enum interface interface)
{
    uint64_t age = below(8);
    struct request *request = age < mix.started ? mix.pending[mix.started - age] : NULL;
    if (request == NULL || request->interface != interface) return;

    kezek_client_cancel(mix.clients[interface], request);
    (void)forget(request);
    totals.cancelled++;
}

/* ---- Watches and clients ---- */

static void forget_watch(enum interface interface)
{
    free(mix.followers[interface]);
    mix.followers[interface] = NULL;
}

/* Cancels the watch, and usually starts another one at once. */
static void replace_watch(enum interface interface)
{
    struct kezek_client *client = mix.clients[interface];
    uint8_t record[KZ_RECORD_SIZE_MAX];

    if (mix.followers[interface] != NULL) {
        kezek_client_cancel(client, mix.followers[interface]);
        forget_watch(interface);
        totals.stopped_watches++;
    }
    if (below(3) == 0) return;
    struct follower *follower = mix.followers[interface] = malloc(sizeof *follower);
    *follower = (struct follower){interface, 2 + below(MOCK_ENTRY_COUNT)};
    const struct kz_entry entry = {.type = KZ_READY,
                                   .application_only = {follower->next_index - 1}};
    const struct kezek_entry last = {.index = follower->next_index - 1,
                                     .record = record,
                                     .size = kz_record_encode(&entry, record, sizeof record)};
    assert_int_equal(below(2) == 0
                         ? kezek_client_watch(client, last.index + 1, on_entries, follower, NULL)
                         : kezek_client_watch_after(client, &last, on_entries, follower, NULL),
                     KEZEK_OK);
}

static void open_client(enum interface interface)
{
    mix.options.data = &mix.clients[interface];
    if (interface == CONNECTION) {
        mix.connection = kezek_connect(&mix.options, NULL);
        mix.clients[interface] = kezek_connection_client(mix.connection);
    } else if (interface == UV) {
        mix.handle = kezek_uv_open(&mix.loop, &mix.options, NULL);
        mix.clients[interface] = kezek_uv_client(mix.handle);
    } else {
        mix.own = (struct own_adapter){kezek_client_create(&mix.options, NULL), -1};
        mix.clients[interface] = mix.own.client;
    }
    assert_non_null(mix.clients[interface]);
}

static void on_uv_closed(void *data)
{
    (void)data;
    mix.handle = NULL;
    forget_watch(UV);
}

static void close_client(enum interface interface)
{
    mix.clients[interface] = NULL;
    if (interface == UV) {
        kezek_uv_close(mix.handle, on_uv_closed, NULL);
        return;
    }
    if (interface == CONNECTION) {
        kezek_disconnect(mix.connection);
    } else {
        own_adapter_lose(&mix.own);
        kezek_client_destroy(mix.own.client);
    }
    forget_watch(interface);
}

/* Performs one round of I/O. In a callback of the same client, the library must ignore it. */
static void turn(enum interface interface)
{
    if (interface == CONNECTION && below(2) == 0) {
        kezek_connection_turn(mix.connection, 0);
    } else if (interface == CONNECTION) {
        (void)kezek_connection_run(mix.connection, below(PENDING_MAX), 1);
    } else if (interface == UV) {
        if (!mix.is_in_callback[UV]) (void)uv_run(&mix.loop, UV_RUN_NOWAIT);
    } else if (mix.is_in_callback[OWN]) {
        kezek_client_on_tick(mix.own.client, kezek_now_ms());
        own_adapter_flush(&mix.own);
    } else {
        own_adapter_turn(&mix.own);
    }
}

static void act(void)
{
    enum interface interface = below(INTERFACE_COUNT);
    unsigned choice = below(400);

    if (mix.clients[interface] == NULL || mix.started == REQUESTS_MAX) return;
    if (choice < 150) {
        if (mix.pending_count < PENDING_MAX) start(interface);
    } else if (choice < 200) {
        if (interface == CONNECTION) call_blocking();
    } else if (choice < 260) {
        cancel_recent_request(interface);
    } else if (choice < 285) {
        replace_watch(interface);
    } else if (choice < 397) {
        turn(interface);
    } else if (choice < 399) {
        if (interface == OWN && mix.own.socket >= 0) own_adapter_lose(&mix.own);
    } else if (interface == UV || !mix.is_in_callback[interface]) {
        close_client(interface);
    }
}

static void act_in_callback(enum interface interface)
{
    assert_false(mix.is_in_callback[interface]);
    mix.is_in_callback[interface] = true;
    for (unsigned left = below(4); left > 0; left--)
        act();
    mix.is_in_callback[interface] = false;
}

static void run_seed(unsigned seed)
{
    struct mock_cluster cluster;

    mock_cluster_start(&cluster, seed);
    mix = (struct mix){.random_state = seed,
                       .options = {sizeof mix.options, .endpoints = cluster.endpoints,
                                   .key_file = "", .timeout_ms = 300000, .on_state = on_state}};
    assert_int_equal(uv_loop_init(&mix.loop), 0);
    while (mix.started < REQUESTS_MAX || mix.pending_count > 0) {
        for (enum interface interface = 0; interface < INTERFACE_COUNT; interface++) {
            if (mix.clients[interface] == NULL && (interface != UV || mix.handle == NULL))
                open_client(interface);
            if (mix.started == REQUESTS_MAX || mix.clients[interface] == NULL) turn(interface);
        }
        act();
    }
    for (enum interface interface = 0; interface < INTERFACE_COUNT; interface++)
        if (mix.clients[interface] != NULL) close_client(interface);
    assert_int_equal(uv_run(&mix.loop, UV_RUN_DEFAULT), 0);
    assert_int_equal(uv_loop_close(&mix.loop), 0);
    mock_cluster_stop(&cluster);
}

static void each_request_completes_at_most_once_and_with_its_own_answer(void **state)
{
    (void)state;
    for (unsigned seed = first_seed; seed <= last_seed; seed++) {
        print_message("seed %u\n", seed);
        run_seed(seed);
    }
    print_message(
        "%u answers, %u blocking calls, %u cancelled, %u closed, %u forbidden, %u entries, "
        "%u watches stopped\n",
        totals.answers, totals.blocking_answers, totals.cancelled, totals.closed, totals.forbidden,
        totals.entries, totals.stopped_watches);
    assert_true(totals.answers > 0 && totals.blocking_answers > 0 && totals.cancelled > 0 &&
                totals.closed > 0 && totals.forbidden > 0 && totals.entries > 0 &&
                totals.stopped_watches > 0);
    assert_true(__builtin_popcount(totals.leaders) > 1);
}

int main(int count, char **arguments)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_request_completes_at_most_once_and_with_its_own_answer),
    };
    if (count == 3) {
        first_seed = (unsigned)strtoul(arguments[1], NULL, 10);
        last_seed = (unsigned)strtoul(arguments[2], NULL, 10);
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
