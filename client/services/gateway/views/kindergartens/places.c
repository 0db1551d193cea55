/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the JSON for free places: the public lists of a territory, and a kindergarten's own
 * overview. */
#include "client/services/gateway/views/views.h"

#include "client/services/gateway/views/kindergartens/children.h"
#include "client/services/gateway/views/kindergartens/referrals.h"
#include "client/services/shared/details/directory.h"
#include "statemachine/base/infallible_allocation.h"

#include <stdlib.h>

/* The stages of a free kindergarten place, in order of time:
 * 1. PLACE_REPORTED: the kindergarten has reported it.
 * 2. PLACE_PUBLISHED: it is in a published list.
 * 3. PLACE_PRIORITY: it is reserved for the families whose turn it is, or held (R58).
 * 4. PLACE_OPEN: any family may claim it.
 *
 * The enum lists them in reverse, which is the order in which they are displayed.
 */
enum place_state { PLACE_OPEN, PLACE_PRIORITY, PLACE_PUBLISHED, PLACE_REPORTED };

static const char *const state_names[] = {"open", "priority", "published", "reported"};

struct place {
    struct kz_places_view view;
    enum place_state state;
    /* The bulletin (published list) that contains these places. Its index is 0 if there is none. */
    struct kz_bulletin_view bulletin;
};

struct places {
    struct place *items;
    uint32_t count;
};

static bool is_of_bulletin(const struct kz_places_view *place,
                           const struct kz_bulletin_view *bulletin)
{
    return place->bulletin == bulletin->index && place->birth_year == bulletin->queue.birth_year &&
           place->kind == bulletin->queue.kind;
}

/* Searches BULLETINS (published lists of free places) for the one that contains PLACE, and sets
 * PLACE's `bulletin` and `state` accordingly. A linear search is fast enough, because a territory
 * has at most a few hundred bulletins. */
static void find_bulletin(struct place *place, const struct kz_bulletin_view *bulletins,
                          uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (!is_of_bulletin(&place->view, &bulletins[i])) continue;
        place->bulletin = bulletins[i];
        place->state = bulletins[i].in_priority ? PLACE_PRIORITY : PLACE_PUBLISHED;
    }
}

static int compare(const void *a, const void *b)
{
    const struct place *one = a;
    const struct place *other = b;

    if (one->view.birth_year != other->view.birth_year)
        return one->view.birth_year > other->view.birth_year ? -1 : 1;
    if (one->view.kind != other->view.kind) return one->view.kind < other->view.kind ? -1 : 1;
    if (one->state != other->state) return one->state < other->state ? -1 : 1;
    if (one->view.bulletin != other->view.bulletin)
        return one->view.bulletin < other->view.bulletin ? -1 : 1;
    return one->view.kindergarten < other->view.kindergarten ? -1 : 1;
}

/* Returns the free places of one KINDERGARTEN of TERRITORY, or of all if it is 0. They are sorted
 * in the order of the public lists. */
static struct places read_places(const struct kz_machine *machine, uint32_t territory,
                                 uint32_t kindergarten)
{
    struct kz_bulletin_view *bulletins = NULL;
    struct kz_bulletin_view bulletin;
    struct kz_places_view view;
    struct places places = {.count = 0};
    uint32_t bulletin_count = 0;
    uint32_t bulletin_capacity = 0;
    uint32_t capacity = 0;
    uint64_t cursor = 0;

    while (kz_machine_next_bulletin(machine, territory, &cursor, &bulletin)) {
        bulletins =
            kz_alloc_reserve(bulletins, bulletin_count, &bulletin_capacity, sizeof *bulletins);
        bulletins[bulletin_count++] = bulletin;
    }
    cursor = 0;
    while (kindergarten == 0 ? kz_machine_next_places(machine, territory, &cursor, &view)
                             : kz_machine_next_places_at(machine, kindergarten, &cursor, &view)) {
        struct place place = {.view = view, .state = view.reported ? PLACE_REPORTED : PLACE_OPEN};
        if (view.bulletin != 0) find_bulletin(&place, bulletins, bulletin_count);
        places.items = kz_alloc_reserve(places.items, places.count, &capacity, sizeof place);
        places.items[places.count++] = place;
    }
    free(bulletins);
    if (places.count > 0) qsort(places.items, places.count, sizeof *places.items, compare);
    return places;
}

static bool is_same_list(const struct place *one, const struct place *other)
{
    return one->view.birth_year == other->view.birth_year && one->view.kind == other->view.kind &&
           one->state == other->state && one->view.bulletin == other->view.bulletin;
}

/* Returns a JSON object with the properties of the list of free places that contains PLACE. The
 * caller adds the list's items.
 *
 * For a newly published list, the field `choose_at` says when families can start to choose. The
 * time of publication is not available here, but lists are published in the evening, so the field
 * is set to the next morning.
 */
static json_t *describe_list(const struct kz_local *local, const struct place *place)
{
    const struct kz_bulletin_view *bulletin = &place->bulletin;
    bool is_published = place->state == PLACE_PUBLISHED;
    bool is_priority = place->state == PLACE_PRIORITY;
    json_t *open_at = json_null();

    if (is_priority) open_at = kz_json_instant(local, kz_local_opening(local, bulletin->last_day));
    return json_pack(
        "{so si ss ss so so so sI sI}", "bulletin",
        place->view.bulletin == 0 ? json_null() : json_integer((json_int_t)place->view.bulletin),
        "birth_year", (int)place->view.birth_year, "kind",
        kz_enum_name(&kz_kind_names, place->view.kind), "state", state_names[place->state],
        "choose_at", is_published ? kz_json_instant(local, local->next_morning) : json_null(),
        "last_day", is_priority ? kz_json_date(bulletin->last_day) : json_null(), "open_to_all_at",
        open_at, "calls_due", (json_int_t)bulletin->calls_due, "called",
        (json_int_t)bulletin->grants);
}

/* Returns one public list of free places as JSON. The list consists of the consecutive items of
 * PLACES, starting at index *NEXT, that have the same queue, stage and bulletin. Advances *NEXT
 * past those items. */
static json_t *list_of(const struct kz_local *local, const struct places *places, uint32_t *next)
{
    const struct place *first = &places->items[*next];
    json_t *list = describe_list(local, first);
    json_t *items = json_array();
    json_int_t free_places = 0;

    for (; *next < places->count && is_same_list(first, &places->items[*next]); ++*next) {
        const struct kz_places_view *place = &places->items[*next].view;
        free_places += place->free_places;
        (void)json_array_append_new(items, json_pack("{sI sI}", "kindergarten",
                                                     (json_int_t)place->kindergarten, "free",
                                                     (json_int_t)place->free_places));
    }
    (void)json_object_set_new(list, "free", json_integer(free_places));
    (void)json_object_set_new(list, "places", items);
    return list;
}

json_t *kz_view_place_lists(const struct kz_view *view, const struct kz_local *local)
{
    struct places places = read_places(view->machine, local->territory.territory, 0);
    json_t *lists = json_array();

    for (uint32_t i = 0; i < places.count;) {
        if (places.items[i].state == PLACE_REPORTED) {
            i++;
        } else {
            (void)json_array_append_new(lists, list_of(local, &places, &i));
        }
    }
    free(places.items);
    return lists;
}

json_t *kz_view_bulletins_without_lists(const struct kz_view *view, const struct kz_local *local)
{
    return json_pack(
        "{sI sI so so so sb so}", "index", (json_int_t)kz_machine_applied(view->machine),
        "territory", (json_int_t)local->territory.territory, "now",
        kz_json_instant(local, view->now), "next_evening",
        kz_json_instant(local, local->next_evening), "next_morning",
        kz_json_instant(local, local->next_morning), "halted",
        local->policy.halted == KZ_SETTING_ON, "late", json_loads(kz_local_late(local), 0, NULL));
}

json_t *kz_view_bulletins(const struct kz_view *view, uint32_t territory)
{
    struct kz_local local;

    if (!kz_local_read(view, territory, &local)) return NULL;
    json_t *object = kz_view_bulletins_without_lists(view, &local);
    (void)json_object_set_new(object, "lists", kz_view_place_lists(view, &local));
    return object;
}

/* ---- A kindergarten's own overview ---- */

static json_t *own_places(const struct places *places)
{
    json_t *list = json_array();

    for (uint32_t i = 0; i < places->count; i++) {
        const struct place *place = &places->items[i];
        int32_t last_day = place->state == PLACE_PRIORITY ? place->bulletin.last_day : 0;
        (void)json_array_append_new(
            list, json_pack("{si ss ss sI so}", "birth_year", (int)place->view.birth_year, "kind",
                            kz_enum_name(&kz_kind_names, place->view.kind), "state",
                            state_names[place->state], "free", (json_int_t)place->view.free_places,
                            "last_day", kz_json_date(last_day)));
    }
    return list;
}

json_t *kz_view_own_kindergarten(const struct kz_view *view, const struct kz_change_index *changes,
                                 uint32_t kindergarten)
{
    struct kz_kindergarten_fields fields;
    struct kz_local local;

    if (!kz_machine_kindergarten(view->machine, kindergarten, &fields)) return NULL;
    if (!kz_local_read(view, fields.territory, &local)) return NULL;
    struct places places = read_places(view->machine, fields.territory, kindergarten);
    json_t *own = own_places(&places);
    free(places.items);
    json_t *object = json_pack(
        "{sI ss% sI sb sI so so so sb so so}", "kindergarten", (json_int_t)kindergarten, "name",
        fields.name.bytes, (size_t)fields.name.size, "territory", (json_int_t)fields.territory,
        "open", (int)fields.open, "index", (json_int_t)kz_machine_applied(view->machine), "now",
        kz_json_instant(&local, view->now), "next_evening",
        kz_json_instant(&local, local.next_evening), "next_morning",
        kz_json_instant(&local, local.next_morning), "halted", local.policy.halted == KZ_SETTING_ON,
        "late", json_loads(kz_local_late(&local), 0, NULL), "places", own);
    json_t *facts =
        kz_directory_facts(view->directory, view->machine, changes, kindergarten, view->language);
    (void)json_object_update_new(object, json_pack("{sO* sO* sO*}", "groups",
                                                   json_object_get(facts, "groups"), "taught_in",
                                                   json_object_get(facts, "taught_in"), "section",
                                                   json_object_get(facts, "section")));
    (void)json_object_update_new(object, kz_view_referrals(view, changes, kindergarten));
    (void)json_object_update_new(object, kz_view_children(view, kindergarten));
    return object;
}
