/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the JSON of an area's overview, with one page of its parts. */
#include "client/replay/report/overview/area_figures.h"
#include "client/replay/report/overview/json_parts.h"
#include "statemachine/base/infallible_allocation.h"

struct ranked_part {
    uint32_t waiting;
    uint32_t slot;
};

/* Orders the parts with the most waiting children first, and equal ones by their territories. */
static int compare_parts(const void *a, const void *b)
{
    const struct ranked_part *one = a;
    const struct ranked_part *other = b;

    if (one->waiting != other->waiting) return one->waiting > other->waiting ? -1 : 1;
    return (one->slot > other->slot) - (one->slot < other->slot);
}

static json_t *describe_ages(const struct kz_report_ages *ages)
{
    json_t *weeks = json_array();

    for (unsigned i = 0; i < KZ_AREA_SILENCES; i++)
        (void)json_array_append_new(weeks, json_integer(ages->weeks[i]));
    return json_pack("{sI so sI}", "count", (json_int_t)ages->count, "weeks", weeks, "never",
                     (json_int_t)ages->never);
}

static json_t *describe_part(const struct kz_area_overview *overview, uint32_t slot)
{
    const struct kz_overview *sum = overview->sum;
    const struct kz_area_part *part = &overview->area->parts[slot];
    const struct kz_part_figures *figures = &overview->parts[slot];
    json_t *queues = json_array();

    for (uint32_t i = 0; i < KZ_OVERVIEW_QUEUES; i++) {
        if (overview->cells[i] == NULL) continue;
        const struct kz_part_cell *cell = &overview->cells[i][slot];
        json_t *row = kz_overview_json_append_demand(queues, sum, sum->queues[i], &cell->supply,
                                                     cell->waiting);
        if (row != NULL) (void)json_object_set_new(row, "missing", json_integer(cell->missing));
    }
    return json_pack("{sI sO? sI so so sI so so so}", "territory", (json_int_t)part->territory,
                     "name", part->name, "territories", (json_int_t)part->territory_count,
                     "waiting", kz_overview_json_waiting(&sum->districts[slot].waiting), "supply",
                     kz_overview_json_supply(sum, &figures->supply), "missing",
                     (json_int_t)figures->missing, "referrals",
                     kz_overview_json_referrals(figures->referrals), "last_reports",
                     describe_ages(&figures->ages), "queues", queues);
}

/* Returns the parts with the ranks from FIRST up to END, which is not included. */
static json_t *describe_parts(const struct kz_area_overview *overview, uint64_t first, uint64_t end)
{
    uint32_t count = overview->area->part_count;
    struct ranked_part *ranked = kz_alloc_zeroed(count * sizeof *ranked);
    json_t *list = json_array();

    for (uint32_t i = 0; i < count; i++)
        ranked[i] = (struct ranked_part){overview->sum->districts[i].waiting.count, i};
    qsort(ranked, count, sizeof *ranked, compare_parts);
    for (uint64_t rank = first; rank < end && rank <= count; rank++)
        (void)json_array_append_new(list, describe_part(overview, ranked[rank - 1].slot));
    free(ranked);
    return list;
}

json_t *kz_area_overview_to_json(const struct kz_area_overview *overview, uint32_t first,
                                 uint32_t limit)
{
    const struct kz_area *area = overview->area;
    uint64_t end = (uint64_t)first + limit;
    json_t *bounds = json_array();

    KZ_ASSERT(first > 0 && overview->added_count == area->member_count);
    for (unsigned i = 0; i < KZ_AREA_SILENCES; i++)
        (void)json_array_append_new(bounds, json_integer(kz_area_silence_weeks[i]));
    json_t *object =
        json_pack("{sI ss sI sO? sO? sI}", "index", (json_int_t)overview->sum->index, "area",
                  kz_area_level_names[area->level], "territory",
                  (json_int_t)area->members[0].territory, "region", area->region, "district",
                  area->district, "territories", (json_int_t)area->member_count);
    kz_overview_json_add_totals(object, overview->sum, overview->missing);
    int failed = json_object_update_new(
        object, json_pack("{so so ss sI sI so so}", "report_weeks", bounds, "last_reports",
                          describe_ages(&overview->ages), "part_level",
                          kz_area_level_names[area->part_level], "part_count",
                          (json_int_t)area->part_count, "first", (json_int_t)first, "next",
                          end <= area->part_count ? json_integer((json_int_t)end) : json_null(),
                          "parts", describe_parts(overview, first, end)));
    KZ_ASSERT(failed == 0);
    return object;
}
