/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/report/findings.h"

#include "statemachine/record/date.h"

#include <stdlib.h>

#define DAY_S         86400
#define OPENS         (8 * 60) /* working hours, in minutes since midnight */
#define CLOSES        (20 * 60)
#define FRIDAY        4
#define REFERRALS     3
#define OFFSET_SHIFT  1000 /* makes every clock a number above 0 */
#define QUEUES_A_HOME 400  /* birth years 2000 to 2199, of two kinds */

enum { FREE_DAY = 1, WORKING_DAY = 2 };

const char *kz_finding_name(enum kz_finding_kind kind)
{
    static const char *const names[KZ_FINDING_END] = {
        [KZ_FINDING_OLD_DATE] = "old_date",
        [KZ_FINDING_NO_PAPER] = "no_paper",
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

/* ---- Looking ---- */

/* What one deed is looked at with. A failed allocation is remembered, and told in the end. */
struct look {
    struct kz_findings *notices;
    const struct kz_machine *machine;
    const struct kz_entry *entry;
    const struct kz_action *deed;
    uint32_t kinds;
    bool failed;
};

static void mark(struct look *look, enum kz_finding_kind kind)
{
    look->kinds |= UINT32_C(1) << kind;
}

/* Sets the number of KEY. Returns: the one before it. */
static uint32_t exchange(struct look *look, struct kz_count_map *counts, uint32_t key,
                         uint32_t number)
{
    uint32_t *value = kz_count_map_at(counts, key);
    look->failed |= value == NULL;
    if (value == NULL) return 0;
    uint32_t before = *value;
    *value = number;
    return before;
}

static uint32_t read(struct look *look, struct kz_count_map *counts, uint32_t key)
{
    const uint32_t *value = kz_count_map_at(counts, key);
    look->failed |= value == NULL;
    return value == NULL ? 0 : *value;
}

static bool is_working_time(struct look *look)
{
    int32_t minutes = 0;
    int32_t date = kz_date_at(look->deed->time, look->deed->utc_offset_minutes, &minutes);
    uint32_t day = date > 0 ? read(look, &look->notices->days, (uint32_t)date) : 0;
    if (day == 0) day = kz_date_weekday(date) <= FRIDAY ? WORKING_DAY : FREE_DAY;
    return day == WORKING_DAY && minutes >= OPENS && minutes < CLOSES;
}

/* An application or a category, which may be a privilege. */
static void look_at_category(struct look *look)
{
    const struct kz_action *deed = look->deed;
    if (deed->after == KZ_GENERAL || read(look, &look->notices->begun, deed->territory) == 0)
        return;
    if (deed->paper == KZ_PAPER_MISSING) mark(look, KZ_FINDING_NO_PAPER);
    if (!is_working_time(look)) mark(look, KZ_FINDING_OFF_HOURS);
}

static void look_at_application(struct look *look)
{
    int32_t minutes = 0;
    const struct kz_action *deed = look->deed;
    struct kz_count_map *begun = &look->notices->begun;
    if (!look->entry->application.has_applied_at) {
        (void)exchange(look, begun, deed->territory, 1);
    } else if (read(look, begun, deed->territory) != 0 &&
               kz_date_at(deed->applied_at, deed->utc_offset_minutes, &minutes) <
                   kz_date_at(deed->time, deed->utc_offset_minutes, &minutes)) {
        mark(look, KZ_FINDING_OLD_DATE);
    }
    look_at_category(look);
}

static void look_at_places(struct look *look)
{
    struct kz_findings *notices = look->notices;
    const struct kz_places_fields *places = &look->entry->places;
    uint32_t now = (uint32_t)(look->deed->time / 1000);
    uint32_t home = read(look, &notices->homes, places->kindergarten);
    if (home == 0) {
        home = ++notices->home_count;
        (void)exchange(look, &notices->homes, places->kindergarten, home);
    }
    uint32_t queue = (uint32_t)(places->birth_year - KZ_BIRTH_YEAR_MIN) * 2 + places->kind;
    uint32_t key = home * QUEUES_A_HOME + queue;
    if (look->deed->type == KZ_VACANCY) {
        (void)exchange(look, &notices->reported, key, now);
    } else {
        uint32_t before = read(look, &notices->reported, key);
        if (before != 0 && now - before < DAY_S) mark(look, KZ_FINDING_TAKEN_BACK);
    }
}

/* The places of a day open by the clock that its morning had. */
static void look_at_clock(struct look *look)
{
    int32_t minutes = 0;
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    uint32_t offset = (uint32_t)(look->entry->territory.utc_offset_minutes + OFFSET_SHIFT);
    uint32_t before = exchange(look, &look->notices->offsets, look->deed->territory, offset);
    if (before == 0 || before == offset) return;
    if (!kz_machine_territory(look->machine, look->deed->territory, &territory, &policy)) return;
    (void)kz_date_at(look->deed->time, (int32_t)before - OFFSET_SHIFT, &minutes);
    if (minutes >= policy.morning && minutes < policy.evening) mark(look, KZ_FINDING_CLOCK_CHANGED);
}

static void look_at_decline(struct look *look)
{
    struct kz_count_map *declined = &look->notices->declined;
    uint32_t count = read(look, declined, (uint32_t)look->deed->application) + 1;
    (void)exchange(look, declined, (uint32_t)look->deed->application, count);
    if (count >= REFERRALS) mark(look, KZ_FINDING_DECLINED);
}

static void look_at_accepted(struct look *look)
{
    const struct kz_calendar_fields *day = &look->entry->calendar;
    switch (look->deed->type) {
    case KZ_TERRITORY: look_at_clock(look); break;
    case KZ_CALENDAR:
        (void)exchange(look, &look->notices->days, (uint32_t)day->date,
                       day->working ? WORKING_DAY : FREE_DAY);
        break;
    case KZ_APPLICATION: look_at_application(look); break;
    case KZ_RECLASSIFY: look_at_category(look); break;
    case KZ_REINSTATE: mark(look, KZ_FINDING_RESTORED); break;
    case KZ_DECLINE: look_at_decline(look); break;
    case KZ_VACANCY:
    case KZ_RETRACT: look_at_places(look); break;
    case KZ_TWIN: mark(look, KZ_FINDING_TWINS); break;
    case KZ_EXTEND: mark(look, KZ_FINDING_EXTENDED); break;
    case KZ_REVOKE: mark(look, KZ_FINDING_REVOKED); break;
    case KZ_REDATE: mark(look, KZ_FINDING_REDATED); break;
    default: break;
    }
}

static void look_at(struct look *look)
{
    const struct kz_action *deed = look->deed;
    if (deed->result == KZ_RESULT_OK)
        look_at_accepted(look);
    else if (deed->author == KZ_AUTHOR_CLOCK)
        mark(look, KZ_FINDING_CLOCK_REFUSED);
    else if (deed->result == KZ_RESULT_NOT_ALLOWED)
        mark(look, KZ_FINDING_NOT_ALLOWED);
    else if (deed->result != KZ_RESULT_REPEATED)
        mark(look, KZ_FINDING_REFUSED);
}

/* ---- Keeping ---- */

/* Finds the notice that DEED belongs to, or begins one. Returns: NULL without memory. */
static struct kz_finding *find(struct kz_findings *notices, enum kz_finding_kind kind,
                               const struct kz_action *deed)
{
    for (size_t i = 0; i < notices->count; i++) {
        struct kz_finding *notice = &notices->list[i];
        const struct kz_action *first = &notice->deeds[0];
        if (notice->kind == kind && first->author == deed->author && first->actor == deed->actor &&
            first->type == deed->type && first->result == deed->result)
            return notice;
    }
    struct kz_finding *list = realloc(notices->list, (notices->count + 1) * sizeof *list);
    if (list == NULL) return NULL;
    notices->list = list;
    list[notices->count] = (struct kz_finding){.kind = kind};
    return &list[notices->count++];
}

bool kz_findings_take(struct kz_findings *notices, const struct kz_machine *machine,
                      const struct kz_entry *entry, enum kz_result result,
                      const struct kz_actor_fields *writer, struct kz_action *out_deed,
                      uint32_t *out_kinds)
{
    if (!kz_actions_read(&notices->deeds, machine, entry, result, writer, out_deed)) return false;
    struct look look = {notices, machine, entry, out_deed, 0, false};
    look_at(&look);
    bool is_kept = notices->territory == 0 || notices->territory == out_deed->territory;
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++) {
        if (!is_kept || (look.kinds >> kind & 1) == 0) continue;
        struct kz_finding *notice = find(notices, kind, out_deed);
        if (notice == NULL) return false;
        if (notice->count < KZ_FINDING_DEEDS) notice->deeds[notice->count] = *out_deed;
        notice->count++;
    }
    *out_kinds = look.kinds;
    return !look.failed;
}

void kz_findings_begin(struct kz_findings *notices)
{
    free(notices->list);
    notices->list = NULL;
    notices->count = 0;
}

void kz_findings_finish(struct kz_findings *notices)
{
    kz_findings_begin(notices);
    kz_actions_finish(&notices->deeds);
    kz_count_map_finish(&notices->begun);
    kz_count_map_finish(&notices->offsets);
    kz_count_map_finish(&notices->days);
    kz_count_map_finish(&notices->homes);
    kz_count_map_finish(&notices->reported);
    kz_count_map_finish(&notices->declined);
}
