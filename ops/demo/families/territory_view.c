/* SPDX-License-Identifier: Apache-2.0 */
/* The simulated families' view of a territory, which is updated from applications, vacancies,
 * claims, wishes, grants and transfers. */
#include "ops/demo/families/territory_view.h"

#include <stdlib.h>
#include <string.h>

unsigned view_queue(uint16_t birth_year, uint8_t kind)
{
    return ((unsigned)(birth_year - VIEW_YEAR_FIRST) * 2 + kind) % VIEW_QUEUES;
}

struct child *view_child(struct territory_view *view, uint64_t number)
{
    if (number >= view->child_capacity || view->children[number].stage == CHILD_NONE) return NULL;
    return &view->children[number];
}

static bool add_child(struct territory_view *view, uint64_t number,
                      const struct kz_application_fields *fields)
{
    if (number >= view->child_capacity) {
        uint64_t capacity = view->child_capacity == 0 ? 1 << 17 : 2 * view->child_capacity;
        while (capacity <= number)
            capacity *= 2;
        struct child *children = realloc(view->children, capacity * sizeof *children);
        if (children == NULL) return false;
        memset(children + view->child_capacity, 0,
               (capacity - view->child_capacity) * sizeof *children);
        view->children = children;
        view->child_capacity = capacity;
    }
    view->children[number] =
        (struct child){.queue = (uint16_t)view_queue(fields->birth_year, fields->kind),
                       .stage = CHILD_WAITS,
                       .is_in_city = fields->territory == VIEW_CITY};
    return true;
}

static void add_places(struct territory_view *view, const struct kz_places_fields *report)
{
    if (report->kindergarten >= VIEW_KINDERGARTENS) return;

    unsigned queue = view_queue(report->birth_year, report->kind);
    view->free_places[queue][report->kindergarten] += (uint32_t)report->places;
    view->free_in_queue[queue] += (uint32_t)report->places;
}

static void take_place(struct territory_view *view, struct child *child, uint32_t kindergarten)
{
    child->stage = CHILD_HAS_PLACE;
    if (view->free_places[child->queue][kindergarten] == 0) return;
    view->free_places[child->queue][kindergarten]--;
    view->free_in_queue[child->queue]--;
}

static void set_wishes(struct child *child, const struct kz_wish_fields *wish)
{
    for (unsigned i = 0; i < KZ_WISHES_MAX; i++) {
        uint32_t kindergarten = wish->kindergartens[i];
        child->wishes[i] = kindergarten < VIEW_KINDERGARTENS ? (uint16_t)kindergarten : 0;
    }
}

/* Gives the child a place in the first of its wished kindergartens that has one, if any has. */
static void take_wished_place(struct territory_view *view, struct child *child)
{
    for (unsigned i = 0; i < KZ_WISHES_MAX; i++) {
        if (view->free_places[child->queue][child->wishes[i]] == 0) continue;
        take_place(view, child, child->wishes[i]);
        return;
    }
}

bool view_update(struct territory_view *view, uint64_t index, const struct kz_entry *entry)
{
    struct child *child;

    switch (entry->type) {
    case KZ_APPLICATION: return add_child(view, index, &entry->application);
    case KZ_VACANCY: add_places(view, &entry->places); return true;
    case KZ_CLAIM:
        child = view_child(view, entry->claim.application);
        if (child != NULL && entry->claim.kindergarten < VIEW_KINDERGARTENS)
            take_place(view, child, entry->claim.kindergarten);
        return true;
    case KZ_WISH:
        child = view_child(view, entry->wish.application);
        if (child != NULL) set_wishes(child, &entry->wish);
        return true;
    case KZ_GRANT:
        child = view_child(view, entry->grant.application);
        if (child == NULL) return true;
        child->stage = CHILD_CALLED;
        take_wished_place(view, child);
        return true;
    case KZ_TRANSFER:
        child = view_child(view, entry->transfer.application);
        if (child != NULL && entry->transfer.partner == 0) take_wished_place(view, child);
        return true;
    default: return true;
    }
}

uint32_t view_choose_place(const struct territory_view *view, unsigned queue, uint64_t random)
{
    if (view->free_in_queue[queue] == 0) return 0;

    uint64_t offset = random % view->free_in_queue[queue]; /* The index of the chosen free place. */
    uint32_t kindergarten = 0;
    while (view->free_places[queue][kindergarten] <= offset)
        offset -= view->free_places[queue][kindergarten++];
    return kindergarten;
}

void view_finish(struct territory_view *view)
{
    free(view->children);
    *view = (struct territory_view){0};
}
