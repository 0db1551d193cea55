/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that wait for an answer.
 *
 *   submission ── one SUBMIT frame: a slot for the answer of each of its commands
 *       ^
 *   ring of waiters, in order of ledger index
 *      ^
 *      └── index of the request ids in flight
 *
 *   deferred, in order of their coming: commands that are judged again once a majority has
 *   confirmed that this node leads, and what was in flight is applied
 *
 * Invariants:
 * 1. Waiters are in order of index; every request id in the index belongs to one waiter.
 * 2. A submission is answered once, when each of its slots has its answer.
 * 3. Waiters and deferred commands together are at most `capacity`.
 * 4. `changing` counts the waiters that change an actor, by its number modulo the counters. */
#ifndef KZ_CLIENTS_INFLIGHT_H
#define KZ_CLIENTS_INFLIGHT_H

#include "client/common/protocol/messages.h"
#include "node/core/core.h"
#include "statemachine/containers/hash_index.h"

struct kz_submission {
    kz_link link;
    uint64_t tag;
    uint16_t count;
    uint16_t waiting; /* slots without an answer */
    struct kz_answer answers[];
};

/* A command of a SUBMIT. */
struct kz_submitted {
    struct kz_command command;
    struct kz_submission *submission;
    uint16_t slot;
    enum kz_check checked; /* of its signature; KZ_CHECK_END: not yet */
};

/* A command that was appended as entry `index`, in `term`. */
struct kz_waiter {
    uint64_t index;
    uint64_t term;
    struct kz_submission *submission;
    uint16_t slot;
    uint32_t changed_actor;      /* by an `actor` entry; 0: none */
    uint8_t request[KZ_ID_SIZE]; /* all zero: none */
};

/* A command that is refused as the state is now: an independent one by the rules, or any because of
 * who asks; or one whose actor is being changed; or one whose request id is in flight already. */
struct kz_deferred {
    struct kz_deferred *next;
    struct kz_submitted submitted;
    uint64_t round;  /* read_requests.h: that confirms it */
    uint64_t index;  /* to be applied before it is answered */
    bool repeats;    /* a command in flight, which may come to be applied */
    uint8_t bytes[]; /* the command's code and record */
};

#define KZ_CHANGING_COUNTERS 256

struct kz_inflight {
    struct kz_waiter *ring; /* of `capacity` places */
    uint32_t front;
    uint32_t waiters;
    uint32_t deferred;
    uint32_t capacity;
    uint32_t actors; /* waiters that change one */
    uint32_t changing[KZ_CHANGING_COUNTERS];
    struct kz_index places; /* in the ring, by request id */
    uint64_t seed;
    struct kz_deferred *first_deferred;
    struct kz_deferred *last_deferred;
};

/* Room for CAPACITY commands in flight. */
void kz_inflight_init(struct kz_inflight *inflight, uint32_t capacity, uint64_t seed);
void kz_inflight_finish(struct kz_inflight *inflight);

/* Returns: a submission whose COUNT slots wait. */
struct kz_submission *kz_submission_create(kz_link link, uint64_t tag, uint16_t count);

uint32_t kz_inflight_count(const struct kz_inflight *inflight);

bool kz_inflight_has(const struct kz_inflight *inflight, const uint8_t request[static KZ_ID_SIZE]);

/* Returns: whether an `actor` entry in flight may be about ACTOR. Rarely it is about another one.
 */
bool kz_inflight_changes(const struct kz_inflight *inflight, uint32_t actor);

/* Adds a waiter behind the last; its request id, if any, is not in flight. */
void kz_inflight_add(struct kz_inflight *inflight, const struct kz_waiter *waiter);

/* Returns: the first waiter, NULL when nobody waits; valid until the next call. */
const struct kz_waiter *kz_inflight_front(const struct kz_inflight *inflight);
const struct kz_waiter *kz_inflight_back(const struct kz_inflight *inflight);

/* Take the first or the last waiter out. Return: it. */
struct kz_waiter kz_inflight_pop_front(struct kz_inflight *inflight);
struct kz_waiter kz_inflight_pop_back(struct kz_inflight *inflight);

/* Adds DEFERRED, which it owns from now on, behind the last. */
void kz_inflight_defer(struct kz_inflight *inflight, struct kz_deferred *deferred);

/* Takes the first deferred command, of which there is one, out. The caller answers and frees it. */
struct kz_deferred *kz_inflight_pop_deferred(struct kz_inflight *inflight);

#endif
