/* SPDX-License-Identifier: Apache-2.0 */
/* Encrypts and sends a link's output. Bytes that the socket does not accept at once are queued. To
 * apply backpressure, the node stops reading from a link whose queue is full. */
#include "node/shell/sockets/link.h"

#include "client/common/protocol/messages.h"
#include "statemachine/base/infallible_allocation.h"

#define GOODBYE_SIZE_MAX 512
/* The number of bytes that are encrypted at once, small enough to stay in the CPU cache. */
#define CHUNK_SIZE (256u * 1024)

struct queued_write {
    uv_write_t request;
    size_t size;
    /* The bytes that the socket did not accept at once. */
    uint8_t bytes[] __attribute__((counted_by(size)));
};

struct marks {
    size_t high, low, limit;
};

static struct marks marks_of(const struct link *link)
{
    if (kz_link_is_peer(link)) {
        return (struct marks){KZ_PEER_QUEUE_HIGH, KZ_PEER_QUEUE_LOW, KZ_PEER_QUEUE_LIMIT};
    }
    return (struct marks){KZ_CLIENT_QUEUE_HIGH, KZ_CLIENT_QUEUE_LOW, KZ_CLIENT_QUEUE_LIMIT};
}

static size_t queued(const struct link *link)
{
    return uv_stream_get_write_queue_size((const uv_stream_t *)&link->tcp);
}

static void check_drained(struct link *link)
{
    struct kz_sockets *sockets = link->sockets;

    if (link->state != LINK_OPEN || queued(link) > marks_of(link).low) return;
    if (link->is_full) {
        kz_link_drained(link, uv_now(sockets->options.loop));
        kz_link_read_start(link);
    }
    if (link->reports_drained) {
        link->reports_drained = false;
        kz_inbox_add(sockets->options.inbox,
                     &(struct kz_event){.type = KZ_EVENT_DRAINED, .link = link->number});
    }
}

static void on_written(uv_write_t *request, int status)
{
    struct queued_write *write = (struct queued_write *)request;
    struct link *link = request->handle->data;

    if (!kz_link_is_peer(link)) link->sockets->metrics.client_queued_bytes -= write->size;
    free(write);
    if (status < 0) {
        kz_link_drop(link);
        return;
    }
    link->active_ms = uv_now(link->sockets->options.loop);
    check_drained(link);
}

static void queue(struct link *link, const uint8_t *bytes, size_t size)
{
    struct queued_write *write = kz_alloc_resize(NULL, sizeof *write + size);

    write->size = size;
    uv_buf_t rest = uv_buf_init(memcpy(write->bytes, bytes, size), (unsigned)size);
    link->sockets->metrics.queued_writes++;
    if (uv_write(&write->request, (uv_stream_t *)&link->tcp, &rest, 1, on_written) != 0) {
        free(write);
        kz_link_drop(link);
        return;
    }
    struct marks marks = marks_of(link);
    if (!kz_link_is_peer(link)) link->sockets->metrics.client_queued_bytes += size;
    bool is_over = link->sockets->metrics.client_queued_bytes > KZ_CLIENT_QUEUES_SIZE;
    if (queued(link) > marks.limit || (is_over && !kz_link_is_peer(link))) {
        kz_link_drop(link);
    } else if (queued(link) > marks.high && !link->is_full) {
        /* Stop reading, so that a client that does not read its responses cannot send further
         * requests. */
        link->is_full = true;
        link->full_ms = uv_now(link->sockets->options.loop);
        uv_read_stop((uv_stream_t *)&link->tcp);
    }
}

void kz_link_send_raw(struct link *link, uint8_t *bytes, size_t size)
{
    uv_buf_t buffer = uv_buf_init((char *)bytes, (unsigned)size);
    int sent = uv_try_write((uv_stream_t *)&link->tcp, &buffer, 1);

    if (sent == UV_EAGAIN) sent = 0;
    if (sent < 0) {
        kz_link_drop(link);
    } else if ((size_t)sent < size) {
        queue(link, bytes + sent, size - (size_t)sent);
    } else {
        link->active_ms = uv_now(link->sockets->options.loop);
    }
}

/* Sends the pending TLS control messages, and then the encrypted application data. */
static void send_encrypted(struct link *link)
{
    struct kz_tls_output *encrypted = &link->sockets->encrypted;
    struct kz_tls_output *control = &link->tls_control;

    if (control->size > 0) kz_link_send_raw(link, control->bytes, control->size);
    free(control->bytes);
    *control = (struct kz_tls_output){0};
    if (encrypted->size > 0 && link->state != LINK_CLOSED) {
        kz_link_send_raw(link, encrypted->bytes, encrypted->size);
    }
    encrypted->size = 0;
}

void kz_link_send(struct link *link, const uint8_t *bytes, size_t size)
{
    bool is_encrypted = true;

    link->sockets->metrics.bytes_out += size;
    for (size_t at = 0; at < size && is_encrypted && link->state == LINK_OPEN; at += CHUNK_SIZE) {
        size_t chunk_size = size - at < CHUNK_SIZE ? size - at : CHUNK_SIZE;
        is_encrypted = kz_tls_write(link->tls, bytes + at, chunk_size, &link->sockets->encrypted);
        send_encrypted(link);
    }
    if (!is_encrypted) kz_link_end(link); /* The TLS session has ended. */
    check_drained(link);
}

/* ---- Closing ---- */

static void on_shutdown(uv_shutdown_t *request, int status)
{
    struct link *link = request->handle->data;
    if (status < 0) kz_link_drop(link);
}

void kz_link_end(struct link *link)
{
    if (link->state == LINK_CONNECTING) kz_link_drop(link);
    if (link->state != LINK_HANDSHAKE && link->state != LINK_OPEN) return;

    if (link->state == LINK_OPEN) {
        kz_tls_shutdown(link->tls, &link->sockets->encrypted);
        send_encrypted(link);
        if (link->state == LINK_CLOSED) return;
    }
    kz_link_unregister(link);
    link->state = LINK_ENDING;
    link->state_ms = uv_now(link->sockets->options.loop);
    uv_read_stop((uv_stream_t *)&link->tcp);
    kz_link_read_start(link); /* Keep reading to detect when the other side closes. */
    if (uv_shutdown(&link->request.shutdown, (uv_stream_t *)&link->tcp, on_shutdown) != 0) {
        kz_link_drop(link);
    }
}

void kz_link_send_goodbye(struct link *link, const char *message)
{
    uint8_t bytes[GOODBYE_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);

    kz_goodbye_encode(&writer, 0, message);
    KZ_ASSERT(!writer.failed);
    if (link->state == LINK_OPEN) {
        kz_link_send(link, bytes, kz_writer_size(&writer));
    } else if (link->is_plaintext) {
        kz_link_send_raw(link, bytes, kz_writer_size(&writer));
    }
}
