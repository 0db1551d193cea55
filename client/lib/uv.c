/* SPDX-License-Identifier: Apache-2.0 */
/* The libuv adapter. The loop polls the connection's single descriptor and runs a timer for its
 * deadline. New requests are sent in on_prepare(), which the loop calls each time before it waits.
 *
 * This file uses only the public API and is built as a separate library, so that libkezek itself
 * does not depend on libuv.
 *
 * The connection is destroyed only after the libuv handles have closed. It is therefore safe to
 * close the adapter from the client's own callbacks.
 */
#include <kezek/kezek_uv.h>
#include <stdio.h>
#include <stdlib.h>
#include <uv.h>

struct kezek_uv {
    struct kezek_connection *connection;
    uv_poll_t poll;
    uv_timer_t timer;
    uv_prepare_t prepare;
    bool is_watched; /* True if `poll` has been initialized. */
    bool ended;
    unsigned closing; /* The number of libuv handles that are still closing. */
    void (*closed)(void *data);
    void *data;
};

static void on_readable(uv_poll_t *poll, int status, int events)
{
    const struct kezek_uv *handle = poll->data;
    (void)status;
    (void)events;
    kezek_connection_turn(handle->connection, 0);
}

static void watch(struct kezek_uv *handle, int descriptor)
{
    /* If this fails, the next call of on_prepare() tries again. */
    if (uv_poll_init(handle->prepare.loop, &handle->poll, descriptor) != 0) return;
    handle->is_watched = true;
    handle->poll.data = handle;
    (void)uv_poll_start(&handle->poll, UV_READABLE, on_readable);
}

/* The timer only has to wake up the loop, so its callback does nothing. */
static void on_timer(uv_timer_t *timer)
{
    (void)timer;
}

static void on_prepare(uv_prepare_t *prepare)
{
    struct kezek_uv *handle = prepare->data;
    struct pollfd polled;

    int wait_ms = kezek_connection_pollfd(handle->connection, &polled);
    if (handle->ended) return; /* A callback has closed the handle. */
    if (!handle->is_watched) watch(handle, polled.fd);
    /* Waking too early is harmless, and cheaper than moving the timer. */
    uint64_t due_in_ms = uv_timer_get_due_in(&handle->timer);
    if (due_in_ms == 0 || due_in_ms > (uint64_t)wait_ms)
        (void)uv_timer_start(&handle->timer, on_timer, (uint64_t)wait_ms, 0);
}

/* ---- Public functions ---- */

static struct kezek_uv *fail(struct kezek_error *error, enum kezek_code code, const char *text)
{
    if (error != NULL) {
        *error = (struct kezek_error){.code = code};
        (void)snprintf(error->text, sizeof error->text, "%s", text);
    }
    return NULL;
}

struct kezek_uv *kezek_uv_open(struct uv_loop_s *loop, const struct kezek_options *options,
                               struct kezek_error *error)
{
    if (loop == NULL) return fail(error, KEZEK_USAGE, "the loop is NULL");
    struct kezek_uv *handle = calloc(1, sizeof *handle);
    if (handle == NULL) return fail(error, KEZEK_NO_MEMORY, "out of memory for a client");
    handle->connection = kezek_connect(options, error);
    if (handle->connection == NULL) {
        free(handle);
        return NULL;
    }
    (void)uv_timer_init(loop, &handle->timer);
    (void)uv_prepare_init(loop, &handle->prepare);
    handle->timer.data = handle->prepare.data = handle;
    (void)uv_prepare_start(&handle->prepare, on_prepare);
    return handle;
}

struct kezek_client *kezek_uv_client(struct kezek_uv *handle)
{
    return handle == NULL ? NULL : kezek_connection_client(handle->connection);
}

static void on_closed(uv_handle_t *own)
{
    struct kezek_uv *handle = own->data;
    if (--handle->closing > 0) return;

    kezek_disconnect(handle->connection);
    if (handle->closed != NULL) handle->closed(handle->data);
    free(handle);
}

void kezek_uv_close(struct kezek_uv *handle, void (*closed)(void *data), void *data)
{
    if (handle == NULL || handle->ended) return;

    handle->ended = true;
    handle->closed = closed;
    handle->data = data;
    handle->closing = handle->is_watched ? 3 : 2;
    if (handle->is_watched) uv_close((uv_handle_t *)&handle->poll, on_closed);
    uv_close((uv_handle_t *)&handle->timer, on_closed);
    uv_close((uv_handle_t *)&handle->prepare, on_closed);
}
