/* SPDX-License-Identifier: Apache-2.0 */
/* Detects the entries that an auditor should review (findings), and groups them by kind, entry
 * type, result and author. */
#include "client/replay/report/findings.h"

#include "statemachine/record/date.h"

#include <stdlib.h>

#define DAY_S 86400
/* The start and the end of working hours, in minutes since midnight. */
#define OPENS        (8 * 60)
#define CLOSES       (20 * 60)
#define FRIDAY       4
#define DECLINES_MIN 3
/* A UTC offset in minutes is stored in a count map with this value added. That makes every stored
 * offset positive, which is necessary because the map uses 0 to mean "absent". */
#define OFFSET_SHIFT 1000
/* The number of possible queues per kindergarten: an ordinary and a special-needs queue for each
 * birth year from 2000 to 2199. */
#define QUEUES_PER_KINDERGARTEN 400

enum { FREE_DAY = 1, WORKING_DAY = 2 };

const char *kz_finding_name(enum kz_finding_kind kind)
{
    static const char *const names[KZ_FINDING_END] = {
        [KZ_FINDING_OLD_DATE] = "old_date",
        [KZ_FINDING_NO_EVIDENCE] = "no_paper",
        [KZ_FINDING_OFF_HOURS] = "off_hours",
        [KZ_FINDING_REDATED] = "redated",
        [KZ_FINDING_RESTORED] = "restored",
        [KZ_FINDING_TWINS] = "twins",
        [KZ_FINDING_REVOKED] = "revoked",
        [KZ_FINDING_EXTENDED] = "extended",
        [KZ_FINDING_TAKEN_BACK] = "taken_back",
        [KZ_FINDING_DECLINED] = "declined",
        [KZ_FINDING_NOT_ALLOWED] = "not_allowed",
        [KZ_FINDING_REFUSED] = "refused",
        [KZ_FINDING_CLOCK_REFUSED] = "clock_refused",
        [KZ_FINDING_CLOCK_CHANGED] = "clock_changed",
    };
    return names[kind];
}

/* ---- Detecting findings ---- */

/* The context for checking one entry. A failed allocation is recorded in `failed` and reported at
 * the end. */
struct finding_check {
    struct kz_findings *findings;
    const struct kz_machine *machine;
    const struct kz_entry *entry;
    const struct kz_action *action;
    uint32_t kinds;
    bool failed;
};

static void mark(struct finding_check *check, enum kz_finding_kind kind)
{
    check->kinds |= UINT32_C(1) << kind;
}

/* Stores NUMBER under KEY in MAP, and returns the previous value, or 0 if there was none. If memory
 * runs out, sets `check->failed` and returns 0. */
static uint32_t exchange(struct finding_check *check, struct kz_count_map *map, uint32_t key,
                         uint32_t number)
{
    uint32_t *value = kz_count_map_at(map, key);
    check->failed |= value == NULL;
    if (value == NULL) return 0;
    uint32_t before = *value;
    *value = number;
    return before;
}

static uint32_t read(struct finding_check *check, struct kz_count_map *map, uint32_t key)
{
    const uint32_t *value = kz_count_map_at(map, key);
    check->failed |= value == NULL;
    return value == NULL ? 0 : *value;
}

static bool is_working_time(struct finding_check *check)
{
    int32_t minutes = 0;
    int32_t date = kz_date_at(check->action->time, check->action->utc_offset_minutes, &minutes);
    uint32_t day = date > 0 ? read(check, &check->findings->days, (uint32_t)date) : 0;
    if (day == 0) day = kz_date_weekday(date) <= FRIDAY ? WORKING_DAY : FREE_DAY;
    return day == WORKING_DAY && minutes >= OPENS && minutes < CLOSES;
}

/* Checks an `application` or `reclassify` entry that assigns a privileged category. It is flagged
 * if it has no supporting document, or if it was written outside working hours. */
static void check_category(struct finding_check *check)
{
    const struct kz_action *action = check->action;
    if (action->new_category == KZ_GENERAL ||
        read(check, &check->findings->import_ended, action->territory) == 0)
        return;
    if (action->evidence == KZ_EVIDENCE_MISSING) mark(check, KZ_FINDING_NO_EVIDENCE);
    if (!is_working_time(check)) mark(check, KZ_FINDING_OFF_HOURS);
}

static void check_application(struct finding_check *check)
{
    int32_t minutes = 0;
    const struct kz_action *action = check->action;
    struct kz_count_map *begun = &check->findings->import_ended;
    if (!check->entry->application.has_applied_at) {
        (void)exchange(check, begun, action->territory, 1);
    } else if (read(check, begun, action->territory) != 0 &&
               kz_date_at(action->applied_at, action->utc_offset_minutes, &minutes) <
                   kz_date_at(action->time, action->utc_offset_minutes, &minutes)) {
        mark(check, KZ_FINDING_OLD_DATE);
    }
    check_category(check);
}

static void check_places(struct finding_check *check)
{
    struct kz_findings *findings = check->findings;
    const struct kz_places_fields *places = &check->entry->places;
    uint32_t now = (uint32_t)(check->action->time / 1000);
    uint32_t ordinal = read(check, &findings->kindergartens, places->kindergarten);
    if (ordinal == 0) {
        ordinal = ++findings->kindergarten_count;
        (void)exchange(check, &findings->kindergartens, places->kindergarten, ordinal);
    }
    uint32_t queue = (uint32_t)(places->birth_year - KZ_BIRTH_YEAR_MIN) * 2 + places->kind;
    uint32_t key = ordinal * QUEUES_PER_KINDERGARTEN + queue;
    if (check->action->type == KZ_VACANCY) {
        (void)exchange(check, &findings->reported, key, now);
    } else {
        uint32_t before = read(check, &findings->reported, key);
        if (before != 0 && now - before < DAY_S) mark(check, KZ_FINDING_TAKEN_BACK);
    }
}

/* Records a finding if a `territory` entry changes the territory's UTC offset in the daytime.
 * Daytime lies between the `morning` and `evening` hours in the territory's settings. The entry's
 * local time is computed with the old offset, because the day's schedule of offering places was
 * based on it. */
static void check_utc_offset(struct finding_check *check)
{
    int32_t minutes = 0;
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    uint32_t offset = (uint32_t)(check->entry->territory.utc_offset_minutes + OFFSET_SHIFT);
    uint32_t before = exchange(check, &check->findings->offsets, check->action->territory, offset);
    if (before == 0 || before == offset) return;
    if (!kz_machine_territory(check->machine, check->action->territory, &territory, &policy))
        return;
    (void)kz_date_at(check->action->time, (int32_t)before - OFFSET_SHIFT, &minutes);
    if (minutes >= policy.morning && minutes < policy.evening)
        mark(check, KZ_FINDING_CLOCK_CHANGED);
}

static void check_decline(struct finding_check *check)
{
    struct kz_count_map *declined = &check->findings->declined;
    uint32_t count = read(check, declined, (uint32_t)check->action->application) + 1;
    (void)exchange(check, declined, (uint32_t)check->action->application, count);
    if (count >= DECLINES_MIN) mark(check, KZ_FINDING_DECLINED);
}

static void check_accepted(struct finding_check *check)
{
    const struct kz_calendar_fields *day = &check->entry->calendar;
    switch (check->action->type) {
    case KZ_TERRITORY: check_utc_offset(check); break;
    case KZ_CALENDAR:
        (void)exchange(check, &check->findings->days, (uint32_t)day->date,
                       day->working ? WORKING_DAY : FREE_DAY);
        break;
    case KZ_APPLICATION: check_application(check); break;
    case KZ_RECLASSIFY: check_category(check); break;
    case KZ_REINSTATE: mark(check, KZ_FINDING_RESTORED); break;
    case KZ_DECLINE: check_decline(check); break;
    case KZ_VACANCY:
    case KZ_RETRACT: check_places(check); break;
    case KZ_TWIN: mark(check, KZ_FINDING_TWINS); break;
    case KZ_EXTEND: mark(check, KZ_FINDING_EXTENDED); break;
    case KZ_REVOKE: mark(check, KZ_FINDING_REVOKED); break;
    case KZ_REDATE: mark(check, KZ_FINDING_REDATED); break;
    default: break;
    }
}

static void check_action(struct finding_check *check)
{
    const struct kz_action *action = check->action;
    if (action->is_fingerprint) return;
    if (action->result == KZ_RESULT_OK)
        check_accepted(check);
    else if (action->author == KZ_AUTHOR_CLOCK)
        mark(check, KZ_FINDING_CLOCK_REFUSED);
    else if (action->result == KZ_RESULT_NOT_ALLOWED)
        mark(check, KZ_FINDING_NOT_ALLOWED);
    else if (action->result != KZ_RESULT_REPEATED)
        mark(check, KZ_FINDING_REFUSED);
}

/* ---- Grouping findings ---- */

/* Returns the finding that ACTION belongs to, after creating it if necessary, or NULL if memory
 * runs out. */
static struct kz_finding *find(struct kz_findings *findings, enum kz_finding_kind kind,
                               const struct kz_action *action)
{
    for (size_t i = 0; i < findings->count; i++) {
        struct kz_finding *finding = &findings->list[i];
        const struct kz_action *first = &finding->actions[0];
        if (finding->kind == kind && first->author == action->author &&
            first->actor == action->actor && first->type == action->type &&
            first->result == action->result)
            return finding;
    }
    struct kz_finding *list = realloc(findings->list, (findings->count + 1) * sizeof *list);
    if (list == NULL) return NULL;
    findings->list = list;
    list[findings->count] = (struct kz_finding){.kind = kind};
    return &list[findings->count++];
}

bool kz_findings_take(struct kz_findings *findings, const struct kz_machine *machine,
                      const struct kz_entry *entry, enum kz_result result,
                      const struct kz_actor_fields *writer, struct kz_action *out_action,
                      uint32_t *out_kinds)
{
    if (!kz_actions_read(&findings->actions, machine, entry, result, writer, out_action))
        return false;
    struct finding_check check = {findings, machine, entry, out_action, 0, false};
    check_action(&check);
    bool is_kept = findings->territory == 0 || findings->territory == out_action->territory;
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++) {
        if (!is_kept || (check.kinds >> kind & 1) == 0) continue;
        struct kz_finding *finding = find(findings, kind, out_action);
        if (finding == NULL) return false;
        if (finding->count < KZ_FINDING_ACTIONS_MAX) finding->actions[finding->count] = *out_action;
        finding->count++;
    }
    *out_kinds = check.kinds;
    return !check.failed;
}

void kz_findings_clear(struct kz_findings *findings)
{
    free(findings->list);
    findings->list = NULL;
    findings->count = 0;
}

void kz_findings_finish(struct kz_findings *findings)
{
    kz_findings_clear(findings);
    kz_actions_finish(&findings->actions);
    kz_count_map_finish(&findings->import_ended);
    kz_count_map_finish(&findings->offsets);
    kz_count_map_finish(&findings->days);
    kz_count_map_finish(&findings->kindergartens);
    kz_count_map_finish(&findings->reported);
    kz_count_map_finish(&findings->declined);
}
