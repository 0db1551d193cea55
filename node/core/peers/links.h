/* SPDX-License-Identifier: Apache-2.0 */
/* The core's table of connections ("links") to clients and peers. Everything that a step sends on a
 * link is collected in that link's buffer. The host receives the buffers at the end of the step.
 *
 * Invariants:
 * 1. A link can be found by its number until either side closes it.
 * 2. A link's buffer holds complete frames, in the order in which they were written.
 */
#ifndef KZ_PEERS_LINKS_H
#define KZ_PEERS_LINKS_H

#include "node/core/core.h"
#include "statemachine/base/bytes.h"
#include "statemachine/containers/hash_index.h"

enum kz_link_kind {
    KZ_LINK_CLIENT,
    KZ_LINK_DIALED,   /* An outgoing connection to a peer, on which this node sends. */
    KZ_LINK_ACCEPTED, /* An incoming connection from a peer, on which this node receives. */
};

/* The state of a client's WATCH request. */
struct kz_watch {
    uint64_t next; /* The index of the next entry to send, or 0 if the link has no watch. */
    uint64_t tag;
    uint64_t load;  /* The ticket of the load in progress, or 0 if there is none. */
    bool caught_up; /* True if the client was notified that it has caught up. */
    uint32_t slot;  /* The index of this link in kz_links.watching. */
    /* True if the client already has the entry `next`, whose leaf hash is `last`. The hashes are
     * compared once this node has that entry. */
    bool has_next;
    uint8_t last[KZ_HASH_SIZE];
    /* True while a read is pending that finds out whether the entry `next` can still arrive (see
     * clients/read_requests.h). */
    bool is_asked;
    /* True if the entry `next` cannot arrive, because this node has every entry that any client
     * could have seen. */
    bool is_sure;
};

/* The authenticated client of a link, described by the actors that have its key (see
 * clients/authorization.h). */
struct kz_principal {
    /* The index of the last `actor` entry that this description reflects. */
    uint64_t as_of;
    /* The lowest number of an actor with this key, or 0 if there is none. */
    uint32_t actor;
    uint32_t actors; /* The number of actors with this key. */
    /* The lowest number of an operator with this key, or 0 if there is none. */
    uint32_t operator_number;
    /* The lowest number of an administrator of all territories with this key, or 0 if there is
     * none. */
    uint32_t administrator_number;
    uint8_t role;    /* The role of `actor`. */
    uint8_t rights;  /* The combined rights (enum kz_right) of all actors with this key. */
    bool has_actors; /* True if the ledger has any actors. */
};

struct kz_link_state {
    kz_link number;
    enum kz_link_kind kind;
    const uint8_t *key;             /* The remote side's public key. The host owns the memory. */
    bool is_local;                  /* True if the remote side is on this machine. */
    uint8_t key_hash[KZ_HASH_SIZE]; /* The hash of `key`, in the form that an `actor` entry uses. */
    struct kz_principal principal;
    struct kz_principal
        reported_principal; /* The principal that the last WELCOME reported to the client. */
    /* True if the remote side's hello was accepted or, on a dialed link, if this node's hello was
     * sent. */
    bool has_hello;
    /* On a client's link, the newest message version that the client supports. */
    uint32_t version;
    bool report_drained;
    /* The number of bytes sent to a client since the host last reported that its send queue had
     * drained. */
    size_t unread;
    /* On a peer's link, the peer's node id. It is 0 until the peer is identified. */
    uint64_t peer;
    /* The number of this client's commands and query lookups that wait for an answer. */
    uint32_t pending;
    uint32_t slot; /* The index of this link in kz_links.all. */
    /* The index of this link in kz_links.dirty plus 1, or 0 if it has nothing to send. */
    uint32_t dirty;
    /* The number of messages sent on a dialed link, or received on an accepted link. */
    uint64_t numbered;
    uint64_t hello_hash;  /* The hash of the last hello that was sent on a dialed link. */
    uint64_t report_hash; /* The hash of the last digest report that was sent on a dialed link. */
    struct kz_watch watch;
    uint8_t *bytes;
    size_t size;
    size_t capacity;
};

struct kz_links {
    struct kz_link_state **all; /* All links, without gaps and in no particular order. */
    uint32_t count;
    uint32_t capacity;
    struct kz_index slots; /* A hash index from link numbers to indexes in `all`. */
    /* The links that have data to send, in the order of their first writes. */
    struct kz_link_state **dirty;
    uint32_t dirty_count;
    uint32_t dirty_capacity;
    struct kz_outgoing *outgoing;
    uint32_t outgoing_count;
    uint32_t outgoing_capacity;
    kz_link *closes;
    uint32_t close_count;
    uint32_t close_capacity;
    struct kz_link_state **watching; /* The links that have a watch, without gaps. */
    uint32_t watchers;
    uint32_t turn; /* The index in `watching` of the link that the next step serves first. */
    uint32_t watching_capacity;
    uint32_t clients;
};

void kz_links_init(struct kz_links *links);
void kz_links_finish(struct kz_links *links);

struct kz_link_state *kz_links_add(struct kz_links *links, kz_link number, enum kz_link_kind kind);
/* Returns the link with NUMBER, or NULL if there is none. */
struct kz_link_state *kz_links_find(const struct kz_links *links, kz_link number);

/* Removes and frees LINK, and discards its unsent data. */
void kz_links_remove(struct kz_links *links, struct kz_link_state *link);

/* Starts a watch at the index NEXT, which must be positive. It replaces any earlier watch of
 * LINK. */
void kz_links_watch(struct kz_links *links, struct kz_link_state *link, uint64_t next,
                    uint64_t tag);

/* Asks the host to close LINK after it has sent the queued data, and removes and frees LINK. */
void kz_links_close(struct kz_links *links, struct kz_link_state *link);

/* Returns a writer with a capacity of SIZE_MAX bytes for the next frames on LINK. A link has only
 * one writer at a time. kz_links_written() adds the written bytes to the link's buffer. */
struct kz_writer kz_links_writer(struct kz_link_state *link, size_t size_max);
void kz_links_written(struct kz_links *links, struct kz_link_state *link,
                      const struct kz_writer *writer);

void kz_links_begin_step(struct kz_links *links);

/* Moves the links' buffers to `outgoing`, for the host. */
void kz_links_end_step(struct kz_links *links);

#endif
