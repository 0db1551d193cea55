/* SPDX-License-Identifier: Apache-2.0 */
/* Computes an area's overview by adding up the overviews of its territories. */
#include "client/replay/report/overview/area_figures.h"
#include "statemachine/base/infallible_allocation.h"

/* Beginning and adding a territory takes about as long as this number of rows. */
#define TERRITORY_ROWS 128

const uint8_t kz_area_silence_weeks[KZ_AREA_SILENCES] = {0, 2, 4, 8, 13};

/* ---- Adding one territory ---- */

/* Returns the area's slot for the month SLOT of a territory. IS_BEHIND is true if the territory's
 * time zone has not yet reached the area's current month. */
static uint32_t area_slot(uint32_t slot, bool is_behind)
{
    return is_behind && slot > 0 ? slot - 1 : slot;
}

static void add_counts(uint32_t *sums, const uint32_t *counts, size_t count)
{
    for (size_t i = 0; i < count; i++)
        sums[i] += counts[i];
}

static void add_waiting(struct kz_waiting_figures *sum, const struct kz_waiting_figures *waiting,
                        bool is_behind)
{
    sum->count += waiting->count;
    sum->without_wishes += waiting->without_wishes;
    add_counts(sum->categories, waiting->categories, KZ_CATEGORY_END);
    add_counts(sum->waits, waiting->waits, KZ_OVERVIEW_WAITS);
    for (uint32_t slot = 0; slot < KZ_OVERVIEW_SLOTS; slot++)
        sum->changes[area_slot(slot, is_behind)] += waiting->changes[slot];
}

static void add_month(struct kz_overview_month *sum, const struct kz_overview_month *month)
{
    sum->applied += month->applied;
    sum->imported += month->imported;
    sum->reinstated += month->reinstated;
    sum->placed_outside += month->placed_outside;
    sum->withdrawn += month->withdrawn;
    sum->moved_out += month->moved_out;
    sum->reported += month->reported > 0 ? month->reported : 0;
    add_counts(sum->referrals, month->referrals, KZ_REFERRAL_EVENT_END);
}

static void add_report_ages(struct kz_report_ages *ages, const struct kz_overview *territory)
{
    for (uint32_t i = 0; i < territory->kindergarten_count; i++) {
        const struct kz_overview_kindergarten *kindergarten = &territory->kindergartens[i];
        int32_t weeks = (territory->date - kindergarten->last_report) / 7;
        int bucket = KZ_AREA_SILENCES - 1;
        if (!kindergarten->is_open) continue;
        while (bucket > 0 && weeks < kz_area_silence_weeks[bucket])
            bucket--;
        ages->count++;
        if (kindergarten->last_report == 0)
            ages->never++;
        else
            ages->weeks[bucket]++;
    }
}

/* Adds the territory's QUEUE, which has the NUMBER. A free place serves only its own territory, so
 * the missing places are counted here and not from the sums. */
static void add_queue(struct kz_area_overview *overview, uint32_t part, uint32_t number,
                      const struct kz_overview_queue *queue, bool is_behind)
{
    struct kz_overview_queue *sum = kz_overview_find_or_add_queue(overview->sum, queue->id);
    int64_t lack = (int64_t)queue->waiting.count + queue->supply.called - queue->supply.free;
    uint32_t missing = lack > 0 ? (uint32_t)lack : 0;

    if (overview->cells[number] == NULL)
        overview->cells[number] =
            kz_alloc_zeroed(overview->area->part_count * sizeof(struct kz_part_cell));
    struct kz_part_cell *cell = &overview->cells[number][part];
    add_waiting(&sum->waiting, &queue->waiting, is_behind);
    kz_overview_add_supply(&sum->supply, &queue->supply);
    kz_overview_add_supply(&cell->supply, &queue->supply);
    cell->waiting += queue->waiting.count;
    cell->missing += missing;
    overview->missing[number] += missing;
    overview->parts[part].missing += missing;
}

static void add_territory(struct kz_area_overview *overview, const struct kz_overview *territory,
                          uint32_t part)
{
    struct kz_overview *sum = overview->sum;
    struct kz_part_figures *figures = &overview->parts[part];
    bool is_behind = territory->date < sum->months[KZ_OVERVIEW_MONTHS].first_date;

    KZ_ASSERT(territory->index == sum->index && territory->date <= sum->date);
    sum->from_contacts_file += territory->from_contacts_file;
    sum->room_unknown += territory->room_unknown;
    add_counts(sum->states, territory->states, KZ_APPLICATION_STATE_END);
    add_waiting(&sum->waiting, &territory->waiting, is_behind);
    add_waiting(&sum->districts[part].waiting, &territory->waiting, is_behind);
    for (uint32_t i = 0; i < KZ_CATEGORY_END; i++)
        add_waiting(&sum->categories[i], &territory->categories[i], is_behind);
    for (uint32_t slot = 1; slot < KZ_OVERVIEW_SLOTS; slot++)
        add_month(&sum->months[area_slot(slot, is_behind)], &territory->months[slot]);
    for (uint32_t i = 0; i < KZ_OVERVIEW_QUEUES; i++)
        if (territory->queues[i] != NULL)
            add_queue(overview, part, i, territory->queues[i], is_behind);
    kz_overview_add_supply(&sum->supply, &territory->supply);
    kz_overview_add_supply(&figures->supply, &territory->supply);
    add_counts(sum->referrals, territory->referrals, KZ_REFERRAL_EVENT_END);
    add_counts(figures->referrals, territory->referrals, KZ_REFERRAL_EVENT_END);
    add_report_ages(&overview->ages, territory);
    add_report_ages(&figures->ages, territory);
    for (uint32_t i = 0; i < territory->child_count; i++) {
        struct kz_overview_child child = territory->children[i];
        child.district = part;
        kz_overview_remember_wait(sum, child);
    }
}

/* ---- Public functions ---- */

struct kz_area_overview *kz_area_overview_create(const struct kz_overview_source *source,
                                                 struct kz_area *area)
{
    struct kz_area_overview *overview = kz_alloc_zeroed(sizeof *overview);
    struct kz_overview_snapshot *snapshots =
        kz_alloc_zeroed(area->member_count * sizeof *snapshots);
    const struct kz_overview_snapshot *eastmost = &snapshots[0];

    for (uint32_t i = 0; i < area->member_count; i++) {
        kz_overview_snapshot_init(&snapshots[i], source, area->members[i].territory);
        if (snapshots[i].utc_offset_minutes > eastmost->utc_offset_minutes)
            eastmost = &snapshots[i];
    }
    overview->area = area;
    overview->snapshots = snapshots;
    overview->parts = kz_alloc_zeroed(area->part_count * sizeof *overview->parts);
    overview->sum = kz_overview_create_empty(eastmost);
    overview->sum->from_contacts_file = area->from_contacts_file;
    overview->sum->districts = kz_alloc_zeroed(area->part_count * sizeof *overview->sum->districts);
    overview->sum->district_count = area->part_count;
    return overview;
}

void kz_area_overview_destroy(struct kz_area_overview *overview)
{
    if (overview == NULL) return;
    for (uint32_t i = overview->added_count; i < overview->area->member_count; i++)
        kz_overview_snapshot_finish(&overview->snapshots[i]);
    for (uint32_t i = 0; i < KZ_OVERVIEW_QUEUES; i++)
        free(overview->cells[i]);
    kz_overview_destroy(overview->current);
    kz_overview_destroy(overview->sum);
    kz_area_destroy(overview->area);
    free(overview->snapshots);
    free(overview->parts);
    free(overview);
}

bool kz_area_overview_advance(struct kz_area_overview *overview,
                              const struct kz_change_index *changes, uint32_t row_count_max)
{
    const struct kz_area *area = overview->area;
    uint32_t budget = row_count_max;

    KZ_ASSERT(row_count_max > 0);
    for (; overview->added_count < area->member_count; overview->added_count++) {
        struct kz_overview_snapshot *snapshot = &overview->snapshots[overview->added_count];
        if (budget == 0) return false;
        if (overview->current == NULL) overview->current = kz_overview_create_from(snapshot);
        if (!kz_overview_count_history(overview->current, changes, &budget)) return false;
        add_territory(overview, overview->current, area->members[overview->added_count].part);
        kz_overview_destroy(overview->current);
        overview->current = NULL;
        kz_overview_snapshot_finish(snapshot);
        budget -= budget < TERRITORY_ROWS ? budget : TERRITORY_ROWS;
    }
    return kz_overview_find_medians(overview->sum, &budget);
}
