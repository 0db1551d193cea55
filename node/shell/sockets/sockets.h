/* SPDX-License-Identifier: Apache-2.0 */
/* The connections of clients and peers: accepting, dialing, TLS, frames in, bytes out, bounds.
 *
 * Invariants:
 * 1. The core hears of a link in this order: DIALED or ACCEPTED, then FRAMEs and DRAINEDs in the
 *    order in which they happened, at most one BAD_FRAME, and CLOSED once, whoever closed it. It
 *    hears of a link only when its handshake is done.
 * 2. What is sent on a link leaves in the order in which it was given. kz_sockets_close() lets all
 *    of it leave first.
 * 3. A link's number is never used again. Clients' are even, peers' odd. */
#ifndef KZ_SOCKETS_SOCKETS_H
#define KZ_SOCKETS_SOCKETS_H

#include "node/shell/base/addresses.h"
#include "node/shell/base/event_inbox.h"

#include <uv.h>

struct kz_sockets;

enum kz_socket_kind {
    KZ_SOCKET_CLIENT,
    KZ_SOCKET_PEER,   /* accepted at the peer port */
    KZ_SOCKET_DIALED, /* our own to a peer */
    KZ_SOCKET_KINDS,
};

struct kz_sockets_options {
    uv_loop_t *loop;
    struct kz_inbox *inbox;
    const struct kz_key *key;        /* the node's; stays */
    const struct kz_roster *cluster; /* --cluster; stays */
    uint32_t connections_max;
    uint32_t connections_per_address_max;
    void *context;
    void (*on_enough)(void *context); /* KZ_TURN_SIZE bytes were read: step now */
};

struct kz_sockets_figures {
    uint32_t open[KZ_SOCKET_KINDS];
    uint64_t refused;   /* at accept, over a bound */
    uint64_t timed_out; /* handshake, unfinished frame, idle, stalled */
    uint64_t bad_handshakes;
    uint64_t bad_frames;
    uint64_t frames;
    uint64_t bytes_in;            /* decrypted */
    uint64_t bytes_out;           /* before they are encrypted */
    uint64_t queued_writes;       /* the socket had no room for all at once */
    uint64_t client_queued_bytes; /* of them, for clients, what has not left yet */
};

/* Returns: how many descriptors clients have at most if CONNECTIONS_MAX may be connected. Those
 * that were told to go and linger are included. */
uint32_t kz_sockets_clients_size(uint32_t connections_max);

/* Returns: how many of CONNECTIONS clients fit if LIMIT descriptors may be open. Pure. */
uint32_t kz_sockets_clients_fitting(uint64_t limit, uint32_t connections);

/* Asks the system for enough descriptors for CONNECTIONS clients and everything else. So a flood of
 * clients never keeps the node from opening a file. OUT_CONNECTIONS: for how many clients it grants
 * them; the journal says so if they are fewer. Errors: KZ_USAGE when there is no room for any. */
enum kz_status kz_sockets_grant(uint32_t connections, uint32_t *out_connections,
                                struct kz_error *error);

struct kz_sockets *kz_sockets_create(const struct kz_sockets_options *options);

/* Stops listening and dialing, and closes each link once what is queued for it has left (or the
 * other side does not take it in KZ_LINGER_MS). */
void kz_sockets_stop(struct kz_sockets *sockets);
void kz_sockets_destroy(struct kz_sockets *sockets); /* after the loop's end */

/* Has LISTENER listen at ADDRESS. Errors: KZ_EXISTS when the port is taken, KZ_IO. */
enum kz_status kz_listener_open(uv_tcp_t *listener, const struct kz_address *address, int backlog,
                                uv_connection_cb on_accept, struct kz_error *error);

/* Listens at ADDRESS for KIND (client or peer). Errors: the same. */
enum kz_status kz_sockets_listen(struct kz_sockets *sockets, enum kz_socket_kind kind,
                                 const struct kz_address *address, struct kz_error *error);

/* From now on keeps a connection to each of MEMBERS except SELF, and to nobody else. */
void kz_sockets_dial(struct kz_sockets *sockets, const struct kz_membership_fields *members,
                     uint64_t self);

/* Carries OUTGOING out and takes its bytes over; they are dropped when the link is gone. */
void kz_sockets_send(struct kz_sockets *sockets, const struct kz_outgoing *outgoing);

/* Closes LINK after what is queued for it. */
void kz_sockets_close(struct kz_sockets *sockets, kz_link link);

void kz_sockets_figures(const struct kz_sockets *sockets, struct kz_sockets_figures *out_figures);

#endif
