/* SPDX-License-Identifier: Apache-2.0 */
/* The IPC server. It splits the input of each connection into lines and handles them
 * synchronously. */
#include "client/services/shared/ipc/server.h"

#include "client/services/shared/ipc/line_output.h"
#include "statemachine/base/allocator.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#define BACKLOG 16

struct ipc_connection;

struct kz_ipc_server {
    uv_pipe_t listener;
    size_t line_max;
    kz_ipc_server_handler handler;
    void *context;
    struct ipc_connection *connections;
    struct sockaddr_un address;
    char response[KZ_IPC_RESPONSE_SIZE];
};

struct ipc_connection {
    uv_pipe_t pipe;
    struct kz_ipc_server *server;
    struct ipc_connection *next;
    struct ipc_connection **link; /* The pointer in the list that points to this connection. */
    size_t size;
    /* The request read so far. The buffer holds `line_max` bytes and a terminating zero. */
    char *line;
    char input[4096];
};

static void on_connection_closed(uv_handle_t *handle)
{
    struct ipc_connection *connection = handle->data;
    free(connection->line);
    free(connection);
}

static void disconnect(struct ipc_connection *connection)
{
    if (uv_is_closing((uv_handle_t *)&connection->pipe)) return;
    *connection->link = connection->next;
    if (connection->next != NULL) connection->next->link = connection->link;
    uv_close((uv_handle_t *)&connection->pipe, on_connection_closed);
}

static void on_allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *out_buffer)
{
    struct ipc_connection *connection = handle->data;
    (void)suggested;
    *out_buffer = uv_buf_init(connection->input, sizeof connection->input);
}

static void handle_line(struct ipc_connection *connection, struct kz_line_output *responses)
{
    struct kz_ipc_server *server = connection->server;
    char *text = server->response;

    connection->line[connection->size] = '\0';
    text[0] = '\0';
    server->handler(server->context, connection->line, text);
    explicit_bzero(connection->line, connection->size);
    connection->size = 0;
    kz_line_output_add(responses, text);
    explicit_bzero(text, strlen(text));
}

static void on_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
    struct ipc_connection *connection = stream->data;
    struct kz_line_output responses = {.count = 0};
    bool has_failed = got < 0;

    for (ssize_t i = 0; i < got && !has_failed; i++) {
        if (buffer->base[i] == '\n') {
            handle_line(connection, &responses);
        } else if (connection->size < connection->server->line_max) {
            connection->line[connection->size++] = buffer->base[i];
        } else {
            has_failed = true; /* The line is longer than any valid request. */
        }
    }
    if (!kz_line_output_flush(&responses, stream) || has_failed) disconnect(connection);
    if (got > 0) explicit_bzero(buffer->base, (size_t)got);
}

static void on_connection(uv_stream_t *listener, int status)
{
    struct kz_ipc_server *server = listener->data;
    if (status < 0) return;

    struct ipc_connection *connection = kz_allocator_system.allocate(NULL, sizeof *connection);
    connection->server = server;
    connection->line = kz_allocator_system.allocate(NULL, server->line_max + 1);
    connection->next = server->connections;
    connection->link = &server->connections;
    if (connection->next != NULL) connection->next->link = &connection->next;
    server->connections = connection;
    (void)uv_pipe_init(listener->loop, &connection->pipe, 0);
    connection->pipe.data = connection;
    if (uv_accept(listener, (uv_stream_t *)&connection->pipe) != 0 ||
        uv_read_start((uv_stream_t *)&connection->pipe, on_allocate, on_read) != 0)
        disconnect(connection);
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

/* Removes the file at ADDRESS if it is a socket on which nobody listens. */
static void remove_stale_socket(const struct sockaddr_un *address)
{
    struct stat file;

    if (lstat(address->sun_path, &file) != 0 || !S_ISSOCK(file.st_mode)) return;
    int probe = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (probe < 0) return;
    if (connect(probe, (const struct sockaddr *)address, sizeof *address) != 0 &&
        errno == ECONNREFUSED)
        (void)unlink(address->sun_path);
    (void)close(probe);
}

/* Returns 0 or a libuv error. After uv_pipe_bind(), uv_close() would remove whatever has the path
 * by then. */
static int bind_socket(struct kz_ipc_server *server)
{
    int file = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (file < 0) return -errno;

    mode_t mask = umask(0117);
    int failed = bind(file, (const struct sockaddr *)&server->address, sizeof server->address);
    failed = failed != 0 ? -errno : uv_pipe_open(&server->listener, file);
    (void)umask(mask);
    if (failed != 0) (void)close(file);
    return failed;
}

enum kz_status kz_ipc_server_open(uv_loop_t *loop, const char *option, const char *path,
                                  size_t line_max, kz_ipc_server_handler handler, void *context,
                                  struct kz_ipc_server **out_server, struct kz_error *error)
{
    struct kz_ipc_server *server = kz_allocator_system.allocate(NULL, sizeof *server);

    server->line_max = line_max;
    server->handler = handler;
    server->context = context;
    server->address.sun_family = AF_UNIX;
    strncpy(server->address.sun_path, path, sizeof server->address.sun_path - 1);
    (void)uv_pipe_init(loop, &server->listener, 0);
    server->listener.data = server;
    remove_stale_socket(&server->address);
    int failed = bind_socket(server);
    if (failed == 0) failed = uv_listen((uv_stream_t *)&server->listener, BACKLOG, on_connection);
    if (failed == 0) {
        *out_server = server;
        return KZ_OK;
    }
    uv_close((uv_handle_t *)&server->listener, on_closed);
    return kz_error_set(error, KZ_IO, "cannot listen on %s: %s; %s %s", path, uv_strerror(failed),
                        failed == UV_EADDRINUSE ? "stop the other server, or change" : "check",
                        option);
}

void kz_ipc_server_close(struct kz_ipc_server *server)
{
    while (server->connections != NULL)
        disconnect(server->connections);
    uv_close((uv_handle_t *)&server->listener, on_closed);
    remove_stale_socket(&server->address);
}
