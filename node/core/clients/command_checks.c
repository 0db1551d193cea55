/* SPDX-License-Identifier: Apache-2.0 */
/* Validates a client's command. The first of these conditions that holds decides its answer:
 *
 *    1. Too many commands are in flight.                          BUSY
 *    2. It is ordered after, or tied to, a deferred command.      deferred behind that one
 *    3. It is tied to a command that was not settled, or whose    the same answer
 *       revision was outdated.
 *    4. It is not exactly one record, or it has a type that       MALFORMED
 *       only the leader may append.
 *    5. It duplicates an applied entry (rule R29).                REPEATED or REFUSED
 *       A client without the present right is treated as in 9.
 *    6. It is ordered after a command that was not settled.       as in 12 or 13, or else BUSY
 *    7. It duplicates a command in flight.                        deferred until that is applied
 *    8. It needs a version of the rules that is not in force.     UNAVAILABLE
 *    9. The client is not authorized (see authorization.h), the   REFUSED, after confirmation
 *       territory is closed to it (see intake.h), or its
 *       revision is outdated (see preconditions.h).
 *   10. The client marked it as independent of earlier commands,  REFUSED, after confirmation
 *       and the rules refuse it.
 *   11. An entry in flight may change what was checked in 9.      deferred until that is applied
 *   12. Memory is exhausted. Applications are refused first.      UNAVAILABLE
 *   13. Its actor has too many refused entries in this minute.    BUSY
 *   14. Otherwise, the command is appended.                       APPLIED, once it is applied
 *
 * The answer in case 5 is final, because the original entry is committed (Raft thesis, section
 * 6.3). In cases 9 and 10, the refusal could be based on stale state. A quorum therefore first
 * confirms that this node is still the leader, as for a linearizable read (section 6.4). The
 * command is then checked again, and is appended if it passes.
 */
#include "node/core/clients/command_checks.h"

#include "client/common/replies/revision.h"
#include "node/core/clients/answers.h"
#include "node/core/clients/authorization.h"
#include "node/core/clients/intake.h"
#include "node/core/clients/ordering.h"
#include "node/core/clients/preconditions.h"
#include "node/core/clients/read_requests.h"
#include "node/core/ledger/scheduled_entries.h"
#include "node/core/limits.h"
#include "node/core/raft/driver.h"
#include "node/core/state.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/infallible_allocation.h"

#include <string.h>

/* The suggested retry delay grows by 1 ms each time that this many commands are rejected with BUSY.
 * The value assumes a throughput of 100,000 commands per second. */
#define REJECTIONS_PER_MS 100

/* The retry delay when memory is exhausted. It is long, because an operator must add memory
 * first. */
#define MEMORY_RETRY_MS 10000

void kz_proposal_append(struct kz_proposal *proposal, const uint8_t *record, size_t size)
{
    uint64_t index = ++proposal->last_index;
    if (proposal->batch == NULL)
        proposal->batch = kz_batch_create(index, proposal->count_max, proposal->size_max);
    uint8_t *copy = kz_batch_add(proposal->batch, proposal->term, (uint32_t)size);
    KZ_ASSERT(copy != NULL);
    memcpy(copy, record, size);
    kz_record_set_time(copy, proposal->time);
}

/* These are not real answers. They indicate that the command was appended or deferred, and will be
 * answered later. */
static const struct kz_answer answer_pending = {.code = KZ_ANSWER_APPLIED};
static const struct kz_answer answer_deferred = {.code = KZ_ANSWER_CODE_END};

/* The reason for deferring a command. */
enum deferral {
    UNCONFIRMED, /* The state may be stale, or an entry in flight may change it. */
    REPEATS,     /* Its request id is in flight or in the ledger. */
    UNCHECKED,   /* It waits behind another deferred command. */
};

static struct kz_answer answer_with(enum kz_answer_code code, enum kz_reason reason,
                                    uint32_t retry_ms)
{
    return (struct kz_answer){
        .code = (uint8_t)code, .reason = (uint8_t)reason, .retry_ms = retry_ms};
}

static struct kz_answer append_command(struct kz_core *core, struct kz_proposal *proposal,
                                       const struct kz_proposed_command *command,
                                       const struct kz_entry *entry)
{
    kz_proposal_append(proposal, command->submitted.command.record,
                       command->submitted.command.size);
    struct kz_waiter waiter = {
        .index = proposal->last_index,
        .term = proposal->term,
        .submission = command->submitted.submission,
        .slot = command->submitted.slot,
        .changed_actor = entry->type == KZ_ACTOR ? entry->actor_entry.number : 0,
        .recoded = entry->type == KZ_SECRET ? (uint32_t)kz_record_application(entry) : 0,
        .child = entry->type == KZ_APPLICATION ? kz_child_tag(entry->application.child) : 0,
        .intake = kz_intake_set_by(core->machine, entry),
    };
    memcpy(waiter.request, entry->request, KZ_ID_SIZE);
    kz_inflight_add(&core->inflight, &waiter);
    kz_preconditions_note(core, entry, waiter.index);
    kz_scheduled_entries_appended(core, waiter.index, entry->type);
    core->metrics.proposals++;
    return answer_pending;
}

/* Returns true if an entry in flight may change the client's rights or COMMAND's preconditions. */
static bool depends_on_flight(const struct kz_core *core, const struct kz_command *command,
                              const struct kz_entry *entry)
{
    return core->inflight.actors > 0 || core->inflight.intakes > 0 ||
           kz_preconditions_are_pending(core, command, entry);
}

static enum kz_lane lane_of(const struct kz_core *core, const struct kz_command *command,
                            const struct kz_entry *entry, enum deferral reason)
{
    if (command->is_ordered) return KZ_LANE_DEPENDENT;
    if (reason == UNCHECKED) return core->inflight.last_lane; /* It is tied to that command. */
    return kz_preconditions_are_pending(core, command, entry) ? KZ_LANE_DEPENDENT : KZ_LANE_PLAIN;
}

/* Postpones the decision on COMMAND until a quorum has confirmed that this node is still the
 * leader. If it repeats or depends on an entry in flight, it also waits until all are applied. */
static struct kz_answer defer(struct kz_core *core, const struct kz_proposal *proposal,
                              const struct kz_proposed_command *command,
                              const struct kz_entry *entry, enum deferral reason)
{
    const struct kz_command *given = &command->submitted.command;
    uint64_t index = kz_driver_commit_index(core->driver);
    if (reason == REPEATS || (reason == UNCONFIRMED && depends_on_flight(core, given, entry)))
        index = proposal->last_index;
    size_t size = KZ_CODE_SIZE + given->size;
    struct kz_deferred *deferred = kz_alloc_resize(NULL, sizeof(*deferred) + size);
    *deferred = (struct kz_deferred){.submitted = command->submitted,
                                     .round = kz_reads_request_round(core),
                                     .index = index,
                                     .repeats = reason == REPEATS,
                                     .is_unchecked = reason == UNCHECKED,
                                     .size = size};
    struct kz_command *kept = &deferred->submitted.command;
    if (given->code != NULL) kept->code = memcpy(deferred->bytes, given->code, KZ_CODE_SIZE);
    kept->record = memcpy(deferred->bytes + KZ_CODE_SIZE, given->record, given->size);
    kz_inflight_defer(&core->inflight, lane_of(core, given, entry, reason), deferred);
    command->link->order.deferred += given->is_ordered;
    return answer_deferred;
}

/* Checks whether COMMAND must be refused without being appended. The returned denial has the result
 * KZ_RESULT_OK if the command passes these checks:
 * 1. The client must be authorized.
 * 2. The territory must take the application of a gateway or a partner.
 * 3. Its subject must have the revision that it states.
 * 4. If the client marked the command as independent of its earlier commands, the queue rules must
 *    accept it now. For any other command, the entries in flight may change the outcome, so the
 *    rules are checked only when its entry is applied. */
static struct kz_denial find_denial(struct kz_core *core, const struct kz_proposed_command *command,
                                    const struct kz_entry *entry)
{
    const struct kz_submitted *submitted = &command->submitted;
    if (submitted->command.has_default_actor &&
        kz_authorization_needs_other_actor(core, command->link, entry))
        return (struct kz_denial){KZ_REASON_OTHER_ACTOR, KZ_RESULT_NOT_ALLOWED,
                                  .depends_on_state = true};
    struct kz_denial denial = kz_authorization_check_command(core, command->link, submitted, entry);
    if (denial.result != KZ_RESULT_OK) return denial;
    if (kz_intake_binds(core->machine, entry) &&
        kz_intake_excludes(kz_intake_for(&core->intakes, core->machine, entry),
                           &entry->application))
        return (struct kz_denial){KZ_REASON_NONE, KZ_RESULT_WRONG_STATE, .depends_on_state = true};
    bool is_changed = !kz_preconditions_hold(core, &submitted->command, entry);
    if (!is_changed && !submitted->command.independent) return denial;
    struct kz_refusal_cause cause;
    enum kz_result result = kz_machine_explain(core->machine, entry, &cause);
    /* The author cannot have read such an object, so reading it again would not help. */
    bool is_unreadable = result == KZ_RESULT_NOT_ALLOWED || result == KZ_RESULT_WRONG_TERRITORY ||
                         result == KZ_RESULT_UNKNOWN_APPLICATION;
    if (is_changed && !is_unreadable)
        return (struct kz_denial){KZ_REASON_CHANGED, KZ_RESULT_WRONG_STATE,
                                  .depends_on_state = true};
    return (struct kz_denial){KZ_REASON_NONE, result, true, cause};
}

/* Refuses COMMAND with DENIAL, unless that decision could still change. It is then deferred for
 * REASON. */
static struct kz_answer refuse(struct kz_core *core, const struct kz_proposal *proposal,
                               const struct kz_proposed_command *command,
                               const struct kz_entry *entry, struct kz_denial denial,
                               enum deferral reason)
{
    /* To save work, the node does not verify signatures from clients whose key it does not know. If
     * the client's key was registered after the command arrived, the signature is therefore still
     * unverified (KZ_CHECK_END). Answer BUSY, so that the client sends the command again. */
    if (denial.reason == KZ_REASON_SIGNATURE && command->submitted.checked == KZ_CHECK_END)
        return answer_with(KZ_ANSWER_BUSY, KZ_REASON_PENDING, KZ_RETRY_MS);
    /* The state may be stale, if another node has become the leader without this node's knowledge.
     * A command that only waited behind others may also depend on their entries. */
    bool is_confirmed =
        command->deferral != NULL && !(command->deferral->is_unchecked &&
                                       depends_on_flight(core, &command->submitted.command, entry));
    if (denial.depends_on_state && !is_confirmed)
        return defer(core, proposal, command, entry, reason);

    core->metrics.refused_without_entry++;
    if (denial.reason != KZ_REASON_NONE && denial.reason != KZ_REASON_CHANGED)
        kz_authorization_refused(core, command->link, entry->actor, denial.reason);
    struct kz_answer answer = {.code = KZ_ANSWER_REFUSED,
                               .result = (uint8_t)denial.result,
                               .reason = (uint8_t)denial.reason,
                               .index = core->applied};
    kz_answer_add_cause(core, command->link, entry, &denial.cause, &answer);
    return answer;
}

/* Returns a BUSY answer. The retry delay grows with the number of commands rejected in this step,
 * so that they do not all return at the same time and get rejected again. */
static struct kz_answer busy_answer(struct kz_core *core)
{
    uint32_t retry_ms = KZ_RETRY_MS + core->busy_count++ / REJECTIONS_PER_MS;
    return answer_with(KZ_ANSWER_BUSY, KZ_REASON_PENDING, retry_ms);
}

/* Returns the answer for ENTRY if the memory or its actor's refusals are exhausted, and otherwise
 * `answer_pending`. */
static struct kz_answer check_limits(struct kz_core *core, const struct kz_proposal *proposal,
                                     const struct kz_entry *entry)
{
    if (entry->type == KZ_APPLICATION ? proposal->lacks_memory : proposal->lacks_reserve)
        return answer_with(KZ_ANSWER_UNAVAILABLE, KZ_REASON_MEMORY_FULL, MEMORY_RETRY_MS);

    uint32_t wait_ms = kz_quota_wait_ms(&core->quota, kz_quota_actor(core, entry), proposal->time);
    if (wait_ms == 0) return answer_pending;
    core->metrics.over_quota++;
    return answer_with(KZ_ANSWER_BUSY, KZ_REASON_REFUSALS, wait_ms);
}

/* Makes the checks from 7 on, for a command that is not in the ledger. */
static struct kz_answer decide_new(struct kz_core *core, struct kz_proposal *proposal,
                                   const struct kz_proposed_command *command,
                                   const struct kz_entry *entry)
{
    const struct kz_inflight *inflight = &core->inflight;
    if (kz_has_request(entry->request) && kz_inflight_has(inflight, entry->request))
        return defer(core, proposal, command, entry, REPEATS);
    if (kz_machine_rules(core->machine) < kz_record_rules(entry))
        return answer_with(KZ_ANSWER_UNAVAILABLE, KZ_REASON_RULES, KZ_RETRY_MS);

    const struct kz_denial denial = find_denial(core, command, entry);
    if (denial.result != KZ_RESULT_OK)
        return refuse(core, proposal, command, entry, denial, UNCONFIRMED);
    if (kz_inflight_changes(inflight, entry->actor) ||
        (kz_intake_binds(core->machine, entry) &&
         kz_inflight_excludes(inflight, &entry->application)) ||
        kz_preconditions_are_pending(core, &command->submitted.command, entry))
        return defer(core, proposal, command, entry, UNCONFIRMED);

    const struct kz_answer answer = check_limits(core, proposal, entry);
    if (answer.code != answer_pending.code) return answer;
    return append_command(core, proposal, command, entry);
}

/* Returns the ANSWER to a duplicate. Causes are not remembered, and the present state does not
 * explain an earlier refusal. But a command that is still invalid has a fault of its own. */
static struct kz_answer explain_retry(const struct kz_core *core,
                                      const struct kz_proposed_command *command,
                                      const struct kz_entry *entry, struct kz_answer answer)
{
    struct kz_refusal_cause cause;

    if (answer.result == KZ_RESULT_INVALID &&
        kz_machine_explain(core->machine, entry, &cause) == KZ_RESULT_INVALID)
        kz_answer_add_cause(core, command->link, entry, &cause, &answer);
    return answer;
}

/* Validates COMMAND, and appends it to PROPOSAL if it passes. Returns the answer for the client,
 * `answer_pending` or `answer_deferred`. The table at the top of this file lists the checks. */
static struct kz_answer decide(struct kz_core *core, struct kz_proposal *proposal,
                               const struct kz_proposed_command *command,
                               const struct kz_entry *entry)
{
    const struct kz_submitted *submitted = &command->submitted;
    const struct kz_order *order = &command->link->order;
    bool is_tied = submitted->command.is_tied;
    struct kz_answer answer =
        is_tied ? submitted->submission->answers[submitted->slot - 1] : answer_pending;

    if (!is_tied && command->deferral == NULL &&
        kz_inflight_count(&core->inflight) >=
            kz_authorization_share(core, command->link, core->options.pending_max))
        return busy_answer(core);
    if (answer.code != answer_deferred.code && !kz_answer_is_settled(&answer)) return answer;
    if (answer.code == answer_deferred.code || kz_order_holds(order, submitted->turn))
        return defer(core, proposal, command, entry, UNCHECKED);
    if (answer.reason == KZ_REASON_CHANGED) return answer;
    if (command->status != KZ_OK) return answer_with(KZ_ANSWER_MALFORMED, KZ_REASON_RECORD, 0);
    if (kz_type_is_clock(entry->type) || kz_type_is_cluster(entry->type))
        return answer_with(KZ_ANSWER_MALFORMED, KZ_REASON_TYPE, 0);
    if (submitted->command.revision != 0 && kz_subject_of_entry(entry).type == 0)
        return answer_with(KZ_ANSWER_MALFORMED, KZ_REASON_NO_SUBJECT, 0);
    if (kz_has_request(entry->request) &&
        kz_answers_find_duplicate(core, entry, proposal->time, &answer)) {
        const struct kz_denial denial =
            kz_authorization_check_retry(core, command->link, submitted, entry, answer.result);
        if (denial.result == KZ_RESULT_OK) return explain_retry(core, command, entry, answer);
        return refuse(core, proposal, command, entry, denial, REPEATS);
    }
    if (!kz_order_rejects(order, submitted->turn))
        return decide_new(core, proposal, command, entry);
    answer = check_limits(core, proposal, entry);
    return answer.code != answer_pending.code ? answer : busy_answer(core);
}

void kz_command_conclude(struct kz_core *core, struct kz_link_state *link,
                         const struct kz_submitted *submitted, const struct kz_answer *answer)
{
    if (link != NULL && answer->code != answer_deferred.code)
        kz_order_decide(&link->order, submitted->turn, kz_answer_is_settled(answer));
    if (answer->code == answer_pending.code || answer->code == answer_deferred.code)
        submitted->submission->answers[submitted->slot] = *answer; /* A tied command reads it. */
    else
        kz_submission_answer(core, submitted->submission, submitted->slot, answer);
}

void kz_command_process(struct kz_core *core, struct kz_proposal *proposal,
                        const struct kz_proposed_command *command, const struct kz_entry *entry)
{
    const struct kz_answer answer = decide(core, proposal, command, entry);
    kz_command_conclude(core, command->link, &command->submitted, &answer);
}
