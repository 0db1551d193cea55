/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the requests of a connection, and writes its responses. */
#include "client/services/gateway/http/connection.h"
#include "client/services/gateway/http/cors.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>
#include <string.h>

/* ---- Reading ---- */

/* Buffers bytes of a pipelined request, and stops reading until the current response is sent. */
static void buffer_pipelined(struct kz_exchange *exchange, const char *bytes, size_t size)
{
    if (size == 0) return;
    (void)uv_read_stop((uv_stream_t *)&exchange->tcp);
    exchange->rest = kz_allocator_system.allocate(NULL, size);
    memcpy(exchange->rest, bytes, size);
    exchange->rest_size = size;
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

    if (is_first) {
        /* The parser writes the head before it reads it. */
        exchange->request = kz_alloc_resize(NULL, sizeof *exchange->request);
        memset(exchange->request, 0, offsetof(struct kz_http_request, head));
        exchange->received_ns = 0;
    }
    struct kz_http_request *request = exchange->request;
    bool had_head = request->has_head;
    unsigned status = kz_http_request_feed(request, bytes, size, &used);

    if (status == 0) {
        bool is_new = had_head != request->has_head;
        if (is_first || is_new)
            kz_connection_set_timeout(exchange,
                                      request->has_head ? KZ_HTTP_BODY_MS : KZ_HTTP_HEAD_MS);
        if (is_new) kz_connection_identify_client(exchange);
        if (is_new && request->expects_continue && request->body_size == 0) send_continue(exchange);
        return;
    }
    server->metrics.requests++;
    (void)uv_timer_stop(&exchange->timer);
    exchange->phase = status == 200 ? PHASE_WAITING : PHASE_HANDLING;
    exchange->closes = status != 200 || !request->keeps_alive || server->is_stopping;
    if (status == 200) {
        kz_connection_identify_client(exchange);
        buffer_pipelined(exchange, bytes + used, size - used);
        exchange->received_ns = uv_hrtime();
        exchange->was_requeued = false;
        exchange->priority = options->classify(options->context, exchange);
        kz_http_schedule(exchange);
    } else {
        options->on_refused(options->context, exchange, status);
    }
}

static void on_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
    struct kz_exchange *exchange = stream->data;
    bool has_request = exchange->phase == PHASE_WAITING || exchange->phase == PHASE_HANDLING ||
                       exchange->phase == PHASE_WRITING;

    if (got == 0) return;
    if (got < 0 && has_request) {
        /* The client has stopped sending, but may still read the response, so close only later. */
        exchange->closes = true;
    } else if (got < 0) {
        kz_connection_close(exchange);
    } else if (has_request) {
        buffer_pipelined(exchange, buffer->base, (size_t)got);
    } else if (exchange->phase == PHASE_READING) {
        feed(exchange, buffer->base, (size_t)got);
    }
    kz_connection_account(exchange);
    kz_http_enforce_limits(exchange->server);
}

/* Starts reading from the connection. Returns true on success, or if it was already reading. */
static bool start_reading(struct kz_exchange *exchange)
{
    int failed = uv_read_start((uv_stream_t *)&exchange->tcp, kz_connection_allocate, on_read);
    return failed == 0 || failed == UV_EALREADY;
}

void kz_exchange_read_next(struct kz_exchange *exchange)
{
    char *rest = exchange->rest;
    size_t size = exchange->rest_size;

    exchange->phase = PHASE_READING;
    exchange->rest = NULL;
    exchange->rest_size = 0;
    kz_connection_set_timeout(exchange, KZ_HTTP_IDLE_MS);
    if (!start_reading(exchange)) {
        kz_connection_close(exchange);
    } else if (size > 0) {
        feed(exchange, rest, size);
    }
    free(rest);
    kz_connection_account(exchange);
}

const struct kz_http_request *kz_exchange_request(const struct kz_exchange *exchange)
{
    return exchange->request;
}

/* ---- Responding ---- */

static void on_shutdown(uv_shutdown_t *request, int status)
{
    if (status < 0) kz_connection_close(request->handle->data);
}

/* Performs a lingering close: shuts down the sending side, and waits until the client closes or the
 * timer expires. Closing while input is still arriving could make the client lose the response. */
static void linger(struct kz_exchange *exchange)
{
    exchange->phase = PHASE_LINGERING;
    kz_connection_account(exchange);
    kz_connection_set_timeout(exchange, KZ_HTTP_LINGER_MS);
    if (uv_shutdown(&exchange->shutdown, (uv_stream_t *)&exchange->tcp, on_shutdown) != 0 ||
        !start_reading(exchange)) {
        kz_connection_close(exchange);
    }
}

static void finish_response(struct kz_exchange *exchange, int status)
{
    free(exchange->sending);
    exchange->sending = NULL;
    if (exchange->phase != PHASE_WRITING) return;
    kz_connection_drop_request(exchange);
    if (status < 0) {
        kz_connection_close(exchange);
    } else if (exchange->closes || exchange->server->is_stopping) {
        linger(exchange);
    } else {
        kz_exchange_read_next(exchange);
    }
}

static void on_written(uv_write_t *write, int status)
{
    finish_response(write->handle->data, status);
}

static void on_written_at_once(uv_timer_t *timer)
{
    finish_response(timer->data, 0);
}

void kz_exchange_write(struct kz_exchange *exchange, char *bytes, size_t size)
{
    uv_buf_t buffer = uv_buf_init(bytes, (unsigned)size);

    KZ_ASSERT(exchange->phase == PHASE_HANDLING);
    exchange->phase = PHASE_WRITING;
    exchange->sending = bytes;
    exchange->sending_size = size;
    /* Most responses fit in the socket. A write request would cost a further system call. */
    int sent = uv_try_write((uv_stream_t *)&exchange->tcp, &buffer, 1);
    if (sent > 0) buffer = uv_buf_init(bytes + sent, (unsigned)size - (unsigned)sent);
    if (buffer.len == 0) {
        (void)uv_timer_start(&exchange->timer, on_written_at_once, 0, 0);
    } else {
        kz_connection_set_timeout(exchange, KZ_HTTP_WRITE_MS);
        if (uv_write(&exchange->write, (uv_stream_t *)&exchange->tcp, &buffer, 1, on_written) != 0)
            kz_connection_close(exchange);
    }
    kz_connection_account(exchange);
}

void kz_exchange_stop_timing(struct kz_exchange *exchange)
{
    exchange->received_ns = 0;
}

void kz_exchange_respond(struct kz_exchange *exchange, const struct kz_http_response *response)
{
    struct kz_http_server *server = exchange->server;
    bool is_head = exchange->request->method == KZ_HTTP_HEAD;
    char cors_headers[KZ_CORS_HEADERS_SIZE];
    size_t size;

    server->metrics.responses[response->status / 100 % 6]++;
    if (exchange->received_ns != 0 && exchange->priority.request_class != KZ_CLASS_STREAM) {
        kz_histogram_add(&server->metrics.response_times[exchange->priority.request_class],
                         uv_hrtime() - exchange->received_ns);
    }
    kz_cors_write(server->options.origins, exchange->request, cors_headers);
    char *bytes = kz_http_response_write(response, cors_headers, exchange->closes, is_head, &size);
    kz_exchange_write(exchange, bytes, size);
}
