/* SPDX-License-Identifier: Apache-2.0 */
/* The libuv glue against a small node on the same loop: real sockets on loopback, free ports. */
#include "client/common/protocol/messages.h"
#include "tests/client/lib/far_end.h"
#include "tests/statemachine/base/testing.h"

#include <arpa/inet.h>
#include <kezek/kezek_uv.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>
#include <uv.h>

#define COMMANDS 50

/* A node that leads and takes everything; it drops its first connection after the first SUBMIT. */
struct node {
    uv_tcp_t listener;
    uv_tcp_t *connection;
    int port;
    unsigned accepted;
    uint64_t last_index;
    bool drops_first;
    bool silent;
    unsigned busy_ms; /* so long the loop stands still after each answer */
    struct far_end end;
    char bytes[1 << 16]; /* as they came */
};

static uv_loop_t loop;
static struct node node;
static struct kezek_uv *handle; /* NULL once it has closed */

static void on_freed(uv_handle_t *connection)
{
    free(connection);
}

static void on_said(uv_write_t *write, int status)
{
    (void)status;
    free(write->data);
    free(write);
}

/* Sends what TLS has for the client. */
static void send_all(void)
{
    struct kz_tls_output *out = &node.end.travelling;
    size_t size = out->size;
    if (size == 0) return;

    uv_write_t *write = malloc(sizeof *write);
    char *bytes = malloc(size);
    memcpy(bytes, out->bytes, size);
    out->size = 0;
    write->data = bytes;
    uv_buf_t buffer = uv_buf_init(bytes, (unsigned)size);
    assert_int_equal(uv_write(write, (uv_stream_t *)node.connection, &buffer, 1, on_said), 0);
}

static void drop(void)
{
    uv_close((uv_handle_t *)node.connection, on_freed);
    node.connection = NULL;
    far_end_finish(&node.end);
}

static void answer(const struct kz_frame *frame)
{
    static uint8_t bytes[1 << 16];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    struct kz_answer answers[KZ_COMMANDS_MAX];
    struct kz_command_reader commands;

    if (frame->type == KZ_MESSAGE_HELLO) {
        kz_welcome_encode(&writer, frame->tag, &(struct kz_welcome){.node = 1, .leader = 1});
    } else if (frame->type == KZ_MESSAGE_SUBMIT) {
        if (node.drops_first && node.accepted == 1) {
            drop();
            return;
        }
        if (node.silent) return;
        assert_int_equal(kz_submit_decode(frame, &commands), KZ_OK);
        for (unsigned i = 0; i < commands.count; i++)
            answers[i] = (struct kz_answer){.index = ++node.last_index};
        kz_results_encode(&writer, frame->tag, answers, commands.count);
    }
    if (kz_writer_size(&writer) > 0) far_end_say(&node.end, bytes, kz_writer_size(&writer));
}

static void give_memory(uv_handle_t *connection, size_t suggested, uv_buf_t *out)
{
    (void)connection;
    (void)suggested;
    *out = uv_buf_init(node.bytes, sizeof node.bytes);
}

static void on_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
    struct kz_buffer *plain = &node.end.plain;
    struct kz_frame frame;
    size_t size;
    (void)stream;
    (void)buffer;
    if (got < 0) {
        drop();
        return;
    }
    far_end_take(&node.end, (const uint8_t *)node.bytes, (size_t)got);
    while (kz_frame_parse(kz_buffer_start(plain), kz_buffer_size(plain), KZ_CLIENT_FRAME_SIZE_MAX,
                          &frame, &size) == KZ_OK) {
        answer(&frame);
        if (node.connection == NULL) return;
        kz_buffer_consume(plain, size);
    }
    send_all();
    uv_sleep(node.busy_ms);
}

static void on_accept(uv_stream_t *listener, int status)
{
    assert_int_equal(status, 0);
    node.connection = malloc(sizeof *node.connection);
    node.accepted++;
    far_end_begin(&node.end, 0);
    (void)uv_tcp_init(&loop, node.connection);
    assert_int_equal(uv_accept(listener, (uv_stream_t *)node.connection), 0);
    (void)uv_read_start((uv_stream_t *)node.connection, give_memory, on_read);
}

static int begin(void **state)
{
    struct sockaddr_in address;
    int size = sizeof address;
    (void)state;
    memset(&node, 0, sizeof node);
    (void)uv_loop_init(&loop);
    (void)uv_tcp_init(&loop, &node.listener);
    (void)uv_ip4_addr("127.0.0.1", 0, &address);
    (void)uv_tcp_bind(&node.listener, (struct sockaddr *)&address, 0);
    (void)uv_listen((uv_stream_t *)&node.listener, 16, on_accept);
    (void)uv_tcp_getsockname(&node.listener, (struct sockaddr *)&address, &size);
    node.port = (address.sin_port & 0xff) << 8 | address.sin_port >> 8;
    return 0;
}

static int end(void **state)
{
    (void)state;
    kezek_uv_close(handle, NULL, NULL); /* of a case that failed */
    handle = NULL;
    uv_close((uv_handle_t *)&node.listener, NULL);
    if (node.connection != NULL) drop();
    (void)uv_run(&loop, UV_RUN_DEFAULT);
    return uv_loop_close(&loop);
}

/* ---- The client's side ---- */

static unsigned counts[KEZEK_UNTRUSTED + 1];
static unsigned closed;
static bool close_at_first;

static void on_closed(void *data)
{
    (*(unsigned *)data)++;
    handle = NULL;
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    unsigned *waiting = data;
    counts[outcome->code]++;
    if (--*waiting == 0 || (close_at_first && counts[KEZEK_OK] == 1)) {
        kezek_uv_close(handle, on_closed, &closed);
        kezek_uv_close(handle, on_closed, &closed); /* once is enough */
    }
}

static unsigned told; /* states of the connection */

static void on_state(void *data, const struct kezek_state *state)
{
    (void)data;
    (void)state;
    told++;
}

/* HOST may have other endpoints before it. */
static void run(const char *host, uint32_t timeout_ms)
{
    char endpoints[128];
    unsigned waiting = COMMANDS;
    struct kezek_error error;

    (void)snprintf(endpoints, sizeof endpoints, "%s:%d", host, node.port);
    const struct kezek_options options = {sizeof options, .endpoints = endpoints, .key_file = "",
                                          .timeout_ms = timeout_ms, .on_state = on_state};
    memset(counts, 0, sizeof counts);
    closed = 0;
    handle = kezek_uv_open(&loop, &options, &error);
    assert_non_null(handle);
    for (unsigned i = 0; i < COMMANDS; i++) {
        struct kezek_command command = {sizeof command, .type = "ready", .application = 1};
        assert_int_equal(
            kezek_client_submit(kezek_uv_client(handle), &command, on_outcome, &waiting, &error),
            KEZEK_OK);
    }
    while (closed == 0)
        (void)uv_run(&loop, UV_RUN_ONCE);
    assert_int_equal(waiting, 0);
    assert_int_equal(closed, 1);
}

static void commands_are_answered(void **state)
{
    (void)state;
    run("127.0.0.1", 0);
    assert_int_equal(counts[KEZEK_OK], COMMANDS);
    assert_int_equal(node.accepted, 1);
}

static void on_late(uv_timer_t *timer)
{
    (void)timer;
    fail_msg("nothing came in 20 s");
}

static void keep(void *data, const struct kezek_outcome *outcome)
{
    *(struct kezek_outcome *)data = *outcome;
}

/* Submits one command to the open handle and runs the loop until it is answered. */
static enum kezek_code submit_one(void)
{
    struct kezek_outcome outcome = {.code = KEZEK_CLOSED};
    struct kezek_command command = {sizeof command, .type = "ready", .application = 1};
    uv_timer_t late;

    (void)uv_timer_init(&loop, &late);
    (void)uv_timer_start(&late, on_late, 20000, 0);
    assert_int_equal(kezek_client_submit(kezek_uv_client(handle), &command, keep, &outcome, NULL),
                     KEZEK_OK);
    while (outcome.code == KEZEK_CLOSED)
        (void)uv_run(&loop, UV_RUN_ONCE);
    uv_close((uv_handle_t *)&late, NULL);
    (void)uv_run(&loop, UV_RUN_NOWAIT);
    return outcome.code;
}

/* Asking is enough: nothing else has to wake the handle up. */
static void an_idle_handle_answers_and_ends_in_time(void **state)
{
    char endpoint[32];
    (void)state;
    (void)snprintf(endpoint, sizeof endpoint, "127.0.0.1:%d", node.port);
    const struct kezek_options options = {sizeof options, .endpoints = endpoint, .key_file = "",
                                          .timeout_ms = 300};
    closed = 0;
    handle = kezek_uv_open(&loop, &options, NULL);
    assert_int_equal(submit_one(), KEZEK_OK);
    assert_int_equal(submit_one(), KEZEK_OK);
    node.busy_ms = 400; /* the answer came in time, though the program looks too late */
    assert_int_equal(submit_one(), KEZEK_OK);
    node.busy_ms = 0;
    node.silent = true;
    assert_int_equal(submit_one(), KEZEK_UNKNOWN);
    kezek_uv_close(handle, on_closed, &closed);
    while (closed == 0)
        (void)uv_run(&loop, UV_RUN_ONCE);
}

static void a_name_is_looked_up_and_its_addresses_tried(void **state)
{
    (void)state;
    run("localhost", 0);
    assert_int_equal(counts[KEZEK_OK], COMMANDS);
}

/* A full queue of connections takes no more, as a machine that is off. */
static int listen_in_vain(char out_endpoint[static 32])
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t size = sizeof address;
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    int first = socket(AF_INET, SOCK_STREAM, 0);

    assert_int_equal(bind(listener, (struct sockaddr *)&address, sizeof address), 0);
    assert_int_equal(listen(listener, 0), 0);
    assert_int_equal(getsockname(listener, (struct sockaddr *)&address, &size), 0);
    assert_int_equal(connect(first, (struct sockaddr *)&address, size), 0);
    (void)close(first); /* it stays in the queue */
    (void)snprintf(out_endpoint, 32, "127.0.0.1:%u", ntohs(address.sin_port));
    return listener;
}

/* It costs no time: else the first endpoint would be given up, and that be told. */
static void a_machine_that_is_off_is_passed_over(void **state)
{
    char off[32];
    char endpoints[64];
    (void)state;
    int listener = listen_in_vain(off);
    (void)snprintf(endpoints, sizeof endpoints, "%s,127.0.0.1", off);
    told = 0;
    run(endpoints, 0);
    assert_int_equal(counts[KEZEK_OK], COMMANDS);
    assert_int_equal(told, 1);
    (void)close(listener);
}

static void a_lost_connection_is_made_again(void **state)
{
    (void)state;
    node.drops_first = true;
    run("127.0.0.1", 0);
    assert_int_equal(counts[KEZEK_OK], COMMANDS);
    assert_int_equal(node.accepted, 2);
}

static void without_a_node_the_time_runs_out(void **state)
{
    (void)state;
    run("127.0.0.1:1,no..name", 200);
    assert_int_equal(counts[KEZEK_UNAVAILABLE], COMMANDS);
}

static void closing_in_a_callback_answers_the_rest(void **state)
{
    (void)state;
    close_at_first = true;
    run("127.0.0.1", 0);
    close_at_first = false;
    assert_int_equal(counts[KEZEK_OK] + counts[KEZEK_CLOSED], COMMANDS);
}

static void wrong_options_open_nothing(void **state)
{
    const struct kezek_options options = {sizeof options, .endpoints = "nonsense"};
    struct kezek_error error;
    (void)state;
    assert_null(kezek_uv_open(&loop, &options, &error));
    assert_int_equal(error.code, KEZEK_USAGE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(commands_are_answered, begin, end),
        cmocka_unit_test_setup_teardown(an_idle_handle_answers_and_ends_in_time, begin, end),
        cmocka_unit_test_setup_teardown(a_name_is_looked_up_and_its_addresses_tried, begin, end),
        cmocka_unit_test_setup_teardown(a_machine_that_is_off_is_passed_over, begin, end),
        cmocka_unit_test_setup_teardown(a_lost_connection_is_made_again, begin, end),
        cmocka_unit_test_setup_teardown(without_a_node_the_time_runs_out, begin, end),
        cmocka_unit_test_setup_teardown(closing_in_a_callback_answers_the_rest, begin, end),
        cmocka_unit_test_setup_teardown(wrong_options_open_nothing, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
