/* SPDX-License-Identifier: Apache-2.0 */
/* Peers that a test plays itself, in order to see how node 1 of a simulated cluster treats them. */
#ifndef KZ_TEST_VISITORS_H
#define KZ_TEST_VISITORS_H

#include "node/core/state.h"
#include "tests/node/core/changing.h"

#define ADMITTED 0 /* A verdict is either this or an enum kz_refusal. */

/* What a peer presents: the key of its TLS connection, and its hello. */
struct visitor {
    uint8_t key[KZ_PUBLIC_KEY_SIZE];
    struct kz_peer_hello hello;
};

/* The test's end of its only connection with node 1. */
extern struct wire {
    struct kz_sim_client end;
    uint8_t key[KZ_PUBLIC_KEY_SIZE];
    uint64_t sequence; /* The number of the last message that the test sent. */
} wire;

struct kz_core *core(void); /* Returns the core of node 1. */
int finish(void **state);

/* Replaces the connection. TYPE says which side has dialed. */
void open_wire(enum kz_event_type type, const struct visitor *visitor);
/* These three return ADMITTED if the connection stays open, and otherwise the refusal. */
int await_verdict(uint64_t limit_ms);
int send_frame(const struct kz_writer *writer);
int send_hello(const struct kz_peer_hello *hello);
/* Connects VISITOR and sends its hello. Also checks that only an admitted visitor is pinned. */
int verdict_on(struct visitor visitor);

/* These three return node ID with a ledger, without one, or with a newer membership than node 1. */
struct visitor genuine(uint64_t id);
struct visitor empty(uint64_t id);
struct visitor ahead(uint64_t id);
/* Returns node REPORTER with a newer membership, which has node ID with or without its key. */
struct visitor vouching(uint64_t reporter, uint64_t id, bool names_key);
struct visitor with_other_key(struct visitor visitor);

/* Makes it appear that node 1 has never met node ID. */
void unpin(struct kz_identity *identity, uint64_t id);

#endif
