/* SPDX-License-Identifier: Apache-2.0 */
/* The HTTP server of the admin port, on libuv. Each connection has a timer, which first limits the
 * time to receive the request, and then the time to send the response. */
#include "node/shell/admin/http_server.h"

#include "client/common/process/logger.h"
#include "node/core/limits.h"
#include "node/shell/admin/admin_request.h"
#include "node/shell/sockets/sockets.h"
#include "statemachine/base/infallible_allocation.h"

#define READ_SIZE 1024

struct admin_connection {
    uv_tcp_t tcp;
    uv_timer_t timer;
    uv_write_t write;
    uv_shutdown_t shutdown;
    struct kz_admin *admin;
    unsigned handles; /* The number of handles (`tcp` and `timer`) that libuv has not closed yet. */
    struct kz_admin_request request;
    bool is_answered; /* True once the response was started. Further input is discarded. */
    char input[READ_SIZE];
    char head[256]; /* The status line and the headers of the response. */
    char *body;     /* The body of the response, allocated with malloc(). */
    LIST_ENTRY(admin_connection) list_entry;
};

/* ---- Closing a connection ---- */

static void on_handle_closed(uv_handle_t *handle)
{
    struct admin_connection *connection = handle->data;

    if (--connection->handles > 0) return;
    LIST_REMOVE(connection, list_entry);
    connection->admin->connection_count--;
    free(connection->body);
    free(connection);
}

static void close_connection(struct admin_connection *connection)
{
    if (uv_is_closing((uv_handle_t *)&connection->tcp)) return;
    uv_close((uv_handle_t *)&connection->tcp, on_handle_closed);
    uv_close((uv_handle_t *)&connection->timer, on_handle_closed);
}

static void on_timer(uv_timer_t *timer)
{
    close_connection(timer->data);
}

/* ---- Responses ---- */

static const struct status_text {
    unsigned status;
    const char *name;
    const char *body; /* The fixed body for this status, or "" if the page supplies the body. */
} status_texts[] = {
    {200, "OK", ""},
    {400, "Bad Request", "this is not a valid HTTP/1 request\n"},
    {404, "Not Found", "not found; the available paths are /livez, /readyz and /metrics\n"},
    {405, "Method Not Allowed", "only GET is allowed\n"},
    {431, "Request Header Fields Too Large", "the request is too long\n"},
    {503, "Service Unavailable", ""},
};

static const struct status_text *status_text_of(unsigned status)
{
    for (size_t i = 0; i < sizeof status_texts / sizeof status_texts[0]; i++)
        if (status_texts[i].status == status) return &status_texts[i];
    kz_panic(__FILE__, __LINE__, "unknown HTTP status");
}

static void on_shutdown(uv_shutdown_t *request, int status)
{
    if (status < 0) close_connection(request->handle->data);
}

/* Sends the response. The connection is closed when the client closes its side, or when the timer
 * expires. */
static void send_response(struct admin_connection *connection, unsigned status, size_t body_size)
{
    int head_size = snprintf(connection->head, sizeof connection->head,
                             "HTTP/1.1 %u %s\r\n"
                             "Content-Type: text/plain; version=0.0.4; charset=utf-8\r\n"
                             "Content-Length: %zu\r\n%s"
                             "Connection: close\r\n\r\n",
                             status, status_text_of(status)->name, body_size,
                             status == 405 ? "Allow: GET\r\n" : "");
    KZ_ASSERT(head_size > 0 && (size_t)head_size < sizeof connection->head);
    uv_buf_t buffers[2] = {uv_buf_init(connection->head, (unsigned)head_size),
                           uv_buf_init(connection->body, (unsigned)body_size)};
    connection->is_answered = true;
    uv_timer_start(&connection->timer, on_timer, KZ_ADMIN_ANSWER_MS, 0);
    if (uv_write(&connection->write, (uv_stream_t *)&connection->tcp, buffers, 2, NULL) != 0 ||
        uv_shutdown(&connection->shutdown, (uv_stream_t *)&connection->tcp, on_shutdown) != 0)
        close_connection(connection);
}

/* Responds with the requested page if STATUS is 200, and otherwise with an error message. */
static void respond(struct admin_connection *connection, unsigned status)
{
    const struct kz_admin *admin = connection->admin;
    size_t size = 0;
    FILE *out = open_memstream(&connection->body, &size);

    if (out != NULL) {
        if (status == 200)
            status = admin->write_page(admin->context, connection->request.path, out);
        fputs(status_text_of(status)->body, out);
    }
    if (out == NULL || fclose(out) != 0) {
        close_connection(connection);
    } else {
        send_response(connection, status, size);
    }
}

/* ---- Requests ---- */

static void on_allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *out_buffer)
{
    struct admin_connection *connection = handle->data;
    (void)suggested;
    *out_buffer = uv_buf_init(connection->input, sizeof connection->input);
}

static void on_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
    struct admin_connection *connection = stream->data;

    if (got < 0) close_connection(connection);
    if (got <= 0 || connection->is_answered) return;
    unsigned status = kz_admin_request_feed(&connection->request, buffer->base, (size_t)got);
    if (status != 0) respond(connection, status);
}

static void on_connection(uv_stream_t *listener, int status)
{
    struct kz_admin *admin = listener->data;
    if (status < 0) return;

    struct admin_connection *connection = kz_alloc_zeroed(sizeof *connection);
    uv_tcp_init(listener->loop, &connection->tcp);
    uv_timer_init(listener->loop, &connection->timer);
    kz_admin_request_init(&connection->request);
    connection->tcp.data = connection->timer.data = connection;
    connection->handles = 2;
    connection->admin = admin;
    LIST_INSERT_HEAD(&admin->connections, connection, list_entry);
    admin->connection_count++;

    uv_timer_start(&connection->timer, on_timer, KZ_ADMIN_HEADER_MS, 0);
    bool is_refused = admin->connection_count > KZ_ADMIN_CONNECTIONS_MAX;
    if (is_refused) {
        admin->refused++;
        kz_logger_write_untrusted(
            "connection_refused reason=\"too many connections to the admin port are open\"");
    }
    if (uv_accept(listener, (uv_stream_t *)&connection->tcp) != 0 || is_refused ||
        uv_read_start((uv_stream_t *)&connection->tcp, on_allocate, on_read) != 0)
        close_connection(connection);
}

/* ---- The listener ---- */

enum kz_status kz_admin_listen(struct kz_admin *admin, uv_loop_t *loop,
                               const struct kz_address *address, struct kz_error *error)
{
    uv_tcp_init(loop, &admin->listener);
    admin->listener.data = admin;
    return kz_listener_open(&admin->listener, address, KZ_ADMIN_CONNECTIONS_MAX, on_connection,
                            error);
}

void kz_admin_stop(struct kz_admin *admin)
{
    if (admin->listener.data == NULL) return;
    uv_close((uv_handle_t *)&admin->listener, NULL);
    for (struct admin_connection *connection = LIST_FIRST(&admin->connections); connection != NULL;
         connection = LIST_NEXT(connection, list_entry))
        close_connection(connection);
}
