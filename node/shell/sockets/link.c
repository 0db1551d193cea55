/* SPDX-License-Identifier: Apache-2.0 */
/* The table of links (TCP connections) and their life cycle: creation, lookup, timeouts and
 * closing. */
#include "node/shell/sockets/link.h"

#include "statemachine/base/infallible_allocation.h"

#define SCARCE_TENTHS 9

struct link *kz_link_find(struct kz_sockets *sockets, kz_link number)
{
    struct link *link = sockets->slots[number / 2 % sockets->slot_count];
    return link != NULL && link->number == number ? link : NULL;
}

struct link *kz_link_create(struct kz_sockets *sockets, enum kz_socket_kind kind)
{
    uint32_t reserved = kind == KZ_SOCKET_CLIENT ? PEER_SLOTS : 0;
    if (sockets->link_count + reserved >= sockets->slot_count) return NULL;

    struct link *link = kz_alloc_zeroed(sizeof *link);
    uv_tcp_init(sockets->options.loop, &link->tcp);
    do {
        link->slot = (uint32_t)(++sockets->serial % sockets->slot_count);
    } while (sockets->slots[link->slot] != NULL);
    sockets->slots[link->slot] = link;
    sockets->link_count++;
    link->tcp.data = link;
    link->sockets = sockets;
    link->kind = kind;
    link->number = 2 * sockets->serial + kz_link_is_peer(link);
    link->state = LINK_CONNECTING;
    link->state_ms = uv_now(sockets->options.loop);
    return link;
}

void kz_link_destroy_handshake(struct kz_handshake *handshake)
{
    if (handshake == NULL) return;
    kz_tls_destroy(handshake->tls);
    free(handshake->output.bytes);
    free(handshake);
}

static void on_link_closed(uv_handle_t *handle)
{
    struct link *link = handle->data;

    link->sockets->slots[link->slot] = NULL;
    link->sockets->link_count--;
    link->sockets->refused_count -= link->refusal != NULL;
    kz_link_destroy_handshake(link->handshake);
    kz_tls_destroy(link->tls);
    free(link->tls_control.bytes);
    free(link->rest);
    free(link);
}

void kz_link_unregister(struct link *link)
{
    struct kz_sockets *sockets = link->sockets;

    if (link->state != LINK_HANDSHAKE && link->state != LINK_OPEN) return;
    if (link->running_handshake != NULL) atomic_store(&link->running_handshake->is_cancelled, true);
    link->running_handshake = NULL;
    if (link->refusal != NULL) return;
    sockets->metrics.open[link->kind]--;
    if (link->kind == KZ_SOCKET_PEER) LIST_REMOVE(link, accepted);
    if (!link->has_first_frame) sockets->silent[link->kind]--;
    if (link->kind == KZ_SOCKET_CLIENT) sockets->origins[link->slot] = 0;
    if (link->state == LINK_HANDSHAKE) return;
    kz_inbox_add(sockets->options.inbox,
                 &(struct kz_event){.type = KZ_EVENT_CLOSED, .link = link->number});
}

void kz_link_drop(struct link *link)
{
    if (link->state == LINK_CLOSED) return;
    kz_link_unregister(link);
    link->state = LINK_CLOSED;
    if (link->dialed != NULL) link->dialed->on_lost(link);
    uv_close((uv_handle_t *)&link->tcp, on_link_closed);
}

const char *kz_link_overdue(const struct link *link, uint64_t now)
{
    if (link->is_full && now - link->full_ms > KZ_STALLED_MS) {
        return "timed out waiting for you to read the data sent to you";
    }
    if (link->kind == KZ_SOCKET_DIALED && link->state == LINK_OPEN) return NULL;
    if (!link->has_first_frame && now - link->opened_ms > KZ_HANDSHAKE_MS + link->excused_ms) {
        return "no HELLO was received within 3 seconds";
    }
    if (link->partial_ms != 0 && !link->is_full && now - link->partial_ms > KZ_FRAME_MS) {
        return "a message was not complete within 10 seconds";
    }
    if (link->kind != KZ_SOCKET_CLIENT) return NULL;
    uint64_t clients = link->sockets->metrics.open[KZ_SOCKET_CLIENT];
    uint64_t clients_max = link->sockets->options.connections_max;
    uint64_t idle_ms = clients * 10 >= clients_max * SCARCE_TENTHS ? KZ_IDLE_SCARCE_MS : KZ_IDLE_MS;
    if (now - link->active_ms > idle_ms) return "the connection was idle; connect again";
    return NULL;
}

void kz_link_drained(struct link *link, uint64_t now)
{
    link->is_full = false;
    if (link->partial_ms != 0) link->partial_ms += now - link->full_ms;
}
