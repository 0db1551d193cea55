/* SPDX-License-Identifier: Apache-2.0 */
/* The internal declarations of the Raft driver, which only these files share:
 *
 *   driver.c                 the public entry points and getters
 *   driver_start.c           creates a driver and passes the existing log to libraft
 *   driver_receive.c         validates the peers' messages and passes them to libraft
 *   driver_step.c            calls raft_step() and processes its update
 *   driver_append_entries.c  sends AppendEntries, with entries from the cache or the disk
 *
 * They use libraft's public functions, and libraft_internals.h for what those cannot do.
 *
 * The ownership of memory in raft_step():
 * - RAFT_START, RAFT_CONFIGURATION: The configuration moves into libraft. The entries remain the
 *   driver's.
 * - RAFT_RECEIVE: The message and its array of entries remain the driver's. The driver frees the
 *   batch if the update has RAFT_UPDATE_ENTRIES; otherwise libraft has freed it.
 * - RAFT_SUBMIT: The array and the batch remain the driver's, and the batch must not be NULL. The
 *   driver sets each entry's term.
 * - The entries and messages of an update are valid only until the next step. The driver copies the
 *   arrays and never frees them.
 *
 * libraft also requires that time never goes back, that terms are positive and never fall, and that
 * a persisted index is contiguous and within the log.
 */
#ifndef KZ_RAFT_DRIVER_INTERNAL_H
#define KZ_RAFT_DRIVER_INTERNAL_H

#include "node/core/raft/driver.h"
#include "node/core/raft/libraft_internals.h"
#include "node/core/raft/membership_history.h"
#include "node/core/raft/tail_cache.h"
#include "statemachine/base/assert.h"

#include <raft.h>

/* The number of entries that libraft sends to a follower before it waits for a response. With
 * libraft's default of 32, replication is twenty times slower. */
#define KZ_INFLIGHT_ENTRIES_MAX 65536

/* A feed: the leader's stream of entries to one follower. libraft only names the range of indexes
 * to send, and the feed sends those entries in order. It sends cached entries at once, and reads
 * the others from the disk first.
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
    uint64_t heartbeat_ms; /* The time of the last AppendEntries without entries. */
    uint64_t sent_commit;  /* The commit index in the last AppendEntries to the follower. */
    /* True if the follower may have missed entries that were sent to it. The next time that libraft
     * asks to send entries, the feed restarts from the first of them. */
    bool broken;
};

struct kz_driver {
    struct raft *raft;
    uint64_t id;
    struct kz_driver_sink sink;
    bool is_suspended;
    uint64_t now;             /* The time of the latest step. */
    uint64_t ticked;          /* The time of the last RAFT_TIMEOUT event. */
    uint32_t heartbeat_ms;    /* The heartbeat interval. */
    uint32_t election_min_ms; /* The minimum election timeout. */
    uint32_t election_ms;     /* The election timeout that libraft was last given. */
    uint64_t commit;          /* The highest commit index seen. */
    uint64_t leader_commit;   /* The commit index in the latest message from a leader. */
    /* The time at which a leader sends its commit index to the followers that have not received it
     * with new entries, or 0 if no commit is waiting for that. */
    uint64_t announce_ms;
    /* The term in which this node is the leader, or 0 if it is not the leader. */
    uint64_t led_term;
    /* The index of the first entry that this node appended as the current leader, or 0 if it has
     * appended none yet. */
    uint64_t term_first_index;
    uint64_t refused_leader; /* The id of a leader that sent an invalid entry, or 0 if none did. */
    /* Until this time, this node rejects the leader that sent the invalid entry. */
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
    /* During a leadership transfer, the TimeoutNow message that tells the next leader to start an
     * election. It waits here until that node has all entries. Its `server_id` is 0 if no message
     * is waiting. */
    struct raft_message handover;
};

/* Sets NOW as the time of the step that is beginning. */
static inline void kz_driver_advance(struct kz_driver *driver, uint64_t now)
{
    KZ_ASSERT(now >= driver->now);
    driver->now = now;
}

/* ---- driver_step.c ---- */

/* Passes EVENT to libraft's raft_step(), and carries out the update that libraft returns. Before
 * that, it sets the time of EVENT and attaches the entries of BATCH to it, unless BATCH is NULL. A
 * membership entry may appear only at the start of BATCH.
 *
 * Returns 0, or libraft's error code if libraft rejects a RAFT_SUBMIT or RAFT_TRANSFER event.
 */
int kz_driver_step(struct kz_driver *driver, struct raft_event *event, struct kz_batch *batch);

/* Completes libraft's startup in three steps:
 * 1. Carries out UPDATE, which libraft returned for the RAFT_START event.
 * 2. If this node is already the leader, appends a barrier (an empty entry that begins its term).
 * 3. Tells libraft which membership entries are committed. */
void kz_driver_settle_start(struct kz_driver *driver, const struct raft_update *update);

/* Converts entry I of BATCH to a libraft entry. libraft needs the content of membership entries
 * only. Such an entry gets a payload, which the caller frees with raft_free(). Every other entry
 * becomes a RAFT_COMMAND without a payload.
 *
 * libraft expects the field `batch` of an entry to point to the allocation that holds the entry.
 * That field is set to PLACEHOLDER.
 */
struct raft_entry kz_driver_entry(const struct kz_batch *batch, uint32_t i, void *placeholder);

/* Begins and persists a new term, in which this node, the only voter, is about to elect itself. */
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

/* Sends an empty AppendEntries to each follower that lacks this leader's commit index. */
void kz_feeds_announce_commit(struct kz_driver *driver);

#endif
