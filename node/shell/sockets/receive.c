/* SPDX-License-Identifier: Apache-2.0 */
/* Decrypts a connection's input and splits it into frames (protocol messages).
 *
 * Each read allocates a new buffer, which holds any incomplete frame from the previous read and
 * then the newly decrypted bytes. The events for the frames point into this buffer, which is freed
 * after the core has processed them. An idle connection therefore has no buffer.
 */
#include "node/shell/sockets/link.h"

#include "client/common/process/logger.h"
#include "statemachine/base/infallible_allocation.h"

#define RECORD_SIZE 16384 /* The maximum plaintext size of one TLS record. */

static void add_frame(struct link *link, const struct kz_frame *frame)
{
    struct kz_sockets *sockets = link->sockets;

    if (!link->has_first_frame) sockets->silent[link->kind]--;
    link->has_first_frame = true;
    link->partial_ms = 0;
    sockets->metrics.frames++;
    sockets->options.inbox->frames_size += frame->body_size;
    kz_inbox_add(sockets->options.inbox, &(struct kz_event){.type = KZ_EVENT_FRAME,
                                                            .link = link->number,
                                                            .key = kz_tls_peer_key(link->tls),
                                                            .is_local = link->is_local,
                                                            .frame = *frame});
}

/* Reports invalid input to the core, and ignores all further input on LINK, because the start of
 * the next frame is unknown. */
static void reject_input(struct link *link, enum kz_status status)
{
    struct kz_sockets *sockets = link->sockets;

    sockets->metrics.bad_frames++;
    link->ignores_input = true;
    kz_inbox_add(
        sockets->options.inbox,
        &(struct kz_event){.type = KZ_EVENT_BAD_FRAME, .link = link->number, .status = status});
}

/* Adds an event for each complete frame in the SIZE bytes. Returns the number of bytes left
 * over. */
static size_t take_frames(struct link *link, const uint8_t *bytes, size_t size)
{
    size_t size_max = kz_link_is_peer(link) ? KZ_PEER_FRAME_SIZE_MAX : KZ_CLIENT_FRAME_SIZE_MAX;

    while (size > 0) {
        struct kz_frame frame;
        size_t frame_size;
        enum kz_status status = kz_frame_parse(bytes, size, size_max, &frame, &frame_size);
        if (status == KZ_NOT_FOUND) break;
        if (status != KZ_OK) {
            reject_input(link, status);
            return 0;
        }
        add_frame(link, &frame);
        bytes += frame_size;
        size -= frame_size;
    }
    return size;
}

/* Saves the SIZE bytes of an incomplete frame for the next read. */
static void keep_rest(struct link *link, const uint8_t *bytes, size_t size)
{
    free(link->rest);
    link->rest = size == 0 ? NULL : memcpy(kz_alloc_resize(NULL, size), bytes, size);
    link->rest_size = size;
    if (size == 0 && !kz_tls_is_inside_record(link->tls)) {
        link->partial_ms = 0;
    } else if (link->partial_ms == 0) {
        link->partial_ms = link->active_ms;
    }
}

void kz_link_receive(struct link *link, const uint8_t *bytes, size_t size)
{
    struct kz_sockets *sockets = link->sockets;
    struct kz_inbox *inbox = sockets->options.inbox;
    struct kz_tls_input input = {bytes, size};
    struct kz_error error;
    size_t capacity = size;
    size_t plain_size = 0;

    if (size == 0 || link->state != LINK_OPEN || link->ignores_input) return;
    link->active_ms = uv_now(sockets->options.loop);
    if (kz_tls_is_inside_record(link->tls)) capacity += RECORD_SIZE;
    uint8_t *memory = kz_alloc_resize(NULL, link->rest_size + capacity);
    if (link->rest_size > 0) memcpy(memory, link->rest, link->rest_size);
    enum kz_status status = kz_tls_read(link->tls, &input, &link->tls_control,
                                        memory + link->rest_size, capacity, &plain_size, &error);
    if (status != KZ_OK) {
        char from[KZ_REMOTE_ADDRESS_TEXT_SIZE];
        free(memory);
        kz_logger_write_untrusted("tls_broken from=%s reason=\"%s\"",
                                  kz_remote_address_text(link, from), error.text);
        reject_input(link, status);
        return;
    }
    KZ_ASSERT(input.size == 0);
    size_t total = link->rest_size + plain_size;
    size_t left = take_frames(link, memory, total);
    keep_rest(link, memory + total - left, left);
    if (left < total) {
        kz_inbox_keep(inbox, memory);
    } else {
        free(memory);
    }
    sockets->metrics.bytes_in += plain_size;
    if (inbox->frames_size >= KZ_TURN_SIZE)
        sockets->options.on_inbox_full(sockets->options.context);
}

static void on_allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *out_buffer)
{
    const struct link *link = handle->data;
    (void)suggested;
    *out_buffer = uv_buf_init((char *)link->sockets->arrived, KZ_READ_SIZE);
}

static void on_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
    struct link *link = stream->data;

    if (got < 0) kz_link_drop(link);
    if (got > 0) kz_link_receive(link, (const uint8_t *)buffer->base, (size_t)got);
}

void kz_link_read_start(struct link *link)
{
    if (uv_read_start((uv_stream_t *)&link->tcp, on_allocate, on_read) != 0) kz_link_drop(link);
}
