/* SPDX-License-Identifier: Apache-2.0 */
/* Passes each entry through the steps of the computation. */
#include "client/replay/favour/favours.h"

#include "client/replay/favour/attribution.h"
#include "client/replay/favour/bursts.h"
#include "client/replay/favour/grouping.h"
#include "client/replay/favour/offers.h"
#include "client/replay/favour/removals.h"
#include "client/replay/favour/shortlist.h"

struct kz_favours {
    struct kz_favour_options options;
    struct kz_change_log log;
    struct kz_outcomes outcomes;
    struct kz_offers offers;
    struct kz_removals removals;
    struct kz_favour_list list;
    /* What kz_favours_prepare() found out about the current entry. */
    struct kz_act *act;
    uint32_t compared_at;
    uint32_t earlier_acts;
};

struct kz_favours *kz_favours_create(const struct kz_favour_options *options)
{
    struct kz_favours *favours = kz_alloc_zeroed(sizeof *favours);
    favours->options = *options;
    favours->offers = (struct kz_offers){.log = &favours->log, .outcomes = &favours->outcomes};
    favours->removals = (struct kz_removals){.log = &favours->log, .outcomes = &favours->outcomes};
    kz_change_log_init(&favours->log, options->days);
    kz_outcomes_init(&favours->outcomes);
    return favours;
}

void kz_favours_destroy(struct kz_favours *favours)
{
    if (favours == NULL) return;
    kz_grouping_finish(&favours->list);
    kz_removals_finish(&favours->removals);
    kz_outcomes_finish(&favours->outcomes);
    kz_change_log_finish(&favours->log);
    free(favours);
}

void kz_favours_prepare(struct kz_favours *favours, const struct kz_machine *machine,
                        const struct kz_entry *entry)
{
    favours->log.index = kz_machine_applied(machine) + 1;
    favours->log.now = entry->time;
    if (kz_type_is_cluster(entry->type)) return;
    favours->earlier_acts = favours->log.acts.used;
    favours->act = kz_attribution_prepare(&favours->log, machine, entry);
    favours->compared_at = kz_offers_examine(&favours->offers, machine, entry, favours->act);
}

bool kz_favours_take(struct kz_favours *favours, const struct kz_machine *machine,
                     const struct kz_entry *entry, enum kz_result result)
{
    KZ_ASSERT(favours->log.index == kz_machine_applied(machine));
    if (result != KZ_RESULT_OK || kz_type_is_cluster(entry->type)) return false;
    kz_attribution_record(&favours->log, machine, entry, favours->act);
    if (entry->type != KZ_APPLICATION) {
        const struct kz_reorganising *part = &favours->log.part;
        if (part->successor != 0)
            kz_outcomes_continue(&favours->outcomes, part->original, part->successor);
        kz_shortlist_take(&favours->log, machine, entry);
        kz_outcomes_take(&favours->outcomes, machine, entry->type, favours->compared_at);
        kz_removals_take(&favours->removals, machine, entry, favours->act);
    }
    return favours->log.acts.used > favours->earlier_acts || entry->type == KZ_ACTOR;
}

const struct kz_favour_list *kz_favours_conclude(struct kz_favours *favours)
{
    KZ_ASSERT(favours->list.favours.count == 0);
    kz_bursts_conclude(&favours->log);
    kz_removals_conclude(&favours->removals);
    kz_outcomes_conclude(&favours->outcomes);
    kz_grouping_build(&favours->log, &favours->outcomes, &favours->options, &favours->list);
    return &favours->list;
}
