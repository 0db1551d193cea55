/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/ipc/server.h"

#include "statemachine/base/allocator.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define BACKLOG 16

struct visitor;

struct kz_ipc_server {
    uv_pipe_t listener;
    size_t line_max;
    kz_answerer_callback answer;
    void *context;
    struct visitor *visitors;
    char path[1024];
};

struct visitor {
    uv_pipe_t pipe;
    struct kz_ipc_server *answerer;
    struct visitor *next;
    struct visitor **place; /* what points to it */
    size_t size;
    char *line; /* room for the longest one and a zero */
    char input[4096];
};

struct answer {
    uv_write_t write;
    char text[];
};

static void on_visitor_closed(uv_handle_t *handle)
{
    struct visitor *visitor = handle->data;
    free(visitor->line);
    free(visitor);
}

static void leave(struct visitor *visitor)
{
    if (uv_is_closing((uv_handle_t *)&visitor->pipe)) return;
    *visitor->place = visitor->next;
    if (visitor->next != NULL) visitor->next->place = visitor->place;
    uv_close((uv_handle_t *)&visitor->pipe, on_visitor_closed);
}

static void on_written(uv_write_t *write, int status)
{
    struct visitor *visitor = write->handle->data;

    free(write->data);
    if (status < 0) leave(visitor);
}

static void on_allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *out_buffer)
{
    struct visitor *visitor = handle->data;
    (void)suggested;
    *out_buffer = uv_buf_init(visitor->input, sizeof visitor->input);
}

static void take_line(struct visitor *visitor)
{
    const struct kz_ipc_server *answerer = visitor->answerer;
    static char text[KZ_IPC_REPLY_SIZE]; /* one thread, one answer at a time */

    visitor->line[visitor->size] = '\0';
    text[0] = '\0';
    answerer->answer(answerer->context, visitor->line, text);
    explicit_bzero(visitor->line, visitor->size);
    visitor->size = 0;

    size_t size = strlen(text);
    struct answer *answer = kz_allocator_system.allocate(NULL, sizeof *answer + size + 1);
    memcpy(answer->text, text, size);
    answer->text[size] = '\n';
    explicit_bzero(text, size);
    answer->write.data = answer;
    uv_buf_t buffer = uv_buf_init(answer->text, (unsigned)size + 1);
    if (uv_write(&answer->write, (uv_stream_t *)&visitor->pipe, &buffer, 1, on_written) != 0) {
        free(answer);
        leave(visitor);
    }
}

static void on_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
    struct visitor *visitor = stream->data;

    if (got < 0) leave(visitor);
    for (ssize_t i = 0; i < got && !uv_is_closing((uv_handle_t *)stream); i++) {
        if (buffer->base[i] == '\n') {
            take_line(visitor);
        } else if (visitor->size < visitor->answerer->line_max) {
            visitor->line[visitor->size++] = buffer->base[i];
        } else {
            leave(visitor); /* this is no gateway */
        }
    }
    if (got > 0) explicit_bzero(buffer->base, (size_t)got);
}

static void on_connection(uv_stream_t *listener, int status)
{
    struct kz_ipc_server *answerer = listener->data;
    if (status < 0) return;

    struct visitor *visitor = kz_allocator_system.allocate(NULL, sizeof *visitor);
    visitor->answerer = answerer;
    visitor->line = kz_allocator_system.allocate(NULL, answerer->line_max + 1);
    visitor->next = answerer->visitors;
    visitor->place = &answerer->visitors;
    if (visitor->next != NULL) visitor->next->place = &visitor->next;
    answerer->visitors = visitor;
    (void)uv_pipe_init(listener->loop, &visitor->pipe, 0);
    visitor->pipe.data = visitor;
    if (uv_accept(listener, (uv_stream_t *)&visitor->pipe) != 0 ||
        uv_read_start((uv_stream_t *)&visitor->pipe, on_allocate, on_read) != 0)
        leave(visitor);
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

enum kz_status kz_ipc_server_open(uv_loop_t *loop, const char *path, size_t line_max,
                                  kz_answerer_callback answer, void *context,
                                  struct kz_ipc_server **out_answerer, struct kz_error *error)
{
    struct kz_ipc_server *answerer = kz_allocator_system.allocate(NULL, sizeof *answerer);

    answerer->line_max = line_max;
    answerer->answer = answer;
    answerer->context = context;
    strncpy(answerer->path, path, sizeof answerer->path - 1);
    (void)uv_pipe_init(loop, &answerer->listener, 0);
    answerer->listener.data = answerer;
    (void)unlink(path);
    mode_t mask = umask(0117);
    int failed = uv_pipe_bind(&answerer->listener, path);
    (void)umask(mask);
    if (failed == 0) failed = uv_listen((uv_stream_t *)&answerer->listener, BACKLOG, on_connection);
    if (failed == 0) {
        *out_answerer = answerer;
        return KZ_OK;
    }
    uv_close((uv_handle_t *)&answerer->listener, on_closed);
    return kz_error_set(error, KZ_IO, "can not listen at %s: %s", path, uv_strerror(failed));
}

void kz_ipc_server_close(struct kz_ipc_server *answerer)
{
    while (answerer->visitors != NULL)
        leave(answerer->visitors);
    (void)unlink(answerer->path);
    uv_close((uv_handle_t *)&answerer->listener, on_closed);
}
