/* SPDX-License-Identifier: Apache-2.0 */
/* Selects the same findings as --territory of `kezek-audit findings`. */
#include "client/audit/page/area_listing.h"

#include "client/replay/favour/grouping.h"

static void select_entries(struct kz_findings *selected, const struct kz_findings *whole,
                           const struct kz_territory_filter *territories)
{
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++) {
        for (uint32_t i = 0; i < whole->found[kind].count; i++) {
            const struct kz_action *action = &whole->found[kind].items[i];
            if (!kz_territory_filter_selects(territories, action->territory) &&
                !kz_territory_filter_selects(territories, action->same_child_territory))
                continue;
            KZ_ARRAY_PUSH(selected->found[kind], *action);
            if (kind == KZ_FINDING_REASSIGNED)
                KZ_ARRAY_PUSH(selected->sittings, whole->sittings.items[i]);
        }
    }
}

void kz_area_listing_init(struct kz_area_listing *area, const struct kz_listing *whole,
                          const struct kz_territory_filter *territories)
{
    *area = (struct kz_area_listing){.listing = *whole};
    area->listing.findings = (struct kz_findings){.operations = whole->findings.operations};
    if (whole->list == NULL) return;

    select_entries(&area->listing.findings, &whole->findings, territories);
    for (uint32_t i = 0; i < whole->list->favours.count; i++) {
        const struct kz_favour *favour = &whole->list->favours.items[i];
        if (kz_territory_filter_selects(territories, favour->territory))
            KZ_ARRAY_PUSH(area->list.favours, *favour);
    }
    area->list.place_count = kz_grouping_count_places(&area->list);
    area->listing.list = &area->list;
}

void kz_area_listing_finish(struct kz_area_listing *area)
{
    for (enum kz_finding_kind kind = 0; kind < KZ_FINDING_END; kind++)
        free(area->listing.findings.found[kind].items);
    free(area->listing.findings.sittings.items);
    free(area->list.favours.items);
}
