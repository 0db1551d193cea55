/* SPDX-License-Identifier: Apache-2.0 */
/* Validates Raft messages from peers and passes them to libraft. raft_messages.c checks their
 * format, and this file checks them against the node's state.
 *
 * Debian builds libraft with its assertions disabled, so libraft would not notice an invalid state.
 * This file must therefore stop every message that would violate one of those assertions.
 */
#include "node/core/raft/driver_internal.h"

#include "node/core/raft/raft_messages.h"
#include "statemachine/base/bytes.h"

static enum kz_status malformed(struct kz_error *error, uint64_t peer, const char *what)
{
    return kz_error_set(error, KZ_MALFORMED, "invalid Raft message from node %llu: %s",
                        (unsigned long long)peer, what);
}

/* The number of election timeouts for which a leader is ignored after it sent an invalid entry. */
#define REFUSED_ELECTIONS 10

/* ---- Invalid entries ---- */

/* Returns a description of what is wrong with entry I of BATCH, or NULL if the entry is valid.
 * BEFORE is the timestamp of the previous entry. */
static const char *find_entry_error(const struct kz_batch *batch, uint32_t i, int64_t before,
                                    const struct kz_entry_limits *limits)
{
    uint32_t size;
    const uint8_t *record = kz_batch_record(batch, i, &size);
    int64_t time = kz_record_time(record);
    if (time < before) return "its timestamp is earlier than that of the previous entry";
    if (time - before > KZ_TIME_GAP_MS_MAX && time > limits->time_max)
        return "its timestamp is more than 24 hours ahead of the nodes' clocks";
    if (kz_record_type(record) != KZ_VERSION_ENTRY) return NULL;

    struct kz_entry entry;
    enum kz_status status = kz_record_decode(record, size, &entry);
    KZ_ASSERT(status == KZ_OK); /* The batch was validated when it was parsed. */
    return entry.version.rules > limits->rules_max
               ? "it activates a version of the rules that this node does not support"
               : NULL;
}

/* Checks the entries of BATCH, from the AppendEntries MESSAGE, against LIMITS. Entries that are
 * known to be committed are skipped. Nothing is checked if the message does not continue this
 * node's log, because libraft will reject it anyway. */
static enum kz_status validate_entries(const struct kz_driver *driver,
                                       const struct raft_message *message,
                                       const struct kz_batch *batch,
                                       const struct kz_entry_limits *limits, struct kz_error *error)
{
    const struct raft_append_entries *append = &message->append_entries;
    uint64_t before = append->prev_log_index;
    if (kz_driver_term_at(driver, before) != append->prev_log_term) return KZ_OK;

    uint64_t committed =
        append->leader_commit > driver->commit ? append->leader_commit : driver->commit;
    int64_t time = kz_tail_cache_time(&driver->cache, before);
    for (uint32_t i = 0; i < batch->count; i++) {
        uint64_t index = batch->first_index + i;
        const char *fault = index > committed ? find_entry_error(batch, i, time, limits) : NULL;
        if (fault != NULL) {
            return kz_error_set(
                error, KZ_MISMATCH,
                "node %llu is the leader and sent entry %llu, which no leader may append: "
                "%s; check that machine",
                (unsigned long long)message->server_id, (unsigned long long)index, fault);
        }
        uint32_t size;
        time = kz_record_time(kz_batch_record(batch, i, &size));
    }
    return KZ_OK;
}

/* Handles a conflict between PEER's log and entry INDEX, which is committed on this node. One of
 * the two nodes is faulty. A single faulty peer must not be able to stop this node. This node
 * therefore halts only when a second peer also conflicts with its log. */
static enum kz_status report_conflict(struct kz_driver *driver, uint64_t peer, uint64_t index,
                                      struct kz_error *error)
{
    uint64_t before = driver->contradicted_by;
    driver->contradicted_by = peer;
    if (before == 0 || before == peer) {
        return kz_error_set(error, KZ_MISMATCH,
                            "node %llu is the leader, and its entry %llu differs from the one "
                            "committed on this node: run kezek-audit verify on both directories",
                            (unsigned long long)peer, (unsigned long long)index);
    }
    return kz_error_set(error, KZ_CORRUPT,
                        "on nodes %llu and %llu, entry %llu differs from the one committed on this "
                        "node: run kezek-audit verify on this node's directory",
                        (unsigned long long)before, (unsigned long long)peer,
                        (unsigned long long)index);
}

/* Checks that an AppendEntries agrees with the entries that are committed on this node, because
 * libraft could not continue otherwise. BATCH is NULL if the message has no entries. */
static enum kz_status check_committed_entries(struct kz_driver *driver,
                                              const struct raft_message *message,
                                              const struct kz_batch *batch, struct kz_error *error)
{
    const struct raft_append_entries *append = &message->append_entries;
    uint64_t index = append->prev_log_index;
    uint64_t term = append->prev_log_term;
    for (uint32_t i = 0; index <= driver->commit; i++, index++) {
        if (kz_driver_term_at(driver, index) != term)
            return report_conflict(driver, message->server_id, index, error);
        if (batch == NULL || i == batch->count) break;
        term = kz_batch_term(batch, i);
    }
    return KZ_OK;
}

/* ---- AppendEntries ---- */

/* Rejects an AppendEntries from an old term. The driver does this itself, because libraft would
 * leave the last index in its response uninitialized. */
static void reject_old_term(struct kz_driver *driver, uint64_t peer,
                            const struct raft_append_entries *append)
{
    struct raft_message response = {.type = RAFT_APPEND_ENTRIES_RESULT, .server_id = peer};
    response.append_entries_result.term = raft_current_term(driver->raft);
    response.append_entries_result.rejected = append->prev_log_index;
    kz_feed_send(driver, &response, 0);
}

/* Passes MESSAGE to libraft. BATCH holds the entries of an AppendEntries, and is NULL if the
 * message has none. */
static void step_message(struct kz_driver *driver, struct raft_message *message,
                         struct kz_batch *batch)
{
    struct raft_event event = {.type = RAFT_RECEIVE, .receive.message = message};
    kz_driver_step(driver, &event, batch);
}

static enum kz_status receive_append(struct kz_driver *driver, struct raft_message *message,
                                     struct kz_batch *batch, const struct kz_entry_limits *limits,
                                     struct kz_error *error)
{
    const struct raft_append_entries *append = &message->append_entries;
    if (append->term < raft_current_term(driver->raft)) {
        reject_old_term(driver, message->server_id, append);
        return KZ_OK;
    }
    if (append->term == driver->led_term)
        return malformed(
            error, message->server_id,
            "the sender claims to be the leader in a term in which this node is the leader");
    enum kz_status status = check_committed_entries(driver, message, batch, error);
    if (status == KZ_OK && batch != NULL)
        status = validate_entries(driver, message, batch, limits, error);
    if (status == KZ_OK) {
        driver->leader_commit = append->leader_commit;
        step_message(driver, message, batch);
        return KZ_OK;
    }
    driver->refused_leader = message->server_id;
    driver->refused_until = driver->now + REFUSED_ELECTIONS * (uint64_t)driver->election_min_ms;
    return status;
}

/* ---- Other messages ---- */

/* Handles RESULT if it is a follower's rejection of an AppendEntries. There are two cases:
 * - The follower is already known to have the rejected index, so the rejection is stale. It is
 *   erased from RESULT. If libraft saw it, libraft would move the follower's next index back before
 *   its match index, and would never advance it again.
 * - The rejection is current. The stream of entries to that follower must then restart. */
static void handle_rejection(struct kz_driver *driver, uint64_t peer,
                             struct raft_append_entries_result *result)
{
    if (result->rejected == 0 || result->term != driver->led_term) return;

    if (result->rejected <= kz_driver_match(driver, peer)) {
        result->rejected = 0;
        result->last_log_index = 0;
        return;
    }
    struct kz_feed *feed = kz_feed_of(driver, peer);
    if (feed != NULL) feed->broken = true;
}

/* Forgets the current leader if it has been silent for the minimum election timeout. This lets this
 * node vote in an election that another node has started.
 *
 * libraft alone would refuse to vote until this node's own election timeout expires. On a follower
 * that is far from its leader, that timeout is longer than the minimum, and would delay the
 * election.
 */
static void forget_silent_leader(struct kz_driver *driver)
{
    bool waits =
        raft_state(driver->raft) == RAFT_FOLLOWER && driver->election_ms > driver->election_min_ms;
    uint64_t silent_ms = driver->now - kz_libraft_election_timer_start_ms(driver->raft);
    if (waits && silent_ms >= driver->election_min_ms) kz_libraft_forget_leader(driver->raft);
}

/* Handles a RequestVote. A standby (a non-voting member) votes too, because the candidate's
 * membership decides whose votes count (Raft thesis, section 4.1).
 *
 * A promoted node always finds itself in libraft's list of servers, because a node is promoted only
 * after it has received the entry that added it.
 */
static void receive_request_vote(struct kz_driver *driver, struct raft_message *message)
{
    bool is_standby = raft_role(driver->raft) == RAFT_STANDBY;
    forget_silent_leader(driver);
    if (is_standby) kz_libraft_set_own_role(driver->raft, RAFT_VOTER);
    step_message(driver, message, NULL);
    if (is_standby) kz_libraft_set_own_role(driver->raft, RAFT_STANDBY);
}

/* Returns true if this vote result may be passed to libraft. A node that is not a candidate must
 * drop it, because libraft would read candidate-only state without checking the role. */
static bool accepts_vote_result(struct kz_driver *driver,
                                const struct raft_request_vote_result *result)
{
    if (raft_state(driver->raft) != RAFT_CANDIDATE) return false;
    return !result->pre_vote || !result->vote_granted ||
           result->term <= raft_current_term(driver->raft) + 1;
}

/* Returns true if the sender recently sent an invalid entry, and now acts as a leader or tries to
 * become one. */
static bool is_refused(const struct kz_driver *driver, const struct raft_message *message)
{
    if (message->server_id != driver->refused_leader || driver->now >= driver->refused_until)
        return false;
    return message->type == RAFT_APPEND_ENTRIES || message->type == RAFT_REQUEST_VOTE ||
           message->type == RAFT_TIMEOUT_NOW;
}

static enum kz_status receive(struct kz_driver *driver, struct raft_message *message,
                              struct kz_batch *batch, const struct kz_entry_limits *limits,
                              struct kz_error *error)
{
    switch (message->type) {
    case RAFT_APPEND_ENTRIES: return receive_append(driver, message, batch, limits, error);
    case RAFT_APPEND_ENTRIES_RESULT:
        handle_rejection(driver, message->server_id, &message->append_entries_result);
        break;
    case RAFT_REQUEST_VOTE_RESULT:
        if (!accepts_vote_result(driver, &message->request_vote_result)) return KZ_OK;
        break;
    case RAFT_TIMEOUT_NOW:
        if (kz_membership_is_lone_voter(kz_driver_membership(driver), driver->id)) return KZ_OK;
        break;
    case RAFT_REQUEST_VOTE: receive_request_vote(driver, message); return KZ_OK;
    case RAFT_INSTALL_SNAPSHOT: break;
    }
    step_message(driver, message, NULL);
    return KZ_OK;
}

enum kz_status kz_driver_receive(struct kz_driver *driver, uint64_t now, uint64_t peer,
                                 const struct kz_frame *frame, const struct kz_entry_limits *limits,
                                 struct kz_error *error)
{
    KZ_ASSERT(peer != 0 && peer != driver->id);
    kz_driver_advance(driver, now);
    if (driver->is_suspended) return KZ_OK;

    struct raft_message message;
    struct kz_batch *batch;
    enum kz_status status = kz_raft_message_decode(frame, peer, &message, &batch);
    if (status != KZ_OK) {
        return kz_error_set(error, status,
                            "cannot decode a Raft message from node %llu, type 0x%02x: %s",
                            (unsigned long long)peer, frame->type, kz_status_text(status));
    }
    struct kz_feed *feed = kz_feed_of(driver, peer);
    if (feed != NULL) feed->received_ms = now;
    uint64_t term = kz_get_u64(frame->body); /* Every Raft message begins with its term. */
    if (term > raft_current_term(driver->raft) + KZ_TERMS_AHEAD_MAX)
        status = malformed(error, peer, "its term is implausibly far ahead of this node's");
    else if (!is_refused(driver, &message))
        status = receive(driver, &message, batch, limits, error);
    kz_batch_release(batch);
    return status;
}
