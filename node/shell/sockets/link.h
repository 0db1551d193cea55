/* SPDX-License-Identifier: Apache-2.0 */
/* The internal interface of the socket layer: a link (one TCP connection), the table of all links,
 * and the transitions between a link's states. Code outside this folder includes sockets.h.
 * All times are in milliseconds of the loop's monotonic clock.
 *
 *   CONNECTING ─connected─▶ HANDSHAKE ─▶ OPEN ─end─▶ ENDING ─remote close or timeout─▶ CLOSED
 *       └───────────────────────┴─────────┴────────────┴────────────drop─────────────────▲
 */
#ifndef KZ_SOCKETS_LINK_H
#define KZ_SOCKETS_LINK_H

#include "client/common/crypto/tls.h"
#include "client/common/resolver/resolver.h"
#include "node/core/limits.h"
#include "node/shell/base/worker.h"
#include "node/shell/sockets/sockets.h"

#include <sys/queue.h>

/* The size of the input buffer for a TLS handshake. The handshake messages that one side sends need
 * less than half of it. */
#define KZ_HANDSHAKE_READ_SIZE 4096

/* The state of one connection's TLS handshake. The cryptography runs on a separate handshake
 * thread, so this struct changes owners. The connection owns it while the handshake waits for
 * input. The handshake thread owns it while that input is being processed. */
struct kz_handshake {
    struct kz_job job;
    kz_link link;
    enum kz_tls_side side;
    struct kz_tls *tls; /* The TLS session, or NULL until the handshake thread has created it. */
    uint8_t arrived[KZ_HANDSHAKE_READ_SIZE];
    /* The part of the buffer `arrived` that TLS has not consumed yet. After the handshake, it holds
     * any application data that arrived with the last handshake message. */
    struct kz_tls_input input;
    struct kz_tls_output output;
    enum kz_status status;
    struct kz_error error;
    /* Set when the link is closed, so that the thread skips the computation. */
    atomic_bool is_cancelled;
};

enum link_state {
    LINK_CONNECTING, /* The TCP connection is not established yet. */
    LINK_HANDSHAKE,  /* The TLS handshake is in progress. The core has not been notified yet. */
    LINK_OPEN,
    LINK_ENDING, /* The last queued bytes are being sent, and input is discarded. */
    LINK_CLOSED, /* The link is closed, and is freed when libuv releases the handle. */
};

struct link {
    uv_tcp_t tcp;
    union {
        uv_connect_t connect;
        uv_shutdown_t shutdown;
    } request;
    struct kz_sockets *sockets;
    /* The connection's id. It is twice its serial number, plus 1 if it connects to a peer. */
    kz_link number;
    /* The index in `sockets->slots`, which is the connection's serial number modulo the number of
     * slots. */
    uint32_t slot;
    enum kz_socket_kind kind;
    enum link_state state;
    /* For an outgoing connection, the peer that it belongs to. It is NULL once the connection is
     * lost or that peer is removed. */
    struct dialed_peer *dialed;
    /* For KZ_SOCKET_PEER, the element of the list `sockets->accepted`. */
    LIST_ENTRY(link) accepted;

    struct kz_handshake *handshake; /* The handshake while it waits for input, or NULL. */
    /* The TLS handshake while the handshake thread is processing it, or NULL. */
    struct kz_handshake *running_handshake;
    struct kz_tls *tls; /* The TLS session, or NULL until the handshake is complete. */
    /* TLS control messages, which are sent before the next application data. */
    struct kz_tls_output tls_control;

    uint8_t *rest; /* The received bytes of an incomplete frame, or NULL. */
    size_t rest_size;

    /* True if the other side is on this machine. Valid once the link is open. */
    bool is_local;
    /* The limit that the connection exceeds, or NULL. A refused link is closed as soon as it can be
     * told this. It does not count as connected, and the core never sees it. */
    const char *refusal;
    bool is_plaintext;    /* True if the other side's first byte was not TLS. */
    bool has_first_frame; /* True once a complete frame has arrived. */
    /* True after a malformed frame. Input is ignored until the core closes the link. */
    bool ignores_input;
    /* True if the core wants a KZ_EVENT_DRAINED when the send queue has become short again. */
    bool reports_drained;
    /* True from when the send queue exceeds its high-water mark until it falls to its low-water
     * mark. The node does not read from the connection during that time. */
    bool is_full;
    uint64_t opened_ms; /* The time at which TCP connected, or 0 before that. */
    /* The delay since then that does not count towards the timeout for the first frame. */
    uint64_t excused_ms;
    uint64_t state_ms;  /* The time at which the link entered LINK_CONNECTING or LINK_ENDING. */
    uint64_t active_ms; /* The time at which bytes were last sent or received. */
    /* For a link to a peer, the last time at which TCP had nothing to retransmit. An old value
     * means that the peer is unreachable. */
    uint64_t acknowledged_ms;
    /* The time since which a frame or TLS record has been incomplete, or 0 if none is. */
    uint64_t partial_ms;
    uint64_t full_ms; /* The time at which `is_full` was set. */

    /* For an accepted link, the key for the per-address limits. It is derived from the remote IPv4
     * address, or from the first 64 bits of the remote IPv6 address. */
    uint64_t origin;
};

/* An address at which a peer may be reachable. */
struct target {
    struct kz_address address;
    bool awaits_lookup;        /* True while the current attempt waits for the host name. */
    uint64_t lookup_ms;        /* The time at which it began to wait. */
    union kz_ip_address found; /* The address that the host name had for the last attempt. */
    /* True if the last lookup failed, so that the warning is not logged again. */
    bool has_lookup_failed;
};

/* A peer to which the node maintains an outgoing connection. */
struct dialed_peer {
    struct kz_sockets *sockets;
    uv_timer_t timer; /* The timer for the next connection attempt. */
    uint64_t id;      /* The peer's node id, or 0 if this slot is free. */
    /* The address from the ledger, followed by the address from --cluster if it differs. */
    struct target targets[2];
    unsigned target_count;
    /* The number of failed attempts. After each one, the next address is tried. */
    unsigned tries;
    struct link *link; /* The current connection, or NULL between attempts. */
    /* Called when the link is dropped, to schedule the next attempt. */
    void (*on_lost)(struct link *link);
    uint32_t wait_ms;
    /* The extra time for the next handshake. It grows while the peer's handshakes time out. */
    uint32_t excused_ms;
};

struct kz_sockets {
    struct kz_sockets_options options;
    struct kz_sockets_metrics metrics;
    struct link **slots;
    /* An array parallel to `slots`, used to count the clients from one IP address. Each element is
     * a key derived from the client's IP address, or 0 if the slot holds no client. */
    uint64_t *origins;
    uint32_t slot_count;
    uint32_t link_count;
    uint64_t serial; /* The serial number of the newest link. */
    /* The number of connected links of each kind that have not sent a complete frame yet. */
    uint32_t silent[KZ_SOCKET_KINDS];
    /* The connected links that were accepted on the peer port, newest first. */
    LIST_HEAD(links, link) accepted;
    /* The shared read buffer for encrypted input, of KZ_READ_SIZE bytes. */
    uint8_t *arrived;
    struct kz_tls_output encrypted; /* The shared buffer for encrypted output. */
    struct kz_tls_context *tls;
    struct kz_worker handshake_worker; /* The thread that computes TLS handshakes. */
    uint32_t handshake_jobs;           /* The number of its jobs, including cancelled ones. */
    uint32_t refused_count;            /* The number of links with a `refusal`. */
    uv_timer_t sweep;
    uint64_t swept_ms;
    uv_tcp_t listeners[2]; /* The listeners, indexed by KZ_SOCKET_CLIENT and KZ_SOCKET_PEER. */
    /* For each listener, true if an incoming connection is waiting because all `slots` are in use.
     * libuv delivers no further connection until that one is accepted. */
    bool is_accept_pending[2];
    struct dialed_peer peers[KZ_MEMBERS_MAX];
};

/* The number of slots in the connection table that are reserved for links to other nodes. It covers
 * incoming links, outgoing links, and old outgoing links that are still closing. */
#define PEER_SLOTS (KZ_PEER_CONNECTIONS_MAX + 4 * KZ_MEMBERS_MAX)

/* The functions below are grouped by source file. To avoid cycles, each file calls only functions
 * of the files listed before it. */

/* ---- remote_address.c ---- */
/* Returns a value that identifies LINK's remote IP address, for counting the connections from one
 * address. It is never 0. */
uint64_t kz_remote_address_of(const struct link *link);
/* Returns true if the other side is on this machine, which means that its address is a loopback
 * address or equals the local address of the connection. */
bool kz_remote_address_is_local(const struct link *link);
/* kz_remote_address_text() writes LINK's remote IP address and port to OUT as a string, and returns
 * OUT. The constant is the required size of OUT. */
#define KZ_REMOTE_ADDRESS_TEXT_SIZE 64
const char *kz_remote_address_text(const struct link *link,
                                   char out[static KZ_REMOTE_ADDRESS_TEXT_SIZE]);

/* ---- link.c ---- */
/* Creates a link in the state LINK_CONNECTING. Returns NULL if no slot is free. */
struct link *kz_link_create(struct kz_sockets *sockets, enum kz_socket_kind kind);
struct link *kz_link_find(struct kz_sockets *sockets, kz_link number);
/* Frees HANDSHAKE, which may be NULL. */
void kz_link_destroy_handshake(struct kz_handshake *handshake);
/* Removes a connected LINK from the connection counts and lists when either side closes it. If the
 * link was open, this also notifies the core with KZ_EVENT_CLOSED. */
void kz_link_unregister(struct link *link);
/* Closes LINK immediately, and discards its queued output. */
void kz_link_drop(struct link *link);
/* Returns a message that names the timeout that the connected LINK has exceeded at the time NOW, or
 * NULL if it has exceeded none. This function has no side effects. */
const char *kz_link_overdue(const struct link *link, uint64_t now);
/* Records that LINK's send queue is no longer full, so that the node may read from it again. The
 * pause in reading does not count towards the timeout for an incomplete frame. This function
 * performs no I/O. */
void kz_link_drained(struct link *link, uint64_t now);

/* ---- receive.c ---- */
void kz_link_read_start(struct link *link);
/* Decrypts SIZE received bytes, and adds an event to the inbox for each complete frame. */
void kz_link_receive(struct link *link, const uint8_t *bytes, size_t size);

/* ---- send.c ---- */
/* Encrypts BYTES, and sends them. */
void kz_link_send(struct link *link, const uint8_t *bytes, size_t size);
/* Sends BYTES without encrypting them. They are either the output of TLS, or a plaintext message
 * for a client that has not completed a handshake. */
void kz_link_send_raw(struct link *link, uint8_t *bytes, size_t size);
/* Closes LINK after its queued output has been sent. */
void kz_link_end(struct link *link);
/* Sends a GOODBYE message, which tells the other side why the connection is closed, with the text
 * MESSAGE. Before the end of the TLS handshake, only a side that has sent plaintext gets it. */
void kz_link_send_goodbye(struct link *link, const char *message);

/* ---- tls_handshakes.c ---- */
/* Adds the newly connected LINK to the connection counts, and starts its TLS handshake. */
void kz_tls_handshake_begin(struct link *link);
/* Processes the bytes that have arrived for the TLS handshake HANDSHAKE. Does nothing if the
 * handshake was cancelled. A failure is stored in HANDSHAKE->status and HANDSHAKE->error. */
void kz_tls_handshake_compute(struct kz_handshake *handshake, struct kz_tls_context *context);

/* Extends the timeouts for the first frame by the node's own delays since the last call, which is
 * due every KZ_SWEEP_MS. Drops late handshakes that the other side has abandoned. */
void kz_tls_handshakes_sweep(struct kz_sockets *sockets, uint64_t now);

/* ---- accept.c ---- */
void kz_accept_catch_up(struct kz_sockets *sockets);

/* ---- dial.c ---- */
void kz_dial_start(struct kz_sockets *sockets);

static inline bool kz_link_is_peer(const struct link *link)
{
    return link->kind != KZ_SOCKET_CLIENT;
}

#endif
