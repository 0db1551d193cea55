/* SPDX-License-Identifier: Apache-2.0 */
/* Linearizable reads by the read index method, which appends no entry (Raft thesis, section 6.4).
 *
 * A leader takes its commit index as the read index R. It then starts a confirmation round, by
 * sending its term and a round number to all voters. It answers the read when a quorum has
 * confirmed the round in that term and R is applied. A follower asks the leader for R, and answers
 * the read when it has applied R.
 *
 * One round serves all reads that are waiting when it is sent. A later round also confirms the
 * earlier ones.
 *
 * Invariants:
 * 1. Reads are queued in order of arrival, which is also the order of their rounds and indexes.
 *    First come the reads whose R is known, then those whose R was requested, and then those that
 *    have no round yet.
 * 2. A round counts only in the term in which it was sent. Round numbers never decrease.
 * 3. No round begins during a leadership transfer, because the Raft driver then reports that there
 *    is no leader. If the transfer fails, this node may resume as the leader of the same term, but
 *    its rounds from before the transfer no longer count.
 * 4. R is Raft's commit index, even if that entry is not yet durable on this node. A lower R would
 *    be unsafe, because a follower may already have shown that entry to a client.
 */
#include "node/core/clients/read_requests.h"

#include "node/core/clients/authorization.h"
#include "node/core/clients/queries.h"
#include "node/core/clients/session_handshake.h"
#include "node/core/limits.h"
#include "node/core/peers/connection_table.h"
#include "node/core/peers/membership_view.h"
#include "node/core/peers/peers.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/infallible_allocation.h"

#include <string.h>

void kz_reads_init(struct kz_core *core)
{
    core->reads.local.end = &core->reads.local.first;
    core->reads.waiting.end = &core->reads.waiting.first;
    /* Start at a random round number, so that late responses to requests from before a restart are
     * not mistaken for responses to new ones. */
    core->reads.round = core->options.seed << 24 >> 1;
    core->reads.confirmed = core->reads.round;
}

/* Removes and returns the first read of QUEUE, which is one of the two queues in READS. */
static struct kz_read *pop(struct kz_reads *reads, struct kz_read_queue *queue)
{
    struct kz_read *read = queue->first;
    queue->first = read->next;
    if (reads->first_unassigned == read) reads->first_unassigned = read->next;
    if (queue->first == NULL) queue->end = &queue->first;
    reads->count--;
    reads->bytes -= read->size;
    return read;
}

void kz_reads_finish(struct kz_core *core)
{
    while (core->reads.local.first != NULL)
        free(pop(&core->reads, &core->reads.local));
    while (core->reads.waiting.first != NULL)
        free(pop(&core->reads, &core->reads.waiting));
}

/* Adds the query in FRAME to QUEUE. LOOKUPS is the cost of answering it. Returns false if too many
 * reads are already waiting. */
static bool add(struct kz_core *core, struct kz_read_queue *queue, struct kz_link_state *link,
                const struct kz_frame *frame, uint32_t lookups)
{
    struct kz_reads *reads = &core->reads;
    if (reads->count >= kz_authorization_share(core, link, core->options.pending_max) ||
        reads->bytes >= kz_authorization_share(core, link, KZ_PENDING_READS_SIZE) ||
        link->pending >= KZ_PENDING_PER_LINK_MAX)
        return false;
    uint64_t timeout_ms = 4 * (uint64_t)core->options.election_timeout_ms + 500;
    struct kz_read *read = kz_alloc_resize(NULL, sizeof(*read) + frame->body_size);
    *read = (struct kz_read){.link = link->number,
                             .tag = frame->tag,
                             .deadline_ms = core->now_ms + timeout_ms,
                             .lookups = lookups,
                             .size = frame->body_size};
    if (frame->body_size > 0) memcpy(read->body, frame->body, frame->body_size);
    *queue->end = read;
    queue->end = &read->next;
    if (reads->first_unassigned == NULL && queue == &reads->waiting) reads->first_unassigned = read;
    reads->count++;
    reads->bytes += read->size;
    link->pending += read->lookups;
    return true;
}

void kz_reads_on_query(struct kz_core *core, struct kz_link_state *link,
                       const struct kz_frame *frame)
{
    struct kz_query query;
    if (kz_query_decode(frame, &query) != KZ_OK) {
        kz_sessions_disconnect(core, link,
                               "the QUERY is malformed: see docs/reference/protocol.md");
        return;
    }
    if (!query.local && core->phase != KZ_RUNNING) {
        kz_queries_refuse(core, link, frame->tag, query.what, KZ_ANSWER_UNAVAILABLE,
                          KZ_REASON_STARTING);
        return;
    }
    struct kz_read_queue *queue = query.local ? &core->reads.local : &core->reads.waiting;
    if (!add(core, queue, link, frame, kz_queries_cost(core, &query)))
        kz_queries_refuse(core, link, frame->tag, query.what, KZ_ANSWER_BUSY, KZ_REASON_PENDING);
}

void kz_reads_check_ledger_end(struct kz_core *core, struct kz_link_state *link)
{
    const struct kz_frame nothing = {.type = KZ_MESSAGE_WATCH, .tag = link->watch.tag};
    if (!link->watch.is_checking_lag)
        link->watch.is_checking_lag = add(core, &core->reads.waiting, link, &nothing, 1);
}

/* Completes READ. SUCCEEDED is false if the read timed out or this node lost its leadership.
 * - If READ has a query, the query is answered on success, and refused on failure.
 * - A read without a query checks for a watching client whether this node is up to date. The
 *   outcome is recorded in the client's watch. After a failure, the check is repeated later. */
static void respond(struct kz_core *core, struct kz_link_state *link, const struct kz_read *read,
                    bool succeeded)
{
    if (read->size > 0 && succeeded) {
        kz_queries_answer(core, link, read->tag, read->body, read->size);
    } else if (read->size > 0) {
        kz_queries_refuse(core, link, read->tag, read->body[0], KZ_ANSWER_UNAVAILABLE,
                          KZ_REASON_NO_LEADER);
    } else if (link->watch.tag == read->tag) { /* The watch has not been replaced since. */
        link->watch.is_checking_lag = false;
        link->watch.is_node_up_to_date = succeeded;
        core->has_more |= succeeded; /* Request another step, to resume the stream. */
    }
}

/* Removes the first read of QUEUE, and completes it as a success or a failure according to
 * SUCCEEDED. Returns the read's cost, as the number of lookups in the state machine. */
static uint32_t complete_first(struct kz_core *core, struct kz_read_queue *queue, bool succeeded)
{
    struct kz_read *read = pop(&core->reads, queue);
    struct kz_link_state *link = kz_links_find(&core->links, read->link);
    uint32_t lookups = link != NULL ? read->lookups : 0;
    if (link != NULL) {
        link->pending -= lookups;
        respond(core, link, read, succeeded);
    }
    core->metrics.reads += succeeded;
    free(read);
    return lookups;
}

/* ---- Messages from peers ---- */

void kz_reads_on_index_request(struct kz_core *core, struct kz_peer *peer, uint64_t nonce)
{
    struct kz_reads *reads = &core->reads;
    if (core->role != KZ_LEADER) return;
    for (uint32_t i = 0; i < reads->remote_count; i++) {
        struct kz_read_index *request = &reads->remote[i];
        if (request->peer != peer->id || request->round != 0) continue;
        request->nonce = nonce;
        return;
    }
    if (reads->remote_count == KZ_READ_INDEXES_MAX) return; /* The follower will ask again. */
    reads->remote[reads->remote_count++] = (struct kz_read_index){.peer = peer->id, .nonce = nonce};
}

void kz_reads_on_index(struct kz_core *core, struct kz_peer_pair pair)
{
    /* `pair.first` is the number of the request that the leader is answering. If this process has
     * not used that number yet, the request dates from before a restart, so ignore the response. */
    if (pair.first > core->reads.round) return;
    for (struct kz_read *read = core->reads.waiting.first; read != NULL; read = read->next) {
        if (read == core->reads.first_unassigned || read->round > pair.first) break;
        if (read->index == 0) read->index = pair.second;
    }
}

void kz_reads_on_confirmed(struct kz_core *core, struct kz_peer *peer, struct kz_peer_pair pair)
{
    if (core->role != KZ_LEADER || pair.first != core->reads.term) return;
    if (pair.second > core->reads.round) return;
    if (pair.second > peer->confirmed) peer->confirmed = pair.second;
}

/* ---- Confirmation rounds ---- */

/* Discards all pending leadership confirmations and read index requests, after the term or the
 * leader has changed. A former leader also fails its waiting reads, because it cannot know what is
 * committed now. */
static void reset_rounds(struct kz_core *core)
{
    struct kz_reads *reads = &core->reads;
    if (reads->leader == core->options.id) {
        while (reads->waiting.first != NULL)
            complete_first(core, &reads->waiting, false);
    }
    reads->first_unassigned = reads->waiting.first;
    while (reads->first_unassigned != NULL && reads->first_unassigned->index != 0)
        reads->first_unassigned = reads->first_unassigned->next;
    reads->remote_count = 0;
    reads->confirmed = reads->round;
    reads->term = core->term;
    reads->leader = core->leader;
}

static void send_confirms(struct kz_core *core)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    struct kz_peer_pair pair = {core->reads.term, core->reads.round, 0};
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        if (member->role != KZ_VOTER || member->id == core->options.id) continue;
        kz_peers_send_pair(core, member->id, KZ_PEER_CONFIRM, pair);
    }
    core->reads.sent_ms = core->now_ms;
    core->metrics.confirm_rounds++;
}

/* Assigns the next round number to every read that has none yet. On a leader, the round will
 * confirm the leadership, and INDEX is the commit index that the reads must reflect. On a follower,
 * the round will ask the leader for that index, and INDEX is 0.
 *
 * Returns true if the round is needed, in which case the caller must send its messages.
 */
static bool begin_round(struct kz_core *core, uint64_t index)
{
    struct kz_reads *reads = &core->reads;
    uint64_t round = reads->round + 1;
    bool any = index > 0 && reads->requested_round == round;
    for (; reads->first_unassigned != NULL;
         reads->first_unassigned = reads->first_unassigned->next) {
        reads->first_unassigned->round = round;
        reads->first_unassigned->index = index;
        any = true;
    }
    for (uint32_t i = 0; i < reads->remote_count && index > 0; i++) {
        struct kz_read_index *request = &reads->remote[i];
        if (request->round != 0) continue;
        request->round = round;
        request->index = index;
        any = true;
    }
    if (any) reads->round = round;
    return any;
}

uint64_t kz_reads_request_round(struct kz_core *core)
{
    core->reads.requested_round = core->reads.round + 1;
    return core->reads.requested_round;
}

uint64_t kz_reads_confirmed_round(struct kz_core *core)
{
    const struct kz_membership_fields *members = kz_core_members(core);
    uint64_t rounds[KZ_MEMBERS_MAX];
    unsigned voters = 0;
    for (unsigned i = 0; i < members->count; i++) {
        const struct kz_member *member = &members->members[i];
        if (member->role != KZ_VOTER) continue;
        const struct kz_peer *peer = kz_peers_find(core, member->id);
        uint64_t round = member->id == core->options.id ? core->reads.round
                         : peer != NULL                 ? peer->confirmed
                                                        : 0;
        unsigned at = voters++;
        for (; at > 0 && rounds[at - 1] < round; at--)
            rounds[at] = rounds[at - 1];
        rounds[at] = round;
    }
    return voters == 0 ? 0 : rounds[voters / 2];
}

static bool is_late(const struct kz_core *core)
{
    return core->now_ms - core->reads.sent_ms >= core->options.heartbeat_ms;
}

static void run_leader(struct kz_core *core)
{
    struct kz_reads *reads = &core->reads;
    if (!kz_driver_established(core->driver)) return;

    bool waiting = reads->round > reads->confirmed;
    if (begin_round(core, kz_driver_commit_index(core->driver)) || (waiting && is_late(core)))
        send_confirms(core);
    uint64_t confirmed = kz_reads_confirmed_round(core);
    if (confirmed > reads->confirmed) {
        /* Deferred commands and membership changes may be waiting for this confirmation. They were
         * checked earlier in this step, so request another step to check them again. */
        core->has_more |= reads->requested_round > reads->confirmed;
        reads->confirmed = confirmed;
    }

    uint32_t kept = 0;
    for (uint32_t i = 0; i < reads->remote_count; i++) {
        const struct kz_read_index request = reads->remote[i];
        if (request.round == 0 || request.round > reads->confirmed) {
            reads->remote[kept++] = request;
            continue;
        }
        kz_peers_send_pair(core, request.peer, KZ_PEER_READ_INDEX_ANSWER,
                           (struct kz_peer_pair){request.nonce, request.index, 0});
    }
    reads->remote_count = kept;
}

static void run_follower(struct kz_core *core)
{
    struct kz_reads *reads = &core->reads;
    bool waiting = reads->waiting.first != NULL && reads->waiting.first->index == 0;
    if (!begin_round(core, 0) && !(waiting && is_late(core))) return;
    reads->sent_ms = core->now_ms;
    kz_peers_send_pair(core, reads->leader, KZ_PEER_READ_INDEX,
                       (struct kz_peer_pair){.first = reads->round});
}

/* Returns true if the oldest waiting linearizable read may be answered now. Its read index must be
 * applied and, on a leader, a quorum must have confirmed the leadership. */
static bool may_answer_next(const struct kz_core *core)
{
    const struct kz_read *read = core->reads.waiting.first;
    if (read == NULL || read->index == 0 || read->index > core->applied) return false;
    return core->role != KZ_LEADER || read->round <= core->reads.confirmed;
}

/* Answers the reads that are ready. It alternates between the two queues, so that neither starves
 * the other. */
static void answer_ready_reads(struct kz_core *core)
{
    struct kz_reads *reads = &core->reads;
    uint32_t lookups = 0;
    while (lookups < KZ_STEP_LOOKUPS_MAX && (reads->local.first != NULL || may_answer_next(core))) {
        if (reads->local.first != NULL) lookups += complete_first(core, &reads->local, true);
        if (may_answer_next(core)) lookups += complete_first(core, &reads->waiting, true);
    }
    core->has_more |= lookups >= KZ_STEP_LOOKUPS_MAX;
}

void kz_reads_run(struct kz_core *core)
{
    struct kz_reads *reads = &core->reads;
    if (reads->term != core->term || reads->leader != core->leader) reset_rounds(core);
    if (core->role != KZ_LEADER && core->leader != 0)
        run_follower(core);
    else if (core->leader == core->options.id)
        run_leader(core);

    answer_ready_reads(core);
    while (reads->waiting.first != NULL && !may_answer_next(core) &&
           reads->waiting.first->deadline_ms <= core->now_ms)
        complete_first(core, &reads->waiting, false);
}
