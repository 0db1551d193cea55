/* SPDX-License-Identifier: Apache-2.0 */
/* All connections. What a step sends on one is put into a buffer of that link. At the end of the
 * step the runner gets the buffers.
 *
 * Invariants:
 * 1. A link is found by its number until either side closes it.
 * 2. Frames are in a link's buffer whole, in the order in which they were written. */
#ifndef KZ_PEERS_LINKS_H
#define KZ_PEERS_LINKS_H

#include "node/core/core.h"
#include "statemachine/base/bytes.h"
#include "statemachine/containers/hash_index.h"

enum kz_link_kind {
    KZ_LINK_CLIENT,
    KZ_LINK_DIALED,   /* to a peer: we speak */
    KZ_LINK_ACCEPTED, /* from a peer: it speaks */
};

/* A client's WATCH. */
struct kz_watch {
    uint64_t next; /* the index to send next; 0: no watch */
    uint64_t tag;
    uint64_t load;  /* ticket of the load under way; 0: none */
    bool caught_up; /* and was told so */
    uint32_t place; /* in kz_links.watching */
    /* The client has entry `next`, whose leaf hash is `last`. It is compared once it is here. */
    bool has_next;
    uint8_t last[KZ_HASH_SIZE];
    bool is_asked; /* whether that entry is still to come: a read waits for it
                      (clients/read_requests.h) */
    bool is_sure;  /* it is not: all that was ever shown to anybody is here */
};

/* Who is at the other end of a client's link: the actors that have its key
 * (clients/authorization.h). */
struct kz_principal {
    uint64_t as_of;           /* the `actor` entry that this reflects */
    uint32_t actor;           /* the lowest number; 0: nobody */
    uint32_t actors;          /* how many */
    uint32_t operator_number; /* the lowest of an operator; 0: none */
    uint32_t chief_number;    /* that of an administrator of all territories; 0: none */
    uint8_t role;             /* of `actor` */
    uint8_t rights;           /* of all of them together */
    bool has_actors;          /* the ledger has any */
};

struct kz_link_state {
    kz_link number;
    enum kz_link_kind kind;
    const uint8_t *key;             /* the other side's public key; the runner's */
    bool is_local;                  /* the other side is on this machine */
    uint8_t key_hash[KZ_HASH_SIZE]; /* as an actor entry names it */
    struct kz_principal asker;
    struct kz_principal told; /* what its last WELCOME said of it */
    bool greeted;             /* its hello was accepted (DIALED: ours was sent) */
    uint32_t version;         /* of a client's link: the newest of the messages that it knows */
    bool tell_drained;
    size_t unread;        /* bytes for a client, since the runner last said that all had drained */
    uint64_t peer;        /* of a peer's link: its raft id, 0 before its hello */
    uint32_t pending;     /* commands, and things that queries ask for, that wait for an answer */
    uint32_t place;       /* in kz_links.all */
    uint32_t dirty;       /* place in kz_links.dirty + 1; 0: nothing to send */
    uint64_t numbered;    /* of a peer's link: messages said (DIALED) or heard (ACCEPTED) on it */
    uint64_t hello_hash;  /* of the hello last sent on a DIALED link */
    uint64_t report_hash; /* of the digest report last sent there */
    struct kz_watch watch;
    uint8_t *bytes;
    size_t size;
    size_t capacity;
};

struct kz_links {
    struct kz_link_state **all; /* dense, in no order that matters */
    uint32_t count;
    uint32_t capacity;
    struct kz_index places;       /* in `all`, by number */
    struct kz_link_state **dirty; /* those with something to send, in the order written */
    uint32_t dirty_count;
    uint32_t dirty_capacity;
    struct kz_outgoing *outgoing;
    uint32_t outgoing_count;
    uint32_t outgoing_capacity;
    kz_link *closes;
    uint32_t close_count;
    uint32_t close_capacity;
    struct kz_link_state **watching; /* those with a watch, dense */
    uint32_t watchers;
    uint32_t turn; /* the place in `watching` that is served first in the next step */
    uint32_t watching_capacity;
    uint32_t clients;
};

void kz_links_init(struct kz_links *links);
void kz_links_finish(struct kz_links *links);

struct kz_link_state *kz_links_add(struct kz_links *links, kz_link number, enum kz_link_kind kind);
/* Returns: NULL when there is none. */
struct kz_link_state *kz_links_find(const struct kz_links *links, kz_link number);

/* Forgets LINK and what it still had to send. */
void kz_links_remove(struct kz_links *links, struct kz_link_state *link);

/* Starts a watch at index NEXT > 0. An earlier watch of LINK ends. */
void kz_links_watch(struct kz_links *links, struct kz_link_state *link, uint64_t next,
                    uint64_t tag);

/* Orders that LINK is closed after what is queued for it, and forgets it. */
void kz_links_close(struct kz_links *links, struct kz_link_state *link);

/* Returns: a writer for the next frames of LINK, with room for SIZE_MAX bytes. A link has one
 * writer at a time; kz_links_written() takes what it wrote. */
struct kz_writer kz_links_writer(struct kz_link_state *link, size_t size_max);
void kz_links_written(struct kz_links *links, struct kz_link_state *link,
                      const struct kz_writer *writer);

void kz_links_begin_step(struct kz_links *links);

/* Moves the buffers into `outgoing`, for the runner. */
void kz_links_end_step(struct kz_links *links);

#endif
