/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the statistics of a report: calls (offers of a place to a family), enrolments, waiting
 * times and late `morning` entries. */
#include "client/replay/report/statistics.h"

#include <string.h>

#define MINUTE_MS INT64_C(60000)
#define DAY_MS    INT64_C(86400000)

/* ---- Time ---- */

static int32_t offset_of(const struct kz_machine *machine, uint32_t territory)
{
    struct kz_territory_fields fields;
    struct kz_policy_fields policy;
    return kz_machine_territory(machine, territory, &fields, &policy) ? fields.utc_offset_minutes
                                                                      : 0;
}

/* Returns the number of months from January of KZ_FIRST_YEAR to DATE, clamped to the range 0 to
 * KZ_MONTHS − 1. */
static uint32_t month_of(int32_t date)
{
    int year = 0;
    int month = 0;
    int day = 0;
    kz_date_to_civil(date, &year, &month, &day);
    int months = (year - KZ_FIRST_YEAR) * 12 + month - 1;
    if (months < 0) return 0;
    return months < KZ_MONTHS ? (uint32_t)months : KZ_MONTHS - 1;
}

/* Returns the number of whole months between two dates, at most KZ_WAIT_BUCKETS − 1. */
static uint32_t months_between(int32_t from, int32_t to)
{
    int year[2];
    int month[2];
    int day[2];
    kz_date_to_civil(from, &year[0], &month[0], &day[0]);
    kz_date_to_civil(to, &year[1], &month[1], &day[1]);
    int months = (year[1] - year[0]) * 12 + month[1] - month[0] - (day[1] < day[0]);
    if (months < 0) return 0;
    return months < KZ_WAIT_BUCKETS ? (uint32_t)months : KZ_WAIT_BUCKETS - 1;
}

/* ---- Applications ---- */

/* Counts the outcome of a call, which is an offer of a place to a family. The call counts as used
 * if the family took a place. It counts as unused if it expired, which happens in the daily
 * `morning` entry (rule R23, stage c). Other outcomes, such as a withdrawal, are not counted. */
static void end_call(struct kz_period *period, enum kz_entry_type type, int32_t date)
{
    struct kz_month *month = &period->months[month_of(date)];
    if (type == KZ_CLAIM || type == KZ_GRANT) month->used++;
    if (type == KZ_MORNING) month->unused++;
}

static void count_change(struct kz_statistics *statistics, const struct kz_machine *machine,
                         const struct kz_entry *entry, const struct kz_machine_change *change)
{
    const struct kz_machine_standing *before = &change->before;
    const struct kz_machine_standing *after = &change->after;
    bool is_new = before->queue.territory == 0;
    if (!is_new && before->state == KZ_WAITING) statistics->waiting[before->category]--;
    if (after->state == KZ_WAITING) statistics->waiting[after->category]++;
    if (is_new || before->state == after->state) return;

    struct kz_period *period = &statistics->period;
    int32_t offset = offset_of(machine, after->queue.territory);
    int32_t minutes = 0;
    int32_t date = kz_date_at(entry->time, offset, &minutes);
    /* A `grant` entry normally offers a place and waits for the family. It can also assign a place
     * at once, in one of the family's preferred kindergartens. That counts as an offer that was
     * used. */
    bool is_placed = entry->type == KZ_GRANT && after->state == KZ_REFERRED;
    if (before->state == KZ_CALLED || is_placed) end_call(period, entry->type, date);
    /* An `attend` entry also enrols a child, but with a place that the queue did not give. */
    if (after->state == KZ_ENROLLED && entry->type == KZ_ENROL) {
        uint32_t months =
            months_between(kz_date_at(change->after.applied_at, offset, &minutes), date);
        period->enrolled[after->category]++;
        period->waits[after->category][months]++;
    }
}

/* Returns true if the ratio between the categories first_priority and general (R6) decided the
 * latest grant. That requires a candidate of each, and no application that takes precedence. CALLED
 * is the application before the grant, and CALLING is its queue afterwards. */
static bool is_decided_by_ratio(const struct kz_machine *machine,
                                const struct kz_machine_standing *called,
                                const struct kz_calling *calling)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    unsigned rival = kz_calling_rival(kz_calling_set(called->owed, called->category));

    if (rival == KZ_WAITING_SETS) return false;
    if (kz_machine_territory(machine, called->queue.territory, &territory, &policy) &&
        kz_calling_needs_contest(kz_machine_rules(machine), policy.by_wishes == KZ_SETTING_ON))
        return kz_machine_grant_moved_cycle(machine);
    return calling->waiting[rival] > 0;
}

/* Counts an offer of a place to a family, and separately those that the ratio decided. */
static void count_call(struct kz_period *period, const struct kz_machine *machine)
{
    uint32_t cursor = 0;
    struct kz_machine_change change;
    struct kz_calling calling;
    if (!kz_machine_next_change(machine, &cursor, &change)) return;

    uint8_t category = change.before.category;
    period->called[category]++;
    if (!kz_machine_calling(machine, change.before.queue, &calling) ||
        !is_decided_by_ratio(machine, &change.before, &calling))
        return;

    period->ratio_offers++;
    period->ratio_first_priority += category == KZ_FIRST_PRIORITY;
    period->ratio_expected += (uint64_t)calling.first_priority * KZ_SHARE_WHOLE /
                              (calling.first_priority + calling.general);
}

/* ---- `morning` entries ---- */

static void count_late(struct kz_period *period, int32_t date, int32_t minutes)
{
    struct kz_late_date *late = &period->late_dates[date - KZ_DATE_MIN];
    if (late->minutes < minutes) late->minutes = minutes;
    late->territories++;
    period->late++;
}

/* Counts a territory's daily `morning` entry, and records whether it came later than its scheduled
 * time. A territory's first `morning` entry never counts as late, because the territory may have
 * been created after that time of day. */
static bool count_morning(struct kz_statistics *statistics, const struct kz_machine *machine,
                          const struct kz_entry *entry)
{
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    struct kz_territory_flow *counts =
        kz_place_flow_territory(&statistics->places, entry->clock.territory);
    if (counts == NULL) return false;
    if (!kz_machine_territory(machine, counts->number, &territory, &policy)) return true;

    struct kz_period *period = &statistics->period;
    int32_t date = entry->clock.date;
    int64_t due = date * DAY_MS + (policy.morning - territory.utc_offset_minutes) * MINUTE_MS;
    int32_t minutes = (int32_t)((entry->time - due) / MINUTE_MS);
    period->mornings++;
    if (counts->last_morning != 0) {
        period->missed += (uint64_t)(date - counts->last_morning - 1);
        if (minutes >= KZ_LATE_MINUTES) count_late(period, date, minutes);
    }
    counts->last_morning = date;
    return true;
}

/* ---- Public functions ---- */

bool kz_statistics_add_entry(struct kz_statistics *statistics, const struct kz_machine *machine,
                             const struct kz_entry *entry, enum kz_result result)
{
    statistics->last_index = kz_machine_applied(machine);
    statistics->last_time = entry->time;
    if (statistics->period.first_time == 0) statistics->period.first_time = entry->time;
    if (result != KZ_RESULT_OK) return true;
    if (statistics->territory != 0 &&
        statistics->territory != kz_machine_territory_of(machine, entry))
        return true;

    uint32_t cursor = 0;
    struct kz_machine_change change;
    while (kz_machine_next_change(machine, &cursor, &change))
        count_change(statistics, machine, entry, &change);
    if (entry->type == KZ_GRANT) count_call(&statistics->period, machine);
    if (entry->type == KZ_MORNING && !count_morning(statistics, machine, entry)) return false;
    return kz_place_flow_add_entry(&statistics->places, machine, entry) &&
           kz_transfer_counts_add_entry(&statistics->transfers, machine, entry);
}

void kz_statistics_begin(struct kz_statistics *statistics)
{
    memset(&statistics->period, 0, sizeof statistics->period);
    kz_place_flow_begin(&statistics->places);
    kz_transfer_counts_begin(&statistics->transfers);
}

uint32_t kz_statistics_wait(const uint64_t waits[static KZ_WAIT_BUCKETS], uint64_t tenths)
{
    uint64_t all = 0;
    uint32_t months = 0;
    for (uint32_t i = 0; i < KZ_WAIT_BUCKETS; i++)
        all += waits[i];
    if (all < KZ_PUBLIC_COUNT_MIN) return 0;
    for (uint64_t sum = 0; sum * 10 < all * tenths; months++)
        sum += waits[months];
    return months;
}

void kz_statistics_finish(struct kz_statistics *statistics)
{
    kz_place_flow_finish(&statistics->places);
    kz_transfer_counts_finish(&statistics->transfers);
}
