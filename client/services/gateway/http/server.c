/* SPDX-License-Identifier: Apache-2.0 */
/* Accepts the HTTP server's connections, and shuts the server down. */
#include "client/services/gateway/http/server.h"

#include "client/common/process/logger.h"
#include "client/services/gateway/http/connection.h"
#include "statemachine/base/allocator.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>

/* Returns false if a new connection comes directly from a client that has too many. */
static bool admit_connection(struct kz_exchange *exchange)
{
    const struct kz_http_server *server = exchange->server;
    uint16_t held_max = server->options.connections_per_address_max;

    kz_connection_identify_peer(exchange);
    if (held_max == 0) held_max = KZ_HTTP_DIRECT_CONNECTIONS_DEFAULT;
    if (kz_shares_held(&server->resources[RESOURCE_DIRECT], exchange->client) < held_max)
        return true;
    kz_connection_note_refusal(
        exchange, "this address has reached connections-per-address; if it is a proxy, "
                  "list it in trusted-proxies and let it set X-Real-IP");
    return false;
}

static void on_connection(uv_stream_t *listener, int status)
{
    struct kz_http_server *server = listener->data;
    if (status < 0) {
        kz_logger_write_untrusted("accept_failed reason=%s", uv_strerror(status));
        return;
    }

    struct kz_exchange *exchange = kz_allocator_system.allocate(NULL, sizeof *exchange);
    (void)uv_tcp_init(server->options.loop, &exchange->tcp);
    (void)uv_timer_init(server->options.loop, &exchange->timer);
    exchange->tcp.data = exchange->timer.data = exchange;
    exchange->handles = 2;
    exchange->server = server;
    LIST_INSERT_HEAD(&server->exchanges, exchange, link);
    server->has_accepted = true;
    server->metrics.open++;

    if (uv_accept(listener, (uv_stream_t *)&exchange->tcp) != 0 || !admit_connection(exchange)) {
        kz_connection_close(exchange);
        return;
    }
    (void)uv_tcp_nodelay(&exchange->tcp, 1);
    kz_exchange_read_next(exchange);
    kz_http_enforce_limits(server);
}

struct kz_http_server *kz_http_server_create(const struct kz_http_options *options)
{
    struct kz_http_server *server = kz_allocator_system.allocate(NULL, sizeof *server);
    server->options = *options;
    for (unsigned i = 0; i < RESOURCE_END; i++)
        kz_shares_init(&server->resources[i]);
    kz_shares_init(&server->queue.waiting);
    (void)uv_idle_init(options->loop, &server->idle);
    (void)uv_tcp_init(options->loop, &server->listener);
    server->idle.data = server->listener.data = server;
    return server;
}

int kz_http_server_listen(struct kz_http_server *server, const struct sockaddr *address)
{
    int failed = uv_tcp_bind(&server->listener, address, 0);

    if (failed != 0) return failed;
    return uv_listen((uv_stream_t *)&server->listener, KZ_HTTP_BACKLOG, on_connection);
}

uint16_t kz_http_server_port(const struct kz_http_server *server)
{
    struct sockaddr_storage address = {0};
    int size = sizeof address;

    (void)uv_tcp_getsockname(&server->listener, (struct sockaddr *)&address, &size);
    return ntohs(address.ss_family == AF_INET6 ? ((struct sockaddr_in6 *)&address)->sin6_port
                                               : ((struct sockaddr_in *)&address)->sin_port);
}

void kz_http_server_stop(struct kz_http_server *server, bool is_overdue)
{
    if (!server->is_stopping) uv_close((uv_handle_t *)&server->listener, NULL);
    server->is_stopping = true;
    for (struct kz_exchange *next = LIST_FIRST(&server->exchanges); next != NULL;
         next = LIST_NEXT(next, link)) {
        if (next->phase == PHASE_READING || next->phase == PHASE_STREAMING ||
            (is_overdue && next->phase != PHASE_HANDLING))
            kz_connection_close(next);
    }
}

bool kz_http_server_is_empty(const struct kz_http_server *server)
{
    return LIST_EMPTY(&server->exchanges);
}

void kz_http_server_close(struct kz_http_server *server)
{
    KZ_ASSERT(server->is_stopping && kz_http_server_is_empty(server));
    uv_close((uv_handle_t *)&server->idle, NULL);
}

void kz_http_server_destroy(struct kz_http_server *server)
{
    for (unsigned i = 0; i < RESOURCE_END; i++)
        KZ_ASSERT(server->resources[i].total == 0);
    free(server);
}

const struct kz_http_metrics *kz_http_server_metrics(const struct kz_http_server *server)
{
    return &server->metrics;
}

uint64_t kz_http_server_waiting_count(const struct kz_http_server *server)
{
    return server->queue.waiting.total;
}
