/* SPDX-License-Identifier: Apache-2.0 */
/* The table of the other nodes (peers) and the links to them. Two nodes are connected by two links,
 * one for each direction. A node sends on the link that it opened, and receives on the newest link
 * that the peer opened.
 *
 * Invariant: the messages on each link are numbered consecutively from 1, in their `tag` field.
 */
#ifndef KZ_PEERS_PEERS_H
#define KZ_PEERS_PEERS_H

#include "client/common/protocol/membership_messages.h"
#include "log/state_digest_tracker.h"
#include "node/core/core.h"
#include "node/core/peers/peer_messages.h"
#include "node/core/peers/progress.h"
#include "node/core/peers/round_trip.h"

#define KZ_PEERS_MAX (2 * KZ_MEMBERS_MAX)

struct kz_link_state;

struct kz_peer {
    uint64_t id;
    struct kz_link_state *dialed; /* This node's outgoing link to the peer, or NULL. */
    /* The peer's newest incoming link with an accepted hello, or NULL. */
    struct kz_link_state *accepted;
    struct kz_peer_state state; /* The state that the peer reported in its last hello. */
    /* True if the peer's ledger is empty, and this node has yet to send it entry 1 of the
     * ledger. */
    bool needs_first_entry;
    /* True if the peer has accepted a hello from this node since this node started. */
    bool has_accepted_hello;
    /* True if the node at the peer's address presented a different key than the one that is
     * expected for this id. */
    bool has_other_key;
    /* True if the peer reports that this node's data directory was rolled back. */
    bool reports_rollback;
    /* The time until which the peer counts as too old, because its last hello was refused for that
     * reason. It is 0 after an accepted hello. */
    uint64_t too_old_until_ms;
    /* The addresses at which the peer listens for other nodes and for clients, as reported in its
     * hello. */
    struct kz_text peer;
    struct kz_text client;
    char addresses[2][KZ_ADDRESS_SIZE_MAX]; /* The storage that `peer` and `client` point into. */
    /* Before a linearizable read, a leader asks the peers to confirm that it still leads. This is
     * the sequence number of the last such request that the peer has acknowledged. */
    uint64_t confirmed;
    /* The time at which this node last asked the peer for its clock, or 0 if it has not asked on
     * the current link. */
    uint64_t clock_asked_ms;
    uint64_t alive_until_ms; /* The time at which its latest answer to such a request expires. */
    /* The round-trip times to the peer, measured with the periodic requests for its clock. */
    struct kz_round_trip round_trip;
    struct kz_progress progress; /* Only a leader tracks this. */
    /* The hashes of its ledger and state that the peer last reported on the current link, for use
     * in a checkpoint. `reported.at` is the ledger index that they describe, or 0 if there was no
     * report. */
    struct kz_digest_value reported;
    /* The peer's signature of the hashes in `reported`, or all zero if it has not signed them. */
    uint8_t signature[KZ_SIGNATURE_SIZE];
};

/* Returns the peer with the given ID, or NULL if there is none. */
struct kz_peer *kz_peers_find(struct kz_core *core, uint64_t id);
/* Returns the peer with the given ID, and adds it if it is new. Returns NULL if the table is
 * full. */
struct kz_peer *kz_peers_find_or_add(struct kz_core *core, uint64_t id);

/* Handles the newly established outgoing LINK to node ID. It closes LINK if the remote key is not
 * that node's. */
void kz_peers_on_dialed(struct kz_core *core, struct kz_link_state *link, uint64_t id);
void kz_peers_on_closed(struct kz_core *core, struct kz_link_state *link);

/* Sends a refusal with WHY and a formatted message on the incoming LINK, and closes LINK. Always
 * returns false, so that a check can return its value. */
bool kz_peers_refuse(struct kz_core *core, struct kz_link_state *link, enum kz_refusal why,
                     const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Tells the peer on the incoming LINK that it was removed from the cluster and how to rejoin, and
 * closes LINK. Always returns false, so that a failed check can return this result. */
bool kz_peers_refuse_removed(struct kz_core *core, struct kz_link_state *link);

/* Sends FRAME as the next message to node ID. Returns false if there is no link to that node. */
bool kz_peers_send(struct kz_core *core, uint64_t id, const uint8_t *frame, size_t size);
bool kz_peers_send_pair(struct kz_core *core, uint64_t id, enum kz_peer_frame type,
                        struct kz_peer_pair pair);

/* Returns the client address of node ID, or an empty string if it is unknown. The string is valid
 * during this step. */
struct kz_text kz_peers_client(struct kz_core *core, uint64_t id);
/* Returns the state that node ID has reported about itself, or NULL if it is not alive. */
const struct kz_peer_state *kz_peers_state(struct kz_core *core, uint64_t id);
/* Returns true while the write of the vote is stalled. Messages to peers would pile up behind it,
 * so they are dropped. */
bool kz_peers_are_muted(const struct kz_core *core);
/* Returns true if PEER, which may be NULL, was recently refused as too old. Messages to it are then
 * dropped. It would otherwise follow a leader that never responds, and blame its link or clock. */
bool kz_peers_is_too_old(const struct kz_core *core, const struct kz_peer *peer);
/* Returns true if the links to and from node ID are both open, or if ID is this node. A hung node
 * keeps its links, so use kz_peers_is_alive() before relying on a node. */
bool kz_peers_is_connected(struct kz_core *core, uint64_t id);
/* Returns true if node ID is connected and has answered within KZ_CLOCK_FRESH_MS, or if ID is this
 * node. Each peer is asked for its clock every second, so this also holds for a quiet ledger. */
bool kz_peers_is_alive(struct kz_core *core, uint64_t id);

#endif
