/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the roles and the details through the ledger, and checks each application of a portal
 * against those of its time. */
#include "client/services/gateway/views/staff/irregular_applications.h"

#include "client/common/json/details_content.h"
#include "client/services/gateway/views/base/queue_map.h"
#include "client/services/gateway/views/staff/work_list.h"
#include "client/services/gateway/views/territories/admission.h"
#include "statemachine/base/binary_search.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/record/date.h"

#define EXAMINED_MAX \
    16384 /* The irregular applications, of any territory, that one page examines. */

/* A territory as of the last entry that was added. */
struct past_territory {
    struct kz_queue_id id; /* Only `territory` is set. */
    int32_t utc_offset_minutes;
    json_t *details; /* The valid keys, or NULL if the ledger has no details for it. */
};

struct irregular_application {
    uint32_t number;
    uint32_t territory;
    bool was_closed;  /* True if the territory was closed, and false if only the birth year was. */
    bool had_details; /* False if the contacts file, which has no history, may have allowed it. */
    bool is_settled;  /* True if staff have decided on it. */
};

struct kz_irregular {
    struct kz_queue_map territories;
    uint32_t *portals; /* The actors that have the role `portal`. There are few. */
    uint32_t portal_count;
    uint32_t portal_capacity;
    struct irregular_application *items; /* In ascending order of their numbers. */
    uint32_t count;
    uint32_t capacity;
};

struct kz_irregular *kz_irregular_create(void)
{
    struct kz_irregular *irregular = kz_alloc_zeroed(sizeof *irregular);

    kz_queue_map_init(&irregular->territories, sizeof(struct past_territory));
    return irregular;
}

static void finish_territory(void *record)
{
    const struct past_territory *territory = record;
    json_decref(territory->details);
}

void kz_irregular_destroy(struct kz_irregular *irregular)
{
    kz_queue_map_finish(&irregular->territories, finish_territory);
    free(irregular->portals);
    free(irregular->items);
    free(irregular);
}

/* Returns the slot of the first item whose number is greater than AFTER. */
static uint32_t slot_after(const struct kz_irregular *irregular, uint64_t after)
{
    return KZ_PARTITION_POINT(i, irregular->count, irregular->items[i].number <= after);
}

/* ---- Following the ledger ---- */

static struct past_territory *territory_of(struct kz_irregular *irregular, uint32_t number)
{
    return kz_queue_map_find_or_add(&irregular->territories,
                                    (struct kz_queue_id){.territory = number});
}

/* Returns the slot of ACTOR in `portals`, or `portal_count` if it has another role. */
static uint32_t find_portal(const struct kz_irregular *irregular, uint32_t actor)
{
    uint32_t slot = 0;

    while (slot < irregular->portal_count && irregular->portals[slot] != actor)
        slot++;
    return slot;
}

static void add_actor(struct kz_irregular *irregular, const struct kz_actor_fields *actor)
{
    uint32_t slot = find_portal(irregular, actor->number);

    if (slot < irregular->portal_count)
        irregular->portals[slot] = irregular->portals[--irregular->portal_count];
    if (actor->role != KZ_PORTAL) return;
    irregular->portals = kz_alloc_reserve(irregular->portals, irregular->portal_count,
                                          &irregular->portal_capacity, sizeof *irregular->portals);
    irregular->portals[irregular->portal_count++] = actor->number;
}

static void add_details(struct kz_irregular *irregular, const struct kz_details_fields *fields)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE];

    if (fields->kindergarten != 0) return;
    struct past_territory *territory = territory_of(irregular, fields->territory);
    json_decref(territory->details);
    territory->details = NULL;
    if (fields->content.size == 0) return;
    json_t *content = kz_details_parse(fields->content, problem);
    territory->details = kz_details_localize(content, KZ_DETAILS_OF_TERRITORY, "kk", false);
    json_decref(content);
}

static void add_application(struct kz_irregular *irregular, uint64_t number,
                            const struct kz_entry *entry)
{
    const struct kz_application_fields *fields = &entry->application;
    int32_t minutes = 0;

    if (find_portal(irregular, entry->actor) == irregular->portal_count) return;
    const struct past_territory *territory = territory_of(irregular, fields->territory);
    const struct kz_admission admission = kz_admission_on(
        territory->details, kz_date_at(entry->time, territory->utc_offset_minutes, &minutes));
    if (admission.status == KZ_TERRITORY_OPEN &&
        kz_admission_takes_year(&admission, fields->birth_year))
        return;

    KZ_ASSERT(number <= UINT32_MAX && slot_after(irregular, number - 1) == irregular->count);
    irregular->items = kz_alloc_reserve(irregular->items, irregular->count, &irregular->capacity,
                                        sizeof *irregular->items);
    irregular->items[irregular->count++] = (struct irregular_application){
        .number = (uint32_t)number,
        .territory = fields->territory,
        .was_closed = admission.status != KZ_TERRITORY_OPEN,
        .had_details = territory->details != NULL,
    };
}

static void settle(struct kz_irregular *irregular, uint64_t number)
{
    uint32_t slot = slot_after(irregular, number - 1);

    if (slot < irregular->count && irregular->items[slot].number == number)
        irregular->items[slot].is_settled = true;
}

void kz_irregular_add_entry(struct kz_irregular *irregular, uint64_t index,
                            const struct kz_entry *entry)
{
    if (entry->type == KZ_APPLICATION) {
        add_application(irregular, index, entry);
    } else if (entry->type == KZ_CORRECT || entry->type == KZ_REDATE ||
               entry->type == KZ_REINSTATE) {
        settle(irregular, kz_record_application(entry));
    } else if (entry->type == KZ_ACTOR) {
        add_actor(irregular, &entry->actor_entry);
    } else if (entry->type == KZ_DETAILS) {
        add_details(irregular, &entry->details);
    } else if (entry->type == KZ_TERRITORY) {
        territory_of(irregular, entry->territory.territory)->utc_offset_minutes =
            entry->territory.utc_offset_minutes;
    }
}

/* ---- The list ---- */

/* Returns the row of ITEM, or NULL if it is not to be listed. ADMISSION is today's. */
static json_t *describe(const struct kz_machine *machine, const struct kz_admission *admission,
                        const struct irregular_application *item)
{
    struct kz_application_view application;

    if (!kz_machine_application(machine, item->number, &application) ||
        application.state == KZ_ENROLLED || application.state == KZ_WITHDRAWN)
        return NULL;
    bool is_still_refused = (item->was_closed && admission->status != KZ_TERRITORY_OPEN) ||
                            !kz_admission_takes_year(admission, application.queue.birth_year);
    if (is_still_refused)
        return kz_work_row(&application,
                           item->was_closed ? "territory_closed" : "birth_year_closed");
    /* It has an earlier date than the families that waited for the opening could get. */
    return item->had_details ? kz_work_row(&application, "before_opening") : NULL;
}

json_t *kz_view_irregular(const struct kz_view *view, const struct kz_irregular *irregular,
                          uint32_t territory, const struct kz_page_request *page)
{
    struct kz_admission admission;

    if (!kz_admission_read(view, territory, &admission)) return NULL;
    json_t *rows = json_array();
    uint32_t first = slot_after(irregular, page->cursor);
    uint32_t slot = first;
    while (slot < irregular->count && slot - first < EXAMINED_MAX &&
           json_array_size(rows) < page->limit) {
        const struct irregular_application *item = &irregular->items[slot++];
        if (item->territory != territory || item->is_settled) continue;
        json_t *row = describe(view->machine, &admission, item);
        if (row != NULL) (void)json_array_append_new(rows, row);
    }
    return json_pack("{so so}", "applications", rows, "next",
                     kz_page_next(slot < irregular->count ? irregular->items[slot - 1].number : 0));
}
