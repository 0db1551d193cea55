/* SPDX-License-Identifier: Apache-2.0 */
/* Detects the entries that an auditor should review (findings). Those about attendance and
 * transfers are in attendance_findings.c, and those about sections in section_findings.c. */
#include "client/replay/report/findings.h"

#include "client/replay/history/declines.h"
#include "client/replay/report/attendance_findings.h"
#include "client/replay/report/early_openings.h"
#include "client/replay/report/operation_findings.h"
#include "client/replay/report/section_findings.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define DAY_S 86400
/* The start and the end of working hours, in minutes since midnight. */
#define OPENS       (8 * 60)
#define CLOSES      (20 * 60)
#define DAY_MINUTES 1440
#define IDLE_DAYS   180

/* The numbers are a part of permanent names, so a new kind takes the next unused one. */
static const struct {
    const char *name;
    int number;
} kinds[KZ_FINDING_END] = {
    [KZ_FINDING_OLD_DATE] = {"old_date", 1},
    [KZ_FINDING_NO_EVIDENCE] = {"no_paper", 2},
    [KZ_FINDING_OFF_HOURS] = {"off_hours", 3},
    [KZ_FINDING_REDATED] = {"redated", 4},
    [KZ_FINDING_RESTORED] = {"restored", 5},
    [KZ_FINDING_TWINS] = {"twins", 6},
    [KZ_FINDING_REVOKED] = {"revoked", 7},
    [KZ_FINDING_EXTENDED] = {"extended", 8},
    [KZ_FINDING_RENEWED] = {"renewed", 9},
    [KZ_FINDING_CANCELLED] = {"cancelled", 10},
    [KZ_FINDING_PROTECTION_OFF] = {"protection_off", 11},
    [KZ_FINDING_OUTAGE_DAY_OFF] = {"outage_day_off", 12},
    [KZ_FINDING_TAKEN_BACK] = {"taken_back", 13},
    [KZ_FINDING_DECLINED] = {"declined", 14},
    [KZ_FINDING_ATTEND] = {"attend", 15},
    [KZ_FINDING_REASSIGNED] = {"reassigned", 16},
    [KZ_FINDING_SECTION_CHANGED] = {"section_changed", 17},
    [KZ_FINDING_SECTION_CLAIMED] = {"section_claimed", 18},
    [KZ_FINDING_IDENTIFY] = {"identify", 19},
    [KZ_FINDING_LEFT_AFTER_EXCHANGE] = {"left_after_exchange", 20},
    [KZ_FINDING_CANCELLED_TRANSFERS] = {"cancelled_transfers", 21},
    [KZ_FINDING_ATTENDS_AND_WAITS] = {"attends_and_waits", 22},
    [KZ_FINDING_WAITS_ELSEWHERE] = {"waits_elsewhere", 23},
    [KZ_FINDING_ATTENDS_TWICE] = {"attends_twice", 24},
    [KZ_FINDING_IDLE_KEY] = {"idle_key", 25},
    [KZ_FINDING_NOT_ALLOWED] = {"not_allowed", 26},
    [KZ_FINDING_REFUSED] = {"refused", 27},
    [KZ_FINDING_CLOCK_REFUSED] = {"clock_refused", 28},
    [KZ_FINDING_CLOCK_CHANGED] = {"clock_changed", 29},
    [KZ_FINDING_OPENED_EARLY] = {"opened_early", 30},
    [KZ_FINDING_BY_RESTORE] = {"by_restore", 31},
    [KZ_FINDING_JOINED] = {"joined", 32},
    /* A closing keeps its name when a later run completes it. */
    [KZ_FINDING_CLOSED_YEAR] = {"closed_year", 33},
    [KZ_FINDING_PARTLY_CLOSED] = {"partly_closed", 33},
    [KZ_FINDING_FALSE_MOVE] = {"false_move", 34},
};

const char *kz_finding_name(enum kz_finding_kind kind)
{
    return kinds[kind].name;
}

void kz_finding_format_name(enum kz_finding_kind kind, const struct kz_action *action,
                            char out[static KZ_FINDING_NAME_SIZE])
{
    /* One entry can cause several findings of a kind, which then differ in their subjects. */
    uint64_t subject = action->same_child;
    if (kind == KZ_FINDING_OUTAGE_DAY_OFF) subject = action->territory;
    if (kind == KZ_FINDING_SECTION_CHANGED) subject = action->kindergarten;
    if (kind == KZ_FINDING_CANCELLED_TRANSFERS) subject = action->application;

    int size =
        snprintf(out, KZ_FINDING_NAME_SIZE, "N%" PRIu64 "-%d", action->index, kinds[kind].number);
    if (subject != 0)
        (void)snprintf(out + size, KZ_FINDING_NAME_SIZE - (size_t)size, "-%" PRIu64, subject);
}

/* ---- Detecting findings ---- */

static bool is_working_time(struct kz_finding_check *check)
{
    int32_t minutes = 0;
    int32_t date = kz_date_at(check->action->time, check->action->utc_offset_minutes, &minutes);
    return kz_machine_is_working_day(check->machine, check->action->territory, date) &&
           minutes >= OPENS && minutes < CLOSES;
}

/* Checks an `application` or `reclassify` entry that assigns a privileged category. It is flagged
 * if it has no supporting document, or if it was written outside working hours. */
static void check_category(struct kz_finding_check *check)
{
    const struct kz_action *action = check->action;
    if (action->new_category == KZ_GENERAL ||
        !kz_check_past(check, action->territory)->has_imported)
        return;
    if (action->evidence == KZ_EVIDENCE_MISSING) kz_check_mark(check, KZ_FINDING_NO_EVIDENCE);
    if (!is_working_time(check)) kz_check_mark(check, KZ_FINDING_OFF_HOURS);
}

static void check_application(struct kz_finding_check *check)
{
    int32_t minutes = 0;
    const struct kz_action *action = check->action;
    struct kz_territory_past *past = kz_check_past(check, action->territory);
    if (!check->entry->application.has_applied_at) {
        past->has_imported = true;
    } else if (past->has_imported &&
               kz_date_at(action->applied_at, action->utc_offset_minutes, &minutes) <
                   kz_date_at(action->time, action->utc_offset_minutes, &minutes)) {
        kz_check_mark(check, KZ_FINDING_OLD_DATE);
    }
    check_category(check);
}

static void check_places(struct kz_finding_check *check)
{
    struct kz_findings *findings = check->findings;
    const struct kz_places_fields *places = &check->entry->places;
    uint32_t now = (uint32_t)(check->action->time / 1000);
    const struct kz_queue_id queue = {check->action->territory, places->birth_year, places->kind};
    uint32_t key = kz_check_queue_key(check, places->kindergarten, queue);
    if (check->action->type == KZ_VACANCY) {
        (void)kz_check_replace(check, &findings->reported, key, now);
    } else {
        uint32_t before = kz_check_read(check, &findings->reported, key);
        if (before != 0 && now - before < DAY_S) kz_check_mark(check, KZ_FINDING_TAKEN_BACK);
    }
}

/* Records a finding if a `territory` entry changes the territory's UTC offset in the daytime.
 * Daytime lies between the `morning` and `evening` hours in the territory's settings. The entry's
 * local time is computed with the old offset, because the day's schedule of offering places was
 * based on it. */
static void check_utc_offset(struct kz_finding_check *check)
{
    int32_t minutes = 0;
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    struct kz_territory_past *past = kz_check_past(check, check->action->territory);
    int32_t offset = check->entry->territory.utc_offset_minutes;
    bool has_changed = past->has_offset && past->offset_minutes != offset;
    (void)kz_date_at(check->action->time, past->offset_minutes, &minutes);
    past->has_offset = true;
    past->offset_minutes = offset;
    (void)kz_machine_territory(check->machine, check->action->territory, &territory, &policy);
    if (has_changed && minutes >= policy.morning && minutes < policy.evening)
        kz_check_mark(check, KZ_FINDING_CLOCK_CHANGED);
}

static void check_decline(struct kz_finding_check *check)
{
    struct kz_count_map *declined = &check->findings->declined;
    uint32_t count = kz_check_read(check, declined, (uint32_t)check->action->application) + 1;
    (void)kz_check_replace(check, declined, (uint32_t)check->action->application, count);
    struct kz_action action = *check->action;
    action.is_declined_call = action.states[0] == KZ_CALLED;
    if (count >= KZ_DECLINES_MIN) kz_check_mark_as(check, KZ_FINDING_DECLINED, &action);
}

/* Records the entries that an actor writes on its first day after a long silence. A forgotten key
 * is the one that is most likely to be in other hands. A key's actor for a further section does not
 * end its silence. An operation is listed with its authors, so its further entries are omitted. */
static void check_idleness(struct kz_finding_check *check)
{
    struct kz_findings *findings = check->findings;
    const struct kz_action *action = check->action;
    struct kz_section_table *sections = &findings->sections;
    uint32_t now = (uint32_t)(action->time / 60000);

    if (action->actor != 0) {
        uint32_t author = kz_section_table_author(sections, check->machine, action->actor);
        uint32_t before = kz_check_replace(check, &findings->last_active, author, now);
        bool wakes = before != 0 && now >= before + IDLE_DAYS * DAY_MINUTES;
        if (wakes) (void)kz_check_replace(check, &findings->woken, author, now);
        uint32_t woken = kz_check_read(check, &findings->woken, author);
        if (woken != 0 && now < woken + DAY_MINUTES && (wakes || !kz_check_is_in_operation(check)))
            kz_check_mark(check, KZ_FINDING_IDLE_KEY);
    }
    if (action->type != KZ_ACTOR || action->result != KZ_RESULT_OK) return;
    uint32_t defined = check->entry->actor_entry.number;
    (void)kz_section_table_author(sections, check->machine, defined);
    (void)kz_check_replace(check, &findings->last_active, defined, now);
}

static void check_protection(struct kz_finding_check *check)
{
    const struct kz_policy_values *pair = check->action->change.policy;

    if (pair[0].values[KZ_POLICY_VALUE_PROTECT_DEADLINES] == KZ_SETTING_ON &&
        pair[1].values[KZ_POLICY_VALUE_PROTECT_DEADLINES] == KZ_SETTING_OFF)
        kz_check_mark(check, KZ_FINDING_PROTECTION_OFF);
}

/* Records a finding in each territory whose next `morning` would have made up for the date that
 * the entry declares a day off (R55). */
static void check_day_off(struct kz_finding_check *check)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    struct kz_action action = *check->action;
    int32_t date = action.day.date;
    int32_t minutes = 0;

    if (action.day.working || kz_machine_rules(check->machine) >= KZ_RULES_WITH_PROTECTION) return;
    for (uint32_t i = 1; kz_machine_territory_at(check->machine, i, &territory, &policy); i++) {
        uint32_t id = territory.territory;
        if ((check->action->territory != 0 && check->action->territory != id) ||
            policy.protect_deadlines != KZ_SETTING_ON ||
            date >= kz_date_at(action.time, territory.utc_offset_minutes, &minutes))
            continue;
        int32_t morning = kz_check_past(check, id)->morning;
        int32_t evening = kz_check_past(check, id)->evening;
        if (morning == 0 || date < morning || (date == morning && evening >= morning)) continue;
        action.territory = id;
        action.utc_offset_minutes = territory.utc_offset_minutes;
        kz_check_mark_as(check, KZ_FINDING_OUTAGE_DAY_OFF, &action);
    }
}

static void check_accepted(struct kz_finding_check *check)
{
    if (check->action->author == KZ_AUTHOR_RESTORING) kz_check_mark(check, KZ_FINDING_BY_RESTORE);
    kz_attendance_findings_check(check);
    kz_early_openings_check(check);
    if (kz_is_decline(check->action->type, check->action->states[0])) check_decline(check);
    if (check->action->has_cancelled) kz_check_mark(check, KZ_FINDING_CANCELLED);
    switch (check->action->type) {
    case KZ_TERRITORY: check_utc_offset(check); break;
    case KZ_APPLICATION: check_application(check); break;
    case KZ_RECLASSIFY: check_category(check); break;
    case KZ_REINSTATE: kz_check_mark(check, KZ_FINDING_RESTORED); break;
    case KZ_VACANCY:
    case KZ_RETRACT: check_places(check); break;
    case KZ_TWIN: kz_check_mark(check, KZ_FINDING_TWINS); break;
    case KZ_EXTEND: kz_check_mark(check, KZ_FINDING_EXTENDED); break;
    case KZ_REVOKE: kz_check_mark(check, KZ_FINDING_REVOKED); break;
    case KZ_REDATE: kz_check_mark(check, KZ_FINDING_REDATED); break;
    case KZ_RENEW: kz_check_mark(check, KZ_FINDING_RENEWED); break;
    case KZ_DETAILS: kz_section_findings_check_details(check); break;
    case KZ_POLICY: check_protection(check); break;
    case KZ_CALENDAR:
    case KZ_LOCAL_CALENDAR: check_day_off(check); break;
    case KZ_PUBLISH:
        kz_check_past(check, check->action->territory)->evening = check->entry->clock.date;
        break;
    default: break;
    }
}

/* Returns true if a family asked for a place that had just gone, or its application had just
 * changed its state. */
static bool is_lost_race(const struct kz_action *action)
{
    if (action->type == KZ_CLAIM && action->result == KZ_RESULT_NO_PLACE) return true;
    return action->author == KZ_PORTAL &&
           (action->result == KZ_RESULT_NO_ACCESS || action->result == KZ_RESULT_CLOSED ||
            action->result == KZ_RESULT_WRONG_STATE);
}

static void check_action(struct kz_finding_check *check)
{
    const struct kz_action *action = check->action;
    if (action->is_fingerprint) return;
    if (action->result == KZ_RESULT_OK) kz_operation_findings_check(check);
    check_idleness(check);
    if (action->result == KZ_RESULT_OK)
        check_accepted(check);
    else if (action->author == KZ_AUTHOR_CLOCK)
        kz_check_mark(check, KZ_FINDING_CLOCK_REFUSED);
    else if (action->result == KZ_RESULT_NOT_ALLOWED)
        kz_check_mark(check, KZ_FINDING_NOT_ALLOWED);
    else if (action->result != KZ_RESULT_REPEATED && !is_lost_race(action))
        kz_check_mark(check, KZ_FINDING_REFUSED);
}

/* ---- Public functions ---- */

bool kz_findings_take(struct kz_findings *findings, const struct kz_machine *machine,
                      const struct kz_entry *entry, enum kz_result result,
                      const struct kz_actor_fields *writer, struct kz_action *out_action,
                      uint64_t *out_kinds)
{
    if (!kz_actions_read(&findings->actions, machine, entry, result, writer, out_action))
        return false;
    if (result == KZ_RESULT_OK) kz_section_findings_take(findings, machine, entry, out_action);
    struct kz_finding_check check = {findings, machine, entry, .action = out_action};
    check_action(&check);
    *out_kinds = check.kinds;
    return !check.failed;
}

uint64_t kz_findings_count(const struct kz_findings *findings, enum kz_finding_kind kind)
{
    return findings->counts[kind];
}

void kz_findings_clear(struct kz_findings *findings)
{
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++)
        findings->counts[kind] = findings->found[kind].count = 0;
    for (uint32_t i = 0; i < findings->sittings.count; i++)
        free(findings->sittings.items[i].moves.items);
    findings->sittings.count = 0;
    kz_operation_findings_clear(findings);
    kz_count_map_finish(&findings->early_leaves);
}

void kz_findings_finish(struct kz_findings *findings)
{
    kz_findings_clear(findings);
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++)
        free(findings->found[kind].items);
    free(findings->sittings.items);
    free(findings->operations.items);
    free(findings->deferred.items);
    kz_merged_territories_finish(&findings->merged);
    kz_application_map_finish(&findings->partners);
    kz_section_table_finish(&findings->sections);
    kz_section_moves_finish(&findings->moves);
    kz_count_map_finish(&findings->compared);
    kz_actions_finish(&findings->actions);
    kz_count_map_finish(&findings->territories);
    free(findings->pasts.items);
    kz_count_map_finish(&findings->ordinals);
    kz_count_map_finish(&findings->reported);
    kz_count_map_finish(&findings->open_counts);
    kz_count_map_finish(&findings->latest_openings);
    kz_count_map_finish(&findings->given_up);
    kz_count_map_finish(&findings->last_days);
    kz_count_map_finish(&findings->held_until);
    kz_count_map_finish(&findings->cycles);
    kz_count_map_finish(&findings->calls);
    free(findings->openings.items);
    kz_count_map_finish(&findings->declined);
    kz_count_map_finish(&findings->cancelled);
    kz_count_map_finish(&findings->exchanged);
    kz_count_map_finish(&findings->exchanged_before);
    kz_count_map_finish(&findings->last_active);
    kz_count_map_finish(&findings->woken);
    kz_child_index_finish(&findings->children);
}
