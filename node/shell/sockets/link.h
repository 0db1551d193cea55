/* SPDX-License-Identifier: Apache-2.0 */
/* What the files of this folder share: a link, the table of all links, and the steps of a link's
 * life. Others include sockets.h.
 *
 *   CONNECTING ─stands─▶ GREETING ─▶ OPEN ─end─▶ ENDING ─other side's end, or linger─▶ (closed)
 *     └────────────────────┴───────────┴───────────┴───────drop───────────────────────────▲ */
#ifndef KZ_SOCKETS_LINK_H
#define KZ_SOCKETS_LINK_H

#include "client/common/crypto/tls.h"
#include "node/core/limits.h"
#include "node/shell/base/worker.h"
#include "node/shell/sockets/sockets.h"

#include <sys/queue.h>

#define KZ_HANDSHAKE_READ_SIZE 4096 /* one side's part is less than half of it */

/* The handshake of one connection, which is computed on a thread of its own. It belongs to the link
 * while it waits for bytes, and to the worker while it is computed. */
struct kz_handshake {
    struct kz_job job;
    kz_link link;
    enum kz_tls_side side;
    struct kz_tls *tls; /* NULL: not begun */
    uint8_t arrived[KZ_HANDSHAKE_READ_SIZE];
    struct kz_tls_input input; /* in `arrived`; what follows the handshake is left there */
    struct kz_tls_output output;
    enum kz_status status;
    struct kz_error error;
    atomic_bool is_given_up; /* its link is gone: nothing is worth computing */
};

enum link_state {
    LINK_CONNECTING, /* dialed, does not stand yet */
    LINK_GREETING,   /* it stands: TLS's handshake is under way, and the core knows nothing of it */
    LINK_OPEN,
    LINK_ENDING, /* our last bytes are on their way; what comes in is dropped */
    LINK_CLOSED, /* until libuv has let go of the handle */
};

struct link {
    uv_tcp_t tcp;
    union {
        uv_connect_t connect;
        uv_shutdown_t shutdown;
    } request;
    struct kz_sockets *sockets;
    kz_link number; /* twice a serial number, and one more for a peer's */
    uint32_t slot;  /* the serial number modulo the count of slots */
    enum kz_socket_kind kind;
    enum link_state state;
    struct dialed_peer *dialed; /* DIALED: whose link this is, NULL once given up */
    LIST_ENTRY(link) accepted;  /* PEER: in the list of that name */

    struct kz_handshake *handshake; /* GREETING: it waits for bytes, or … */
    struct kz_handshake *computed;  /* … it is on its way to the greeter's thread and back */
    struct kz_tls *tls;             /* from the end of its handshake on */
    struct kz_tls_output own_words; /* of TLS itself: they go out before the next bytes */

    uint8_t *rest; /* an unfinished frame, or NULL */
    size_t rest_size;

    bool is_local;       /* from when it is open: the other side is on this machine */
    bool has_spoken;     /* a whole frame came */
    bool is_deaf;        /* a bad frame came: the core is about to close it */
    bool tells_drained;  /* the core waits for DRAINED */
    bool is_full;        /* over HIGH and not yet below LOW: nothing is read */
    uint64_t opened_ms;  /* when it stood, 0: not yet */
    uint64_t state_ms;   /* since when it is CONNECTING, or ENDING */
    uint64_t active_ms;  /* when bytes last went either way */
    uint64_t heard_ms;   /* when a peer's system had last acknowledged all in time */
    uint64_t partial_ms; /* since when a frame or a record is unfinished, 0: none is */
    uint64_t full_ms;    /* since when it is full */

    uint64_t origin; /* accepted ones: the IPv4 address, or the first half of the IPv6 address */
};

/* Where a peer may be. */
struct place {
    struct kz_address address;
    struct lookup *lookup;         /* of its host name, perhaps since an earlier try; NULL: none */
    uint64_t looked_ms;            /* when that began */
    struct sockaddr_storage found; /* what the last one gave; AF_UNSPEC: nothing yet */
    bool is_unknown;               /* the journal says that nothing was found */
};

/* A peer to keep a connection to. */
struct dialed_peer {
    struct kz_sockets *sockets;
    uv_timer_t timer;       /* until the next try */
    uint64_t id;            /* 0: this place is free */
    struct place places[2]; /* by the ledger; by --cluster, if that says otherwise */
    unsigned place_count;
    unsigned tries;    /* that reached nobody: after each, the next place has its turn */
    struct link *link; /* NULL: between two tries */
    void (*on_lost)(struct link *link); /* it was dropped: dials again */
    uint32_t wait_ms;
};

struct kz_sockets {
    struct kz_sockets_options options;
    struct kz_sockets_figures figures;
    struct link **slots;
    uint64_t *origins; /* by slot too, of clients; else 0 */
    uint32_t slot_count;
    uint32_t link_count;
    uint64_t serial;                  /* of the newest link */
    uint32_t silent[KZ_SOCKET_KINDS]; /* links that stand, on which no whole frame came yet */
    LIST_HEAD(links, link) accepted;  /* peers that stand, the newest first */
    uint8_t *arrived;                 /* KZ_READ_SIZE bytes, as they came */
    struct kz_tls_output sealed;      /* what is being sent */
    struct kz_tls_context *tls;
    struct kz_worker greeter; /* computes handshakes */
    uv_timer_t sweep;
    uv_tcp_t listeners[2]; /* KZ_SOCKET_CLIENT, KZ_SOCKET_PEER */
    bool is_behind[2];     /* a connection waits for a place; until then libuv accepts no other */
    struct dialed_peer peers[KZ_MEMBERS_MAX];
};

/* Places for the links of peers: accepted, dialed, and dialed ones that still close. */
#define PEER_PLACES (KZ_PEER_CONNECTIONS_MAX + 4 * KZ_MEMBERS_MAX)

/* Each of these files calls only those above it. */

/* address_limits.c */
/* Returns: where LINK comes from, as `origin` has it; never 0. */
uint64_t kz_remote_address_of(const struct link *link);
/* Returns: whether the other side is on this machine: its address is the one it connected to. */
bool kz_remote_address_is_local(const struct link *link);
/* Writes the other side's address. Returns: OUT. */
#define KZ_ORIGIN_TEXT_SIZE 64
const char *kz_remote_address_text(const struct link *link, char out[static KZ_ORIGIN_TEXT_SIZE]);

/* link.c */
struct link *kz_link_create(struct kz_sockets *sockets,
                            enum kz_socket_kind kind); /* NULL: no room */
struct link *kz_link_find(struct kz_sockets *sockets, kz_link number);
void kz_link_destroy_handshake(struct kz_handshake *handshake); /* NULL is fine */
/* LINK, which stands, is closed by either side: tells the core if it knows of it. */
void kz_link_leave(struct link *link);
/* Closes LINK at once; what is queued for it is lost. */
void kz_link_drop(struct link *link);
/* Returns: why LINK, which stands, has lost its place at the time NOW, NULL when it has not. Pure.
 */
const char *kz_link_overdue(const struct link *link, uint64_t now);
/* LINK, which was full, is read from again: the time in between does not count for its messages.
 * Pure. */
void kz_link_drained(struct link *link, uint64_t now);

/* receive.c */
void kz_link_read_start(struct link *link);
/* Takes SIZE bytes as they came. */
void kz_link_take(struct link *link, const uint8_t *bytes, size_t size);

/* send.c */
/* Encrypts BYTES, and sends them. */
void kz_link_send(struct link *link, const uint8_t *bytes, size_t size);
/* Sends BYTES as they are: what TLS made of them, or a sentence to who speaks no TLS. */
void kz_link_send_raw(struct link *link, uint8_t *bytes, size_t size);
/* Closes LINK after what is queued for it. */
void kz_link_end(struct link *link);
/* Says GOODBYE with SENTENCE, in plaintext before LINK's handshake is done. */
void kz_link_say(struct link *link, const char *sentence);

/* tls_handshakes.c */
/* LINK stands, and counts from now on: begins its handshake. */
void kz_tls_handshake_begin(struct link *link);
/* Goes on by what has arrived, unless it is given up. `status` and `error` say what is wrong. */
void kz_tls_handshake_compute(struct kz_handshake *handshake, struct kz_tls_context *context);

/* accept.c */
void kz_accept_catch_up(struct kz_sockets *sockets);

/* dial.c */
void kz_dial_start(struct kz_sockets *sockets);

static inline bool kz_link_is_peer(const struct link *link)
{
    return link->kind != KZ_SOCKET_CLIENT;
}

#endif
