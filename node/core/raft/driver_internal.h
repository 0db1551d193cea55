/* SPDX-License-Identifier: Apache-2.0 */
/* The driver's insides, which only its own files share:
 *
 *   driver.c           the public calls and getters
 *   driver_start.c     a new driver; START: the log as it was found becomes libraft's
 *   driver_receive.c   frames of peers, checked against the state, become RECEIVE
 *   driver_step.c      raft_step() and everything that has to follow it
 *   driver_append_entries.c      messages become frames, with entries from the cache or by loads
 *   driver_terms.c     the terms of the log, and libraft's record of them */
#ifndef KZ_RAFT_DRIVER_INTERNAL_H
#define KZ_RAFT_DRIVER_INTERNAL_H

#include "node/core/raft/driver.h"
#include "node/core/raft/membership.h"
#include "node/core/raft/tail_cache.h"
#include "statemachine/base/assert.h"

#include <raft.h>

/* libraft sends so many entries to a follower before it waits for an answer. With its default, 32,
 * replication is twenty times slower. */
#define KZ_INFLIGHT_ENTRIES_MAX 65536

/* The stream of entries to one follower. libraft says which entries it counts as sent. The feed
 * sends them in order: those in memory at once, the others when they are loaded.
 *
 *   start            next               end
 *     | already sent   | to be sent       | libraft has not asked for these */
struct kz_feed {
    uint64_t peer; /* 0: unused */
    uint64_t start;
    uint64_t next;
    uint64_t end;
    uint64_t loading; /* first index of the load under way, 0: none */
    uint64_t heard;   /* when the peer last spoke */
    bool broken;      /* what was sent may be lost: start again where libraft says */
};

struct kz_driver {
    struct raft raft;
    struct kz_driver_sink sink;
    uint64_t now;                 /* of the latest step */
    uint64_t ticked;              /* when libraft's timeout was raised last */
    uint32_t election_timeout_ms; /* the least; libraft has the present one */
    uint64_t commit;              /* the highest commit index seen */
    uint64_t told_commit;         /* the commit index of the leader, as it said last */
    uint64_t led_term;            /* the term that this node leads, 0: it does not lead */
    uint64_t own_first;           /* first entry of led_term, 0: none yet */
    uint64_t refused;       /* a peer that sent an entry which no leader may append, 0: none; … */
    uint64_t refused_until; /* … until then it can not lead this node */
    uint64_t contradicted_by; /* the last peer that led with another committed entry, 0: none */
    struct kz_tail_cache cache;
    struct kz_memberships memberships;
    struct kz_feed feeds[KZ_MEMBERS_MAX];
    uint8_t *frame;             /* KZ_PEER_FRAME_SIZE_MAX bytes for the frame that is being made */
    struct raft_entry *entries; /* room for ENTRIES_MAX, for submits and received appends */
    uint32_t entries_max;
    struct raft_message handover; /* a TIMEOUT_NOW that waits for its successor; to 0: none */
};

/* Takes NOW as the time of the step that begins. */
static inline void kz_driver_advance(struct kz_driver *driver, uint64_t now)
{
    KZ_ASSERT(now >= driver->now);
    driver->now = now;
}

/* driver_step.c */

/* Makes one raft_step() with EVENT, and carries out what follows. EVENT gets its time here, and the
 * entries of BATCH (NULL: none), of which only the first may be a membership. Returns: 0, or why
 * libraft refuses a SUBMIT or a TRANSFER. */
int kz_driver_step(struct kz_driver *driver, struct raft_event *event, struct kz_batch *batch);

/* Forgets the leader that this node follows. */
void kz_driver_forget_leader(struct kz_driver *driver);

/* Carries out UPDATE, which START gave, and what follows. */
void kz_driver_settle_start(struct kz_driver *driver, const struct raft_update *update);

/* Returns: entry I of BATCH for libraft, which sees TOKEN as its memory. A membership has a
 * payload, to be freed with raft_free(). All else, a barrier too, is a command to libraft. */
struct raft_entry kz_driver_entry(const struct kz_batch *batch, uint32_t i, void *token);

/* Raises the term before this node, the lone voter, elects itself. libraft does not do it. */
void kz_driver_raise_own_term(struct kz_driver *driver);

/* driver_append_entries.c */

/* Sends MESSAGE. The entries of an append, ENTRIES_SIZE bytes, are in driver->frame already. */
void kz_feed_send(struct kz_driver *driver, const struct raft_message *message,
                  size_t entries_size);

/* Forgets all streams: a new leadership begins. */
void kz_feeds_reset(struct kz_driver *driver);

/* Returns: the stream to PEER; NULL when it is no member. */
struct kz_feed *kz_feed_of(struct kz_driver *driver, uint64_t peer);

/* Sends the append that libraft asks for. */
void kz_feed_append(struct kz_driver *driver, const struct raft_message *message);

/* driver_terms.c */

/* Returns: the first entry of the run of equal terms that entry INDEX is in; 0 when there is
 * no such entry. */
uint64_t kz_trail_run_start(const struct raft *raft, uint64_t index);

/* Tells libraft the terms of all entries up to LAST_INDEX, so that it never asks for a snapshot.
 * Called once, right after START. */
void kz_trail_extend(struct raft *raft, const struct kz_term_run *runs, uint32_t run_count,
                     uint64_t last_index);

#endif
