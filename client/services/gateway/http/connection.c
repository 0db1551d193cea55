/* SPDX-License-Identifier: Apache-2.0 */
/* Names the client of a connection, accounts for its resources, and closes it. */
#include "client/services/gateway/http/connection.h"

#include "client/common/process/logger.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- Clients ---- */

static void name_client(struct kz_exchange *exchange, struct in6_addr address)
{
    kz_ip_name(&address, exchange->client);
    address.s6_addr[6] = address.s6_addr[7] = 0; /* An IPv4 address has zeros there already. */
    kz_ip_name(&address, exchange->network);
}

void kz_connection_identify_peer(struct kz_exchange *exchange)
{
    struct sockaddr_storage socket = {0};
    int size = sizeof socket;

    (void)uv_tcp_getpeername(&exchange->tcp, (struct sockaddr *)&socket, &size);
    exchange->peer_address = kz_ip_of_socket(&socket);
    name_client(exchange, exchange->peer_address);
    if (kz_ip_networks_contain(exchange->server->options.trusted_proxies, &exchange->peer_address))
        exchange->peer = PEER_PROXY;
    else
        exchange->peer = kz_ip_is_loopback(&exchange->peer_address) ? PEER_LOCAL : PEER_CLIENT;
}

/* Determines the client of the current request. The last X-Real-IP is used, because a proxy that
 * keeps the client's own header adds its header after that one. */
void kz_connection_identify_client(struct kz_exchange *exchange)
{
    const struct kz_http_request *request = exchange->request;
    const char *text = "";
    struct in6_addr forwarded;

    if (exchange->peer == PEER_CLIENT) return;
    for (unsigned i = 0; i < request->header_count; i++)
        if (strcasecmp(request->headers[i].name, "X-Real-IP") == 0)
            text = request->headers[i].value;
    bool is_forwarded = kz_ip_parse(text, strcspn(text, " \t"), &forwarded);
    name_client(exchange, is_forwarded ? forwarded : exchange->peer_address);
    /* A local proxy may identify its clients by something other than an address. */
    if (!is_forwarded && exchange->peer == PEER_LOCAL && text[0] != '\0') {
        (void)snprintf(exchange->client, sizeof exchange->client, "%s", text);
        memcpy(exchange->network, exchange->client, sizeof exchange->network);
    }
}

void kz_connection_note_refusal(struct kz_exchange *exchange, const char *reason)
{
    exchange->server->metrics.refused++;
    kz_logger_write_untrusted("connection_refused address=%s reason=%s", exchange->client, reason);
}

const char *kz_exchange_address(const struct kz_exchange *exchange)
{
    return exchange->client;
}

const char *kz_exchange_network(const struct kz_exchange *exchange)
{
    return exchange->network;
}

/* ---- Resources ---- */

static size_t buffered_size(const struct kz_exchange *exchange)
{
    const struct kz_http_request *request = exchange->request;
    size_t unsent_size = uv_stream_get_write_queue_size((const uv_stream_t *)&exchange->tcp);
    size_t size = exchange->rest_size;

    if (exchange->phase == PHASE_HANDLING) return size;
    if (request != NULL && request->body != NULL)
        size += request->is_chunked && exchange->phase == PHASE_READING
                    ? KZ_HTTP_BODY_SIZE_MAX
                    : request->body_size_expected;
    /* A response is freed only when all of it has been sent. */
    return size + (exchange->phase == PHASE_WRITING && unsent_size > 0 ? exchange->sending_size
                                                                       : unsent_size);
}

void kz_connection_account(struct kz_exchange *exchange)
{
    enum kz_exchange_phase phase = exchange->phase;
    const uint64_t amounts[RESOURCE_END] = {
        [RESOURCE_DIRECT] = exchange->peer == PEER_CLIENT,
        [RESOURCE_CONNECTIONS] = phase != PHASE_HANDLING && phase != PHASE_STREAMING,
        [RESOURCE_STREAMS] = phase == PHASE_STREAMING,
        [RESOURCE_BUFFERS] = buffered_size(exchange),
        [RESOURCE_PARSED] = phase == PHASE_HANDLING ? exchange->parsed_size : 0,
    };

    for (unsigned i = 0; i < RESOURCE_END; i++) {
        exchange->shares[i].owner = exchange;
        kz_shares_set(&exchange->server->resources[i], &exchange->shares[i],
                      i == RESOURCE_DIRECT ? exchange->client : exchange->network,
                      phase == PHASE_CLOSED ? 0 : amounts[i]);
    }
}

void kz_connection_allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *out_buffer)
{
    struct kz_exchange *exchange = handle->data;
    (void)suggested;
    *out_buffer = uv_buf_init(exchange->server->input, KZ_HTTP_READ_SIZE);
}

/* ---- Closing ---- */

void kz_connection_drop_request(struct kz_exchange *exchange)
{
    if (exchange->request != NULL) kz_http_request_finish(exchange->request);
    free(exchange->request);
    exchange->request = NULL;
}

static void on_handle_closed(uv_handle_t *handle)
{
    struct kz_exchange *exchange = handle->data;

    if (--exchange->handles > 0) return;
    LIST_REMOVE(exchange, link);
    kz_connection_drop_request(exchange);
    free(exchange->sending);
    free(exchange);
}

void kz_connection_close(struct kz_exchange *exchange)
{
    struct kz_http_server *server = exchange->server;
    enum kz_exchange_phase phase = exchange->phase;

    KZ_ASSERT(phase != PHASE_HANDLING);
    if (phase == PHASE_CLOSED) return;
    exchange->phase = PHASE_CLOSED;
    server->metrics.open--;
    free(exchange->rest);
    exchange->rest = NULL;
    kz_connection_account(exchange);
    kz_shares_set(&server->queue.waiting, &exchange->turn, "", 0);
    uv_close((uv_handle_t *)&exchange->tcp, on_handle_closed);
    uv_close((uv_handle_t *)&exchange->timer, on_handle_closed);
    if (phase != PHASE_STREAMING) return;
    server->metrics.listeners--;
    exchange->stream.on_end(exchange->stream.data);
}

static void on_timer(uv_timer_t *timer)
{
    struct kz_exchange *exchange = timer->data;
    bool is_late = exchange->phase == PHASE_WRITING || exchange->request != NULL;
    if (exchange->phase != PHASE_LINGERING && is_late) exchange->server->metrics.timed_out++;
    kz_connection_close(exchange);
}

void kz_connection_set_timeout(struct kz_exchange *exchange, uint64_t timeout_ms)
{
    (void)uv_timer_start(&exchange->timer, on_timer, timeout_ms, 0);
}
