/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/ipc/client.h"

#include "client/gateway/ipc/server.h"
#include "statemachine/base/allocator.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#define ANSWER_MS   3000
#define WAITING_MAX 4096

/* Answers come in the order of the questions. */
struct question {
    kz_asker_callback callback;
    void *data;
    struct question *next;
};

/* Bytes on their way: they may outlive their question. */
struct sending {
    uv_write_t write;
    size_t size;
    char line[];
};

/* A connection of its own, so that a new one may begin while the old one still closes. */
struct link {
    uv_pipe_t pipe;
    uv_connect_t connect;
    struct kz_ipc_client *owner; /* NULL: given up */
    size_t size;
    char line[KZ_IPC_REPLY_SIZE];
    char input[4096];
};

struct kz_ipc_client {
    uv_loop_t *loop;
    uv_timer_t timer; /* runs while something waits */
    char path[1024];
    struct link *link;
    struct question *first;
    struct question **last;
    uint32_t waiting;
};

static void on_link_closed(uv_handle_t *handle)
{
    free(handle->data);
}

/* Answers the oldest question. */
static void answer_first(struct kz_ipc_client *asker, const char *answer)
{
    struct question *question = asker->first;

    asker->first = question->next;
    if (asker->first == NULL) asker->last = &asker->first;
    if (--asker->waiting == 0) (void)uv_timer_stop(&asker->timer);
    question->callback(question->data, answer);
    free(question);
}

/* Gives up the connection and all that waits for it. */
static void drop(struct kz_ipc_client *asker)
{
    struct link *link = asker->link;
    uint32_t waiting = asker->waiting;

    if (link != NULL) {
        link->owner = NULL;
        asker->link = NULL;
        uv_close((uv_handle_t *)&link->pipe, on_link_closed);
    }
    while (waiting-- > 0)
        answer_first(asker, NULL);
}

static void on_timer(uv_timer_t *timer)
{
    drop(timer->data);
}

static void take_line(struct link *link)
{
    link->line[link->size] = '\0';
    if (link->owner->first != NULL) answer_first(link->owner, link->line);
    explicit_bzero(link->line, link->size);
    link->size = 0;
}

static void on_allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *out_buffer)
{
    struct link *link = handle->data;
    (void)suggested;
    *out_buffer = uv_buf_init(link->input, sizeof link->input);
}

static void on_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
    struct link *link = stream->data;

    if (got < 0 && link->owner != NULL) drop(link->owner);
    for (ssize_t i = 0; i < got && link->owner != NULL; i++) {
        if (buffer->base[i] == '\n') {
            take_line(link);
        } else if (link->size < sizeof link->line - 1) {
            link->line[link->size++] = buffer->base[i];
        }
    }
}

static void on_connected(uv_connect_t *connect, int status)
{
    struct link *link = connect->data;

    if (link->owner == NULL) return;
    if (status < 0 || uv_read_start((uv_stream_t *)&link->pipe, on_allocate, on_read) != 0) {
        drop(link->owner);
    }
}

static void connect_to_it(struct kz_ipc_client *asker)
{
    struct link *link = kz_allocator_system.allocate(NULL, sizeof *link);

    (void)uv_pipe_init(asker->loop, &link->pipe, 0);
    link->pipe.data = link->connect.data = link;
    link->owner = asker;
    asker->link = link;
    uv_pipe_connect(&link->connect, &link->pipe, asker->path, on_connected);
}

struct kz_ipc_client *kz_ipc_client_open(uv_loop_t *loop, const char *path)
{
    struct kz_ipc_client *asker = kz_allocator_system.allocate(NULL, sizeof *asker);

    asker->loop = loop;
    asker->last = &asker->first;
    strncpy(asker->path, path, sizeof asker->path - 1);
    (void)uv_timer_init(loop, &asker->timer);
    asker->timer.data = asker;
    return asker;
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

void kz_ipc_client_close(struct kz_ipc_client *asker)
{
    drop(asker);
    uv_close((uv_handle_t *)&asker->timer, on_closed);
}

static void on_written(uv_write_t *write, int status)
{
    struct sending *sending = write->data;
    (void)status; /* a connection that failed is noticed by its reader */
    explicit_bzero(sending->line, sending->size);
    free(sending);
}

static void send_line(struct kz_ipc_client *asker, const char *line)
{
    size_t size = strlen(line);
    struct sending *sending = kz_allocator_system.allocate(NULL, sizeof *sending + size + 1);
    uv_buf_t buffer = uv_buf_init(sending->line, (unsigned)size + 1);

    memcpy(sending->line, line, size);
    sending->line[size] = '\n';
    sending->size = size + 1;
    sending->write.data = sending;
    if (uv_write(&sending->write, (uv_stream_t *)&asker->link->pipe, &buffer, 1, on_written) == 0)
        return;
    free(sending);
    drop(asker);
}

void kz_ipc_client_send(struct kz_ipc_client *asker, const char *line, kz_asker_callback callback,
                        void *data)
{
    if (asker->waiting == WAITING_MAX) {
        callback(data, NULL);
        return;
    }
    struct question *question = kz_allocator_system.allocate(NULL, sizeof *question);
    question->callback = callback;
    question->data = data;
    *asker->last = question;
    asker->last = &question->next;
    asker->waiting++;
    (void)uv_timer_start(&asker->timer, on_timer, ANSWER_MS, 0);
    if (asker->link == NULL) connect_to_it(asker);
    send_line(asker, line);
}
