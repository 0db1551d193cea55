/* SPDX-License-Identifier: Apache-2.0 */
/* Frames of peers. raft_messages.h checks their form. This file checks them against the state, so
 * that no peer can bring libraft into a state that its asserts exclude. Debian's build has these
 * asserts compiled out. */
#include "node/core/raft/driver_internal.h"

#include "node/core/raft/raft_messages.h"
#include "statemachine/base/bytes.h"

static enum kz_status malformed(struct kz_error *error, uint64_t peer, const char *what)
{
    return kz_error_set(error, KZ_MALFORMED, "raft message of node %llu: %s",
                        (unsigned long long)peer, what);
}

#define REFUSED_ELECTIONS 10 /* for so many election timeouts a refused leader is not heard */

/* ---- Entries that no leader may append ---- */

/* Returns: NULL, or what is wrong with entry I of BATCH, which follows one of time BEFORE. */
static const char *fault_of(const struct kz_batch *batch, uint32_t i, int64_t before,
                            const struct kz_entry_limits *limits)
{
    uint32_t size;
    const uint8_t *record = kz_batch_record(batch, i, &size);
    int64_t time = kz_record_time(record);
    if (time < before) return "its time is before that of the last entry";
    if (time - before > KZ_STEP_MS_MAX && time > limits->time_max)
        return "its time is more than 24 hours after what the nodes' clocks show";
    if (kz_record_type(record) != KZ_VERSION_ENTRY) return NULL;

    struct kz_entry entry;
    enum kz_status status = kz_record_decode(record, size, &entry);
    KZ_ASSERT(status == KZ_OK); /* it was parsed */
    return entry.version.rules > limits->rules_max ? "it begins rules that this node does not know"
                                                   : NULL;
}

/* Judges the entries that are not known to be committed. An append that does not fit this log is
 * left to libraft, which refuses it. */
static enum kz_status judge_entries(const struct kz_driver *driver,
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
        const char *fault = index > committed ? fault_of(batch, i, time, limits) : NULL;
        if (fault != NULL) {
            return kz_error_set(error, KZ_MISMATCH,
                                "node %llu leads and sent entry %llu, which no leader may append: "
                                "%s; check that machine",
                                (unsigned long long)message->server_id, (unsigned long long)index,
                                fault);
        }
        uint32_t size;
        time = kz_record_time(kz_batch_record(batch, i, &size));
    }
    return KZ_OK;
}

/* An entry INDEX that is committed here is another one in PEER's log. One of the two nodes is
 * wrong. A single faulty peer must not end this node. When a second one says the same, it ends. */
static enum kz_status contradicted(struct kz_driver *driver, uint64_t peer, uint64_t index,
                                   struct kz_error *error)
{
    uint64_t before = driver->contradicted_by;
    driver->contradicted_by = peer;
    if (before == 0 || before == peer) {
        return kz_error_set(error, KZ_MISMATCH,
                            "node %llu leads and has another entry %llu than the one that is "
                            "committed here: run kezek-audit verify on both directories",
                            (unsigned long long)peer, (unsigned long long)index);
    }
    return kz_error_set(
        error, KZ_CORRUPT,
        "nodes %llu and %llu have another entry %llu than the one that is committed "
        "here: run kezek-audit verify on this node's directory",
        (unsigned long long)before, (unsigned long long)peer, (unsigned long long)index);
}

/* Judges whether an append, with BATCH or without entries, fits what is committed here. Else
 * libraft could not go on. */
static enum kz_status judge_committed(struct kz_driver *driver, const struct raft_message *message,
                                      const struct kz_batch *batch, struct kz_error *error)
{
    const struct raft_append_entries *append = &message->append_entries;
    uint64_t index = append->prev_log_index;
    uint64_t term = append->prev_log_term;
    for (uint32_t i = 0; index <= driver->commit; i++, index++) {
        if (kz_driver_term_at(driver, index) != term)
            return contradicted(driver, message->server_id, index, error);
        if (batch == NULL || i == batch->count) break;
        term = kz_batch_term(batch, i);
    }
    return KZ_OK;
}

/* ---- AppendEntries ---- */

/* Answers an append of an old term. libraft would leave the answer's last index uninitialised. */
static void answer_old_term(struct kz_driver *driver, uint64_t peer,
                            const struct raft_append_entries *append)
{
    struct raft_message answer = {.type = RAFT_APPEND_ENTRIES_RESULT, .server_id = peer};
    answer.append_entries_result.term = raft_current_term(&driver->raft);
    answer.append_entries_result.rejected = append->prev_log_index;
    kz_feed_send(driver, &answer, 0);
}

/* Gives libraft MESSAGE, an append with the entries of BATCH, or with NULL any other. */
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
    if (append->term < raft_current_term(&driver->raft)) {
        answer_old_term(driver, message->server_id, append);
        return KZ_OK;
    }
    if (append->term == driver->led_term)
        return malformed(error, message->server_id, "it leads the term that this node leads");
    enum kz_status status = judge_committed(driver, message, batch, error);
    if (status == KZ_OK && batch != NULL)
        status = judge_entries(driver, message, batch, limits, error);
    if (status == KZ_OK) {
        driver->told_commit = append->leader_commit;
        step_message(driver, message, batch);
        return KZ_OK;
    }
    driver->refused = message->server_id;
    driver->refused_until = driver->now + REFUSED_ELECTIONS * (uint64_t)driver->election_timeout_ms;
    return status;
}

/* ---- The others ---- */

/* A rejection of an entry that is known to match came late. libraft would go back behind its own
 * progress, and never come forward again: so it is told that nothing was rejected. Any other
 * rejection breaks the stream to the peer. */
static void judge_rejection(struct kz_driver *driver, uint64_t peer,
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

/* A follower that is far from its leader waits for it longer than others do, and libraft refuses
 * its vote meanwhile. The others need not wait for that. */
static void stop_waiting(struct kz_driver *driver)
{
    const struct raft *raft = &driver->raft;
    bool waits = raft_state(&driver->raft) == RAFT_FOLLOWER && kz_driver_leader(driver) != 0 &&
                 raft->election_timeout > driver->election_timeout_ms;
    if (waits && driver->now - raft->election_timer_start >= driver->election_timeout_ms)
        kz_driver_forget_leader(driver);
}

/* A candidate may need the vote of a node that does not know yet that it is a voter. (The
 * candidate's membership decides whose votes count: Raft's thesis, 4.1.) libraft refuses such a
 * vote. So for this one step a standby is a voter. Every voter was a standby before, and has the
 * entry that made it one. */
static void receive_request_vote(struct kz_driver *driver, struct raft_message *message)
{
    struct raft_server *self = NULL;
    struct raft_configuration *configuration = &driver->raft.configuration;
    for (unsigned i = 0; i < configuration->n; i++) {
        if (configuration->servers[i].id == driver->raft.id) self = &configuration->servers[i];
    }
    bool is_standby = self != NULL && self->role == RAFT_STANDBY;
    stop_waiting(driver);
    if (is_standby) self->role = RAFT_VOTER;
    step_message(driver, message, NULL);
    if (is_standby) self->role = RAFT_STANDBY;
}

/* Returns: whether libraft may see this vote result. It reads a candidate's fields even if the node
 * is none. */
static bool may_see_vote(struct kz_driver *driver, const struct raft_request_vote_result *result)
{
    if (raft_state(&driver->raft) != RAFT_CANDIDATE) return false;
    return !result->pre_vote || !result->vote_granted ||
           result->term <= raft_current_term(&driver->raft) + 1;
}

/* Returns: whether the sender was refused lately, and sends this as a leader or to become one. */
static bool is_refused(const struct kz_driver *driver, const struct raft_message *message)
{
    if (message->server_id != driver->refused || driver->now >= driver->refused_until) return false;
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
        judge_rejection(driver, message->server_id, &message->append_entries_result);
        break;
    case RAFT_REQUEST_VOTE_RESULT:
        if (!may_see_vote(driver, &message->request_vote_result)) return KZ_OK;
        break;
    case RAFT_TIMEOUT_NOW:
        if (kz_membership_is_lone_voter(kz_driver_membership(driver), driver->raft.id))
            return KZ_OK;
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
    KZ_ASSERT(peer != 0 && peer != driver->raft.id);
    kz_driver_advance(driver, now);

    struct raft_message message;
    struct kz_batch *batch;
    enum kz_status status = kz_raft_message_decode(frame, peer, &message, &batch);
    if (status != KZ_OK) {
        return kz_error_set(error, status, "raft message of node %llu, type 0x%02x: %s",
                            (unsigned long long)peer, frame->type, kz_status_text(status));
    }
    struct kz_feed *feed = kz_feed_of(driver, peer);
    if (feed != NULL) feed->heard = now;
    uint64_t term = kz_get_u64(frame->body); /* each message begins with it */
    if (term > raft_current_term(&driver->raft) + KZ_TERMS_AHEAD_MAX)
        status = malformed(error, peer, "its term is further ahead than elections can be");
    else if (!is_refused(driver, &message))
        status = receive(driver, &message, batch, limits, error);
    kz_batch_release(batch);
    return status;
}
