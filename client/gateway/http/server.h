/* SPDX-License-Identifier: Apache-2.0 */
/* An HTTP/1.1 server on libuv. It manages connections and enforces their timeouts and limits. An
 * exchange is one request together with its response.
 *
 * Invariants:
 * 1. A connection has one exchange at a time. The next request is parsed only after the previous
 *    response has been sent, so responses stay in order.
 * 2. The handler must respond to each exchange exactly once, immediately or later. This holds even
 *    if the client has disconnected, which the handler does not need to check. The request stays
 *    valid until then.
 * 3. A connection is closed after a malformed request, because the bytes that follow cannot be
 *    trusted.
 * 4. A connection counts towards the limit of at most one address. A direct client's connection
 *    counts for as long as it is open. A trusted proxy reuses its connections for many clients, so
 *    each of them counts only during an exchange, for the client of that exchange.
 */
#ifndef KZ_HTTP_SERVER_H
#define KZ_HTTP_SERVER_H

#include "client/gateway/http/ip_address.h"
#include "client/gateway/http/request.h"
#include "client/gateway/http/response.h"

#include <stdint.h>
#include <uv.h>

struct kz_http_server;
struct kz_exchange;

struct kz_http_options {
    uv_loop_t *loop;
    const char *origins; /* The origins that may send cross-origin requests. See cors.h. */
    const struct kz_ip_networks *trusted_proxies;
    uint16_t connections_per_address_max;
    void *context;
    void (*on_request)(void *context, struct kz_exchange *exchange);
    /* Called to send the error response, with STATUS, for a request that the parser refused. */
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
};

struct kz_http_server *kz_http_server_create(const struct kz_http_options *options);

/* Starts listening on ADDRESS. Returns 0, or a libuv error code. */
int kz_http_server_listen(struct kz_http_server *server, const struct sockaddr *address);

/* Returns the port that the server listens on. */
uint16_t kz_http_server_port(const struct kz_http_server *server);

/* Begins a graceful shutdown. The server stops accepting connections, closes event streams and
 * connections without a complete request, and closes each remaining connection after its response.
 * Keep the loop running until kz_http_server_is_empty() returns true. */
void kz_http_server_stop(struct kz_http_server *server);
bool kz_http_server_is_empty(const struct kz_http_server *server);
void kz_http_server_destroy(struct kz_http_server *server); /* Frees SERVER, which must be empty. */

const struct kz_http_metrics *kz_http_server_metrics(const struct kz_http_server *server);

/* ---- Exchanges ---- */

const struct kz_http_request *kz_exchange_request(const struct kz_exchange *exchange);

/* Returns the client address to which the request's limits apply, as kz_ip_name() writes it. For a
 * connection from a trusted proxy or from this machine, it is taken from the header X-Real-IP, if
 * that holds an IP address. The result is valid until the response is sent. */
const char *kz_exchange_address(const struct kz_exchange *exchange);

/* Applies the connection limit to the client of a request that a trusted proxy forwarded. Returns
 * false if the client has reached the limit. The refusal is then logged and counted, and the
 * handler must respond with an error. Call this at most once for each exchange. */
bool kz_exchange_admit(struct kz_exchange *exchange);

void kz_exchange_respond(struct kz_exchange *exchange, const struct kz_http_response *response);

/* ---- Streams ---- */

/* Responds with a stream that stays open. A HEAD request gets only the headers. ON_DISCONNECT is
 * called once with DATA when the stream ends, for example because the client disconnected or read
 * too slowly. The exchange must not be used after that. */
void kz_exchange_stream(struct kz_exchange *exchange, const struct kz_http_response *head,
                        void (*on_disconnect)(void *data), void *data);

/* Sends SIZE bytes on a stream. If the stream has to be closed, calls its ON_DISCONNECT callback
 * and returns false. */
bool kz_exchange_send(struct kz_exchange *exchange, const char *bytes, size_t size);

/* Returns true if the kernel has accepted all bytes that were sent on a stream. */
bool kz_exchange_is_drained(const struct kz_exchange *exchange);

#endif
