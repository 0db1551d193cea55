/* SPDX-License-Identifier: Apache-2.0 */
/* The HTTP server's connection handling. Each connection is a state machine that moves through the
 * phases below. */
#include "client/gateway/http/server.h"

#include "client/common/process/logger.h"
#include "client/gateway/http/connections_per_address.h"
#include "client/gateway/http/cors.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define READ_SIZE 65536

/* The state of a connection. */
enum exchange_phase {
    PHASE_READING,   /* The server is waiting for a request, or for the rest of one. */
    PHASE_HANDLING,  /* The handler is preparing the response. */
    PHASE_WRITING,   /* The response is being sent. */
    PHASE_LINGERING, /* The last response was sent, and further input is discarded. */
    PHASE_STREAMING,
    PHASE_CLOSED, /* The connection is closed. It is freed once the handler has responded. */
};

/* What is at the other end of a connection. */
enum exchange_peer {
    PEER_CLIENT, /* A client, whose X-Real-IP is ignored. */
    PEER_PROXY,  /* A trusted proxy. */
    /* A program on this machine that is not listed as a proxy. Its X-Real-IP applies to rate
     * limits, but its connections are not limited per address. */
    PEER_LOCAL,
};

/* A connection and its current exchange. */
struct kz_exchange {
    uv_tcp_t tcp;
    uv_timer_t timer;
    uv_write_t write;
    uv_shutdown_t shutdown;
    struct kz_http_server *server;
    /* The current request, from its first byte until its response, and NULL otherwise. */
    struct kz_http_request *request;
    enum exchange_peer peer;
    struct in6_addr peer_address;
    char client[INET6_ADDRSTRLEN]; /* The result of kz_exchange_address(). */
    struct kz_address_ticket ticket;
    enum exchange_phase phase;
    bool is_response_pending; /* True from when the handler receives the request until it responds.
                               */
    unsigned handles;
    bool closes; /* True if the connection is closed after the current response. */
    char *sending;
    char *rest; /* The bytes that arrived after the current request. */
    size_t rest_size;
    void (*on_disconnect)(void *data);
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
    struct kz_address_limits address_limits;
    struct kz_http_metrics metrics;
    char input[READ_SIZE];
};

static void feed(struct kz_exchange *exchange, const char *bytes, size_t size);

/* ---- Closing a connection ---- */

static void drop_request(struct kz_exchange *exchange)
{
    if (exchange->request != NULL) kz_http_request_finish(exchange->request);
    free(exchange->request);
    exchange->request = NULL;
}

static void free_if_unused(struct kz_exchange *exchange)
{
    struct kz_http_server *server = exchange->server;

    if (exchange->handles > 0 || exchange->is_response_pending) return;
    if (exchange->previous != NULL) exchange->previous->next = exchange->next;
    if (exchange->next != NULL) exchange->next->previous = exchange->previous;
    if (server->exchanges == exchange) server->exchanges = exchange->next;
    kz_address_limits_leave(&server->address_limits, &exchange->ticket);
    server->metrics.open--;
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

static void close_connection(struct kz_exchange *exchange)
{
    enum exchange_phase phase = exchange->phase;

    if (phase == PHASE_CLOSED) return;
    exchange->phase = PHASE_CLOSED;
    uv_close((uv_handle_t *)&exchange->tcp, on_handle_closed);
    uv_close((uv_handle_t *)&exchange->timer, on_handle_closed);
    if (phase != PHASE_STREAMING) return;
    exchange->server->metrics.listeners--;
    exchange->on_disconnect(exchange->data);
}

static void on_timer(uv_timer_t *timer)
{
    struct kz_exchange *exchange = timer->data;
    bool is_late = exchange->phase == PHASE_WRITING || exchange->request != NULL;
    if (exchange->phase != PHASE_LINGERING && is_late) exchange->server->metrics.timed_out++;
    close_connection(exchange);
}

static void set_timer(struct kz_exchange *exchange, uint64_t ms)
{
    (void)uv_timer_start(&exchange->timer, on_timer, ms, 0);
}

/* ---- Clients and their limits ---- */

static void identify_peer(struct kz_exchange *exchange)
{
    struct sockaddr_storage socket = {0};
    int size = sizeof socket;

    (void)uv_tcp_getpeername(&exchange->tcp, (struct sockaddr *)&socket, &size);
    exchange->peer_address = kz_ip_of_socket(&socket);
    kz_ip_name(&exchange->peer_address, exchange->client);
    if (kz_ip_networks_contain(exchange->server->options.trusted_proxies, &exchange->peer_address))
        exchange->peer = PEER_PROXY;
    else
        exchange->peer = kz_ip_is_loopback(&exchange->peer_address) ? PEER_LOCAL : PEER_CLIENT;
}

/* Determines the client of the current request. The last X-Real-IP is used, because a proxy that
 * keeps the client's own header adds its header after that one. */
static void identify_client(struct kz_exchange *exchange)
{
    const struct kz_http_request *request = exchange->request;
    const char *text = "";
    struct in6_addr forwarded;

    if (exchange->peer == PEER_CLIENT) return;
    for (unsigned i = 0; i < request->header_count; i++)
        if (strcasecmp(request->headers[i].name, "X-Real-IP") == 0)
            text = request->headers[i].value;
    bool is_forwarded = kz_ip_parse(text, strcspn(text, " \t"), &forwarded);
    kz_ip_name(is_forwarded ? &forwarded : &exchange->peer_address, exchange->client);
    /* A local proxy may identify its clients by something other than an address. */
    if (!is_forwarded && exchange->peer == PEER_LOCAL && text[0] != '\0')
        (void)snprintf(exchange->client, sizeof exchange->client, "%s", text);
}

static void note_refusal(struct kz_exchange *exchange, const char *reason)
{
    exchange->server->metrics.refused++;
    kz_logger_write_untrusted("connection_refused address=%s reason=%s", exchange->client, reason);
}

/* Counts the connection for its client. Returns false if the client has reached its limit. */
static bool count_connection(struct kz_exchange *exchange)
{
    struct kz_address_limits *limits = &exchange->server->address_limits;

    if (kz_address_limits_enter(limits, exchange->client, &exchange->ticket)) return true;
    note_refusal(exchange, "this address has reached connections-per-address; if it is a proxy, "
                           "list it in trusted-proxies and let it set X-Real-IP");
    return false;
}

bool kz_exchange_admit(struct kz_exchange *exchange)
{
    return exchange->peer != PEER_PROXY || count_connection(exchange);
}

const char *kz_exchange_address(const struct kz_exchange *exchange)
{
    return exchange->client;
}

/* ---- Reading ---- */

static void on_allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *out_buffer)
{
    struct kz_exchange *exchange = handle->data;
    (void)suggested;
    *out_buffer = uv_buf_init(exchange->server->input, READ_SIZE);
}

/* Buffers bytes of a pipelined request, and stops reading until the current response is sent. */
static void buffer_pipelined(struct kz_exchange *exchange, const char *bytes, size_t size)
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
    bool has_request = exchange->phase == PHASE_HANDLING || exchange->phase == PHASE_WRITING;

    if (got == 0) return;
    if (got < 0 && has_request) {
        /* The client has stopped sending, but may still read the response, so close only later. */
        exchange->closes = true;
    } else if (got < 0) {
        close_connection(exchange);
    } else if (has_request) {
        buffer_pipelined(exchange, buffer->base, (size_t)got);
    } else if (exchange->phase == PHASE_READING) {
        feed(exchange, buffer->base, (size_t)got);
    }
}

/* Starts reading from the connection. Returns true on success, or if it was already reading. */
static bool start_reading(struct kz_exchange *exchange)
{
    int failed = uv_read_start((uv_stream_t *)&exchange->tcp, on_allocate, on_read);
    return failed == 0 || failed == UV_EALREADY;
}

/* Starts on the next request, beginning with any bytes that are already buffered. */
static void read_next(struct kz_exchange *exchange)
{
    char *rest = exchange->rest;
    size_t size = exchange->rest_size;

    if (exchange->peer == PEER_PROXY)
        kz_address_limits_leave(&exchange->server->address_limits, &exchange->ticket);
    exchange->phase = PHASE_READING;
    exchange->rest = NULL;
    exchange->rest_size = 0;
    set_timer(exchange, KZ_HTTP_IDLE_MS);
    if (!start_reading(exchange)) {
        close_connection(exchange);
    } else if (size > 0) {
        feed(exchange, rest, size);
    }
    free(rest);
}

/* Sends "100 Continue". No other write is pending, so the socket should accept it immediately. A
 * failure is harmless, because the client sends the body after a timeout (RFC 9110, section
 * 10.1.1). */
static void send_continue(struct kz_exchange *exchange)
{
    static char line[] = "HTTP/1.1 100 Continue\r\n\r\n";
    uv_buf_t buffer = uv_buf_init(line, sizeof line - 1);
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
        if (is_new && request->expects_continue && request->body_size == 0) send_continue(exchange);
        return;
    }
    server->metrics.requests++;
    (void)uv_timer_stop(&exchange->timer);
    exchange->phase = PHASE_HANDLING;
    exchange->is_response_pending = true;
    exchange->closes = status != 200 || !request->keeps_alive || server->is_stopping;
    if (status == 200) {
        identify_client(exchange);
        buffer_pipelined(exchange, bytes + used, size - used);
        options->on_request(options->context, exchange);
    } else {
        options->on_refused(options->context, exchange, status);
    }
}

/* ---- Responding ---- */

static void on_shutdown(uv_shutdown_t *request, int status)
{
    if (status < 0) close_connection(request->handle->data);
}

/* Performs a lingering close: shuts down the sending side, and waits until the client closes or the
 * timer expires. Closing while input is still arriving could make the client lose the response. */
static void linger(struct kz_exchange *exchange)
{
    exchange->phase = PHASE_LINGERING;
    set_timer(exchange, KZ_HTTP_LINGER_MS);
    if (uv_shutdown(&exchange->shutdown, (uv_stream_t *)&exchange->tcp, on_shutdown) != 0 ||
        !start_reading(exchange)) {
        close_connection(exchange);
    }
}

static void on_written(uv_write_t *write, int status)
{
    struct kz_exchange *exchange = write->handle->data;

    free(exchange->sending);
    exchange->sending = NULL;
    if (exchange->phase != PHASE_WRITING) return;
    if (status < 0) {
        close_connection(exchange);
    } else if (exchange->closes || exchange->server->is_stopping) {
        linger(exchange);
    } else {
        read_next(exchange);
    }
}

/* Sends the first SIZE bytes of `exchange->sending`, the serialized response. libuv writes as much
 * as the socket accepts at once, without waiting for the next iteration of the event loop. */
static void write_response(struct kz_exchange *exchange, size_t size)
{
    uv_buf_t buffer = uv_buf_init(exchange->sending, (unsigned)size);

    exchange->phase = PHASE_WRITING;
    set_timer(exchange, KZ_HTTP_WRITE_MS);
    if (uv_write(&exchange->write, (uv_stream_t *)&exchange->tcp, &buffer, 1, on_written) != 0)
        close_connection(exchange);
}

void kz_exchange_respond(struct kz_exchange *exchange, const struct kz_http_response *response)
{
    struct kz_http_server *server = exchange->server;
    bool is_head = exchange->request->method == KZ_HTTP_HEAD;

    KZ_ASSERT(exchange->is_response_pending);
    exchange->is_response_pending = false;
    server->metrics.responses[response->status / 100 % 6]++;
    if (exchange->phase == PHASE_CLOSED) {
        free_if_unused(exchange);
        return;
    }
    char cors_headers[KZ_CORS_HEADERS_SIZE];
    size_t size;
    kz_cors_write(server->options.origins, exchange->request, cors_headers);
    exchange->sending =
        kz_http_response_write(response, cors_headers, exchange->closes, is_head, &size);
    drop_request(exchange);
    write_response(exchange, size);
}

/* ---- Streams ---- */

struct chunk {
    uv_write_t write;
    char bytes[];
};

static void on_chunk_written(uv_write_t *write, int status)
{
    struct kz_exchange *exchange = write->handle->data;

    free(write->data);
    if (status < 0) close_connection(exchange);
}

/* Discards input on a stream. The connection is read only to detect a disconnect. */
static void on_stream_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
    (void)buffer;
    if (got < 0) close_connection(stream->data);
}

void kz_exchange_stream(struct kz_exchange *exchange, const struct kz_http_response *head,
                        void (*on_disconnect)(void *data), void *data)
{
    char cors_headers[KZ_CORS_HEADERS_SIZE];
    size_t size;

    KZ_ASSERT(exchange->is_response_pending);
    exchange->is_response_pending = false;
    exchange->server->metrics.responses[2]++;
    if (exchange->phase == PHASE_CLOSED) {
        on_disconnect(data);
        free_if_unused(exchange);
        return;
    }
    kz_cors_write(exchange->server->options.origins, exchange->request, cors_headers);
    char *bytes = kz_http_response_write_stream(head, cors_headers, &size);
    bool is_head = exchange->request->method == KZ_HTTP_HEAD;
    drop_request(exchange);
    if (is_head) {
        on_disconnect(data);
        exchange->closes = true;
        exchange->sending = bytes;
        write_response(exchange, size);
        return;
    }
    exchange->on_disconnect = on_disconnect;
    exchange->data = data;
    exchange->phase = PHASE_STREAMING;
    /* An event stream needs a different read callback. Stop reading here, and restart below with
     * on_stream_read(). */
    (void)uv_read_stop((uv_stream_t *)&exchange->tcp);
    exchange->server->metrics.listeners++;
    if (kz_exchange_send(exchange, bytes, size) &&
        uv_read_start((uv_stream_t *)&exchange->tcp, on_allocate, on_stream_read) != 0) {
        close_connection(exchange);
    }
    free(bytes);
}

bool kz_exchange_send(struct kz_exchange *exchange, const char *bytes, size_t size)
{
    uv_stream_t *stream = (uv_stream_t *)&exchange->tcp;

    KZ_ASSERT(exchange->phase == PHASE_STREAMING);
    if (uv_stream_get_write_queue_size(stream) > KZ_HTTP_QUEUED_BYTES_MAX) {
        close_connection(exchange);
        return false;
    }
    struct chunk *chunk = kz_allocator_system.allocate(NULL, sizeof *chunk + size);
    memcpy(chunk->bytes, bytes, size);
    chunk->write.data = chunk;
    uv_buf_t buffer = uv_buf_init(chunk->bytes, (unsigned)size);
    if (uv_write(&chunk->write, stream, &buffer, 1, on_chunk_written) == 0) return true;
    free(chunk);
    close_connection(exchange);
    return false;
}

bool kz_exchange_is_drained(const struct kz_exchange *exchange)
{
    return uv_stream_get_write_queue_size((const uv_stream_t *)&exchange->tcp) == 0;
}

const struct kz_http_request *kz_exchange_request(const struct kz_exchange *exchange)
{
    return exchange->request;
}

/* ---- Accepting connections ---- */

/* Applies the limits to a new connection. Returns false if it must be closed. */
static bool admit_connection(struct kz_exchange *exchange)
{
    identify_peer(exchange);
    if (exchange->server->metrics.open > KZ_HTTP_CONNECTIONS_MAX) {
        note_refusal(exchange, "the gateway has reached its limit on open connections; add "
                               "another gateway");
        return false;
    }
    return exchange->peer != PEER_CLIENT || count_connection(exchange);
}

static void on_connection(uv_stream_t *listener, int status)
{
    struct kz_http_server *server = listener->data;
    if (status < 0) {
        kz_logger_write_untrusted("accept_failed reason=%s", uv_strerror(status));
        return;
    }

    struct kz_exchange *exchange = kz_allocator_system.allocate(NULL, sizeof *exchange);
    (void)uv_tcp_init(server->options.loop, &exchange->tcp);
    (void)uv_timer_init(server->options.loop, &exchange->timer);
    exchange->tcp.data = exchange->timer.data = exchange;
    exchange->handles = 2;
    exchange->server = server;
    exchange->next = server->exchanges;
    if (exchange->next != NULL) exchange->next->previous = exchange;
    server->exchanges = exchange;
    server->metrics.open++;

    if (uv_accept(listener, (uv_stream_t *)&exchange->tcp) != 0 || !admit_connection(exchange)) {
        close_connection(exchange);
        return;
    }
    (void)uv_tcp_nodelay(&exchange->tcp, 1);
    read_next(exchange);
}

struct kz_http_server *kz_http_server_create(const struct kz_http_options *options)
{
    struct kz_http_server *server = kz_allocator_system.allocate(NULL, sizeof *server);
    server->options = *options;
    kz_address_limits_init(&server->address_limits, options->connections_per_address_max);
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
        if (exchange->phase == PHASE_READING || exchange->phase == PHASE_STREAMING)
            close_connection(exchange);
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

const struct kz_http_metrics *kz_http_server_metrics(const struct kz_http_server *server)
{
    return &server->metrics;
}
