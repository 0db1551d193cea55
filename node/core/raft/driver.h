/* SPDX-License-Identifier: Apache-2.0 */
/* The raft driver. It calls libraft's raft_step(), and turns its updates into orders for the core:
 * entries to write, messages to send, entries to load. Only the files of this folder include
 * <raft.h>. There is no I/O and no clock: time and randomness are arguments. Without memory the
 * process ends (memory.h).
 *
 * Invariants:
 * 1. Messages of a peer reach raft in the order received, and are checked first.
 * 2. kz_driver_committed() never falls, and is never above what is durable here.
 * 3. Term and vote are ordered before any message of the same step. Whoever runs the step makes
 *    them durable first.
 * 4. raft believes that entries are durable only after kz_driver_stored().
 * 5. InstallSnapshot is never sent, and a start does not walk the log. A follower is sent entries
 *    however far behind it is, from the tail cache or by loads. */
#ifndef KZ_RAFT_DRIVER_H
#define KZ_RAFT_DRIVER_H

#include "client/common/protocol/frame.h"
#include "log/batch.h"
#include "log/files/node_files.h"
#include "log/log.h"

#include <stdbool.h>
#include <stdint.h>

/* The frame types that kz_driver_receive() takes. */
#define KZ_RAFT_FRAME_FIRST 0x41
#define KZ_RAFT_FRAME_LAST  0x45

struct kz_driver;

enum kz_driver_role {
    KZ_FOLLOWER = 0,
    KZ_CANDIDATE = 1,
    KZ_LEADER = 2,
};

/* What a step orders. The driver calls these while it steps, in the order in which they have to be
 * carried out. The bytes are valid only during the call. */
struct kz_driver_sink {
    void *context;
    /* Make VOTE durable before any message of this step leaves. */
    void (*vote)(void *context, const struct kz_vote *vote);
    /* Drop the stored entries ≥ DROP_FROM (0: none), then append BATCH. Retain it until it is
     * durable, and say so by kz_driver_stored(). */
    void (*write)(void *context, uint64_t drop_from, struct kz_batch *batch);
    /* Send the frame of SIZE bytes to PEER. Without a link drop it: raft sends again. */
    void (*send)(void *context, uint64_t peer, const uint8_t *frame, size_t size);
    /* Read entries FIRST … (at most SIZE_MAX bytes) from the log, for kz_driver_loaded(). */
    void (*load)(void *context, uint64_t first, uint32_t count_max, size_t size_max);
};

struct kz_driver_options {
    uint64_t id;
    uint32_t election_timeout_ms; /* 300 by default; the least that kz_driver_election_ms() gives */
    uint32_t heartbeat_ms;        /* 50 */
    uint64_t seed;
    uint64_t cache_bytes; /* of the tail cache, 64 MiB by default */
    struct kz_driver_sink sink;
};

/* The log as it was found. MEMBERSHIP is the record of the last membership entry at or below
 * APPLIED, MEMBERSHIP_INDEX its index; NULL for a new node that has no entries. TAIL holds the
 * entries APPLIED + 1 … LAST_INDEX, as batches in order. */
struct kz_driver_start {
    struct kz_vote vote;
    uint64_t applied;
    int64_t applied_time; /* of the entry APPLIED, 0 when there is none */
    uint64_t last_index;
    const struct kz_term_run *runs; /* all of them */
    const uint8_t *membership;
    size_t membership_size;
    uint64_t membership_index;
    struct kz_batch *const *tail;
    uint32_t run_count;
    uint32_t tail_count;
};

struct kz_driver *kz_driver_create(const struct kz_driver_options *options);
void kz_driver_destroy(struct kz_driver *driver);

/* In all steps NOW is monotonic milliseconds, never before that of an earlier step. */

/* Starts raft on the log. Errors: KZ_CORRUPT when START does not fit together. */
enum kz_status kz_driver_start(struct kz_driver *driver, uint64_t now,
                               const struct kz_driver_start *start, struct kz_error *error);
void kz_driver_tick(struct kz_driver *driver, uint64_t now);

/* An election asks for votes twice, and then a majority has to answer the new leader. */
#define KZ_ELECTION_TRIPS 3

/* Tells how long a message and its answer take: with the leader that this node follows, and until a
 * majority has answered. 0: it is not known. To be told before each tick. */
void kz_driver_set_trips(struct kz_driver *driver, uint32_t leader_ms, uint32_t majority_ms);

/* Returns: the time T that this node gives its leader, an election, or as a leader the majority. It
 * stands for election after a random time between T and 2T. */
uint32_t kz_driver_election_ms(const struct kz_driver *driver);

/* How far an entry's time may be past that of the entry before it. A longer step needs clocks that
 * are past it too. */
#define KZ_STEP_MS_MAX INT64_C(86400000)

/* How far a peer's term may be ahead of this node's. So many elections take a month. Without a
 * bound one message could make the term the last one that there is, for every node and for ever. */
#define KZ_TERMS_AHEAD_MAX (UINT64_C(1) << 24)

/* What an entry may carry before a majority is known to have it. */
struct kz_entry_limits {
    int64_t time_max;   /* of an entry that steps further than KZ_STEP_MS_MAX */
    uint32_t rules_max; /* of a `version` entry */
};

/* One raft message from PEER. Errors:
 *   KZ_MALFORMED, KZ_NEWER   the message is ignored, the link should be closed
 *   KZ_MISMATCH              the same: PEER leads, and sent an entry that breaks LIMITS, is earlier
 *                            than the entry before it, or differs from a committed one here. For
 *                            ten election timeouts it can not lead this node, so that the nodes
 *                            elect another. New entries that are committed already are not held to
 *                            LIMITS: refusing them would stop only this node.
 *   KZ_CORRUPT               the node has to halt: a committed entry here differs from those of two
 *                            peers */
enum kz_status kz_driver_receive(struct kz_driver *driver, uint64_t now, uint64_t peer,
                                 const struct kz_frame *frame, const struct kz_entry_limits *limits,
                                 struct kz_error *error);

/* Proposes BATCH. Its first index is kz_driver_last_index() + 1, and its terms are
 * kz_driver_term(). A membership is the only entry of its batch, comes from an established leader,
 * and follows the present one as clients/membership_checks.h says. Returns: false when nothing was
 * appended: this node does not lead, hands over, or has a change in progress. */
bool kz_driver_submit(struct kz_driver *driver, uint64_t now, struct kz_batch *batch);

/* BATCH, which sink.write was given, is durable, and so is all that was given before it. */
void kz_driver_stored(struct kz_driver *driver, uint64_t now, const struct kz_batch *batch);

/* BATCH answers the load of entry FIRST; the caller keeps its reference. NULL: the load failed, and
 * is ordered again later. */
void kz_driver_loaded(struct kz_driver *driver, uint64_t now, uint64_t first,
                      struct kz_batch *batch);

/* Hands the leadership over to the voter SUCCESSOR, 0: nobody. It is given up after one election
 * timeout. Returns: false when this node does not lead, or hands over already. */
bool kz_driver_transfer(struct kz_driver *driver, uint64_t now, uint64_t successor);

/* Returns: the voter to which this leader hands over now, 0: none. */
uint64_t kz_driver_successor(const struct kz_driver *driver);

enum kz_driver_role kz_driver_role(const struct kz_driver *driver);
uint64_t kz_driver_term(const struct kz_driver *driver);
uint64_t kz_driver_leader(const struct kz_driver *driver); /* raft id, 0: none known */
uint64_t kz_driver_last_index(const struct kz_driver *driver);
int64_t kz_driver_last_time(const struct kz_driver *driver); /* that the last entry carries */
uint64_t kz_driver_stored_index(const struct kz_driver *driver);

/* Returns: the term of entry INDEX, 0 when there is no such entry. O(later terms). */
uint64_t kz_driver_term_at(const struct kz_driver *driver, uint64_t index);

/* min(highest commit index seen, stored index). */
uint64_t kz_driver_committed(const struct kz_driver *driver);

/* The highest commit index seen, stored here or not. A linearizable read has to reflect it: a
 * follower may have shown entries that this leader's own disk does not hold yet. */
uint64_t kz_driver_commit_index(const struct kz_driver *driver);

/* The commit index that the last leader told this node last. It may lack these entries. */
uint64_t kz_driver_told_commit(const struct kz_driver *driver);

/* Whether this node leads and an entry of its own term is committed. */
bool kz_driver_established(const struct kz_driver *driver);

/* When kz_driver_tick() is due, monotonic milliseconds. */
uint64_t kz_driver_deadline(const struct kz_driver *driver);

/* The last appended membership; valid until the next step. */
const struct kz_membership_fields *kz_driver_membership(const struct kz_driver *driver);

/* Its index, 0 when there is none. */
uint64_t kz_driver_membership_index(const struct kz_driver *driver);

/* Returns: whether the standby PEER may become a voter (leader only). It has the membership that
 * made it a standby, and all entries but those that can be on their way to it. */
bool kz_driver_has_caught_up(const struct kz_driver *driver, uint64_t peer);

/* Returns: the index up to which PEER's log is known to match (leader only), else 0. */
uint64_t kz_driver_match(const struct kz_driver *driver, uint64_t peer);

/* Returns: the cached batch that holds INDEX (retain it to keep it), NULL when it is not cached.
 * Entries above the index of kz_driver_applied() are always cached. */
struct kz_batch *kz_driver_cached(const struct kz_driver *driver, uint64_t index);

/* Entries up to INDEX were applied: the cache may drop them when it is too large. */
void kz_driver_applied(struct kz_driver *driver, uint64_t index);

#endif
