/* SPDX-License-Identifier: Apache-2.0 */
/* Turns applied entries into changes. It hardly depends on an entry's type: it compares the facts
 * of each application that the state machine lists as changed. */
#include "client/replay/favour/attribution.h"
#include "client/replay/favour/bursts.h"
#include "client/replay/favour/copies.h"
#include "client/replay/favour/deadlines.h"
#include "statemachine/record/schema.h"

struct recording {
    struct kz_change_log *log;
    const struct kz_machine *machine;
    const struct kz_entry *entry;
    struct kz_change_origin origin;
};

static void set_all(const struct recording *recording, struct kz_fact_subject *subject,
                    const struct kz_facts *after)
{
    if (subject->newest != NULL || recording->origin.act != NULL)
        for (enum kz_fact fact = 0; fact < KZ_FACT_END; fact++) {
            struct kz_change_origin origin = recording->origin;
            if (origin.act != NULL && (origin.act->inherited >> fact & 1) != 0) origin.act = NULL;
            kz_change_log_set(recording->log, subject, fact, after, origin);
        }
    subject->facts = *after;
}

/* Returns the recent entry that made TWIN a twin of the application that was called, or NULL. */
static struct kz_act *twin_link(const struct recording *recording, uint64_t twin)
{
    const struct kz_change_log *log = recording->log;
    uint32_t called = (uint32_t)recording->entry->grant.application;
    uint32_t first = kz_facts_of_application(recording->machine, &log->wishes, called).twin;
    const struct kz_fact_change *link = NULL;
    if (first != twin)
        link = kz_change_log_last(log, kz_change_log_find(log, &log->applications, first),
                                  KZ_FACT_TWIN);
    if (link == NULL)
        link = kz_change_log_last(log, kz_change_log_find(log, &log->applications, called),
                                  KZ_FACT_TWIN);
    return link == NULL ? NULL : link->act;
}

/* Returns the recent entry that diverted SUBJECT from its first wish to KINDERGARTEN, or NULL. */
static struct kz_act *diversion(const struct kz_change_log *log,
                                const struct kz_fact_subject *subject, uint32_t kindergarten)
{
    const struct kz_fact_change *last = kz_change_log_last(log, subject, KZ_FACT_WISHES);
    if (kindergarten == 0 || last == NULL) return NULL;
    for (const struct kz_fact_change *change = last; change != NULL; change = change->older) {
        uint32_t first = change->before.wishes[0];
        if (change->fact != KZ_FACT_WISHES) continue;
        if (change->has_passed || !kz_change_log_is_recent(log, change->act)) break;
        if (first != 0 && kz_facts_wish_rank(&change->before, kindergarten) == KZ_WISHES_MAX &&
            kz_facts_wish_rank(&subject->facts, first) == KZ_WISHES_MAX)
            return last->act;
    }
    return NULL;
}

/* Creates the subject of an application that the entry does not name, with its earlier facts. */
static struct kz_fact_subject *add_application(const struct recording *recording,
                                               const struct kz_machine_change *change,
                                               const struct kz_facts *after)
{
    struct kz_fact_subject *subject =
        kz_change_log_subject(recording->log, change->after.queue.territory, KZ_SUBJECT_APPLICATION,
                              (uint32_t)change->application);
    subject->facts = *after;
    if (recording->entry->type == KZ_APPLICATION) {
        subject->facts.category = KZ_GENERAL;
        subject->facts.applied_at = recording->entry->time;
    } else {
        subject->facts.standing.state = change->before.state;
        subject->facts.standing.bulletin = 0;
        subject->facts.is_owed = change->before.owed;
    }
    return subject;
}

/* Records the new state that a `morning` gave to SUBJECT. */
static void record_morning(struct kz_change_log *log, struct kz_fact_subject *subject,
                           const struct kz_facts *after, struct kz_act *penalty)
{
    struct kz_change_origin origin = {subject->shortening, .is_indirect = true,
                                      .may_reverse = subject->facts.standing.state == KZ_RESTING};
    if (!kz_change_log_is_recent(log, origin.act) && kz_change_log_is_recent(log, penalty))
        origin.act = NULL;
    if (origin.act == NULL && penalty != NULL) {
        const struct kz_facts waiting = {.standing.state = KZ_WAITING};
        kz_change_log_set(log, subject, KZ_FACT_STANDING, &waiting, origin);
        origin.act = penalty;
    }
    kz_change_log_set(log, subject, KZ_FACT_STANDING, after, origin);
}

static bool holds_turn(const struct kz_machine_standing *standing)
{
    return standing->state == KZ_CALLED || standing->state == KZ_REFERRED;
}

/* Follows a correction that ended a call or a referral, until the application again has the facts
 * with which it held that. The lowest category counts, so raising it first does not help. */
static void record_correction(const struct recording *recording, struct kz_fact_subject *subject,
                              const struct kz_machine_change *change)
{
    struct kz_act *act = recording->origin.act;
    uint32_t queue = kz_facts_queue(change->before.queue);

    if (!holds_turn(&change->before))
        subject->held_category = KZ_OUT_OF_TURN;
    else if (change->before.category > subject->held_category)
        subject->held_category = change->before.category;
    if (act != NULL && holds_turn(&change->before) && kz_entry_cancels(recording->entry)) {
        if (subject->correction != NULL) subject->correction->is_standing_correction = false;
        act->has_cancelled = act->is_standing_correction = true;
        subject->correction = act;
        subject->corrected_queue = queue == subject->facts.queue ? 0 : queue;
        subject->corrected_category = subject->held_category;
    }
    if (subject->correction == NULL) return;
    if (subject->corrected_queue != 0 ? subject->facts.queue == subject->corrected_queue
                                      : subject->facts.category <= subject->corrected_category)
        subject->correction->is_standing_correction = false;
}

/* Returns true if a recent entry for SUBJECT alone ended its call, so that the place remained. */
static bool has_lost_call(const struct kz_change_log *log, const struct kz_fact_subject *subject)
{
    for (const struct kz_fact_change *change = subject->newest; change != NULL;
         change = change->older)
        if (change->fact == KZ_FACT_STANDING && change->before.standing.state == KZ_CALLED &&
            change->act->application != 0 && kz_change_log_is_recent(log, change->act))
            return true;
    return false;
}

/* Returns the recent change of the state of SUBJECT that an entry without an author only completes
 * or reacts to, or NULL. */
static const struct kz_fact_change *continued_change(const struct recording *recording,
                                                     const struct kz_fact_subject *subject,
                                                     uint32_t new_state)
{
    enum kz_entry_type type = recording->entry->type;
    uint32_t state = subject->facts.standing.state;
    const struct kz_fact_change *last =
        kz_change_log_last(recording->log, subject, KZ_FACT_STANDING);
    bool continues = false;
    if (last == NULL || recording->origin.act != NULL) return NULL;

    if (state == KZ_RESTING || state == KZ_PAUSED)
        continues = type == KZ_READY || type == KZ_WISH || type == KZ_MORNING;
    else if (state == KZ_REFERRED && last->act->type != KZ_RENEW)
        continues =
            type == KZ_ENROL ? !last->act->is_step : type == KZ_DECLINE || type == KZ_MORNING;
    else if (new_state == KZ_CALLED || (state == KZ_CALLED && type == KZ_MORNING))
        continues = has_lost_call(recording->log, subject);
    return continues ? last : NULL;
}

/* Records a new state that must not clear the change LAST, because the child may still be without
 * what that change took. The end of a referral also changes other facts, such as the wishes. */
static void record_continuation(struct recording recording, struct kz_fact_subject *subject,
                                const struct kz_facts *after, const struct kz_fact_change *last)
{
    recording.origin.act = last->act;
    recording.origin.continued = last;
    recording.origin.is_indirect = true;
    recording.origin.may_reverse |= subject->facts.standing.state == KZ_RESTING;
    if (subject->facts.standing.state == KZ_REFERRED) set_all(&recording, subject, after);
    kz_change_log_set(recording.log, subject, KZ_FACT_STANDING, after, recording.origin);
}

static void record_application(const struct recording *recording,
                               const struct kz_machine_change *change)
{
    struct kz_change_log *log = recording->log;
    enum kz_entry_type type = recording->entry->type;
    uint32_t number = (uint32_t)change->application;
    bool has_new_state = change->before.state != change->after.state;
    struct kz_act *shortening = NULL;
    struct kz_act *cause = NULL;
    if (has_new_state && (change->after.state == KZ_CALLED || change->after.state == KZ_REFERRED))
        shortening = kz_deadlines_shortening(log, recording->machine, change);
    if (type == KZ_MORNING) cause = kz_deadlines_penalty(log, change);
    if (type == KZ_GRANT && change->after.owed) cause = twin_link(recording, number);
    if (has_new_state && change->before.state == KZ_REFERRED)
        kz_bursts_end_referral(log, number, type == KZ_ENROL);

    struct kz_fact_subject *subject = kz_change_log_find(log, &log->applications, number);
    if (subject == NULL && recording->origin.act == NULL && shortening == NULL && cause == NULL)
        return;
    const struct kz_facts after = kz_facts_of_application(recording->machine, &log->wishes, number);
    if (subject == NULL) subject = add_application(recording, change, &after);

    const struct kz_fact_change *last =
        has_new_state ? continued_change(recording, subject, change->after.state) : NULL;
    bool is_by_setting =
        kz_change_log_is_recent(log, subject->shortening) || kz_change_log_is_recent(log, cause);
    if (last != NULL && !(type == KZ_MORNING && is_by_setting))
        record_continuation(*recording, subject, &after, last);
    else if (type == KZ_MORNING)
        record_morning(log, subject, &after, cause);
    if (type == KZ_GRANT) {
        struct kz_change_origin origin = {cause, .is_indirect = true};
        kz_change_log_set(log, subject, KZ_FACT_OWED, &after, origin);
        origin.act = diversion(log, subject, after.standing.kindergarten);
        kz_change_log_set(log, subject, KZ_FACT_STANDING, &after, origin);
    }
    set_all(recording, subject, &after);
    record_correction(recording, subject, change);
    if (has_new_state) subject->shortening = shortening;
}

static void record_cycles(const struct recording *recording,
                          const struct kz_territory_changes *territory)
{
    struct kz_queue_view queue;
    if (territory->queues.count == 0) return;
    for (uint32_t cursor = 0;
         kz_machine_next_queue(recording->machine, territory->number, &cursor, &queue);) {
        struct kz_fact_subject *subject =
            kz_change_log_find(recording->log, &territory->queues, kz_facts_queue(queue.id));
        if (subject != NULL) set_all(recording, subject, &(struct kz_facts){.cycle = queue.cycle});
    }
}

static void end_import(const struct kz_change_log *log, struct kz_territory_changes *territory)
{
    if (territory->import_end == 0) territory->import_end = (uint32_t)log->index;
}

static void record_territory(const struct recording *recording)
{
    const struct kz_entry *entry = recording->entry;
    struct kz_change_log *log = recording->log;
    if (entry->type == KZ_APPLICATION) {
        struct kz_territory_changes *territory =
            kz_change_log_territory(log, entry->application.territory);
        if (!entry->application.has_applied_at) end_import(log, territory);
        territory->has_applications = true;
        kz_change_log_territory(log, 0)->has_applications = true;
    } else if (entry->type == KZ_GRANT) {
        struct kz_territory_changes *territory = kz_change_log_territory(
            log, kz_machine_application_territory(recording->machine, entry->grant.application));
        end_import(log, territory);
        record_cycles(recording, territory);
    } else if (entry->type == KZ_POLICY) {
        struct kz_territory_changes *territory =
            kz_change_log_territory(log, entry->policy.territory);
        const struct kz_facts after = kz_facts_of_territory(recording->machine, territory->number);
        set_all(recording, &territory->settings, &after);
        record_cycles(recording, territory);
    } else if (entry->type == KZ_KINDERGARTEN) {
        const struct kz_kindergarten_fields *fields = &entry->kindergarten;
        set_all(recording,
                kz_change_log_subject(log, fields->territory, KZ_SUBJECT_KINDERGARTEN,
                                      fields->kindergarten),
                &(struct kz_facts){.is_open = fields->open});
    }
}

/* If CHANGE completed an exchange, records which member took this child's place. */
static void record_exchange(const struct recording *recording,
                            const struct kz_machine_change *change)
{
    struct kz_machine_change other;
    struct kz_change_log *log = recording->log;
    if (change->before.transfer == 0 || change->after.attends != change->before.destination) return;

    for (uint32_t cursor = 0; kz_machine_next_change(recording->machine, &cursor, &other);) {
        if (other.before.destination != change->before.attends) continue;
        struct kz_fact_subject *subject =
            kz_change_log_subject(log, change->after.queue.territory, KZ_SUBJECT_APPLICATION,
                                  (uint32_t)change->application);
        subject->facts = kz_facts_of_application(recording->machine, &log->wishes, subject->number);
        subject->successor = (uint32_t)other.application;
        subject->exchanged_place = change->before.attends;
        subject->exchanged_at = log->now;
    }
}

static void record_sections(const struct recording *recording)
{
    struct kz_change_log *log = recording->log;
    const struct kz_entry *entry = recording->entry;
    struct kz_section_move move;

    kz_section_table_take(&log->sections, recording->machine, entry);
    kz_merged_territories_take(&log->merged, &log->sections, recording->machine, entry);
    if (!kz_section_moves_take(&log->moves, &log->sections, recording->machine, entry, &move))
        return;
    const struct kz_fact_subject *subject =
        kz_change_log_find(log, &log->applications, (uint32_t)kz_record_application(entry));
    if (subject != NULL && subject->leave != NULL && subject->leave->index == move.index)
        subject->leave->is_first_assignment = !move.knew_language;
}

void kz_attribution_record(struct kz_change_log *log, const struct kz_machine *machine,
                           const struct kz_entry *entry, struct kz_act *act)
{
    struct kz_machine_change change;
    /* A join or a closing takes nothing back. */
    bool may_reverse = (act != NULL || entry->type == KZ_READY || entry->type == KZ_WISH) &&
                       log->part.role != KZ_REORGANISING_JOIN &&
                       log->part.role != KZ_REORGANISING_CLOSING;
    const struct recording recording = {log, machine, entry, {act, .may_reverse = may_reverse}};

    if (act != NULL) act->position_after = kz_facts_real_position(machine, act->application);
    kz_wish_table_take(&log->wishes, machine, entry);
    record_territory(&recording);
    record_sections(&recording);
    if (entry->type == KZ_ACTOR)
        kz_tenures_take(&log->tenures, entry, (uint32_t)log->index,
                        !kz_change_log_territory(log, 0)->has_applications);
    if (entry->type == KZ_APPLICATION && act == NULL) {
        kz_copies_take(log, machine, entry, NULL);
        return;
    }
    for (uint32_t cursor = 0; kz_machine_next_change(machine, &cursor, &change);) {
        if (kz_facts_only_moves_call(&change)) continue;
        record_application(&recording, &change);
        record_exchange(&recording, &change);
    }
}
