/* SPDX-License-Identifier: Apache-2.0 */
/* The state that the files of the HTTP server share, and the operations on one connection: naming
 * its client, accounting for its resources, and closing it. */
#ifndef KZ_HTTP_CONNECTION_H
#define KZ_HTTP_CONNECTION_H

#include "client/services/gateway/http/fair_queue.h"
#include "client/services/gateway/http/server.h"

#define KZ_HTTP_READ_SIZE 65536

enum kz_exchange_phase {
    PHASE_READING,   /* The server is waiting for a request, or for the rest of one. */
    PHASE_WAITING,   /* The request is complete, and waits for its turn. */
    PHASE_HANDLING,  /* The handler is preparing the response. The connection cannot be closed. */
    PHASE_WRITING,   /* The response is being sent. */
    PHASE_LINGERING, /* The last response was sent, and further input is discarded. */
    PHASE_STREAMING,
    PHASE_CLOSED, /* The event loop is about to free the connection. */
};

/* What is at the other end of a connection. */
enum kz_exchange_peer {
    PEER_CLIENT, /* A client, whose X-Real-IP is ignored. */
    PEER_PROXY,  /* A trusted proxy. */
    PEER_LOCAL,  /* A program on this machine that is not listed as a proxy. Its X-Real-IP is used.
                  */
};

/* The resources that are accounted to client addresses. */
enum kz_http_resource {
    RESOURCE_DIRECT,      /* Connections without a proxy. */
    RESOURCE_CONNECTIONS, /* Connections that can be closed to make room for another. */
    RESOURCE_STREAMS,
    RESOURCE_BUFFERS, /* See KZ_HTTP_BUFFERS_SIZE_MAX. */
    RESOURCE_PARSED,  /* See KZ_HTTP_PARSED_SIZE_MAX. */
    RESOURCE_END,
};

/* A connection and its current exchange. */
struct kz_exchange {
    uv_tcp_t tcp;
    uv_timer_t timer;
    uv_write_t write;
    uv_shutdown_t shutdown;
    struct kz_http_server *server;
    /* The current request, from its first byte until its response is sent, and NULL otherwise. */
    struct kz_http_request *request;
    enum kz_exchange_peer peer;
    struct in6_addr peer_address;
    char client[INET6_ADDRSTRLEN];  /* The result of kz_exchange_address(). */
    char network[INET6_ADDRSTRLEN]; /* The result of kz_exchange_network(). */
    struct kz_resource_share shares[RESOURCE_END];
    struct kz_resource_share turn; /* The item in the server's queue. */
    uint64_t received_ns;          /* When the request was complete and well-formed, or 0. */
    uint64_t queued_ms;
    struct kz_request_priority priority;
    bool was_requeued;
    enum kz_exchange_phase phase;
    unsigned handles;
    bool closes; /* True if the connection is closed after the current response. */
    char *sending;
    size_t sending_size;
    char *rest; /* The bytes that arrived after the current request. */
    size_t rest_size;
    size_t parsed_size;
    void (*on_continue)(void *data); /* The arguments of kz_exchange_continue(). */
    void *continue_data;
    struct kz_stream_callbacks stream;
    LIST_ENTRY(kz_exchange) link;
};

struct kz_http_server {
    struct kz_http_options options;
    uv_tcp_t listener;
    uv_idle_t idle; /* It runs while `queue` has items. */
    bool is_stopping;
    bool has_accepted; /* True if the last iteration of the event loop accepted a connection. */
    uint64_t accept_until_ns; /* Until this time, accepting connections precedes the queue. */
    LIST_HEAD(kz_exchange_list, kz_exchange) exchanges;
    struct kz_shares resources[RESOURCE_END];
    struct kz_fair_queue queue;
    struct kz_http_metrics metrics;
    char input[KZ_HTTP_READ_SIZE];
};

/* ---- connection.c ---- */

/* These functions set `client` and `network`: from the socket, and from the head of the current
 * request. */
void kz_connection_identify_peer(struct kz_exchange *exchange);
void kz_connection_identify_client(struct kz_exchange *exchange);

/* Updates all shares of EXCHANGE. Call it after each change of its phase, client or buffers. */
void kz_connection_account(struct kz_exchange *exchange);

/* Logs and counts that a limit has affected EXCHANGE. */
void kz_connection_note_refusal(struct kz_exchange *exchange, const char *reason);

void kz_connection_allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *out_buffer);
void kz_connection_set_timeout(struct kz_exchange *exchange, uint64_t timeout_ms);
void kz_connection_drop_request(struct kz_exchange *exchange);
void kz_connection_close(struct kz_exchange *exchange);

/* ---- admission.c ---- */

/* Passes the request of EXCHANGE to its handler: a claim at once, and any other in its turn. For a
 * stream, it schedules the callback `on_turn`. */
void kz_http_schedule(struct kz_exchange *exchange);

/* Closes connections until their number, the streams and the buffers are within the limits. Do not
 * call it while a handler runs. */
void kz_http_enforce_limits(struct kz_http_server *server);

/* ---- exchange.c ---- */

/* Starts on the next request, beginning with any bytes that are already buffered. */
void kz_exchange_read_next(struct kz_exchange *exchange);

/* Sends the serialized response BYTES, and takes ownership of them. */
void kz_exchange_write(struct kz_exchange *exchange, char *bytes, size_t size);

#endif
