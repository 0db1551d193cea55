/* SPDX-License-Identifier: Apache-2.0 */
/* Handles CHANGE requests. A request names the desired state, so it is idempotent, and a client
 * that lost its connection can send it again. Each request is evaluated when it arrives:
 *
 *   CASE                            RESPONSE
 *   The state already holds.        Success, once its membership entry is applied on this node.
 *   An entry is needed.             Success, once the new entry is applied on this node.
 *   Another node should lead.       Success, once that node is known to be the leader.
 *   The change is not possible.     A refusal, once a quorum has confirmed this node's leadership.
 *   Any other case.                 The client is asked to retry later.
 *
 * membership_checks.c validates changes of the members and of the leader. `kezek clock accept`
 * appends a `version` entry with the current version of the rules, which changes nothing except the
 * ledger's time.
 */
#include "node/core/clients/membership_changes.h"

#include "node/core/clients/answers.h"
#include "node/core/clients/authorization.h"
#include "node/core/clients/membership_checks.h"
#include "node/core/clients/proposals.h"
#include "node/core/clients/read_requests.h"
#include "node/core/clients/session_handshake.h"
#include "node/core/clients/write_readiness.h"
#include "node/core/ledger/leader_preference.h"
#include "node/core/ledger/timestamps.h"
#include "node/core/limits.h"
#include "node/core/peers/connection_table.h"
#include "node/core/peers/identity_pins.h"
#include "node/core/peers/round_trip.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"

#include <string.h>

/* ---- Responses ---- */

static void respond(struct kz_core *core, const struct kz_change_waiting *request,
                    struct kz_changed changed, const char *message)
{
    struct kz_link_state *link = kz_links_find(&core->links, request->link);
    if (link == NULL) return;

    changed.leader = core->leader;
    changed.message = (struct kz_text){message, (uint16_t)strlen(message)};
    struct kz_writer writer = kz_links_writer(link, KZ_CHANGE_FRAME_SIZE_MAX);
    kz_changed_encode(&writer, request->tag, &changed);
    kz_links_written(&core->links, link, &writer);
}

/* Returns the response for a change that is complete once entry INDEX is applied. INDEX is 0 if the
 * change needs no entry. */
static struct kz_changed done(uint64_t index)
{
    return (struct kz_changed){.code = KZ_ANSWER_APPLIED, .index = index};
}

/* Returns a response that asks the client to retry later. */
static struct kz_changed retry_later(enum kz_answer_code code, enum kz_reason reason)
{
    return (struct kz_changed){
        .code = (uint8_t)code, .reason = (uint8_t)reason, .retry_ms = KZ_RETRY_MS};
}

static struct kz_changed refused(enum kz_reason reason, enum kz_result result)
{
    return (struct kz_changed){
        .code = KZ_ANSWER_REFUSED, .reason = (uint8_t)reason, .result = (uint8_t)result};
}

/* ---- Waiting requests ---- */

/* Returns true if WAITING can be answered now, with the response in OUT_CHANGED. LOST is true if
 * this node has just lost its leadership. */
static bool is_settled(struct kz_core *core, const struct kz_change_waiting *waiting, bool lost,
                       struct kz_changed *out_changed)
{
    *out_changed = waiting->changed;
    if (waiting->changed.code == KZ_ANSWER_REFUSED) {
        /* Send a refusal only after a quorum has confirmed this node's leadership, because a newer
         * leader might accept the change. */
        if (kz_reads_confirmed_round(core) >= waiting->round) return true;
        *out_changed = retry_later(KZ_ANSWER_NOT_LEADER, KZ_REASON_NONE);
        return lost;
    }
    if (waiting->changed.index > 0) {
        if (core->applied >= waiting->changed.index) return true;
        *out_changed = retry_later(KZ_ANSWER_UNKNOWN, KZ_REASON_NONE);
        return lost && waiting->changed.index > kz_driver_committed(core->driver);
    }
    if (core->leader == waiting->node) return true;

    *out_changed = retry_later(KZ_ANSWER_NOT_LEADER, KZ_REASON_NONE);
    if (core->role != KZ_LEADER && core->leader != 0) return true;

    *out_changed = retry_later(KZ_ANSWER_UNAVAILABLE, KZ_REASON_BEHIND);
    return core->now_ms >= waiting->deadline_ms;
}

void kz_changes_settle(struct kz_core *core, bool lost)
{
    struct kz_changes *changes = &core->changes;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < changes->waiting_count; i++) {
        const struct kz_change_waiting waiting = changes->waiting[i];
        struct kz_changed changed;
        if (is_settled(core, &waiting, lost, &changed))
            respond(core, &waiting, changed,
                    changed.code == KZ_ANSWER_REFUSED ? waiting.message : "");
        else
            changes->waiting[kept++] = waiting;
    }
    changes->waiting_count = kept;
}

/* ---- Evaluation. Each function returns the response, which may have to wait. ---- */

static struct kz_changed propose(struct kz_core *core, const struct kz_entry *entry)
{
    if (kz_proposals_propose_alone(core, entry)) return done(kz_driver_last_index(core->driver));
    return retry_later(KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);
}

/* Appends the membership NEXT, unless an earlier change is not yet committed (Raft thesis, section
 * 4.1). A membership entry repeats the previous entry's timestamp, so it can be appended even while
 * the leader's clock is not trusted. */
static struct kz_changed change_to(struct kz_core *core, uint32_t actor,
                                   const struct kz_membership_fields *next)
{
    if (kz_driver_membership_index(core->driver) > kz_driver_committed(core->driver))
        return retry_later(KZ_ANSWER_UNAVAILABLE, KZ_REASON_CHANGING);

    struct kz_entry entry = {
        .type = KZ_MEMBERSHIP, .time = kz_timestamps_last(core), .actor = actor};
    entry.membership = *next;
    return propose(core, &entry);
}

static struct kz_changed move_leader(struct kz_core *core, uint64_t node)
{
    if (node == core->options.id) return done(0);
    if (!kz_driver_transfer(core->driver, core->now_ms, node))
        return retry_later(KZ_ANSWER_UNAVAILABLE, KZ_REASON_NO_LEADER);

    kz_leader_preference_on_moved(core, node);
    return done(0);
}

static struct kz_changed accept_clock(struct kz_core *core, uint32_t actor)
{
    if (!kz_clock_agrees(&core->clock, core->now_ms, kz_core_members(core), core->options.id,
                         KZ_AGREE_WALL))
        return retry_later(KZ_ANSWER_UNAVAILABLE, KZ_REASON_CLOCK);
    int64_t held_ms = kz_timestamps_held(core);
    if (core->clock_trouble != KZ_REASON_CLOCK_STEP && held_ms == 0) return done(0);

    struct kz_entry entry = {
        .type = KZ_VERSION_ENTRY, .time = kz_timestamps_time(core) + held_ms, .actor = actor};
    entry.version.rules = kz_machine_rules(core->machine);
    /* The entry cannot confirm a clock that is behind the ledger's time. */
    if (core->waits_after_boot) kz_confirmed_clock_accept(core);
    return propose(core, &entry);
}

/* Authorizes, validates and starts CHANGE. MESSAGE must be empty, and may receive an explanation of
 * why the change is not possible. */
static struct kz_changed evaluate(struct kz_core *core, struct kz_link_state *link,
                                  const struct kz_change *change,
                                  char message[static KZ_CHANGE_MESSAGE_SIZE_MAX])
{
    /* A membership change is blocked by everything that blocks writes, except an untrusted clock on
     * the leader. kz_write_gate_of() returns only the first problem that it finds, and it checks
     * the clock last. If it returns a clock problem, there is therefore no other problem, and the
     * change may proceed. */
    const struct kz_write_gate gate = kz_write_gate_of(core);
    enum kz_reason reason = gate.reason;
    bool lacks_clock = reason != KZ_REASON_NONE && reason == core->clock_trouble;
    if (gate.code != KZ_ANSWER_APPLIED && !lacks_clock) {
        if (gate.node != 0) kz_reason_write((uint8_t)reason, gate.node, message);
        return retry_later(gate.code, reason);
    }
    if (core->inflight.actors > 0) /* An `actor` entry in flight may change the client's rights. */
        return retry_later(KZ_ANSWER_BUSY, KZ_REASON_PENDING);

    bool is_clock_change = change->what == KZ_CHANGE_CLOCK;
    reason = kz_authorization_require(core, link,
                                      is_clock_change ? KZ_MAY_ACCEPT_CLOCKS : KZ_MAY_CHANGE);
    if (reason != KZ_REASON_NONE) return refused(reason, KZ_RESULT_NOT_ALLOWED);

    const struct kz_principal *principal = kz_authorization_principal(core, link);
    uint32_t actor = principal->operator_number != 0 ? principal->operator_number
                                                     : principal->administrator_number;
    if (is_clock_change) return accept_clock(core, actor);

    struct kz_membership_check_result validation;
    kz_membership_check(core, change, &validation);
    memcpy(message, validation.message, sizeof(validation.message));
    reason = validation.reason;
    if (reason == KZ_REASON_BEHIND || reason == KZ_REASON_CHANGING || reason == KZ_REASON_NO_LEADER)
        return retry_later(KZ_ANSWER_UNAVAILABLE, reason); /* These conditions are temporary. */
    if (reason != KZ_REASON_NONE) return refused(reason, KZ_RESULT_OK);
    if (change->what == KZ_CHANGE_LEADER) return move_leader(core, change->node);
    if (validation.next.count > 0) return change_to(core, actor, &validation.next);
    return done(kz_driver_membership_index(core->driver));
}

void kz_changes_on_request(struct kz_core *core, struct kz_link_state *link,
                           const struct kz_frame *frame)
{
    struct kz_changes *changes = &core->changes;
    struct kz_change change;
    if (kz_change_decode(frame, &change) != KZ_OK) {
        kz_sessions_disconnect(core, link,
                               "the CHANGE is malformed: see docs/reference/protocol.md");
        return;
    }
    struct kz_change_waiting request = {
        .link = link->number, .tag = frame->tag, .node = change.node};
    request.changed = evaluate(core, link, &change, request.message);

    bool is_refused = request.changed.code == KZ_ANSWER_REFUSED;
    bool is_under_way = request.changed.index > 0 || (request.changed.code == KZ_ANSWER_APPLIED &&
                                                      change.what == KZ_CHANGE_LEADER);
    if (!is_refused && !is_under_way) {
        respond(core, &request, request.changed, request.message);
    } else if (changes->waiting_count >= kz_authorization_share(core, link, KZ_CHANGES_MAX)) {
        respond(core, &request, retry_later(KZ_ANSWER_BUSY, KZ_REASON_PENDING), request.message);
    } else {
        uint64_t trips_ms = KZ_ELECTION_TRIPS * (uint64_t)kz_round_trip_to(core, change.node);
        request.deadline_ms =
            core->now_ms + 2 * (uint64_t)kz_driver_election_ms(core->driver) + trips_ms;
        if (is_refused) request.round = kz_reads_request_round(core);
        changes->waiting[changes->waiting_count++] = request;
    }
}

/* ---- Changes that a leader makes by itself ---- */

/* Adds a missing public key to the membership NEXT, if this node knows that key. Returns true if it
 * added one. It adds at most one key, because each membership entry may change only one node. */
static bool add_key(const struct kz_core *core, struct kz_membership_fields *next)
{
    for (unsigned i = 0; i < next->count; i++) {
        struct kz_member *member = &next->members[i];
        const uint8_t *key =
            member->id == core->options.id ? core->options.self.key : kz_pins_key(core, member->id);
        if (key == NULL || memcmp(member->key, key, KZ_PUBLIC_KEY_SIZE) == 0) continue;
        memcpy(member->key, key, KZ_PUBLIC_KEY_SIZE);
        return true;
    }
    return false;
}

void kz_changes_upgrade_ledger(struct kz_core *core)
{
    if (core->phase != KZ_RUNNING || core->role != KZ_LEADER || core->stopping) return;
    if (!kz_driver_established(core->driver)) return;

    struct kz_entry entry = {.time = kz_timestamps_last(core)};
    if (kz_machine_rules(core->machine) < KZ_RULES_WITH_CHECKPOINTS) {
        entry.type = KZ_VERSION_ENTRY;
        entry.version.rules = KZ_RULES_WITH_CHECKPOINTS;
        if (core->applied == kz_driver_last_index(core->driver))
            kz_proposals_propose_alone(core, &entry);
    } else if (kz_driver_membership_index(core->driver) <= core->applied) {
        entry.type = KZ_MEMBERSHIP;
        entry.membership = *kz_driver_membership(core->driver);
        if (add_key(core, &entry.membership)) kz_proposals_propose_alone(core, &entry);
    }
}
