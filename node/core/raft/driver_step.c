/* SPDX-License-Identifier: Apache-2.0 */
/* Passes events to libraft's raft_step(), and carries out the updates that it returns. Safety
 * requires this order: store the term and vote, write the entries, and then send the messages.
 *
 * This file also does four things that libraft leaves to its caller:
 * - It keeps the commit index from decreasing.
 * - It schedules the announcement of a commit to the followers.
 * - It tells libraft which membership entries are committed.
 * - It appends a barrier (an empty entry) when this node becomes the leader.
 */
#include "node/core/raft/driver_internal.h"

#include "statemachine/base/infallible_allocation.h"

/* libraft sends the commit index only with entries and heartbeats, so the watchers of a follower
 * would wait for the next heartbeat. The leader therefore announces a commit after this delay. In a
 * busy cluster, the next entries leave earlier and carry the index at no cost. */
#define ANNOUNCE_DELAY_MS 1

/* ---- Entries passed to libraft ---- */

struct raft_entry kz_driver_entry(const struct kz_batch *batch, uint32_t i, void *placeholder)
{
    uint32_t size;
    const uint8_t *record = kz_batch_record(batch, i, &size);
    struct raft_entry entry = {
        .term = kz_batch_term(batch, i), .type = RAFT_COMMAND, .batch = placeholder};
    if (kz_record_type(record) != KZ_MEMBERSHIP) return entry;

    struct kz_entry decoded;
    enum kz_status status = kz_record_decode(record, size, &decoded);
    KZ_ASSERT(status == KZ_OK);
    entry.type = RAFT_CHANGE;
    entry.buf = kz_membership_payload(&decoded.membership);
    return entry;
}

/* Attaches the entries of BATCH to EVENT, which is a RAFT_SUBMIT or the RAFT_RECEIVE of an
 * AppendEntries. */
static void attach_entries(struct kz_driver *driver, struct raft_event *event,
                           const struct kz_batch *batch, void *placeholder)
{
    if (batch->count > driver->entries_max) {
        driver->entries =
            kz_alloc_resize(driver->entries, batch->count * sizeof(struct raft_entry));
        driver->entries_max = batch->count;
    }
    for (uint32_t i = 0; i < batch->count; i++) {
        driver->entries[i] = kz_driver_entry(batch, i, placeholder);
        KZ_ASSERT(driver->entries[i].type != RAFT_CHANGE || i == 0);
    }
    if (event->type == RAFT_RECEIVE) {
        event->receive.message->append_entries.entries = driver->entries;
    } else {
        event->submit.entries = driver->entries;
        event->submit.n = batch->count;
    }
}

/* ---- Entries to write ---- */

static void write_batch(struct kz_driver *driver, struct kz_batch *batch)
{
    uint64_t first = batch->first_index;
    uint64_t drop_from = first < kz_tail_cache_end(&driver->cache) ? first : 0;

    if (drop_from > 0) {
        KZ_ASSERT(drop_from > driver->commit);
        kz_memberships_truncate(&driver->memberships, drop_from);
        kz_tail_cache_truncate(&driver->cache, drop_from);
    }
    kz_tail_cache_append(&driver->cache, batch);
    bool is_taken = kz_memberships_take(&driver->memberships, batch, 1);
    KZ_ASSERT(is_taken);
    if (drop_from > 0) {
        /* Quorums must be counted in the last membership of the log. */
        kz_libraft_replace_configuration(
            driver->raft, kz_membership_configuration(kz_memberships_last(&driver->memberships)));
    }
    driver->sink.write(driver->sink.context, drop_from, batch);
}

/* Returns a batch with the barrier (an empty entry) that begins this leader's term, at the next
 * free index. The barrier repeats the previous entry's timestamp, so it does not depend on the
 * clock. */
static struct kz_batch *make_barrier(struct kz_driver *driver)
{
    driver->term_first_index = kz_tail_cache_end(&driver->cache);
    struct kz_entry entry = {.type = KZ_BARRIER,
                             .time =
                                 kz_tail_cache_time(&driver->cache, driver->term_first_index - 1)};
    uint32_t size = KZ_RECORD_HEADER_SIZE;
    struct kz_batch *batch =
        kz_batch_create(driver->term_first_index, 1, KZ_ENTRY_PREFIX_SIZE + size);
    size_t encoded = kz_record_encode(&entry, kz_batch_add(batch, driver->led_term, size), size);
    KZ_ASSERT(encoded == size);
    return batch;
}

/* Requests a disk write of the entries that libraft lists in UPDATE. There are two cases. Either
 * libraft has created a barrier (the empty entry that begins a leader's term), or it wants the
 * entries of BATCH that this node does not have yet. */
static void write_entries(struct kz_driver *driver, const struct raft_update *update,
                          struct kz_batch *batch)
{
    uint64_t first = update->entries.index;
    struct kz_batch *fresh;
    if (update->entries.batch[0].type == RAFT_BARRIER) {
        /* libraft's barrier (the empty entry that begins a leader's term) is eight zero bytes,
         * which is not a valid ledger record. Replace it with a barrier in the ledger's format. */
        raft_free(update->entries.batch[0].batch);
        fresh = make_barrier(driver);
    } else {
        KZ_ASSERT(batch != NULL);
        fresh = first == batch->first_index ? kz_batch_retain(batch)
                                            : kz_batch_slice(batch, first, kz_batch_end(batch));
    }
    KZ_ASSERT(fresh->first_index == first && fresh->count == update->entries.n);
    write_batch(driver, fresh);
    kz_batch_release(fresh);
}

/* ---- Messages ---- */

/* Speeds up the leader's search for the point where its log and this follower's log agree. If
 * RESULT rejects an AppendEntries, it tells the leader at which index to retry. libraft goes back
 * only one entry per round trip. This function lowers the index to before the whole conflicting
 * term (Raft thesis, section 3.5).
 *
 * It does not go back over entries that are known to match: those that are committed, and those
 * that came from the current leader.
 */
static void lower_retry_index(struct kz_driver *driver, struct raft_append_entries_result *result)
{
    /* reject_old_term() sends the responses of leaders and candidates. */
    KZ_ASSERT(raft_state(driver->raft) == RAFT_FOLLOWER);
    if (result->rejected == 0) return;

    uint64_t run_start = kz_libraft_term_run(driver->raft, result->rejected).first_index;
    uint64_t hint = run_start != 0 ? run_start - 1 : result->last_log_index;
    uint64_t lowest = kz_libraft_matched_index(driver->raft);
    if (driver->commit > lowest) lowest = driver->commit;
    if (hint < lowest) hint = lowest;
    if (hint < result->last_log_index) result->last_log_index = hint;
}

/* Raises the term in RESULT to this node's term, which only a refusal can be below. libraft
 * responds to a pre-vote with the candidate's term, even when it refuses because this node's term
 * is higher. Without this correction, the candidate would never learn the higher term, and would
 * retry forever (Raft thesis, section 9.6). */
static void report_own_term(const struct kz_driver *driver, struct raft_request_vote_result *result)
{
    uint64_t term = raft_current_term(driver->raft);
    if (result->term < term) result->term = term;
}

static void send_message(struct kz_driver *driver, struct raft_message message)
{
    switch (message.type) {
    case RAFT_APPEND_ENTRIES: kz_feed_append(driver, &message); return;
    case RAFT_TIMEOUT_NOW: driver->handover = message; return;
    case RAFT_APPEND_ENTRIES_RESULT:
        lower_retry_index(driver, &message.append_entries_result);
        break;
    case RAFT_REQUEST_VOTE_RESULT: report_own_term(driver, &message.request_vote_result); break;
    default: KZ_ASSERT(message.type == RAFT_REQUEST_VOTE);
    }
    kz_feed_send(driver, &message, 0);
}

/* Sends TimeoutNow to the successor, the node that is to become the leader, once it has all entries
 * (Raft thesis, section 3.10). libraft alone would send the message earlier, and would not repeat
 * it. A successor that still lacks entries ignores the message. The cluster would then have no
 * leader for a whole election timeout. */
static void send_timeout_now(struct kz_driver *driver)
{
    struct raft_message *request = &driver->handover;
    if (request->server_id == 0) return;

    raft_index match = 0;
    bool is_due = raft_transferee(driver->raft) == request->server_id &&
                  raft_match_index(driver->raft, request->server_id, &match) == 0;
    if (is_due && match < request->timeout_now.last_log_index) return;
    if (is_due) kz_feed_send(driver, request, 0);
    request->server_id = 0;
}

/* ---- The step ---- */

static void persist_vote(struct kz_driver *driver)
{
    struct kz_vote vote = {raft_current_term(driver->raft), raft_voted_for(driver->raft)};
    driver->sink.vote(driver->sink.context, &vote);
}

void kz_driver_raise_own_term(struct kz_driver *driver)
{
    kz_libraft_raise_own_term(driver->raft);
    persist_vote(driver);
}

/* Records that this node has become the leader or has lost its leadership. */
static void track_leadership(struct kz_driver *driver)
{
    bool leads = raft_state(driver->raft) == RAFT_LEADER;
    uint64_t term = leads ? raft_current_term(driver->raft) : 0;
    if (term == driver->led_term) return;

    driver->led_term = term;
    driver->term_first_index = 0;
    driver->announce_ms = 0;
    if (leads) kz_feeds_reset(driver);
}

static void track_commit(struct kz_driver *driver)
{
    if (raft_commit_index(driver->raft) <= driver->commit) return;

    driver->commit = raft_commit_index(driver->raft);
    if (driver->led_term != 0) driver->announce_ms = driver->now + ANNOUNCE_DELAY_MS;
}

static void process_update(struct kz_driver *driver, const struct raft_update *update,
                           struct kz_batch *batch)
{
    track_leadership(driver);
    if (update->flags & (RAFT_UPDATE_CURRENT_TERM | RAFT_UPDATE_VOTED_FOR)) persist_vote(driver);
    if (update->flags & RAFT_UPDATE_ENTRIES) write_entries(driver, update, batch);
    KZ_ASSERT((update->flags & RAFT_UPDATE_SNAPSHOT) == 0);
    if (update->flags & RAFT_UPDATE_MESSAGES) {
        for (unsigned i = 0; i < update->messages.n; i++)
            send_message(driver, update->messages.batch[i]);
    }
    track_commit(driver);
}

static int step_once(struct kz_driver *driver, struct raft_event *event, struct kz_batch *batch)
{
    struct raft_update update = {0};
    event->time = driver->now;
    event->capacity = 1;

    /* libraft expects to own the memory of received entries, but that memory belongs to BATCH.
     * libraft is therefore given a one-byte dummy allocation to own instead. If libraft asks for
     * the entries to be written, the dummy is freed below. If not, libraft frees it. */
    void *dummy = batch != NULL && event->type == RAFT_RECEIVE ? raft_malloc(1) : NULL;
    if (batch != NULL) attach_entries(driver, event, batch, dummy != NULL ? dummy : batch);
    int failed = raft_step(driver->raft, event, &update);
    if (batch != NULL) raft_free(driver->entries[0].buf.base);
    if (update.flags & RAFT_UPDATE_ENTRIES) raft_free(dummy);

    KZ_ASSERT(failed == 0 || event->type == RAFT_SUBMIT || event->type == RAFT_TRANSFER);
    if (failed == 0) process_update(driver, &update, batch);
    return failed;
}

/* Reports each newly committed membership to libraft, which requires this. */
static void commit_memberships(struct kz_driver *driver)
{
    const struct kz_held_membership *held;
    while ((held = kz_memberships_commit(&driver->memberships, driver->commit)) != NULL) {
        struct raft_event event = {.type = RAFT_CONFIGURATION};
        event.configuration.index = held->index;
        event.configuration.conf = kz_membership_configuration(&held->fields);
        step_once(driver, &event, NULL);
    }
}

/* Appends a barrier (an empty entry) if this node is the leader and its term has no entry yet. A
 * new leader knows the commit index only after it has committed an entry of its own term (Raft
 * thesis, section 6.4). libraft usually appends the barrier itself. This function covers the case
 * in which libraft does not: when all existing entries are known to be committed. */
static void append_barrier(struct kz_driver *driver)
{
    if (driver->led_term == 0 || driver->term_first_index != 0) return;

    struct kz_batch *barrier = make_barrier(driver);
    struct raft_event event = {.type = RAFT_SUBMIT};
    int failed = step_once(driver, &event, barrier);
    KZ_ASSERT(failed == 0);
    kz_batch_release(barrier);
}

int kz_driver_step(struct kz_driver *driver, struct raft_event *event, struct kz_batch *batch)
{
    int failed = step_once(driver, event, batch);
    if (failed != 0) return failed;

    append_barrier(driver);
    commit_memberships(driver);
    send_timeout_now(driver);
    return 0;
}

void kz_driver_settle_start(struct kz_driver *driver, const struct raft_update *update)
{
    process_update(driver, update, NULL);
    append_barrier(driver);
    commit_memberships(driver);
}
