/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the JSON of an overview, and adds up the supply of each district and kindergarten. */
#include "client/replay/report/overview/json_parts.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/date.h"

static json_t *date_or_null(int32_t date)
{
    char text[KZ_DATE_TEXT_SIZE];

    if (date == 0) return json_null();
    kz_date_format(date, text);
    return json_string(text);
}

static void set_number(json_t *object, const char *key, int64_t number)
{
    (void)json_object_set_new_nocheck(object, key, json_integer(number));
}

static void set_number_if(json_t *object, const char *key, int64_t number, bool is_known)
{
    (void)json_object_set_new_nocheck(object, key, is_known ? json_integer(number) : json_null());
}

/* ---- The figures that several parts have ---- */

/* Returns the number of children of WAITING that waited at the end of the month SLOT. */
static int64_t count_at(const struct kz_waiting_figures *waiting, uint32_t slot)
{
    int64_t count = 0;
    for (uint32_t i = 0; i <= slot; i++)
        count += waiting->changes[i];
    KZ_ASSERT(slot < KZ_OVERVIEW_MONTHS || count == waiting->count);
    return count;
}

static json_t *describe_course(const struct kz_waiting_figures *waiting)
{
    json_t *counts = json_array();
    for (uint32_t slot = 1; slot < KZ_OVERVIEW_SLOTS; slot++)
        (void)json_array_append_new(counts, json_integer(count_at(waiting, slot)));
    return counts;
}

json_t *kz_overview_json_waiting(const struct kz_waiting_figures *waiting)
{
    json_t *object = json_object();
    json_t *waits = json_array();

    set_number(object, "count", waiting->count);
    for (unsigned i = 0; i < KZ_CATEGORY_END; i++)
        set_number(object, kz_enum_name(&kz_category_names, i), waiting->categories[i]);
    set_number(object, "without_wishes", waiting->without_wishes);
    set_number_if(object, "median_days", waiting->median_days, waiting->count > 0);
    for (unsigned i = 0; i < KZ_OVERVIEW_WAITS; i++)
        (void)json_array_append_new(waits, json_integer(waiting->waits[i]));
    (void)json_object_set_new(object, "waits", waits);
    return object;
}

static bool is_empty(const struct kz_supply_figures *supply)
{
    return supply->any == 0 && supply->called == 0 && supply->free == 0 && supply->reported <= 0 &&
           supply->capacity == 0 && supply->attending == 0;
}

json_t *kz_overview_json_supply(const struct kz_overview *overview,
                                const struct kz_supply_figures *supply)
{
    json_t *object = json_object();

    set_number(object, "first", supply->first);
    set_number(object, "any", supply->any);
    set_number(object, "called", supply->called);
    set_number(object, "free", supply->free);
    set_number(object, "open", supply->open);
    set_number(object, "reported", supply->reported > 0 ? supply->reported : 0);
    set_number_if(object, "capacity", supply->capacity, supply->capacity > 0);
    set_number_if(object, "attending", supply->attending, overview->has_attendance);
    set_number(object, "unreported", supply->unreported);
    return object;
}

json_t *kz_overview_json_referrals(const uint32_t counts[static KZ_REFERRAL_EVENT_END])
{
    static const char *const names[KZ_REFERRAL_EVENT_END] = {"made",   "enrolled", "declined",
                                                             "lapsed", "revoked",  "withdrawn"};
    json_t *object = json_object();

    for (unsigned i = 0; i < KZ_REFERRAL_EVENT_END; i++)
        set_number(object, names[i], counts[i]);
    return object;
}

/* Appends to LIST an object that names QUEUE and has SUPPLY, and returns that object. */
static json_t *append_queue(json_t *list, const struct kz_overview *overview,
                            const struct kz_overview_queue *queue,
                            const struct kz_supply_figures *supply)
{
    json_t *object = json_pack("{si ss so}", "birth_year", (int)queue->id.birth_year, "kind",
                               kz_enum_name(&kz_kind_names, queue->id.kind), "supply",
                               kz_overview_json_supply(overview, supply));
    int failed = json_array_append_new(list, object);
    KZ_ASSERT(failed == 0);
    return object;
}

json_t *kz_overview_json_append_demand(json_t *list, const struct kz_overview *overview,
                                       const struct kz_overview_queue *queue,
                                       const struct kz_supply_figures *supply, uint32_t waiting)
{
    if (is_empty(supply) && waiting == 0) return NULL;
    json_t *object = append_queue(list, overview, queue, supply);
    set_number(object, "waiting", waiting);
    return object;
}

/* ---- The parts ---- */

static json_t *describe_month(const struct kz_overview *overview, uint32_t slot)
{
    const struct kz_overview_month *month = &overview->months[slot];
    char date[KZ_DATE_TEXT_SIZE];

    kz_date_format(month->first_date, date);
    json_t *object = json_pack("{ss%}", "month", date, sizeof "2026-11" - 1);
    set_number(object, "waiting", count_at(&overview->waiting, slot));
    for (unsigned i = 0; i < KZ_CATEGORY_END; i++)
        set_number(object, kz_enum_name(&kz_category_names, i),
                   count_at(&overview->categories[i], slot));
    set_number(object, "applied", month->applied);
    set_number(object, "imported", month->imported);
    set_number(object, "reinstated", month->reinstated);
    set_number(object, "enrolled", month->referrals[KZ_REFERRAL_ENROLLED]);
    set_number(object, "placed_outside", month->placed_outside);
    set_number(object, "withdrawn", month->withdrawn);
    set_number(object, "moved_out", month->moved_out);
    set_number(object, "reported", month->reported > 0 ? month->reported : 0);
    (void)json_object_set_new(object, "referrals", kz_overview_json_referrals(month->referrals));
    return object;
}

static json_t *describe_queues(const struct kz_overview *overview, const uint32_t *missing)
{
    static const int32_t no_changes[KZ_OVERVIEW_SLOTS];
    json_t *list = json_array();

    for (uint32_t i = 0; i < KZ_OVERVIEW_QUEUES; i++) {
        const struct kz_overview_queue *queue = overview->queues[i];
        if (queue == NULL) continue;
        bool has_waited = memcmp(queue->waiting.changes, no_changes, sizeof no_changes) != 0;
        if (is_empty(&queue->supply) && !has_waited) continue;
        json_t *object = append_queue(list, overview, queue, &queue->supply);
        (void)json_object_set_new(object, "waiting", kz_overview_json_waiting(&queue->waiting));
        (void)json_object_set_new(object, "months", describe_course(&queue->waiting));
        if (missing != NULL) set_number(object, "missing", missing[i]);
    }
    return list;
}

static json_t *describe_district(const struct kz_overview *overview, uint32_t number)
{
    const struct kz_overview_district *district = &overview->districts[number];
    struct kz_supply_figures total = {.first = 0};
    json_t *queues = json_array();
    json_int_t open_count = 0;

    for (uint32_t place = 0; place < overview->kindergarten_count; place++) {
        if (overview->kindergartens[place].district != number) continue;
        open_count += overview->kindergartens[place].is_open;
        total.capacity += overview->kindergartens[place].mixed_capacity;
        total.unreported += overview->kindergartens[place].mixed_unreported;
    }
    for (uint32_t i = 0; i < KZ_OVERVIEW_QUEUES; i++) {
        const struct kz_overview_queue *queue = overview->queues[i];
        struct kz_supply_figures supply = {.first = 0};
        if (queue == NULL) continue;
        for (uint32_t place = 0; place < overview->kindergarten_count; place++)
            if (overview->kindergartens[place].district == number)
                kz_overview_add_supply(&supply, &queue->cells[place].supply);
        const struct kz_district_demand *demand = &queue->districts[number];
        KZ_ASSERT(supply.first == demand->first && supply.any >= demand->any);
        supply.any = demand->any;
        kz_overview_add_supply(&total, &supply);
        (void)kz_overview_json_append_demand(queues, overview, queue, &supply, demand->waiting);
    }
    return json_pack("{sO? sI so so so so}", "district", district->name, "kindergartens",
                     open_count, "waiting", kz_overview_json_waiting(&district->waiting), "supply",
                     kz_overview_json_supply(overview, &total), "months",
                     describe_course(&district->waiting), "queues", queues);
}

/* Appends CELL of QUEUE to LIST, unless it has no figures. */
static void append_cell(json_t *list, const struct kz_overview *overview,
                        const struct kz_overview_queue *queue, const struct kz_overview_cell *cell)
{
    if (is_empty(&cell->supply)) return;
    (void)json_object_set_new(append_queue(list, overview, queue, &cell->supply), "free_since",
                              date_or_null(cell->free_since));
}

json_t *kz_overview_kindergarten_to_json(const struct kz_overview *overview, uint32_t place)
{
    const struct kz_overview_kindergarten *kindergarten = &overview->kindergartens[place];
    struct kz_supply_figures total = {.capacity = kindergarten->mixed_capacity,
                                      .unreported = kindergarten->mixed_unreported};
    json_t *queues = json_array();

    for (uint32_t i = 0; i < KZ_OVERVIEW_QUEUES; i++) {
        const struct kz_overview_queue *queue = overview->queues[i];
        if (queue == NULL) continue;
        kz_overview_add_supply(&total, &queue->cells[place].supply);
        append_cell(queues, overview, queue, &queue->cells[place]);
    }
    return json_pack("{sI sO sb sO? so so so so}", "kindergarten", (json_int_t)kindergarten->number,
                     "name", kindergarten->name, "open", (int)kindergarten->is_open, "district",
                     kindergarten->district_name, "last_report",
                     date_or_null(kindergarten->last_report), "supply",
                     kz_overview_json_supply(overview, &total), "referrals",
                     kz_overview_json_referrals(kindergarten->referrals), "queues", queues);
}

/* Special groups have no language, so only their kindergarten lists them. */
static json_t *describe_section(const struct kz_overview *overview, uint32_t slot)
{
    const struct kz_overview_section *section = &overview->sections[slot];
    const struct kz_overview_kindergarten *whole = &overview->kindergartens[section->place];
    json_t *queues = json_array();

    for (uint32_t i = 0; i < KZ_OVERVIEW_QUEUES; i++) {
        const struct kz_overview_queue *queue = overview->queues[i];
        if (queue != NULL && queue->id.kind == KZ_ORDINARY)
            append_cell(queues, overview, queue, &queue->sections[slot]);
    }
    return json_pack("{sI sI sO ss sO? sb so}", "section", (json_int_t)section->number,
                     "kindergarten", (json_int_t)whole->number, "name", whole->name, "language",
                     section->language, "language_name", section->language_name, "open",
                     (int)section->is_open, "queues", queues);
}

static json_t *describe_category(const struct kz_overview *overview, uint32_t category)
{
    return json_pack("{ss so}", "category", kz_enum_name(&kz_category_names, category), "waiting",
                     kz_overview_json_waiting(&overview->categories[category]));
}

static json_t *describe_each(const struct kz_overview *overview, uint32_t first, uint32_t end,
                             json_t *(*describe)(const struct kz_overview *, uint32_t))
{
    json_t *list = json_array();
    for (uint32_t i = first; i < end; i++)
        (void)json_array_append_new(list, describe(overview, i));
    return list;
}

void kz_overview_json_add_totals(json_t *object, const struct kz_overview *overview,
                                 const uint32_t *missing)
{
    json_t *bounds = json_array();
    json_t *states = json_object();

    KZ_ASSERT(overview->waiting.ranked == overview->waiting.count);
    for (unsigned i = 0; i < KZ_OVERVIEW_WAITS; i++)
        (void)json_array_append_new(bounds, json_integer(kz_overview_wait_months[i]));
    for (unsigned state = KZ_WAITING; state <= KZ_PAUSED; state++)
        set_number(states, kz_enum_name(&kz_application_state_names, state),
                   overview->states[state]);

    json_t *totals =
        json_pack("{so sI so so so so so sI so so so}", "date", date_or_null(overview->date),
                  "from_contacts_file", (json_int_t)overview->from_contacts_file, "wait_months",
                  bounds, "states", states, "waiting", kz_overview_json_waiting(&overview->waiting),
                  "supply", kz_overview_json_supply(overview, &overview->supply), "referrals",
                  kz_overview_json_referrals(overview->referrals), "waiting_before",
                  (json_int_t)count_at(&overview->waiting, 0), "months",
                  describe_each(overview, 1, KZ_OVERVIEW_SLOTS, describe_month), "categories",
                  describe_each(overview, 0, KZ_CATEGORY_END, describe_category), "queues",
                  describe_queues(overview, missing));
    int failed = json_object_update_new(object, totals);
    KZ_ASSERT(failed == 0);
    set_number(object, "room_unknown", overview->room_unknown);
}

json_t *kz_overview_head_to_json(const struct kz_overview *overview,
                                 uint32_t *out_kindergarten_count)
{
    json_t *object = json_pack("{sI sI}", "index", (json_int_t)overview->index, "territory",
                               (json_int_t)overview->territory);

    KZ_ASSERT(overview->queue == KZ_OVERVIEW_QUEUES);
    kz_overview_json_add_totals(object, overview, NULL);
    (void)json_object_set_new(
        object, "districts",
        describe_each(overview, 0, overview->district_count, describe_district));
    (void)json_object_set_new(
        object, "sections", describe_each(overview, 0, overview->section_count, describe_section));
    *out_kindergarten_count = overview->kindergarten_count;
    return object;
}

json_t *kz_overview_to_json(const struct kz_overview *overview)
{
    uint32_t count = 0;
    json_t *object = kz_overview_head_to_json(overview, &count);

    (void)json_object_set_new(object, "kindergartens",
                              describe_each(overview, 0, count, kz_overview_kindergarten_to_json));
    return object;
}
