/* SPDX-License-Identifier: Apache-2.0 */
/* The entry points of the socket layer, its file descriptor budget, and the periodic check for
 * timeouts. */
#include "node/shell/sockets/link.h"

#include "client/common/process/logger.h"
#include "statemachine/base/infallible_allocation.h"

#include <assert.h>
#include <netinet/tcp.h>
#include <sys/resource.h>

/* ---- File descriptors ---- */

#define FILES 32 /* Descriptors for the ledger, the loop and other files. A node uses about 19. */

static_assert(KZ_DESCRIPTORS_RESERVED >= PEER_SLOTS + KZ_ADMIN_CONNECTIONS_MAX + FILES,
              "the reserved descriptors must cover everything except clients");

uint32_t kz_sockets_clients_size(uint32_t connections_max)
{
    uint32_t ending =
        connections_max < KZ_ENDING_CONNECTIONS_MAX ? connections_max : KZ_ENDING_CONNECTIONS_MAX;
    return connections_max + ending;
}

uint32_t kz_sockets_clients_fitting(uint64_t limit, uint32_t connections)
{
    if (limit <= KZ_DESCRIPTORS_RESERVED) return 0;
    uint64_t available = limit - KZ_DESCRIPTORS_RESERVED;
    if (available >= kz_sockets_clients_size(connections)) return connections;

    /* Connections that are still closing also need file descriptors. Reserve half of the available
     * descriptors for them, but no more than KZ_ENDING_CONNECTIONS_MAX. Connected clients get the
     * rest. */
    uint64_t half = available / 2;
    return (uint32_t)(half < KZ_ENDING_CONNECTIONS_MAX ? half
                                                       : available - KZ_ENDING_CONNECTIONS_MAX);
}

enum kz_status kz_sockets_reserve_descriptors(uint32_t connections, uint32_t *out_connections,
                                              struct kz_error *error)
{
    struct rlimit limit = {0, 0};
    rlim_t wanted = (rlim_t)KZ_DESCRIPTORS_RESERVED + kz_sockets_clients_size(connections);

    (void)getrlimit(RLIMIT_NOFILE, &limit);
    if (limit.rlim_cur < wanted) {
        struct rlimit raised = {limit.rlim_max < wanted ? limit.rlim_max : wanted, limit.rlim_max};
        if (setrlimit(RLIMIT_NOFILE, &raised) == 0) limit = raised;
    }
    uint32_t clients = kz_sockets_clients_fitting(limit.rlim_cur, connections);
    if (clients == 0) {
        return kz_error_set(error, KZ_USAGE,
                            "this process may open %llu files, but a node needs more than %d: "
                            "raise LimitNOFILE (ulimit -n)",
                            (unsigned long long)limit.rlim_cur, KZ_DESCRIPTORS_RESERVED + 1);
    }
    if (clients < connections) {
        kz_logger_write(KZ_LEVEL_WARNING,
                        "few_descriptors limit=%llu wanted=%llu connections=%u hint=\"only this "
                        "many clients are accepted: raise LimitNOFILE or lower --connections\"",
                        (unsigned long long)limit.rlim_cur, (unsigned long long)wanted, clients);
    }
    *out_connections = clients;
    return KZ_OK;
}

/* ---- All links ---- */

/* Returns true if TCP has been retransmitting to a peer for longer than KZ_PEER_UNACKNOWLEDGED_MS.
 * The node then reconnects, because TCP's exponential backoff recovers slowly: after an outage of
 * 14 s, the next retransmission comes 13 s later. TCP_USER_TIMEOUT is not suitable, because it
 * would also close the connection to a peer that is merely slow to read. */
static bool is_unreachable(struct link *link, uint64_t now)
{
    struct tcp_info info = {.tcpi_retransmits = 0};
    socklen_t size = sizeof info;
    int file;

    if (link->kind == KZ_SOCKET_CLIENT) return false;
    if (uv_fileno((const uv_handle_t *)&link->tcp, &file) != 0) return false;
    if (getsockopt(file, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return false;
    if (info.tcpi_retransmits == 0) link->acknowledged_ms = now;
    return now - link->acknowledged_ms > KZ_PEER_UNACKNOWLEDGED_MS;
}

static void sweep_link(struct link *link, uint64_t now)
{
    bool has_begun = link->state == LINK_HANDSHAKE || link->state == LINK_OPEN;
    const char *message = has_begun ? kz_link_overdue(link, now) : NULL;
    uint64_t age_ms = now - link->state_ms;

    if ((link->state == LINK_CONNECTING && age_ms > KZ_DIAL_MS) ||
        (link->state == LINK_ENDING && age_ms > KZ_LINGER_MS) ||
        (has_begun && is_unreachable(link, now))) {
        kz_link_drop(link);
    } else if (message != NULL) {
        link->sockets->metrics.timed_out++;
        kz_link_send_goodbye(link, message);
        kz_link_end(link);
    }
}

static void on_sweep(uv_timer_t *timer)
{
    struct kz_sockets *sockets = timer->data;
    uint64_t now = uv_now(sockets->options.loop);

    kz_tls_handshakes_sweep(sockets, now);
    for (uint32_t i = 0; i < sockets->slot_count; i++)
        if (sockets->slots[i] != NULL) sweep_link(sockets->slots[i], now);
    kz_accept_catch_up(sockets);
}

struct kz_sockets *kz_sockets_create(const struct kz_sockets_options *options)
{
    struct kz_sockets *sockets = kz_alloc_zeroed(sizeof *sockets);
    uint32_t slot_count = kz_sockets_clients_size(options->connections_max) + PEER_SLOTS;

    sockets->options = *options;
    sockets->slots = kz_alloc_zeroed(slot_count * sizeof(struct link *));
    sockets->origins = kz_alloc_zeroed(slot_count * sizeof sockets->origins[0]);
    sockets->arrived = kz_alloc_resize(NULL, KZ_READ_SIZE);
    sockets->slot_count = slot_count;
    sockets->tls = kz_tls_context_create(options->key);
    if (sockets->tls == NULL) kz_panic(__FILE__, __LINE__, "no memory is left");

    uv_timer_init(options->loop, &sockets->sweep);
    sockets->sweep.data = sockets;
    uv_timer_start(&sockets->sweep, on_sweep, KZ_SWEEP_MS, KZ_SWEEP_MS);
    kz_worker_start(&sockets->handshake_worker, options->loop, "kezekd-tls", sockets);
    for (int kind = KZ_SOCKET_CLIENT; kind <= KZ_SOCKET_PEER; kind++) {
        uv_tcp_init(options->loop, &sockets->listeners[kind]);
        sockets->listeners[kind].data = sockets;
    }
    kz_dial_start(sockets);
    return sockets;
}

void kz_sockets_stop(struct kz_sockets *sockets)
{
    for (int kind = KZ_SOCKET_CLIENT; kind <= KZ_SOCKET_PEER; kind++) {
        sockets->is_accept_pending[kind] = false;
        uv_close((uv_handle_t *)&sockets->listeners[kind], NULL);
    }
    kz_sockets_dial(sockets, &(struct kz_membership_fields){.count = 0}, 0);
    for (uint32_t i = 0; i < sockets->slot_count; i++)
        if (sockets->slots[i] != NULL) kz_link_end(sockets->slots[i]);
    kz_worker_finish(&sockets->handshake_worker);
}

void kz_sockets_destroy(struct kz_sockets *sockets)
{
    free(sockets->slots);
    free(sockets->origins);
    free(sockets->arrived);
    free(sockets->encrypted.bytes);
    kz_tls_context_destroy(sockets->tls);
    free(sockets);
}

void kz_sockets_send(struct kz_sockets *sockets, const struct kz_outgoing *outgoing)
{
    struct link *link = kz_link_find(sockets, outgoing->link);

    if (link != NULL && link->state == LINK_OPEN) {
        link->reports_drained |= outgoing->report_drained;
        kz_link_send(link, outgoing->bytes, outgoing->size);
    }
    free(outgoing->bytes);
}

void kz_sockets_close(struct kz_sockets *sockets, kz_link number)
{
    struct link *link = kz_link_find(sockets, number);
    if (link != NULL) kz_link_end(link);
}

void kz_sockets_metrics(const struct kz_sockets *sockets, struct kz_sockets_metrics *out_metrics)
{
    *out_metrics = sockets->metrics;
}
