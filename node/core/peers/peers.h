/* SPDX-License-Identifier: Apache-2.0 */
/* The other nodes, and the links to them. Each node speaks on the link that it dialed, and hears on
 * the newest one that it accepted.
 *
 * Invariant: messages of a link are numbered from 1 in their tags. */
#ifndef KZ_PEERS_PEERS_H
#define KZ_PEERS_PEERS_H

#include "client/common/protocol/membership_messages.h"
#include "log/digests.h"
#include "node/core/core.h"
#include "node/core/peers/peer_messages.h"
#include "node/core/peers/round_trip.h"

#define KZ_PEERS_MAX (2 * KZ_MEMBERS_MAX)

struct kz_link_state;

struct kz_peer {
    uint64_t id;
    struct kz_link_state *dialed;   /* our link to it, or NULL */
    struct kz_link_state *accepted; /* its newest link to us with a good hello, or NULL */
    struct kz_peer_state state;     /* as its last hello said */
    bool first_due;                 /* it is empty: our first entry has to be sent */
    bool has_answered;              /* it took our hello since this process began */
    bool has_other_key;             /* who answers at its address has not the member's key */
    bool calls_us_older;            /* it says that our directory is an older copy of itself */
    struct kz_text peer;            /* its addresses, as it says itself, … */
    struct kz_text client;
    char addresses[2][KZ_ADDRESS_SIZE_MAX]; /* … which stand here */
    uint64_t confirmed;                     /* the last round of reads that it confirmed */
    uint64_t clock_asked_ms;                /* 0: not yet on this link */
    struct kz_round_trip distance;          /* by the answers */
    struct kz_digest_value reported;        /* its last digest report on this link; at 0: none */
    uint8_t signature[KZ_SIGNATURE_SIZE];   /* in that report, all zero: none */
};

/* Returns: the peer with that id, or NULL. */
struct kz_peer *kz_peers_find(struct kz_core *core, uint64_t id);
/* Returns: the same, added when it is new; NULL when there is no room. */
struct kz_peer *kz_peers_meet(struct kz_core *core, uint64_t id);

/* LINK to the node ID, which this node dialed, stands. */
void kz_peers_on_dialed(struct kz_core *core, struct kz_link_state *link, uint64_t id);
void kz_peers_on_closed(struct kz_core *core, struct kz_link_state *link);

/* Says why on the accepted LINK, and closes it. Returns: false, so that a check can end with it. */
bool kz_peers_refuse(struct kz_core *core, struct kz_link_state *link, enum kz_refusal why,
                     const char *format, ...) __attribute__((format(printf, 4, 5)));
/* The same, since the peer was removed from the cluster. */
bool kz_peers_refuse_removed(struct kz_core *core, struct kz_link_state *link);

/* Sends FRAME as the next message to node ID. Returns: false when there is no link to it. */
bool kz_peers_send(struct kz_core *core, uint64_t id, const uint8_t *frame, size_t size);
bool kz_peers_send_pair(struct kz_core *core, uint64_t id, enum kz_peer_frame type,
                        struct kz_peer_pair pair);

/* Returns: the client address of node ID, empty when it is not known; valid in this step. */
struct kz_text kz_peers_client(struct kz_core *core, uint64_t id);
/* Returns: whether there are links to and from node ID. */
bool kz_peers_is_connected(struct kz_core *core, uint64_t id);

#endif
