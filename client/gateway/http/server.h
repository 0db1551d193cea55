/* SPDX-License-Identifier: Apache-2.0 */
/* HTTP/1.1 on libuv: connections, their times and bounds, requests and answers.
 *
 * Invariants:
 * 1. A connection has one exchange at a time: the next request is read once the last one has its
 *    answer. So answers keep their order.
 * 2. Each exchange is answered exactly once, now or later; also when the client has gone, which its
 *    owner need not know. Until then its request stays as it is.
 * 3. A connection whose request was refused is closed: what follows in it is not trusted. */
#ifndef KZ_HTTP_SERVER_H
#define KZ_HTTP_SERVER_H

#include "client/gateway/http/request.h"
#include "client/gateway/http/response.h"

#include <stdint.h>
#include <uv.h>

struct kz_http_server;
struct kz_exchange;

struct kz_http_options {
    uv_loop_t *loop;
    const char *origins; /* sites whose pages may call: cors.h */
    void *context;
    void (*on_request)(void *context, struct kz_exchange *exchange);
    /* Answers a request that is refused with STATUS, before anybody looked at it. */
    void (*on_refused)(void *context, struct kz_exchange *exchange, unsigned status);
};

struct kz_http_figures {
    uint32_t open;      /* connections */
    uint32_t listeners; /* of them, streams */
    uint64_t refused;   /* connections over a bound */
    uint64_t timed_out;
    uint64_t requests;
    uint64_t answers[6]; /* by the first digit of the status */
};

struct kz_http_server *kz_http_server_create(const struct kz_http_options *options);

/* Returns: 0, or a libuv error. */
int kz_http_server_listen(struct kz_http_server *server, const struct sockaddr *address);

/* Returns: the port that it listens on. */
uint16_t kz_http_server_port(const struct kz_http_server *server);

/* Takes no more connections, and closes those that are idle, and each other one behind its answer.
 * The loop has to run until the server is empty. */
void kz_http_server_stop(struct kz_http_server *server);
bool kz_http_server_is_empty(const struct kz_http_server *server);
void kz_http_server_destroy(struct kz_http_server *server); /* when empty */

const struct kz_http_figures *kz_http_server_figures(const struct kz_http_server *server);

/* ---- Exchanges ---- */

const struct kz_http_request *kz_exchange_request(const struct kz_exchange *exchange);

/* Returns: whose limits a request counts for: the client's address, or what a proxy on this machine
 * says in X-Real-IP; of an IPv6 address its network. It stays until the answer. */
const char *kz_exchange_address(struct kz_exchange *exchange);

void kz_exchange_answer(struct kz_exchange *exchange, const struct kz_http_answer *answer);

/* ---- Streams ---- */

/* Answers with a stream that stays open; to HEAD with its head alone. ON_GONE is called once with
 * DATA, when the client has gone or was too slow; the exchange must not be used after that. */
void kz_exchange_stream(struct kz_exchange *exchange, const struct kz_http_answer *head,
                        void (*on_gone)(void *data), void *data);

/* Sends SIZE bytes more. ON_GONE may be called before it returns: then false is returned. */
bool kz_exchange_send(struct kz_exchange *exchange, const char *bytes, size_t size);

#endif
