/* SPDX-License-Identifier: Apache-2.0 */
/* An HTTP/1.1 server on libuv. It manages connections and enforces their timeouts and limits. An
 * exchange is one request together with its response.
 *
 * Invariants:
 * 1. A connection has one exchange at a time. The next request is parsed only after the previous
 *    response has been sent, so responses stay in order.
 * 2. The handler must respond to each exchange exactly once, immediately or later. This holds even
 *    if the client has disconnected, which the handler does not need to check. The request stays
 *    valid until the callback that responds has returned.
 * 3. A connection is closed after a malformed request, because the bytes that follow cannot be
 *    trusted.
 * 4. A claim reaches its handler as soon as it is read. All other work waits in a fair queue, which
 *    runs in slices of a millisecond. Each class of each network gets time by its weight.
 * 5. Connections, streams and buffers are bounded. When one of them runs out, the address that
 *    holds most of it loses its oldest connection (shares.h).
 */
#ifndef KZ_HTTP_SERVER_H
#define KZ_HTTP_SERVER_H

#include "client/common/process/histogram.h"
#include "client/services/gateway/http/ip_address.h"
#include "client/services/gateway/http/request.h"
#include "client/services/gateway/http/response.h"

#include <stdint.h>
#include <uv.h>

struct kz_http_server;
struct kz_exchange;

enum kz_request_class { KZ_CLASS_READ, KZ_CLASS_WRITE, KZ_CLASS_CLAIM, KZ_CLASS_STREAM };

struct kz_request_priority {
    enum kz_request_class request_class;
    uint8_t weight;    /* The number of clients that the request's network counts as, at least 1. */
    const void *route; /* The route that has this class. The server only passes it on. */
};

struct kz_http_options {
    uv_loop_t *loop;
    const char *origins; /* The origins that may send cross-origin requests. See cors.h. */
    const struct kz_ip_networks *trusted_proxies;
    /* The limit on the connections of a direct client, and on the streams of an address behind a
     * trusted proxy. With 0, the first has its default and the second does not apply. */
    uint16_t connections_per_address_max;
    uint32_t connections_max, listeners_max; /* See KZ_HTTP_CONNECTIONS_MAX. */
    void *context;
    /* Called once for each request, as soon as it is complete. It must be cheap. */
    struct kz_request_priority (*classify)(void *context, const struct kz_exchange *exchange);
    void (*on_request)(void *context, struct kz_exchange *exchange);
    /* Must respond at once with STATUS, to a malformed request or, with 503, to an evicted one. */
    void (*on_refused)(void *context, struct kz_exchange *exchange, unsigned status);
};

struct kz_http_metrics {
    uint32_t open;      /* The number of open connections. */
    uint32_t listeners; /* The number of open connections that are event streams. */
    uint64_t refused;   /* The number of connections refused because of a limit. */
    uint64_t timed_out;
    uint64_t requests;
    uint64_t
        responses[6]; /* The number of responses, indexed by the first digit of their status. */
    /* The times from a complete request to its response, by class. Streams are not timed. */
    struct kz_histogram response_times[KZ_CLASS_STREAM];
};

struct kz_http_server *kz_http_server_create(const struct kz_http_options *options);

/* Starts listening on ADDRESS. Returns 0, or a libuv error code. */
int kz_http_server_listen(struct kz_http_server *server, const struct sockaddr *address);

/* Returns the port that the server listens on. */
uint16_t kz_http_server_port(const struct kz_http_server *server);

/* Begins a graceful shutdown. The server stops accepting connections, closes event streams and
 * connections without a complete request, and closes each remaining connection after its response.
 * If IS_OVERDUE, it closes all connections that no handler is working on. It can be repeated. */
void kz_http_server_stop(struct kz_http_server *server, bool is_overdue);
bool kz_http_server_is_empty(const struct kz_http_server *server);

/* Close SERVER once it is stopped and empty, and destroy it after the event loop has ended. */
void kz_http_server_close(struct kz_http_server *server);
void kz_http_server_destroy(struct kz_http_server *server);

const struct kz_http_metrics *kz_http_server_metrics(const struct kz_http_server *server);

/* Returns the number of requests and streams that wait for their turn. */
uint64_t kz_http_server_waiting_count(const struct kz_http_server *server);

/* ---- Exchanges ---- */

const struct kz_http_request *kz_exchange_request(const struct kz_exchange *exchange);

/* Returns the client address to which the request's limits apply, as kz_ip_name() writes it. For a
 * connection from a trusted proxy or from this machine, it is taken from the header X-Real-IP, if
 * that holds an IP address. The result is valid until the response is sent. */
const char *kz_exchange_address(const struct kz_exchange *exchange);

/* Returns the same, but for IPv6 its /48 network, because one subscriber can have all of its /64
 * networks. Time, connections, streams and memory are divided by this name. */
const char *kz_exchange_network(const struct kz_exchange *exchange);

/* How a request, or a stream's update, got its present turn. */
struct kz_exchange_turn {
    enum kz_request_class request_class;
    uint64_t waited_ms;
    bool was_requeued;
    const void *route; /* The one that `classify` returned. */
};

struct kz_exchange_turn kz_exchange_turn_of(const struct kz_exchange *exchange);

/* Gives a request back without a response, so that it is classified again and `on_request`
 * receives it in its turn. A request can be given back only once. */
void kz_exchange_requeue(struct kz_exchange *exchange);

/* Has ON_TURN called with DATA in the client's next turn, so that a handler can divide long work.
 * The handler must not respond until then. Repeated calls give one turn. A claim has no turns. */
void kz_exchange_continue(struct kz_exchange *exchange, void (*on_turn)(void *data), void *data);

/* Accounts SIZE bytes, which the handler holds until it responds, to the client. Returns false if
 * the client may not have that much now. */
bool kz_exchange_reserve_memory(struct kz_exchange *exchange, size_t size);

/* Leaves a request that waits at its client's wish out of the response times. */
void kz_exchange_stop_timing(struct kz_exchange *exchange);

void kz_exchange_respond(struct kz_exchange *exchange, const struct kz_http_response *response);

/* ---- Streams ---- */

enum [[nodiscard]] kz_stream_admission {
    KZ_STREAM_ADMITTED,
    KZ_STREAM_ADDRESS_FULL, /* The address has reached `connections_per_address_max`. */
    KZ_STREAM_FULL, /* All streams are taken, and no other address has more than its share. */
    KZ_STREAM_STOPPING,
};

struct kz_stream_callbacks {
    void (*on_turn)(void *data);
    /* Called once when the stream ends. The exchange must not be used after that. */
    void (*on_end)(void *data);
    void *data;
};

/* Decides whether EXCHANGE may become a stream during this turn. */
enum kz_stream_admission kz_exchange_admit_stream(struct kz_exchange *exchange);

/* Responds with a stream that stays open, and requests its first turn. A HEAD request gets only the
 * headers. */
void kz_exchange_stream(struct kz_exchange *exchange, const struct kz_http_response *head,
                        const struct kz_stream_callbacks *callbacks);

/* Has the stream's `on_turn` called in its next turn, unless that is already requested. */
void kz_exchange_request_turn(struct kz_exchange *exchange);

/* Sends SIZE bytes on a stream. If the stream has to be closed, calls its callback `on_end`
 * and returns false. */
bool kz_exchange_send(struct kz_exchange *exchange, const char *bytes, size_t size);

/* Closes a stream, and calls its callback `on_end`. */
void kz_exchange_end_stream(struct kz_exchange *exchange);

/* Returns true if the kernel has accepted all bytes that were sent on a stream. */
bool kz_exchange_is_drained(const struct kz_exchange *exchange);

#endif
