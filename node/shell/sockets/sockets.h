/* SPDX-License-Identifier: Apache-2.0 */
/* The socket layer, which manages the connections (links) of clients and peers. It accepts and
 * dials connections, performs TLS, receives frames, sends bytes and enforces limits.
 *
 * Invariants:
 * 1. The node's core learns of a link only after its TLS handshake. It receives the link's events
 *    in this order: DIALED or ACCEPTED, then FRAME and DRAINED events as they occur, at most one
 *    BAD_FRAME, and exactly one CLOSED, whichever side closed the link.
 * 2. A link's output is sent in the order in which it was submitted. kz_sockets_close() sends all
 *    of it before it closes the link.
 * 3. A link's id is never reused. Client links have even ids, and peer links odd ones.
 */
#ifndef KZ_SOCKETS_SOCKETS_H
#define KZ_SOCKETS_SOCKETS_H

#include "client/common/process/addresses.h"
#include "node/shell/base/event_inbox.h"

#include <uv.h>

struct kz_sockets;

enum kz_socket_kind {
    KZ_SOCKET_CLIENT,
    KZ_SOCKET_PEER,   /* A connection that was accepted on the peer port. */
    KZ_SOCKET_DIALED, /* A connection that this node opened to a peer. */
    KZ_SOCKET_KINDS,
};

struct kz_sockets_options {
    uv_loop_t *loop;
    struct kz_inbox *inbox;
    const struct kz_key *key; /* The node's key. It must outlive the sockets. */
    /* The nodes from --cluster. The list must outlive the sockets. */
    const struct kz_roster *cluster;
    uint32_t connections_max;
    uint32_t connections_per_address_max;
    void *context;
    /* Called when the received messages in the inbox reach KZ_TURN_SIZE bytes, so that the core
     * processes them at once. */
    void (*on_inbox_full)(void *context);
};

struct kz_sockets_metrics {
    uint32_t open[KZ_SOCKET_KINDS];
    uint64_t refused; /* The number of connections refused because of a connection limit. */
    /* The number of connections closed for a slow handshake, an incomplete frame, idleness, or
     * unread output. */
    uint64_t timed_out;
    uint64_t bad_handshakes;
    uint64_t bad_frames;
    uint64_t frames;
    uint64_t bytes_in;  /* The number of bytes received, after decryption. */
    uint64_t bytes_out; /* The number of bytes sent, before encryption. */
    /* The number of sends that the socket did not accept completely at once. */
    uint64_t queued_writes;
    uint64_t client_queued_bytes; /* The number of bytes currently queued for all clients. */
};

/* Returns the maximum number of file descriptors that clients use if CONNECTIONS_MAX of them may be
 * connected. This includes the connections that are still closing. */
uint32_t kz_sockets_clients_size(uint32_t connections_max);

/* Returns how many clients, up to CONNECTIONS, can be served with a limit of LIMIT open file
 * descriptors. This function has no side effects. */
uint32_t kz_sockets_clients_fitting(uint64_t limit, uint32_t connections);

/* Raises the file descriptor limit to cover CONNECTIONS clients and the node's other needs, so that
 * a flood of clients can never keep the node from opening a file. OUT_CONNECTIONS receives the
 * number of clients that the limit allows. A warning is logged if it is less than CONNECTIONS.
 * Errors: KZ_USAGE if the limit allows no client at all. */
enum kz_status kz_sockets_reserve_descriptors(uint32_t connections, uint32_t *out_connections,
                                              struct kz_error *error);

struct kz_sockets *kz_sockets_create(const struct kz_sockets_options *options);

/* Stops listening and dialing. Each link is closed when its queued output has been sent, or after
 * KZ_LINGER_MS if the other side does not read it. */
void kz_sockets_stop(struct kz_sockets *sockets);
/* Frees SOCKETS. Call this only after the event loop has exited. */
void kz_sockets_destroy(struct kz_sockets *sockets);

/* Binds LISTENER to ADDRESS and starts listening.
 * Errors: KZ_EXISTS if the port is in use, KZ_IO for any other failure. */
enum kz_status kz_listener_open(uv_tcp_t *listener, const struct kz_address *address, int backlog,
                                uv_connection_cb on_accept, struct kz_error *error);

/* Starts listening on ADDRESS for connections of KIND, which is KZ_SOCKET_CLIENT or KZ_SOCKET_PEER.
 * Errors: those of kz_listener_open(). */
enum kz_status kz_sockets_listen(struct kz_sockets *sockets, enum kz_socket_kind kind,
                                 const struct kz_address *address, struct kz_error *error);

/* Maintains an outgoing connection to each of MEMBERS except the node SELF, and closes all other
 * outgoing connections. */
void kz_sockets_dial(struct kz_sockets *sockets, const struct kz_membership_fields *members,
                     uint64_t self);

/* Sends OUTGOING and takes ownership of its bytes. They are discarded if the link is closed. */
void kz_sockets_send(struct kz_sockets *sockets, const struct kz_outgoing *outgoing);

/* Closes LINK after its queued output has been sent. */
void kz_sockets_close(struct kz_sockets *sockets, kz_link link);

void kz_sockets_metrics(const struct kz_sockets *sockets, struct kz_sockets_metrics *out_metrics);

#endif
