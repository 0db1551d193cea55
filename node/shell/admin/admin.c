/* SPDX-License-Identifier: Apache-2.0 */
#include "node/shell/admin/admin.h"

#include "node/core/limits.h"
#include "node/shell/admin/admin_request.h"
#include "node/shell/sockets/sockets.h"
#include "statemachine/base/memory.h"

#define READ_SIZE 1024

struct visitor {
    uv_tcp_t tcp;
    uv_timer_t timer;
    uv_write_t write;
    uv_shutdown_t shutdown;
    struct kz_admin *admin;
    unsigned handles; /* of the two above that libuv holds */
    struct kz_admin_request request;
    bool is_answered; /* what still comes in is dropped */
    char input[READ_SIZE];
    char head[256]; /* of the answer */
    char *body;     /* malloc'ed */
    LIST_ENTRY(visitor) place;
};

/* ---- A visitor's end ---- */

static void on_handle_closed(uv_handle_t *handle)
{
    struct visitor *visitor = handle->data;

    if (--visitor->handles > 0) return;
    LIST_REMOVE(visitor, place);
    visitor->admin->visitor_count--;
    free(visitor->body);
    free(visitor);
}

static void leave(struct visitor *visitor)
{
    if (uv_is_closing((uv_handle_t *)&visitor->tcp)) return;
    uv_close((uv_handle_t *)&visitor->tcp, on_handle_closed);
    uv_close((uv_handle_t *)&visitor->timer, on_handle_closed);
}

static void on_timer(uv_timer_t *timer)
{
    leave(timer->data);
}

/* ---- Answers ---- */

static const struct meaning {
    unsigned status;
    const char *name;
    const char *body; /* where no page says more */
} meanings[] = {
    {200, "OK", ""},
    {400, "Bad Request", "this is no HTTP/1 request\n"},
    {404, "Not Found", "nothing is here; there are /livez, /readyz and /metrics\n"},
    {405, "Method Not Allowed", "only GET is allowed\n"},
    {431, "Request Header Fields Too Large", "the request is too long\n"},
    {503, "Service Unavailable", ""},
};

static const struct meaning *meaning_of(unsigned status)
{
    for (size_t i = 0; i < sizeof meanings / sizeof meanings[0]; i++)
        if (meanings[i].status == status) return &meanings[i];
    kz_panic(__FILE__, __LINE__, "a status has no meaning");
}

static void on_shutdown(uv_shutdown_t *request, int status)
{
    if (status < 0) leave(request->handle->data);
}

/* After the answer, the visitor's own end or the timer closes. */
static void send_answer(struct visitor *visitor, unsigned status, size_t body_size)
{
    int head_size = snprintf(visitor->head, sizeof visitor->head,
                             "HTTP/1.1 %u %s\r\n"
                             "Content-Type: text/plain; version=0.0.4; charset=utf-8\r\n"
                             "Content-Length: %zu\r\n%s"
                             "Connection: close\r\n\r\n",
                             status, meaning_of(status)->name, body_size,
                             status == 405 ? "Allow: GET\r\n" : "");
    KZ_ASSERT(head_size > 0 && (size_t)head_size < sizeof visitor->head);
    uv_buf_t buffers[2] = {uv_buf_init(visitor->head, (unsigned)head_size),
                           uv_buf_init(visitor->body, (unsigned)body_size)};
    visitor->is_answered = true;
    uv_timer_start(&visitor->timer, on_timer, KZ_ADMIN_ANSWER_MS, 0);
    if (uv_write(&visitor->write, (uv_stream_t *)&visitor->tcp, buffers, 2, NULL) != 0 ||
        uv_shutdown(&visitor->shutdown, (uv_stream_t *)&visitor->tcp, on_shutdown) != 0)
        leave(visitor);
}

/* Answers with the page at the request's path, or why there is none. */
static void answer(struct visitor *visitor, unsigned status)
{
    const struct kz_admin *admin = visitor->admin;
    size_t size = 0;
    FILE *out = open_memstream(&visitor->body, &size);

    if (out != NULL) {
        if (status == 200) status = admin->write_page(admin->context, visitor->request.path, out);
        fputs(meaning_of(status)->body, out);
    }
    if (out == NULL || fclose(out) != 0) {
        leave(visitor);
    } else {
        send_answer(visitor, status, size);
    }
}

/* ---- Requests ---- */

static void on_allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *out_buffer)
{
    struct visitor *visitor = handle->data;
    (void)suggested;
    *out_buffer = uv_buf_init(visitor->input, sizeof visitor->input);
}

static void on_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
    struct visitor *visitor = stream->data;

    if (got < 0) leave(visitor);
    if (got <= 0 || visitor->is_answered) return;
    unsigned status = kz_admin_request_feed(&visitor->request, buffer->base, (size_t)got);
    if (status != 0) answer(visitor, status);
}

static void on_connection(uv_stream_t *listener, int status)
{
    struct kz_admin *admin = listener->data;
    if (status < 0) return;

    struct visitor *visitor = kz_memory_zeroed(sizeof *visitor);
    uv_tcp_init(listener->loop, &visitor->tcp);
    uv_timer_init(listener->loop, &visitor->timer);
    kz_admin_request_init(&visitor->request);
    visitor->tcp.data = visitor->timer.data = visitor;
    visitor->handles = 2;
    visitor->admin = admin;
    LIST_INSERT_HEAD(&admin->visitors, visitor, place);
    admin->visitor_count++;

    uv_timer_start(&visitor->timer, on_timer, KZ_ADMIN_HEADER_MS, 0);
    if (uv_accept(listener, (uv_stream_t *)&visitor->tcp) != 0 ||
        admin->visitor_count > KZ_ADMIN_CONNECTIONS_MAX ||
        uv_read_start((uv_stream_t *)&visitor->tcp, on_allocate, on_read) != 0)
        leave(visitor);
}

/* ---- All of it ---- */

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
    for (struct visitor *visitor = LIST_FIRST(&admin->visitors); visitor != NULL;
         visitor = LIST_NEXT(visitor, place))
        leave(visitor);
}
