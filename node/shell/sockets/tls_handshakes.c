/* SPDX-License-Identifier: Apache-2.0 */
/* Performs the TLS handshake at the start of each connection. A handshake takes about 0.5 ms, so a
 * separate thread with a low priority computes it for incoming connections. */
#include "node/shell/sockets/link.h"

#include "client/common/process/logger.h"
#include "statemachine/base/infallible_allocation.h"

#include <poll.h>
#include <sys/resource.h>

/* The record type of a TLS handshake, which is the first byte of every TLS connection. A Kezek
 * client that connects without TLS never sends this byte first. */
#define TLS_HANDSHAKE  22
#define HANDSHAKE_NICE 10

/* ---- On the handshake thread ---- */

void kz_tls_handshake_compute(struct kz_handshake *handshake, struct kz_tls_context *context)
{
    if (atomic_load(&handshake->is_cancelled)) return;
    if (handshake->tls == NULL) handshake->tls = kz_tls_create(context, handshake->side);
    if (handshake->tls == NULL) {
        handshake->status = kz_error_set(&handshake->error, KZ_NO_MEMORY, "no memory for TLS");
        return;
    }
    handshake->status =
        kz_tls_handshake(handshake->tls, &handshake->input, &handshake->output, &handshake->error);
}

static void compute(void *context, struct kz_job *job)
{
    const struct kz_sockets *sockets = context;

    /* On Linux, this lowers the priority of only the calling thread. */
    (void)setpriority(PRIO_PROCESS, 0, HANDSHAKE_NICE);
    if (!sockets->handshake_worker.is_stopping)
        kz_tls_handshake_compute((struct kz_handshake *)job, sockets->tls);
}

/* ---- On the loop thread ---- */

static void refuse(struct link *link, const char *reason)
{
    char from[KZ_REMOTE_ADDRESS_TEXT_SIZE];

    link->sockets->metrics.bad_handshakes++;
    kz_logger_write_untrusted("tls_refused port=%s from=%s reason=\"%s\"",
                              kz_link_is_peer(link) ? "peer" : "client",
                              kz_remote_address_text(link, from), reason);
}

static void on_allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *out_buffer)
{
    struct link *link = handle->data;
    (void)suggested;
    *out_buffer = uv_buf_init((char *)link->handshake->arrived, KZ_HANDSHAKE_READ_SIZE);
}

static void on_computed(void *context, struct kz_job *job);

/* Submits the next step of HANDSHAKE to the handshake thread. If the connection LINK is closed
 * before that step runs, the step is skipped. A flood of short-lived connections therefore leaves
 * no backlog of work. The node's few outgoing connections do not wait behind such a flood. */
static void compute_later(struct link *link, struct kz_handshake *handshake)
{
    link->handshake = NULL;
    link->running_handshake = handshake;
    link->sockets->handshake_jobs++;
    if (link->kind == KZ_SOCKET_DIALED) {
        kz_tls_handshake_compute(handshake, link->sockets->tls);
        on_computed(link->sockets, &handshake->job);
    } else {
        kz_worker_submit(&link->sockets->handshake_worker, &handshake->job, compute, on_computed);
    }
}

/* Passes the received bytes to the handshake, and stops reading until they have been processed. */
static void on_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
    struct link *link = stream->data;
    struct kz_handshake *handshake = link->handshake;
    (void)buffer;

    if (got == 0) return;
    if (got < 0) {
        kz_link_drop(link);
        return;
    }
    uv_read_stop(stream);
    if (handshake->tls == NULL && handshake->arrived[0] != TLS_HANDSHAKE) {
        refuse(link, "the other side does not use TLS");
        link->is_plaintext = true;
        kz_link_send_goodbye(link, link->refusal != NULL
                                       ? link->refusal
                                       : "this node requires TLS 1.3: connect with kezek or "
                                         "libkezek 1.0, or a later version");
        kz_link_end(link);
        return;
    }
    handshake->input = (struct kz_tls_input){handshake->arrived, (size_t)got};
    compute_later(link, handshake);
}

static void wait_for_input(struct link *link, struct kz_handshake *handshake)
{
    link->handshake = handshake;
    if (uv_read_start((uv_stream_t *)&link->tcp, on_allocate, on_read) != 0) kz_link_drop(link);
}

/* Marks the connection LINK as open after its TLS handshake has completed, and queues an event that
 * announces the connection to the node's core. */
static void open_link(struct link *link, struct kz_tls *tls)
{
    static const enum kz_event_type types[KZ_SOCKET_KINDS] = {
        KZ_EVENT_CLIENT_ACCEPTED, KZ_EVENT_PEER_ACCEPTED, KZ_EVENT_PEER_DIALED};
    struct kz_sockets *sockets = link->sockets;

    KZ_ASSERT(link->state == LINK_HANDSHAKE);
    link->state = LINK_OPEN;
    link->tls = tls;
    if (link->refusal != NULL) {
        kz_link_send_goodbye(link, link->refusal);
        kz_link_drop(link);
        return;
    }
    link->is_local = kz_remote_address_is_local(link);
    kz_inbox_add(sockets->options.inbox,
                 &(struct kz_event){.type = types[link->kind],
                                    .link = link->number,
                                    .peer = link->dialed == NULL ? 0 : link->dialed->id,
                                    .key = kz_tls_peer_key(tls),
                                    .is_local = link->is_local});
}

/* Sends the bytes that the handshake thread has produced, and opens LINK if the TLS handshake is
 * complete. Returns true if the handshake needs more input. */
static bool continue_handshake(struct link *link, struct kz_handshake *handshake)
{
    link->running_handshake = NULL;
    if (handshake->output.size > 0)
        kz_link_send_raw(link, handshake->output.bytes, handshake->output.size);
    handshake->output.size = 0;
    if (link->state != LINK_HANDSHAKE) return false;
    if (handshake->status != KZ_OK) {
        refuse(link, handshake->error.text);
        kz_link_end(link);
        return false;
    }
    if (!kz_tls_is_ready(handshake->tls)) return true;

    open_link(link, handshake->tls);
    handshake->tls = NULL;
    kz_link_receive(link, handshake->input.bytes, handshake->input.size);
    if (link->state == LINK_OPEN) kz_link_read_start(link);
    return false;
}

static void on_computed(void *context, struct kz_job *job)
{
    struct kz_handshake *handshake = (struct kz_handshake *)job;
    struct kz_sockets *sockets = context;
    struct link *link = kz_link_find(sockets, handshake->link);

    sockets->handshake_jobs--;
    if (link != NULL && link->state == LINK_HANDSHAKE && continue_handshake(link, handshake)) {
        wait_for_input(link, handshake);
    } else {
        kz_link_destroy_handshake(handshake);
    }
}

void kz_tls_handshake_begin(struct link *link)
{
    struct kz_sockets *sockets = link->sockets;
    struct kz_handshake *handshake = kz_alloc_zeroed(sizeof *handshake);

    link->state = LINK_HANDSHAKE;
    link->opened_ms = link->active_ms = link->acknowledged_ms = uv_now(sockets->options.loop);
    if (link->refusal == NULL) {
        sockets->silent[link->kind]++;
        sockets->metrics.open[link->kind]++;
        if (link->kind == KZ_SOCKET_PEER) LIST_INSERT_HEAD(&sockets->accepted, link, accepted);
    }
    uv_tcp_nodelay(&link->tcp, 1);
    uv_tcp_keepalive(&link->tcp, 1, 60);

    handshake->link = link->number;
    handshake->side = link->kind == KZ_SOCKET_DIALED ? KZ_TLS_CLIENT : KZ_TLS_SERVER;
    if (handshake->side == KZ_TLS_CLIENT) {
        compute_later(link, handshake);
    } else {
        wait_for_input(link, handshake);
    }
}

static bool is_abandoned(const struct link *link)
{
    struct pollfd polled = {.events = POLLRDHUP};
    return uv_fileno((const uv_handle_t *)&link->tcp, &polled.fd) == 0 && poll(&polled, 1, 0) == 1;
}

void kz_tls_handshakes_sweep(struct kz_sockets *sockets, uint64_t now)
{
    for (uint32_t i = 0; i < sockets->slot_count; i++) {
        struct link *link = sockets->slots[i];
        if (link == NULL || link->has_first_frame) continue;

        uint64_t since = link->opened_ms > sockets->swept_ms ? link->opened_ms : sockets->swept_ms;
        if (link->running_handshake != NULL) {
            link->excused_ms += now - since;
            if (now - link->opened_ms > KZ_HANDSHAKE_MS && is_abandoned(link)) kz_link_drop(link);
        } else if (link->opened_ms != 0 && now - since > KZ_SWEEP_MS) {
            link->excused_ms += now - since - KZ_SWEEP_MS; /* The loop itself was late. */
        }
    }
    sockets->swept_ms = now;
}
