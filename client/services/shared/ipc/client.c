/* SPDX-License-Identifier: Apache-2.0 */
/* The IPC client. It pipelines requests on one connection, and fails all pending requests if that
 * connection breaks or times out. */
#include "client/services/shared/ipc/client.h"

#include "client/services/shared/ipc/line_output.h"
#include "client/services/shared/ipc/server.h"
#include "statemachine/base/allocator.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TIMEOUT_MS  3000
#define PENDING_MAX 4096

/* A request that waits for its response. Responses arrive in the order of the requests. */
struct ipc_request {
    kz_ipc_client_callback callback;
    void *data;
    uint64_t deadline_ms;
    struct ipc_request *next;
};

/* One connection to the server. It is allocated separately from the client, so that a new
 * connection can be opened while the old one is still closing. */
struct ipc_link {
    uv_pipe_t pipe;
    uv_connect_t connect;
    struct kz_ipc_client *owner; /* The client, or NULL once it has dropped this connection. */
    bool is_connected;
    struct kz_line_output output;
    size_t size;
    char line[KZ_IPC_RESPONSE_SIZE];
    char input[4096];
};

struct kz_ipc_client {
    uv_loop_t *loop;
    uv_timer_t timer; /* It expires at the deadline of the oldest pending request. */
    uv_idle_t sender; /* It runs while `link` has requests to send. */
    char path[1024];
    struct ipc_link *link;
    struct ipc_request *first;
    struct ipc_request **last;
    uint32_t pending_count;
    bool is_hung; /* True if the last failure was that a running server did not respond. */
    char failure[1150];
};

static void on_link_closed(uv_handle_t *handle)
{
    free(handle->data);
}

static void on_timer(uv_timer_t *timer);

static void watch_oldest(struct kz_ipc_client *client)
{
    uint64_t now_ms = uv_now(client->loop);

    if (client->first == NULL) {
        (void)uv_timer_stop(&client->timer);
        return;
    }
    uint64_t deadline_ms = client->first->deadline_ms;
    (void)uv_timer_start(&client->timer, on_timer, deadline_ms > now_ms ? deadline_ms - now_ms : 0,
                         0);
}

/* Completes the oldest pending request with RESPONSE. */
static void complete_oldest(struct kz_ipc_client *client, const char *response)
{
    struct ipc_request *request = client->first;

    client->first = request->next;
    if (client->first == NULL) client->last = &client->first;
    client->pending_count--;
    watch_oldest(client);
    request->callback(request->data, response);
    free(request);
}

/* Closes the connection and completes all pending requests with NULL. */
static void drop(struct kz_ipc_client *client, bool is_hung)
{
    struct ipc_link *link = client->link;
    uint32_t waiting = client->pending_count;

    client->is_hung = is_hung;
    if (link != NULL) {
        (void)uv_idle_stop(&client->sender);
        kz_line_output_finish(&link->output);
        link->owner = NULL;
        client->link = NULL;
        uv_close((uv_handle_t *)&link->pipe, on_link_closed);
    }
    while (waiting-- > 0)
        complete_oldest(client, NULL);
}

static void on_timer(uv_timer_t *timer)
{
    drop(timer->data, true);
}

static void handle_line(struct ipc_link *link)
{
    link->line[link->size] = '\0';
    if (link->owner->first != NULL) complete_oldest(link->owner, link->line);
    explicit_bzero(link->line, link->size);
    link->size = 0;
}

static void on_allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *out_buffer)
{
    struct ipc_link *link = handle->data;
    (void)suggested;
    *out_buffer = uv_buf_init(link->input, sizeof link->input);
}

static void on_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
    struct ipc_link *link = stream->data;

    if (got < 0 && link->owner != NULL) drop(link->owner, false);
    for (ssize_t i = 0; i < got && link->owner != NULL; i++) {
        if (buffer->base[i] == '\n') {
            handle_line(link);
        } else if (link->size < sizeof link->line - 1) {
            link->line[link->size++] = buffer->base[i];
        }
    }
}

static void on_connected(uv_connect_t *connect, int status)
{
    struct ipc_link *link = connect->data;

    if (link->owner == NULL) return;
    link->is_connected = status == 0;
    if (status < 0 || uv_read_start((uv_stream_t *)&link->pipe, on_allocate, on_read) != 0) {
        /* A hung server accepts no connections, so its backlog fills up. */
        drop(link->owner, status == UV_EAGAIN);
    }
}

static void connect_to_server(struct kz_ipc_client *client)
{
    struct ipc_link *link = kz_allocator_system.allocate(NULL, sizeof *link);

    (void)uv_pipe_init(client->loop, &link->pipe, 0);
    link->pipe.data = link->connect.data = link;
    link->owner = client;
    client->link = link;
    uv_pipe_connect(&link->connect, &link->pipe, client->path, on_connected);
}

struct kz_ipc_client *kz_ipc_client_open(uv_loop_t *loop, const char *path)
{
    struct kz_ipc_client *client = kz_allocator_system.allocate(NULL, sizeof *client);

    client->loop = loop;
    client->last = &client->first;
    strncpy(client->path, path, sizeof client->path - 1);
    (void)uv_timer_init(loop, &client->timer);
    (void)uv_idle_init(loop, &client->sender);
    client->timer.data = client->sender.data = client;
    return client;
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

static void on_sender_closed(uv_handle_t *handle)
{
    struct kz_ipc_client *client = handle->data;
    uv_close((uv_handle_t *)&client->timer, on_closed);
}

void kz_ipc_client_close(struct kz_ipc_client *client)
{
    drop(client, false);
    uv_close((uv_handle_t *)&client->sender, on_sender_closed);
}

/* Sends all requests of one iteration of the event loop together. */
static void send_requests(uv_idle_t *sender)
{
    struct kz_ipc_client *client = sender->data;
    struct ipc_link *link = client->link;

    (void)uv_idle_stop(sender);
    if (kz_line_output_flush(&link->output, (uv_stream_t *)&link->pipe)) return;
    /* If connecting has failed, on_connected() drops the connection, and knows the reason. */
    if (link->is_connected) drop(client, false);
}

void kz_ipc_client_send(struct kz_ipc_client *client, const char *line,
                        kz_ipc_client_callback callback, void *data)
{
    if (client->pending_count == PENDING_MAX) {
        client->is_hung = true;
        callback(data, NULL);
        return;
    }
    struct ipc_request *request = kz_allocator_system.allocate(NULL, sizeof *request);
    request->callback = callback;
    request->data = data;
    request->deadline_ms = uv_now(client->loop) + TIMEOUT_MS;
    *client->last = request;
    client->last = &request->next;
    client->pending_count++;
    watch_oldest(client);
    if (client->link == NULL) connect_to_server(client);
    kz_line_output_add(&client->link->output, line);
    (void)uv_idle_start(&client->sender, send_requests);
}

const char *kz_ipc_client_failure(struct kz_ipc_client *client)
{
    (void)snprintf(
        client->failure, sizeof client->failure,
        client->is_hung
            ? "is hung: it does not respond on %s, so it may be stopped or waiting for its disk"
            : "is down: cannot connect to %s",
        client->path);
    return client->failure;
}
