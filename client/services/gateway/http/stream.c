/* SPDX-License-Identifier: Apache-2.0 */
/* Responses that stay open, for server-sent events. */
#include "client/services/gateway/http/connection.h"
#include "client/services/gateway/http/cors.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

struct chunk {
    uv_write_t write;
    size_t size;
    char bytes[] __attribute__((counted_by(size)));
};

static void on_chunk_written(uv_write_t *write, int status)
{
    struct kz_exchange *exchange = write->handle->data;

    free(write->data);
    kz_connection_drop_request(exchange);
    kz_connection_account(exchange);
    if (status < 0) kz_connection_close(exchange);
}

/* Discards input on a stream. The connection is read only to detect a disconnect. */
static void on_stream_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
    (void)buffer;
    if (got < 0) kz_connection_close(stream->data);
}

void kz_exchange_stream(struct kz_exchange *exchange, const struct kz_http_response *head,
                        const struct kz_stream_callbacks *callbacks)
{
    struct kz_http_server *server = exchange->server;
    char cors_headers[KZ_CORS_HEADERS_SIZE];
    size_t size;

    KZ_ASSERT(exchange->phase == PHASE_HANDLING &&
              exchange->priority.request_class == KZ_CLASS_STREAM);
    KZ_ASSERT(!server->is_stopping);
    server->metrics.responses[2]++;
    kz_cors_write(server->options.origins, exchange->request, cors_headers);
    char *bytes = kz_http_response_write_stream(head, cors_headers, &size);
    if (exchange->request->method == KZ_HTTP_HEAD) {
        callbacks->on_end(callbacks->data);
        exchange->closes = true;
        kz_exchange_write(exchange, bytes, size);
        return;
    }
    exchange->stream = *callbacks;
    exchange->phase = PHASE_STREAMING;
    server->metrics.listeners++;
    (void)uv_read_stop((uv_stream_t *)&exchange->tcp); /* A stream has another read callback. */
    if (kz_exchange_send(exchange, bytes, size) &&
        uv_read_start((uv_stream_t *)&exchange->tcp, kz_connection_allocate, on_stream_read) != 0) {
        kz_connection_close(exchange);
    }
    free(bytes);
    if (exchange->phase == PHASE_STREAMING) kz_http_schedule(exchange);
}

void kz_exchange_request_turn(struct kz_exchange *exchange)
{
    KZ_ASSERT(exchange->phase == PHASE_STREAMING);
    kz_http_schedule(exchange);
}

bool kz_exchange_send(struct kz_exchange *exchange, const char *bytes, size_t size)
{
    uv_stream_t *stream = (uv_stream_t *)&exchange->tcp;

    KZ_ASSERT(exchange->phase == PHASE_STREAMING);
    if (uv_stream_get_write_queue_size(stream) > KZ_HTTP_QUEUED_BYTES_MAX) {
        kz_connection_close(exchange);
        return false;
    }
    struct chunk *chunk = kz_allocator_system.allocate(NULL, sizeof *chunk + size);
    chunk->size = size;
    memcpy(chunk->bytes, bytes, size);
    chunk->write.data = chunk;
    uv_buf_t buffer = uv_buf_init(chunk->bytes, (unsigned)size);
    if (uv_write(&chunk->write, stream, &buffer, 1, on_chunk_written) == 0) {
        kz_connection_account(exchange);
        return true;
    }
    free(chunk);
    kz_connection_close(exchange);
    return false;
}

void kz_exchange_end_stream(struct kz_exchange *exchange)
{
    KZ_ASSERT(exchange->phase == PHASE_STREAMING);
    kz_connection_close(exchange);
}

bool kz_exchange_is_drained(const struct kz_exchange *exchange)
{
    return uv_stream_get_write_queue_size((const uv_stream_t *)&exchange->tcp) == 0;
}
