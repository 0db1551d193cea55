/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the periods and penalties of R23, R26 and R27 with those of earlier settings. */
#include "client/replay/favour/deadlines.h"

/* Returns the last recent entry in CALENDAR that added a working day to the period that CHANGE
 * begins, or NULL. */
static struct kz_act *added_day(const struct kz_change_log *log, const struct kz_machine *machine,
                                const struct kz_territory_changes *calendar,
                                const struct kz_machine_change *change)
{
    uint32_t territory = change->after.queue.territory;
    for (uint32_t i = calendar->added_days.count; i-- > 0;) {
        const struct kz_added_day *day = &calendar->added_days.items[i];
        if (!kz_change_log_is_recent(log, day->act)) break;
        if (day->date >= kz_facts_date(machine, territory, log->now) &&
            kz_machine_is_working_day(machine, territory, day->date) &&
            day->date <= change->after.last_day)
            return day->act;
    }
    return NULL;
}

struct kz_act *kz_deadlines_shortening(struct kz_change_log *log, const struct kz_machine *machine,
                                       const struct kz_machine_change *change)
{
    struct kz_territory_changes *territory =
        kz_change_log_territory(log, change->after.queue.territory);
    const struct kz_facts *now = &territory->settings.facts;
    struct kz_act *setting = NULL;

    if (change->after.state == KZ_CALLED) {
        const struct kz_fact_change *last = kz_change_log_top(&territory->settings, KZ_FACT_ACCESS);
        bool counts_all_days = now->access.unit == KZ_CALENDAR_DAYS;
        if (last != NULL && (now->access.days < last->before.access.days ||
                             (counts_all_days && last->before.access.unit == KZ_WORKING)))
            setting = last->act;
        if (counts_all_days) return setting;
    } else {
        const struct kz_fact_change *last =
            kz_change_log_top(&territory->settings, KZ_FACT_REFERRAL_DAYS);
        if (last != NULL && now->referral_days < last->before.referral_days) setting = last->act;
    }
    if (kz_change_log_is_recent(log, setting)) return setting;
    struct kz_act *local = added_day(log, machine, territory, change);
    struct kz_act *common = added_day(log, machine, kz_change_log_territory(log, 0), change);
    if (local == NULL && common == NULL) return setting;
    return local == NULL || (common != NULL && common->index > local->index) ? common : local;
}

struct kz_act *kz_deadlines_penalty(struct kz_change_log *log,
                                    const struct kz_machine_change *change)
{
    const struct kz_fact_subject *settings =
        &kz_change_log_territory(log, change->after.queue.territory)->settings;

    if (change->before.state == KZ_REFERRED && change->after.state == KZ_PAUSED) {
        const struct kz_fact_change *last = kz_change_log_top(settings, KZ_FACT_STOP_LIST_DAYS);
        if (last != NULL && last->before.stop_list_days == 0) return last->act;
    }
    if (change->before.state == KZ_CALLED && change->after.state == KZ_RESTING) {
        const struct kz_fact_change *last = kz_change_log_top(settings, KZ_FACT_UNUSED_LIMIT);
        if (last != NULL &&
            (last->before.unused_limit == 0 || change->after.unused < last->before.unused_limit))
            return last->act;
    }
    return NULL;
}
