/* SPDX-License-Identifier: Apache-2.0 */
/* The internal declarations of the Raft driver, which only these files share:
 *
 *   driver.c                 the public entry points and getters
 *   driver_start.c           creates a driver and passes the existing log to libraft
 *   driver_receive.c         validates the peers' messages and passes them to libraft
 *   driver_step.c            calls raft_step() and processes its update
 *   driver_append_entries.c  sends AppendEntries, with entries from the cache or the disk
 *   entry_term_history.c           accesses libraft's record of the log's terms
 */
#ifndef KZ_RAFT_DRIVER_INTERNAL_H
#define KZ_RAFT_DRIVER_INTERNAL_H

#include "node/core/raft/driver.h"
#include "node/core/raft/membership_history.h"
#include "node/core/raft/tail_cache.h"
#include "statemachine/base/assert.h"

#include <raft.h>

/* The number of entries that libraft sends to a follower before it waits for a response. With
 * libraft's default of 32, replication is twenty times slower. */
#define KZ_INFLIGHT_ENTRIES_MAX 65536

/* The stream of entries to one follower. libraft only gives the range of indexes to send, and this
 * "feed" sends the entries in order. Cached entries are sent at once, and the others after they are
 * read from the disk.
 *
 *   start            next               end
 *     | already sent   | to be sent       | not yet requested by libraft
 */
struct kz_feed {
    uint64_t peer; /* The follower's id, or 0 if this feed is unused. */
    uint64_t start;
    uint64_t next;
    uint64_t end;
    uint64_t loading;     /* The first index of the disk read in progress, or 0 if there is none. */
    uint64_t received_ms; /* The time of the last message from the follower. */
    /* True if sent entries may have been lost. The stream then restarts at the next range of
     * entries that libraft asks to send. */
    bool broken;
};

struct kz_driver {
    struct raft raft;
    struct kz_driver_sink sink;
    uint64_t now;                 /* The time of the latest step. */
    uint64_t ticked;              /* The time of the last RAFT_TIMEOUT event. */
    uint32_t election_timeout_ms; /* The minimum election timeout. libraft holds the current one. */
    uint64_t commit;              /* The highest commit index seen. */
    uint64_t leader_commit;       /* The commit index in the latest message from a leader. */
    /* The term in which this node is the leader, or 0 if it is not the leader. */
    uint64_t led_term;
    /* The index of the first entry of `led_term`, or 0 if there is none yet. */
    uint64_t own_first;
    uint64_t refused; /* The id of a leader that sent an invalid entry, or 0 if none did. */
    /* The time until which this node rejects the node `refused` as a leader. */
    uint64_t refused_until;
    /* The id of the last leader whose log conflicted with an entry that is committed here, or 0. */
    uint64_t contradicted_by;
    struct kz_tail_cache cache;
    struct kz_memberships memberships;
    struct kz_feed feeds[KZ_MEMBERS_MAX];
    /* A buffer of KZ_PEER_FRAME_SIZE_MAX bytes for the frame that is being built. */
    uint8_t *frame;
    /* An array of `entries_max` elements, in which submitted and received entries are passed to
     * libraft. */
    struct raft_entry *entries;
    uint32_t entries_max;
    /* A TimeoutNow message that is held back until the successor has all entries. Its `server_id`
     * is 0 if there is none. */
    struct raft_message handover;
};

/* Sets NOW as the time of the step that is beginning. */
static inline void kz_driver_advance(struct kz_driver *driver, uint64_t now)
{
    KZ_ASSERT(now >= driver->now);
    driver->now = now;
}

/* ---- driver_step.c ---- */

/* Calls raft_step() with EVENT and processes the update. This function sets the event's time and
 * attaches the entries of BATCH, which may be NULL. Only the first entry may be a membership.
 * Returns 0, or libraft's error code if it rejects a RAFT_SUBMIT or RAFT_TRANSFER. */
int kz_driver_step(struct kz_driver *driver, struct raft_event *event, struct kz_batch *batch);

/* Makes this follower forget its current leader. */
void kz_driver_forget_leader(struct kz_driver *driver);

/* Processes UPDATE, the result of RAFT_START. It then appends a barrier if this node already leads,
 * and reports the committed memberships to libraft. */
void kz_driver_settle_start(struct kz_driver *driver, const struct raft_update *update);

/* Converts entry I of BATCH to libraft's form. A membership gets a payload, which the caller frees
 * with raft_free(). Every other entry, including a barrier, becomes a command without a payload.
 *
 * libraft expects each entry to point to the allocation that holds it. The placeholder TOKEN is
 * used as that pointer.
 */
struct raft_entry kz_driver_entry(const struct kz_batch *batch, uint32_t i, void *token);

/* Increments the term. This is needed when this node is the only voter and is about to elect
 * itself. libraft makes such a node the leader without starting a new term. */
void kz_driver_raise_own_term(struct kz_driver *driver);

/* ---- driver_append_entries.c ---- */

/* Sends MESSAGE. For an AppendEntries, the ENTRIES_SIZE bytes of its entries must already be in
 * driver->frame. */
void kz_feed_send(struct kz_driver *driver, const struct raft_message *message,
                  size_t entries_size);

/* Resets the streams of entries to all followers, when this node becomes the leader. */
void kz_feeds_reset(struct kz_driver *driver);

/* Returns the stream of entries (the feed) to PEER, and creates it if necessary. Returns NULL if
 * PEER has no feed and is not a member of the cluster. */
struct kz_feed *kz_feed_of(struct kz_driver *driver, uint64_t peer);

/* Sends the AppendEntries that libraft requests in MESSAGE. */
void kz_feed_append(struct kz_driver *driver, const struct raft_message *message);

/* ---- entry_term_history.c ---- */

/* Returns the index of the first entry that has the same term as entry INDEX, or 0 if entry INDEX
 * does not exist. */
uint64_t kz_trail_run_start(const struct raft *raft, uint64_t index);

/* Gives libraft the terms of all entries up to LAST_INDEX. libraft would ask for a snapshot if a
 * follower needed an entry whose term it does not know, and this prevents that. This function is
 * called once, directly after RAFT_START. */
void kz_trail_extend(struct raft *raft, const struct kz_term_run *runs, uint32_t run_count,
                     uint64_t last_index);

#endif
