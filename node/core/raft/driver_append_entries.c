/* SPDX-License-Identifier: Apache-2.0 */
/* Sends AppendEntries messages (Raft thesis, section 3.5). libraft does not send entries itself. It
 * only names a range of entries, and from then on assumes that they were sent. Each follower has a
 * "feed", which sends these ranges in order. A feed takes the entries from the tail cache, or else
 * from the disk with one read at a time. Raft's safety does not depend on this file, because a
 * follower accepts only entries that match its log.
 *
 * Invariants:
 * 1. A feed sends its entries as a stream, in order and without a gap. It starts a new stream in
 *    two cases: the follower rejects a message, or libraft names a range that begins before the
 *    stream's start or after its end.
 * 2. Each AppendEntries from libraft produces at least one frame, because the message may serve as
 *    a heartbeat. If no entry is available yet, the frame has no entries. Its preceding index is
 *    then the one just before the first unsent entry.
 * 3. A follower that has been silent for an election timeout receives only empty frames.
 */
#include "node/core/raft/driver_internal.h"

#include "node/core/raft/member_lookup.h"
#include "node/core/raft/raft_messages.h"

#include <string.h>

/* ---- Frames ---- */

void kz_feed_send(struct kz_driver *driver, const struct raft_message *message, size_t entries_size)
{
    if (driver->is_suspended) return;
    size_t size = kz_raft_message_encode(message, entries_size, driver->frame);
    driver->sink.send(driver->sink.context, message->server_id, driver->frame, size);
}

/* Sends an AppendEntries with the entries from FIRST to END − 1. The range may be empty. SIZE is
 * the size of the entries in bytes. */
static void send_append(struct kz_driver *driver, struct kz_feed *feed, uint64_t first,
                        uint64_t end, size_t size)
{
    struct raft_message message = {.type = RAFT_APPEND_ENTRIES, .server_id = feed->peer};
    message.append_entries = (struct raft_append_entries){
        .term = raft_current_term(driver->raft),
        .prev_log_index = first - 1,
        .prev_log_term = kz_libraft_term_run(driver->raft, first - 1).term,
        .leader_commit = raft_commit_index(driver->raft),
        .n_entries = (unsigned)(end - first),
    };
    if (first == end) feed->heartbeat_ms = driver->now;
    feed->sent_commit = message.append_entries.leader_commit;
    kz_feed_send(driver, &message, size);
}

/* Selects consecutive entries of BATCH for one frame, starting at the index FIRST. Returns the
 * index after the last selected entry. The selection stops:
 * - at the index LIMIT;
 * - before it would exceed CAPACITY bytes;
 * - before a `membership` entry, which may only be the first entry of a frame. If IS_FRAME_EMPTY is
 *   true, entry FIRST may therefore be a membership. */
static uint64_t end_of_run(const struct kz_batch *batch, uint64_t first, uint64_t limit,
                           size_t capacity, bool is_frame_empty)
{
    uint32_t from = (uint32_t)(first - batch->first_index);
    size_t start = kz_batch_offset(batch, from);
    uint32_t i = from;
    while (i < batch->count && batch->first_index + i < limit) {
        if (kz_batch_offset(batch, i + 1) - start > capacity) break;
        uint32_t size;
        bool membership = kz_record_type(kz_batch_record(batch, i, &size)) == KZ_MEMBERSHIP;
        if (membership && !(i == from && is_frame_empty)) break;
        i++;
    }
    return batch->first_index + i;
}

/* Sends one frame with as many of FEED's unsent entries as fit. The first entries come from BATCH,
 * and the rest from the cache. */
static void send_entries(struct kz_driver *driver, struct kz_feed *feed,
                         const struct kz_batch *batch)
{
    uint8_t *entries = driver->frame + KZ_RAFT_APPEND_HEADER_SIZE;
    size_t size = 0;
    uint64_t end = feed->next;

    while (batch != NULL) {
        uint64_t next =
            end_of_run(batch, end, feed->end, KZ_RAFT_ENTRIES_SIZE_MAX - size, size == 0);
        size_t from = kz_batch_offset(batch, (uint32_t)(end - batch->first_index));
        size_t to = kz_batch_offset(batch, (uint32_t)(next - batch->first_index));
        memcpy(entries + size, batch->bytes + from, to - from);
        size += to - from;
        end = next;
        if (next < kz_batch_end(batch)) break;
        batch = kz_tail_cache_find(&driver->cache, end);
    }
    KZ_ASSERT(end > feed->next);
    send_append(driver, feed, feed->next, end, size);
    feed->next = end;
}

/* ---- Streams ---- */

void kz_feeds_reset(struct kz_driver *driver)
{
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        struct kz_feed *feed = &driver->feeds[i];
        *feed =
            (struct kz_feed){.peer = feed->peer, .received_ms = feed->received_ms, .broken = true};
    }
}

static bool is_member(const struct kz_driver *driver, uint64_t id)
{
    return kz_member_find(kz_memberships_last(&driver->memberships), id) != NULL;
}

struct kz_feed *kz_feed_of(struct kz_driver *driver, uint64_t peer)
{
    struct kz_feed *spare = NULL;
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        struct kz_feed *feed = &driver->feeds[i];
        if (feed->peer == peer) return feed;
        if (spare == NULL && (feed->peer == 0 || !is_member(driver, feed->peer))) spare = feed;
    }
    if (spare == NULL || !is_member(driver, peer)) return NULL;
    *spare = (struct kz_feed){.peer = peer, .broken = true};
    return spare;
}

static void load(struct kz_driver *driver, struct kz_feed *feed)
{
    if (feed->loading != 0) return;

    bool shared = false;
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++)
        shared = shared || driver->feeds[i].loading == feed->next;
    feed->loading = feed->next;
    if (shared) return;

    uint64_t count = feed->end - feed->next;
    driver->sink.load(driver->sink.context, feed->next,
                      count < UINT32_MAX ? (uint32_t)count : UINT32_MAX, KZ_RAFT_ENTRIES_SIZE_MAX);
}

/* Sends a follower the entries that FEED has not sent yet. Each entry is taken from the cache, or
 * from LOADED (the result of a disk read, or NULL). At the first entry that is in neither, it
 * requests a disk read and stops. */
static void send_pending(struct kz_driver *driver, struct kz_feed *feed,
                         const struct kz_batch *loaded)
{
    while (feed->next < feed->end) {
        const struct kz_batch *batch = kz_tail_cache_find(&driver->cache, feed->next);
        if (batch == NULL && loaded != NULL && feed->next >= loaded->first_index &&
            feed->next < kz_batch_end(loaded))
            batch = loaded;
        if (batch == NULL) {
            load(driver, feed);
            return;
        }
        send_entries(driver, feed, batch);
    }
}

static bool is_silent(const struct kz_driver *driver, const struct kz_feed *feed)
{
    return driver->now - feed->received_ms >= driver->election_ms;
}

/* A follower responds to entries only once they are durable, but to an empty message at once. A
 * leader that sent only entries would take followers with slow disks for lost, and step down. */
static bool needs_heartbeat(const struct kz_driver *driver, const struct kz_feed *feed)
{
    uint64_t last_ms =
        feed->received_ms > feed->heartbeat_ms ? feed->received_ms : feed->heartbeat_ms;
    return driver->now - last_ms > driver->heartbeat_ms;
}

void kz_feed_append(struct kz_driver *driver, const struct raft_message *message)
{
    const struct raft_append_entries *append = &message->append_entries;
    uint64_t first = append->prev_log_index + 1;
    uint64_t end = first + append->n_entries;
    struct kz_feed *feed = kz_feed_of(driver, message->server_id);

    KZ_ASSERT(feed != NULL);
    if (feed->broken || first < feed->start || first > feed->end) {
        feed->start = first;
        feed->next = first;
        feed->end = end;
        feed->broken = false;
    } else if (end > feed->end) {
        feed->end = end;
    }
    uint64_t unsent = feed->next;
    if (!is_silent(driver, feed)) send_pending(driver, feed, NULL);
    if (feed->next == unsent || needs_heartbeat(driver, feed))
        send_append(driver, feed, feed->next, feed->next, 0);
}

/* A follower whose stream is broken, or that is silent, is left to libraft's heartbeats. */
void kz_feeds_announce_commit(struct kz_driver *driver)
{
    KZ_ASSERT(driver->led_term != 0);
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        struct kz_feed *feed = &driver->feeds[i];
        if (!is_member(driver, feed->peer) || feed->broken || is_silent(driver, feed)) continue;
        if (feed->sent_commit < raft_commit_index(driver->raft))
            send_append(driver, feed, feed->next, feed->next, 0);
    }
}

/* Returns true if BATCH is part of this leader's log. By Raft's Log Matching Property, all its
 * entries match if the term of the last one does (Raft thesis, section 3.5). */
static bool matches_own_log(struct kz_driver *driver, const struct kz_batch *batch)
{
    uint64_t term = kz_batch_term(batch, batch->count - 1);
    return driver->led_term != 0 &&
           kz_libraft_term_run(driver->raft, kz_batch_end(batch) - 1).term == term;
}

void kz_driver_loaded(struct kz_driver *driver, uint64_t now, uint64_t first,
                      struct kz_batch *batch)
{
    kz_driver_advance(driver, now);
    bool usable = batch != NULL && matches_own_log(driver, batch);
    for (unsigned i = 0; i < KZ_MEMBERS_MAX; i++) {
        struct kz_feed *feed = &driver->feeds[i];
        if (feed->loading != first) continue;
        feed->loading = 0;
        if (usable && !feed->broken && !is_silent(driver, feed)) send_pending(driver, feed, batch);
    }
}
