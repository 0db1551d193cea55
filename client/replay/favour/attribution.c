/* SPDX-License-Identifier: Apache-2.0 */
/* Turns entries into changes. Apart from a few exemptions it does not depend on an entry's type: it
 * compares the facts of each application that the state machine lists as changed. */
#include "client/replay/favour/attribution.h"

#include "client/replay/favour/bursts.h"
#include "client/replay/favour/copies.h"
#include "client/replay/favour/deadlines.h"
#include "statemachine/record/evidence.h"
#include "statemachine/record/schema.h"

/* ---- Before an entry ---- */

bool kz_attribution_is_acceptable(const struct kz_machine *machine, const struct kz_entry *entry)
{
    struct kz_outcome outcome;
    return entry->time >= kz_machine_time(machine) &&
           (kz_type_is_clock(entry->type) ||
            !kz_machine_is_duplicate(machine, entry, entry->time, &outcome)) &&
           kz_machine_validate(machine, entry) == KZ_RESULT_OK;
}

static bool is_exempt(struct kz_change_log *log, const struct kz_machine *machine,
                      const struct kz_entry *entry)
{
    struct kz_application_view view;
    if (entry->type == KZ_ENROL || entry->type == KZ_VACANCY) return true;
    if (entry->type == KZ_CLAIM)
        return kz_machine_application(machine, entry->claim.application, &view) &&
               view.state == KZ_CALLED;

    const struct kz_territory_changes *territory =
        kz_change_log_territory(log, kz_machine_territory_of(machine, entry));
    if (entry->type == KZ_APPLICATION)
        return entry->application.has_applied_at ? !territory->has_ended_import
                                                 : entry->application.category == KZ_GENERAL;
    return entry->type == KZ_ATTEND ? !territory->has_ended_import : !territory->has_applications;
}

static bool lacks_document(const struct kz_entry *entry)
{
    const uint8_t *evidence = kz_entry_evidence(entry);

    return evidence != NULL && !kz_evidence_is_document(evidence);
}

/* Sets the author of ACT, which describes ENTRY. Returns false if it is a family's own entry. */
static bool find_author(struct kz_change_log *log, const struct kz_entry *entry, struct kz_act *act)
{
    act->tenure = kz_application_map_get(&log->tenures.by_number, entry->actor);
    act->author = kz_tenures_get(&log->tenures, act->tenure)->author;
    act->role = kz_tenures_get(&log->tenures, act->tenure)->role;
    if (act->tenure != 0 && log->has_signatures && kz_entry_lacks_signature(entry, act->role)) {
        act->tenure = 0;
        act->author = UINT32_MAX; /* All unsigned entries count as one author's. */
        return true;
    }
    if (act->tenure == 0 ? !kz_machine_role_may_write(KZ_PORTAL, entry->type)
                         : !kz_tenures_serves_families(&log->tenures, act->tenure))
        return true;

    const struct kz_fact_subject *subject =
        kz_change_log_find(log, &log->applications, act->application);
    if (subject == NULL || !kz_change_log_is_recent(log, subject->code)) return false;
    act->code = subject->code;
    act->author = subject->code->author;
    act->tenure = subject->code->tenure;
    act->role = subject->code->role;
    return true;
}

static uint32_t position_of(const struct kz_machine *machine, uint32_t application)
{
    struct kz_application_view view;
    return kz_machine_application(machine, application, &view) ? view.position : 0;
}

static void prepare_application(struct kz_change_log *log, const struct kz_machine *machine,
                                uint32_t territory, struct kz_act *act)
{
    struct kz_fact_subject *subject =
        kz_change_log_subject(log, territory, KZ_SUBJECT_APPLICATION, act->application);
    subject->facts = kz_facts_of_application(machine, &log->wishes, act->application);
    act->position_before = position_of(machine, act->application);
    if (act->type == KZ_SECRET) subject->code = act;
    if (act->type == KZ_LEAVE) subject->leave = act;
}

static void prepare_settings(struct kz_change_log *log, const struct kz_machine *machine,
                             uint32_t territory)
{
    struct kz_queue_view queue;
    kz_change_log_territory(log, territory)->settings.facts =
        kz_facts_of_territory(machine, territory);
    for (uint32_t cursor = 0; kz_machine_next_queue(machine, territory, &cursor, &queue);)
        kz_change_log_subject(log, territory, KZ_SUBJECT_QUEUE, kz_facts_queue(queue.id))
            ->facts.cycle = queue.cycle;
}

static void prepare_working_day(struct kz_change_log *log, const struct kz_machine *machine,
                                uint32_t territory, struct kz_added_day day)
{
    struct kz_territory_changes *calendar = kz_change_log_territory(log, territory);
    if (!kz_machine_is_working_day(machine, territory, day.date))
        KZ_ARRAY_PUSH(calendar->added_days, day);
}

struct kz_act *kz_attribution_prepare(struct kz_change_log *log, const struct kz_machine *machine,
                                      const struct kz_entry *entry)
{
    if (kz_type_is_clock(entry->type)) return NULL;
    log->has_signatures |= entry->signature.key_size > 0;
    struct kz_act found = {.time = entry->time,
                           .index = (uint32_t)kz_machine_applied(machine) + 1,
                           .application = (uint32_t)kz_record_application(entry),
                           .type = (uint8_t)entry->type,
                           .lacks_document = lacks_document(entry)};
    if (!find_author(log, entry, &found)) {
        bool may_step_back =
            found.application != 0 && entry->type != KZ_CLAIM && entry->type != KZ_READY;
        if (found.role == KZ_PORTAL && may_step_back &&
            kz_attribution_is_acceptable(machine, entry))
            kz_bursts_take(log, machine, &found);
        return NULL;
    }
    found.is_backdated = entry->type == KZ_APPLICATION && entry->application.has_applied_at;
    if (is_exempt(log, machine, entry)) {
        if (!found.is_backdated || found.author == 0) return NULL;
        found.is_import = true;
    }
    if (!kz_attribution_is_acceptable(machine, entry)) return NULL;

    struct kz_act *act = kz_table_at(&log->acts, kz_table_add(&log->acts));
    uint32_t territory = kz_machine_territory_of(machine, entry);
    *act = found;
    if (act->application != 0) prepare_application(log, machine, territory, act);
    if (entry->type == KZ_APPLICATION) act->application = act->index;
    kz_copies_take(log, machine, entry, act);
    if (entry->type == KZ_POLICY) prepare_settings(log, machine, territory);
    if (entry->type == KZ_CALENDAR && entry->calendar.working)
        prepare_working_day(log, machine, 0, (struct kz_added_day){act, entry->calendar.date});
    if (entry->type == KZ_LOCAL_CALENDAR && entry->local_calendar.working)
        prepare_working_day(log, machine, territory,
                            (struct kz_added_day){act, entry->local_calendar.date});
    return act->is_import ? NULL : act;
}

/* ---- After an entry ---- */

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
        for (enum kz_fact fact = 0; fact < KZ_FACT_END; fact++)
            kz_change_log_set(recording->log, subject, fact, after, recording->origin);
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
    if (kindergarten == 0 || last == NULL || last->has_passed || last->before.wishes[0] == 0)
        return NULL;
    bool is_diverted = kz_facts_wish_rank(&last->before, kindergarten) == KZ_WISHES_MAX &&
                       kz_facts_wish_rank(&subject->facts, last->before.wishes[0]) == KZ_WISHES_MAX;
    return is_diverted ? last->act : NULL;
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

    struct kz_fact_subject *subject = kz_change_log_find(log, &log->applications, number);
    if (subject == NULL && recording->origin.act == NULL && shortening == NULL && cause == NULL)
        return;
    const struct kz_facts after = kz_facts_of_application(recording->machine, &log->wishes, number);
    if (subject == NULL) subject = add_application(recording, change, &after);

    if (type == KZ_MORNING) record_morning(log, subject, &after, cause);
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

static void record_territory(const struct recording *recording)
{
    const struct kz_entry *entry = recording->entry;
    struct kz_change_log *log = recording->log;
    if (entry->type == KZ_APPLICATION) {
        struct kz_territory_changes *territory =
            kz_change_log_territory(log, entry->application.territory);
        territory->has_ended_import |= !entry->application.has_applied_at;
        territory->has_applications = true;
        kz_change_log_territory(log, 0)->has_applications = true;
    } else if (entry->type == KZ_GRANT) {
        struct kz_territory_changes *territory = kz_change_log_territory(
            log, kz_machine_application_territory(recording->machine, entry->grant.application));
        territory->has_ended_import = true;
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
    bool may_reverse = act != NULL || entry->type == KZ_READY || entry->type == KZ_WISH;
    const struct recording recording = {log, machine, entry, {act, .may_reverse = may_reverse}};

    if (act != NULL) act->position_after = position_of(machine, act->application);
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
        record_application(&recording, &change);
        record_exchange(&recording, &change);
    }
}
