/* SPDX-License-Identifier: Apache-2.0 */
/* Divides the event loop's time, the connections, the streams and the memory among the clients. */
#include "client/services/gateway/http/connection.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>

/* The queue runs for this long before the loop polls again, and so finds new claims. */
#define SLICE_NS 1000000

static void begin_handling(struct kz_exchange *exchange)
{
    KZ_ASSERT(exchange->phase == PHASE_WAITING);
    exchange->phase = PHASE_HANDLING;
    exchange->parsed_size = 0;
    kz_connection_account(exchange);
}

/* ---- Connections, streams and memory ---- */

/* Frees some of RESOURCE at the expense of the address that holds most of it. */
static void evict(struct kz_http_server *server, enum kz_http_resource resource, const char *reason)
{
    struct kz_exchange *exchange = kz_shares_victim(&server->resources[resource])->owner;

    kz_connection_note_refusal(exchange, reason);
    exchange->closes = true;
    if (exchange->phase == PHASE_HANDLING) { /* Only its pipelined requests can be dropped. */
        free(exchange->rest);
        exchange->rest = NULL;
        exchange->rest_size = 0;
        kz_connection_account(exchange);
        return;
    }
    /* A proxy that got no response would conclude that the gateway has failed. */
    if (exchange->phase == PHASE_WAITING) {
        begin_handling(exchange);
        server->options.on_refused(server->options.context, exchange, 503);
    }
    kz_connection_close(exchange);
    kz_connection_drop_request(exchange);
}

void kz_http_enforce_limits(struct kz_http_server *server)
{
    while (server->metrics.open - server->metrics.listeners > server->options.connections_max)
        evict(server, RESOURCE_CONNECTIONS,
              "the gateway has reached its limit on open connections, and this address has most of "
              "them");
    while (server->metrics.listeners > server->options.listeners_max)
        evict(server, RESOURCE_STREAMS,
              "the gateway has reached its limit on event streams, and this address has most of "
              "them");
    while (server->resources[RESOURCE_BUFFERS].total > KZ_HTTP_BUFFERS_SIZE_MAX)
        evict(server, RESOURCE_BUFFERS,
              "the gateway's buffers are full, and this address holds most of them");
}

bool kz_exchange_reserve_memory(struct kz_exchange *exchange, size_t size)
{
    const struct kz_shares *parsed = &exchange->server->resources[RESOURCE_PARSED];
    size_t size_max = KZ_HTTP_PARSED_SIZE_MAX;

    KZ_ASSERT(exchange->phase == PHASE_HANDLING);
    if (exchange->parsed_size + size > KZ_HTTP_PARSED_SMALL_SIZE)
        size_max -= KZ_HTTP_PARSED_RESERVE_SIZE;
    /* A handler's memory cannot be taken back, so an address must leave as much free as it holds.
     */
    if (parsed->total + kz_shares_held(parsed, exchange->network) + 2 * size > size_max) {
        kz_connection_note_refusal(exchange, "the requests of this address hold too much memory");
        return false;
    }
    exchange->parsed_size += size;
    kz_connection_account(exchange);
    return true;
}

enum kz_stream_admission kz_exchange_admit_stream(struct kz_exchange *exchange)
{
    struct kz_http_server *server = exchange->server;
    const struct kz_shares *streams = &server->resources[RESOURCE_STREAMS];
    uint64_t held = kz_shares_held(streams, exchange->network);
    uint16_t held_max = server->options.connections_per_address_max;

    if (server->is_stopping) return KZ_STREAM_STOPPING;
    if (exchange->peer != PEER_LOCAL && held_max != 0 && held >= held_max) {
        kz_connection_note_refusal(
            exchange, "the event streams of this address have reached connections-per-address");
        return KZ_STREAM_ADDRESS_FULL;
    }
    if (streams->total < server->options.listeners_max) return KZ_STREAM_ADMITTED;
    if (kz_shares_victim(streams)->holder->amount <= held + 1) return KZ_STREAM_FULL;
    return KZ_STREAM_ADMITTED;
}

/* ---- Time ---- */

static void run_turn(struct kz_exchange *exchange)
{
    const struct kz_http_options *options = &exchange->server->options;

    if (exchange->phase == PHASE_STREAMING) {
        exchange->stream.on_turn(exchange->stream.data);
    } else if (exchange->phase == PHASE_HANDLING) {
        exchange->on_continue(exchange->continue_data);
    } else {
        begin_handling(exchange);
        options->on_request(options->context, exchange);
    }
}

static void on_idle(uv_idle_t *idle)
{
    struct kz_http_server *server = idle->data;
    const uint64_t begun_ns = uv_hrtime();
    uint64_t now_ns = begun_ns;
    /* Since version 1.45, libuv accepts one connection in each iteration. A claim on a new
     * connection would wait for one slice per connection ahead of it, so accepting gets up to half
     * of the time. */
    bool is_accepting = server->has_accepted && now_ns < server->accept_until_ns;

    server->has_accepted = false;
    if (is_accepting) return;
    while (now_ns - begun_ns < SLICE_NS && server->queue.waiting.total > 0) {
        uint64_t before_ns = now_ns;
        run_turn(kz_fair_queue_take(&server->queue));
        kz_http_enforce_limits(server);
        now_ns = uv_hrtime();
        kz_fair_queue_charge(&server->queue, (now_ns - before_ns) / 1000 + 1);
    }
    server->accept_until_ns = now_ns + (now_ns - begun_ns);
    if (server->queue.waiting.total == 0) (void)uv_idle_stop(idle);
}

void kz_http_schedule(struct kz_exchange *exchange)
{
    struct kz_http_server *server = exchange->server;
    char name[KZ_HOLDER_NAME_SIZE];

    if (exchange->turn.holder != NULL) return;
    exchange->queued_ms = uv_now(server->options.loop);
    if (exchange->priority.request_class == KZ_CLASS_CLAIM) {
        run_turn(exchange);
        return;
    }
    (void)snprintf(name, sizeof name, "%c%s", '0' + (int)exchange->priority.request_class,
                   exchange->network);
    exchange->turn.owner = exchange;
    kz_fair_queue_add(&server->queue, &exchange->turn, name, exchange->priority.weight);
    (void)uv_idle_start(&server->idle, on_idle);
}

void kz_exchange_requeue(struct kz_exchange *exchange)
{
    const struct kz_http_options *options = &exchange->server->options;

    KZ_ASSERT(exchange->phase == PHASE_HANDLING && !exchange->was_requeued);
    exchange->phase = PHASE_WAITING;
    exchange->was_requeued = true;
    exchange->priority = options->classify(options->context, exchange);
    kz_connection_account(exchange);
    kz_http_schedule(exchange);
}

void kz_exchange_continue(struct kz_exchange *exchange, void (*on_turn)(void *data), void *data)
{
    KZ_ASSERT(exchange->phase == PHASE_HANDLING &&
              exchange->priority.request_class != KZ_CLASS_CLAIM);
    exchange->on_continue = on_turn;
    exchange->continue_data = data;
    kz_http_schedule(exchange);
}

struct kz_exchange_turn kz_exchange_turn_of(const struct kz_exchange *exchange)
{
    return (struct kz_exchange_turn){
        .request_class = exchange->priority.request_class,
        .waited_ms = uv_now(exchange->server->options.loop) - exchange->queued_ms,
        .was_requeued = exchange->was_requeued,
        .route = exchange->priority.route,
    };
}
