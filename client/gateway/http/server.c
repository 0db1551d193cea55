/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/http/server.h"

#include "client/gateway/http/address_limits.h"
#include "client/gateway/http/cors.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

#define READ_SIZE 65536

/* What a connection is doing. */
enum phase {
    PHASE_READING,   /* waits for a request, or for the rest of one */
    PHASE_ANSWERING, /* its owner has the exchange */
    PHASE_WRITING,   /* the answer is on its way */
    PHASE_PARTING,   /* all is sent; what still comes in is dropped */
    PHASE_STREAMING,
    PHASE_GONE, /* closed; freed once the exchange was answered */
};

/* One connection, with the exchange that it has. */
struct kz_exchange {
    uv_tcp_t tcp;
    uv_timer_t timer;
    uv_write_t write;
    uv_shutdown_t shutdown;
    struct kz_http_server *server;
    struct kz_http_request *request; /* from its first byte to its answer; else NULL */
    struct kz_visitor visitor;
    char network[KZ_VISITOR_ADDRESS_SIZE]; /* whose limits the request counts for */
    enum phase phase;
    bool is_owned; /* an owner still has to answer */
    unsigned handles;
    bool closes; /* after this answer */
    char *sending;
    char *rest; /* what came behind the request */
    size_t rest_size;
    void (*on_gone)(void *data);
    void *data;
    struct kz_exchange *next;
    struct kz_exchange *previous;
};

struct kz_http_server {
    struct kz_http_options options;
    uv_tcp_t listener;
    bool is_listening;
    bool is_stopping;
    struct kz_exchange *exchanges;
    struct kz_address_limits visitors;
    struct kz_http_figures figures;
    char input[READ_SIZE];
};

static void feed(struct kz_exchange *exchange, const char *bytes, size_t size);

/* ---- The end of a connection ---- */

static void drop_request(struct kz_exchange *exchange)
{
    if (exchange->request != NULL) kz_http_request_finish(exchange->request);
    free(exchange->request);
    exchange->request = NULL;
}

static void free_if_unused(struct kz_exchange *exchange)
{
    struct kz_http_server *server = exchange->server;

    if (exchange->handles > 0 || exchange->is_owned) return;
    if (exchange->previous != NULL) exchange->previous->next = exchange->next;
    if (exchange->next != NULL) exchange->next->previous = exchange->previous;
    if (server->exchanges == exchange) server->exchanges = exchange->next;
    kz_address_limits_leave(&server->visitors, &exchange->visitor);
    server->figures.open--;
    drop_request(exchange);
    free(exchange->sending);
    free(exchange->rest);
    free(exchange);
}

static void on_handle_closed(uv_handle_t *handle)
{
    struct kz_exchange *exchange = handle->data;
    exchange->handles--;
    free_if_unused(exchange);
}

static void leave(struct kz_exchange *exchange)
{
    enum phase phase = exchange->phase;

    if (phase == PHASE_GONE) return;
    exchange->phase = PHASE_GONE;
    uv_close((uv_handle_t *)&exchange->tcp, on_handle_closed);
    uv_close((uv_handle_t *)&exchange->timer, on_handle_closed);
    if (phase != PHASE_STREAMING) return;
    exchange->server->figures.listeners--;
    exchange->on_gone(exchange->data);
}

static void on_timer(uv_timer_t *timer)
{
    struct kz_exchange *exchange = timer->data;
    bool is_late = exchange->phase == PHASE_WRITING || exchange->request != NULL;
    if (exchange->phase != PHASE_PARTING && is_late) exchange->server->figures.timed_out++;
    leave(exchange);
}

static void set_timer(struct kz_exchange *exchange, uint64_t ms)
{
    (void)uv_timer_start(&exchange->timer, on_timer, ms, 0);
}

/* ---- Reading ---- */

static void on_allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *out_buffer)
{
    struct kz_exchange *exchange = handle->data;
    (void)suggested;
    *out_buffer = uv_buf_init(exchange->server->input, READ_SIZE);
}

/* Keeps what came before its turn. Nothing more is read until then. */
static void keep_rest(struct kz_exchange *exchange, const char *bytes, size_t size)
{
    if (size == 0) return;
    (void)uv_read_stop((uv_stream_t *)&exchange->tcp);
    exchange->rest = kz_allocator_system.allocate(NULL, size);
    memcpy(exchange->rest, bytes, size);
    exchange->rest_size = size;
}

static void on_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
    struct kz_exchange *exchange = stream->data;
    bool has_request = exchange->phase == PHASE_ANSWERING || exchange->phase == PHASE_WRITING;

    if (got == 0) return;
    if (got < 0 && has_request) {
        exchange->closes = true; /* the client may still read its answer */
    } else if (got < 0) {
        leave(exchange);
    } else if (has_request) {
        keep_rest(exchange, buffer->base, (size_t)got);
    } else if (exchange->phase == PHASE_READING) {
        feed(exchange, buffer->base, (size_t)got);
    }
}

/* Returns: whether the connection is read from now on, or was before. */
static bool start_reading(struct kz_exchange *exchange)
{
    int failed = uv_read_start((uv_stream_t *)&exchange->tcp, on_allocate, on_read);
    return failed == 0 || failed == UV_EALREADY;
}

/* Reads the next request, of which some bytes may be here already. */
static void read_next(struct kz_exchange *exchange)
{
    char *rest = exchange->rest;
    size_t size = exchange->rest_size;

    exchange->phase = PHASE_READING;
    exchange->rest = NULL;
    exchange->rest_size = 0;
    set_timer(exchange, KZ_HTTP_IDLE_MS);
    if (!start_reading(exchange)) {
        leave(exchange);
    } else if (size > 0) {
        feed(exchange, rest, size);
    }
    free(rest);
}

/* Tells the client to send the body. Nothing else is on its way, so the socket takes it; else the
 * client does not wait for ever (RFC 9110, 10.1.1). */
static void ask_for_body(struct kz_exchange *exchange)
{
    static char words[] = "HTTP/1.1 100 Continue\r\n\r\n";
    uv_buf_t buffer = uv_buf_init(words, sizeof words - 1);
    (void)uv_try_write((uv_stream_t *)&exchange->tcp, &buffer, 1);
}

static void feed(struct kz_exchange *exchange, const char *bytes, size_t size)
{
    struct kz_http_server *server = exchange->server;
    const struct kz_http_options *options = &server->options;
    bool is_first = exchange->request == NULL;
    size_t used;

    if (is_first) exchange->request = kz_allocator_system.allocate(NULL, sizeof *exchange->request);
    struct kz_http_request *request = exchange->request;
    bool had_head = request->has_head;
    unsigned status = kz_http_request_feed(request, bytes, size, &used);

    if (status == 0) {
        bool is_new = had_head != request->has_head;
        if (is_first || is_new)
            set_timer(exchange, request->has_head ? KZ_HTTP_BODY_MS : KZ_HTTP_HEAD_MS);
        if (is_new && request->expects_word && request->body_size == 0) ask_for_body(exchange);
        return;
    }
    server->figures.requests++;
    (void)uv_timer_stop(&exchange->timer);
    exchange->phase = PHASE_ANSWERING;
    exchange->is_owned = true;
    exchange->closes = status != 200 || !request->keeps_alive || server->is_stopping;
    if (status == 200) {
        keep_rest(exchange, bytes + used, size - used);
        options->on_request(options->context, exchange);
    } else {
        options->on_refused(options->context, exchange, status);
    }
}

/* ---- Answering ---- */

static void on_shutdown(uv_shutdown_t *request, int status)
{
    if (status < 0) leave(request->handle->data);
}

/* The client closes, or the timer. If this side closed first while bytes still come in, the client
 * might never see the answer. */
static void part(struct kz_exchange *exchange)
{
    exchange->phase = PHASE_PARTING;
    set_timer(exchange, KZ_HTTP_PART_MS);
    if (uv_shutdown(&exchange->shutdown, (uv_stream_t *)&exchange->tcp, on_shutdown) != 0 ||
        !start_reading(exchange)) {
        leave(exchange);
    }
}

static void on_written(uv_write_t *write, int status)
{
    struct kz_exchange *exchange = write->handle->data;

    free(exchange->sending);
    exchange->sending = NULL;
    if (exchange->phase != PHASE_WRITING) return;
    if (status < 0) {
        leave(exchange);
    } else if (exchange->closes || exchange->server->is_stopping) {
        part(exchange);
    } else {
        read_next(exchange);
    }
}

/* Writes the bytes at `sending`. What the socket takes at once needs no turn of the loop. */
static void write_answer(struct kz_exchange *exchange, size_t size)
{
    uv_buf_t buffer = uv_buf_init(exchange->sending, (unsigned)size);

    exchange->phase = PHASE_WRITING;
    set_timer(exchange, KZ_HTTP_WRITE_MS);
    if (uv_write(&exchange->write, (uv_stream_t *)&exchange->tcp, &buffer, 1, on_written) != 0)
        leave(exchange);
}

void kz_exchange_answer(struct kz_exchange *exchange, const struct kz_http_answer *answer)
{
    struct kz_http_server *server = exchange->server;
    bool is_head = exchange->request->method == KZ_HTTP_HEAD;

    KZ_ASSERT(exchange->is_owned);
    exchange->is_owned = false;
    server->figures.answers[answer->status / 100 % 6]++;
    if (exchange->phase == PHASE_GONE) {
        free_if_unused(exchange);
        return;
    }
    char more[KZ_CORS_HEADERS_SIZE];
    size_t size;
    kz_cors_write(server->options.origins, exchange->request, more);
    exchange->sending = kz_http_response_write(answer, more, exchange->closes, is_head, &size);
    drop_request(exchange);
    write_answer(exchange, size);
}

/* ---- Streams ---- */

struct piece {
    uv_write_t write;
    char bytes[];
};

static void on_piece_written(uv_write_t *write, int status)
{
    struct kz_exchange *exchange = write->handle->data;

    free(write->data);
    if (status < 0) leave(exchange);
}

/* A listener says nothing more. */
static void on_stream_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
    (void)buffer;
    if (got < 0) leave(stream->data);
}

void kz_exchange_stream(struct kz_exchange *exchange, const struct kz_http_answer *head,
                        void (*on_gone)(void *data), void *data)
{
    char more[KZ_CORS_HEADERS_SIZE];
    size_t size;

    KZ_ASSERT(exchange->is_owned);
    exchange->is_owned = false;
    exchange->server->figures.answers[2]++;
    if (exchange->phase == PHASE_GONE) {
        on_gone(data);
        free_if_unused(exchange);
        return;
    }
    kz_cors_write(exchange->server->options.origins, exchange->request, more);
    char *bytes = kz_http_response_write_stream(head, more, &size);
    bool is_head = exchange->request->method == KZ_HTTP_HEAD;
    drop_request(exchange);
    if (is_head) {
        on_gone(data);
        exchange->closes = true;
        exchange->sending = bytes;
        write_answer(exchange, size);
        return;
    }
    exchange->on_gone = on_gone;
    exchange->data = data;
    exchange->phase = PHASE_STREAMING;
    (void)uv_read_stop((uv_stream_t *)&exchange->tcp); /* from now on by another function */
    exchange->server->figures.listeners++;
    if (kz_exchange_send(exchange, bytes, size) &&
        uv_read_start((uv_stream_t *)&exchange->tcp, on_allocate, on_stream_read) != 0) {
        leave(exchange);
    }
    free(bytes);
}

bool kz_exchange_send(struct kz_exchange *exchange, const char *bytes, size_t size)
{
    uv_stream_t *stream = (uv_stream_t *)&exchange->tcp;

    KZ_ASSERT(exchange->phase == PHASE_STREAMING);
    if (uv_stream_get_write_queue_size(stream) > KZ_HTTP_QUEUED_BYTES_MAX) {
        leave(exchange);
        return false;
    }
    struct piece *piece = kz_allocator_system.allocate(NULL, sizeof *piece + size);
    memcpy(piece->bytes, bytes, size);
    piece->write.data = piece;
    uv_buf_t buffer = uv_buf_init(piece->bytes, (unsigned)size);
    if (uv_write(&piece->write, stream, &buffer, 1, on_piece_written) == 0) return true;
    free(piece);
    leave(exchange);
    return false;
}

const struct kz_http_request *kz_exchange_request(const struct kz_exchange *exchange)
{
    return exchange->request;
}

const char *kz_exchange_address(struct kz_exchange *exchange)
{
    const char *told = kz_http_request_header(exchange->request, "X-Real-IP");
    bool is_told = exchange->visitor.is_local && told != NULL;
    return kz_address_limits_name(is_told ? told : exchange->visitor.address, exchange->network);
}

/* ---- The listener ---- */

static void on_connection(uv_stream_t *listener, int status)
{
    struct kz_http_server *server = listener->data;
    if (status < 0) return;

    struct kz_exchange *exchange = kz_allocator_system.allocate(NULL, sizeof *exchange);
    (void)uv_tcp_init(server->options.loop, &exchange->tcp);
    (void)uv_timer_init(server->options.loop, &exchange->timer);
    exchange->tcp.data = exchange->timer.data = exchange;
    exchange->handles = 2;
    exchange->visitor.is_local = true; /* until it is counted */
    exchange->server = server;
    exchange->next = server->exchanges;
    if (exchange->next != NULL) exchange->next->previous = exchange;
    server->exchanges = exchange;
    server->figures.open++;

    bool is_welcome =
        uv_accept(listener, (uv_stream_t *)&exchange->tcp) == 0 &&
        kz_address_limits_enter(&server->visitors, &exchange->tcp, &exchange->visitor) &&
        server->figures.open <= KZ_HTTP_CONNECTIONS_MAX;
    if (!is_welcome) {
        server->figures.refused++;
        leave(exchange);
        return;
    }
    (void)uv_tcp_nodelay(&exchange->tcp, 1);
    read_next(exchange);
}

struct kz_http_server *kz_http_server_create(const struct kz_http_options *options)
{
    struct kz_http_server *server = kz_allocator_system.allocate(NULL, sizeof *server);
    server->options = *options;
    return server;
}

int kz_http_server_listen(struct kz_http_server *server, const struct sockaddr *address)
{
    int failed = uv_tcp_init(server->options.loop, &server->listener);

    if (failed != 0) return failed;
    server->listener.data = server;
    server->is_listening = true;
    failed = uv_tcp_bind(&server->listener, address, 0);
    if (failed != 0) return failed;
    return uv_listen((uv_stream_t *)&server->listener, KZ_HTTP_BACKLOG, on_connection);
}

uint16_t kz_http_server_port(const struct kz_http_server *server)
{
    struct sockaddr_storage address = {0};
    int size = sizeof address;

    (void)uv_tcp_getsockname(&server->listener, (struct sockaddr *)&address, &size);
    return ntohs(address.ss_family == AF_INET6 ? ((struct sockaddr_in6 *)&address)->sin6_port
                                               : ((struct sockaddr_in *)&address)->sin_port);
}

static void on_listener_closed(uv_handle_t *handle)
{
    struct kz_http_server *server = handle->data;
    server->is_listening = false;
}

void kz_http_server_stop(struct kz_http_server *server)
{
    struct kz_exchange *next;

    server->is_stopping = true;
    if (server->is_listening && !uv_is_closing((uv_handle_t *)&server->listener))
        uv_close((uv_handle_t *)&server->listener, on_listener_closed);
    for (struct kz_exchange *exchange = server->exchanges; exchange != NULL; exchange = next) {
        next = exchange->next;
        if (exchange->phase == PHASE_READING || exchange->phase == PHASE_STREAMING) leave(exchange);
    }
}

bool kz_http_server_is_empty(const struct kz_http_server *server)
{
    return !server->is_listening && server->exchanges == NULL;
}

void kz_http_server_destroy(struct kz_http_server *server)
{
    free(server);
}

const struct kz_http_figures *kz_http_server_figures(const struct kz_http_server *server)
{
    return &server->figures;
}
