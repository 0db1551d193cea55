/* SPDX-License-Identifier: Apache-2.0 */
/* Builds an action (the summary of a ledger entry) from the entry's fields, and looks up the
 * remaining details in the state machine. */
#include "client/replay/report/entry_summary.h"

#include "client/replay/favour/tenures.h"
#include "statemachine/record/evidence.h"
#include "statemachine/record/key_fingerprint.h"
#include "statemachine/record/schema.h"

#include <string.h>

#define NEW_CODE_AGE_MS_MAX (30 * INT64_C(86400000))

uint8_t kz_author_of(const struct kz_entry *entry, const struct kz_actor_fields *writer,
                     bool has_actors)
{
    if (kz_type_is_clock(entry->type)) return KZ_AUTHOR_CLOCK;
    if (kz_type_is_cluster(entry->type)) return KZ_AUTHOR_CLUSTER;
    if (writer != NULL) return writer->role;
    return has_actors ? KZ_AUTHOR_UNREGISTERED : KZ_AUTHOR_IMPORT;
}

/* Only in a restore do the rules accept an entry of an unregistered actor. A voided code is also
 * recognized in a ledger that has no actors. */
bool kz_is_by_restore(const struct kz_machine *machine, const struct kz_entry *entry,
                      enum kz_result result, uint8_t author)
{
    return result == KZ_RESULT_OK && (author == KZ_AUTHOR_UNREGISTERED ||
                                      kz_machine_author(machine, entry) == KZ_AUTHOR_RESTORE);
}

void kz_action_attribute(struct kz_action *action, const struct kz_entry *entry,
                         const struct kz_actor_fields *writer, bool has_actors, bool has_signatures)
{
    uint8_t author = kz_author_of(entry, writer, has_actors);
    bool is_unsigned = has_signatures && kz_entry_lacks_signature(entry, author);
    action->author = is_unsigned ? KZ_AUTHOR_UNSIGNED : author;
    action->actor = is_unsigned ? 0 : entry->actor;
}

bool kz_action_follows_new_code(const struct kz_action *action, const struct kz_action *earlier)
{
    return action->author == KZ_PORTAL && earlier->type == KZ_SECRET &&
           earlier->application == action->application &&
           action->time - earlier->time <= NEW_CODE_AGE_MS_MAX;
}

/* ---- Data from the entry ---- */

/* The category general is no privilege, so it needs no supporting document. */
static uint8_t evidence_status(const struct kz_entry *entry, uint8_t new_category)
{
    const uint8_t *evidence = kz_entry_evidence(entry);

    if (evidence == NULL || new_category == KZ_GENERAL) return KZ_EVIDENCE_NOT_NEEDED;
    return kz_evidence_is_document(evidence) ? KZ_EVIDENCE_SHOWN : KZ_EVIDENCE_MISSING;
}

static void read_fields(struct kz_action *action, const struct kz_entry *entry)
{
    switch (entry->type) {
    case KZ_TERRITORY: action->territory = entry->territory.territory; break;
    case KZ_POLICY: action->territory = entry->policy.territory; break;
    case KZ_KINDERGARTEN:
        action->territory = entry->kindergarten.territory;
        action->kindergarten = entry->kindergarten.kindergarten;
        break;
    case KZ_ACTOR:
        action->territory = entry->actor_entry.territory;
        action->kindergarten = entry->actor_entry.kindergarten;
        break;
    case KZ_APPLICATION:
        action->territory = entry->application.territory;
        action->birth_year = entry->application.birth_year;
        action->kind = entry->application.kind;
        action->applied_at = entry->application.applied_at;
        action->new_category = entry->application.category;
        break;
    case KZ_RECLASSIFY: action->new_category = entry->reclassify.category; break;
    case KZ_CLAIM: action->kindergarten = entry->claim.kindergarten; break;
    case KZ_VACANCY:
    case KZ_RETRACT:
        action->kindergarten = entry->places.kindergarten;
        action->birth_year = entry->places.birth_year;
        action->kind = entry->places.kind;
        action->places = entry->places.places;
        break;
    case KZ_PUBLISH:
    case KZ_MORNING: action->territory = entry->clock.territory; break;
    case KZ_TWIN: action->twin = entry->twin.twin; break;
    case KZ_EXTEND: action->last_day = entry->extend.last_day; break;
    case KZ_REDATE: action->applied_at = entry->redate.applied_at; break;
    case KZ_ATTEND: action->kindergarten = entry->attend.kindergarten; break;
    case KZ_TRANSFER: action->transfer = entry->transfer; break;
    case KZ_POSTPONE: action->until = entry->postpone.until; break;
    case KZ_CALENDAR: action->day = entry->calendar; break;
    case KZ_LOCAL_CALENDAR:
        action->territory = entry->local_calendar.territory;
        action->day.date = entry->local_calendar.date;
        action->day.working = entry->local_calendar.working;
        break;
    case KZ_DETAILS:
        action->territory = entry->details.territory;
        action->kindergarten = entry->details.kindergarten;
        break;
    default: break;
    }
}

/* ---- Data from the state machine ---- */

uint32_t kz_action_kindergarten_of(const struct kz_machine_change *change)
{
    if (change->before.destination != 0) return change->before.destination;
    if (change->after.destination != 0) return change->after.destination;
    if (change->before.kindergarten != 0) return change->before.kindergarten;
    return change->after.kindergarten;
}

/* Finds the standings of APPLICATION before and after the last entry, which may be equal. Returns
 * false if there is no such application. */
static bool find_change(const struct kz_machine *machine, uint64_t application,
                        struct kz_machine_change *out_change)
{
    struct kz_machine_standing standing;
    if (application == 0 || !kz_machine_standing(machine, application, &standing)) return false;

    for (uint32_t cursor = 0; kz_machine_next_change(machine, &cursor, out_change);)
        if (out_change->application == application) return true;
    *out_change = (struct kz_machine_change){application, standing, standing};
    return true;
}

/* Adds the queue and the kindergarten of the action's application, and the values that the entry
 * replaced in it. */
static void add_application(const struct kz_machine *machine, struct kz_action *action)
{
    struct kz_machine_change change;
    if (!find_change(machine, action->application, &change)) return;
    const struct kz_machine_standing *before = &change.before;
    const struct kz_machine_standing *after = &change.after;

    action->territory = after->queue.territory;
    action->birth_year = after->queue.birth_year;
    action->kind = after->queue.kind;
    action->states[0] = before->state;
    action->states[1] = after->state;
    action->is_owed = after->owed;
    action->was_owed = before->owed;
    action->was_in_transfer = before->destination != 0;
    switch (action->type) {
    case KZ_RECLASSIFY: action->old_category = before->category; break;
    case KZ_LEAVE: action->kindergarten = before->attends; break;
    case KZ_CORRECT: action->change.old_queue = before->queue; break;
    case KZ_REDATE: action->change.old_applied_at = before->applied_at; break;
    case KZ_WISH:
        memcpy(action->change.wishes[0], before->wishes, sizeof before->wishes);
        memcpy(action->change.wishes[1], after->wishes, sizeof after->wishes);
        break;
    default: break;
    }
    if (action->kindergarten == 0) action->kindergarten = kz_action_kindergarten_of(&change);
}

static void add_territory(const struct kz_machine *machine, struct kz_action *action)
{
    struct kz_kindergarten_fields kindergarten;
    struct kz_territory_fields territory = {0};
    struct kz_policy_fields policy;
    if (action->territory == 0 && action->kindergarten != 0 &&
        kz_machine_kindergarten(machine, action->kindergarten, &kindergarten))
        action->territory = kindergarten.territory;
    if (!kz_machine_territory(machine, action->territory, &territory, &policy))
        (void)kz_machine_territory_at(machine, 1, &territory, &policy);
    action->utc_offset_minutes = territory.utc_offset_minutes;
}

/* Returns true if R46 makes ENTRY a duplicate. ENTRY is an `application`, a `reinstate` or a
 * `correct` entry of ACTION's territory that was refused as one. */
static bool has_place(const struct kz_machine *machine, const struct kz_entry *entry,
                      const struct kz_action *action)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    struct kz_application_view view;
    if (!kz_machine_territory(machine, action->territory, &territory, &policy) ||
        policy.transfers != KZ_SETTING_ON)
        return false;
    if (entry->type == KZ_APPLICATION)
        return kz_machine_find_child(machine, action->territory, entry->application.kind,
                                     entry->application.child, KZ_CHILD_ATTENDS);
    if (!kz_machine_application(machine, action->application, &view)) return false;
    uint8_t kind = entry->type == KZ_CORRECT ? entry->correct.kind : view.queue.kind;
    return kz_machine_find_child(machine, action->territory, kind, view.child, KZ_CHILD_ATTENDS);
}

static const char *result_key_of(const struct kz_machine *machine, const struct kz_entry *entry,
                                 const struct kz_action *action)
{
    enum kz_entry_type type = entry->type;
    if (action->result == KZ_RESULT_DUPLICATE) {
        if (type == KZ_IDENTIFY) return "duplicate_identity";
        if (type == KZ_ATTEND || has_place(machine, entry, action)) return "duplicate_attends";
    }
    if (action->result == KZ_RESULT_INVALID &&
        kz_machine_rules(machine) >= KZ_RULES_WITH_ATTENDANCE) {
        if (type == KZ_POSTPONE && action->application != 0) return "invalid_until";
        /* A refused `redate` keeps the wording of released versions. */
        if (type != KZ_REDATE && kz_entry_lacks_evidence(entry)) return "invalid_evidence";
    }
    if (action->result == KZ_RESULT_NOT_NEXT && type == KZ_TRANSFER) return "not_next_transfer";
    return kz_enum_name(&kz_result_names, action->result);
}

bool kz_actions_read(struct kz_actions *actions, const struct kz_machine *machine,
                     const struct kz_entry *entry, enum kz_result result,
                     const struct kz_actor_fields *writer, struct kz_action *out_action)
{
    struct kz_action action = {
        .index = kz_machine_applied(machine),
        .time = entry->time,
        .type = (uint8_t)entry->type,
        .result = (uint8_t)result,
        .old_category = KZ_CATEGORY_END,
        .new_category = KZ_CATEGORY_END,
        .application = kz_record_application(entry),
    };
    actions->has_signatures |= entry->signature.key_size > 0;
    kz_action_attribute(&action, entry, writer, actions->has_actors, actions->has_signatures);
    if (kz_is_by_restore(machine, entry, result, action.author))
        action.author = KZ_AUTHOR_RESTORING;
    if (entry->type == KZ_APPLICATION && result == KZ_RESULT_OK) action.application = action.index;
    action.is_fingerprint = kz_fingerprint_follow(&actions->has_fingerprint, entry, result);
    if (action.is_fingerprint) action.result = KZ_RESULT_OK;
    actions->has_actors = kz_machine_has_actors(machine);
    read_fields(&action, entry);
    action.evidence = evidence_status(entry, action.new_category);
    const uint8_t *evidence = kz_entry_evidence(entry);
    if (evidence != NULL) memcpy(action.evidence_bytes, evidence, KZ_ID_SIZE);
    add_application(machine, &action);
    action.has_cancelled = kz_entry_cancels(entry) && action.states[0] != action.states[1];
    if (result == KZ_RESULT_OK &&
        !kz_replaced_values_take(&actions->replaced, machine, entry, &action.change))
        return false;
    add_territory(machine, &action);
    action.result_key = result_key_of(machine, entry, &action);
    *out_action = action;
    return true;
}

void kz_actions_finish(struct kz_actions *actions)
{
    kz_replaced_values_finish(&actions->replaced);
}
